package script

import (
	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// This file finds the tick at which a comparison of drifting numbers changes.

// linear returns the rate of a number, or nil if it is not linear in time.
func linear(e *Expr) func(*Frame) float64 {
	if !e.Drifts {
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
	case op == syntax.STAR && !a.Drifts:
		return func(f *Frame) float64 { return fp.Unfused(a.Number(f) * y(f)) }
	case op == syntax.STAR && !b.Drifts:
		return func(f *Frame) float64 { return fp.Unfused(x(f) * b.Number(f)) }
	case op == syntax.SLASH && !b.Drifts:
		return func(f *Frame) float64 { return x(f) / b.Number(f) }
	}
	return nil
}

// rateOfChoice returns the rate of "a if test else b", or nil if that is not linear in time between
// events. A value that only the time moves has none, since it may be the key of a table whose steps
// are scheduled beforehand.
func rateOfChoice(test, a, b *Expr) func(*Frame) float64 {
	x, y := linear(a), linear(b)
	if test.Drifts || test.fleeting || x == nil || y == nil || areClocked([]*Expr{a, b}) {
		return nil
	}
	return either(test.Bool, x, y)
}

// nextChange returns Expr.Next of the comparison holds, or nil if it has none.
func nextChange(op syntax.Token, a, b *Expr, holds func(*Frame) bool) func(*Frame) sim.Time {
	below := op == syntax.LT || op == syntax.LE
	switch closing := rate(syntax.MINUS, a, b); {
	case !a.Drifts && !b.Drifts, a.fleeting, b.fleeting:
		return nil
	case closing != nil:
		return func(f *Frame) sim.Time {
			r, is := closing(f), holds(f)
			if !(r > 0 || r < 0) || (r > 0) != (is == below) {
				return sim.Never
			}
			wait := sim.FromSeconds((b.Number(f) - a.Number(f)) / r)
			return firstChange(f, holds, is, f.Now.Add(max(wait, 1)))
		}
	case a.Cross != nil && !b.Drifts:
		return crossing(a, op, b)
	case b.Cross != nil && !a.Drifts:
		return crossing(b, mirrored(op), a)
	}
	return nil
}

// Crossing compiles the search for the next time at which x may come to a level, pass it or leave
// it. That is when the conditions "x < level" and "x > level" would be tested again. reaches is
// false if x may jump over the level. Crossing returns nil if no condition can wait for x.
func Crossing(x *Expr) func(f *Frame, level float64) (at sim.Time, reaches bool) {
	switch {
	case x.Next != nil:
		return func(f *Frame, _ float64) (sim.Time, bool) { return x.Next(f), false }
	case x.Rate == nil || x.fleeting:
		return nil
	}
	return func(f *Frame, level float64) (sim.Time, bool) {
		limit := Constant(x.Type, level)
		next := func(op syntax.Token) sim.Time { return nextChange(op, x, limit, order(op, x, limit))(f) }
		return min(next(syntax.LT), next(syntax.GT)), true
	}
}

// nextOfAny returns Expr.Next of a value that depends only on some operands. It is nil unless an
// operand drifts, and all that drift do so in steps.
func nextOfAny(operands []*Expr) func(*Frame) sim.Time {
	var steps []func(*Frame) sim.Time
	for _, o := range operands {
		if !o.Drifts {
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
