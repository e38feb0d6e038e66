package node

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/node/internal/eventqueue"
	"github.com/simnode/simnode/sim"
)

// captureAccess coordinates the access to the regions between the checkpoint being written and the
// workers of a scheduler.
type captureAccess struct {
	// active is the checkpoint being written, if any. It reserves a region for each batch of
	// entities that it saves.
	active *Capture
	// wanted marks the regions that the capture is waiting for. Workers skip them.
	wanted []bool
	// wants and reserved count the regions that the capture is waiting for and has reserved.
	wants, reserved int
	// blocked keeps the capture from reserving regions.
	blocked bool
	// mayOutlastRun lets a checkpoint finish after the run has ended.
	mayOutlastRun bool
	// wasOnPace is set if the run has kept a pace at any time since the last checkpoint began. A run
	// that is always behind its pace would gain nothing by putting checkpoints off.
	wasOnPace atomic.Bool
	// backlogStep is the constant of that name, and freeMemory is footprint.Free, except in tests.
	backlogStep int64
	freeMemory  func() uint64
}

// Capture is a checkpoint in progress: the state of the local regions at a cut, written while they
// continue to run. An entity that is about to change is saved first (copy-on-write). The others are
// saved in small batches between their region's time slices. If the writer is far behind, the
// workers wait or give the checkpoint up; see backlog.
//
// Next and Write must be called from one goroutine. Keep and Abandon must be called from the
// goroutine that calls the Part, or after Write has returned.
type Capture struct {
	scheduler *scheduler
	number    uint64
	at        sim.Time
	regions   []*regionCapture
	// current is the index in regions of the one being written. The events of all regions are
	// written first, so that their queues thaw early; then the rest, one region at a time.
	current int
	ended   bool
	backlog *backlog
	// compressBuf is a scratch buffer for compressing chunks.
	compressBuf []byte
	// pauses records each period for which the capture kept a region from running.
	pauses []time.Duration
	// sinkErr is the error from taking the sink's snapshot, if any.
	sinkErr error
	// final is set for the checkpoint that an interrupted run takes after its workers stop.
	final bool
}

// regionCapture is a region's share of a capture.
type regionCapture struct {
	r     *region
	phase phase
	queue *eventqueue.Snapshot
	blobs [][]byte
	taken slotSet
	used  uint32
	// pass is nil unless the run pages.
	pass *paging.Pass

	counts   counts
	waiting  []publication
	remnants []remnant
	orphans  []sim.Time
	writes   writes
	entities int
	// events collects the pending events of the entities in this increment. added collects those of
	// other entities, if they were queued after era held, the last that is already committed.
	events, added eventChunk
	held          uint64
	info          CapturedRegion
	// written holds chunks that the region gets back when it is next reserved.
	written [][]byte
}

// eventChunk is a chunk of events being filled, with the base for delta-encoding the next event.
type eventChunk struct {
	kind byte
	buf  []byte
	near deltaBase
}

type phase int

const (
	descriptionPhase phase = iota
	eventsPhase
	entitiesPhase
	restPhase
)

// CapturedRegion describes a region in a checkpoint.
type CapturedRegion struct {
	Region int
	// Base is the oldest checkpoint whose increment is needed.
	Base uint64
	// Entities and Events count the live entities and the pending events.
	Entities, Events uint64
	// Digest is the digest of the region's state. The digests of all regions add up to that of a
	// run that ends at the checkpoint's time.
	Digest uint64
}

// Put receives a chunk of a region. It may retain data.
type Put func(region int, kind byte, data []byte) error

// batchEntities and batchBuckets are the numbers of entities and of event buckets that are saved in
// one batch, about 0.1 ms of work. The longer a batch holds a region, the more likely the operating
// system is to deschedule the thread meanwhile.
const (
	batchEntities = 128
	batchBuckets  = 64
)

// trackChanges turns on change tracking. It must be called before the first capture.
func (w *world) trackChanges() {
	for _, r := range w.local() {
		r.track = tracker{on: true}
		r.queue.Era = eventqueue.FirstEra
		r.track.grow(r.ents.used)
	}
}

// trackFromScratch makes the next capture a full one, and turns on change tracking if it is off.
func (w *world) trackFromScratch() {
	if !w.rs[0].track.on {
		w.trackChanges()
	}
	for _, r := range w.rs {
		r.track.rolling = rolling{}
	}
}

// beginCapture starts checkpoint n at time t. All events before t must have run, and no region
// may be running.
func (c *scheduler) beginCapture(n uint64, t sim.Time) (*Capture, error) {
	if c.capture.active != nil {
		return nil, fmt.Errorf("internal error: checkpoint %d at %v while %d is being written", n, t, c.capture.active.number)
	}
	k := &Capture{scheduler: c, number: n, at: t}
	k.backlog = c.newBacklog(t)
	for i, r := range c.own {
		if !r.track.on {
			return nil, errors.New("internal error: checkpoint requested in a run without checkpoints")
		}
		started := time.Now()
		r.track.backlog = k.backlog
		s := r.freeze(n, t)
		k.pauses = append(k.pauses, time.Since(started))
		if i == 0 {
			s.counts.add(c.w.past)
			s.counts.warnings.note(c.w.prog.RunWarnings())
		}
		k.regions = append(k.regions, s)
	}
	c.capture.active = k
	return k, nil
}

// freeze starts the region's share of checkpoint n at time at.
func (r *region) freeze(n uint64, at sim.Time) *regionCapture {
	t := &r.track
	r.applyWrites(at)
	t.startIncrement(n, at, r.queue, r.ents.used)
	r.ctx.Protect()
	s := &regionCapture{
		r: r, queue: r.queue.Freeze(), blobs: slices.Clone(r.blobs.data), taken: t.taken, used: r.ents.used,
		counts:   r.counts,
		entities: r.ents.len(), events: eventChunk{kind: ChunkEvents}, added: eventChunk{kind: ChunkAdded}, held: t.held,
		writes: r.ownWrites(),
	}
	if r.world.handover == nil { // otherwise no state is read
		s.pass = r.world.newPass()
	}
	s.info = CapturedRegion{Region: r.id, Base: t.base(), Entities: uint64(s.entities), Events: uint64(r.queue.Len())}
	if r.view != nil {
		r.view.before = r.beforeShown // not needed earlier: the first checkpoint is a full one
		r.freezeView(s)
	}
	return s
}

// freezeView copies into s the pending publications of the region's own entities and of removed
// entities, and what is still visible of the removed ones. The publications of other regions' live
// entities are saved by their owners.
func (r *region) freezeView(s *regionCapture) {
	gone := map[sim.EntityID]bool{} // looked up, never iterated
	r.view.eachPending(func(p *publication) {
		if p.final {
			gone[p.id] = true
			s.remnants = append(s.remnants, r.remnant(p.id))
		}
	})
	r.view.eachPending(func(p *publication) {
		if gone[p.id] || r.world.dir.find(p.id).region() == r.id {
			s.waiting = append(s.waiting, *p)
		}
	})
}

func (r *region) remnant(id sim.EntityID) remnant {
	m := remnant{id: id}
	m.seen, m.visible = r.view.seen(id)
	return m
}

// beforeShown is called before an entity's visible state changes. A checkpoint saves the visible
// state with the entity, so if r owns the entity, it marks it as changed.
func (r *region) beforeShown(id sim.EntityID) {
	if at := r.world.dir.find(id); at != nowhere && at.region() == r.id && at.slot() < r.ents.used {
		r.touch(at.slot())
	}
}

// Number returns the checkpoint's number.
func (k *Capture) Number() uint64 { return k.number }

// At returns the checkpoint's simulated time.
func (k *Capture) At() sim.Time { return k.at }

// Base returns the number of the oldest checkpoint whose increment this one needs.
func (k *Capture) Base() uint64 {
	base := k.number
	for _, s := range k.regions {
		base = min(base, s.info.Base)
	}
	return base
}

// Pauses returns the periods for which the capture kept a region from running: one per region at
// the cut, and one each time that it reserved a region to save entities. It exists for the
// benchmark.
func (k *Capture) Pauses() []time.Duration { return k.pauses }

// Write writes the checkpoint and returns what it holds, region by region.
func (k *Capture) Write(put Put) ([]CapturedRegion, error) {
	for {
		more, err := k.Next(put)
		if err != nil {
			return nil, err
		}
		if !more {
			return k.Regions(), nil
		}
	}
}

// Regions describes the regions that were written. It is valid after Write has returned.
func (k *Capture) Regions() (list []CapturedRegion) {
	for _, s := range k.regions {
		list = append(list, s.info)
	}
	return list
}

// Next writes one batch and reports whether more remains.
func (k *Capture) Next(put Put) (more bool, err error) {
	if err := k.obstacle(); err != nil {
		return false, err
	}
	if k.current == len(k.regions) {
		return false, nil
	}
	s, given := k.regions[k.current], put
	put = func(region int, kind byte, data []byte) error {
		if err := k.backlog.err(); err != nil {
			return err
		}
		defer k.backlog.written.Add(1)
		return putInPieces(given, region, kind, data, &k.compressBuf)
	}
	if k.backlog.isUrgent() {
		if err := k.writeBacklog(put); err != nil {
			return false, err
		}
	}
	switch s.phase {
	case descriptionPhase:
		if err := k.describe(s, put); err != nil {
			return false, err
		}
		fallthrough
	case eventsPhase:
		err = s.writeEvents(put)
		if s.phase != eventsPhase {
			k.thaw(s)
			k.current = (k.current + 1) % len(k.regions)
		}
	case entitiesPhase:
		err = k.writeEntities(s, put)
	case restPhase:
		if err = s.writeRest(put); err == nil {
			k.current++
		}
	}
	if err != nil {
		return false, err
	}
	return k.current < len(k.regions), nil
}

// describe writes the chunks that let an edited program read a region, unless that has been done.
func (k *Capture) describe(s *regionCapture, put Put) error {
	if s.phase != descriptionPhase {
		return nil
	}
	s.phase = eventsPhase
	r := s.r
	if err := put(r.id, chunkDescription, r.world.description().chunk(r.id)); err != nil {
		return err
	}
	return put(r.id, chunkSchedule, r.world.schedule().Encode(k.at))
}

// obstacle returns the error that prevents writing the checkpoint, or nil.
func (k *Capture) obstacle() error {
	k.scheduler.mu.Lock()
	defer k.scheduler.mu.Unlock()
	switch {
	case k.sinkErr != nil:
		return k.sinkErr
	case k.backlog.isGivenUp.Load():
		return k.backlog.err()
	case k.ended, k.scheduler.over && !k.final && !k.scheduler.capture.mayOutlastRun:
		return ErrOver
	}
	return nil
}

// writeEvents writes the pending events of a batch of buckets. It needs no lock, because a frozen
// queue does not change.
func (s *regionCapture) writeEvents(put Put) error {
	done, err := s.queue.Read(batchBuckets, func(m *sim.Message) error { return s.writeEvent(m, put) })
	if !done {
		return err
	}
	for _, c := range []*eventChunk{&s.events, &s.added} {
		if len(c.buf) > 0 && err == nil {
			err = put(s.r.id, c.kind, c.buf)
		}
		c.buf = nil
	}
	s.queue = nil
	s.blobs = nil
	s.phase = entitiesPhase
	return err
}

// writeEvent adds a pending event to a chunk, and writes the chunk once it is full. It skips an
// event that an earlier increment still supplies. If the receiver has no slot, it only notes the
// event's time in s.orphans.
func (s *regionCapture) writeEvent(m *sim.Message, put Put) error {
	c := &s.events
	switch slot := place(m.Dst).slot(); {
	case slot >= s.used:
		s.orphans = append(s.orphans, m.Time)
		return nil
	case s.taken.has(slot):
	case m.Dst&eventqueue.LastEra > s.held:
		c = &s.added
	default:
		return nil
	}
	var blob []byte
	if len(s.blobs) > 0 && s.r.isLarge(m) {
		blob = s.blobs[m.Body.A]
	}
	if len(c.buf) == 0 {
		c.buf = c.near.begin(c.buf, s.r.track.at)
	}
	c.buf = appendPending(c.buf, &c.near, m, blob, s.queue.IsCancelled(m))
	if len(c.buf) < chunkSize {
		return nil
	}
	err := put(s.r.id, c.kind, c.buf)
	c.buf = c.buf[:0]
	return err
}

// writeEntities reserves a region, saves one or more batches of its entities, and releases it. It
// then writes the chunks that are full or, after the last batch, all that remain.
func (k *Capture) writeEntities(s *regionCapture, put Put) error {
	c := k.scheduler
	waited, ok := c.reserve(s.r.id)
	if !ok {
		return ErrOver
	}
	started := time.Now()
	more, err := s.saveBatch()
	// With expensive handlers, one batch per time slice would take hours. After a long wait,
	// continue to save for a quarter of the time waited.
	for more && err == nil && waited >= preemptAfter/2 && time.Since(started) < waited/4 {
		if k.backlog.isUrgent() {
			break
		}
		more, err = s.saveBatch()
	}
	k.pauses = append(k.pauses, time.Since(started))
	chunks := s.takeChunks(!more)
	s.info.Digest = s.r.track.sum + s.counts.removedDigest
	c.release(s.r.id)
	if !more {
		s.phase = restPhase
	}
	if err != nil {
		return err
	}
	return s.writeChunks(chunks, put)
}

// takeChunks exchanges the written chunks for those to write. The region must be reserved.
func (s *regionCapture) takeChunks(last bool) [][]byte {
	t := &s.r.track
	t.spare = append(t.spare, s.written[:min(len(s.written), mostSpare-len(t.spare))]...)
	s.written = nil
	chunks := t.takeChunks(last)
	if last {
		t.spare = nil
	}
	return chunks
}

// writeChunks writes chunks of entities, and keeps a few of them in s.written.
func (s *regionCapture) writeChunks(chunks [][]byte, put Put) error {
	for i, data := range chunks {
		if err := put(s.r.id, ChunkEntities, data); err != nil {
			return err
		}
		if s.phase != restPhase && len(s.written) < mostSpare && cap(data) <= mostChunkRoom {
			s.written = append(s.written, data)
		}
		chunks[i] = nil
	}
	return nil
}

// thaw lets the region's queue reuse its frozen chunks.
func (k *Capture) thaw(s *regionCapture) {
	if _, ok := k.scheduler.reserve(s.r.id); ok {
		s.r.queue.Thaw()
		k.scheduler.release(s.r.id)
	}
}

// saveBatch saves one batch of entities, and turns a panic of the model's encoder into an error.
func (s *regionCapture) saveBatch() (more bool, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("a state in region %d could not be encoded: %v", s.r.id, v)
		}
	}()
	return s.r.saveDue(batchEntities, s.pass), nil
}

// writeRest writes the region's counts, remnants, pending publications and writes, and orphaned
// events.
func (s *regionCapture) writeRest(put Put) error {
	var err error
	buf := s.counts.append(nil)
	full := func() {
		if len(buf) >= chunkSize && err == nil {
			err, buf = put(s.r.id, ChunkRegion, buf), nil
		}
	}
	// Remnants come first: a reader needs an entity's visible state before its pending
	// publications.
	for i := range s.remnants {
		buf = s.remnants[i].append(buf)
		full()
	}
	for i := range s.waiting {
		buf = appendPublication(append(buf, savedWaiting), &s.waiting[i])
		full()
	}
	s.writes.eachPiece(func(piece *writes) {
		buf = piece.append(append(buf, savedWrites))
		full()
	})
	for _, t := range s.orphans {
		buf = le.AppendUint64(append(buf, savedOrphan), uint64(t))
		full()
	}
	if len(buf) > 0 && err == nil {
		err = put(s.r.id, ChunkRegion, buf)
	}
	return err
}

// reserve waits until no worker runs region i, then reserves the region until release. It returns
// the time waited. It fails if the run was stopped in the middle of a cut, which then never ends.
func (c *scheduler) reserve(i int) (waited time.Duration, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.capture.wanted[i] = true
	c.capture.wants++
	c.rounds.preempted.Store(true)
	started := time.Now()
	for c.ready.busy[i] || (c.capture.blocked && !c.over) {
		c.sleep()
		waited = time.Since(started)
	}
	c.capture.wanted[i] = false
	c.capture.wants--
	if c.capture.blocked {
		return waited, false
	}
	c.ready.busy[i] = true
	c.capture.reserved++
	return waited, true
}

func (c *scheduler) release(i int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ready.busy[i] = false
	c.capture.reserved--
	c.changed()
}

// Keep ends a checkpoint that was committed.
func (k *Capture) Keep() { k.end((*tracker).keep) }

// Abandon ends a checkpoint that was not committed. The next checkpoint includes its changes.
func (k *Capture) Abandon() { k.end((*tracker).abandon) }

func (k *Capture) end(how func(*tracker)) {
	c := k.scheduler
	for _, s := range k.regions {
		if _, ok := c.reserve(s.r.id); !ok {
			break
		}
		if !k.ended {
			how(&s.r.track)
			s.r.queue.Thaw()
		}
		c.release(s.r.id)
	}
	k.ended = true
	c.mu.Lock()
	c.capture.active = nil
	c.changed() // workers may be waiting for the writer
	c.mu.Unlock()
}
