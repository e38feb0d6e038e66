package checkpoint

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Stats describes the contents and size of a store.
type Stats struct {
	// Checkpoints is the number of retained checkpoints. Increments is the number of finished
	// increments in the store, committed or not.
	Checkpoints, Increments int
	// Live is the estimated size of the finished increments. Tables is the size of the database's
	// tables on disk, including pruned data that awaits compaction. Logs is the additional space
	// that its write-ahead logs may take. All are in bytes.
	Live, Tables, Logs int64
	// Written is the number of chunk bytes in the parts finished since the store was opened.
	Written uint64
}

// Stats returns the store's current statistics.
func (s *Store) Stats() (Stats, error) {
	done, err := s.use()
	if err != nil {
		return Stats{}, err
	}
	defer done()
	s.mu.Lock()
	st := Stats{Checkpoints: len(s.manifests), Increments: len(s.parts), Live: s.live(), Written: s.written}
	s.mu.Unlock()
	if s.db != nil {
		st.Tables, _ = s.tables()
		st.Logs = 3 * s.memtable
	}
	return st, nil
}

// Size returns the number of chunk bytes that a retained checkpoint wrote itself, and the number
// that it needs from older increments. Only the parts in this store count.
func (s *Store) Size(number uint64) (written, shared uint64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, ok := s.index(number)
	if !ok {
		return 0, 0, fmt.Errorf("checkpoint %d: %w in %s", number, ErrUnknown, s.dir)
	}
	for _, part := range s.manifests[i].Held {
		p := s.parts[increment{number, part}]
		written += p.bytes()
		for _, l := range p.Chain {
			shared += s.parts[increment{l.Number, part}].bytes()
		}
	}
	return written, shared, nil
}

// live estimates the size in bytes of the finished increments, committed or not. s.mu must be held.
func (s *Store) live() int64 {
	var n int64
	for _, p := range s.parts {
		ref := p.Ref()
		n += int64(ref.Bytes) + int64(ref.Chunks)*chunkOverhead + int64(len(p.Regions))*256
	}
	return n
}

func (s *Store) tables() (bytes int64, count int) {
	all := s.db.Tables()
	for _, t := range all {
		bytes += int64(t.OnDiskSize)
	}
	return bytes, len(all)
}

// compact removes the chunks of the increments in s.dead, once they take at least as much space as
// the live data and at least floor bytes, or at once if floor is 0. Tables with only dead chunks
// are deleted and the others are rewritten, so each byte is rewritten about once and the disk holds
// about twice the live data.
//
// Old and new tables coexist for a while, so compact fails if there is no room for both. It does
// nothing while a part is being written, because the database refuses writes during a compaction.
func (s *Store) compact(floor int64) error {
	s.mu.Lock()
	live := s.live()
	dead := slices.SortedFunc(maps.Keys(s.dead), increment.compare)
	s.mu.Unlock()
	if size, _ := s.tables(); len(dead) == 0 || (floor > 0 && size-live < max(floor, live)) {
		return nil
	}
	if !s.compactMu.TryLock() {
		return nil
	}
	defer s.compactMu.Unlock()
	if err := s.checkSpaceToCompact(live); err != nil {
		return fmt.Errorf("compaction: %w", err)
	}
	prefixes := make([][]byte, len(dead))
	for i, id := range dead {
		prefixes[i] = id.key(keyChunk)
	}
	if err := s.db.DropPrefix(prefixes...); err != nil {
		return s.fail(err)
	}
	return s.confirmRemoved(dead)
}

// checkSpaceToCompact checks that the disk has room for a copy of the live data and for the
// memtables, and that there are enough file descriptors.
func (s *Store) checkSpaceToCompact(live int64) error {
	if err := s.checkSpace(s.reserve/4 + live + 3*s.memtable); err != nil {
		return err
	}
	if err := s.checkRoom(live); err != nil {
		return err
	}
	// A compaction writes tables of a little less than half a memtable.
	return s.checkDescriptors(int(live/(s.memtable*9/20)) + spareFiles/2)
}

// confirmRemoved removes from s.dead those of ids that have no chunks left. It checks because the
// database does not report every failure to drop a prefix.
func (s *Store) confirmRemoved(ids []increment) error {
	for _, id := range ids {
		left, err := s.keys(id.key(keyChunk), 1)
		if err != nil {
			return err
		}
		if len(left) > 0 {
			s.log.Warn("the checkpoint database did not remove all obsolete data", "dir", s.dir, "number", id.number)
			continue
		}
		s.mu.Lock()
		delete(s.dead, id)
		s.mu.Unlock()
	}
	return nil
}

// sumTables adds the checksums of new tables to the sums file, and drops those of deleted tables.
func (s *Store) sumTables() error {
	u := sums{Memory: s.sums.Memory, summed: map[string]fs.FileInfo{}}
	known := len(s.sums.Files)
	for _, t := range s.db.Tables() {
		name := fmt.Sprintf("%06d.sst", t.ID)
		if i, ok := s.sums.find(name); ok {
			u.Files = append(u.Files, s.sums.Files[i])
			u.summed[name] = s.sums.summed[name]
			known--
			continue
		}
		info, err := os.Stat(filepath.Join(s.dir, dbName, name))
		if err == nil && info.Size() >= largeTable {
			u.summed[name] = info
		}
		f, err := sumFile(s.dir, name)
		if err != nil {
			return err
		}
		u.Files = append(u.Files, f)
		known++
	}
	slices.SortFunc(u.Files, func(a, b fileSum) int { return strings.Compare(a.Name, b.Name) })
	if known == 0 && len(u.Files) == len(s.sums.Files) {
		return nil
	}
	if err := s.disk.writeSealed(s.dir, sumsName, u); err != nil {
		return err
	}
	s.sums = u
	return nil
}
