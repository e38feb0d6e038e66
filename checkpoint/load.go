package checkpoint

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
)

// load reads all records from the database and checks them against the head.
func (s *Store) load() error {
	s.forget()
	if err := s.records(keyPart, s.loadPart); err != nil {
		return err
	}
	if err := s.loadManifests(); err != nil {
		return err
	}
	if err := s.records(keyUsed, func(key, _ []byte) error {
		if i, ok := parseIncrement(key); ok {
			s.used[i] = true
			s.usedNumber(i.number)
		}
		return nil
	}); err != nil {
		return err
	}
	if err := s.findGarbage(); err != nil {
		return err
	}
	for _, m := range s.manifests {
		if err := s.checkParts(m); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) loadPart(key, value []byte) error {
	i, ok := parseIncrement(key)
	p, err := decodePart(value)
	if err == nil && (!ok || p.increment() != i) {
		err = errors.New("it is stored under the wrong key")
	}
	if err != nil {
		return &DamageError{Dir: s.dir, Offset: -1, Number: i.number, Part: i.part, Region: -1, Chunk: -1, Detail: "list of chunks: " + err.Error()}
	}
	s.parts[i] = p
	s.usedNumber(i.number)
	return nil
}

// loadManifests loads the manifests that the head names. It also loads newer ones, whose commit
// crashed before the head was written. Older ones that the head omits were being pruned, and are
// added to s.dropped for removal.
func (s *Store) loadManifests() error {
	newest := s.head.newest()
	found := make(map[uint64]string)
	err := s.records(keyManifest, func(key, value []byte) error {
		n := binary.BigEndian.Uint64(key[1:])
		m, err := decodeManifest(value)
		if err == nil && m.Manifest.Number != n {
			err = errors.New("it is stored under the wrong key")
		}
		if err != nil {
			return s.badManifest(n, err.Error())
		}
		found[n] = stored.Hash(value)
		if n > newest || slices.ContainsFunc(s.head.Commits, func(c commit) bool { return c.Number == n }) {
			s.manifests = append(s.manifests, m)
		} else {
			s.dropped = append(s.dropped, n)
		}
		s.usedNumber(n)
		return nil
	})
	if err != nil {
		return err
	}
	for _, c := range s.head.Commits {
		if found[c.Number] != c.Sum {
			return s.badManifest(c.Number, "the committed manifest is missing")
		}
	}
	for _, n := range slices.Sorted(maps.Keys(found)) {
		if n > newest {
			s.head.Commits = append(s.head.Commits, commit{n, found[n]})
		}
	}
	return nil
}

func (s *Store) badManifest(n uint64, detail string) error {
	return &DamageError{Dir: s.dir, Offset: -1, Number: n, Part: -1, Region: -1, Chunk: -1, Detail: "manifest: " + detail}
}

// checkParts checks that the parts which this store held when m was committed, and the increments
// that they build on, are present and have the right roots.
func (s *Store) checkParts(m *manifestRecord) error {
	for _, part := range m.Held {
		ref, _ := m.Manifest.Part(part)
		p := s.parts[increment{m.Manifest.Number, part}]
		bad := func(n uint64) error {
			return &DamageError{Dir: s.dir, Offset: -1, Number: n, Part: part, Region: -1, Chunk: -1,
				Detail: fmt.Sprintf("the part is not the one that checkpoint %d needs", m.Manifest.Number)}
		}
		if p == nil || p.Root != ref.Root {
			return bad(m.Manifest.Number)
		}
		for _, l := range p.Chain {
			if q := s.parts[increment{l.Number, part}]; q == nil || q.Root != l.Root {
				return bad(l.Number)
			}
		}
	}
	return nil
}

// findGarbage adds to s.garbage the increments that have chunks but no Part record. It visits one
// key per increment.
func (s *Store) findGarbage() (err error) {
	defer catchPanic(&err, s.dir)()
	txn := s.db.newTransaction(math.MaxUint64, false)
	defer txn.Discard()
	it := txn.newIterator([]byte{keyChunk})
	defer it.Close()
	for it.Rewind(); it.Valid(); {
		i, ok := parseIncrement(it.key())
		if !ok {
			return damaged(s.dir, "", "a chunk has a key of %d bytes", len(it.key()))
		}
		if s.parts[i] == nil {
			s.garbage[i] = true
		}
		s.usedNumber(i.number)
		n, ok := i.next()
		if !ok {
			break
		}
		it.Seek(n.key(keyChunk))
	}
	return nil
}
