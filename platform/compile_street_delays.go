package platform

import (
	"reflect"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/scenario"
)

// UseDelayFunctions says that the run uses the columns b and power, if a file of roads is a table of
// links. Such a table is then refused if it seems to have them under other headings. The result is
// false if the file cannot be read. Call it before ReadStreetsIn, which lets go of a large table.
// It is for simnode itself.
func (w *World) UseDelayFunctions(file scenario.Node) bool {
	gf := w.compiler.files
	f, ok := gf.streetFile(file)
	if !ok || f.format != streets.Table {
		return ok
	}
	table, ok := gf.source.resolved(file).Table(reflect.TypeFor[streets.Row]())
	if ok {
		table.UseAllColumns()
	}
	return ok
}
