// Package ruleset lists the versions of the rules by which files become terrain, places, roads
// and tables, by which values become statistics, and by which an instant ends.
//
// Stored states hold positions on a terrain, and the numbers of links and trips. So a run follows
// the version that it began with to its end, and its checkpoints record that version. Code that has
// been corrected asks Rules.Lacks, and keeps the earlier rule in a file whose name has "earlier".
package ruleset

import (
	"cmp"
	"fmt"
	"sync/atomic"
)

// Version is a version of the rules. Each has the corrections of those before it. The numbers are
// stored, so only append to the list. 0 stands for Latest.
type Version uint8

const (
	// Original is the version of release a9e026a and all before it.
	Original Version = iota + 1

	// RouteTies searches routes by junctions instead of links, and so chooses differently among
	// routes of equal cost.
	RouteTies

	// MapUnits converts a map in metres if it is stretched at the file's position, and heights in any
	// unit of length. It reads a GeoTIFF's prime meridian, the spherical Lambert map, three of ESRI's
	// descriptions, and exponents and decimal commas in .dbf files. Features are chosen by their
	// names and properties in any Unicode spelling.
	MapUnits

	// OSMAreas finds the holes in areas of OpenStreetMap by position instead of role. It uses the
	// centres and geometry of Overpass, and the newest version of each feature.
	OSMAreas

	// RoadNetworks reads bus lanes, barriers, one-way streets for one mode, turn restrictions via
	// ways, and the units of TNTP. It accounts for every trip, and rounds scaled demand at random.
	// Junctions, links and trips get other numbers. It is the version of release 5e4d374.
	RoadNetworks

	// TrafficMaps applies RoadNetworks to the maps of the model traffic.
	TrafficMaps

	// GatesAndNames starts and ends trips on the right carriageway where a road leaves an extract,
	// and chooses links by any of their names and numbers.
	GatesAndNames

	// ParquetMetadata reads what Arrow and pandas say about a Parquet table: the units of durations,
	// time zones, and indexes.
	ParquetMetadata

	// ExactSums adds the values of samples without rounding, whatever record.exact_sums says. Only
	// last digits differ, so no run warns that it lacks this version. It also moves the entity that
	// counts the trips of roads, which changes no result.
	ExactSums

	// QueueTies judges a queue after all timers of its instant, if the lookahead is 0.
	QueueTies

	// PromptStop ends a run of platforms after the instant of stop(), if the lookahead is 0.
	PromptStop

	// BirthOrder lets spawned platforms that tie act in the order of their birth, if the lookahead
	// is 0.
	BirthOrder

	// CutHolds makes a process's wait for a request false if the request's hold is cut short.
	CutHolds

	// NamesInLoops gives load, from, class and yield the same meaning inside a while loop as outside.
	NamesInLoops

	// Refusals makes an error of each finding with the code warning.Refused.
	Refusals

	// Latest is the version of new runs.
	Latest Version = iota
)

// Spared is the newest version of stored work. It has all corrections, but no refusals.
const Spared = Refusals - 1

// String names what the version has corrected. Stored bundles hold some of the names, so they must
// not change.
func (v Version) String() string {
	switch v {
	case RouteTies:
		return "routes of equal cost"
	case MapUnits:
		return "stretched maps, prime meridians, and the units and numbers of geographic files"
	case OSMAreas:
		return "areas, centres and versions in OpenStreetMap"
	case RoadNetworks:
		return "road networks and their trips"
	case TrafficMaps:
		return "barriers, bus lanes and one-way streets in maps"
	case GatesAndNames:
		return "trips at the border of a map, and roads with several names"
	case ParquetMetadata:
		return "durations, time zones and indexes in Parquet tables"
	case ExactSums:
		return "the last digits of means"
	case QueueTies:
		return "ties at queues with lookahead 0"
	case PromptStop:
		return "time after stop() with lookahead 0"
	case BirthOrder:
		return "ties between spawned platforms with lookahead 0"
	case CutHolds:
		return "waits for holds that are cut short"
	case NamesInLoops:
		return "meaning of load, from, class and yield in while loops"
	case Refusals:
		return "input that is now refused"
	}
	return fmt.Sprint("rule version ", uint8(v))
}

// Rules are the rules of one run. The zero value has all corrections. Rules are safe for concurrent
// use.
type Rules struct {
	version Version
	// missed is set for each version for which Lacks has returned true. All copies share it. It is
	// nil if version is 0.
	missed *[Latest + 1]atomic.Bool
}

// At returns the rules of a run that began with a version.
func At(v Version) Rules {
	if v == 0 || v >= Latest {
		return Rules{}
	}
	return Rules{version: v, missed: new([Latest + 1]atomic.Bool)}
}

// Version returns the newest version whose corrections the rules have. It is never 0.
func (r Rules) Version() Version { return cmp.Or(r.version, Latest) }

// Before returns the rules without v and the versions after it.
func (r Rules) Before(v Version) Rules {
	if r.version == 0 {
		return At(v - 1)
	}
	r.version = min(r.version, v-1)
	return r
}

// Lacks reports whether the run must follow the rule that v has corrected. The run then warns that
// it lacks v, so ask only where the answer can make a difference.
func (r Rules) Lacks(v Version) bool {
	if r.version == 0 || r.version >= v {
		return false
	}
	if !r.missed[v].Load() { // Handlers ask too, and should not all write to one cache line.
		r.missed[v].Store(true)
	}
	return true
}

// Has is the opposite of Lacks.
func (r Rules) Has(v Version) bool { return !r.Lacks(v) }

// Choose returns the earlier value if the rules lack v, and otherwise the corrected value.
func Choose[T comparable](r Rules, v Version, earlier, corrected T) T {
	if earlier != corrected && r.Lacks(v) {
		return earlier
	}
	return corrected
}

// Missed lists the versions for which Lacks has returned true, oldest first.
func (r Rules) Missed() (list []Version) {
	for v := r.Version() + 1; v <= Latest; v++ {
		if r.missed[v].Load() {
			list = append(list, v)
		}
	}
	return list
}
