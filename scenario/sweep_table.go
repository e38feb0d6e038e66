package scenario

import (
	"fmt"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// maxSweepRows limits a table of points or of observations, which every worker holds in memory.
const maxSweepRows = 100_000

const pointTableKey = "sweep.table"

func numberField(name string) *field {
	return &field{name: name, kind: floatField, typ: reflect.TypeFor[float64](), measure: quantity.NewMeasure("")}
}

func textColumn() field {
	return field{kind: textField, typ: reflect.TypeFor[string](), measure: quantity.NewMeasure("")}
}

// openSweepTable reads the header of the table that n names. It returns nil after a problem.
func (sr sweepReader) openSweepTable(path string, n *node, columns []*field) *tableReader {
	t, file := sr.openTable(&field{kind: tableField, columns: columns}, path, n)
	if t == nil {
		return nil
	}
	defer file.Close()
	if !sr.calendar.given {
		// A start that is assumed here must not reach other tables: a single run would lack it.
		t.calendar = new(sr.calendar)
	}
	if path == pointTableKey {
		t.purpose = ofPoints
	}
	if !t.begin() {
		return nil
	}
	t.settleDates()
	return t
}

// eachSweepRow passes the rows to take, and reports whether the table was good.
func (t *tableReader) eachSweepRow(take func([]cell)) bool {
	t.eachRow(func(row []cell) bool {
		ok := !t.isSummary(row) && t.accepts(row) && t.count <= maxSweepRows
		if ok {
			take(row)
		}
		return ok
	})
	if t.count == 0 || t.count > maxSweepRows {
		t.log.problem(t.header.cells[0].Line, 1, "", faultf(fmt.Sprintf("expected 1 to %d", maxSweepRows), "the table has %d rows", t.count))
	}
	if t.log.count == 0 {
		t.review()
	}
	return t.log.count == 0
}

// pointColumns returns a column for everything that can be varied, whose further heading is its
// path, and one for the names of the points.
func (ps *paramSet) pointColumns() (columns []*field) {
	paths, fields := ps.variablePaths()
	for i, f := range fields {
		c := *f
		if c.kind == fileField || c.kind == tableField || c.kind == listField {
			c = textColumn()
		}
		if c.name = strings.TrimPrefix(paths[i], "params."); slices.Contains(paths, c.name) {
			c.name = paths[i]
		}
		c.also = paths[i : i+1]
		c.optional = true
		c.hasDefault = false
		columns = append(columns, &c)
	}
	if heading := ps.headingOfNames(); heading != "" {
		c := textColumn()
		c.name = heading
		c.optional = true
		columns = append(columns, &c)
	}
	return columns
}

// setsParam reports whether one of pointColumns has values of a path, and not the points' names.
func setsParam(c *column) bool { return len(c.also) > 0 }

// checkPointHeadings refuses an unused column that repeats or misspells a parameter, whose values
// would otherwise not be varied. It reports whether there is none.
func (t *tableReader) checkPointHeadings() bool {
	const notes = "begin its heading with " + notesPrefix + " to keep it as notes"
	for _, i := range t.header.unusedColumns() {
		h := t.header.cells[i]
		name, isPath := strings.CutPrefix(h.Text, "params.")
		repeated := slices.IndexFunc(t.header.columns, func(c *column) bool {
			like, _ := c.namedBy(name)
			return c.at >= 0 && like != unlike && setsParam(c)
		})
		meant := slices.IndexFunc(t.header.columns, func(c *column) bool {
			isAbsent := c.at < 0 && setsParam(c)
			return isAbsent && c.resembles(name) && t.body.couldHold(&column{field: c.field, at: i})
		})
		switch {
		case repeated >= 0:
			c := t.header.columns[repeated]
			t.log.problem(h.Line, h.Column, "", faultf("remove one, or "+notes,
				"the columns %s and %s both set %s", quote(t.header.cells[c.at].Text), quote(h.Text), c.also[0]))
		case meant >= 0:
			help := fmt.Sprintf("did you mean %q? rename the column, or %s", t.header.columns[meant].name, notes)
			t.log.problem(h.Line, h.Column, "", t.proposals.withProposal(faultf(help, "%s is not a parameter", quote(h.Text)), t.header.columns[meant]))
		case isPath:
			help := choiceHelp(name, "headings", fieldNames(t.field.columns))
			t.log.problem(h.Line, h.Column, "", faultf(help, "%s is not a parameter", quote(h.Text)))
		}
	}
	return t.log.count == 0
}

// readPointTable makes a factor of each column of sweep.table.
func (sr sweepReader) readPointTable(n *node) {
	t := sr.openSweepTable(pointTableKey, n, sr.pointColumns())
	if t == nil || !t.checkPointHeadings() {
		return
	}
	var given []*column
	var names *column
	for _, c := range t.header.columns {
		switch {
		case c.at < 0:
		case setsParam(c):
			given = append(given, c)
		case !strings.HasPrefix(t.header.cells[c.at].Text, notesPrefix):
			names = c
		}
	}
	if len(given) == 0 {
		help := choiceHelp("", "headings", fieldNames(t.field.columns)) + "; " + t.header.help()
		t.log.problem(t.header.cells[0].Line, 1, "", t.proposals.withProposal(faultf(help, "no column is named after a parameter")))
		return
	}
	slices.SortStableFunc(given, func(a, b *column) int { return a.at - b.at })
	for _, c := range given {
		h := t.header.cells[c.at]
		f := &factor{Factor: Factor{Path: c.also[0]}, at: t.log.place(h.Line, h.Column), tabled: true}
		if problem := sr.resolve(f); problem != nil {
			sr.add(f.at, f.key(), problem)
			return
		}
		c.optional, sr.factors = false, append(sr.factors, f)
	}
	before, items := sr.count, make([][]*node, len(given))
	t.eachSweepRow(func(row []cell) {
		if names != nil { // The text counts as it stands: "None" and "007" are names too.
			in := names.in(row)
			sr.addName(t.log.place(row[0].Line, in.Column), in.Text)
		}
		for i, c := range given {
			v, in := t.readCell(c, row), c.in(row)
			if t.log.count == 0 {
				f := sr.factors[i]
				f.Unit = f.field.unitOf("1 "+c.unit, "1 "+cellNumeral(in.Text).Rest)
				items[i] = append(items[i], sr.cellNode(f, t.log.place(row[0].Line, in.Column), v))
			}
		}
	})
	for i := 0; i < len(given) && sr.count == before; i++ {
		sr.readList(sr.factors[i], items[i])
	}
}

// cellNode returns the value of a cell as a scenario would write it.
func (t *tree) cellNode(f *factor, at place, v reflect.Value) *node {
	n := &node{Kind: yamltree.Scalar, At: at}
	x := new(big.Rat)
	switch {
	case !v.IsValid():
		return n
	case f.field.kind == listField:
		return t.parseSet(at, f.Path, v.String())
	case f.field.kind == durationField:
		x.Quo(big.NewRat(v.Int(), int64(sim.Second)), f.field.measure.Ratio)
	case f.field.kind == floatField && math.IsInf(v.Float(), 0):
		n.Text = strings.TrimPrefix(strings.ToLower(fmt.Sprint(v.Float())), "+")
		return n
	case f.field.kind == floatField:
		x.SetString(fmt.Sprint(v.Float()))
	case f.field.whole():
		x = f.field.exactValue("", v)
	case f.field.kind == boolField:
		n.Text = fmt.Sprint(v.Bool())
		return n
	default:
		n.Text = v.String()
		return n
	}
	x = f.inUnit(x)
	if _, finite := x.FloatPrec(); !finite {
		x = rounded(x)
	}
	n.Text = f.written(x, "").node.Text
	return n
}
