package logstore

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/watchdog"
)

// Options of a Log.
type Options struct {
	// Owner names cluster and node, at most 200 bytes. A folder of another owner is refused.
	Owner string
	// SegmentSize in bytes from which a new segment is begun; default 16 MiB.
	SegmentSize int64
	// WriteLimit is how long a write may take until Hung is called; 0 for no limit.
	WriteLimit time.Duration
	// Hung is called once, from a goroutine of its own, when a write takes longer than WriteLimit. The
	// write goes on; only the end of the process ends it for sure.
	Hung func(what string, limit time.Duration)
	// Trouble is called with the error when a write fails and with nil when entries can be stored
	// again. It must not call the Log.
	Trouble func(error)
	// Log for what Open cuts off; nil for none.
	Log *slog.Logger
}

// segment is a file of records with where each begins.
type segment struct {
	first  uint64
	name   string
	file   File
	starts []int64
	end    int64
}

func (s *segment) last() uint64 { return s.first + uint64(len(s.starts)) - 1 }

func segmentName(first uint64) string { return fmt.Sprintf("log-%020d", first) }

// Log is a raft.LogStore and a raft.StableStore. Writes come one after another; reads may come at any
// time and wait for no write.
type Log struct {
	disk Disk
	o    Options

	writing   sync.Mutex // held during a write
	abandoned bool
	troubled  bool
	stateFile File
	buf       []byte

	mu       sync.RWMutex // guards the rest; held for a moment only
	st       state
	segments []*segment // in order; the last one is written to
	closed   bool
}

var (
	_ raft.LogStore          = (*Log)(nil)
	_ raft.StableStore       = (*Log)(nil)
	_ raft.MonotonicLogStore = (*Log)(nil)
)

// Empty reports whether the node never took part in anything: no entry, no term, no vote.
func (l *Log) Empty() bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.st.last == 0 && l.st.term == 0 && !l.st.voted
}

// IsMonotonic tells raft that entries must follow each other without gaps.
func (l *Log) IsMonotonic() bool { return true }

// FirstIndex returns the index of the first entry, 0 if there is none.
func (l *Log) FirstIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.st.first, nil
}

// LastIndex returns the index of the last entry, 0 if there is none.
func (l *Log) LastIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.st.last, nil
}

// GetLog reads an entry; its checksum is verified.
func (l *Log) GetLog(index uint64, to *raft.Log) error {
	l.mu.RLock()
	s, start, end := l.find(index)
	l.mu.RUnlock()
	if s == nil {
		return raft.ErrLogNotFound
	}
	record := make([]byte, end-start)
	if _, err := s.file.ReadAt(record, start); err != nil {
		return &DamageError{Path: l.disk.Path(s.name), Offset: start, Index: index, Err: err}
	}
	if err := parseRecord(record, index, to); err != nil {
		return &DamageError{Path: l.disk.Path(s.name), Offset: start, Index: index, Err: err}
	}
	return nil
}

// find returns where an entry is; mu is held.
func (l *Log) find(index uint64) (s *segment, start, end int64) {
	if index == 0 || index < l.st.first || index > l.st.last || l.closed {
		return nil, 0, 0
	}
	for i := len(l.segments) - 1; i >= 0; i-- {
		s = l.segments[i]
		if index < s.first {
			continue
		}
		k := int(index - s.first)
		if k+1 < len(s.starts) {
			return s, s.starts[k], s.starts[k+1]
		}
		return s, s.starts[k], s.end
	}
	return nil, 0, 0
}

// writeState makes st the state, on disk and then here.
func (l *Log) writeState(st state) error {
	st.serial++
	if err := writeState(l.stateFile, &st); err != nil {
		return &syncError{err} // one copy may be new
	}
	l.mu.Lock()
	l.st = st
	l.mu.Unlock()
	return nil
}

// storing is the write that needs room.
const storing = "storing entries"

// write does a write under the watch of the limit and keeps account of failures.
func (l *Log) write(what string, do func() error) error {
	if l.o.WriteLimit > 0 && l.o.Hung != nil {
		defer watchdog.Watch(l.o.WriteLimit, func() { l.o.Hung(what, l.o.WriteLimit) })()
	}
	l.writing.Lock()
	defer l.writing.Unlock()
	err := l.guarded(do)
	if err != nil {
		err = fmt.Errorf("raft log %s: %s: %w", l.disk.Path(""), what, err)
	}
	relieved := err == nil && l.troubled && what == storing
	if l.o.Trouble != nil && (err != nil || relieved) {
		l.o.Trouble(err)
	}
	l.troubled = err != nil || l.troubled && !relieved
	return err
}

func (l *Log) guarded(do func() error) error {
	l.mu.RLock()
	closed := l.closed
	l.mu.RUnlock()
	switch {
	case closed:
		return ErrClosed
	case l.abandoned:
		return ErrAbandoned
	}
	err := do()
	if err == nil {
		return nil
	}
	var sync *syncError
	var path *fs.PathError
	if errors.As(err, &sync) || errors.As(err, &path) && !IsFull(err) {
		l.abandoned = true
		return fmt.Errorf("%w (%w)", err, ErrAbandoned)
	}
	return err
}

// Close ends the use of the log. It waits for a write that is under way.
func (l *Log) Close() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	return l.closeFiles()
}

func (l *Log) closeFiles() error {
	var errs []error
	for _, s := range l.segments {
		errs = append(errs, s.file.Close())
	}
	if l.stateFile != nil {
		errs = append(errs, l.stateFile.Close())
	}
	return errors.Join(errs...)
}
