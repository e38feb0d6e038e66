package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file finds when a Formula with the tag ahead stops being inf, while its record changes with
// the time. That can happen only when one of its decisions turns: a comparison, the row of a table,
// or inside. The search computes the formula at later times, in intervals that grow, and narrows
// down the first in which the decisions differ. A decision may also turn and turn back within one
// interval, as a distance does in passing, so each margin is also tested where it is least.

const (
	firstInterval  = sim.Minute
	intervalGrowth = 4
	// slopeStep is the time over which a margin is seen to shrink or not.
	slopeStep = sim.Millisecond
)

// Decides reports whether a decision of a formula with the tag ahead may depend on the field of T
// at an offset.
func (f Formula[T]) Decides(offset uintptr) bool {
	return f.number.inputs != nil && f.number.inputs.decisions.Read(offset)
}

// Drifts reports whether a decision of a formula with the tag ahead may turn between events, for
// the same record, and at other times than those of Slot.Follow. It is for Slot.Later.
func (f Formula[T]) Drifts() bool {
	n := f.number
	return n.inputs != nil && n.inputs.decisions.Any && n.drifts() && !n.stepsInTime()
}

// ReadsState reports whether an event of the platform may change the formula for the same record.
// It is for Slot.Later.
func (f Formula[T]) ReadsState() bool {
	ins := f.number.inputs
	return ins != nil && (ins.changedByEvents() != "" || ins.followsMotion() || f.number.readsOthers())
}

// Inputs returns a hash of what a formula that ReadsState reads. Unless the hash is complete, the
// formula may also change while the hash does not.
func (f Formula[T]) Inputs(p *Platform) (hash uint64, complete bool) {
	ins := f.number.inputs
	escapes := func(in settingInput) bool { return in.changesAtEvents() && !in.isHashed() }
	if ins.followsMotion() || f.number.readsOthers() || slices.ContainsFunc(ins.list, escapes) {
		return 0, false
	}
	complete = p.try(func(frame *script.Frame) { hash = ins.hash(frame) })
	return hash, complete
}

// NextTurn returns the first time from now on, and before a limit, at which a formula with the tag
// ahead may be less than inf. Otherwise it returns sim.Never. record returns the record at
// Platform.Now, which may be a later time, and motion is that of its position. NextTurn draws
// nothing from the platform's stream.
func (f Formula[T]) NextTurn(p *Platform, limit sim.Time, motion sim.Motion, record func() T) sim.Time {
	if p.Now() >= limit {
		return sim.Never
	}
	search := turnSearch{p: p, motion: motion, compute: func() float64 { return f.Of(p, record()) }}
	return search.run(limit)
}

// turnSearch is one call of NextTurn.
type turnSearch struct {
	p       *Platform
	motion  sim.Motion
	compute func() float64
	// path is that of the decisions at present.
	path uint64
	// outlooks serve the calls of at in turn, and latest is the index of the one that served last.
	outlooks [2]outlook
	latest   int
}

// outlook is the formula at one time.
type outlook struct {
	script.Trace
	fails, isFinite bool
}

// at computes the formula at a time. The result is valid until the second call from now.
func (s *turnSearch) at(t sim.Time) *outlook {
	s.latest = 1 - s.latest
	o := &s.outlooks[s.latest]
	*o = outlook{Trace: script.Trace{Motion: s.motion, Until: sim.Never, Margins: o.Margins[:0]}}
	o.fails = !s.p.try(func(f *script.Frame) {
		f.Now = t
		f.Trace = &o.Trace
		o.isFinite = s.compute() < math.Inf(1)
	})
	return o
}

func (s *turnSearch) hasTurned(o *outlook) bool { return o.fails || o.isFinite || o.Path != s.path }

func (s *turnSearch) run(limit sim.Time) sim.Time {
	from := s.p.Now()
	present := s.at(from)
	switch {
	case present.fails:
		return sim.Never
	case present.isFinite:
		return from
	}
	s.path = present.Path
	until := max(present.Until, from+1)
	last := min(limit, until, sim.Never-sim.Time(2*slopeStep)) - 1
	for length := firstInterval; from < last; length = length.Mul(intervalGrowth) {
		to := min(from.Add(length), last)
		if turn := s.firstTurn(from, to); turn != sim.Never {
			if s.at(turn).fails { // the record may never get that far
				return sim.Never
			}
			return turn
		}
		from = to
	}
	if until < limit {
		return until
	}
	return sim.Never
}

// firstTurn returns the first time after from, and no later than to, at which the decisions differ
// from those at present, or sim.Never. They do not differ at from.
func (s *turnSearch) firstTurn(from, to sim.Time) sim.Time {
	turned := func(t sim.Time) bool { return s.hasTurned(s.at(t)) }
	turn := sim.Never
	if turned(to) {
		turn = firstTime(from, to, turned)
		to = turn - 1
	}
	var atFirst, atLater [8]bool // room for the margins of most formulas
	for i, shrinks := range s.appendShrinking(atFirst[:0], from) {
		hasPassed := func(t sim.Time) bool {
			margins := s.appendShrinking(atLater[:0], t)
			return i >= len(margins) || !margins[i]
		}
		end := to - sim.Time(slopeStep)
		if !shrinks || end <= from || !hasPassed(end) {
			continue
		}
		if least := firstTime(from, end, hasPassed) + sim.Time(slopeStep); turned(least) {
			turn = firstTime(from, least, turned)
			to = turn - 1
		}
	}
	return turn
}

// appendShrinking appends for each margin whether it is getting smaller at a time. It appends
// nothing if the decisions differ from those at present around that time.
func (s *turnSearch) appendShrinking(shrinks []bool, t sim.Time) []bool {
	before := s.at(t)
	after := s.at(t.Add(slopeStep))
	if s.hasTurned(before) || s.hasTurned(after) || len(before.Margins) != len(after.Margins) {
		return shrinks
	}
	for i := range before.Margins {
		shrinks = append(shrinks, math.Abs(after.Margins[i]) < math.Abs(before.Margins[i]))
	}
	return shrinks
}

// firstTime returns the first time after low at which a test holds. It holds at high.
func firstTime(low, high sim.Time, holds func(sim.Time) bool) sim.Time {
	for high-low > 1 {
		if middle := low + (high-low)/2; holds(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

// tracedContains is Contains for a formula with the tag ahead. f is nil before the run.
func (w *World) tracedContains(f *script.Frame, a Area, at sim.Vec) bool {
	if f != nil && f.Trace != nil {
		for _, m := range [...]sim.Motion{f.Trace.Motion, platformOf(f).core.Motion} {
			if m.Moving() && at == w.space.Position(m, f.Now) {
				f.Trace.Until = min(f.Trace.Until, w.NextCrossing(a, m, f.Now))
			}
		}
	}
	return w.Contains(a, at)
}
