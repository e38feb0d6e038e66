package logstore

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/watchdog"
)

// Options configures a Log.
type Options struct {
	// Owner identifies the cluster and the node, in at most 200 bytes. Open refuses a directory
	// with another owner.
	Owner string
	// SegmentSize is the size in bytes at which a new segment is started. The default is 16 MiB.
	SegmentSize int64
	// WriteLimit is how long a write may take before Hung is called. Zero means no limit.
	WriteLimit time.Duration
	// Hung is called on its own goroutine, once for a write that exceeds WriteLimit. The write
	// continues; only the exit of the process is certain to end it.
	Hung func(what string, limit time.Duration)
	// Trouble is called with the error when a write fails, and with nil when entries can be stored
	// again. It must not call methods of the store.
	Trouble func(error)
	// Log, if not nil, receives a message when Open truncates an incomplete write.
	Log *slog.Logger
}

// segment is a file of records, with the offset of each record.
type segment struct {
	first  uint64
	name   string
	file   File
	starts []int64
	end    int64
}

func (s *segment) last() uint64 { return s.first + uint64(len(s.starts)) - 1 }

func segmentName(first uint64) string { return fmt.Sprintf("log-%020d", first) }

// Log implements raft.LogStore and raft.StableStore. Writes are serialized. Reads may be concurrent
// with a write, and do not wait for it.
type Log struct {
	disk Disk
	o    Options

	writing   sync.Mutex // held during a write
	abandoned bool
	failing   bool
	stateFile File
	buf       []byte

	mu       sync.RWMutex // guards the fields below; held only briefly
	st       state
	segments []*segment // in order; the last one is written to
	closed   bool
}

var (
	_ raft.LogStore          = (*Log)(nil)
	_ raft.StableStore       = (*Log)(nil)
	_ raft.MonotonicLogStore = (*Log)(nil)
)

// Empty reports whether the log holds no entry, no term and no vote.
func (l *Log) Empty() bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.st.last == 0 && l.st.term == 0 && !l.st.voted
}

// IsMonotonic tells Raft that entries must be consecutive, without gaps.
func (l *Log) IsMonotonic() bool { return true }

// FirstIndex returns the index of the first entry, or 0 if there is none.
func (l *Log) FirstIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.st.first, nil
}

// LastIndex returns the index of the last entry, or 0 if there is none.
func (l *Log) LastIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.st.last, nil
}

// GetLog reads an entry and verifies its checksum.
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

// find returns the segment and byte range of an entry, or nil. The caller must hold l.mu or
// l.writing.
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

// writeState stores st on disk, and then makes it the state in memory.
func (l *Log) writeState(st state) error {
	if err := l.saveState(&st); err != nil {
		return err
	}
	l.mu.Lock()
	l.st = st
	l.mu.Unlock()
	return nil
}

// saveState gives st the next serial number, and stores it on disk only.
func (l *Log) saveState(st *state) error {
	st.serial++
	if err := writeState(l.stateFile, st); err != nil {
		return &syncError{err} // one of the copies may have been written
	}
	return nil
}

// storing names the only kind of write that needs free disk space, so only its success shows that a
// failing log has recovered.
const storing = "storing entries"

// write runs do under the write lock, and calls Options.Hung if that takes too long. It calls
// Options.Trouble with any error, and with nil when entries are first stored again after one.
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
	recovered := err == nil && l.failing && what == storing
	if l.o.Trouble != nil && (err != nil || recovered) {
		l.o.Trouble(err)
	}
	l.failing = err != nil || (l.failing && !recovered)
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
	if errors.As(err, new(*syncError)) || (errors.As(err, new(*fs.PathError)) && !IsFull(err)) {
		l.abandoned = true
		return fmt.Errorf("%w (%w)", err, ErrAbandoned)
	}
	return err
}

// Close closes the log. It waits for a write in progress.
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
