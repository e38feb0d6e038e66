package checkpoint

import (
	"bytes"
	"encoding/binary"
	"math"
	"runtime/debug"
	"slices"
)

// A record is a value in the database other than a chunk, such as a Part or a manifest. A record
// larger than maxPiece continues under its key with a piece number appended. The first piece is
// written last, so that a record appears atomically.

// recordKeyLen returns the key length of a kind of record, without a piece number.
func recordKeyLen(kind byte) int {
	if kind == keyManifest {
		return 1 + 8
	}
	return incrementPrefix
}

// setRecord writes a record durably.
func (s *Store) setRecord(version uint64, key, value []byte) error {
	first := value[:min(len(value), maxPiece)]
	if len(value) > maxPiece {
		if err := s.setLaterPieces(version, key, value[maxPiece:]); err != nil {
			return err
		}
	}
	return s.set(version, key, first)
}

// setLaterPieces durably writes what follows the first piece of a record.
func (s *Store) setLaterPieces(version uint64, key, rest []byte) error {
	s.room.mu.Lock()
	defer s.room.mu.Unlock()
	batch := s.db.newBatch(version)
	defer batch.Cancel()
	for piece := uint16(1); len(rest) > 0; piece++ {
		n := min(len(rest), maxPiece)
		pieceKey := binary.BigEndian.AppendUint16(slices.Clone(key), piece)
		if err := batch.Set(pieceKey, rest[:n]); err != nil {
			return s.fail(err)
		}
		rest = rest[n:]
	}
	if err := batch.Flush(); err != nil {
		return s.fail(err)
	}
	return s.persist()
}

// set writes one key durably.
func (s *Store) set(version uint64, key, value []byte) error {
	if err := s.transact(version, func(txn transaction) error { return txn.Set(key, value) }); err != nil {
		return err
	}
	return s.persist()
}

// transact commits one transaction, without making it durable.
func (s *Store) transact(version uint64, write func(transaction) error) error {
	s.room.mu.Lock()
	defer s.room.mu.Unlock()
	return s.transactLocked(version, write)
}

// transactLocked is transact for callers that hold s.room.mu.
func (s *Store) transactLocked(version uint64, write func(transaction) error) error {
	txn := s.db.newTransaction(version, true)
	defer txn.Discard()
	if err := write(txn); err != nil {
		return s.fail(err)
	}
	return s.fail(txn.CommitAt(version, nil))
}

// records calls f with the key and newest value of each record of a kind, in key order.
func (s *Store) records(kind byte, f func(key, value []byte) error) (err error) {
	defer catchPanic(&err, s.dir)()
	txn := s.db.newTransaction(math.MaxUint64, false)
	defer txn.Discard()
	it := txn.newIterator([]byte{kind})
	defer it.Close()
	var key, value []byte
	for it.Rewind(); it.Valid(); it.Next() {
		k := slices.Clone(it.key())
		switch n := recordKeyLen(kind); {
		case len(k) == n:
			if key != nil {
				if err := f(key, value); err != nil {
					return err
				}
			}
			key, value = k, nil
		case len(k) != n+2:
			return damaged(s.dir, "", "a record has a key of %d bytes", len(k))
		case !bytes.Equal(key, k[:n]):
			continue // the first piece was never written
		}
		if value, err = it.appendValue(value); err != nil {
			return damaged(s.dir, "", "%v", err)
		}
	}
	if key != nil {
		return f(key, value)
	}
	return nil
}

// catchPanic converts a panic during a database read into a *DamageError. That includes a memory
// fault from a disk error under a mapped file. Use it as: defer catchPanic(&err, dir)().
func catchPanic(err *error, dir string) func() {
	faults := debug.SetPanicOnFault(true)
	return func() {
		debug.SetPanicOnFault(faults)
		if r := recover(); r != nil {
			*err = damaged(dir, "", "the database panicked: %v", r)
		}
	}
}

// remove durably deletes all records that have one of the prefixes, in the order given. The first
// pieces of all records are deleted before any other piece, so that a crash leaves no partial
// record visible.
func (s *Store) remove(prefixes ...[]byte) error {
	var first, rest [][]byte
	for _, prefix := range prefixes {
		if err := s.checkSpace(s.reserve / 4); err != nil {
			return err
		}
		keys, err := s.keys(prefix, math.MaxInt)
		if err != nil {
			return err
		}
		for _, k := range keys {
			if len(k) == recordKeyLen(k[0]) {
				first = append(first, k)
			} else {
				rest = append(rest, k)
			}
		}
	}
	if err := s.delete(first); err != nil {
		return err
	}
	return s.delete(rest)
}

// delete deletes keys, durably.
func (s *Store) delete(keys [][]byte) error {
	if len(keys) == 0 {
		return nil
	}
	s.room.mu.Lock()
	defer s.room.mu.Unlock()
	batch := s.db.newBatch(s.Next()) // above the version of any key
	defer batch.Cancel()
	for _, k := range keys {
		if err := batch.Delete(k); err != nil {
			return s.fail(err)
		}
	}
	if err := batch.Flush(); err != nil {
		return s.fail(err)
	}
	return s.persist()
}

// keys returns up to most keys that have the prefix.
func (s *Store) keys(prefix []byte, most int) (keys [][]byte, err error) {
	defer catchPanic(&err, s.dir)()
	txn := s.db.newTransaction(math.MaxUint64, false)
	defer txn.Discard()
	it := txn.newIterator(prefix)
	defer it.Close()
	for it.Rewind(); it.Valid() && len(keys) < most; it.Next() {
		keys = append(keys, slices.Clone(it.key()))
	}
	return keys, nil
}
