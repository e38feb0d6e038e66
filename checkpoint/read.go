package checkpoint

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
)

// Hold protects the increments that a committed checkpoint needs from pruning until release is
// called. The manifest can still be pruned. A restore holds the checkpoint that it reads.
func (s *Store) Hold(number uint64) (release func(), err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, ErrClosed
	}
	i, ok := s.index(number)
	if !ok {
		return nil, fmt.Errorf("checkpoint %d: %w in %s", number, ErrUnknown, s.dir)
	}
	var ids []increment
	for _, part := range s.manifests[i].Held {
		ids = append(ids, s.chain(increment{number, part})...)
	}
	return s.hold(ids), nil
}

// chain returns id and the increments that it builds on, newest first. s.mu must be held.
func (s *Store) chain(id increment) []increment {
	ids := []increment{id}
	for _, l := range slices.Backward(s.parts[id].Chain) {
		ids = append(ids, increment{l.Number, id.part})
	}
	return ids
}

// hold protects increments from pruning until release is called. s.mu must be held to call hold,
// and must not be held to call release.
func (s *Store) hold(ids []increment) (release func()) {
	for _, id := range ids {
		s.held[id]++
	}
	released := false
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if released {
			return
		}
		released = true
		for _, id := range ids {
			if s.held[id]--; s.held[id] == 0 {
				delete(s.held, id)
			}
		}
	}
}

// Read calls f with each chunk of a region at checkpoint number: increment by increment, newest
// first, and within an increment in the order of Put. data is valid only until f returns. The part
// need not be committed. An error from f stops the read.
//
// Each chunk is verified before f sees it, but an increment is verified as a whole only after its
// last chunk. After a *DamageError the caller must discard everything that f received.
func (s *Store) Read(number uint64, part, region int, f func(number uint64, kind byte, data []byte) error) error {
	return s.read(increment{number, part}, func(newest, p *Part) error {
		g, ok := newest.Region(region)
		if !ok {
			return fmt.Errorf("checkpoint %d, part %d has no region %d", number, part, region)
		}
		if p.Number < g.Base {
			return nil
		}
		return s.readRegion(p, region, func(kind byte, data []byte) error { return f(p.Number, kind, data) })
	})
}

// ReadIncrement calls f with the chunks that checkpoint number itself wrote for a part, region by
// region. Unlike Read, it omits the older increments that the part builds on.
func (s *Store) ReadIncrement(number uint64, part int, f func(region int, kind byte, data []byte) error) error {
	done, err := s.use()
	if err != nil {
		return err
	}
	defer done()
	id := increment{number, part}
	s.mu.Lock()
	p := s.parts[id]
	if p == nil {
		s.mu.Unlock()
		return fmt.Errorf("checkpoint %d, part %d: %w in %s", number, part, ErrUnknown, s.dir)
	}
	// Hold only this increment, not its chain: a newer checkpoint may still need the increment
	// after the older ones in its chain were pruned.
	release := s.hold([]increment{id})
	s.mu.Unlock()
	defer release()
	return s.readPart(p, f)
}

func (s *Store) readPart(p *Part, f func(region int, kind byte, data []byte) error) error {
	for _, g := range p.Regions {
		err := s.readRegion(p, g.Region, func(kind byte, data []byte) error { return f(g.Region, kind, data) })
		if err != nil {
			return err
		}
	}
	return nil
}

// read calls f with the Part of id (as newest) and with each increment p that id needs, from id
// itself back to the oldest. It protects the increments from pruning until it returns.
func (s *Store) read(id increment, f func(newest, p *Part) error) error {
	done, err := s.use()
	if err != nil {
		return err
	}
	defer done()
	s.mu.Lock()
	newest := s.parts[id]
	if newest == nil {
		s.mu.Unlock()
		return fmt.Errorf("checkpoint %d, part %d: %w in %s", id.number, id.part, ErrUnknown, s.dir)
	}
	ids := s.chain(id)
	parts := make([]*Part, len(ids))
	for i, id := range ids {
		parts[i] = s.parts[id]
	}
	release := s.hold(ids)
	s.mu.Unlock()
	defer release()
	for i, p := range parts {
		if i > 0 && (p == nil || p.Root != newest.Chain[len(ids)-1-i].Root) {
			return &DamageError{Dir: s.dir, Offset: -1, Number: ids[i].number, Part: id.part, Region: -1, Chunk: -1,
				Detail: fmt.Sprintf("the part is not the one that checkpoint %d needs", id.number)}
		}
		if err := f(newest, p); err != nil {
			return err
		}
	}
	return nil
}

// readRegion calls f with the chunks of one region in one increment.
func (s *Store) readRegion(p *Part, region int, f func(kind byte, data []byte) error) error {
	g, ok := p.Region(region)
	if !ok {
		return nil // the region has nothing in this increment
	}
	r := reader{s: s, part: p, want: g}
	txn := s.db.newTransaction(p.Number, false)
	defer r.discard(txn)
	it, err := r.begin(txn)
	if err != nil {
		return err
	}
	defer it.Close()
	root := sha256.New()
	for i := range g.Chunks {
		if err := r.chunk(it, uint32(i)); err != nil {
			return err
		}
		s.noteMapped(len(r.data))
		root.Write(r.data[:chunkHeader])
		if err := f(r.data[0], r.data[chunkHeader:]); err != nil {
			return err
		}
	}
	if hex.EncodeToString(root.Sum(nil)) != g.Root {
		return r.damage(-1, "the chunks differ from those written")
	}
	return nil
}

// reader reassembles chunks from their pieces.
type reader struct {
	s    *Store
	part *Part
	want RegionPart
	data []byte
}

// begin returns an iterator at the first piece of the region.
func (r *reader) begin(txn transaction) (it iterator, err error) {
	defer catchPanic(&err, r.s.dir)()
	it = txn.newIterator(r.part.increment().regionKey(r.want.Region))
	it.Rewind()
	return it, nil
}

// discard discards txn. Badger panics here if creating the iterator failed; that failure is already
// reported, so the panic is ignored.
func (r *reader) discard(txn transaction) {
	var err error
	defer catchPanic(&err, r.s.dir)()
	txn.Discard()
}

func (r *reader) damage(chunk int, detail string) error {
	return &DamageError{Dir: r.s.dir, Offset: -1, Number: r.part.Number, Part: r.part.Part, Region: r.want.Region, Chunk: chunk, Detail: detail}
}

// chunk reads the chunk at the iterator, which must have the given index, into r.data and verifies
// its hash.
func (r *reader) chunk(it iterator, index uint32) (err error) {
	defer catchPanic(&err, r.s.dir)()
	key := r.part.increment().chunkKey(r.want.Region, index)
	r.data = r.data[:0]
	length := chunkHeader
	for piece := 0; piece == 0 || len(r.data) < length; piece++ {
		if !it.Valid() || string(it.key()) != string(binary.BigEndian.AppendUint16(key, uint16(piece))) {
			return r.damage(int(index), "it is missing")
		}
		before := len(r.data)
		if r.data, err = it.appendValue(r.data); err != nil {
			return r.damage(int(index), err.Error())
		}
		if size := len(r.data) - before; size > maxPiece+chunkHeader || (piece > 0 && size == 0) {
			return r.damage(int(index), "a piece has an invalid length")
		}
		if piece == 0 {
			if len(r.data) < chunkHeader {
				return r.damage(int(index), "it is too short")
			}
			length += int(binary.BigEndian.Uint32(r.data[9:]))
		}
		it.Next()
	}
	if len(r.data) != length || header(key, r.data[0], r.data[chunkHeader:]) != [chunkHeader]byte(r.data[:chunkHeader]) {
		return r.damage(int(index), "it does not match its hash")
	}
	return nil
}

// Verify reads and checks the increments that the retained checkpoints need, for the parts that
// this store holds. It stops at the first damage and returns a *DamageError. If progress is not
// nil, it is called after each intact increment.
func (s *Store) Verify(progress func(number uint64, part int)) error {
	done, err := s.use()
	if err != nil {
		return err
	}
	defer done()
	s.mu.Lock()
	var ids []increment
	for _, m := range s.manifests {
		for _, part := range m.Held {
			ids = append(ids, s.chain(increment{m.Manifest.Number, part})...)
		}
	}
	slices.SortFunc(ids, increment.compare)
	ids = slices.Compact(ids)
	parts := make([]*Part, len(ids))
	for i, id := range ids {
		parts[i] = s.parts[id]
	}
	release := s.hold(ids)
	s.mu.Unlock()
	defer release()
	for _, p := range parts {
		if err := s.readPart(p, func(int, byte, []byte) error { return nil }); err != nil {
			return err
		}
		if progress != nil {
			progress(p.Number, p.Part)
		}
	}
	return nil
}
