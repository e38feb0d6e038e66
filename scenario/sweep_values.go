package scenario

import (
	"math/big"
	"reflect"
	"slices"

	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// Column is a setting that each point of a sweep has, whether or not the sweep varies it. Its unit
// and type follow from its declaration, and not from the values of the points.
type Column struct {
	// Path is as for --set.
	Path string
	// Unit is that of the numbers. It is empty for plain numbers and for other types.
	Unit string
	// Like is the zero value of its type: bool, int, uint64, float64 or string. A list is a string
	// in YAML, and a file is its name.
	Like any
	// Varied is set if the sweep varies the setting, or an element of it.
	Varied bool
}

// columnReader gives the values of a Column.
type columnReader struct {
	Column
	field *field
	// factor is the index of the factor that has the same path, or -1.
	factor int
	// fixed is the value unless the column is Varied.
	fixed any
}

// Columns returns all parameters, the end, the warm-up and whatever else the sweep varies, and a
// function that gives their values at a point. A value is nil for an end that the scenario leaves
// to the model, and at a point that does not exist.
func (t *Template) Columns() (columns []Column, at func(point int) []any) {
	readers := t.first.columnReaders()
	for _, r := range readers {
		columns = append(columns, r.Column)
	}
	return columns, func(point int) []any {
		values := make([]any, len(readers))
		if levels, err := t.levels(point); err == nil {
			for i, r := range readers {
				values[i] = t.first.columnValue(r, levels)
			}
		}
		return values
	}
}

func (l *loader) columnReaders() (readers []columnReader) {
	add := func(path string, f *field, fixed any) {
		r := columnReader{Column: Column{Path: path, Like: f.like()}, field: f, fixed: fixed}
		if f.numeric() {
			r.Unit = f.measure.Name
		}
		r.factor = slices.IndexFunc(l.factors, func(g *factor) bool { return samePath(g.Path, path) })
		r.Varied = r.factor >= 0 || slices.ContainsFunc(l.factors, func(g *factor) bool {
			return g.param == f
		})
		readers = append(readers, r)
	}
	for _, f := range l.fields {
		add("params."+f.name, f, l.plainValue(f, l.paramNode(f)))
	}
	var end any
	if l.end != sim.Never {
		end = l.end.Seconds()
	}
	add("end", endField(), end)
	add(warmUpKey, endField(), l.warmUp.Seconds())
	for i, f := range l.factors {
		if !slices.ContainsFunc(readers, func(r columnReader) bool { return r.factor == i }) {
			add(f.Path, f.field, nil)
		}
	}
	return readers
}

func (l *loader) columnValue(r columnReader, levels []level) any {
	switch {
	case !r.Varied:
		return r.fixed
	case r.factor >= 0:
		return l.plainValue(l.factors[r.factor].field, levels[r.factor].node)
	}
	return l.plainValue(r.field, l.atPoint(levels).paramNode(r.field))
}

// paramNode returns the value of a parameter as it was given, or else its default.
func (t *tree) paramNode(f *field) *node {
	if e := t.givenParam(f.name); e != nil {
		return e.Value
	}
	return t.defaultEntry(f).Value
}

// like returns the zero value of what plainValue returns for the field.
func (f *field) like() any {
	switch f.kind {
	case boolField:
		return false
	case intField:
		return 0
	case uintField:
		return uint64(0)
	case floatField, durationField:
		return 0.0
	}
	return ""
}

// plainValue returns a value as a text, a boolean, or a number in the field's own unit. It returns
// nil for an invalid value, which fails the runs of its point.
func (b *binder) plainValue(f *field, n *node) any {
	if n.Kind != yamltree.Scalar {
		return n.Flow()
	}
	if !f.numeric() && f.kind != boolField {
		return n.Text
	}
	v, problem := b.parse(f, b.calendar.elapsed(f, n.Text))
	switch {
	case problem != nil:
		return nil
	case f.kind == durationField:
		seconds := big.NewRat(v.Int(), int64(sim.Second))
		x, _ := seconds.Quo(seconds, f.measure.Ratio).Float64()
		return x
	}
	return v.Convert(reflect.TypeOf(f.like())).Interface()
}
