package script

import (
	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/units"
)

// Decibels are held as they are written. A ratio, such as 3 dB, is a dimension like any other. A
// level, such as 60 dBW, is to a ratio what a date is to a duration.

func isLevel(e *Expr) bool { return e.Type.Kind == Number && e.Type.Dim.Level != 0 }

func ratioType() Type { return Type{Kind: Number, Dim: units.Dim{DB: 1}} }

// measureAlike reports whether two types are numbers that measure the same quantity, such as W, dBW
// and dBm.
func measureAlike(a, b Type) bool {
	x, _ := a.Dim.Reference()
	y, _ := b.Dim.Reference()
	return a.Kind == Number && b.Kind == Number && x == y
}

// inUnit converts a number to another unit of the same quantity; see measureAlike.
func inUnit(e *Expr, to Type, at Place) *Expr {
	_, from := e.Type.Dim.Reference()
	_, base := to.Dim.Reference()
	convert := func(x float64) float64 { return x + (base - from) }
	low, high := e.Range()
	switch {
	case to.Dim.Level == 0:
		convert = func(x float64) float64 { return fp.Pow(10, (x-from)/10) }
	case !isLevel(e):
		convert, low = func(x float64) float64 { return fp.Unfused(10*log10(x)) + base }, max(low, 0)
	}
	converted := &Expr{Type: to, Number: func(f *Frame) float64 { return convert(e.Number(f)) }}
	converted.Forecast = forecastOfOne(atEnds(convert), e)
	return passedOn(converted.From(e), at).Within(convert(low), convert(high))
}

// sum compiles a sum or a difference.
func (u *unit) sum(n *syntax.BinaryExpr) *Expr {
	at, a := u.at(n.OpPos), u.expr(n.X, Want{Type: Type{Kind: Number}})
	b := u.expr(n.Y, Want{Type: a.Type, Choices: a.Choices})
	result := a.Type
	switch {
	case (!isLevel(a) && !isLevel(b)) || !a.OK() || !b.OK():
		a, b = u.match(a, b, n.X, n.Y)
		return arithmetic(at, n.Op, a, b)
	case b.Type == ratioType():
	case a.Type == ratioType() && n.Op == syntax.PLUS:
		result = b.Type
	case isLevel(a) && isLevel(b) && n.Op == syntax.MINUS && measureAlike(a.Type, b.Type):
		b, result = u.fit(b, Want{Type: a.Type}, at), ratioType()
	default:
		return at.Report("you can add a gain or loss in dB to a level, or subtract two levels to get dB; add powers in W",
			"%v %v %v has no meaning", a.Type, n.Op, b.Type)
	}
	e := arithmetic(at, n.Op, a, b)
	if e.OK() {
		e.Type = result
	}
	return e
}

// product compiles a product or a quotient. It reports an error if decibels are used as if they
// were a linear factor.
func product(at Place, op syntax.Token, a, b *Expr) *Expr {
	// Multiplying by a level of 1, such as 1 dBW, gives a plain number that unit. Dividing by such
	// a level removes the unit.
	isUnit := func(e *Expr) bool { return isLevel(e) && e.Const && e.Number(nil) == 1 }
	plain := Type{Kind: Number}
	ratio := ratioType()
	valid := true
	switch {
	case !a.OK() || !b.OK():
	case (isLevel(a) || isLevel(b)) && op == syntax.STAR:
		valid = (isUnit(a) && b.Type == plain) || (isUnit(b) && a.Type == plain)
	case isLevel(a) || isLevel(b):
		valid = isUnit(b) && a.Type == b.Type
	case op == syntax.STAR:
		valid = (a.Type != ratio || b.Type == plain) && (b.Type != ratio || a.Type == plain)
	default:
		valid = b.Type != ratio || a.Type.Dim.DB != 0
	}
	if !valid {
		return at.Report("add or subtract decibels, as in 60 dBW + 3 dB; to convert a ratio x to a factor, use pow(10, x / (10 dB))",
			"%v %v %v has no meaning", a.Type, op, b.Type)
	}
	return arithmetic(at, op, a, b)
}
