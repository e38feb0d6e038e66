package logstore

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// StoreLog stores an entry; see StoreLogs.
func (l *Log) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs appends entries atomically. They are durable when it returns nil.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	}
	return l.write(storing, func() error { return l.store(entries) })
}

func (l *Log) store(entries []*raft.Log) error {
	l.mu.RLock()
	st := l.st
	var tail *segment
	if n := len(l.segments); n > 0 {
		tail = l.segments[n-1]
	}
	l.mu.RUnlock()

	next := st.last + 1
	if st.last == 0 {
		next = entries[0].Index
	}
	buf := l.buf[:0]
	var ends []int64
	for i, e := range entries {
		if e.Index != next+uint64(i) || e.Index == 0 {
			return fmt.Errorf("entry %d cannot be stored: entry %d is next", e.Index, next+uint64(i))
		}
		var err error
		if buf, err = appendRecord(buf, e); err != nil {
			return err
		}
		ends = append(ends, int64(len(buf)))
	}
	l.buf = buf
	if cap(buf) > 4<<20 {
		l.buf = nil
	}

	fresh := tail == nil || tail.end >= l.o.SegmentSize
	if fresh {
		if err := finishSegment(tail); err != nil {
			return err
		}
		f, err := l.disk.Open(segmentName(next))
		if err != nil {
			return err
		}
		tail = &segment{first: next, name: segmentName(next), file: f}
	}
	if err := l.append(tail, buf, fresh); err != nil {
		if fresh {
			tail.file.Close()
		}
		return err
	}

	start := tail.end
	if st.last == 0 {
		st.first = next
	}
	st.last = next + uint64(len(entries)) - 1
	st.segment, st.end = tail.first, start+int64(len(buf))
	if err := l.saveState(&st); err != nil {
		return err
	}
	// A reader must get the new last index and the offsets of its entries together.
	l.mu.Lock()
	l.st = st
	if fresh {
		l.segments = append(l.segments, tail)
	}
	for i := range entries {
		tail.starts = append(tail.starts, start)
		start = tail.end + ends[i]
	}
	tail.end = st.end
	l.mu.Unlock()
	return nil
}

// finishSegment truncates what a failed write left after the end of a segment. Only the last
// segment may have such bytes, because the state records the end of no other segment.
func finishSegment(s *segment) error {
	if s == nil {
		return nil
	}
	if err := s.file.Truncate(s.end); err != nil {
		return err
	}
	if err := s.file.Sync(); err != nil {
		return &syncError{err}
	}
	return nil
}

// append writes records at the end of a segment and syncs them. If the segment is fresh (newly
// created), it syncs the directory too.
func (l *Log) append(s *segment, buf []byte, fresh bool) error {
	if _, err := s.file.WriteAt(buf, s.end); err != nil {
		return err // a partial write lies after the end, where the next one overwrites it
	}
	if err := s.file.Sync(); err != nil {
		return &syncError{err}
	}
	if !fresh {
		return nil
	}
	if err := l.disk.Sync(); err != nil {
		return &syncError{err}
	}
	return nil
}
