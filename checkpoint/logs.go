package checkpoint

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Badger appends writes to a memory-mapped write-ahead log, and flushes a full log to a table. The
// table is durable before the log is deleted, so a log needs a sync only if data that is in no
// table yet must be durable. The store therefore syncs the logs itself, where it promises
// durability, instead of letting Badger sync each transaction. Most data then reaches the disk
// once, not twice.

// tableFlushTimeout is how long to wait for full logs to be flushed to tables, which saves syncing
// them. A log that remains after this time, because the disk is slow or the log has a reader, is
// synced instead.
const tableFlushTimeout = 500 * time.Millisecond

// persist makes all earlier writes to the database durable.
func (s *Store) persist() error {
	if !syncCoversMaps {
		return nil // Badger syncs each write
	}
	s.syncMu.Lock()
	defer s.syncMu.Unlock()
	// A disk reports a failed sync only once, so a later successful sync proves nothing.
	s.mu.Lock()
	err := s.failed
	s.mu.Unlock()
	if err == nil {
		err = s.syncLogs()
	}
	return s.fail(err)
}

// rotateLog forces the database to start a new log, so that the log with the end of a large part is
// also flushed to a table. It fills the log by rewriting one key, which the table stores only once.
func (s *Store) rotateLog(version uint64) error {
	full, err := newestLog(s.dir)
	if err != nil {
		return err
	}
	filler := make([]byte, maxPiece)
	for range s.memtable/maxPiece + 1 {
		for _, write := range []func(transaction) error{
			func(t transaction) error { return t.Set([]byte{keyFiller}, filler) },
			// This write starts the next log if the current one is full.
			func(t transaction) error { return t.Delete([]byte{keyFiller}) },
		} {
			if err := s.transact(version, write); err != nil {
				return err
			}
		}
		if now, err := newestLog(s.dir); err != nil || now != full {
			return err
		}
	}
	return nil
}

// syncLogs syncs the logs newer than s.lastSyncedLog, oldest first, and then the database's
// directory, so that the names of new tables are durable too.
func (s *Store) syncLogs() error {
	logs, err := dbLogs(s.dir)
	if err != nil {
		return err
	}
	logs = slices.DeleteFunc(logs, func(name string) bool { return compareLogs(name, s.lastSyncedLog) <= 0 })
	if len(logs) > 0 {
		s.awaitTables(logs[:len(logs)-1])
	}
	for i, name := range logs {
		if err := s.syncLog(name); err != nil {
			return err
		}
		if i < len(logs)-1 {
			s.lastSyncedLog = name
		}
	}
	return s.disk.syncDir(filepath.Join(s.dir, dbName))
}

// awaitTables waits up to tableFlushTimeout for the logs to be flushed to tables and deleted.
func (s *Store) awaitTables(logs []string) {
	end := time.Now().Add(tableFlushTimeout)
	for _, name := range logs {
		for time.Now().Before(end) {
			if _, err := os.Stat(filepath.Join(s.dir, dbName, name)); err != nil {
				break
			}
			time.Sleep(time.Millisecond)
		}
	}
}

// syncLog syncs a log. A missing log has been flushed to a table and needs no sync.
func (s *Store) syncLog(name string) error {
	f, err := os.Open(filepath.Join(s.dir, dbName, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	if err := s.disk.sync(f); err != nil {
		return fmt.Errorf("sync %s: %w", f.Name(), err)
	}
	return nil
}

// dbLogs lists the logs of the database, oldest first. All but the last are full.
func dbLogs(dir string) ([]string, error) {
	names, err := dbFiles(dir)
	names = slices.DeleteFunc(names, func(name string) bool { return filepath.Ext(name) != ".mem" })
	slices.SortFunc(names, compareLogs)
	return names, err
}

func newestLog(dir string) (name string, err error) {
	logs, err := dbLogs(dir)
	if len(logs) > 0 {
		name = logs[len(logs)-1]
	}
	return name, err
}

// compareLogs orders the names of logs, which are numbers of at least five digits.
func compareLogs(a, b string) int {
	return cmp.Or(len(a)-len(b), strings.Compare(a, b))
}
