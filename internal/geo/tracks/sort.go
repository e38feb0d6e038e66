package tracks

import (
	"bufio"
	"cmp"
	"container/heap"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/simnode/simnode/sim"
)

// batchBytes bounds the moves that a sorter holds in memory.
const batchBytes = 32 << 20

// entry is a move whose row is not decoded yet.
type entry struct {
	entity sim.EntityID
	seq    uint64
	time   sim.Time
	// at and size locate the row in sorter.rows.
	at, size uint32
	kind     uint16
}

const entrySize = 40

func compareEntries(a, b entry) int {
	if a.entity == b.entity {
		return cmp.Compare(a.seq, b.seq)
	}
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.entity, b.entity))
}

func (e *entry) decode(row []byte) (Move, error) {
	return Decode(&sim.Observation{Kind: e.kind, Entity: e.entity, Time: e.time, Row: row})
}

// sorter orders moves by kind, entity and sequence. It is an external merge sort: full batches are
// sorted into a scratch file.
type sorter struct {
	path    string
	limit   int
	entries []entry
	rows    []byte
	// file is nil until a batch is full. ends holds the end of each batch in it.
	file *os.File
	ends []int64
}

func (s *sorter) add(m *Move, row []byte) error {
	s.entries = append(s.entries, entry{m.Entity, m.Seq, m.Time, uint32(len(s.rows)), uint32(len(row)), m.Kind})
	if s.rows = append(s.rows, row...); len(s.rows)+entrySize*len(s.entries) < s.limit {
		return nil
	}
	return s.spill()
}

func (s *sorter) spill() (err error) {
	if s.file == nil {
		if s.file, err = os.Create(s.path); err != nil {
			return err
		}
	}
	slices.SortFunc(s.entries, compareEntries)
	out := bufio.NewWriterSize(s.file, 1<<16)
	for _, e := range s.entries {
		b := out.AvailableBuffer()
		for _, x := range [...]uint64{uint64(e.kind), uint64(e.entity), e.seq, uint64(e.time), uint64(e.size)} {
			b = binary.AppendUvarint(b, x)
		}
		_, _ = out.Write(append(b, s.rows[e.at:][:e.size]...)) // Flush returns the error
	}
	if err := out.Flush(); err != nil {
		return err
	}
	end, err := s.file.Seek(0, io.SeekCurrent)
	s.ends, s.entries, s.rows = append(s.ends, end), s.entries[:0], s.rows[:0]
	return err
}

// each calls yield for all moves in order.
func (s *sorter) each(yield func(*Move) error) error {
	var m Move
	pass := func(e *entry, row []byte) (err error) {
		if m, err = e.decode(row); err != nil {
			return err
		}
		return yield(&m)
	}
	if s.file != nil {
		return s.merge(pass)
	}
	slices.SortFunc(s.entries, compareEntries)
	for _, e := range s.entries {
		if err := pass(&e, s.rows[e.at:][:e.size]); err != nil {
			return err
		}
	}
	return nil
}

func (s *sorter) merge(pass func(*entry, []byte) error) error {
	if err := s.spill(); err != nil {
		return err
	}
	s.entries, s.rows = nil, nil
	var open batches
	start := int64(0)
	for _, end := range s.ends {
		if end > start {
			b := &batch{in: bufio.NewReaderSize(io.NewSectionReader(s.file, start, end-start), 1<<14)}
			if err := b.next(); err != nil {
				return err
			}
			heap.Push(&open, b)
		}
		start = end
	}
	for len(open) > 0 {
		b := open[0]
		if err := pass(&b.head, b.row); err != nil {
			return err
		}
		if _, err := b.in.Peek(1); err == io.EOF {
			heap.Pop(&open)
			continue
		}
		if err := b.next(); err != nil {
			return err
		}
		heap.Fix(&open, 0)
	}
	return nil
}

// close removes the scratch file.
func (s *sorter) close() error {
	if s.file == nil {
		return nil
	}
	return errors.Join(s.file.Close(), os.Remove(s.path))
}

// batch reads one sorted batch of the scratch file.
type batch struct {
	in   *bufio.Reader
	head entry
	row  []byte
}

func (b *batch) next() (err error) {
	var x [5]uint64
	for i := range x {
		if x[i], err = binary.ReadUvarint(b.in); err != nil {
			return err
		}
	}
	if x[4] > batchBytes {
		return errInvalid
	}
	b.head = entry{kind: uint16(x[0]), entity: sim.EntityID(x[1]), seq: x[2], time: sim.Time(x[3])}
	b.row = slices.Grow(b.row[:0], int(x[4]))[:x[4]]
	_, err = io.ReadFull(b.in, b.row)
	return err
}

// batches is a heap by the next move.
type batches []*batch

func (h batches) Len() int           { return len(h) }
func (h batches) Less(i, j int) bool { return compareEntries(h[i].head, h[j].head) < 0 }
func (h batches) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *batches) Push(b any)        { *h = append(*h, b.(*batch)) }

func (h *batches) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
