package checkpoint

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
)

const (
	// maxChunk is the maximum size of a chunk, in bytes.
	maxChunk = 64 << 20
	// chunkSize is the recommended size of a chunk, in bytes. Smaller chunks cost more time per
	// byte, and larger ones write more unchanged data.
	chunkSize = 16 << 10
	// chunkHeader is the size in bytes of a chunk's header: kind, hash and length.
	chunkHeader = 1 + 8 + 4
	// maxNumber is the largest checkpoint number. The numbers are also Badger's versions, and this
	// limit leaves room for deletions, which need a version above that of any checkpoint.
	maxNumber = 1<<63 - 1
	// spaceCheckBytes is the number of bytes written between checks of the free space.
	spaceCheckBytes = 512 << 10
	// copiesOfChunk is how many times its size a written chunk leaves on the heap: with the caller,
	// in the batch, in a memtable, and in the builder of a table's index.
	copiesOfChunk = 4
)

// Writer writes one part of a checkpoint. It is not safe for concurrent use, and must be ended with
// Close or Abort.
type Writer struct {
	s              *Store
	id             increment
	batch          batch
	links          []Link
	regions        map[int]*regionWriter
	uncheckedBytes int   // bytes written since the last check of the free space
	spent          int64 // bytes taken from the allowance of trials
	err            error
	done           bool
}

type regionWriter struct {
	RegionPart
	root      hash.Hash
	described bool
}

// Write starts a part of a checkpoint. chain lists the checkpoints that it builds on, in ascending
// order, and is empty for a full checkpoint. The store must hold the same part of each of them.
// estimate is the expected size in bytes; if the disk has no room for it, Write returns a
// *FullError.
//
// Each pair of number and part can be written only once, even if it is aborted, and number must be
// larger than that of the newest committed checkpoint.
func (s *Store) Write(number uint64, part int, chain []uint64, estimate int64) (*Writer, error) {
	if err := s.reopenIfFailed(); err != nil {
		return nil, err
	}
	if err := s.enlargeTables(estimate); err != nil {
		return nil, err
	}
	done, err := s.use()
	if err != nil {
		return nil, err
	}
	defer done()
	links, err := s.links(number, part, chain)
	if err != nil {
		return nil, err
	}
	w, err := s.write(increment{number, part}, links, estimate)
	if s.reclaim(err) {
		return s.write(increment{number, part}, links, estimate)
	}
	return w, err
}

// links finds the parts that a new one builds on.
func (s *Store) links(number uint64, part int, chain []uint64) ([]Link, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	links := make([]Link, 0, len(chain))
	for i, n := range chain {
		if n >= number || (i > 0 && n <= chain[i-1]) {
			return nil, fmt.Errorf("checkpoint %d: the chain is not in ascending order at %d", number, n)
		}
		p := s.parts[increment{n, part}]
		if p == nil {
			return nil, fmt.Errorf("checkpoint %d, part %d builds on checkpoint %d: %w in %s", number, part, n, ErrUnknown, s.dir)
		}
		links = append(links, Link{n, p.Root})
	}
	return links, nil
}

func (s *Store) write(id increment, links []Link, estimate int64) (*Writer, error) {
	if id.number == 0 || id.number > maxNumber || id.part < 0 || id.part > maxIndex || estimate < 0 {
		return nil, fmt.Errorf("checkpoint %d, part %d: checkpoint numbers start at 1, part numbers must be from 0 to %d, "+
			"and estimates must not be negative", id.number, id.part, maxIndex)
	}
	s.mu.Lock()
	err := s.writable()
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	s.compactMu.RLock() // released when the writer ends
	w, err := s.beginPart(id, links, estimate)
	if err != nil {
		s.compactMu.RUnlock()
	}
	return w, err
}

func (s *Store) beginPart(id increment, links []Link, estimate int64) (*Writer, error) {
	// Allow for the logs, which take extra space until they are flushed to tables.
	if err := s.checkSpace(s.reserve + estimate + min(estimate, 3*s.memtable)); err != nil {
		s.dropBallastIfFull(err)
		return nil, err
	}
	if err := s.allowPart(estimate); err != nil {
		return nil, err
	}
	w := &Writer{s: s, id: id, links: links, regions: make(map[int]*regionWriter)}
	if err := s.reserveNumber(w); err != nil {
		return nil, err
	}
	return w, nil
}

// dropBallastIfFull drops the ballast if err shows that less than half the reserve is free.
func (s *Store) dropBallastIfFull(err error) {
	if full := (*FullError)(nil); errors.As(err, &full) && full.What == "bytes" && full.Free < uint64(s.reserve/2) {
		s.dropBallast()
	}
}

// reserveNumber registers w as open, and durably marks its pair of number and part as used.
func (s *Store) reserveNumber(w *Writer) error {
	s.mu.Lock()
	newest := s.head.newest()
	err := s.writable()
	if err == nil && (s.used[w.id] || s.parts[w.id] != nil || s.dead[w.id] || w.id.number <= newest) {
		err = fmt.Errorf("checkpoint %d, part %d in %s: %w (the next is %d)", w.id.number, w.id.part, s.dir, ErrUsed, s.head.Next)
	}
	if err != nil {
		s.mu.Unlock()
		return err
	}
	s.used[w.id] = true
	s.open[w.id] = w
	s.usedNumber(w.id.number)
	w.batch = s.db.newBatch(w.id.number)
	w.batch.SetMaxPendingTxns(2)
	s.mu.Unlock()
	err = s.set(w.id.number, w.id.key(keyUsed), nil)
	if err != nil {
		w.end(nil)
	}
	return err
}

// Put adds a chunk to a region. The data is copied.
func (w *Writer) Put(region int, kind byte, data []byte) error {
	if w.done {
		return errors.New("the checkpoint's writer was closed")
	}
	if w.err != nil {
		return w.err
	}
	if region < 0 || region > maxIndex {
		return fmt.Errorf("checkpoint %d: region %d is outside the range 0 to %d", w.id.number, region, maxIndex)
	}
	if len(data) > maxChunk {
		return fmt.Errorf("checkpoint %d: a chunk of region %d has %d bytes; the limit is %d",
			w.id.number, region, len(data), maxChunk)
	}
	w.s.leftovers.Made(copiesOfChunk * len(data))
	done, err := w.s.use()
	if err != nil {
		return err
	}
	defer done()
	w.s.noteMapped(len(data))
	if w.err = w.put(w.region(region), kind, data); w.err != nil {
		w.batch.Cancel() // ends the pending writes
	}
	return w.err
}

func (w *Writer) region(region int) *regionWriter {
	g := w.regions[region]
	if g == nil {
		g = &regionWriter{RegionPart: RegionPart{Region: region}, root: sha256.New()}
		w.regions[region] = g
	}
	return g
}

func (w *Writer) put(g *regionWriter, kind byte, data []byte) error {
	if w.uncheckedBytes += len(data) + chunkHeader; w.uncheckedBytes >= spaceCheckBytes {
		w.uncheckedBytes = 0
		if err := w.s.checkSpace(w.s.reserve / 2); err != nil {
			w.s.dropBallastIfFull(err)
			return err
		}
	}
	w.s.room.mu.Lock()
	defer w.s.room.mu.Unlock()
	if err := w.spend(int64(len(data)) + chunkOverhead); err != nil {
		return err
	}
	key := w.id.chunkKey(g.Region, uint32(g.Chunks))
	head := header(key, kind, data)
	g.root.Write(head[:])
	g.Chunks++
	g.Bytes += uint64(len(data))
	for piece := 0; piece == 0 || len(data) > 0; piece++ {
		n := min(len(data), maxPiece)
		value := make([]byte, 0, n+chunkHeader)
		if piece == 0 {
			value = append(value, head[:]...)
		}
		value = append(value, data[:n]...)
		data = data[n:]
		k := binary.BigEndian.AppendUint16(slices.Clone(key), uint16(piece))
		if err := w.batch.Set(k, value); err != nil {
			return w.s.fail(err)
		}
	}
	w.s.room.putAt = time.Now()
	return nil
}

// header returns a chunk's header. The hash also covers the key, so a misplaced chunk is detected.
func header(key []byte, kind byte, data []byte) (h [chunkHeader]byte) {
	h[0] = kind
	binary.BigEndian.PutUint32(h[9:], uint32(len(data)))
	var d xxhash.Digest
	d.Reset()
	_, _ = d.Write(key)
	_, _ = d.Write([]byte{kind})
	_, _ = d.Write(h[9:])
	_, _ = d.Write(data)
	binary.BigEndian.PutUint64(h[1:], d.Sum64())
	return h
}

// Describe sets the Base, Entities, Events and Digest of a region, and ignores d.Chunks, d.Bytes
// and d.Root. It must be called for every region of the part, including unchanged ones: the part
// contains only the described regions.
func (w *Writer) Describe(d RegionPart) error {
	if d.Region < 0 || d.Region > maxIndex {
		return fmt.Errorf("checkpoint %d: region %d is outside the range 0 to %d", w.id.number, d.Region, maxIndex)
	}
	if d.Base != w.id.number && !slices.ContainsFunc(w.links, func(l Link) bool { return l.Number == d.Base }) {
		return fmt.Errorf("checkpoint %d: region %d is based on %d, which is not in the chain", w.id.number, d.Region, d.Base)
	}
	g := w.region(d.Region)
	g.described = true
	g.Base = d.Base
	g.Entities = d.Entities
	g.Events = d.Events
	g.Digest = d.Digest
	return nil
}

// Close makes the part durable and returns it. After an error the part does not exist.
func (w *Writer) Close() (*Part, error) {
	if w.done {
		return nil, errors.New("the checkpoint's writer was closed")
	}
	done, err := w.s.use()
	if err != nil {
		return nil, err
	}
	defer done()
	p, err := w.finish()
	if err != nil {
		p = nil
	}
	w.end(p)
	w.s.compactMu.RUnlock()
	w.s.reclaim(err)
	return p, err
}

func (w *Writer) finish() (*Part, error) {
	if w.err != nil {
		return nil, w.err
	}
	p, err := w.part()
	if err != nil {
		return nil, err
	}
	// Check that some of the reserve is left for the final writes.
	if err := w.s.checkSpace(w.s.reserve / 4); err != nil {
		w.s.dropBallastIfFull(err)
		return nil, err
	}
	value, err := encodeRecord(p)
	if err != nil {
		return nil, err
	}
	if err := w.flush(int64(len(value))); err != nil {
		return nil, err
	}
	large := p.bytes() >= uint64(w.s.memtable)
	if large && w.s.checkSpace(w.s.reserve/4+w.s.memtable) == nil && w.s.checkRoom(w.s.memtable) == nil {
		if err := w.s.rotateLog(w.id.number); err != nil {
			return nil, err
		}
	}
	// The chunks must be durable before the record that marks the part as finished.
	if err := w.s.persist(); err != nil {
		return nil, err
	}
	return p, w.s.setRecord(w.id.number, w.id.key(keyPart), value)
}

// flush writes the rest of the batch, if there is also room for a record of the given size.
func (w *Writer) flush(recordBytes int64) error {
	w.s.room.mu.Lock()
	defer w.s.room.mu.Unlock()
	if err := w.spend(recordBytes); err != nil {
		return err
	}
	return w.s.fail(w.batch.Flush())
}

// part builds the Part from the chunks and descriptions received so far.
func (w *Writer) part() (*Part, error) {
	p := &Part{Number: w.id.number, Part: w.id.part}
	for region, g := range w.regions {
		if !g.described {
			return nil, fmt.Errorf("checkpoint %d: region %d has chunks but was not described", w.id.number, region)
		}
		g.Root = hex.EncodeToString(g.root.Sum(nil))
		p.Regions = append(p.Regions, g.RegionPart)
	}
	slices.SortFunc(p.Regions, func(a, b RegionPart) int { return a.Region - b.Region })
	base := p.base()
	for _, l := range w.links {
		if l.Number >= base {
			p.Chain = append(p.Chain, l)
		}
	}
	p.Root = p.root()
	return p, p.check()
}

// Abort discards the part. None of it becomes visible, and its pair of number and part cannot be
// written again. After Close, Abort does nothing.
func (w *Writer) Abort() {
	if w.done {
		return
	}
	done, err := w.s.use()
	if err != nil {
		return // Store.Close has already aborted the writer
	}
	defer done()
	w.end(nil)
	w.s.compactMu.RUnlock()
	w.s.reclaim(w.err)
}

// end unregisters the writer and adds p to the store. If p is nil, it marks the written data for
// removal.
func (w *Writer) end(p *Part) {
	w.done = true
	w.batch.Cancel()
	s := w.s
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, w.id)
	s.lastPart = w.spent
	if p == nil {
		s.garbage[w.id] = true
		return
	}
	s.parts[w.id] = p
	s.written += p.bytes()
}
