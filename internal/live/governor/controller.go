package governor

import (
	"math"
	"slices"
)

// The controller counts in seconds of wall time. The load of an interval is its work divided by its
// span, so a run keeps its pace below a load of 1. Predictions assume that all work can stretch.
// That is cautious for a fall, and a rise that turns out too small is followed by another.
const (
	// full is the load that counts as overload, and comfortable the load that a change aims at.
	full, comfortable = 0.95, 0.85
	// severalCycles is the number of cycles over which lumps of work even out.
	severalCycles = 4
	// mostIntervals bounds the memory. At that number, the oldest droppedIntervals go.
	mostIntervals, droppedIntervals = 4096, 1024
)

// The debt says which changes are possible.
const (
	// settled is the debt below which the stretch may fall.
	settled = 0.05
	// tolerance is the debt from which the stretch rises.
	tolerance = 0.25
	// pressing is the debt from which the stretch rises further if the repayment is too slow.
	pressing = 0.5
	// overwhelming is the debt from which an overload at the largest factor is reported.
	overwhelming = 1.0
)

// A rise repays the debt.
const (
	// repayment is the time in which a rise should repay the debt.
	repayment = 2.0
	// leastLoad is the lowest load that a rise aims at.
	leastLoad = 1.0 / 3
	// leastWork is the work on which a rise must be based.
	leastWork = 0.1
	// mostAveraged is the longest time over which a rise averages lumps that last a while.
	mostAveraged = 8.0
)

// A fall is predicted from the recent load. If it has missed a lump of work, the cycle doubles.
const (
	// recentCycles is the number of cycles on which a fall is based.
	recentCycles = 2
	// leastSaving is the part of the factor, in per cent, for which a fall is worth a change.
	leastSaving = 10
	// A fall has missed a lump if the load exceeds lumpLoad within lumpDelay and several cycles.
	lumpLoad, lumpDelay = 1.5, 2.0
	// leastCycle and mostCycle bound the cycle as far as it comes from failed falls.
	leastCycle, mostCycle = 0.4, 30.0
)

// A trial is a fall that is not predicted to hold. A rest follows if it fails.
const (
	// trialMargin is how much trials in a row may raise a load that is not comfortable.
	trialMargin = 0.04
	// firstRest is the time without trials after one has failed. It doubles up to mostRest.
	firstRest, mostRest = 40.0, 320.0
	// restCycles is the number of cycles that each rest lasts longer.
	restCycles = 10
	// A rest ends early if the load or the rate of events shrinks below these shares.
	shrunkLoad, shrunkRate = 0.85, 0.8
)

// interval is the time between two readings.
type interval struct {
	// span is the wall time that the pace allows for the interval, and work is what it took.
	span, work float64
	events     float64
	// debt is that of the controller before the interval.
	debt float64
}

func (in *interval) extend(by interval) {
	in.span += by.span
	in.work += by.work
	in.events += by.events
}

func (in *interval) load() float64 { return in.work / in.span }

// fall describes how the stretch has last fallen.
type fall struct {
	// at is the controller's clock at the fall.
	at float64
	// from is the factor before the fall, or 0 if the last change was no fall.
	from int
	// trial is the size of a fall that was not predicted to hold, or 0.
	trial int
	// load is the load before the fall, or before the first of several trials in a row.
	load float64
}

// rest is a time without trials.
type rest struct {
	until, length float64
	// load and rate are the load and the events per second during the rest, or 0 if not yet known.
	load, rate float64
}

// controller chooses the factor.
type controller struct {
	most, factor int
	// clock is the sum of all spans.
	clock float64
	// debt is the part of the run's lag that comes from work, and that stretching can thus mend.
	debt float64
	// intervals holds those that ran at the present factor.
	intervals []interval
	// cycle is the time within which the work is known to repeat, as with a long period.
	cycle float64
	// averaged is the time over which a rise averages the load. It is 0 until a fall has missed a lump.
	averaged float64
	fall     fall
	rest     rest
}

// follow tells the controller the factor that is in force.
func (c *controller) follow(factor int) {
	if factor != c.factor {
		c.factor, c.intervals = factor, nil
	}
}

// forget drops the measurements, as after a pause.
func (c *controller) forget() { *c = controller{most: c.most, factor: c.factor} }

// add notes an interval after which the run was some time behind. isCurrent is false if the present
// factor was not yet in force throughout.
func (c *controller) add(in interval, behind float64, isCurrent bool) {
	in.debt = c.debt
	c.clock += in.span
	c.debt = min(max(c.debt+in.work-in.span, 0), max(behind, 0))
	if c.factor == 1 && c.clock-c.fall.at > firstRest+severalCycles*c.cycle {
		// The overload is over, and says nothing about the next one.
		c.cycle, c.averaged = 0, 0
		c.fall = fall{}
		c.rest = rest{}
	}
	if len(c.intervals) == mostIntervals {
		c.intervals = slices.Delete(c.intervals, 0, droppedIntervals)
	}
	if isCurrent {
		c.intervals = append(c.intervals, in)
	}
}

// choose returns the factor that the run should have. granted is the time that passes before a
// change can take effect, and step is the length of the model's steps, or 0.
func (c *controller) choose(granted, step float64) int {
	if load, cycle := c.overload(); load > 0 {
		return c.raise(load, cycle, granted)
	}
	if c.factor > 1 && c.debt < settled {
		return c.lower(max(leastCycle, c.cycle, float64(c.factor)*step))
	}
	return c.factor
}

// isOverwhelmed reports whether the run falls further behind at the largest factor.
func (c *controller) isOverwhelmed() bool {
	load, _ := c.overload()
	return c.factor == c.most && load > 1 && c.debt > overwhelming
}

// aim returns the load at which a debt is repaid in time, by work that repeats within a cycle.
func aim(debt, cycle float64) float64 {
	return max(comfortable-debt/max(repayment, severalCycles*cycle), leastLoad)
}

// overload returns the load if it calls for a higher factor, or else 0. Work may come in lumps, so
// the load is measured over a whole cycle: from one costly interval to the latest, at whose start
// the run must still be in debt. Either end is left out in turn, so a single stall never counts.
func (c *controller) overload() (load, cycle float64) {
	n := len(c.intervals)
	if n < 2 || c.intervals[n-1].debt < tolerance {
		return 0, 0
	}
	limit := full
	if debt := c.intervals[n-1].debt; c.factor > 1 && debt > pressing {
		limit = aim(debt, c.cycle) / comfortable * full
	}
	isCostly := func(in interval) bool { return in.work > limit*in.span }
	var earlier, later interval
	for i := n - 2; i >= 0 && isCostly(c.intervals[n-1]); i-- {
		earlier.extend(c.intervals[i])
		later.extend(c.intervals[i+1])
		isWhole := isCostly(c.intervals[i]) && min(earlier.work, later.work) >= leastWork
		if c.averaged > 0 {
			isWhole = (isWhole && earlier.span >= c.averaged) || earlier.work >= c.averaged
		}
		if isWhole && isCostly(earlier) && isCostly(later) {
			return min(earlier.load(), later.load()), earlier.span
		}
		if isWhole || c.intervals[i].debt == 0 {
			break
		}
	}
	return 0, 0
}

// needed returns the factor that brings a load down to a target, within the limits.
func (c *controller) needed(load, target float64) int {
	return int(max(min(math.Ceil(float64(c.factor)*load/target), float64(c.most)), 1))
}

// raise returns the factor for an overload, and learns from a fall that has not held.
func (c *controller) raise(load, cycle, granted float64) int {
	last := c.fall
	c.fall = fall{}
	isSoon := c.clock-last.at < lumpDelay+severalCycles*max(c.cycle, leastCycle)
	switch {
	case last.trial > 0:
		c.beginRest()
		if c.needed(load, 1) <= last.from { // Otherwise the work has grown meanwhile.
			return last.from
		}
	case last.from > 0 && isSoon && load > lumpLoad:
		// The fall was predicted to hold, so its measurement has missed a lump of work.
		c.cycle = max(cycle, c.cycle, min(2*max(c.cycle, leastCycle), mostCycle))
		c.averaged = min(c.cycle, mostAveraged)
	default:
		c.cycle = max(c.cycle, cycle)
	}
	debt := c.intervals[len(c.intervals)-1].debt + granted*max(load-1, 0)
	return c.needed(load, aim(debt, c.cycle))
}

// lower returns the lowest factor that is predicted to hold, unless that saves too little.
func (c *controller) lower(cycle float64) int {
	load, recent := c.recentLoad(cycle)
	if recent.span < recentCycles*cycle {
		return c.factor
	}
	rate := recent.events / recent.span
	if load < shrunkLoad*c.rest.load || rate < shrunkRate*c.rest.rate {
		c.rest = rest{} // The work has shrunk.
	}
	if factor := c.needed(load, comfortable); 100*(c.factor-factor) >= leastSaving*c.factor {
		c.fall = fall{at: c.clock, from: c.factor, load: load}
		return factor
	}
	if recent.span < severalCycles*cycle {
		return c.factor
	}
	return c.try(load, rate)
}

// try may return a lower factor than the prediction allows, which is too cautious if some work
// cannot stretch, or if small batches keep a punctual run busy. The steps double while the load
// does not follow them, but none takes more than half of the factor.
func (c *controller) try(load, rate float64) int {
	last := c.fall
	loadHasFollowed := load > max(comfortable, last.load+trialMargin)
	if last.trial > 0 && last.at >= c.rest.until-c.rest.length && loadHasFollowed {
		c.beginRest()
	}
	if c.clock < c.rest.until {
		if c.rest.load == 0 {
			c.rest.load, c.rest.rate = load, rate
		}
		return c.factor
	}
	c.fall = fall{at: c.clock, from: c.factor, trial: 1, load: load}
	if last.trial > 0 && last.at >= c.rest.until {
		c.fall.trial, c.fall.load = 2*last.trial, last.load
	}
	return max(c.factor-c.fall.trial, (c.factor+1)/2)
}

func (c *controller) beginRest() {
	length := min(max(2*c.rest.length, firstRest), mostRest) + restCycles*c.cycle
	c.rest = rest{until: c.clock + length, length: length}
}

// recentLoad returns the highest load of the last one to recentCycles cycles, which is never below
// the mean however the lumps of work lie. It also returns the sum of the last several cycles.
func (c *controller) recentLoad(cycle float64) (load float64, sum interval) {
	for _, in := range slices.Backward(c.intervals) {
		isRecent := sum.span < recentCycles*cycle
		if sum.extend(in); isRecent && sum.span >= cycle {
			load = max(load, sum.load())
		}
		if sum.span >= severalCycles*cycle {
			break
		}
	}
	return load, sum
}
