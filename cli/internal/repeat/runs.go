package repeat

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/wording"
)

// errorColumn is the last column before the outputs in a table of runs.
const errorColumn = "error"

// layout names the columns of a table of runs that follow the number of the replication.
type layout struct{ names []string }

type runID struct{ point, replication int }

func (id runID) String() string { return fmt.Sprintf("%d:%d", id.point, id.replication) }

func (id runID) before(other runID) bool {
	return id.point < other.point || (id.point == other.point && id.replication < other.replication)
}

// run is a row of a table of runs. A cell is nil, a bool, an int64, a float64 or a string.
type run struct {
	id runID
	// values are those of the point.
	values []any
	// cells are in the order of the table's layout.
	cells []any
}

// only returns the run with the cells of another layout, all of whose columns its own layout has.
func (r *run) only(own, other layout) *run {
	narrow := &run{id: r.id}
	for _, name := range other.names {
		narrow.cells = append(narrow.cells, r.cells[slices.Index(own.names, name)])
	}
	return narrow
}

// runReader reads a table of runs, whose rows are in the order of their ids.
type runReader struct {
	content
	layout
	rows parquet.RowReader
	// replication is the index of that column.
	replication int
	buffer      []parquet.Row
	unread      []parquet.Row
	// err is the fault that has ended the table early, if any.
	err error
}

// newRunReader takes the results of opening a table. It closes a table that it refuses.
func newRunReader(file content, err error) (_ *runReader, refusal error) {
	if err != nil {
		return nil, err
	}
	defer func() {
		if r := recover(); r != nil { // The library panics at some damaged files.
			refusal = fmt.Errorf("%v", r)
		}
		if refusal != nil {
			refusal = errors.Join(fmt.Errorf("%s cannot be read: %w", runsFile, refusal), file.close())
		}
	}()
	table, err := parquet.OpenFile(file, file.Size())
	if err != nil {
		return nil, err
	}
	var names []string
	for _, field := range table.Schema().Fields() {
		names = append(names, field.Name())
	}
	at := slices.Index(names, "replication")
	if at < 1 || len(names) < at+5 || !slices.Equal(names[at+1:at+5], []string{"seed", "events", "digest", errorColumn}) {
		return nil, errors.New("it does not have the columns of a sweep")
	}
	return &runReader{content: file, layout: layout{names[at+1:]}, rows: parquet.NewGenericReader[any](table),
		replication: at, buffer: make([]parquet.Row, 256)}, nil
}

// next returns the next run, or nil at the end or after a fault.
func (t *runReader) next() (next *run) {
	defer func() {
		if r := recover(); r != nil {
			next, t.err = nil, fmt.Errorf("%s cannot be read: %v", runsFile, r)
		}
	}()
	if len(t.unread) == 0 && t.err == nil {
		n, err := t.rows.ReadRows(t.buffer)
		t.unread = t.buffer[:n]
		if err != nil && !errors.Is(err, io.EOF) {
			t.err = fmt.Errorf("%s cannot be read: %w", runsFile, err)
		}
	}
	if len(t.unread) == 0 {
		return nil
	}
	row := t.unread[0]
	t.unread = t.unread[1:]
	cells := make([]any, t.replication+1+len(t.names))
	for i := range cells {
		cells[i] = cellOf(row[i])
	}
	id := runID{int(row[0].Int64()), int(row[t.replication].Int64())}
	return &run{id: id, values: cells[1:t.replication], cells: cells[t.replication+1:]}
}

func cellOf(v parquet.Value) any {
	switch {
	case v.IsNull(), v.Kind() == parquet.Double && math.IsNaN(v.Double()):
		return nil
	case v.Kind() == parquet.Boolean:
		return v.Boolean()
	case v.Kind() == parquet.Int64:
		return v.Int64()
	case v.Kind() == parquet.Double:
		return v.Double()
	}
	return string(v.ByteArray())
}

func cellText(cell any) string {
	switch cell := cell.(type) {
	case nil:
		return null
	case float64:
		return floatText(cell)
	}
	return fmt.Sprint(cell)
}

// comparison collects the differences between the runs of two tables, by the stored columns.
type comparison struct {
	columns []comparedColumn
	// failure is the index of errorColumn.
	failure int
	// shared counts the runs that both tables have, and unshared the others.
	shared, unshared int
}

type comparedColumn struct {
	// index is that of the column in the new table, or -1.
	index int
	// first is the difference in the first run that has one. Its name is always set.
	first difference
	runs  int
}

func newComparison(was, now layout) *comparison {
	c := &comparison{failure: slices.Index(was.names, errorColumn)}
	for _, name := range was.names {
		c.columns = append(c.columns, comparedColumn{index: slices.Index(now.names, name), first: difference{name: name}})
	}
	return c
}

// add compares two runs with the same id.
func (c *comparison) add(was, now *run) {
	if !slices.Equal(was.values, now.values) { // The search of a fit has gone elsewhere.
		c.unshared += 2
		return
	}
	c.shared++
	// A failed run has no results, and the wording of its error may change.
	old, fresh := was.cells[c.failure], now.cells[c.failure]
	if (old == nil) != (fresh == nil) {
		c.columns[c.failure].note(was.id, old, fresh)
	}
	if old != nil || fresh != nil {
		return
	}
	for i, cell := range was.cells {
		switch column := &c.columns[i]; {
		case column.index < 0 && cell != nil:
			column.note(was.id, cell, missing)
		case column.index >= 0 && cell != now.cells[column.index]:
			column.note(was.id, cell, now.cells[column.index])
		}
	}
}

func (c *comparedColumn) note(id runID, was, now any) {
	if c.runs++; c.runs == 1 {
		c.first = difference{c.first.name, cellText(was), cellText(now), " in run " + id.String()}
	}
}

// differences lists the columns that differ, from that of the errors on, and then those before it.
func (c *comparison) differences() (list []difference) {
	for _, column := range slices.Concat(c.columns[c.failure:], c.columns[:c.failure]) {
		if column.runs == 0 {
			continue
		}
		if c.shared > 1 {
			column.first.where += fmt.Sprintf(", and differs in %d of %s", column.runs, wording.Counted(c.shared, "run"))
		}
		list = append(list, column.first)
	}
	return list
}
