package platform

import (
	"math"
	"reflect"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// A number or position that a part does not know is NaN, and such a handle is 0. A record that has
// always shown an unknown number as 0 goes on doing so in arithmetic, since runs depend on that,
// and marks the number with a bool that has the tag unknown.

// markUnknown notes the members that the tag unknown of a bool lists.
func markUnknown(l *script.Layout, flag reflect.StructField) {
	for _, name := range words(flag.Tag.Get("unknown")) {
		if l.Unknown == nil {
			l.Unknown = map[string]uintptr{}
		}
		l.Unknown[name] = flag.Offset
	}
}

// known compiles the function of that name.
func known(c *script.Call) *script.Expr {
	c.Takes("value")
	value, e := c.Any("value", script.Type{}), &script.Expr{Type: boolType()}
	switch value.Type.Kind {
	case script.Invalid:
		return value
	case script.Number:
		e.Bool = func(f *script.Frame) bool {
			return !math.IsNaN(value.Number(f)) && (value.Unknown == nil || !value.Unknown(f))
		}
	case script.Position:
		e.Bool = func(f *script.Frame) bool { return !math.IsNaN(value.Vec(f).X) }
	case script.Handle:
		e.Bool = func(f *script.Frame) bool { return value.Handle(f) != 0 }
	default:
		return c.Report("write, for example, known(it.speed)", "known needs a number, a position or a name, not %v", value.Type)
	}
	return e.From(value)
}

// knownPosition returns a position with a test that it is known.
func knownPosition(position *script.Expr, at script.Place) *script.Expr {
	return &script.Expr{Type: position.Type, Bounds: position.Bounds, Vec: func(f *script.Frame) sim.Vec {
		v := position.Vec(f)
		if math.IsNaN(v.X) {
			at.Fail(f, "the position is unknown: test it with known(...) first")
		}
		return v
	}}
}

// blankUnknown makes NaN of the marked numbers of a row, which a table shows as empty cells.
func blankUnknown(f *script.Frame, row script.Layout, values []*script.Expr, words []uint64) {
	for i, value := range values {
		if value.Unknown != nil && value.Unknown(f) {
			words[row.Fields[i].Offset/8] = math.Float64bits(math.NaN())
		}
	}
}
