package logstore

import "fmt"

// DeleteRange deletes the entries in [from, to]. The range must be a prefix or a suffix of the log,
// which is all that Raft needs.
func (l *Log) DeleteRange(from, to uint64) error {
	return l.write("deleting entries", func() error { return l.deleteRange(from, to) })
}

func (l *Log) deleteRange(from, to uint64) error {
	st := l.st // only writes change it, and they are serialized
	from, to = max(from, st.first), min(to, st.last)
	if st.last == 0 || from > to {
		return nil
	}
	switch {
	case from == st.first && to == st.last:
		st.first = 0
		st.last = 0
		st.segment = 0
		st.end = 0
	case from == st.first:
		st.first = to + 1
	case to == st.last:
		st.last = from - 1
		s, _, end := l.find(st.last)
		st.segment, st.end = s.first, end
	default:
		return fmt.Errorf("entries %d to %d cannot be deleted from the middle of %d to %d", from, to, st.first, st.last)
	}
	if err := l.writeState(st); err != nil {
		return err
	}
	return l.trim()
}

// trim removes the segments that hold none of the entries from l.st.first to l.st.last, and
// truncates the last segment after entry l.st.last.
func (l *Log) trim() error {
	l.mu.Lock()
	st := l.st
	var gone, kept []*segment
	for i, s := range l.segments {
		behind := i+1 < len(l.segments) && l.segments[i+1].first <= st.first
		if st.last == 0 || s.first > st.last || behind {
			gone = append(gone, s)
			continue
		}
		kept = append(kept, s)
	}
	l.segments = kept
	var tail *segment
	if len(kept) > 0 {
		tail = kept[len(kept)-1]
		if n := st.last - tail.first + 1; uint64(len(tail.starts)) > n {
			tail.starts, tail.end = tail.starts[:n:n], st.end
		} else {
			tail = nil
		}
	}
	l.mu.Unlock()
	// A concurrent GetLog that has already found a segment in gone may get an error. That is
	// acceptable, because the entry that it asked for has been deleted.
	for _, s := range gone {
		s.file.Close()
		if err := l.disk.Remove(s.name); err != nil {
			return err
		}
	}
	if len(gone) > 0 {
		if err := l.disk.Sync(); err != nil {
			return &syncError{err}
		}
	}
	if tail != nil {
		return tail.file.Truncate(tail.end)
	}
	return nil
}
