package sweep

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
)

// This file writes the tidy table: a row for each run, with all parameters and results under the
// scenario's own names. Names, types and units follow from the declarations, so the tables of
// different sweeps of one scenario can be stacked.
//
// Both files are listed among the extra files, because the sweeps of earlier releases lack them.
// Such a sweep gets them, without a run, when it is continued from its ledger.
const (
	tidyStem        = "tidy"
	tidyFile        = tidyStem + ".csv"
	tidyColumnsFile = "tidy_columns.csv"

	paramsPrefix  = "params."
	resultsPrefix = "results."
)

// tidyColumn is a column of the tidy table, and a row of the table that describes those.
type tidyColumn struct {
	record.Column
	// role is run, varied, fixed or result.
	role string
	// path is the name of a setting for --set, or that of an output.
	path string
	unit string
}

// tidyColumns returns the columns, without the units of results. A parameter yields its name only to
// the names that every sweep reserves, and a result also to the parameters. A parameter thus keeps
// its name whichever results the runs have. Some readers ignore case, so these rules do too.
func tidyColumns(settings []scenario.Column, outputs []record.Column, hasNames bool) (list []tidyColumn) {
	own := slices.Concat(columnsLike(0, "point", "replication", "seed"), columnsLike("", "error"))
	if hasNames {
		own = append(own, columnsLike("", nameColumn)...)
	}
	taken := map[string]bool{"end": true, "warm_up": true, "inputs": true}
	for _, c := range own {
		taken[c.Name] = true
		list = append(list, tidyColumn{Column: c, role: "run"})
	}
	isTaken := func(name string) bool {
		name = strings.ToLower(name)
		first, _, isNested := strings.Cut(name, ".")
		return taken[name] || (isNested && slices.Contains([]string{"params", "results", "space"}, first))
	}
	for _, s := range settings {
		c := tidyColumn{record.Column{Name: s.Path, Like: s.Like}, "fixed", s.Path, s.Unit}
		if name, isParam := strings.CutPrefix(s.Path, paramsPrefix); isParam && !isTaken(name) {
			c.Name = name
		}
		if s.Varied {
			c.role = "varied"
		}
		list = append(list, c)
	}
	for _, c := range list {
		taken[strings.ToLower(c.Name)] = true
	}
	for _, o := range outputs {
		c := tidyColumn{Column: o, role: "result", path: o.Name}
		if isTaken(o.Name) {
			c.Name = resultsPrefix + o.Name
		}
		list = append(list, c)
	}
	return list
}

// tidyWriter writes the tidy table.
type tidyWriter struct {
	*writer
	table   *record.Table
	layout  []tidyColumn
	valueAt func(point int) []any
	cells   []any
}

func (w *writer) newTidyWriter(dir string) (*tidyWriter, error) {
	var outputs, columns []record.Column
	for _, name := range w.summary.Outputs {
		outputs = append(outputs, columnsLike(w.cell(name, false), name)...)
	}
	settings, valueAt := w.Sweep.Template.Columns()
	layout := tidyColumns(settings, outputs, w.Sweep.Template.HasNames())
	t := &tidyWriter{writer: w, layout: layout, valueAt: valueAt}
	for _, c := range t.layout {
		columns = append(columns, c.Column)
	}
	var err error
	if t.table, err = record.NewTidyTable(dir, tidyStem, columns); err != nil {
		return nil, err
	}
	w.tables = append(w.tables, t.table)
	return t, nil
}

// writeRows writes runs of one point.
func (t *tidyWriter) writeRows(rows []Row) error {
	if len(rows) == 0 {
		return nil
	}
	var ofPoint []any
	if t.Sweep.Template.HasNames() {
		name, _ := t.Sweep.Template.PointName(rows[0].Point)
		ofPoint = append(ofPoint, name)
	}
	ofPoint = append(ofPoint, t.valueAt(rows[0].Point)...)
	for _, r := range rows {
		var reason any
		if r.Error != "" {
			reason = r.Error
		}
		seed, _ := t.Sweep.Seed(r.Point, r.Replication)
		t.cells = append(t.cells[:0], r.Point, r.Replication, int(seed), reason)
		t.cells = append(t.cells, ofPoint...)
		for _, name := range t.summary.Outputs {
			t.cells = append(t.cells, t.cell(name, r.output(name)))
		}
		if err := t.table.Write(t.cells); err != nil {
			return err
		}
	}
	return nil
}

// describeColumns comes after all rows, since the units of the results are known only then.
func (t *tidyWriter) describeColumns(dir string) error {
	heading := columnsLike("", "name", "role", "path", "type", "unit")
	table, err := record.NewTable(dir, tidyColumnsFile, heading)
	if err != nil {
		return err
	}
	for i := 0; i < len(t.layout) && err == nil; i++ {
		c := t.layout[i]
		if c.role == "result" {
			c.unit = t.summary.declaredNames().unit(c.path)
		}
		err = table.Write([]any{c.Name, c.role, c.path, typeName(c.Like), c.unit})
	}
	return table.Close(err)
}

func typeName(like any) string {
	switch like.(type) {
	case bool:
		return "boolean"
	case int, uint64:
		return "integer"
	case float64:
		return "number"
	}
	return "text"
}
