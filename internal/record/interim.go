package record

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/simnode/simnode/sim"
)

// A replication records without files, and may itself be a fork. So it does not continue with
// Resume: it opens its recorder as it did the first time, and then loads what it had recorded.

// FurtherRows yields the rows that follow the first keptRows of each table, in pieces of whole
// rows. A piece is valid only during the call.
type FurtherRows = func(yield func(series int, piece []byte) error) error

// Interim returns what a recorder without files has recorded so far. Another goroutine may read
// further while the recording continues.
func (r *Recorder) Interim() (state []byte, further FurtherRows) {
	readers := make([]io.Reader, len(r.series))
	for i, s := range r.series {
		if a := s.further; a != nil {
			written := io.NewSectionReader(a.file, 0, a.length)
			readers[i] = io.MultiReader(written, bytes.NewReader(slices.Clone(a.buf)))
		}
	}
	return r.encode(nil, nil), func(yield func(int, []byte) error) error {
		for i, from := range readers {
			if from == nil {
				continue
			}
			give := func(piece []byte) error { return yield(i, piece) }
			if err := eachPiece(from, furtherHead+r.series[i].size, give); err != nil {
				return err
			}
		}
		return nil
	}
}

func eachPiece(from io.Reader, rowSize int, yield func([]byte) error) error {
	piece := make([]byte, (bufferSize/rowSize+1)*rowSize)
	for {
		n, err := io.ReadFull(from, piece)
		if err == io.EOF {
			return nil
		}
		if err != nil && err != io.ErrUnexpectedEOF {
			return err
		}
		if err := yield(piece[:n]); err != nil {
			return err
		}
	}
}

// Continue loads the result of Interim or of Statistics. The recorder must have been opened like
// the one that gave it, and have observed nothing. The files of WriteTable get all earlier rows.
// further may be nil.
func (r *Recorder) Continue(state []byte, further FurtherRows) error {
	from, err := decodeState(state, r.prog, r.series)
	if err != nil {
		return err
	}
	if from.grid != r.cursor.grid || from.warmUp != r.warmUp || !from.hasSumsOf(r.series) {
		return damagedState("it has other bins, another warm-up or other sums than this recording")
	}
	r.now = from.now
	for i, s := range r.series {
		s.meter = from.series[i].meter
		if s.curves != nil {
			s.curves = newCurves(s.info.Kind, r.cursor.grid, s.exact)
		}
		if err := r.takeAgain(i, from.series[i].rows.observations(s.size)); err != nil {
			return err
		}
	}
	// Opening the recorder has already given the warnings about its curves.
	warnings := r.warnings
	err = r.restoreCurves(from)
	r.warnings = warnings
	if err != nil || further == nil {
		return err
	}
	return further(r.continueFurther)
}

func (k *rows) observations(size int) []sim.Observation {
	list := make([]sim.Observation, len(k.times))
	for i, t := range k.times {
		list[i] = sim.Observation{Time: t, Entity: k.entities[i], Row: k.data[i*size : (i+1)*size]}
	}
	return list
}

func (r *Recorder) continueFurther(series int, piece []byte) error {
	if series < 0 || series >= len(r.series) {
		return damagedState("it has rows of an unknown table")
	}
	var list []sim.Observation
	add := func(t sim.Time, entity sim.EntityID, row []byte) bool {
		list = append(list, sim.Observation{Time: t, Entity: entity, Row: slices.Clone(row)})
		return true
	}
	s := r.series[series]
	if eachFurther(bytes.NewReader(piece), s.size, add) != nil {
		return damagedState("the rows of table %s are truncated", s.info.Name)
	}
	return r.takeAgain(series, list)
}

// takeAgain passes rows that the statistics have counted to the files and the results.
func (r *Recorder) takeAgain(series int, rows []sim.Observation) error {
	s := r.series[series]
	for i := range rows {
		o := &rows[i]
		o.Series = uint16(series)
		o.Op = sim.OpRow
		if err := r.observeRow(s, o); err != nil {
			return fmt.Errorf("continuing table %s: %w", s.info.Name, err)
		}
	}
	return r.writeQueue(r.growingTable)
}
