package sim

import (
	"iter"
	"slices"
)

// FinalTable is a table whose rows the model derives from the final states. That is much faster for
// very many rows, if the states hold their figures anyway. It has the files and statistics of a
// Table, but results cannot read its rows, and a run that fails leaves no file of it.
type FinalTable[R any] struct{ table Table[R] }

// DefineFinalTable declares a table. At the end of each run, rows yields all of them in the order
// of their times, which must be before f.End. A batch should have a few thousand rows, and its
// memory may be reused for the next. rows may use f.Team, but must not read series.
func DefineFinalTable[R any](
	b *Builder, name, doc string, rows func(f *Final) iter.Seq[[]Row[R]],
) FinalTable[R] {
	t := FinalTable[R]{DefineTable[R](b, name, doc)}
	switch {
	case rows == nil:
		b.faultf("table %s has no function that yields its rows", name)
	case t.table.codec != nil:
		b.prog.Series[t.table.id].FinalRows = func(f *Final) iter.Seq[[]Observation] {
			return t.observations(f.Team, rows(f))
		}
	}
	return t
}

// IsWatched reports whether the run may have participants. Only calls of Announce may depend on it.
func (t FinalTable[R]) IsWatched(c *Context) bool { return c.shared.prog.Journal.Live() }

// Announce gives a row to the participants, such as --emit, which cannot wait for the end. The row
// reaches no file and no statistics.
func (t FinalTable[R]) Announce(c *Context, row R) { t.table.Write(c, row) }

// observations encodes batches of rows as Table.Write would.
func (t FinalTable[R]) observations(team Team, batches iter.Seq[[]Row[R]]) iter.Seq[[]Observation] {
	const rowsPerTask = 512
	size := t.table.codec.FixedSize
	return func(yield func([]Observation) bool) {
		var obs []Observation
		var data []byte
		for rows := range batches {
			obs = slices.Grow(obs[:0], len(rows))[:len(rows)]
			data = slices.Grow(data[:0], len(rows)*size)[:len(rows)*size]
			team.Ranges(len(rows), rowsPerTask, func(from, to int) {
				for i := from; i < to; i++ {
					o := &obs[i]
					o.Time = rows[i].Time
					o.Entity = rows[i].Entity
					o.Series = t.table.id
					o.Op = OpRow
					o.Row = data[i*size:][:size]
					t.table.put(o.Row, &rows[i].Row)
				}
			})
			if !yield(obs) {
				return
			}
		}
	}
}
