package sim

import (
	"iter"
	"reflect"
	"slices"
)

// Rows is a streamed table: a parameter whose rows are read from their file while setup iterates
// over them, and are never all in memory. T is a struct whose fields carry col tags; see Define.
// The zero value has no rows. Rows is safe for concurrent use.
type Rows[T any] struct {
	held   []T
	source RowSource
}

// RowsOf returns a table of the given rows, for Go code that fills in parameters itself.
func RowsOf[T any](rows ...T) Rows[T] { return Rows[T]{held: rows} }

// Len returns the number of rows.
func (r Rows[T]) Len() int {
	if r.source != nil {
		return r.source.Len()
	}
	return len(r.held)
}

// All iterates over the rows with their indexes, counted from 0. Every row has been parsed and
// checked before setup starts, so a further iteration costs little. If the rows cannot be read
// again, the iteration panics, which package scenario reports as a problem with the table.
func (r Rows[T]) All() iter.Seq2[int, T] {
	if r.source == nil {
		return slices.All(r.held)
	}
	return func(yield func(int, T) bool) {
		var row T
		i := -1
		if err := r.source.Each(&row, func() bool { i++; return yield(i, row) }); err != nil {
			panic(err)
		}
	}
}

// RowSource supplies the rows of a streamed table; package scenario has one for files.
type RowSource interface {
	// Len returns the number of rows.
	Len() int
	// Each stores one row after another in row, which is a pointer to the row type, and calls yield
	// after each until that returns false. It may be called concurrently, and must give the same
	// rows every time or fail.
	Each(row any, yield func() bool) error
}

// RowType returns T.
func (Rows[T]) RowType() reflect.Type { return reflect.TypeFor[T]() }

// Source returns the source that SetSource has set, or nil.
func (r Rows[T]) Source() RowSource { return r.source }

// SetSource replaces the rows by those of s.
func (r *Rows[T]) SetSource(s RowSource) { *r = Rows[T]{source: s} }
