package roads

import (
	"slices"
	"sync/atomic"
	"weak"

	"github.com/simnode/simnode/sim"
)

// This file holds what the results read of the final states. Nodes send nothing else.

// finals is the part of a Traffic that reads the final states of its junctions.
type finals struct {
	junctionEnds sim.Projection[junctionEnd]
	gathered     oncePerEnd[[]junctionEnd]
}

type junctionEnd struct {
	Iteration, Entries int32
	// Queues is in the order of junction.Queues.
	Queues []queueEnd
}

type queueEnd struct {
	Tallies []tally
	// Arrivals holds the times at which the vehicles came that are still waiting.
	Arrivals []sim.Time
	// Passed is that of the entry's port, and 0 for a driveway.
	Passed uint16
}

func endOfJunction(s *junction) junctionEnd {
	end := junctionEnd{Iteration: s.Iteration, Entries: s.Entries, Queues: make([]queueEnd, len(s.Queues))}
	for k := range int32(len(s.Queues)) {
		q := &end.Queues[k]
		q.Tallies = s.Queues[k].Tallies
		for _, w := range s.Queues[k].Waiting {
			q.Arrivals = append(q.Arrivals, w.Arrived)
		}
		if k < s.Entries {
			q.Passed = s.port(k).Passed
		}
	}
	return end
}

// plannerEnd is what the survey reads of a planner.
type plannerEnd struct {
	// Journeys holds those of the trips in the sample.
	Journeys []journey
	// Delays is empty unless a change surprises the drivers.
	Delays delays
}

func (p *planning) endOfPlanner(s *planner) (end plannerEnd) {
	for _, j := range s.Journeys {
		if p.isSampled(j.Vehicle.trip()) {
			end.Journeys = append(end.Journeys, j)
		}
	}
	if p.traffic.hasSurprises() {
		end.Delays = s.Delays
	}
	return end
}

// finalJunctions returns all junctions at the end of the run. The caller must not modify them.
func (t *Traffic) finalJunctions(f *sim.Final) []junctionEnd {
	return t.gathered.get(f, func(f *sim.Final) []junctionEnd {
		all := make([]junctionEnd, len(t.Network.Junctions))
		t.junctionEnds.Each(f, func(id sim.EntityID, end junctionEnd) { all[t.junctionOf(id)] = end })
		return all
	})
}

// tallies returns the tallies of each link at the end of the run, and the length of the longest
// list. The caller must not modify the tallies.
func (t *Traffic) tallies(f *sim.Final) (byLink [][]tally, intervals int) {
	byLink = make([][]tally, len(t.links))
	for here, s := range t.finalJunctions(f) {
		if !t.isLast(s.Iteration) {
			continue
		}
		last := t.intervalAt(s.Iteration, f.End-1)
		for k, link := range t.router.entries[here] {
			q := queue{Tallies: s.Queues[k].Tallies}
			if p := (port{Passed: s.Queues[k].Passed}); p.Passed > 0 { // the run has ended within an interval
				q.Tallies = slices.Clone(q.Tallies)
				q.tally(last).addPassed(&p, p.Passed)
			}
			// A queue that is not empty has a tally for the interval after the run's last.
			byLink[link] = q.Tallies[:min(len(q.Tallies), last+1)]
			intervals = max(intervals, len(byLink[link]))
		}
	}
	return byLink, intervals
}

// oncePerEnd keeps a value of the end of a run, however many results use it. Runs that share a setup
// may replace each other's values, and then compute them again.
type oncePerEnd[V any] struct{ last atomic.Pointer[valueAtEnd[V]] }

type valueAtEnd[V any] struct {
	value V
	// of is weak, so that it does not keep the run in memory.
	of  weak.Pointer[sim.Final]
	end sim.Time
}

func (o *oncePerEnd[V]) get(f *sim.Final, compute func(f *sim.Final) V) V {
	last := o.last.Load()
	if last == nil || last.end != f.End || last.of.Value() != f {
		last = &valueAtEnd[V]{value: compute(f), of: weak.Make(f), end: f.End}
		o.last.Store(last)
	}
	return last.value
}
