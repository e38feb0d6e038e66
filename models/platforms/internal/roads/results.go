package roads

import (
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// Result is a number among the results of a run. It is NaN if it has no value.
type Result struct {
	Name, Unit string
	Of         func(f *sim.Final) float64
}

// results computes the results of a Traffic at the end of a run, and warns of those that mislead.
type results struct{ traffic *Traffic }

// Results lists the results of the traffic. Most describe the last iteration.
func (t *Traffic) Results() []Result { return (&results{traffic: t}).list() }

func (r *results) list() []Result {
	t := r.traffic
	list := []Result{
		{"trips", "", r.countTrips},
		{"arrived", "", func(f *sim.Final) float64 { return float64(t.tripTime.Of(f).Count) }},
		{"under_way", "", r.countUnderWay},
		{"without_route", "", r.countWithoutRoute},
		{"trip_time", "s", r.tripTime},
		{"distance", "m", r.distance},
		{"gridlocks", "", r.countGridlocks},
		{"not_started", "", r.countNotStarted},
		{"postponed", "", r.countPostponed},
		{"trip_time_median", "s", r.quantileOfTimes(0.5)},
		{"trip_time_p90", "s", r.quantileOfTimes(0.9)},
		{"trip_time_p95", "s", r.quantileOfTimes(0.95)},
		{"gap", "", r.gap},
		{"last_gap", "", r.lastGap},
	}
	if t.UntilGap > 0 {
		list = append(list, Result{"iterations", "", t.countIterations})
	}
	if t.Iterations == 1 {
		return list
	}
	list = append(list, Result{"first_trip_time", "s", func(f *sim.Final) float64 {
		return mean(t.iterationTime.Of(f).ByLabel[0])
	}})
	return append(list, Result{"abandoned", "", func(f *sim.Final) float64 {
		return t.abandoned.Of(f).Sum
	}})
}

func mean(s sim.Stats) float64 { return s.Sum / float64(s.Count) }

// iterationOfGap returns the iteration that the result gap describes. With a fixed number of
// iterations, the planners have measured the second-to-last.
func (o *Options) iterationOfGap() int {
	if o.Iterations == 1 || o.converges() {
		return o.Iterations - 1
	}
	return o.Iterations - 2
}

func (r *results) gap(f *sim.Final) float64 {
	t := r.traffic
	i := t.iterationOfGap()
	if t.isLast(int32(i)) {
		return r.lastGap(f)
	}
	return mean(t.saving.Of(f).ByLabel[i]) / mean(t.iterationTime.Of(f).ByLabel[i])
}

func (r *results) lastGap(f *sim.Final) float64 {
	t := r.traffic
	if t.assigned != nil {
		return t.assigned.Gap
	}
	return t.plans.lastSurvey(f).gap()
}

func (r *results) tripTime(f *sim.Final) float64 {
	if r.traffic.HasQueues() {
		r.warnOfGap(f)
		r.warnOfShortChanges(f)
		r.warnOfOverloadedLights(f)
	}
	return mean(r.traffic.tripTime.Of(f))
}

func (r *results) warnOfGap(f *sim.Final) {
	t := r.traffic
	s := t.plans.lastSurvey(f)
	code, remedy := t.adviceOnGap(s.gap())
	switch {
	case s.exceed(max(largeGap, t.UntilGap)):
		some := ""
		if s.misleadMany() {
			share := 100 * float64(s.Misled) / float64(s.Trips)
			some = fmt.Sprintf(", and several minutes for %.0f %% of the trips", share)
		}
		f.Warn(code, t.Name,
			"%s: the routes are not in equilibrium, so comparisons may even have the wrong sign; "+
				"faster routes would save %.0f s per trip (a gap of %.3f)%s: %s",
			t.Name, float64(s.Saved)/float64(s.Trips)/1000, s.gap(), some, remedy)
	case t.hasRunOut(f) && s.exceed(t.UntilGap):
		f.Warn(warning.NoEquilibrium, t.Name,
			"%s: the routes are not in equilibrium to within until_gap: after %d iterations, "+
				"faster routes would save %.2f s per trip (a gap of %.2g): %s",
			t.Name, t.Iterations, float64(s.Saved)/float64(s.Trips)/1000, s.gap(), remedy)
	}
}

// adviceOnGap returns the code and the remedy for routes that are far from equilibrium. Routes of
// empty roads are refused unless the user has asked for them.
func (t *Traffic) adviceOnGap(gap float64) (code, remedy string) {
	switch {
	case t.Iterations == 1 && !t.HasGivenIterations:
		return warning.Refused, t.howToIterate() + ` to repeat the day until drivers avoid the jams, ` +
			`or add "iterations: 1" to keep the routes of empty roads`
	case t.UntilGap == 0:
		return warning.NoEquilibrium, `use more iterations, or replace their number with "until_gap: 0.02"`
	case t.Iterations == MaxIterations || gap < tightestGap:
		return warning.NoEquilibrium, "raise until_gap"
	}
	return warning.NoEquilibrium, "allow more iterations, or raise until_gap"
}

// howToIterate returns the edit that gives traffic with one iteration more.
func (t *Traffic) howToIterate() string {
	const addGap = `add "until_gap: 0.02" to the service`
	switch {
	case t.Ending.Waits():
		return addGap
	case t.UntilGap > 0:
		return "omit the end"
	}
	return "omit the end and " + addGap
}

// warnOfShortChanges names a jam that comes and goes too quickly for drivers to learn it. The gap
// does not show that, since it is judged by the same means.
func (r *results) warnOfShortChanges(f *sim.Final) {
	const leastIntervals = 4
	t := r.traffic
	if t.Iterations == 1 || t.expected == nil || f.End <= t.startOf(int32(t.Iterations-1)) {
		return
	}
	measured := sync.OnceValue(func() *delays { return new(t.lastDelays(f)) })
	for _, c := range t.Changes {
		length := c.Until.Sub(c.From)
		if c.Surprise || length <= 0 || length >= t.Interval.Mul(leastIntervals) {
			continue
		}
		if step := measured().steepestWithin(c.Window); step > largeSaving {
			f.Warn(warning.RoughClosure, t.Name,
				"%s: the effect of the change of %v from %v is rough, because drivers learn the mean "+
					"waits of each %v, which then differ by up to %d s: set an interval of at most %v",
				t.Name, length, c.From, t.Interval, step/1000, length/leastIntervals)
			return
		}
	}
}

func (t *Traffic) countIterations(f *sim.Final) float64 {
	if v := t.plans.convergence; v != nil {
		return v.countIterations(f)
	}
	return float64(t.Iterations)
}

// hasRunOut reports whether traffic that iterates until a gap has used all its iterations.
func (t *Traffic) hasRunOut(f *sim.Final) bool {
	return t.UntilGap > 0 && int(t.countIterations(f)) == t.Iterations
}

func (r *results) countGridlocks(f *sim.Final) float64 {
	t := r.traffic
	count := t.gridlocks.Of(f).ByLabel[t.Iterations-1].Sum
	if count > 0 {
		f.Warn(warning.Gridlock, t.Name,
			"%s: the results include gridlocks (%.0f), which make travel times erratic: "+
				"let drivers learn with until_gap or more iterations, or reduce the demand", t.Name, count)
	}
	return count
}

// countTrips returns the number of trips of the demand.
func (r *results) countTrips(f *sim.Final) float64 {
	t := r.traffic
	f.WholeRun(t.Name + ".trips")
	r.warnOfInheritedDelays(f)
	return float64(len(t.trips))
}

// warnOfInheritedDelays warns if statistics that should cover only the last iteration may include
// the jam of the one before. The end of an iteration takes all vehicles off the roads but guests.
func (r *results) warnOfInheritedDelays(f *sim.Final) {
	t := r.traffic
	if !t.OnlyLast || t.Iterations == 1 || len(t.permits) == 0 {
		return
	}
	if t.abandoned.Of(f).ByLabel[t.Iterations-2].Sum > 0 {
		f.Warn(warning.WarmUp, t.Name,
			"%s: iteration %d ended before its traffic had cleared, so the statistics of platforms "+
				"may include a drive that was held up there and ended in iteration %d: "+
				"use more iterations, or a period longer than %v",
			t.Name, t.Iterations-1, t.Iterations, t.Period)
	}
}

// countDue returns the number of trips of the last iteration whose departure the run has reached.
func (r *results) countDue(f *sim.Final) (due float64) {
	t := r.traffic
	reached := f.End - t.startOf(int32(t.Iterations-1))
	for i := range t.trips {
		if t.trips[i].Depart < reached {
			due++
		}
	}
	return due
}

func (r *results) countNotStarted(f *sim.Final) float64 {
	t := r.traffic
	count := float64(len(t.trips)) - r.countDue(f)
	if count > 0 {
		f.Warn(warning.UnfinishedTrips, t.Name, "%s: %.0f of %d trips have not started by the end, "+
			"and trip_time excludes them: %s", t.Name, count, len(t.trips), t.Ending.remedy(f))
	}
	return count
}

func (r *results) countUnderWay(f *sim.Final) float64 {
	t := r.traffic
	count := t.driving.Of(f).Last
	// The gauge may still count a vehicle of an earlier iteration, on a very long link.
	ended := float64(t.tripTime.Of(f).Count) + t.unrouted.Of(f).Sum
	count = min(count, r.countDue(f)-ended)
	if count > 0 {
		f.Warn(warning.UnfinishedTrips, t.Name, "%s: %.0f of %d trips are still under way at the end, "+
			"and trip_time excludes them: %s", t.Name, count, len(t.trips), t.Ending.remedy(f))
	}
	return count
}

func (r *results) countWithoutRoute(f *sim.Final) float64 {
	t := r.traffic
	count := t.unrouted.Of(f).Sum
	if t.areNotable(count) {
		f.Warn(warning.Unreachable, t.Name,
			"%s: %.0f of %d trips have no route, and trip_time excludes them: "+
				"look for closed or missing links", t.Name, count, len(t.trips))
	}
	return count
}

// quantileOfTimes returns the result that is a quantile of the times of the trips that have
// arrived.
func (r *results) quantileOfTimes(p float64) func(f *sim.Final) float64 {
	return func(f *sim.Final) float64 {
		recorder, ok := f.Measured.(interface {
			Quantile(series, label int, p float64) float64
		})
		if !ok {
			return math.NaN()
		}
		isTripTime := func(s *sim.SeriesInfo) bool { return s.Name == r.traffic.Name+".trip_time" }
		return recorder.Quantile(slices.IndexFunc(f.Program.Series, isTripTime), -1, p)
	}
}

// distance returns the metres that all vehicles have driven.
func (r *results) distance(f *sim.Final) (metres float64) {
	t := r.traffic
	f.WholeRun(t.Name + ".distance")
	for i, left := range t.tallies(f).left {
		metres += fp.Unfused(float64(left) * t.Network.Links[i].Length)
	}
	return metres
}

// countPostponed returns the number of trips of the last iteration that waited at their origins.
func (r *results) countPostponed(f *sim.Final) float64 {
	t := r.traffic
	if t.schedule == nil {
		return 0
	}
	waits := t.postponed.Of(f)
	if waits.Count > 0 && waits.Max > longWait {
		f.Warn(warning.RoughClosure, t.Name,
			"%s: %d of %d trips have no faster option than waiting for a closure to end, "+
				"for up to %.0f s; their waits make up %.0f s of trip_time",
			t.Name, waits.Count, len(t.trips), waits.Max, waits.Sum/float64(t.tripTime.Of(f).Count))
	}
	return float64(waits.Count)
}

// describeIterations tells summaries, reports and the view which iteration each figure covers.
func (t *Traffic) describeIterations() {
	last := t.Iterations
	t.builder.DescribeIterations(sim.Iterations{
		Count:    last,
		Period:   t.Period,
		OnlyLast: t.OnlyLast,
		Throughout: []string{
			t.Name + ".abandoned",
			t.Name + ".gap_by_iteration",
			t.Name + ".gridlocks",
			t.Name + ".iterations",
			t.Name + ".saving",
			t.Name + ".time_by_iteration",
		},
		Results: map[string]int{
			t.Name:                      last,
			t.Name + ".gridlocks":       last,
			t.Name + ".first_trip_time": 1,
			t.Name + ".gap":             t.iterationOfGap() + 1,
		},
		Series: map[string]int{
			t.Name + ".trip_time":     last,
			t.Name + ".without_route": last,
			t.Name + ".postponed":     last,
			t.Name + "_trips":         last,
			t.Name + "_links":         last,
		},
	})
}
