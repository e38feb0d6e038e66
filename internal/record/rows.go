package record

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/sim"
)

const (
	// taskRows is the number of rows that one task formats.
	taskRows = 128
	// workerRows is the number of formatted rows, for each worker, that a file holds in memory.
	workerRows = 8 * taskRows
)

// rowSource is a list of rows.
type rowSource interface {
	// row returns the cells of row i, which may be in b. Several goroutines call it at once, each
	// with a buffer of its own.
	row(i int, b *rowBuffer) []cell
	// line returns row i as a line of CSV, or nothing if it has yet to be formatted.
	line(i int) []byte
}

// singleRow is a rowSource with one row.
type singleRow []cell

func (s singleRow) row(int, *rowBuffer) []cell { return s }
func (singleRow) line(int) []byte              { return nil }

// observedRows is a rowSource for observations of one series.
type observedRows struct {
	recorder *Recorder
	obs      []*sim.Observation
}

func (s *observedRows) row(i int, b *rowBuffer) []cell { return s.recorder.cells(s.obs[i], b) }

// cells returns those of a table's row or a traced event, which are in b.
func (r *Recorder) cells(o *sim.Observation, b *rowBuffer) []cell {
	b.reset()
	if o.Series == sim.TraceSeries {
		r.eventRow(o, b)
	} else {
		r.series[o.Series].tableRow(o, b)
	}
	return b.cells
}

// formatter formats a range of rows into the memory of the task with index from/taskRows.
type formatter interface {
	format(rows rowSource, from, to int)
}

// formatAll divides n rows among tasks. A single task allocates nothing.
func formatAll(team parallel.Team, f formatter, rows rowSource, n int) {
	if n <= taskRows {
		f.format(rows, 0, n)
		return
	}
	team.Ranges(n, taskRows, func(from, to int) { f.format(rows, from, to) })
}

// rowBuffer is the reusable memory of one row.
type rowBuffer struct {
	cells []cell
	text  []byte
	// The buffers of two tasks must not share a cache line.
	_ [128]byte
}

func (b *rowBuffer) reset() {
	b.cells = b.cells[:0]
	b.text = b.text[:0]
}

func (b *rowBuffer) add(c cell) { b.cells = append(b.cells, c) }

func (b *rowBuffer) addText(s string) {
	start := len(b.text)
	b.text = append(b.text, s...)
	b.add(textCell(b.text[start:]))
}

// tasksFor resizes a list to one element for each task that formats some of n rows. The elements
// keep their memory.
func tasksFor[T any](tasks []T, n int) []T {
	count := (n + taskRows - 1) / taskRows
	return slices.Grow(tasks[:0], count)[:count]
}

// rowQueue holds the observations that are yet to be written as rows.
type rowQueue struct {
	// bySeries is indexed by queueIndex.
	bySeries [][]*sim.Observation
	// waiting lists the series that have rows in the queue.
	waiting []uint16
	// batch is the rows being written; a local variable would escape to the heap.
	batch observedRows
}

// queueIndex is 0 for sim.TraceSeries, after which the declared series follow.
func queueIndex(series uint16) int { return int(series + 1) }

func (q *rowQueue) add(o *sim.Observation) {
	i := queueIndex(o.Series)
	for len(q.bySeries) <= i {
		q.bySeries = append(q.bySeries, nil)
	}
	if len(q.bySeries[i]) == 0 {
		q.waiting = append(q.waiting, o.Series)
	}
	q.bySeries[i] = append(q.bySeries[i], o)
}

// observeRow passes a row of a table to the spool, the files, the participants and the results.
func (r *Recorder) observeRow(s *series, o *sim.Observation) error {
	plain := r.withoutLine(o)
	if r.spool != nil && r.spools(s) {
		if err := r.spool.add(&plain); err != nil {
			return err
		}
	}
	if r.live {
		s.addRecent(&plain)
	}
	if s.table != nil {
		r.queue.add(o)
	}
	return r.keep(s, &plain)
}

// growingTable returns the files to which the rows of a series are written during the run.
func (r *Recorder) growingTable(series uint16) table {
	if series == sim.TraceSeries {
		return r.events
	}
	return r.series[series].table
}

// lateTable returns the files of a series that Finish makes from the spool.
func (r *Recorder) lateTable(series uint16) table {
	if series == sim.TraceSeries {
		return r.lateEvents
	}
	return r.series[series].late
}

// writeQueue empties the queue into the files of each series, and returns the first error.
func (r *Recorder) writeQueue(tableOf func(series uint16) table) (err error) {
	q := &r.queue
	for _, series := range q.waiting {
		rows := q.bySeries[queueIndex(series)]
		err = cmp.Or(err, r.writeRows(tableOf(series), rows))
		clear(rows)
		q.bySeries[queueIndex(series)] = rows[:0]
	}
	q.waiting = q.waiting[:0]
	return err
}

func (r *Recorder) writeRows(t table, rows []*sim.Observation) error {
	for batch := range slices.Chunk(rows, r.team.Size()*workerRows) {
		r.queue.batch = observedRows{r, batch}
		if err := t.writeAll(r.team, &r.queue.batch, len(batch)); err != nil {
			return err
		}
	}
	return nil
}

func (s *series) tableRow(o *sim.Observation, b *rowBuffer) {
	// The cells are set in place, because copying them would take longer than formatting them.
	const leading = 3
	b.cells = append(b.cells, make([]cell, leading+len(s.fields))...)
	b.cells[0].bits = math.Float64bits(o.Time.Seconds())
	b.cells[1].bits = uint64(o.Time)
	b.cells[2].bits = uint64(o.Entity)
	for i := range s.fields {
		f, c := &s.fields[i], &b.cells[leading+i]
		if f.typ == text {
			c.text = f.text(o.Row)
			continue
		}
		c.bits = f.bits(o.Row)
		c.null = s.unknowns && f.typ == float64s && math.IsNaN(math.Float64frombits(c.bits))
	}
	if s.name == nil {
		return
	}
	b.addText(s.name(o.Entity))
	for i, f := range s.fields {
		if holdsEntities(s.info.Columns[i]) {
			b.addText(s.name(sim.EntityID(f.cell(o.Row).bits)))
		}
	}
}

// unspool writes the spooled rows and events to the files of their series.
func (r *Recorder) unspool(tableOf func(series uint16) table) error {
	var batch []sim.Observation
	var data []byte
	writeBatch := func() error {
		for i := range batch {
			r.queue.add(&batch[i])
		}
		batch, data = batch[:0], data[:0]
		return r.writeQueue(tableOf)
	}
	err := r.spool.read(r.series, func(o *sim.Observation) (bool, error) {
		if o.Op == sim.OpMove || len(tableOf(o.Series)) == 0 {
			return true, nil
		}
		data = append(data, o.Row...)
		copied := *o
		copied.Row = data[len(data)-len(o.Row):]
		batch = append(batch, copied)
		if len(batch) < r.team.Size()*workerRows {
			return true, nil
		}
		return true, writeBatch()
	})
	return cmp.Or(err, writeBatch())
}

// table is one set of rows, with an output for each requested format.
type table []*output

func (t table) write(row []cell) error {
	return t.writeAll(parallel.Team{}, singleRow(row), 1)
}

func (t table) writeAll(team parallel.Team, rows rowSource, n int) error {
	for _, o := range t {
		if err := o.rows.write(team, rows, n); err != nil {
			return o.fail(err)
		}
	}
	return nil
}
