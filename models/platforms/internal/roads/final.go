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
	gathered     oncePerEnd[*finalTallies]
}

type junctionEnd struct {
	Iteration int32
	History   history
	// Queues lists the queues with vehicles that History lacks.
	Queues []queueEnd
}

type queueEnd struct {
	Queue int32
	// Passed is that of the entry's port, and 0 for a driveway.
	Passed uint16
	// Arrivals holds the times at which the vehicles came that are still waiting.
	Arrivals []sim.Time
}

func endOfJunction(s *junction) junctionEnd {
	end := junctionEnd{Iteration: s.Iteration, History: s.History}
	for k := range s.Entries {
		if passed := s.port(k).Passed; passed > 0 {
			end.Queues = append(end.Queues, queueEnd{Queue: k, Passed: passed})
		}
	}
	for _, busy := range s.busy() {
		q := queueEnd{Queue: busy.Index}
		for _, w := range busy.Waiting {
			q.Arrivals = append(q.Arrivals, w.Arrived)
		}
		end.Queues = append(end.Queues, q)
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
	for i := range s.Plans {
		if j := s.Plans[i].Journey; j.hasRoute() && p.isSampled(j.Vehicle.trip()) {
			end.Journeys = append(end.Journeys, j)
		}
	}
	if p.traffic.hasSurprises() {
		end.Delays = s.Delays
	}
	return end
}

// finalTallies holds the tallies of the last iteration at the end of a run. Its readers share it,
// and must not modify it.
type finalTallies struct {
	traffic *Traffic
	// notes is indexed by junction. An interval that the end has cut short counts as complete.
	notes []packedNotes
	// waiting holds, by junction, the vehicles that are still in its queues.
	waiting map[int32][]queueEnd
	// left counts the vehicles that have left each link, and hasWaits marks the links with queues.
	left     []int32
	hasWaits []bool
	// intervals is the number of intervals up to the last with traffic on a link, and
	// queueIntervals that up to the last with traffic in any queue.
	intervals, queueIntervals int
	// delayed counts the queues in which vehicles have waited.
	delayed int
}

// junctionsPerTask is the number of junctions whose notes one task reads.
const junctionsPerTask = 512

func (t *Traffic) tallies(f *sim.Final) *finalTallies { return t.gathered.get(f, t.gather) }

func (t *Traffic) gather(f *sim.Final) *finalTallies {
	all := &finalTallies{
		traffic: t,
		notes:   make([]packedNotes, len(t.Network.Junctions)),
		waiting: map[int32][]queueEnd{},
	}
	t.junctionEnds.Each(f, func(id sim.EntityID, end junctionEnd) {
		if !t.isLast(end.Iteration) {
			return
		}
		here := t.junctionOf(id)
		all.notes[here] = t.notesUntil(&end, t.intervalAt(end.Iteration, f.End-1))
		for _, q := range end.Queues {
			if len(q.Arrivals) > 0 {
				all.waiting[here] = append(all.waiting[here], q)
			}
		}
	})
	all.addUp(f.Team)
	return all
}

// notesUntil returns all notes of a junction, given the last interval of the run.
func (t *Traffic) notesUntil(end *junctionEnd, last int) packedNotes {
	h := end.History.copyToChange()
	// A queue that is not empty has a note for the interval after the run's last.
	h.Open = slices.DeleteFunc(h.Open, func(n note) bool { return int(n.Interval) > last })
	for _, q := range end.Queues {
		if q.Passed > 0 {
			h.add(new(t.noteOfPassed(end.Iteration, q.Queue, last, q.Passed)))
		}
	}
	h.pack()
	return h.Packed
}

// addUp derives the other fields from the notes.
func (all *finalTallies) addUp(team sim.Team) {
	t := all.traffic
	all.left = make([]int32, len(t.links))
	all.hasWaits = make([]bool, len(t.links))
	tasks := len(all.notes)/junctionsPerTask + 1
	onLinks := make([]int, tasks)
	inQueues := make([]int, tasks)
	delayed := make([]int, tasks)
	team.Ranges(len(all.notes), junctionsPerTask, func(from, to int) {
		task := from / junctionsPerTask
		var totals []total
		for here := from; here < to; here++ {
			entries := t.router.entries[here]
			totals = all.notes[here].totals(totals, len(entries)+len(t.router.exits[here]))
			for k, link := range entries {
				all.left[link] = totals[k].Left
				all.hasWaits[link] = totals[k].hasWaits()
				onLinks[task] = max(onLinks[task], totals[k].intervals)
			}
			for k := range totals {
				inQueues[task] = max(inQueues[task], totals[k].intervals)
				if totals[k].hasWaits() {
					delayed[task]++
				}
			}
		}
	})
	all.intervals = slices.Max(onLinks)
	all.queueIntervals = slices.Max(inQueues)
	for _, n := range delayed {
		all.delayed += n
	}
}

// ofLink returns a link's tally for each interval, up to the last with traffic. It reuses the
// memory of scratch.
func (all *finalTallies) ofLink(scratch []tally, link int32) []tally {
	l := &all.traffic.links[link]
	return all.notes[l.to].tallies(scratch, l.queue)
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
