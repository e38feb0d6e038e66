package node

import (
	"fmt"
	"math/bits"
	"sync/atomic"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/internal/recovery/stuck"
	"github.com/simnode/simnode/node/internal/eventqueue"
	"github.com/simnode/simnode/sim"
)

// region is a logical process: a part of the space with its own entities, event queue and view. One
// worker runs it at a time, and has exclusive access to it until it reports.
type region struct {
	_     padding
	id    int
	world *world
	queue *eventqueue.Queue
	ents  table
	kinds []regionKind
	ctx   *sim.Context
	// byID is the number of IDs from firstID on for which Send may skip the directory and use slot
	// ID - firstID. It is 0 if entities can migrate or sends must be checked for range.
	byID    uint64
	firstID sim.EntityID

	// msg, slot and self are the event being handled, and the slot and header of its receiver.
	msg  *sim.Message
	slot uint32
	self *entity
	// observed counts the observations of the event being handled.
	observed uint32
	// sliceEnd is the event count at which the time slice ends. Any goroutine may lower it.
	sliceEnd atomic.Uint64

	// out holds, by receiving region, what was sent since the last report. See outTo.
	out []*outbox
	// receivers lists, in order, the regions that have an outbox. A report ends those of local regions.
	receivers []int
	// spareOut holds empty outboxes.
	spareOut []*outbox
	// arrivals is empty except during a cut.
	arrivals transit
	// pieces holds the encoded output for each other member. It is unused in a single process.
	pieces []*piece
	// sealed lists the members whose piece is not empty.
	sealed []int
	// births and deaths list the spawns, and the removals of spawned entities, that have not been
	// sent to the other members yet.
	births []birth
	deaths []sim.EntityID
	// view holds the publications that the region can see and those of its own entities. It is nil
	// without a space.
	view   *view
	steps  stepping
	tiles  tiles
	inputs inputCursor

	// needsSlowPath is set if every event needs slowPath, because it is traced or speculative, may
	// have a large payload, or may follow a write to a tile.
	needsSlowPath bool
	// speculating is nil unless the region has run beyond its bound, and has not settled yet.
	speculating *speculator
	// digested holds the hash of the current event's large payload, and replaces the event's body
	// in the digest.
	digested sim.Body
	blobs    blobs
	obs      *obsBatch

	// events counts the events handled, and dropped those discarded because their receiver was
	// removed. Only the sum of dropped over all regions has a meaning; see queueInputs.
	events, dropped uint64
	// busy is the wall time spent running the region, in nanoseconds.
	busy int64
	load load
	// removedDigest is the sum of the digests of removed entities.
	removedDigest uint64
	// now is the time of the last event handled.
	now      sim.Time
	pipeline pipeline
	// prefetchSum keeps the compiler from dropping the reads of prefetch.
	prefetchSum uint32
	// chained counts the zero-delay events sent at time chainedAt. It is used only with lookahead
	// 0.
	chained   uint64
	chainedAt sim.Time
	// changed holds the slots whose entity has changed since the last checkpoint; it is empty if
	// the run takes none. An unchanged entity can only have gained events, which their era
	// identifies. due holds the slots that the current capture has yet to save; it is nil without a
	// capture.
	changed, due slotSet
	// track holds the state for change tracking other than changed and due. It is nil if the run
	// takes no checkpoints.
	track *tracker
	// checkpointedAt is the time of the last checkpoint, but at least 1. Only an entity's first
	// event from that time on has to call touch. Before the first checkpoint it is 0, and no event
	// has to, since that checkpoint saves all entities.
	checkpointedAt sim.Time
	// stopAsked is set once an entity has called Stop.
	stopAsked bool
	warnings  warnings
	// failure is the region's earliest failure in event order, or nil.
	failure *Failure
	// roundCounter counts only if scheduler.countsRounds is set.
	roundCounter roundCounter
	// probe lets another goroutine name a handler that does not return; see heldEvent.
	probe stuck.Probe

	// progressEvents is a copy of events for progress reports. Any goroutine may read it.
	progressEvents atomic.Uint64
	_              padding
}

// padding keeps the data of different workers on separate cache lines.
type padding [128]byte

type regionKind struct {
	handlers []sim.Handler
	start    sim.Handler
	store    *sim.Store
	leave    func(*sim.Context)
	// sight is the kind's range in metres.
	sight float64
}

// handler returns the handler for an event type, or nil.
func (k *regionKind) handler(event uint16) sim.Handler {
	switch {
	case int(event) < len(k.handlers):
		return k.handlers[event]
	case event == sim.StartEvent:
		return k.start
	}
	return nil
}

// outbox collects the events, large payloads, publications and writes for one other region.
type outbox struct {
	_      padding
	msgs   []sim.Message
	blobs  [][]byte
	pubs   []publication
	writes writes
	least  sim.Time
	// away holds the encoded events instead of msgs if the region belongs to another member.
	away []byte
	// sent is the number of events in away.
	sent int
	_    padding
}

func newOutbox() *outbox { return &outbox{least: sim.Never} }

// isEmpty reports whether the outbox holds nothing for a local region.
func (o *outbox) isEmpty() bool { return len(o.msgs)+len(o.pubs)+o.writes.len() == 0 }

// add adds an event; blob is its payload if that is large.
func (o *outbox) add(m *sim.Message, blob []byte) {
	if blob != nil {
		m.Body.A = uint64(len(o.blobs))
		o.blobs = append(o.blobs, blob)
	}
	o.msgs = append(o.msgs, *m)
	if m.Time < o.least {
		o.least = m.Time
	}
}

// take queues an event that came from another region; blob is its payload if that is large.
func (r *region) take(m *sim.Message, blob []byte) {
	if blob != nil {
		m.Body.A = r.blobs.put(blob)
	}
	r.queue.Push(m)
}

// applyBatches applies batches from other regions, and resets them.
func (r *region) applyBatches(in []*outbox) {
	for _, o := range in {
		for i := range o.msgs {
			m := &o.msgs[i]
			var blob []byte
			if len(o.blobs) > 0 && r.isLarge(m) {
				blob = o.blobs[m.Body.A]
			}
			r.take(m, blob)
		}
		for i := range o.pubs {
			r.view.receive(&o.pubs[i])
		}
		r.tiles.receive(&o.writes)
		o.reset()
	}
}

func newRegion(w *world, id int, spare *region) *region {
	r := &region{id: id, world: w, out: make([]*outbox, w.regions)}
	if spare == nil {
		r.queue, r.obs = eventqueue.New(w.maxDayWidth()), new(obsBatch)
	} else {
		r.reuse(spare)
	}
	if w.places {
		r.obs.sieves = make([]places.Sieve, len(w.prog.Series))
	}
	r.ctx = sim.NewContext(r)
	switch starts := w.dir.starts; {
	case w.localSends:
	case w.regions == 1:
		r.firstID, r.byID = 1, uint64(w.scenarioEntities)
	case starts != nil:
		r.firstID, r.byID = sim.EntityID(starts[id]+1), starts[id+1]-starts[id]
	}
	r.tiles = tiles{
		states: r.ctx.Bind(w.prog, r), slots: make([]uint32, len(w.prog.Tiles)),
		copies: make([]*sim.Store, len(w.prog.Kinds)), byTime: map[sim.Time]*dueWrites{}, due: sim.Never,
	}
	r.steps.seek(w.prog, 0)
	r.inputs.seek(w.prog.Journal, 0)
	r.needsSlowPath = w.needsSlowPath()
	r.queue.FollowEvents(w.regions == 1)
	r.queue.Prefetch = r.prefetch
	r.queue.Dropped = r.discardCancelled
	for i, k := range w.prog.Kinds {
		r.kinds = append(r.kinds, regionKind{k.Handlers, k.Start, nil, k.Leave, w.prog.Range(uint16(i))})
	}
	r.load = newLoad(w.bins, w.prog.End)
	return r
}

func (w *world) needsSlowPath() bool { return w.trace || w.large || w.prog.DefersWrites() }

// run handles the events strictly before bound, in order. Once it has handled budget events, it
// stops at the end of the queue's current day. It stops earlier at r.sliceEnd, which limits days
// with very many events.
func (r *region) run(bound sim.Time, budget uint64) {
	defer r.recoverFailure()
	r.probe.Enter()
	defer r.probe.Leave()
	r.ctx.Seal() // the patches of the last time slice may have gone to other regions
	if r.inputs.at < bound {
		r.runWithInputs(bound, budget)
	} else {
		r.runEvents(bound, budget)
	}
	r.msg = nil
	r.progressEvents.Store(r.events)
}

// runEvents does the work of region.run up to a bound before which no input is left.
func (r *region) runEvents(bound sim.Time, budget uint64) {
	if r.steps.at == sim.Never {
		r.runDays(bound, budget)
	} else {
		r.runSteps(bound)
	}
}

// runDays does the work of runEvents for a model without phases.
func (r *region) runDays(bound sim.Time, budget uint64) {
	for first := r.events; r.events-first < budget && r.events < r.sliceEnd.Load(); {
		end := min(bound, r.queue.DayEnd())
		r.handle(end)
		if end == bound || r.queue.Peek() >= bound {
			break
		}
	}
}

// handle runs the handlers of the events before end, until r.sliceEnd is reached. For a typical
// event, all calls but the one to the handler are inlined.
func (r *region) handle(end sim.Time) {
	r.probe.AwaitReader() // the caller may have raised sliceEnd
	for r.events < r.sliceEnd.Load() {
		if r.pipeline.on {
			r.stepPipeline()
		}
		var m *sim.Message
		if q := r.queue; q.HasNext(end) {
			m = q.TakeNext()
		} else if m = q.Pop(end); m == nil {
			return
		}
		slot := place(m.Dst).slot()
		if slot >= r.ents.used {
			r.drop(m)
			continue
		}
		e := r.ents.at(slot)
		if e.gen != place(m.Dst).gen() {
			r.drop(m)
			continue
		}
		r.slot, r.observed, r.now = slot, 0, m.Time
		r.msg, r.self = m, e
		body := &m.Body
		if e.last < r.checkpointedAt || m.Time >= r.load.next || r.needsSlowPath {
			body = r.slowPath()
			m, e = r.msg, r.self
		}
		if m.Time != e.last {
			if m.Time < e.last {
				panic(pastEvent(e, m))
			}
			e.last, e.zeroDelays = m.Time, 0
		}
		r.events++
		e.digest = chain(e.digest, mixHead(m, body)^mixRest(body))
		r.ctx.Begin(m.Time, e.id, &e.rng, m)
		k := &r.kinds[e.kind]
		handler := k.handler(m.Event())
		if handler == nil {
			panic(&sim.Breach{Reason: "kind " + r.world.prog.Kinds[e.kind].Name + " has no handler for this event: set one with sim.Handle"})
		}
		handler(r.ctx, k.store.At(e.state), m)
		if r.self.flags&flagRemoving != 0 {
			r.remove(r.slot, r.self)
		}
		if r.blobs.used > 0 {
			r.freeBlob(r.msg)
		}
	}
	r.probe.AwaitReader()
}

// slowPath does the work that only some events need: change tracking, the undo log, load bins,
// writes to tiles, tracing and hashing a large payload. It returns the body to add to the digest.
func (r *region) slowPath() *sim.Body {
	m := r.msg
	if r.self.last < r.checkpointedAt {
		r.touch(r.slot)
	}
	if r.speculating != nil {
		r.speculating.logEvent()
	}
	if m.Time >= r.load.next {
		r.load.open(m.Time, r.events)
	}
	if m.Time >= r.tiles.due {
		r.applyWrites(m.Time + 1)
	}
	if r.world.trace {
		r.trace()
	}
	if r.blobs.used > 0 && r.isLarge(m) {
		r.digested.A = r.digestBlob(m)
		return &r.digested
	}
	return &m.Body
}

// drop discards and counts an event whose receiver was removed.
func (r *region) drop(m *sim.Message) {
	if r.dropped++; r.speculating != nil {
		r.speculating.logDiscard(*m, false)
	}
	r.freeBlob(m)
}

func (r *region) discardCancelled(m *sim.Message) {
	if r.speculating != nil {
		r.speculating.logDiscard(*m, true)
	}
	r.freeBlob(m)
}

// mixHead, mixRest and chain add a handled event to an entity's running digest. The first two mix
// the event's fields with independent 64×64 to 128-bit products, as in wyhash, and chain combines
// the result with the digest so far. Each is small enough to be inlined.
func mixHead(m *sim.Message, b *sim.Body) uint64 {
	return mum(uint64(m.Time)^0xa0761d6478bd642f, m.Key^0xe7037ed1a0b428db) ^ mum(m.Seq^0x8ebc6af09c88c6e3, b.A^0x589965cc75374cc3)
}

func mixRest(b *sim.Body) uint64 {
	if b.B|b.C|b.D == 0 {
		return 0
	}
	return mum(b.B^0x1d8e4e27c47d124f, b.C^0xeb44accab455d165) ^ b.D*0x9fb21c651e98df25
}

func chain(h, x uint64) uint64 {
	return mum(h^x^0x9e3779b97f4a7c15, x^0xd6e8feb86659fd93) + bits.RotateLeft64(h, 23)
}

func mum(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo
}

// entityDigest hashes the events that an entity handled, its final state, its random stream and its
// sequence number. Entity digests are summed, so that the partition does not matter.
func (r *region) entityDigest(e *entity) uint64 {
	store := r.kinds[e.kind].store
	h, ok := store.DigestShort(e.digest^uint64(e.kind), &e.rng, e.state)
	if !ok {
		buf := store.Append(e.rng.AppendState(r.world.scratch(r.id)), e.state)
		h = sim.DigestBytes(e.digest^uint64(e.kind), buf)
		r.world.keepScratch(r.id, buf)
	}
	return sim.Finish(sim.Digest(h, e.seq, 1), e.id)
}

// digest returns the sum of the digests of the region's entities, including removed ones. It
// returns an error if a state's AppendState panics.
func (r *region) digest() (sum uint64, err error) {
	var last *entity
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("entity %d of kind %s: its state could not be encoded at the end of the run: %v",
				last.id, r.world.prog.Kinds[last.kind].Name, v)
		}
	}()
	sum = r.removedDigest
	r.ents.each(func(_ uint32, e *entity) {
		last = e
		sum += r.entityDigest(e)
	})
	return sum, nil
}

// next returns the time of the next event, phase or input, or the fence.
func (r *region) next() sim.Time { return min(r.nextEvent(), r.inputs.at) }

// nextEvent returns the time of the next event or phase.
func (r *region) nextEvent() sim.Time { return min(r.queue.Peek(), r.steps.at) }
