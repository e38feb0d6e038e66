// Package disksort sorts more records than fit into memory. It sorts one batch at a time into a
// scratch file, and merges the sorted lists while they are read.
package disksort

import (
	"cmp"
	"encoding/binary"
	"errors"
	"iter"
	"os"
	"slices"
)

// Key orders records: by its first number, then by its second and third. Records with equal keys
// keep the order in which they were added.
type Key [3]uint64

func (k *Key) compare(other *Key) int {
	for i := range k {
		if k[i] != other[i] {
			return cmp.Compare(k[i], other[i])
		}
	}
	return 0
}

// entry is a record of the batch.
type entry struct {
	key Key
	// at is the offset of the length-prefixed record in Sorter.data.
	at int
}

const entrySize = 32

// Sorter takes records with Add, and then gives them in order with All. Close must be called.
type Sorter struct {
	// Limit is the batch size, in bytes, at which a batch is written to the scratch file.
	Limit int
	// Create creates the scratch file, which the Sorter removes. If Create is nil, all records stay
	// in memory.
	Create func() (*os.File, error)

	entries []entry
	data    []byte
	scratch scratch
	// lists holds the sorted lists in scratch, and last is the key that was written last.
	lists []*list
	last  Key
	err   error
}

// Add adds a copy of a record. After an error, the Sorter can only be closed.
func (s *Sorter) Add(key Key, record []byte) error {
	s.entries = append(s.entries, entry{key, len(s.data)})
	s.data = appendSized(s.data, record)
	if s.err == nil && s.Create != nil && len(s.data)+entrySize*len(s.entries) >= s.Limit {
		s.err = s.spill()
	}
	return s.err
}

// sorted yields the records of the batch in order.
func (s *Sorter) sorted(yield func(Key, []byte) bool) {
	slices.SortFunc(s.entries, func(a, b entry) int {
		return cmp.Or(a.key.compare(&b.key), a.at-b.at)
	})
	for _, e := range s.entries {
		if record, _ := cutSized(s.data[e.at:]); !yield(e.key, record) {
			return
		}
	}
}

// spill moves the batch to the scratch file. Batches that arrive in order make one list.
func (s *Sorter) spill() error {
	if err := s.scratch.open(s.Create); err != nil {
		return err
	}
	first := true
	for key, record := range s.sorted {
		if first && (len(s.lists) == 0 || key.compare(&s.last) < 0) {
			s.lists = append(s.lists, &list{offset: s.scratch.size})
		}
		first = false
		s.last = key
		s.scratch.add(key, record, s.Limit/blocksPerBatch)
	}
	s.entries, s.data = s.entries[:0], s.data[:0]
	err := s.scratch.flush()
	s.lists[len(s.lists)-1].end = s.scratch.size
	return err
}

// All yields all records in order, once. A record is valid until the next one is yielded. All ends
// early if the scratch file fails, so the caller must check Err.
func (s *Sorter) All() iter.Seq2[Key, []byte] {
	if s.err == nil && len(s.lists) == 0 {
		return s.sorted
	}
	return func(yield func(Key, []byte) bool) {
		if s.err == nil {
			s.err = s.merge(yield)
		}
	}
}

// Err returns the first error in writing or reading the scratch file.
func (s *Sorter) Err() error { return s.err }

func (s *Sorter) merge(yield func(Key, []byte) bool) error {
	if err := s.spill(); err != nil {
		return err
	}
	s.entries, s.data = nil, nil
	for _, l := range s.lists {
		if err := l.next(s.scratch.file); err != nil {
			return err
		}
	}
	heap := s.lists
	slices.SortFunc(heap, (*list).compare) // a sorted slice is a valid heap
	for len(heap) > 0 && yield(heap[0].key, heap[0].record) {
		if heap[0].atEnd() {
			heap[0] = heap[len(heap)-1]
			heap = heap[:len(heap)-1]
		} else if err := heap[0].next(s.scratch.file); err != nil {
			return err
		}
		siftDown(heap)
	}
	return nil
}

// siftDown restores a binary heap whose top has changed.
func siftDown(heap []*list) {
	for parent, child := 0, 1; child < len(heap); parent, child = child, 2*child+1 {
		if child+1 < len(heap) && heap[child+1].compare(heap[child]) < 0 {
			child++
		}
		if heap[parent].compare(heap[child]) < 0 {
			return
		}
		heap[parent], heap[child] = heap[child], heap[parent]
	}
}

// Close frees the scratch file.
func (s *Sorter) Close() error {
	if s.scratch.file == nil {
		return nil
	}
	err := s.scratch.file.Close()
	if s.scratch.named {
		err = errors.Join(err, os.Remove(s.scratch.file.Name()))
	}
	return err
}

func appendSized(b, record []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(record))), record...)
}

func cutSized(b []byte) (record, rest []byte) {
	size, n := binary.Uvarint(b)
	return b[n:][:size], b[n:][size:]
}
