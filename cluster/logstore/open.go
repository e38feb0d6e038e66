package logstore

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/stored"
)

// Open opens the log in a directory, or creates an empty one. It reads and verifies every record.
func Open(disk Disk, o Options) (*Log, error) { return openLog(disk, o, logFormat()) }

func openLog(disk Disk, o Options, format stored.Format[logFiles]) (_ *Log, err error) {
	if len(o.Owner) > maxOwner {
		return nil, fmt.Errorf("owner of a log has %d bytes; at most %d", len(o.Owner), maxOwner)
	}
	if o.SegmentSize <= 0 {
		o.SegmentSize = 16 << 20
	}
	l := &Log{disk: disk, o: o}
	defer func() {
		if err != nil {
			l.closeFiles()
		}
	}()
	if l.stateFile, err = disk.Open(stateName); err != nil {
		return nil, err
	}
	st, fresh, err := readState(l.stateFile, format)
	if _, ok := errors.AsType[*stored.FormatError](err); ok {
		return nil, fmt.Errorf("%s: %w", disk.Path(stateName), err)
	}
	if err != nil {
		return nil, &DamageError{Path: disk.Path(stateName), Offset: -1, Err: err}
	}
	if fresh {
		return l, l.create(format.Version())
	}
	if st.owner != o.Owner {
		return nil, fmt.Errorf("%s belongs to %q, but this is %q; give this node its own directory", disk.Path(stateName), st.owner, o.Owner)
	}
	l.st = st
	if err := l.upgrade(format); err != nil {
		return nil, err
	}
	return l, l.load()
}

// list returns the first index of each segment in the directory, in ascending order.
func (l *Log) list() ([]uint64, error) {
	names, err := l.disk.List()
	if err != nil {
		return nil, err
	}
	var starts []uint64
	for _, name := range names {
		digits, ok := strings.CutPrefix(name, "log-")
		if !ok {
			continue
		}
		first, err := strconv.ParseUint(digits, 10, 64)
		if err != nil || first == 0 || segmentName(first) != name {
			return nil, fmt.Errorf("%s is not a raft log segment; move it elsewhere", l.disk.Path(name))
		}
		starts = append(starts, first)
	}
	slices.Sort(starts)
	return starts, nil
}

// create writes the state of an empty log.
func (l *Log) create(version int) error {
	starts, err := l.list()
	if err != nil {
		return err
	}
	if len(starts) > 0 {
		return &DamageError{Path: l.disk.Path(stateName), Offset: -1, Err: errors.New("there are entries but no state")}
	}
	l.st = state{version: version, owner: l.o.Owner, serial: 1}
	// Write zeros rather than truncate, so that the disk space is really allocated.
	if _, err := l.stateFile.WriteAt(make([]byte, stateSize), 0); err != nil {
		return err
	}
	if err := l.stateFile.Sync(); err != nil {
		return err
	}
	if err := writeState(l.stateFile, &l.st); err != nil {
		return err
	}
	return l.disk.Sync()
}

// load opens the segments that hold the log's entries and verifies their records. It removes the
// other segments, and any bytes after the last entry.
func (l *Log) load() (err error) {
	starts, err := l.list()
	if err != nil {
		return err
	}
	removed := false
	defer func() {
		if removed && err == nil {
			// Otherwise a power failure could bring removed segments back among newer ones.
			err = l.disk.Sync()
		}
	}()
	for i, first := range starts {
		behind := i+1 < len(starts) && starts[i+1] <= l.st.first
		if l.st.last == 0 || first > l.st.last || behind {
			// Left over from an interrupted write or removal.
			if err := l.disk.Remove(segmentName(first)); err != nil {
				return err
			}
			removed = true
			continue
		}
		if err := l.loadSegment(first); err != nil {
			return err
		}
	}
	if l.st.last == 0 {
		return nil
	}
	if len(l.segments) == 0 || l.segments[0].first > l.st.first {
		return &DamageError{Path: l.disk.Path(segmentName(l.st.first)), Offset: -1, Index: l.st.first, Err: errors.New("the file is missing")}
	}
	if tail := l.segments[len(l.segments)-1]; tail.last() != l.st.last || tail.first != l.st.segment {
		return &DamageError{Path: l.disk.Path(segmentName(l.st.segment)), Offset: -1, Index: l.st.last, Err: errors.New("the last entries are missing")}
	}
	return nil
}

func (l *Log) loadSegment(first uint64) error {
	s := &segment{first: first, name: segmentName(first)}
	if n := len(l.segments); n > 0 && l.segments[n-1].last()+1 != first {
		return &DamageError{Path: l.disk.Path(s.name), Offset: -1, Index: l.segments[n-1].last() + 1, Err: errors.New("the previous file does not end where this one begins")}
	}
	f, err := l.disk.Open(s.name)
	if err != nil {
		return err
	}
	s.file = f
	l.segments = append(l.segments, s)
	size, err := f.Size()
	if err != nil {
		return err
	}
	end := size
	if first == l.st.segment {
		end = l.st.end
	}
	if end > size {
		return &DamageError{Path: l.disk.Path(s.name), Offset: size, Err: fmt.Errorf("the file ends at byte %d, its entries at %d", size, end)}
	}
	if err := l.scan(s, end); err != nil {
		return err
	}
	if size > end {
		if l.o.Log != nil {
			l.o.Log.Info("raft log: truncated an incomplete write from the previous run", "file", l.disk.Path(s.name), "bytes", size-end)
		}
		return f.Truncate(end)
	}
	return nil
}

// scan verifies and indexes the records of a segment up to the offset end.
func (l *Log) scan(s *segment, end int64) error {
	var head [headSize]byte
	var entry raft.Log
	for s.end < end {
		index := s.first + uint64(len(s.starts))
		damage := func(err error) error {
			return &DamageError{Path: l.disk.Path(s.name), Offset: s.end, Index: index, Err: err}
		}
		if end-s.end < headSize {
			return damage(fmt.Errorf("%d bytes are left, too few for a record", end-s.end))
		}
		if _, err := s.file.ReadAt(head[:], s.end); err != nil {
			return damage(err)
		}
		n, err := bodySize(head[:], end-s.end)
		if err != nil {
			return damage(err)
		}
		record := make([]byte, headSize+n)
		if _, err := s.file.ReadAt(record, s.end); err != nil {
			return damage(err)
		}
		if err := parseRecord(record, index, &entry); err != nil {
			return damage(err)
		}
		s.starts = append(s.starts, s.end)
		s.end += int64(len(record))
	}
	return nil
}
