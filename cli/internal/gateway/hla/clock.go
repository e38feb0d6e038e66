package hla

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
	"github.com/simnode/simnode/sim"
)

// clock converts between the times of a run and those of its federation.
type clock struct {
	// tick is the unit of integer time, or 0 for floating-point seconds.
	tick sim.Duration
}

func (c clock) scale() timing.Scale {
	if c.tick == 0 {
		return timing.Float
	}
	return timing.Integer
}

func (c clock) String() string {
	if c.tick == 0 {
		return fmt.Sprintf("%v in seconds", c.scale())
	}
	return fmt.Sprintf("%v in ticks of %v", c.scale(), c.tick)
}

// stamp returns the logical time of t. Ticks are rounded up, so that nothing is told too early.
func (c clock) stamp(t sim.Time) timing.Time {
	if c.tick == 0 {
		return timing.Time(math.Float64bits(float64(t) / 1e9))
	}
	return (timing.Time(t) + timing.Time(c.tick) - 1) / timing.Time(c.tick)
}

func (c clock) encode(t sim.Time) *fedpb.Handle { return fedpb.NewUint64(uint64(c.stamp(t))) }

// time returns the nearest time of the run.
func (c clock) time(stamp timing.Time) sim.Time {
	if c.tick == 0 {
		if ns := math.Round(math.Float64frombits(uint64(stamp)) * 1e9); ns < math.MaxInt64 {
			return sim.Time(ns)
		}
	} else if stamp <= timing.Time(math.MaxInt64/c.tick) {
		return sim.Time(stamp) * sim.Time(c.tick)
	}
	return sim.Never
}

// due returns the time of a message in the step from now to until, or false if it belongs to a
// later one. After 100 days a float is coarser than a nanosecond, so both scales have a say.
func (c clock) due(stamp timing.Time, now, until sim.Time) (sim.Time, bool) {
	at := max(c.time(stamp), now)
	return at, at < until && stamp < c.stamp(until)
}

// whole returns a step that is a whole number of ticks.
func (c clock) whole(step sim.Duration) sim.Duration {
	unit := max(c.tick, 1)
	return max(step-step%unit, unit)
}
