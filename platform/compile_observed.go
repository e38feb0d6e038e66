package platform

import (
	"reflect"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// hasObserved reports whether the table is written as observed values, without keys.
func (l *lookup) hasObserved() bool {
	get := l.node.Get
	return get("observed").Written() || (get("file").Exists() && len(get("columns").Entries()) == 1)
}

// readObserved reads a table of observed values. It leaves Rows nil after a problem.
func (l *lookup) readObserved() {
	get := l.node.Get
	before := l.compiler.doc.Problems()
	var values []float64
	unwanted := []string{"rows", "repeat", "otherwise"}
	if get("observed").Written() {
		values = l.listedValues(get("observed"))
		unwanted = append(unwanted, "file", "columns")
	} else {
		values = l.columnValues(get("columns").Entries()[0])
	}
	for _, key := range unwanted {
		if get(key).Written() {
			get(key).Key().Errorf("remove it", "a table of observed values cannot have %s", key)
		}
	}
	l.readBetween()
	switch {
	case l.compiler.doc.Problems() > before:
	case values == nil:
		l.node.Errorf("add some", "the table has no observed values")
	default:
		l.Observe(values)
	}
}

func (l *lookup) listedValues(list scenario.Node) (values []float64) {
	var want script.Want
	for _, item := range list.Items() {
		values = append(values, alike(item, l.compiler.values.fixed(item, want), &want, &l.Key))
	}
	return values
}

func (l *lookup) columnValues(column scenario.Entry) (values []float64) {
	l.Key = fieldType(column.Value)
	if l.Key.Kind != script.Number {
		column.Value.Errorf("write a unit, a dimension or number; for names, give each a weight",
			"observed values must be numbers")
		return nil
	}
	field, factor := lookupField("Observed", column, l.Key)
	file := l.compiler.source.resolved(l.node.Get("file"))
	table, ok := file.Table(reflect.StructOf([]reflect.StructField{field}))
	for i := 0; ok && i < table.Rows.Len(); i++ {
		values = append(values, table.Rows.Index(i).Field(0).Float()*factor)
	}
	return values
}
