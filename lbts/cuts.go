package lbts

import "github.com/simnode/simnode/sim"

// Cuts is the schedule of the cuts that a program requires, in one process or in a cluster.
// Checkpoints and load balancing may add others.
type Cuts struct {
	Regions int
	End     sim.Time
	// Every is the longest time between two migrations of entities, or sim.Forever. A single region
	// needs none.
	Every sim.Duration
	// StopEvery is the interval at which entities may stop the run, or 0 if they may not.
	StopEvery sim.Duration
}

// Next returns the time of the cut that follows one at t, or End if that comes first. It also
// returns the next time at which entities may stop the run. The argument migrated is the time of
// the last cut at which entities could migrate.
func (c Cuts) Next(t, migrated sim.Time) (cut, stop sim.Time) {
	stop = NextMultiple(t, c.StopEvery)
	cut = min(c.End, stop)
	if c.Regions > 1 {
		cut = min(cut, migrated.Add(c.Every))
	}
	return cut, stop
}

// NextMultiple returns the first multiple of every after t, or sim.Never if every is not positive.
func NextMultiple(t sim.Time, every sim.Duration) sim.Time {
	if every <= 0 {
		return sim.Never
	}
	return (t - t%sim.Time(every)).Add(every)
}

// ClosingTime returns the time of a run's closing checkpoint, from which the run can continue to a
// later end. It is the last instant before the end, so a resume with the same end can use it too.
func ClosingTime(end sim.Time) sim.Time { return end - 1 }
