// Package compat names the corrections of simnode, and decides what they mean for stored work.
//
// A built-in model lists its corrections in its Corrections, and its setup says which of them cannot
// affect a scenario. Decide continues stored work that no correction can affect, and has the rest
// computed again, so the code keeps no earlier rule.
package compat

import (
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
)

// The corrections of release a9e026a; CHANGELOG.md describes each.
const (
	AreaSides          = "the sides of areas from files"
	Detours            = "drivers' detours"
	TrackGaps          = "missing values in tracks"
	CompetingEffectors = "effectors that compete"
	LastRewards        = "agents' last rewards"
	Log10              = "log10"
	GaugeExtremes      = "the minimum and maximum of gauges"
	TerrainSystems     = "terrain whose .prj file names another system"
	FeaturesOnAPlane   = "features in feet, degrees or Web Mercator on a plane"
	DoubledRoads       = "two-way roads that are listed twice, and one-way dead ends"
)

// The corrections of release 5e4d374.
const (
	ForkWaits     = "pending waits in forks and splitting"
	GlobalSensors = "needless events of sensors that reach around the earth"
	ResourceSteps = "resources and dispatchers whose settings step with the time, " +
		"or that are switched off"
	LostRequests   = "requests that give up, or exceed the capacity"
	FirstLookahead = "the first lookahead of a dispatcher's capacity"
	Bearings       = "bearings under large range errors"
	SettingSteps   = "movers, sensors, stores and failures under step tables"
)

// WaitsAtHome is a correction of road traffic since release 5e4d374.
const WaitsAtHome = "trips that wait for a closure to avoid a jam"

// CountPeriods is a correction since release 5e4d374.
const CountPeriods = "the periods and directions of traffic counts"

// The corrections of empty cells and indices since release 1.0.0.
const (
	ZerosOfLines = "zeros in the table of lines"
	MAIFI        = "MAIFI and MAIFI_E"
	RosterGaps   = "empty cells in tables of platforms"
)

// ManyLabels is a correction since release 1.0.0.
const ManyLabels = "labels of parts on over 1,000 platforms"

// TimeShares adds the result time_shares. It is a correction since release 1.0.0.
const TimeShares = "results, which lack the shares of machines' time"

// LateTracks is a correction since release 1.2.0. It changes results, but no state or digest.
const LateTracks = "counts of platforms whose tracks have not begun"

// TableRows is a correction of the reader of tables since release 1.3.0. It concerns every model,
// so none lists it.
const TableRows = "rows of totals, and dates beside times of day, in tables"

// EmptySamples is a correction since release 1.3.0 of what a sweep's row holds. It changes no state
// or digest, and concerns every model, so none lists it.
const EmptySamples = "the mean, least and greatest of no values"

// The corrections since release 1.3.0.
const (
	WithdrawnCommands = "requests, gets and puts whose wait has ended"
	OwnCommands       = "waits for the event that ends a process's own command"
	LastingEvents     = "parts that are broken, and stores that are full or empty already"
	FailingResources  = "work at a resource that fails without on_failure"
	QueueLookahead    = "the default lookahead of scenarios with queues"
	RadioDelay        = "the default delay of radios under a short lookahead"
	RepeatingRules    = "rules that leave their own condition true"
	SharedLabels      = "the labels of queues on spawned platforms"
	LateStops         = "the time that a run went on after stop()"
	FailedMachines    = "state machines that stood still during a failure"
	BlindSensors      = "conditions that were tested before a sensor had looked"
	UnseenParents     = "parents that could not be seen at the start"
	ChangingSettings  = "settings, ratings and costs that read something which changes"
	Equilibrium       = "the routes of congested roads without the setting iterations"
	KnownExports      = "the units, times and altitudes of AIS and ADS-B exports"
	RoadTraffic       = "the routes and the room of road traffic"
)

// SinceRelease13 lists those corrections, all of which concern the model platforms. Only append to
// the list, since stored work counts its entries.
func SinceRelease13() []string {
	return []string{
		WithdrawnCommands,
		OwnCommands,
		LastingEvents,
		FailingResources,
		QueueLookahead,
		RadioDelay,
		RepeatingRules,
		SharedLabels,
		LateStops,
		FailedMachines,
		BlindSensors,
		UnseenParents,
		ChangingSettings,
		Equilibrium,
		KnownExports,
		RoadTraffic,
	}
}

// Since returns the entries of p.Model.Corrections[known:] that can affect the program's scenario.
func Since(p *sim.Program, known int) (entries []string) {
	all := p.Model.Corrections
	if known < 0 || known > len(all) {
		return nil
	}
	for _, entry := range all[known:] {
		if affects(entry, p) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// WithoutForks returns the entries that concern a run that is neither forked nor split.
func WithoutForks(entries []string) []string {
	onlyForks := func(entry string) bool { return entry == ForkWaits }
	return slices.DeleteFunc(slices.Clone(entries), onlyForks)
}

// Changes reports whether p, which may be nil, is set up for work of an earlier release, and a
// correction of its model changes what that work means.
func Changes(entry string, p *sim.Program) bool {
	isEarlier := p != nil && p.Rules != 0 && p.Rules <= ruleset.Spared
	return isEarlier && slices.Contains(p.Model.Corrections, entry) && affects(entry, p)
}
