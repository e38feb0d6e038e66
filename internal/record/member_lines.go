package record

import (
	"slices"
	"sync"

	"github.com/simnode/simnode/sim"
)

// This file lets the members of a cluster format the lines of CSV files, so that the Recorder only
// puts them in order. A member appends the line to the Row of the observation, sets Value to the
// length of the line, and sets Op to sim.OpRow.

// lineChunk is the number of bytes that a lineFormatter allocates at a time.
const lineChunk = 16 << 10

// lineFormatter is the part of an Adder that formats lines.
type lineFormatter struct {
	// recorder has no files, and only describes the series.
	recorder *Recorder
	// writers is indexed by queueIndex. It has nil for a series without a CSV file.
	writers []*csvWriter
	// tasks holds *lineTask.
	tasks sync.Pool
}

// lineTask is the memory of one call of FormatRows.
type lineTask struct {
	csvTask
	// free is the rest of a chunk. Observations may still point into its beginning.
	free []byte
}

// newLineFormatter returns nil if the recording has no rows in CSV files.
func newLineFormatter(r *Recorder) *lineFormatter {
	if r.options.Level < Statistical || !slices.Contains(r.options.formats(), csvExt) {
		return nil
	}
	f := &lineFormatter{recorder: r, writers: make([]*csvWriter, len(r.series)+1)}
	f.tasks.New = func() any { return new(lineTask) }
	for i, s := range r.series {
		if s.info.Kind == sim.TableSeries && !s.isFinal() {
			f.writers[queueIndex(uint16(i))] = &csvWriter{columns: s.columns()}
		}
	}
	if r.options.Level == Raw && !r.prog.Profile { // the Value of a profiled event is its wall time
		f.writers[queueIndex(sim.TraceSeries)] = &csvWriter{columns: r.eventColumns()}
	}
	if !slices.ContainsFunc(f.writers, func(w *csvWriter) bool { return w != nil }) {
		return nil
	}
	return f
}

// FormatRows adds its line of CSV to each row of a table and each traced event in obs. It
// may be called by several goroutines at once.
func (a *Adder) FormatRows(obs []sim.Observation) {
	f := a.lines
	if f == nil || len(obs) == 0 {
		return
	}
	task := f.tasks.Get().(*lineTask)
	defer f.tasks.Put(task)
	for i := range obs {
		o := &obs[i]
		w := f.writers[queueIndex(o.Series)]
		if w == nil || !isRowOfFile(o) {
			continue
		}
		task.reset(len(w.columns))
		w.addLine(&task.csvTask, f.recorder.cells(o, &task.row))
		size := len(o.Row) + len(task.lines)
		if len(task.free) < size {
			task.free = make([]byte, max(size, lineChunk))
		}
		o.Row = append(append(task.free[:0:size], o.Row...), task.lines...)
		o.Value = float64(len(task.lines))
		o.Op = sim.OpRow
		task.free = task.free[size:]
	}
}

// isRowOfFile tells the rows of a table from its places, and traced events from moves and receipts.
func isRowOfFile(o *sim.Observation) bool {
	if o.Series == sim.TraceSeries {
		return o.Op == sim.OpAdd
	}
	return o.Op == sim.OpRow
}

// hasLine reports whether an observation of the series is a row of a table with its line.
func (s *series) hasLine(o *sim.Observation) bool {
	return o.Value > 0 && s.info.Kind == sim.TableSeries && o.Value == float64(len(o.Row)-s.size)
}

// splitLine returns the Row of a valid row or traced event as it was observed, and the line that a
// member has added, if any.
func (r *Recorder) splitLine(o *sim.Observation) (row, line []byte) {
	if o.Series != sim.TraceSeries {
		size := r.series[o.Series].size
		return o.Row[:size], o.Row[size:]
	}
	if o.Op != sim.OpRow || !(o.Value > 0 && o.Value <= float64(len(o.Row))) {
		return o.Row, nil
	}
	size := len(o.Row) - int(o.Value)
	return o.Row[:size], o.Row[size:]
}

// withoutLine returns a valid row or traced event as it was observed.
func (r *Recorder) withoutLine(o *sim.Observation) sim.Observation {
	plain := *o
	plain.Row, _ = r.splitLine(o)
	return plain
}

// line implements rowSource. Members do not know that a file was begun without the names of
// entities, so their lines do not fit such a file.
func (s *observedRows) line(i int) []byte {
	r, o := s.recorder, s.obs[i]
	if o.Series != sim.TraceSeries && r.series[o.Series].name == nil && r.prog.EntityName != nil {
		return nil
	}
	_, line := r.splitLine(o)
	return line
}
