package platform

import (
	"math"

	"github.com/simnode/simnode/internal/rules/script"
)

// known compiles the function of that name. An unknown number or position is NaN, and a handle 0.
func known(c *script.Call) *script.Expr {
	c.Takes("value")
	value, e := c.Any("value", script.Type{}), &script.Expr{Type: boolType()}
	switch value.Type.Kind {
	case script.Invalid:
		return value
	case script.Number:
		e.Bool = func(f *script.Frame) bool { return !math.IsNaN(value.Number(f)) }
	case script.Position:
		e.Bool = func(f *script.Frame) bool { return !math.IsNaN(value.Vec(f).X) }
	case script.Handle:
		e.Bool = func(f *script.Frame) bool { return value.Handle(f) != 0 }
	default:
		return c.Report("write, for example, known(it.speed)", "known needs a number, a position or a name, not %v", value.Type)
	}
	return e.From(value)
}
