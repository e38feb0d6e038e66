package node

import (
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/sums"
	"github.com/simnode/simnode/sim"
)

// This file lets the workers sum the values of counters and samples; see package sums.

// summingReducer has the further method of *record.Recorder.
type summingReducer interface {
	// Summing returns nil if sink must receive every value.
	Summing(sink sim.Sink) sums.Recording
}

// startSums does nothing if r is nil. A sequential program has no sums, since its observations are
// recorded in the order in which they were made.
func (w *world) startSums(r sums.Recording) {
	if r != nil && w.sink != nil && !w.prog.IsSequential() {
		w.sums = sums.New(r, sums.Process{Regions: w.regions, IsLocal: w.isLocal, Workers: w.team.Size(), LeastRanks: w.leastRanks})
	}
}

// keepValues passes a time slice to the sums, and returns what needs the order of events. The first
// seen observations have been passed before.
func (r *region) keepValues(obs []sim.Observation, seen int) []sim.Observation {
	return obs[:seen+len(r.world.sums.Keep(r.id, obs[seen:]))]
}

// keepValuesOfRound lets the region sum values between its reports. Those of a region that runs
// ahead are not in the order of time until it reports.
func (r *region) keepValuesOfRound() {
	if b := r.obs; r.world.sums != nil && !r.world.runsAhead && len(b.obs) > b.seen {
		b.countPlaces()
		b.obs = r.keepValues(b.obs, b.seen)
		b.seen = len(b.obs)
	}
}

// takeSums is sums.Take, and wakes the workers that wait for it. The caller must not hold mu.
func (c *scheduler) takeSums(all bool) [][]sim.Observation {
	lists := c.w.sums.Take(all, c.w.team)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wakeSleepers()
	return lists
}

// useReducer lets the workers sum values for o.Reducer. With one region that is slower, since its
// observations are in order anyway.
func (c *localRun) useReducer(o Options) {
	c.reducer = o.Reducer
	sink := o.Sink
	if moves, ok := sink.(*tracks.Memory); ok {
		sink = moves.Next
	}
	if r, ok := o.Reducer.(summingReducer); ok && c.w.regions > 1 {
		c.w.startSums(r.Summing(sink))
	}
}

// maySum reports whether the sums may follow the floor. A checkpoint that waits for the sink's
// snapshot needs sums that end at its time.
func (c *localRun) maySum() bool {
	return c.w.sums != nil && (c.saver == nil || c.saver.taken == nil)
}
