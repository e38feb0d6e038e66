package roads

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/sim"
)

// Result is a number among the results of a run. It is NaN if it has no value.
type Result struct {
	Name, Unit string
	Of         func(f *sim.Final) float64
}

// Results lists the results of the traffic. Most describe the last iteration.
func (t *Traffic) Results() []Result {
	mean := func(s sim.Stats) float64 { return s.Sum / float64(s.Count) }
	list := []Result{
		{"trips", "", t.countTrips},
		{"arrived", "", func(f *sim.Final) float64 { return float64(t.tripTime.Of(f).Count) }},
		{"under_way", "", t.countUnderWay},
		{"without_route", "", t.countWithoutRoute},
		{"trip_time", "s", func(f *sim.Final) float64 { return mean(t.tripTime.Of(f)) }},
		{"distance", "m", t.distance},
		{"gridlocks", "", func(f *sim.Final) float64 {
			return t.gridlocks.Of(f).ByLabel[t.Iterations-1].Sum
		}},
	}
	if t.Rules.Has(ruleset.RoadNetworks) {
		list = append(list,
			Result{"not_started", "", t.countNotStarted},
			Result{"postponed", "", t.countPostponed},
			Result{"trip_time_median", "s", t.quantileOfTimes(0.5)},
			Result{"trip_time_p90", "s", t.quantileOfTimes(0.9)},
			Result{"trip_time_p95", "s", t.quantileOfTimes(0.95)})
	}
	if t.assigned != nil {
		return append(list, Result{"gap", "", func(*sim.Final) float64 { return t.assigned.Gap }})
	}
	if t.Iterations == 1 {
		return list
	}
	return append(list,
		Result{"first_trip_time", "s", func(f *sim.Final) float64 {
			t.warnOfAbandoned(f, 0, "first_trip_time is too short")
			return mean(t.iterationTime.Of(f).ByLabel[0])
		}},
		Result{"gap", "", func(f *sim.Final) float64 {
			previous := t.Iterations - 2
			if previous > 0 { // first_trip_time warns of the first iteration
				t.warnOfAbandoned(f, previous, "gap is based on times that are too short")
			}
			return mean(t.saving.Of(f).ByLabel[previous]) / mean(t.iterationTime.Of(f).ByLabel[previous])
		}})
}

// countTrips returns the number of trips of the demand.
func (t *Traffic) countTrips(f *sim.Final) float64 {
	f.WholeRun(t.Name + ".trips")
	if f.WarmUp() > 0 && t.Iterations > 1 {
		f.Warnf("%s: warm_up excludes only the start of the first iteration, not of every iteration: "+
			"remove it, or use one iteration", t.Name)
	}
	return float64(len(t.trips))
}

// countDue returns the number of trips of the last iteration whose departure the run has reached.
func (t *Traffic) countDue(f *sim.Final) (due float64) {
	reached := f.End - t.startOf(int32(t.Iterations-1))
	for i := range t.trips {
		if t.trips[i].Depart < reached {
			due++
		}
	}
	return due
}

func (t *Traffic) countNotStarted(f *sim.Final) float64 {
	count := float64(len(t.trips)) - t.countDue(f)
	if count > 0 {
		f.Warnf("%s: %.0f of %d trips have not started by the end, "+
			"and trip_time excludes them: %s", t.Name, count, len(t.trips), t.Ending.remedy(f))
	}
	return count
}

func (t *Traffic) countUnderWay(f *sim.Final) float64 {
	count := t.driving.Of(f).Last
	if t.Rules.Has(ruleset.RoadNetworks) {
		// The gauge may still count a vehicle of an earlier iteration, on a very long link.
		ended := float64(t.tripTime.Of(f).Count) + t.unrouted.Of(f).Sum
		count = min(count, t.countDue(f)-ended)
	}
	if count > 0 {
		f.Warnf("%s: %.0f of %d trips are still under way at the end, "+
			"and trip_time excludes them: %s", t.Name, count, len(t.trips), t.Ending.remedy(f))
	}
	return count
}

func (t *Traffic) countWithoutRoute(f *sim.Final) float64 {
	count := t.unrouted.Of(f).Sum
	if count > 0 {
		f.Warnf("%s: %.0f of %d trips have no route, and trip_time excludes them: "+
			"look for closed or missing links", t.Name, count, len(t.trips))
	}
	return count
}

// warnOfAbandoned warns if vehicles were taken off the roads at the end of an iteration.
func (t *Traffic) warnOfAbandoned(f *sim.Final, iteration int, consequence string) {
	if t.Rules.Lacks(ruleset.RoadNetworks) {
		return
	}
	if count := t.abandoned.Of(f).ByLabel[iteration].Sum; count > 0 {
		f.Warnf("%s: %.0f of %d trips had not arrived by the end of iteration %d, so %s: "+
			"make the period longer than %v, or reduce the demand if that iteration has gridlocks",
			t.Name, count, len(t.trips), iteration+1, consequence, t.Period)
	}
}

// quantileOfTimes returns the result that is a quantile of the times of the trips that have
// arrived.
func (t *Traffic) quantileOfTimes(p float64) func(f *sim.Final) float64 {
	return func(f *sim.Final) float64 {
		recorder, ok := f.Measured.(interface {
			Quantile(series, label int, p float64) float64
		})
		if !ok {
			return math.NaN()
		}
		isTripTime := func(s *sim.SeriesInfo) bool { return s.Name == t.Name+".trip_time" }
		return recorder.Quantile(slices.IndexFunc(f.Program.Series, isTripTime), -1, p)
	}
}

// tallies returns the tallies of each link at the end of the run, and the length of the longest
// list. The caller must not modify the tallies.
func (t *Traffic) tallies(f *sim.Final) (byLink [][]tally, intervals int) {
	byLink = make([][]tally, len(t.links))
	sim.Each(f, t.junctions, func(id sim.EntityID, s *junction) {
		if !t.isLast(s.Iteration) {
			return
		}
		for k, link := range t.router.entries[t.junctionOf(id)] {
			q := queue{Tallies: s.Queues[k].Tallies}
			if p := *s.port(int32(k)); p.Passed > 0 { // the run has ended within an interval
				q.Tallies = slices.Clone(q.Tallies)
				q.tally(t.intervalAt(s, f.End-1)).addPassed(&p, p.Passed)
			}
			// A queue that is not empty has a tally for the interval after the run's last.
			q.Tallies = q.Tallies[:min(len(q.Tallies), t.intervalAt(s, f.End-1)+1)]
			byLink[link] = q.Tallies
			intervals = max(intervals, len(q.Tallies))
		}
	})
	return byLink, intervals
}

func sum(tallies []tally) (all tally) {
	for _, one := range tallies {
		all.Left += one.Left
		all.LeftWait = all.LeftWait.Add(one.LeftWait)
		all.Longest = max(all.Longest, one.Longest)
	}
	return all
}

// distance returns the metres that all vehicles have driven.
func (t *Traffic) distance(f *sim.Final) (metres float64) {
	f.WholeRun(t.Name + ".distance")
	byLink, _ := t.tallies(f)
	driven := make([]float64, len(byLink))
	f.Team.Ranges(len(byLink), linksPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			driven[i] = fp.Unfused(float64(sum(byLink[i]).Left) * t.Network.Links[i].Length)
		}
	})
	for _, onLink := range driven {
		metres += onLink
	}
	return metres
}
