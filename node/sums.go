package node

import (
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// This file lets the workers sum the values of counters and samples; see package sums.

// startSums creates w.sums, unless r is nil or the run has no sink. A sequential program has no
// sums, since its observations are recorded in the order in which they were made.
func (w *world) startSums(r sums.Recording) {
	if r != nil && w.sink != nil && !w.prog.IsSequential() {
		w.sums = sums.New(r, sums.Process{Regions: w.regions, IsLocal: w.isLocal, Workers: w.team.Size(), LeastRanks: w.leastRanks})
	}
}

// keepValues passes the observations of a time slice to the sums, and returns those that the sums
// have not kept, which must be merged in event order. It skips obs[:seen], which an earlier call
// has returned.
func (r *region) keepValues(obs []sim.Observation, seen int) []sim.Observation {
	return obs[:seen+len(r.world.sums.Keep(r.id, obs[seen:]))]
}

// keepValuesOfRound passes the region's new observations to the sums after a round, without waiting
// for the region's next report. It does nothing if events run ahead, since the observations are
// then not in the order of time until that report.
func (r *region) keepValuesOfRound() {
	if b := r.obs; r.world.sums != nil && !r.world.runsAhead && len(b.obs) > b.seen {
		b.countPlaces()
		b.obs = r.keepValues(b.obs, b.seen)
		b.seen = len(b.obs)
	}
}

// takeSums calls Sums.Take, and wakes the workers that wait because the sums were full. The caller
// must not hold mu.
func (c *scheduler) takeSums(all bool) [][]sim.Observation {
	lists := c.w.sums.Take(all, c.w.team)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wakeSleepers()
	return lists
}

// useReducer lets the workers sum values for o.Reducer. A run with one region does not sum: its
// observations are in order anyway, so summing would be slower.
func (c *localRun) useReducer(o Options) {
	c.reducer = o.Reducer
	sink := o.Sink
	if moves, ok := sink.(*tracks.Memory); ok {
		sink = moves.Next
	}
	if o.Reducer != nil && c.w.regions > 1 {
		c.w.startSums(o.Reducer.Summing(sink))
	}
}

// maySum reports whether Sums.Raise may be called with the floor. It may not while a checkpoint
// waits for the sink's snapshot, which must include no value after the checkpoint's time.
func (c *localRun) maySum() bool {
	return c.w.sums != nil && (c.saver == nil || c.saver.taken == nil)
}
