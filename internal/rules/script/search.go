package script

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// This file finds the first tick at which a test changes. It walks forward in strides. A stride
// grows while bounds show that the test stays as it is, and is halved while they leave a doubt.
// So no change can hide between two samples, however briefly it lasts, down to shortestStride.

const (
	firstStride = sim.Second
	// shortestStride is taken even in doubt. It steps over the ticks after a crossing, in which
	// rounding may turn the test back and forth.
	shortestStride = sim.Microsecond
	// While bounds keep saying nothing, that stride doubles up to longestBlindStride.
	longestBlindStride = 10 * sim.Millisecond
	// maxStrides limits one search. It then returns the time that it has reached, and goes on in
	// the event at that time.
	maxStrides = 300
	// usualStrides is enough to find a plain crossing.
	usualStrides = 60
	// negligible is the share of two numbers by which their bounds may be off through rounding.
	negligible = 1e-10
)

// verdict is what bounds say of a test during a stride.
type verdict uint8

const (
	doubtful verdict = iota
	stays
	// grazes means that only rounding can change the test, so that the end of the stride decides.
	grazes
	// turns means that the test has changed throughout.
	turns
)

// search returns the first tick after now at which unchanged is false, or an earlier time at which
// to search again, which is no later than until.
func search(f *Frame, until sim.Time, judge func(from, to sim.Time) verdict, unchanged func(*Frame) bool) sim.Time {
	// What cannot be computed fails the run only if the run gets there.
	stillHolds := func(f *Frame) (holds bool) {
		f.try(func() { holds = unchanged(f) })
		return holds
	}
	from, last := f.Now, until-1
	stride, blindStride := firstStride, shortestStride
	growth := int64(16)
	for range maxStrides {
		if from >= last {
			return until
		}
		to := min(from.Add(stride), last)
		v := judge(from, to)
		switch {
		case v == doubtful && to.Sub(from) > blindStride:
			stride = to.Sub(from) / 2
			growth = 2
			continue
		case v != stays && !f.holdsAt(to, stillHolds):
			return firstChange(f, stillHolds, true, to)
		case v == turns: // an event will have changed the course by then
			return to
		case v == doubtful:
			blindStride = min(2*blindStride, longestBlindStride)
		default:
			blindStride = shortestStride
		}
		from = to
		stride = stride.Mul(growth)
	}
	return from
}

// NextPassing returns the first tick after now at which a curve is no longer below another, or an
// earlier time at which to ask again, which is no later than until. isBelow is the exact test, and
// holds now.
func NextPassing(f *Frame, lower, upper Curve, until sim.Time, isBelow func(*Frame) bool) sim.Time {
	gapAt := func(t sim.Time) float64 { return upper(t, t).Low - lower(t, t).Low }
	strides := 0
	judge := func(from, to sim.Time) verdict {
		strides++
		x, y := lower(from, to), upper(from, to)
		gap := boundDifference(y, x)
		rounding := negligible * max(x.size(), y.size())
		switch {
		case gap.Low > rounding:
			return stays
		case gap.High < -rounding:
			return turns
		case gap.Low >= -rounding || gap.isUnknown():
			return grazes
		case gap.Rough || strides < usualStrides || to.Sub(from) < shortestStride:
			return doubtful
		}
		// Bounds cannot see that two numbers move together, such as two ways to write one distance.
		// The third sample is off the middle, where a period would not repeat itself.
		first := gapAt(from)
		isSameAt := func(t sim.Time) bool { return math.Abs(gapAt(t)-first) <= rounding }
		if isSameAt(to) && isSameAt(from.Add(to.Sub(from)/987*377)) {
			return grazes
		}
		return doubtful
	}
	return search(f, until, judge, isBelow)
}

// size returns the magnitude of the end that is nearer to 0, or 0 if that is not finite.
func (x Interval) size() float64 {
	if size := min(math.Abs(x.Low), math.Abs(x.High)); size < math.Inf(1) {
		return size
	}
	return 0
}

// nextByBounds returns Expr.Next of a comparison, or nil if the course of a side is not known.
// below says whether the comparison holds while a is less than b.
func nextByBounds(a, b *Expr, below bool, holds func(*Frame) bool) func(*Frame) sim.Time {
	first, second := forecastOf(a), forecastOf(b)
	if first == nil || second == nil {
		return nil
	}
	return func(f *Frame) sim.Time {
		x, xUntil := first(f)
		y, yUntil := second(f)
		is := holds(f)
		if is != below {
			x, y = y, x
		}
		return NextPassing(f, x, y, min(xUntil, yUntil), func(f *Frame) bool { return holds(f) == is })
	}
}

// holdsAt computes a test at another time.
func (f *Frame) holdsAt(t sim.Time, test func(*Frame) bool) bool {
	now := f.Now
	f.Now = t
	holds := test(f)
	f.Now = now
	return holds
}

// Fails reports whether a condition would fail the run at present.
func (f *Frame) Fails(condition *Expr) bool {
	fails := true
	f.try(func() {
		condition.Bool(f)
		fails = false
	})
	return fails
}

// try calls compute, and gives up at a failure.
func (f *Frame) try(compute func()) {
	before := *f
	defer func() {
		if r := recover(); r != nil {
			if _, isFailure := r.(*sim.Breach); !isFailure {
				panic(r)
			}
			*f = before
		}
	}()
	compute()
}

// unlessItFails returns a value whose Expr.Next is sim.Never while the value cannot be computed. It
// is for a branch that a test may rule out.
func unlessItFails(e *Expr) *Expr {
	if e.Next == nil {
		return e
	}
	guarded := *e
	guarded.Next = func(f *Frame) sim.Time {
		next := sim.Never
		f.try(func() { next = e.Next(f) })
		return next
	}
	return &guarded
}
