package control

import (
	"math"
	"time"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// This file encodes the message fields for maps and load balancing.

// maxSamples is the maximum number of samples of one region.
const maxSamples = 1 << 12

func float(dst []byte, x float64) []byte { return number(dst, wire.PackFloat(x)) }

func (r *reader) float(what string) float64 {
	x := wire.UnpackFloat(r.number(what))
	if math.IsNaN(x) {
		r.fail("%s is not a number", what)
	}
	return x
}

func appendAgenda(dst []byte, a Agenda) []byte {
	return text(number(number(dst, a.Save), a.Last), a.Map)
}

func (r *reader) agenda() Agenda {
	return Agenda{r.number("checkpoint"), r.number("last checkpoint"), r.text("map")}
}

func appendShape(dst []byte, s *Shape) []byte {
	dst = appendDuration(appendDuration(appendTime(dst, s.End), s.CutEvery), s.StopEvery)
	dst = number(numbers(dst, s.Lookahead), s.Digest)
	dst = float(number(float(blob(dst, s.Map), s.Margin), uint64(s.Workers)), s.Capacity)
	return appendClock(dst, s.Clock)
}

func appendClock(dst []byte, c stepclock.Clock) []byte {
	dst = appendDuration(appendDuration(appendDuration(dst, c.Step), c.First), c.End)
	return float(number(dst, uint64(c.Phases)), c.Weight)
}

func (r *reader) clock() stepclock.Clock {
	c := stepclock.Clock{
		Step: r.duration("step"), First: r.duration("first phase"), End: r.duration("end of the phases"),
		Phases: r.index("phases", math.MaxInt32), Weight: r.float("weight of the phases"),
	}
	if c.Weight < 0 || c.Weight > 1 {
		r.fail("the weight of the phases is %v", c.Weight)
	}
	return c
}

func (r *reader) shape() Shape {
	return Shape{
		End: r.time("end"), CutEvery: r.duration("cuts"), StopEvery: r.duration("stops"), Lookahead: r.lookahead(), Digest: r.number("digest"),
		Map: r.blob("map"), Margin: r.float("margin"), Workers: r.index("workers", MaxRegions+1), Capacity: r.float("capacity"),
		Clock: r.clock(),
	}
}

func (r *reader) lookahead() []sim.Duration {
	return readList(r, "lookahead", MaxRegions*MaxRegions, 1, func() sim.Duration { return r.duration("lookahead") })
}

func appendCounters(dst []byte, list []loadbalance.Counters) []byte {
	dst = number(dst, uint64(len(list)))
	for _, c := range list {
		dst = number(number(number(number(dst, uint64(c.Busy)), c.Events), uint64(c.Entities)), uint64(c.Ghosts))
		dst = number(dst, uint64(c.Duty))
	}
	return dst
}

func (r *reader) counters() []loadbalance.Counters {
	return readList(r, "counters", MaxRegions, 5, func() loadbalance.Counters {
		return loadbalance.Counters{
			Busy: time.Duration(r.duration("busy time")), Events: r.number("events"),
			Entities: r.index("entities", math.MaxInt32), Ghosts: r.index("ghosts", math.MaxInt32),
			Duty: duty.Time(r.duration("time of duties")),
		}
	})
}

func appendSamples(dst []byte, regions [][]loadbalance.Sample) []byte {
	dst = number(dst, uint64(len(regions)))
	for _, list := range regions {
		dst = number(dst, uint64(len(list)))
		for _, s := range list {
			dst = float(float(float(dst, s.Pos.X), s.Pos.Y), s.Pos.Z)
			dst = number(flag(float(dst, s.Entities), s.Active), uint64(s.Pairs))
			dst = float(dst, s.Seconds)
		}
	}
	return dst
}

func (r *reader) samples() [][]loadbalance.Sample {
	return readList(r, "sampled regions", MaxRegions, 1, func() []loadbalance.Sample {
		return readList(r, "samples", maxSamples, 6, func() loadbalance.Sample {
			return loadbalance.Sample{
				Pos:      sim.Vec{X: r.float("x"), Y: r.float("y"), Z: r.float("z")},
				Entities: r.float("entities"), Active: r.flag("active"), Pairs: r.index("pairs", math.MaxInt32),
				Seconds: r.float("seconds"),
			}
		})
	})
}

func appendCutDone(dst []byte, m *CutDone) []byte {
	dst = appendAsides(numbers(numbers(number(dst, m.Number), m.Next), m.Lookahead), &m.Asides)
	dst = flag(dst, m.shape != nil)
	if m.shape != nil {
		dst = appendShape(dst, m.shape)
	}
	return dst
}

func (r *reader) cutDone(h Header) *CutDone {
	m := &CutDone{Header: h, Number: r.number("cut"), Next: r.times("next events"), Lookahead: r.lookahead(), Asides: r.asides()}
	if r.flag("new shape") {
		m.shape = new(r.shape())
	}
	return m
}
