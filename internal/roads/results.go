package roads

import (
	"slices"

	"github.com/simnode/simnode/fp"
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
		{"under_way", "", func(f *sim.Final) float64 { return t.driving.Of(f).Last }},
		{"without_route", "", func(f *sim.Final) float64 { return t.unrouted.Of(f).Sum }},
		{"trip_time", "s", func(f *sim.Final) float64 { return mean(t.tripTime.Of(f)) }},
		{"distance", "m", t.distance},
		{"gridlocks", "", func(f *sim.Final) float64 {
			return t.gridlocks.Of(f).ByLabel[t.Iterations-1].Sum
		}},
	}
	if t.assigned != nil {
		return append(list, Result{"gap", "", func(*sim.Final) float64 { return t.assigned.Gap }})
	}
	if t.Iterations == 1 {
		return list
	}
	return append(list,
		Result{"first_trip_time", "s", func(f *sim.Final) float64 {
			return mean(t.iterationTime.Of(f).ByLabel[0])
		}},
		Result{"gap", "", func(f *sim.Final) float64 {
			previous := t.Iterations - 2
			return mean(t.saving.Of(f).ByLabel[previous]) / mean(t.iterationTime.Of(f).ByLabel[previous])
		}})
}

// countTrips returns the number of trips of the demand.
func (t *Traffic) countTrips(f *sim.Final) float64 {
	f.WholeRun(t.Name + ".trips")
	if f.WarmUp() > 0 && t.Iterations > 1 {
		f.Warnf("%s: warm_up leaves out the start of the first iteration, and not that of each: "+
			"remove it, or use one iteration", t.Name)
	}
	return float64(len(t.trips))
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
