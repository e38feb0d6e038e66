package script

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/sim"
)

// MaxKeys is how many keys a table may have.
const MaxKeys = 3

// Table is a number that depends on keys, which are numbers or names. Scripts call it.
type Table struct {
	// Keys and Value are the types. That of a name is a text.
	Keys  []Type
	Value Type
	// Linear is set if values are interpolated. Otherwise each holds until the next key.
	Linear bool
	// Period, unless 0, repeats the first numeric key. Shift is added to that argument.
	Period, Shift float64
	// Otherwise is the value beyond the ends, and for an unknown name. NaN stands for a failure.
	// With nil, the ends hold and an unknown name fails.
	Otherwise *float64
	// NameOf returns the name of a handle.
	NameOf func(typeName string, handle uint64) string

	// names holds the keys that are names, and numbers their indexes.
	names   []string
	numbers map[string]float64
	root    branch
	// axis is the index of the first numeric key, or -1. The values change their course only at
	// its knots.
	axis      int
	knots     []float64
	low, high float64
}

// Row is a value with its keys.
type Row struct {
	Keys  [MaxKeys]float64
	Value float64
	// Line is its index as written.
	Line int
}

// branch holds the rows that agree in the earlier keys.
type branch struct {
	keys  []float64
	next  []branch
	value float64
}

// Name returns the key that stands for a name in a Row.
func (t *Table) Name(name string) float64 {
	if t.numbers == nil {
		t.numbers = map[string]float64{}
	}
	if _, known := t.numbers[name]; !known {
		t.numbers[name], t.names = float64(len(t.names)), append(t.names, name)
	}
	return t.numbers[name]
}

// Axis returns the index of the first key that is a number, or -1.
func (t *Table) Axis() int {
	return slices.IndexFunc(t.Keys, func(k Type) bool { return k.Kind == Number })
}

// Fill takes at least one row, in any order. It returns what is wrong with a row, or "".
func (t *Table) Fill(rows []Row) (line int, help, problem string) {
	slices.SortStableFunc(rows, func(a, b Row) int { return slices.Compare(a.Keys[:], b.Keys[:]) })
	t.axis, t.low, t.high = t.Axis(), math.Inf(1), math.Inf(-1)
	for i, r := range rows {
		if i > 0 && r.Keys == rows[i-1].Keys {
			return r.Line, "keep one", "an earlier row has the same key"
		}
		t.low, t.high = min(t.low, r.Value), max(t.high, r.Value)
	}
	if t.Otherwise != nil && !math.IsNaN(*t.Otherwise) {
		t.low, t.high = min(t.low, *t.Otherwise), max(t.high, *t.Otherwise)
	}
	t.root = t.grow(rows, 0)
	if slices.Sort(t.knots); t.Period > 0 {
		end := t.knots[0] + t.Period
		if i := slices.IndexFunc(rows, func(r Row) bool { return r.Keys[t.axis] > end }); i >= 0 {
			return rows[i].Line, "remove it, or make repeat longer", "this key is more than one period after the first"
		}
		t.knots = append(t.knots, end)
	}
	t.knots = slices.Compact(t.knots)
	return 0, "", ""
}

// grow makes the branch of sorted rows that agree in the keys before depth.
func (t *Table) grow(rows []Row, depth int) (b branch) {
	if depth == len(t.Keys) {
		return branch{value: rows[0].Value}
	}
	for len(rows) > 0 {
		key := rows[0].Keys[depth]
		n := sort.Search(len(rows), func(i int) bool { return rows[i].Keys[depth] > key })
		b.keys, b.next, rows = append(b.keys, key), append(b.next, t.grow(rows[:n], depth+1)), rows[n:]
	}
	if depth != t.axis {
		return b
	}
	t.knots = append(t.knots, b.keys...)
	if last := b.keys[len(b.keys)-1]; t.Period == 0 {
		t.knots = append(t.knots, math.Nextafter(last, math.Inf(1))) // where Otherwise begins
	} else if last < b.keys[0]+t.Period {
		b.keys, b.next = append(b.keys, b.keys[0]+t.Period), append(b.next, b.next[0])
	}
	return b
}

// place returns an argument of the axis within the period that begins at first, the number of that
// period, and the index of the last key at or below the argument.
func (t *Table) place(x float64, keys []float64) (within, turn float64, i int) {
	if t.Period > 0 {
		x += t.Shift
		turn = math.Floor((x - keys[0]) / t.Period)
		x = max(keys[0], min(x-fp.Unfused(turn*t.Period), keys[len(keys)-1]))
	}
	return x, turn, lastAtOrBelow(keys, x)
}

func lastAtOrBelow(keys []float64, x float64) int {
	return sort.Search(len(keys), func(i int) bool { return keys[i] > x }) - 1
}

// lookUp returns the value for the arguments from depth on, or NaN if there is none.
func (t *Table) lookUp(b *branch, args *[MaxKeys]float64, depth int) float64 {
	if depth == len(t.Keys) {
		return b.value
	}
	x, i := args[depth], 0
	if depth == t.axis {
		x, _, i = t.place(x, b.keys)
	} else {
		i = lastAtOrBelow(b.keys, x)
	}
	between := i >= 0 && i < len(b.keys)-1
	switch {
	case i >= 0 && b.keys[i] == x:
	case math.IsNaN(x) || t.Keys[depth].Kind != Number || !between && t.Otherwise != nil:
		return math.NaN()
	case between && t.Linear:
		from, to := t.lookUp(&b.next[i], args, depth+1), t.lookUp(&b.next[i+1], args, depth+1)
		share := (x - b.keys[i]) / (b.keys[i+1] - b.keys[i])
		return max(min(from, to), min(from+fp.Unfused(share*(to-from)), max(from, to)))
	}
	return t.lookUp(&b.next[max(i, 0)], args, depth+1)
}

// Compile compiles a call of the table.
func (t *Table) Compile(c *Call) *Expr {
	params := []string{"key", "second", "third"}[:len(t.Keys)]
	c.Takes(params...)
	otherwise := *cmp.Or(t.Otherwise, new(math.NaN()))
	args := make([]*Expr, len(params))
	for i, param := range params {
		if t.Keys[i].Kind == Number {
			args[i] = c.Arg(param, t.Keys[i])
		} else {
			args[i] = t.nameArgument(c, param, math.IsNaN(otherwise))
		}
	}
	e := &Expr{Type: t.Value, Number: func(f *Frame) float64 {
		var keys [MaxKeys]float64
		for i, arg := range args {
			keys[i] = arg.Number(f)
		}
		y := t.lookUp(&t.root, &keys, 0)
		if math.IsNaN(y) && math.IsNaN(otherwise) {
			c.Fail(f, "the table %s has no value for %s: add a row, or give otherwise a value", c.Name, t.describe(keys))
		} else if math.IsNaN(y) {
			return otherwise
		}
		return y
	}}
	others := slices.Clone(args)
	if t.axis >= 0 && args[t.axis].Rate != nil && !slices.ContainsFunc(slices.Delete(others, t.axis, t.axis+1), func(e *Expr) bool { return e.Drifts }) {
		e.Cross = func(float64) func(*Frame, float64) sim.Time { return t.crossing(args[t.axis], e) }
	}
	return e.Within(t.low, t.high).From(args...)
}

// nameArgument compiles an argument that has a name, as the key of that name or -1.
func (t *Table) nameArgument(c *Call, param string, mustBeKnown bool) *Expr {
	arg := c.Arg(param, Type{}, t.names...)
	if arg.OK() && arg.Type.Kind != Handle {
		return c.Report(spelling.Help("", "keys", t.names), "the keys of %s are names, and this is %v", c.Name, arg.Type)
	}
	e := &Expr{Type: Type{Kind: Number}, Number: func(f *Frame) float64 {
		name := t.NameOf(arg.Type.Name, arg.Handle(f))
		if key, known := t.numbers[name]; known {
			return key
		} else if mustBeKnown {
			c.Fail(f, "the table %s has no value for %q: add a row, or give otherwise a value", c.Name, name)
		}
		return -1
	}}
	return e.From(arg)
}

func (t *Table) describe(keys [MaxKeys]float64) string {
	var texts []string
	for i, k := range t.Keys {
		if k.Kind == Number {
			texts = append(texts, fmt.Sprintf("%g %s", keys[i], k.Dim.Unit()))
		} else {
			texts = append(texts, t.names[int(keys[i])])
		}
	}
	return strings.TrimSpace(strings.Join(texts, ", "))
}

// crossing is Expr.Cross for a value whose argument x is linear in time. The value is monotonic
// between two knots, so the search ends at the next.
func (t *Table) crossing(x, value *Expr) func(*Frame, float64) sim.Time {
	return func(f *Frame, level float64) sim.Time {
		now, speed := f.Now, x.Rate(f)
		at, turn, i := t.place(x.Number(f), t.knots)
		ahead := i
		if speed > 0 {
			ahead++
		}
		if ahead == len(t.knots) && t.Period > 0 {
			return now + 1 // rounding has put x at the end of its period
		} else if ahead < 0 || ahead == len(t.knots) || speed == 0 {
			return sim.Never
		}
		end := firstChange(f, func(f *Frame) bool {
			_, laterTurn, k := t.place(x.Number(f), t.knots)
			return laterTurn == turn && k == i
		}, true, now.Add(max(sim.FromSeconds((t.knots[ahead]-at)/speed), 1)))
		below := func(f *Frame) bool { return value.Number(f) <= level }
		was := below(f)
		f.Now = end - 1
		passes := below(f) != was
		if f.Now = now; passes {
			return firstChange(f, below, was, end-1)
		}
		return end
	}
}
