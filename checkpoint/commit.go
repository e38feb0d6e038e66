package checkpoint

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
)

const (
	defaultKeep = 3
	// compactFloor is the amount of dead data, in memtables, below which a commit does not compact
	// the database.
	compactFloor = 4
)

// retention is the policy for keeping checkpoints. See Options.KeepLast and Options.KeepEvery.
type retention struct{ last, every int }

// keeps reports which of the manifests to keep. They must be in ascending order.
func (r retention) keeps(all []*manifestRecord) []bool {
	if len(all) > 0 && all[len(all)-1].Manifest.Closing {
		r.last++
	}
	keep := make([]bool, len(all))
	for i, m := range all {
		keep[i] = i >= len(all)-r.last
		if every := uint64(r.every); every > 0 && m.Manifest.Number/every != m.Manifest.Parent/every {
			keep[i] = true
		}
	}
	return keep
}

// Commit durably turns finished parts into a checkpoint. It then prunes the checkpoints that the
// retention policy no longer keeps; a failure to prune is only logged. Each part that is stored
// here must have the root that the manifest gives it. A store that holds none of the parts stores
// only the manifest.
//
// After an error, as after a crash, the checkpoint may or may not exist. It is safe to commit the
// same manifest again.
func (s *Store) Commit(m *Manifest) error {
	done, err := s.use()
	if err != nil {
		return err
	}
	defer done()
	s.commitMu.Lock()
	defer s.commitMu.Unlock()
	known, err := s.mayCommit(m)
	if err != nil {
		return err
	}
	if known {
		return s.writeHead() // an earlier attempt may have failed at this step
	}
	if err := s.commit(m); err != nil {
		return err
	}
	// The checkpoint is committed. If pruning fails, the next commit retries it.
	if err := s.prune(s.keep); err != nil {
		s.log.Warn("cannot remove old checkpoints", "dir", s.dir, "error", err)
	}
	return nil
}

// mayCommit validates m against the store. known is true if m is already committed.
func (s *Store) mayCommit(m *Manifest) (known bool, err error) {
	if err := m.Check(); err != nil {
		return false, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.writable(); err != nil {
		return false, err
	}
	if i, ok := s.index(m.Number); ok {
		if slices.EqualFunc(s.manifests[i].Manifest.Parts, m.Parts, func(a, b PartRef) bool { return a.Part == b.Part && a.Root == b.Root }) {
			return true, nil
		}
		return false, fmt.Errorf("checkpoint %d was committed with different parts in %s", m.Number, s.dir)
	}
	if newest := s.head.newest(); m.Number <= newest {
		return false, fmt.Errorf("checkpoint %d in %s: %w, since %d was committed", m.Number, s.dir, ErrUsed, newest)
	}
	for _, ref := range m.Parts {
		p := s.parts[increment{m.Number, ref.Part}]
		if p != nil && p.Root != ref.Root {
			return false, fmt.Errorf("checkpoint %d, part %d: the data in %s has root %s, but the manifest has %s", m.Number, ref.Part, s.dir, p.Root, ref.Root)
		}
		if p != nil && p.base() != ref.Base {
			return false, fmt.Errorf("checkpoint %d, part %d: the data in %s has base %d, but the manifest has %d", m.Number, ref.Part, s.dir, p.base(), ref.Base)
		}
	}
	return false, nil
}

// commit durably writes m to the database, and then adds it to the head file.
func (s *Store) commit(m *Manifest) error {
	if err := s.checkSpace(s.reserve / 4); err != nil {
		return err
	}
	c := &manifestRecord{Manifest: m.clone()}
	s.mu.Lock()
	for _, ref := range m.Parts {
		if s.parts[increment{m.Number, ref.Part}] != nil {
			c.Held = append(c.Held, ref.Part)
		}
	}
	s.mu.Unlock()
	value, err := encodeRecord(c)
	if err != nil {
		return fmt.Errorf("checkpoint %d: %w", m.Number, err)
	}
	if err := s.checkRoom(2 * int64(len(value))); err != nil { // in a log and in a table
		return err
	}
	if err := s.setRecord(m.Number, manifestKey(m.Number), value); err != nil {
		return err
	}
	s.mu.Lock()
	s.manifests = append(s.manifests, c)
	s.head.Commits = append(s.head.Commits, commit{m.Number, stored.Hash(value)})
	s.usedNumber(m.Number)
	s.mu.Unlock()
	return s.writeHead()
}

func (s *Store) writeHead() error {
	s.mu.Lock()
	h := head{Next: s.head.Next, Commits: slices.Clone(s.head.Commits)}
	s.mu.Unlock()
	return s.disk.writeSealed(s.dir, headName, h)
}

func (m *Manifest) clone() *Manifest {
	c := *m
	c.Chain = slices.Clone(m.Chain)
	c.Parts = slices.Clone(m.Parts)
	c.Meta = slices.Clone(m.Meta)
	return &c
}

func (s *Store) index(number uint64) (int, bool) {
	return slices.BinarySearchFunc(s.manifests, number, func(m *manifestRecord, n uint64) int {
		return cmp.Compare(m.Manifest.Number, n)
	})
}

// Manifests returns the manifests of the retained checkpoints, oldest first. The caller must not
// modify them.
func (s *Store) Manifests() []*Manifest {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make([]*Manifest, len(s.manifests))
	for i, m := range s.manifests {
		all[i] = m.Manifest
	}
	return all
}

// Manifest returns the manifest of a committed checkpoint, or an error that wraps ErrUnknown.
func (s *Store) Manifest(number uint64) (*Manifest, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i, ok := s.index(number); ok {
		return s.manifests[i].Manifest, nil
	}
	return nil, fmt.Errorf("checkpoint %d: %w in %s", number, ErrUnknown, s.dir)
}

// Latest returns the newest committed checkpoint, or nil if there is none.
func (s *Store) Latest() *Manifest {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.manifests); n > 0 {
		return s.manifests[n-1].Manifest
	}
	return nil
}

// Part returns a finished part, committed or not, or an error that wraps ErrUnknown. The caller
// must not modify the part.
func (s *Store) Part(number uint64, part int) (*Part, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.parts[increment{number, part}]; p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("checkpoint %d, part %d: %w in %s", number, part, ErrUnknown, s.dir)
}

// Prune removes checkpoints, compacts the database unless a part is being written, and returns the
// numbers of the removed checkpoints. last and every select those to keep, like Options.KeepLast
// and Options.KeepEvery, but last must be at least 1. Increments that are being read are left for a
// later pruning.
func (s *Store) Prune(last, every int) ([]uint64, error) {
	if last < 1 || every < 0 {
		return nil, errors.New("at least one checkpoint must be kept")
	}
	done, err := s.use()
	if err != nil {
		return nil, err
	}
	defer done()
	s.commitMu.Lock()
	defer s.commitMu.Unlock()
	s.mu.Lock()
	err = s.writable()
	before := slices.Clone(s.manifests)
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	err = s.prune(retention{last, every})
	var gone []uint64
	for _, m := range before {
		if _, e := s.Manifest(m.Manifest.Number); e != nil {
			gone = append(gone, m.Manifest.Number)
		}
	}
	if err == nil {
		err = s.compact(0)
	}
	return gone, err
}

// prune removes the manifests that r does not keep, then the increments that no manifest needs. The
// head is written first, so that it never names a record that has been removed.
func (s *Store) prune(r retention) error {
	s.forgetManifests(r)
	if len(s.dropped) > 0 {
		if err := s.writeHead(); err != nil {
			return err
		}
	}
	s.forgetParts()
	if err := s.removeGarbage(); err != nil {
		return err
	}
	if err := s.compact(compactFloor * s.memtable); err != nil {
		return err
	}
	return s.sumTables()
}

// forgetManifests moves the manifests that r does not keep to s.dropped.
func (s *Store) forgetManifests(r retention) {
	s.mu.Lock()
	defer s.mu.Unlock()
	keep := r.keeps(s.manifests)
	gone := make(map[uint64]bool)
	var kept []*manifestRecord
	for i, m := range s.manifests {
		if keep[i] {
			kept = append(kept, m)
			continue
		}
		gone[m.Manifest.Number] = true
		s.dropped = append(s.dropped, m.Manifest.Number)
	}
	s.manifests = kept
	s.head.Commits = slices.DeleteFunc(s.head.Commits, func(c commit) bool { return gone[c.Number] })
}

// forgetParts marks for removal the finished increments that have no reader and that neither a
// retained nor a pending checkpoint needs. It also marks the leftover keyUsed records of numbers up
// to the newest committed one, since Write refuses such numbers anyway.
func (s *Store) forgetParts() {
	s.mu.Lock()
	defer s.mu.Unlock()
	needed := s.needed()
	newest := s.head.newest()
	for i := range s.parts {
		if !needed[i] && i.number < newest && s.held[i] == 0 {
			delete(s.parts, i)
			s.garbage[i] = true
		}
	}
	for i := range s.used {
		if i.number <= newest && s.parts[i] == nil && s.open[i] == nil {
			s.garbage[i] = true
		}
	}
}

// needed returns the increments that are required by a retained checkpoint, by a finished part that
// is newer than the newest checkpoint, or by an open writer. s.mu must be held.
func (s *Store) needed() map[increment]bool {
	needed := make(map[increment]bool)
	need := func(id increment, chain []Link) {
		needed[id] = true
		for _, l := range chain {
			needed[increment{l.Number, id.part}] = true
		}
	}
	for _, m := range s.manifests {
		for _, part := range m.Held {
			id := increment{m.Manifest.Number, part}
			need(id, s.parts[id].Chain)
		}
	}
	newest := s.head.newest()
	for id, p := range s.parts {
		if id.number > newest {
			need(id, p.Chain)
		}
	}
	for id, w := range s.open {
		need(id, w.links)
	}
	return needed
}

func (i increment) compare(j increment) int {
	return cmp.Or(cmp.Compare(i.number, j.number), cmp.Compare(i.part, j.part))
}

// removeGarbage removes the records of dropped manifests, and of parts that were aborted, pruned or
// interrupted by a crash. The chunks of those parts stay on disk, listed in s.dead, until a
// compaction removes them.
func (s *Store) removeGarbage() error {
	var prefixes [][]byte
	for _, n := range s.dropped {
		prefixes = append(prefixes, manifestKey(n))
	}
	s.mu.Lock()
	newest := s.head.newest()
	garbage := slices.SortedFunc(maps.Keys(s.garbage), increment.compare)
	s.mu.Unlock()
	for _, i := range garbage {
		prefixes = append(prefixes, i.key(keyPart))
		if i.number <= newest {
			prefixes = append(prefixes, i.key(keyUsed))
		}
	}
	if err := s.remove(prefixes...); err != nil {
		return err
	}
	s.dropped = nil
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, i := range garbage {
		delete(s.garbage, i)
		s.dead[i] = true
		if i.number <= newest {
			delete(s.used, i)
		}
	}
	return nil
}
