package checkpoint

import (
	"fmt"
	"path/filepath"
	"sync/atomic"
)

// The database maps its tables into memory, so all that it has written or read would count as the
// memory of the process until the system runs short. This file hands those pages back to the
// system's cache, from which they are mapped again if they are needed.

const (
	// leastMapped is how many bytes are written or read between two releases.
	leastMapped = 16 << 20
	// mappedPerTable adds to that, since a release takes time for each table.
	mappedPerTable = 64 << 10
)

// mappedPages counts the bytes that were written or read since the last release.
type mappedPages struct {
	bytes atomic.Int64
	// tables is their number at that release.
	tables atomic.Int64
}

// noteMapped counts bytes that were written or read, and releases the tables' pages from time to
// time. The database must be in use.
func (s *Store) noteMapped(bytes int) {
	m := &s.mapped
	if m.bytes.Add(int64(bytes)) < leastMapped+m.tables.Load()*mappedPerTable {
		return
	}
	// Only a compaction unmaps a table, whose addresses may then hold anything else.
	if !s.compactMu.TryRLock() {
		return
	}
	defer s.compactMu.RUnlock()
	m.bytes.Store(0)
	dir, err := filepath.Abs(filepath.Join(s.dir, dbName))
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return // the pages stay mapped
	}
	paths := map[string]bool{}
	for _, t := range s.db.Tables() {
		paths[filepath.Join(dir, fmt.Sprintf("%06d.sst", t.ID))] = true
	}
	m.tables.Store(int64(len(paths)))
	releaseMappings(paths)
}
