// Package ruleset lists the rule versions that stored work can name.
//
// Work keeps the version that it began with, whichever release continues it. So the version tells
// package compat which corrections the work's beginning lacks. Setup follows today's rules under
// every version: only ExactSums and Refusals change what a run does. A correction adds no version.
package ruleset

import (
	"cmp"
	"fmt"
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
	// last digits differ, so work without this version is not computed again.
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

// Spared is the newest version of stored work, and that of work which is computed again. It has
// exact sums, but no refusals.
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

// OrLatest returns Latest for 0, and otherwise v.
func (v Version) OrLatest() Version { return cmp.Or(v, Latest) }

// OfStored returns the rule version of stored work that names one, or 0 if it names none, as up to
// release 5e4d374. isMarked is set if the data has a field that this release has added: the model
// of a sample, or the arithmetic of a sweep's row.
func OfStored(named Version, isMarked bool) Version {
	switch {
	case named != 0:
		return named
	case isMarked:
		return RoadNetworks
	}
	return Original
}
