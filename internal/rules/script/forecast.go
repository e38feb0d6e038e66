package script

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// This file says how the course of a number follows from those of its operands. search.go finds the
// tick at which a comparison of such numbers changes.

// Curve bounds a number from one time to another. The bounds must close in on the number as the
// two times approach each other.
type Curve func(from, to sim.Time) Interval

// Forecast returns the curve of a number from Frame.Now on, unless an event intervenes. The curve
// holds only before until, which may be sim.Never.
type Forecast func(f *Frame) (curve Curve, until sim.Time)

// Level returns the curve of a number that does not change.
func Level(x float64) Curve {
	return func(_, _ sim.Time) Interval { return Interval{Low: x, High: x} }
}

// Line returns the curve of a number that is x at a time, and changes by rate in a second.
func Line(x, rate float64, since sim.Time) Curve {
	at := func(t sim.Time) float64 { return x + fp.Unfused(rate*t.Sub(since).Seconds()) }
	return func(from, to sim.Time) Interval { return Between(at(from), at(to), 0) }
}

// forecastOf returns the forecast of any number, or nil if its course is not known.
func forecastOf(e *Expr) Forecast {
	switch {
	case !e.OK() || e.fleeting:
		return nil
	case !e.Drifts():
		return func(f *Frame) (Curve, sim.Time) { return Level(e.Number(f)), sim.Never }
	case e.Rate != nil:
		return func(f *Frame) (Curve, sim.Time) { return Line(e.Number(f), e.Rate(f), f.Now), sim.Never }
	case e.Forecast != nil:
		return e.Forecast
	case e.Next != nil:
		return func(f *Frame) (Curve, sim.Time) { return Level(e.Number(f)), e.Next(f) }
	}
	return nil
}

// needsForecast reports whether a result needs more than the steps of its operands.
func needsForecast(operands ...*Expr) bool {
	return slices.ContainsFunc(operands, func(o *Expr) bool {
		return o.Drifts() && (o.Next == nil || o.Forecast != nil)
	})
}

// forecastOfOne returns Expr.Forecast of a function of x, given the bounds of that function.
func forecastOfOne(bound func(Interval) Interval, x *Expr) Forecast {
	return forecastOfTwo(func(x, _ Interval) Interval { return bound(x) }, x, Constant(x.Type, 0))
}

// forecastOfTwo is forecastOfOne for two operands.
func forecastOfTwo(bound func(x, y Interval) Interval, a, b *Expr) Forecast {
	if !needsForecast(a, b) {
		return nil
	}
	first, second := forecastOf(a), forecastOf(b)
	if first == nil || second == nil {
		return nil
	}
	return func(f *Frame) (Curve, sim.Time) {
		x, xUntil := first(f)
		y, yUntil := second(f)
		curve := func(from, to sim.Time) Interval { return bound(x(from, to), y(from, to)) }
		return curve, min(xUntil, yUntil)
	}
}

// courseOfChoice returns the forecast or the path of "a if test else b", given those of a and b.
func courseOfChoice[T any](test *Expr, a, b func(*Frame) (T, sim.Time)) func(*Frame) (T, sim.Time) {
	if a == nil || b == nil || test.fleeting || (test.Drifts() && test.Next == nil) {
		return nil
	}
	return func(f *Frame) (T, sim.Time) {
		chosen := b
		if test.Bool(f) {
			chosen = a
		}
		course, until := chosen(f)
		if test.Drifts() {
			until = min(until, test.Next(f))
		}
		return course, until
	}
}

// Path returns the motion of a position from Frame.Now on, unless an event intervenes. The motion
// holds only before until, which may be sim.Never.
type Path func(f *Frame) (m sim.Motion, until sim.Time)

// PathOf returns the path of any position, or nil if that is not known.
func PathOf(e *Expr) Path {
	switch {
	case !e.OK() || e.fleeting:
		return nil
	case !e.Drifts():
		return func(f *Frame) (sim.Motion, sim.Time) { return sim.At(e.Vec(f)), sim.Never }
	case e.Path != nil:
		return e.Path
	case e.Next != nil:
		return func(f *Frame) (sim.Motion, sim.Time) { return sim.At(e.Vec(f)), e.Next(f) }
	}
	return nil
}

// NextJump returns the next time at which a value may jump, or become known or unknown. It returns
// nil if the course of the value is not known.
func NextJump(e *Expr) func(*Frame) sim.Time {
	if path := PathOf(e); e.Type.Kind == Position && path != nil {
		return endOf(path)
	}
	if forecast := forecastOf(e); e.Type.Kind == Number && forecast != nil {
		return endOf(forecast)
	}
	return e.Next
}

func endOf[T any](course func(*Frame) (T, sim.Time)) func(*Frame) sim.Time {
	return func(f *Frame) sim.Time {
		_, until := course(f)
		return until
	}
}

// changesInSteps gives Expr.Next to a number that only jumps, such as the floor of a distance.
func (e *Expr) changesInSteps() {
	forecast, number := e.Forecast, e.Number
	if forecast == nil {
		return
	}
	e.Next = func(f *Frame) sim.Time {
		curve, until := forecast(f)
		value := number(f)
		if math.IsNaN(value) {
			return until
		}
		judge := func(from, to sim.Time) verdict {
			if x := curve(from, to); x.Low == value && x.High == value {
				return stays
			}
			return doubtful
		}
		return search(f, until, judge, func(f *Frame) bool { return number(f) == value })
	}
}

// bound bounds the values of a table for an interval of keys.
func (t *Table) bound(key Interval) Interval {
	if key.isUnknown() {
		return key
	}
	_, firstPeriod, first := t.place(key.Low)
	_, lastPeriod, last := t.place(key.High)
	y := Between(t.at(key.Low), t.at(key.High), 0).roughIf(key.Rough || first != last)
	switch {
	case y.isUnknown():
		return unbounded()
	case firstPeriod != lastPeriod || t.Clock.changesBetween(key.Low, key.High):
		return Interval{Low: t.low, High: t.high, Rough: true}
	}
	for _, row := range t.Rows[first+1 : max(first, last)+1] {
		y.Low = min(y.Low, row.Value)
		y.High = max(y.High, row.Value)
	}
	return y
}
