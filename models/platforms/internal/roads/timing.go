package roads

import (
	"strconv"

	"github.com/simnode/simnode/sim"
)

// timing divides a run into iterations, and an iteration into intervals.
type timing struct {
	iterations       int
	period, interval sim.Duration
	closingTime      sim.Duration
}

// ClosingTime returns how long before the next iteration the roads are cleared and the delays sent.
func (o *Options) ClosingTime() sim.Duration {
	if o.converges() {
		return sharingTime + judgingTime
	}
	return sharingTime
}

// StartOfLast returns the time at which the last iteration starts.
func (o *Options) StartOfLast() sim.Time { return sim.Time(o.Period.Mul(int64(o.Iterations - 1))) }

func timingOf(o *Options) timing {
	return timing{
		iterations:  o.Iterations,
		period:      o.Period,
		interval:    o.Interval,
		closingTime: o.ClosingTime(),
	}
}

func iterationLabels(count int) []string {
	labels := make([]string, count)
	for i := range labels {
		labels[i] = strconv.Itoa(i + 1)
	}
	return labels
}

// startOf returns the time at which an iteration starts. Iterations are numbered from 0.
func (t *timing) startOf(iteration int32) sim.Time {
	return sim.Time(t.period.Mul(int64(iteration)))
}

// closingOf returns the time at which the roads are cleared after an iteration.
func (t *timing) closingOf(iteration int32) sim.Time {
	return t.startOf(iteration+1) - sim.Time(t.closingTime)
}

func (t *timing) isLast(iteration int32) bool { return int(iteration) == t.iterations-1 }

// iterationAt returns the iteration in which a time of the run lies.
func (t *timing) iterationAt(at sim.Time) int32 {
	return int32(min(int64(at)/int64(t.period), int64(t.iterations-1)))
}

// intoIteration converts a time of the run to a time of its iteration.
func (t *timing) intoIteration(at sim.Time) sim.Time { return at - t.startOf(t.iterationAt(at)) }

func (t *timing) intervalsOfPeriod() int { return int((t.period-1)/t.interval) + 1 }

// intervalAt returns the index of the interval of an iteration that contains a time.
func (t *timing) intervalAt(iteration int32, at sim.Time) int {
	// One expression keeps the function small enough to be inlined.
	return int(min(max(at.Sub(t.startOf(iteration)), 0)/t.interval, MaxIntervals-1))
}

// windowOf returns the window of an interval.
func (t *timing) windowOf(interval int) Window {
	from := sim.Time(t.interval.Mul(int64(interval)))
	return Window{from, from.Add(t.interval)}
}

// meanQueue estimates the mean length of a queue in an interval by Little's law.
func (t *timing) meanQueue(one tally) float64 {
	if one.Left == 0 {
		return float64(one.Longest)
	}
	return min(float64(one.LeftWait)/float64(t.interval), float64(one.Longest))
}
