package compat

// The names that the marks of releases up to 1.4 refer to.
const (
	gaugeExtremes  = "the minimum and maximum of gauges"
	terrainSystems = "terrain whose .prj file names another system"
	doubledRoads   = "two-way roads that are listed twice, and one-way dead ends"
	forkWaits      = "pending waits in forks and splitting"
	roadNetworks   = "road networks and their trips"
	mapUnits       = "stretched maps, prime meridians, and the units and numbers of geographic files"
	trafficMaps    = "barriers, bus lanes and one-way streets in maps"
	zerosOfLines   = "zeros in the table of lines"
	maifi          = "MAIFI and MAIFI_E"
	manyLabels     = "labels of parts on over 1,000 platforms"
	timeShares     = "results, which lack the shares of machines' time"
	lastOf14       = "the routes and the room of road traffic"
)

// These corrections change a choice that stored work would otherwise keep; see Changes.
const (
	QueueLookahead = "the default lookahead of scenarios with queues"
	Equilibrium    = "the routes of congested roads without the setting iterations"
)

// ofPlatformsUpTo14 returns the corrections that the model platforms lists, in their order. Add
// none: stored work counts them.
func ofPlatformsUpTo14() []correction {
	return []correction{
		row(vA9e026a, "the sides of areas from files", "file of shapes"),
		row(vA9e026a, "drivers' detours", "driver"),
		row(vA9e026a, "missing values in tracks", "table of tracks"),
		row(vA9e026a, "effectors that compete", "effector"),
		row(vA9e026a, "agents' last rewards", "agent"),
		row(vA9e026a, "log10", "log10()"),
		row(vA9e026a, gaugeExtremes, "listed + gauge"),
		row(vA9e026a, terrainSystems, "listed + file of heights"),
		row(vA9e026a, "features in feet, degrees or Web Mercator on a plane",
			"plane + file of shapes", "plane + file of roads", "plane + table of tracks"),

		row(v5e4d374, forkWaits, "listed + fork"),
		row(v5e4d374, "needless events of sensors that reach around the earth", "earth + watcher"),
		row(v5e4d374, "resources and dispatchers whose settings step with the time, or that are switched off",
			"resource", "dispatcher"),
		row(v5e4d374, "requests that give up, or exceed the capacity", "resource", "dispatcher"),
		row(v5e4d374, "the first lookahead of a dispatcher's capacity", "dispatcher"),
		row(v5e4d374, "bearings under large range errors", "sensor.range_error"),
		row(v5e4d374, "movers, sensors, stores and failures under step tables", "setting over time"),
		row(v5e4d374, roadNetworks, "file of roads", "driver", "roads", "map as a parameter"),
		row(v5e4d374, "areas, centres and versions in OpenStreetMap",
			"file of OpenStreetMap", "map as a parameter"),
		row(v5e4d374, mapUnits, "file of shapes", "file of heights", "file of roads", "map as a parameter"),

		row(v10, "trips at the border of a map, and roads with several names", "roads"),
		row(v10, "the periods and directions of traffic counts", "roads.counts"),
		row(v10, "trips that wait for a closure to avoid a jam", "roads.iterations + roads.changes"),

		row(v11, "empty cells in tables of platforms", "table of platforms"),
		row(v11, "durations, time zones and indexes in Parquet tables", "Parquet table"),
		row(v11, manyLabels, "too many labels"),
		row(v11, timeShares, "shares of time"),

		row(v12, "ties at queues with lookahead 0",
			"lookahead 0 + resource", "lookahead 0 + dispatcher", "lookahead 0 + buffer"),
		row(v12, "time after stop() with lookahead 0", "lookahead 0 + stop"),

		row(v13, "ties between spawned platforms with lookahead 0", "lookahead 0 + spawn"),
		row(v13, "waits for holds that are cut short", "process + ticket"),
		row(v13, "meaning of load, from, class and yield in while loops", "while"),
		row(v13, "counts of platforms whose tracks have not begun", "table of tracks"),

		row(v14, "requests, gets and puts whose wait has ended", "process + ticket", "process + porter"),
		row(v14, "waits for the event that ends a process's own command", "wait for an event"),
		row(v14, "parts that are broken, and stores that are full or empty already", "wait for an event",
			"store.full + store.fill", "store.full + store.add", "store.full + store.set_drain",
			"store.empty + store.take", "store.empty + store.set_drain"),
		row(v14, "work at a resource that fails without on_failure", "resource + failure", "resource.fail"),
		row(v14, QueueLookahead, "default lookahead + lookahead 0"),
		row(v14, "the default delay of radios under a short lookahead",
			"radio + lookahead 0", "radio + short lookahead"),
		row(v14, "rules that leave their own condition true", "when"),
		row(v14, "the labels of queues on spawned platforms",
			"spawn + resource", "spawn + dispatcher", "spawn + buffer"),
		row(v14, "the time that a run went on after stop()", "stop + default lookahead"),
		row(v14, "state machines that stood still during a failure", "machine + failure"),
		row(v14, "conditions that were tested before a sensor had looked",
			"watcher + when", "watcher + process"),
		row(v14, "parents that could not be seen at the start", "look at a parent"),
		row(v14, "settings, ratings and costs that read something which changes", "setting after events"),
		row(v14, Equilibrium, "roads"),
		row(v14, "the units, times and altitudes of AIS and ADS-B exports", "known export"),
		row(v14, lastOf14, "roads", "driver"),
	}
}

// ofOthersUpTo14 returns the other corrections of those releases.
func ofOthersUpTo14() []correction {
	return []correction{
		row(vA9e026a, doubledRoads, "listed"),
		row(v10, trafficMaps, "listed + map as a parameter"),
		row(v11, zerosOfLines, "zero in a table of lines"),
		row(v11, maifi, "feeders"),
		row(v14, "rows of totals, and dates beside times of day, in tables",
			"row of totals", "date beside a time of day"),
		row(v14, "the mean, least and greatest of no values", "zero of a sample"),
	}
}
