package script

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
)

// This file draws the keys of a table: by weights, or by cumulative shares.

// Observe completes a table of observed values, in place of Complete. There must be at least one
// value. The table becomes their cumulative table, in which equal values keep rows of their own.
func (t *Table) Observe(values []float64) {
	t.observed = true
	t.Value = Type{Kind: Number}
	n := len(values)
	for i, x := range slices.Sorted(slices.Values(values)) {
		share := float64(i+1) / float64(n)
		if t.Linear && n > 1 {
			share = float64(i) / float64(n-1)
		}
		t.Rows = append(t.Rows, Row{Key: x, Value: share})
	}
	t.written = n
}

// tableArgument returns the table that is the only argument of a draw, and its name. It returns nil
// after a fault.
func tableArgument(c *Call, usage string) (t *Table, name string) {
	c.Takes("table")
	c.Draws()
	if id, ok := c.find("table").(*syntax.Ident); ok {
		switch e := c.unit.expr(id, Want{Type: Type{Kind: Function}}); {
		case !e.OK():
			return nil, ""
		case e.Table != nil:
			return e.Table(), id.Name
		}
	}
	c.Report("write "+usage, "expected the name of a table")
	return nil, ""
}

// describeKey names a row for messages.
func (t *Table) describeKey(r Row) string {
	if t.Key.Kind != Number {
		return strconv.Quote(r.Name)
	}
	return strings.TrimSpace(fmt.Sprint(r.Key, " ", t.Key.Dim.Unit()))
}

// choiceFromTable compiles the draw of a key, with the values of the table as weights.
func choiceFromTable(c *Call) *Expr {
	t, name := tableArgument(c, "choice(TABLE), or choice(a, b, ...) with two or more values")
	switch {
	case t == nil:
		return Failed()
	case t.observed:
		return c.Report("write empirical("+name+")", "%s has observed values, and no weights", name)
	case t.Linear:
		return c.Report("remove between; for values between the keys, use empirical with a cumulative table",
			"%s is linear, but choice draws only its keys", name)
	case t.Value.Dim.Level != 0:
		return c.Report("write numbers, such as 3 or 30%", "a weight cannot be %v", t.Value)
	}
	var keys []*Expr
	// sums holds the sum of the weights up to each key. A key of weight 0 is left out.
	var sums []float64
	total := 0.0
	for _, r := range t.Rows[:t.written] {
		if r.Value < 0 {
			return c.Report("correct the table", "in %s, the weight of %s is %g, but must be at least 0",
				name, t.describeKey(r), r.Value)
		}
		key := t.keyOf(c, r)
		if !key.OK() {
			return key
		}
		if r.Value > 0 {
			total += r.Value
			keys = append(keys, key)
			sums = append(sums, total)
		}
	}
	if total == 0 || math.IsInf(total, 0) {
		return c.Report("correct the table",
			"the weights of %s add up to %g, but the sum must be finite and above 0", name, total)
	}
	if t.LookedUp != nil && keys[0].Type.Kind == Handle {
		t.LookedUp(&Expr{Type: keys[0].Type})
	}
	index := &Expr{Type: Type{Kind: Number}, Steady: true, Number: func(f *Frame) float64 {
		x := f.Rand.Float64() * total
		return float64(sort.Search(len(sums)-1, func(i int) bool { return sums[i] > x }))
	}}
	return oneOf(c.Place, index, keys)
}

// keyOf compiles the key of a row. A name is a text, unless the call should give something that has
// a name, such as a platform or a place.
func (t *Table) keyOf(c *Call, r Row) *Expr {
	if t.Key.Kind == Number {
		return Constant(t.Key, r.Key)
	}
	text := ConstantHandle(HandleOf(Text), c.unit.scope.Text(r.Name))
	if c.want == text.Type || (c.want.Kind != Handle && c.want.Kind != Position) {
		return text
	}
	if named := c.unit.scope.Convert(text, c.want, c.Place); named != nil {
		return named
	}
	return c.Report("correct the table", "expected %v, but there is none named %q", c.want, r.Name)
}

// empirical compiles a draw from a cumulative table, by inversion.
func empirical(c *Call) *Expr {
	t, name := tableArgument(c, "empirical(TABLE)")
	if t == nil {
		return Failed()
	}
	if problem := t.whyNotCumulative(); problem != "" {
		return c.Report("for each key, specify the fraction of draws that are at most that key; for weights, write "+
			"choice("+name+")", "%s is not a cumulative table: %s", name, problem)
	}
	rows := t.Rows[:t.written]
	e := &Expr{Type: t.Key, Steady: true, Number: func(f *Frame) float64 {
		share := f.Rand.Float64()
		i := sort.Search(len(rows)-1, func(i int) bool { return rows[i].Value > share })
		above := rows[i]
		if !t.Linear || i == 0 || share >= above.Value {
			return above.Key
		}
		below := rows[i-1]
		way := (share - below.Value) / (above.Value - below.Value)
		return min(below.Key+fp.Unfused(way*(above.Key-below.Key)), above.Key)
	}}
	return e.Within(rows[0].Key, rows[len(rows)-1].Key)
}

// whyNotCumulative returns "" if the table is a cumulative distribution.
func (t *Table) whyNotCumulative() string {
	const rounding = 1e-9
	switch {
	case t.Key.Kind != Number:
		return "its keys are names"
	case t.Value != Type{Kind: Number}:
		return fmt.Sprintf("each value is %v", t.Value)
	case t.Period > 0:
		return "it repeats"
	}
	share := 0.0
	for _, r := range t.Rows[:t.written] {
		if r.Value < share {
			return fmt.Sprintf("it falls from %g to %g at %s", share, r.Value, t.describeKey(r))
		}
		share = r.Value
	}
	if math.Abs(share-1) > rounding {
		return fmt.Sprintf("it ends at %g, not at 1 or 100%%", share)
	}
	return ""
}
