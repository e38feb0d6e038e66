package checkpoint

import "os"

// The database keeps each table open and mapped into memory, and a table is at most as large as a
// memtable. A store that would otherwise exceed the limit on open files or on memory mappings
// therefore uses larger memtables. Its files then grow up to 16 times as large, from minMemtable to
// maxMemtable, and the database takes up to 1 GiB of memory.

const (
	// spareFiles is the number of file descriptors kept free for the rest of the process.
	spareFiles = 16
	// spareMappings is the number of memory mappings that a part leaves to the rest of the process.
	// The Go runtime does not survive a lack of them either.
	spareMappings = 64
	// filesPerMemtable is the most tables for each memtable of live data: two of half its size,
	// one of dead data, and the two that a compaction writes.
	filesPerMemtable = 5
)

// checkDescriptors returns a *FullError unless the process can open and map need more files. The
// database must be at rest, because it does not survive a failure to create a file.
func (s *Store) checkDescriptors(need int) error {
	if free := freeDescriptors(need); free < need {
		return &FullError{Dir: s.dir, What: "descriptors", Need: uint64(need), Free: uint64(free)}
	}
	return s.checkMappings(need)
}

// checkMappings returns a *FullError unless the process can make need more memory mappings.
func (s *Store) checkMappings(need int) error {
	if free := freeMappings(); free < need {
		return &FullError{Dir: s.dir, What: "mappings", Need: uint64(need), Free: uint64(free)}
	}
	return nil
}

// openUpTo returns how many files, up to most, the process can open, by opening them.
func openUpTo(most int) int {
	for n := range most {
		f, err := os.Open(os.DevNull)
		if err != nil {
			return n
		}
		defer f.Close()
	}
	return most
}

// memoryFor returns the memory limit of a database with so many bytes of live data.
func (s *Store) memoryFor(live int64) int64 {
	if s.options.Memory != 0 {
		return s.options.Memory
	}
	files := int64(min(descriptorLimit(), mappingLimit())/4*3 - spareFiles)
	memory := int64(defaultMemory)
	for memtableFor(memory) < maxMemtable && live/memtableFor(memory)*filesPerMemtable > files {
		memory *= 2
	}
	return memory
}

// enlargeTables reopens the database with larger memtables, if a part of the estimated size calls
// for them. It leaves a store that is in use, or has no room, to the next call.
func (s *Store) enlargeTables(estimate int64) error {
	if !s.dbMu.TryLock() {
		return nil
	}
	defer s.dbMu.Unlock()
	s.mu.Lock()
	busy := s.writable() != nil || len(s.open) > 0
	memory := s.memoryFor(s.live() + max(estimate, s.lastPart))
	s.mu.Unlock()
	if busy || memtableFor(memory) <= s.memtable || s.checkRoom(memtableFor(memory)) != nil {
		return nil
	}
	s.sums.Memory = memory // for a repair
	if err := s.disk.writeSealed(s.dir, sumsName, s.sums); err != nil {
		return err
	}
	if err := s.detachDB(); err != nil {
		return s.fail(err)
	}
	db, err := openDatabase(s.dir, memory, false, s.log)
	if err != nil {
		return s.fail(err)
	}
	s.db = db
	s.memtable = memtableFor(memory)
	s.lastSyncedLog = ""
	s.log.Info("checkpoints use more memory to stay within the limits on open and mapped files",
		"dir", s.dir, "bytes", memory)
	return nil
}
