package compat

import "slices"

// correction is a row of the table.
type correction struct {
	// edition is the first that has the correction.
	edition Edition
	// name is the first column of its line in CHANGELOG.md. Stored work has it, so never change it.
	name string
	// features lists what it concerns; see package feature. A scenario is concerned if it uses any
	// entry. An entry such as "radio + lookahead 0" needs all of its features.
	features []string
}

const and = " + "

// agedWaits is the name of a correction that concerns only forks and splitting.
const agedWaits = "random waits in progress in forks and splitting"

// These features need no report from setup.
const (
	// gauge is a series that is a gauge.
	gauge = "gauge"
	// listed holds if the model has the correction in its Corrections; see Counted.
	listed = "listed"
)

func row(edition Edition, name string, features ...string) correction {
	return correction{edition, name, features}
}

// table returns all corrections of simnode, oldest first.
func table() []correction {
	all := slices.Concat(ofPlatformsUpTo14(), ofOthersUpTo14(), since14())
	slices.SortStableFunc(all, func(a, b correction) int { return int(a.edition - b.edition) })
	return all
}

// since14 is the part of the table that grows. Prefer too many features to too few: a needless
// repeat only takes time, but a missing one mixes two rules in one result.
func since14() []correction {
	// A Go model cannot report what the roads of its map have.
	const unknownRoads = "map that may have lines or ferries"
	return []correction{
		row(v15, "quantities that differ only by rounding", "comparison", "arithmetic", "lookup", "store"),
		row(v15, "the ends of movers' legs", "mover"),
		row(v15, "stores that are full or empty, and the movers that they supply", "store"),
		row(v15, "conditions on contacts, bearings and coordinates",
			"condition", "setting over time", "setting after events"),
		row(v15, "the fields of missing contacts", "sensor", "watcher", "tracker", "kalman"),
		row(v15, "contacts before the first look", "watcher"),
		row(v15, "courses and bearings that are due north", "course or bearing"),
		row(v15, "events that come while a process waits for others", "wait for an event"),
		row(v15, "the work of a process that has lost its resource", "work that pauses"),
		row(v15, "commands that a process gives without a wait", "command without a wait"),
		row(v15, "times of day after a start that is not at midnight", "start after midnight"),
		row(v15, "the phase of rules with at and every on platforms that start late",
			"at + every + spawn", "at + every + table of tracks"),
		row(v15, "periods and delays that were inf", "length that may be inf"),
		row(v15, "effectors without a lookahead", "lookahead 0 + effector", "lookahead 0 + aggregate"),
		row(v15, "the places of kept members", "aggregate.keep"),
		row(v15, "ties between spawned platforms at queues with a lookahead", "held arrivals"),
		row(v15, "costs that read other platforms", "setting that follows others"),
		row(v15, "rules that follow their work", "work of a rule", "when + launch()"),
		row(v15, "ranges beyond half of a torus", "torus"),
		row(v15, "the default timeout of tracks", "tracker", "kalman"),
		row(v15, "the limit on spawning at one instant", "spawn of its own kind"),
		row(v15, "routes between stations that were rounded down", "routes that add up to almost 1"),
		row(v15, "the mean, least and greatest of an empty total", "total + zero of a sample"),
		row(v15, "classes and directions in files of lines", "road properties by their values", unknownRoads),
		row(v15, "ends of lines that almost touch", "ends of lines across a gap", unknownRoads),
		row(v15, "directions and capacities in tables of links", "further columns of links"),
		row(v15, "the unit of lengths in TNTP", "unit of length from the nodes"),
		row(v15, "ferries", "ferry", unknownRoads),
		row(v15, "the heights of voids in terrain", "voids of terrain"),
		row(v15, "the projections of maps, and positions in their coordinates", "converted projection"),
		row(v15, "the periods and directions of matrices", "periods or directions of a matrix"),
		row(v15, "the numbered hours of counts", "numbered hours of counts"),
		row(v15, agedWaits, "random wait + fork"),
		row(v15, "the launches, decays and later elements of satellites", "history of a satellite"),
		row(v15, "the metres of pyopensky", "export that its speeds identify"),
		row(v15, "the times of stale positions in tracks", "times of positions"),
		row(v15, "tracks with S or W in a column of its own", "letters of hemispheres"),
		row(v15, "aircraft on the ground", "report on the ground"),
		row(v15, "tracks that are sparse or fast", "track with its own pace"),
	}
}
