package checkpoint

import (
	"errors"
	"slices"
	"sync"
	"time"
)

// The free space that a file system reports ignores quotas, and Badger writes through sparse memory
// maps, where a refused page kills the process. Before the database writes, the store therefore
// makes a trial: it allocates the bytes and files that the database will need, and frees them
// again. A trial that fails has used up the quota for a moment, so the database must be at rest.

const (
	trialName = "trial"
	// trialMargin is the room, in bytes, that a part leaves to other users of the same quota.
	trialMargin = 8 << 20
	// minAllowance and maxAllowance bound the bytes that are written between two trials.
	minAllowance = 1 << 20
	maxAllowance = 64 << 20
	// trialLife is the time after which others may have taken the room that a trial has found.
	trialLife = 500 * time.Millisecond
	// chunkOverhead bounds the bytes that the database stores with a chunk.
	chunkOverhead = chunkKeyLen + chunkHeader + 32
)

// room is what the last trial has found.
type room struct {
	// mu guards the fields below. It is also held while a write is handed to the database.
	mu sync.Mutex
	// allowance is the number of bytes that writers may add before the next trial.
	allowance int64
	triedAt   time.Time
	// putAt is when a writer last added to its batch, which is written in the background.
	putAt time.Time
	// costly is set if the file system cannot allocate space without writing to it.
	costly bool
}

// checkRoom returns a *FullError unless the database can flush its logs and write so many more
// bytes.
func (s *Store) checkRoom(bytes int64) error {
	s.room.mu.Lock()
	defer s.room.mu.Unlock()
	return s.trial(bytes)
}

// trial is checkRoom for callers that hold s.room.mu.
func (s *Store) trial(bytes int64) error {
	if err := s.awaitRest(); err != nil {
		return err
	}
	// Half a memtable covers unsent batches, indexes and the database's small files.
	return s.tryFiles(bytes + logBytes(s.dir) + s.memtable/2)
}

// awaitRest waits for the database's background writes. s.room.mu must be held.
func (s *Store) awaitRest() error {
	s.mu.Lock()
	writing := len(s.open) > 0 && s.writable() == nil
	s.mu.Unlock()
	if writing && time.Since(s.room.putAt) < trialLife {
		// Transactions are written in order, so this one waits for those of the batches.
		err := s.transactLocked(1, func(t transaction) error { return t.Delete([]byte{keyFiller}) })
		if err != nil {
			return err
		}
	}
	logs, err := dbLogs(s.dir)
	if s.db == nil || len(logs) < 2 {
		return err
	}
	s.syncMu.Lock()
	defer s.syncMu.Unlock()
	// A log that was synced has been waited for already.
	synced := func(name string) bool { return compareLogs(name, s.lastSyncedLog) <= 0 }
	s.awaitTables(slices.DeleteFunc(logs[:len(logs)-1], synced))
	return nil
}

// allow makes a trial for so many bytes of chunks and a margin. s.room.mu must be held.
func (s *Store) allow(bytes, margin int64) error {
	s.room.allowance = 0
	bytes = max(bytes, minAllowance)
	// Up to four logs exist beside the tables that replace them.
	need := bytes + min(bytes, 4*s.memtable) + margin
	if err := s.checkDescriptors(int(need/s.memtable) + spareFiles*3/4); err != nil {
		return err
	}
	if err := s.checkMappings(int(need/s.memtable) + spareMappings); err != nil {
		return err
	}
	if err := s.trial(need); err != nil {
		return err
	}
	s.room.allowance = min(bytes, maxAllowance)
	s.room.triedAt = time.Now()
	return nil
}

// allowPart makes the trial for a new part, and restores the ballast if there is room for it.
func (s *Store) allowPart(estimate int64) error {
	s.room.mu.Lock()
	defer s.room.mu.Unlock()
	if err := s.awaitRest(); err != nil {
		return err
	}
	s.createBallast()
	if s.room.costly {
		estimate = 0 // try only as much as is really written
	}
	// A refusal now can be mended by a compaction, so ask for more than later trials will.
	if err := s.checkDescriptors(int(estimate/s.memtable) + spareFiles); err != nil {
		return err
	}
	return s.allow(estimate, trialMargin+minMemtable)
}

// spend takes bytes from the allowance, after a trial if one is due. s.room.mu must be held.
func (w *Writer) spend(bytes int64) error {
	r := &w.s.room
	if bytes > r.allowance || (!r.costly && time.Since(r.triedAt) > trialLife) {
		next := min(max(r.allowance, w.spent/2), maxAllowance)
		if err := w.s.allow(max(next, bytes), trialMargin); err != nil {
			return err
		}
	}
	r.allowance -= bytes
	w.spent += bytes
	return nil
}

// reclaim compacts the database if cause is a lack of room, and reports whether that freed any.
// Otherwise failed and pruned parts would keep their room until a commit, which they may prevent.
func (s *Store) reclaim(cause error) bool {
	if !errors.As(cause, new(*FullError)) {
		return false
	}
	s.commitMu.Lock()
	defer s.commitMu.Unlock()
	s.mu.Lock()
	useful := s.writable() == nil && len(s.garbage)+len(s.dead) > 0
	s.mu.Unlock()
	// The head may still name dropped manifests, whose records must stay until it does not.
	if !useful || len(s.dropped) > 0 {
		return false
	}
	err := s.checkRoom(0)
	if err == nil {
		err = s.removeGarbage()
	}
	if err == nil {
		err = s.compact(0)
	}
	if err == nil {
		err = s.sumTables()
	}
	return err == nil
}

// smallestWrite is the space in bytes, beyond the reserve, that a node needs to start a part.
const smallestWrite = 32 << 20

// LacksRoom reports whether the disk that holds dir is known to be too full for any checkpoint of
// a store with the default reserve.
func (d *Disk) LacksRoom(dir string) bool {
	bytes, inodes, err := d.free(dir)
	return err == nil && (bytes < defaultReserve+smallestWrite || inodes < spareInodes)
}
