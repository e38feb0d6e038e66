package platforms

import (
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file has the series of resources and dispatchers, and warns where those mislead.

const (
	// notableLeftOut is the share of all who came from which a run warns that wait leaves them out.
	notableLeftOut = 0.05
	// notableOverhead is the share of the busy time from which a run warns of the lookahead.
	notableOverhead = 0.005
)

// lineSeries is a series of a part, with a label for each platform if there can be several.
type lineSeries struct {
	// write observes a value, or adds a change.
	write     func(p *platform.Platform, x float64)
	stats     func(f *sim.Final) sim.Stats
	inResults func() bool
}

// defineLineSeries declares a series. It is for Slot.Later.
func defineLineSeries(slot *platform.Slot, kind sim.SeriesKind, name, unit, doc string) lineSeries {
	if slot.Single() {
		series := platform.DefineSeries[sim.None](slot, kind, name, unit, doc)
		return labelledBy(series, kind, func(*platform.Platform) sim.None { return sim.None{} })
	}
	series := platform.DefineSeries[sim.EntityID](slot, kind, name, unit, doc)
	return labelledBy(series, kind, (*platform.Platform).ID)
}

func labelledBy[L sim.None | sim.EntityID](
	s platform.Series[L], kind sim.SeriesKind, label func(*platform.Platform) L,
) lineSeries {
	write := func(p *platform.Platform, x float64) {
		if kind == sim.SampleSeries {
			s.Set(p.Context(), label(p), x)
		} else if x != 0 {
			s.Add(p.Context(), label(p), x)
		}
	}
	return lineSeries{write: write, stats: s.Of, inResults: s.InResults}
}

// statsOf returns the statistics of one platform.
func (s lineSeries) statsOf(f *sim.Final, id sim.EntityID) sim.Stats {
	all := s.stats(f)
	if len(all.ByLabel) == 0 {
		return all
	}
	for _, own := range all.ByLabel {
		if own.Key == uint64(id) {
			return own
		}
	}
	return sim.Stats{}
}

// lineStatistics holds the series that a resource and a dispatcher share.
type lineStatistics struct {
	wait, delayed, refused, waiting, busy, capacity lineSeries
}

func defineLineStatistics(slot *platform.Slot) lineStatistics {
	define := func(kind sim.SeriesKind, name, unit, doc string) lineSeries {
		return defineLineSeries(slot, kind, name, unit, doc)
	}
	return lineStatistics{
		wait: define(sim.SampleSeries, "wait", "s",
			"the queueing time of requests that were served"),
		delayed: define(sim.SampleSeries, "delayed", "",
			"1 for each request that had to wait, even if it was never served, and 0 for each served immediately"),
		refused:  define(sim.CounterSeries, "refused", "", "the requests that were not served"),
		waiting:  define(sim.GaugeSeries, "waiting", "", "the length of the queue"),
		busy:     define(sim.GaugeSeries, "busy", "", "the capacity in use"),
		capacity: define(sim.GaugeSeries, "capacity", "", "the capacity, in use or free"),
	}
}

// warnOfLeftOut warns if the series wait leaves out many of those who came.
func (s *lineStatistics) warnOfLeftOut(f *sim.Final, slot *platform.Slot) {
	gone := s.refused.stats(f).Sum
	waiting := s.waiting.stats(f).Last
	came := float64(s.wait.stats(f).Count) + gone + waiting
	if gone/came >= notableLeftOut && !s.refused.inResults() {
		f.Warnf("%s: %.0f of %.0f gave up or were refused, and wait counts only those who were served: also list "+
			"%s.refused under results", slot, gone, came, slot)
	}
	// A slight overload leaves a small share waiting however long the run is. But chance alone
	// moves a queue by only about the square root of the number of arrivals.
	keepsGrowing := waiting > 2*math.Sqrt(came)
	if waiting/came >= notableLeftOut || keepsGrowing {
		f.Warnf("%s: %.0f of %.0f are still waiting at the end, and are not counted in wait and delayed: if the queue "+
			"keeps growing, add capacity; otherwise run for longer",
			slot, waiting, came)
	}
}

// warnOfLookahead warns if the two lookaheads that each service takes matter. A service takes at
// least the given amount of the capacity. remedy is another remedy than a shorter lookahead.
func (s *lineStatistics) warnOfLookahead(
	f *sim.Final, slot *platform.Slot, amount float64, remedy string,
) {
	lookahead := slot.World().Lookahead()
	served := float64(s.wait.stats(f).Count)
	busy := s.busy.stats(f).Sum
	share := served * amount * lookahead.Mul(2).Seconds() / busy
	if busy > 0 && share >= notableOverhead {
		f.Warnf("%s: each service takes two lookaheads (%v) longer than its user needs, which is up to %.3g %% of the busy "+
			"time and increases waiting times even more: set \"lookahead: %v\"%s",
			slot, lookahead.Mul(2), 100*min(share, 1), max(lookahead/100, 1), remedy)
	}
}
