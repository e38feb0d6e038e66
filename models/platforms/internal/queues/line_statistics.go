package queues

import (
	"math"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file has the series of resources and dispatchers, and warns where those mislead.

// notableLeftOut is the share of all arrivals that the series wait must omit for a run to warn.
const notableLeftOut = 0.05

// lineSeries is a series of a part, with a label for each platform if there can be several.
type lineSeries struct {
	// write observes a value, or adds a change.
	write     func(p *platform.Platform, x float64)
	stats     func(f *sim.Final) sim.Stats
	inResults func() bool
	isAnswer  func() bool
}

type labelSettings struct {
	ShareLabels bool `param:"share_labels" default:"true" doc:"whether spawned platforms share one label in its statistics; otherwise the run fails at the 1,001st of them"`
}

func (set *labelSettings) applyLabels(slot *platform.Slot) {
	if set.ShareLabels {
		slot.ShareLabels()
	}
}

// defineLineSeries declares a series. It is for Slot.Later.
func defineLineSeries(slot *platform.Slot, kind sim.SeriesKind, name, unit, doc string) lineSeries {
	if slot.Single() {
		return defineTotalSeries(slot, kind, name, unit, doc)
	}
	s := platform.DefineSeries[sim.EntityID](slot, kind, name, unit, doc)
	return lineSeries{s.Writer(), s.Of, s.InResults, s.IsAnswer}
}

// defineTotalSeries declares a series that does not tell the platforms apart.
func defineTotalSeries(slot *platform.Slot, kind sim.SeriesKind, name, unit, doc string) lineSeries {
	s := platform.DefineSeries[sim.None](slot, kind, name, unit, doc)
	return lineSeries{s.Writer(), s.Of, s.InResults, s.IsAnswer}
}

// change adds to a gauge, unless the change is 0.
func (s *lineSeries) change(p *platform.Platform, by int) {
	if by != 0 {
		s.write(p, float64(by))
	}
}

// platformStats holds statistics by platform. The ID 0 stands for all without a label.
type platformStats map[sim.EntityID]sim.Stats

func (all platformStats) of(id sim.EntityID) sim.Stats {
	if own, ok := all[id]; ok {
		return own
	}
	return all[0]
}

func (s lineSeries) byPlatform(f *sim.Final) platformStats {
	total := s.stats(f)
	if len(total.ByLabel) == 0 {
		return platformStats{0: total}
	}
	all := platformStats{}
	for _, own := range total.ByLabel {
		all[sim.EntityID(own.Key)] = own
	}
	return all
}

// lineStatistics holds the series that a resource and a dispatcher share.
type lineStatistics struct {
	wait, delayed, refused, waiting, busy, capacity lineSeries
}

func defineLineStatistics(slot *platform.Slot) lineStatistics {
	define := func(kind sim.SeriesKind, name, unit, doc string) lineSeries {
		return defineLineSeries(slot, kind, name, unit, doc)
	}
	slot.Titles(
		sim.ResultTitle{Result: "wait", Title: "Wait", Rank: 1, Better: sim.LowerIsBetter},
		sim.ResultTitle{Result: "waiting", Title: "Length of the queue", Rank: 2,
			Better: sim.LowerIsBetter},
		sim.ResultTitle{Result: "busy", Title: "Capacity in use", Rank: 3},
		sim.ResultTitle{Result: "refused", Title: "Not served", Rank: 4, Better: sim.LowerIsBetter},
		sim.ResultTitle{Result: "delayed", Title: "Share that has to wait",
			Better: sim.LowerIsBetter},
		sim.ResultTitle{Result: "capacity", Title: "Capacity"})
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

// hidesRefused reports whether the study asks for times but not for the number of refusals. Only
// jobs that were served have times, so such a study overlooks the others. A time that a script
// observes counts too, since it may include a wait.
func (s *lineStatistics) hidesRefused(w *platform.World) bool {
	asksForWaits := s.wait.isAnswer() || s.delayed.isAnswer() || w.AsksForTimes()
	return asksForWaits && !s.refused.inResults()
}

// warnOfLeftOut warns if the series wait omits many arrivals, because they were refused or are
// still waiting. Jobs that are still waiting are missing from every count and share too, so the
// warning about them does not depend on what the study asks for.
func (l *line[T]) warnOfLeftOut(f *sim.Final) {
	s, slot := &l.series, l.slot
	gone := s.refused.stats(f).Sum
	waiting := s.waiting.stats(f).Last
	came := float64(s.wait.stats(f).Count) + gone + waiting
	if gone/came >= notableLeftOut && s.hidesRefused(slot.World()) {
		f.Warn(warning.Unserved, slot.String(),
			"%s: %.0f of %.0f gave up or were refused, and wait counts only those who were served: also list "+
				"%s.refused under results", slot, gone, came, slot)
	}
	if waiting/came >= notableLeftOut || keepsGrowing(waiting, came, 1) {
		warnOfWaiting(f, slot, slot.String(), waiting, came)
	} else if !slot.Single() {
		l.warnOfGrowth(f)
	}
}

// mayRefuseMany reports whether the stored results of a run allow for the warning of refused jobs.
func (l *line[T]) mayRefuseMany(result func(name string) float64) bool {
	gone := result("refused.total")
	if l.slot.Single() {
		gone = result("refused")
	}
	came := result("wait.count") + gone + result("waiting.last")
	return math.IsNaN(came) || gone/came >= notableLeftOut
}

func warnOfWaiting(f *sim.Final, slot *platform.Slot, where string, waiting, came float64) {
	f.Warn(warning.StillWaiting, slot.String(),
		"%s: %.0f of %.0f are still waiting at the end, and are not counted in wait and delayed: if the queue "+
			"keeps growing, add capacity; otherwise run for longer", where, waiting, came)
}
