package script

import (
	"math"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/sim"
)

// This file compares numbers and positions, such that rounding decides nothing.

// Precision says which numbers of the type are equal.
func (t Type) Precision() rounding.Precision {
	if t.Dim == (units.Dim{S: 1}) {
		return rounding.Time
	}
	return rounding.Amount
}

// precisionOf returns the precision of two operands, of which one may be a plain 0 or inf.
func precisionOf(a, b *Expr) rounding.Precision { return max(a.Type.Precision(), b.Type.Precision()) }

func equalNumbers(a, b *Expr) func(*Frame) bool {
	x, y := a.Number, b.Number
	p := precisionOf(a, b)
	if b.Const {
		level := y(nil)
		return func(f *Frame) bool { return p.Equal(x(f), level) }
	}
	return func(f *Frame) bool { return p.Equal(x(f), y(f)) }
}

// order compiles a comparison of numbers by <, <=, > or >=.
func order(op syntax.Token, a, b *Expr) func(*Frame) bool {
	x, y := a.Number, b.Number
	p := precisionOf(a, b)
	if b.Const && !math.IsInf(y(nil), -1) {
		edge := edgeOf(op, p, y(nil))
		if op == syntax.LT || op == syntax.LE {
			return func(f *Frame) bool { return x(f) <= edge }
		}
		return func(f *Frame) bool { return x(f) > edge }
	}
	switch op {
	case syntax.LT:
		return func(f *Frame) bool { return p.Less(x(f), y(f)) }
	case syntax.LE:
		return func(f *Frame) bool { return p.AtMost(x(f), y(f)) }
	}
	return func(f *Frame) bool { return isInOrder(op, p, x(f), y(f)) }
}

func isInOrder(op syntax.Token, p rounding.Precision, x, y float64) bool {
	switch op {
	case syntax.LT:
		return p.Less(x, y)
	case syntax.LE:
		return p.AtMost(x, y)
	case syntax.GT:
		return p.Less(y, x)
	}
	return p.AtMost(y, x)
}

// mirrored returns the operator that gives the same outcome for swapped operands.
func mirrored(op syntax.Token) syntax.Token {
	switch op {
	case syntax.LT:
		return syntax.GT
	case syntax.LE:
		return syntax.GE
	case syntax.GT:
		return syntax.LT
	}
	return syntax.LE
}

// edgeOf returns the number at which "x op level" turns: the comparison has one outcome for each x
// up to the edge, and the other for each x above it.
func edgeOf(op syntax.Token, p rounding.Precision, level float64) float64 {
	if op == syntax.LT || op == syntax.GE {
		return p.Below(level)
	}
	return p.Highest(level)
}

// equalPositions measures the error of each coordinate against the greatest one, since a turn moves
// an error from one axis to another.
func equalPositions(a, b func(*Frame) sim.Vec) func(*Frame) bool {
	size := func(v sim.Vec) float64 { return max(math.Abs(v.X), math.Abs(v.Y), math.Abs(v.Z)) }
	return func(f *Frame) bool {
		p := a(f)
		q := b(f)
		scale := max(size(p), size(q))
		gap := size(sim.Vec{X: p.X - q.X, Y: p.Y - q.Y, Z: p.Z - q.Z})
		return p == q || rounding.Amount.Equal(scale+gap, scale)
	}
}

// sumOf compiles a + sign * b.
func sumOf(a, b *Expr, sign float64) func(*Frame) float64 {
	x, y := a.Number, b.Number
	isTime := precisionOf(a, b) == rounding.Time
	if b.Const {
		term := fp.Unfused(sign * y(nil))
		if isTime {
			return func(f *Frame) float64 { return rounding.SumOfTimes(x(f), term) }
		}
		return func(f *Frame) float64 { return rounding.Sum(x(f), term) }
	}
	switch {
	case isTime && sign > 0:
		return func(f *Frame) float64 { return rounding.SumOfTimes(x(f), y(f)) }
	case isTime:
		return func(f *Frame) float64 { return rounding.SumOfTimes(x(f), -y(f)) }
	case sign > 0:
		return func(f *Frame) float64 { return rounding.Sum(x(f), y(f)) }
	}
	return func(f *Frame) float64 { return rounding.Sum(x(f), -y(f)) }
}
