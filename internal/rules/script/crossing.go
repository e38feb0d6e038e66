package script

import (
	"math"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// This file finds the tick at which a comparison of drifting numbers changes.

// linear returns the rate of a number, or nil if it is not linear in time.
func linear(e *Expr) func(*Frame) float64 {
	if !e.Drifts() {
		return func(*Frame) float64 { return 0 }
	}
	return e.Rate
}

// rate returns the rate of the result of an operation, or nil if that is not linear in time.
func rate(op syntax.Token, a, b *Expr) func(*Frame) float64 {
	x, y := linear(a), linear(b)
	switch {
	case x == nil || y == nil:
	case op == syntax.PLUS:
		return func(f *Frame) float64 { return x(f) + y(f) }
	case op == syntax.MINUS:
		return func(f *Frame) float64 { return x(f) - y(f) }
	case op == syntax.STAR && !a.Drifts():
		return func(f *Frame) float64 { return fp.Unfused(a.Number(f) * y(f)) }
	case op == syntax.STAR && !b.Drifts():
		return func(f *Frame) float64 { return fp.Unfused(x(f) * b.Number(f)) }
	case op == syntax.SLASH && !b.Drifts():
		return func(f *Frame) float64 { return x(f) / b.Number(f) }
	}
	return nil
}

// rateOfChoice returns the rate of "a if test else b", or nil if that is not linear in time between
// events. A value that only the time moves has none, since it may be the key of a table whose steps
// are scheduled beforehand.
func rateOfChoice(test, a, b *Expr) func(*Frame) float64 {
	x, y := linear(a), linear(b)
	if test.Drifts() || test.fleeting || x == nil || y == nil || areClocked([]*Expr{a, b}) {
		return nil
	}
	return either(test.Bool, x, y)
}

// nextChange gives Expr.Next to e, which compares a with b, if their courses are known.
func (e *Expr) nextChange(op syntax.Token, a, b *Expr) {
	below, holds := op == syntax.LT || op == syntax.LE, e.Bool
	switch closing := rate(syntax.MINUS, a, b); {
	case !a.Drifts() && !b.Drifts(), a.fleeting, b.fleeting:
	case closing != nil:
		e.Next = func(f *Frame) sim.Time {
			r, is := closing(f), holds(f)
			if !(r > 0 || r < 0) || (r > 0) != (is == below) {
				return sim.Never
			}
			var wait sim.Duration
			if !math.IsInf(r, 0) { // With a factor of inf, only the search can tell.
				wait = sim.FromSeconds((b.Number(f) - a.Number(f)) / r)
			}
			return firstChange(f, holds, is, f.Now.Add(max(wait, 1)))
		}
	case a.Cross != nil && !b.Drifts():
		e.Next, e.OnAwait = crossing(a, op, b), nil // Cross prepares what it needs
	case b.Cross != nil && !a.Drifts():
		e.Next, e.OnAwait = crossing(b, mirrored(op), a), nil
	case needsForecast(a, b):
		e.Next = nextByBounds(a, b, below, holds)
	}
}

// ordered compiles a comparison by <, <=, > or >= that no script has written.
func ordered(op syntax.Token, a, b *Expr) *Expr {
	e := (&Expr{Type: Type{Kind: Bool}, Bool: order(op, a, b)}).From(a, b)
	e.nextChange(op, a, b)
	return e
}

// showsEachTick reports whether e is the clock, and so comes to equal a steady level. Any other
// number that drifts may pass the level between two ticks.
func (e *Expr) showsEachTick(level *Expr) bool {
	return (e.isNow || e.isTimeOfDay) && !level.Drifts()
}

// Crossing compiles the search for the next time at which x may come to a level, pass it or leave
// it. That is when the conditions "x < level" and "x > level" would be tested again. reaches is
// false if x may jump over the level. Crossing returns nil if no condition can wait for x.
func Crossing(x *Expr) func(f *Frame, level float64) (at sim.Time, reaches bool) {
	switch {
	case x.Next != nil:
		return func(f *Frame, _ float64) (sim.Time, bool) { return x.Next(f), false }
	case x.Type.Kind != Number || forecastOf(x) == nil:
		return nil
	}
	return func(f *Frame, level float64) (sim.Time, bool) {
		limit := Constant(x.Type, level)
		next := func(op syntax.Token) sim.Time { return ordered(op, x, limit).Next(f) }
		at := min(next(syntax.LT), next(syntax.GT))
		return at, x.Rate != nil || (at != sim.Never && reaches(f, x, level, at))
	}
}

// reaches reports whether a number passes a level at a tick without a jump, as far as three ticks
// can show.
func reaches(f *Frame, x *Expr, level float64, at sim.Time) bool {
	now := f.Now
	defer func() { f.Now = now }()
	var gaps [3]float64
	for i := range gaps {
		f.Now = max(at-1, now) + sim.Time(i)
		gaps[i] = x.Number(f) - level
	}
	step := math.Abs(gaps[2] - gaps[1])
	return max(math.Abs(gaps[0]), math.Abs(gaps[1])) <= fp.Unfused(2*step)+fp.Unfused(negligible*math.Abs(level))
}

// nextOfAny returns Expr.Next of a value that depends only on some operands. It is nil unless an
// operand drifts, and all that drift do so in steps.
func nextOfAny(operands []*Expr) func(*Frame) sim.Time {
	var steps []func(*Frame) sim.Time
	for _, o := range operands {
		if !o.Drifts() {
			continue
		}
		if o.Next == nil {
			return nil
		}
		steps = append(steps, o.Next)
	}
	if steps == nil {
		return nil
	}
	return func(f *Frame) sim.Time {
		next := sim.Never
		for _, step := range steps {
			next = min(next, step(f))
		}
		return next
	}
}

// crossing waits for "x op level" to turn.
func crossing(x *Expr, op syntax.Token, level *Expr) func(*Frame) sim.Time {
	_, highest := level.Range()
	cross := x.Cross(highest)
	if cross == nil {
		return nil
	}
	p := precisionOf(x, level)
	return func(f *Frame) sim.Time { return cross(f, edgeOf(op, p, level.Number(f))) }
}

// firstChange returns the first tick after now at which holds no longer equals is. Rounding puts
// that tick near the guess, so the search widens from there.
func firstChange(f *Frame, holds func(*Frame) bool, is bool, guess sim.Time) sim.Time {
	now := f.Now
	defer func() { f.Now = now }()
	changed := func(t sim.Time) bool {
		f.Now = t
		return holds(f) != is
	}
	// The change is after low, and no later than high.
	low, high := now, guess
	for step := sim.Duration(1); ; step = step.Mul(4) {
		if high == sim.Never {
			return sim.Never
		}
		if changed(high) {
			break
		}
		low, high = high, high.Add(step)
	}
	for step := sim.Duration(1); high.Sub(low) > 1; step = step.Mul(4) {
		if t := high.Add(-min(step, high.Sub(low)/2)); changed(t) {
			high = t
		} else {
			low = t
		}
	}
	return high
}
