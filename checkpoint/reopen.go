package checkpoint

// reopenIfFailed reopens the database after a write failure, such as a brief disk outage, and
// repairs it as after a crash. If the disk still fails or the store is in use, the store stays
// failed and the next call tries again.
func (s *Store) reopenIfFailed() error {
	if !s.hasFailed() || !s.dbMu.TryLock() {
		return nil // after a failure, the caller's own checks report it
	}
	defer s.dbMu.Unlock()
	s.mu.Lock()
	failure, busy := s.writable(), s.closed || s.failed == nil || len(s.open)+len(s.held) > 0
	s.mu.Unlock()
	if busy {
		return failure
	}
	// Test the disk first: closing the database blocks until its memtables are flushed, however
	// long the disk fails.
	if err := s.disk.writeSealed(s.dir, sumsName, s.sums); err != nil {
		return failure
	}
	if s.makeRoomToFlush() != nil {
		return failure
	}
	if err := s.detachDB(); err != nil {
		s.log.Warn("cannot close the failed checkpoint database", "dir", s.dir, "error", err)
	}
	o := s.options
	o.AtLeast = max(o.AtLeast, s.head.newest())
	again, err := newStore(o, s.format)
	if err == nil {
		err = again.begin(o)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.failed = err
		return s.writable()
	}
	s.adopt(again)
	s.log.Info("checkpoint database reopened after a write failure", "dir", s.dir)
	return nil
}

func (s *Store) hasFailed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failed != nil
}

// detachDB closes the database so that it can be reopened. s.dbMu must be held.
func (s *Store) detachDB() (err error) {
	if s.db == nil {
		return nil
	}
	defer catchPanic(&err, s.dir)()
	db := s.db
	s.db = nil
	return db.Close()
}

// adopt takes over the database and loaded state of o, a new store for the same directory. It
// preserves s.held and never lowers the next checkpoint number. s.dbMu and s.mu must be held.
func (s *Store) adopt(o *Store) {
	o.head.Next = max(o.head.Next, s.head.Next)
	s.db = o.db
	s.memtable = o.memtable
	s.failed = nil
	s.lastSyncedLog = o.lastSyncedLog
	s.head = o.head
	s.sums = o.sums
	s.manifests = o.manifests
	s.dropped = o.dropped
	s.parts = o.parts
	s.used = o.used
	s.open = o.open
	s.garbage = o.garbage
	s.dead = o.dead
}
