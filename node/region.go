package node

import (
	"fmt"
	"math/bits"
	"sync/atomic"

	"github.com/simnode/simnode/sim"
)

// region is a cell of space with its own entities, event queue and view of the world: a logical
// process. One worker at a time runs it; everything in it is that worker's until it reports.
type region struct {
	_     apart
	id    int
	world *world
	queue *queue
	ents  table
	kinds []regionKind
	ctx   *sim.Context
	// byID is up to which id entities can be sent to without a check, in the slot that the id tells.
	byID uint64

	// The event being handled: its message, slot, entity.
	msg  *sim.Message
	slot uint32
	self *entity
	// observed counts the observations of the event being handled.
	observed uint32
	// pause is the count of events at which the region should report. Any goroutine may lower it.
	pause atomic.Uint64

	// out holds what is sent to each other region since the last report; see outTo.
	out []*outbox
	// pieces hold what was sealed for each other member, births and deaths the spawned entities that
	// other members have not been told of; unused in a run of one process.
	pieces []*piece
	births []birth
	deaths []sim.EntityID
	// view is what the region sees of published entities, and what its own published; nil without a space.
	view *view

	// watchful says that every event is watched: it is traced, or may have a large payload, for which digested stands.
	watchful bool
	digested sim.Body
	blobs    blobs
	obs      *obsBatch

	// events handled, dropped (for entities that are gone), and the wall time spent, for the report.
	events, dropped uint64
	busy            int64
	load            load
	// gone folds the digests of the entities that were removed.
	gone uint64
	// now is the time of the last event handled.
	now sim.Time
	// warmed keeps the compiler from dropping the reads of warm.
	warmed uint32
	// chained counts the events without delay that were sent at time chainedAt, with lookahead 0.
	chained   uint64
	chainedAt sim.Time
	// changed are the slots whose entity changed since the last checkpoint; empty if none are taken. Of an entity that
	// did not, pending events can only have come, which their era tells. due are those that the capture under way has
	// yet to save as they were at its time; nil without one. track is what else is to be known for checkpoints.
	changed, due slotSet
	track        *tracker
	// flipped is the time of the last checkpoint, at least 1; 0 before the first, which writes everything. Only the first
	// event that an entity handles from then on has to touch it.
	flipped sim.Time
	// stopAsked says that an entity wants the run to end.
	stopAsked bool
	warnings  warnings
	// failure is set when a handler broke the contract.
	failure *Failure

	// published for progress, read by others at any time.
	shownEvents atomic.Uint64
	_           apart
}

// apart keeps what one worker writes all the time off the cache lines that another one uses.
type apart [128]byte

type regionKind struct {
	handlers []sim.Handler
	start    sim.Handler
	store    *sim.Store
}

// handler returns what handles a type of event, or nil.
func (k *regionKind) handler(event uint16) sim.Handler {
	switch {
	case int(event) < len(k.handlers):
		return k.handlers[event]
	case event == sim.StartEvent:
		return k.start
	}
	return nil
}

// outbox collects what goes to one other region: events, with their large payloads, and publications.
type outbox struct {
	_     apart
	msgs  []sim.Message
	blobs [][]byte
	pubs  []publication
	least sim.Time
	// away holds events for a region of another member instead, encoded, sent how many.
	away []byte
	sent int
	_    apart
}

func newOutbox() *outbox { return &outbox{least: sim.Never} }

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
	r.queue.push(m)
}

// takeIn takes in what other regions sent, and empties the batches.
func (r *region) takeIn(in []*outbox) {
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
			r.view.hear(&o.pubs[i])
		}
		o.reset()
	}
}

func newRegion(w *world, id int) *region {
	r := &region{id: id, world: w, queue: newQueue(w.widest()), out: make([]*outbox, w.regions)}
	r.ctx = sim.NewContext(r)
	if w.regions == 1 && !w.localSends {
		r.byID = uint64(w.dense)
	}
	r.watchful = w.trace || w.large
	r.queue.warm = r.warm
	r.queue.dropped = func(m *sim.Message) { r.freeBlob(m) }
	for _, k := range w.prog.Kinds {
		r.kinds = append(r.kinds, regionKind{k.Handlers, k.Start, nil})
	}
	r.obs = new(obsBatch)
	r.load = newLoad(w.bins, w.prog.End)
	return r
}

// run handles events strictly below bound in order, up to the end of the day in which the budget of
// events is used up; where a day goes on and on, as at an instant with very many events, only up to
// the pause.
func (r *region) run(bound sim.Time, budget uint64) {
	first := r.events
	defer r.explain()
	for r.events-first < budget && r.events < r.pause.Load() {
		end := min(bound, r.queue.dayEnd())
		r.handle(end)
		if end == bound || r.queue.peek() >= bound {
			break
		}
	}
	r.msg = nil
	r.shownEvents.Store(r.events)
}

// warmFrom is from how many entities on their headers and states outgrow a second-level cache of 1 MiB by enough to pay for
// the instructions of warm.
const warmFrom = 20_000

// warm reads the headers and then the states of the receivers of events that are about to be handled, and where they are.
// Nothing depends on these reads, so the processor has many of them under way at once, where the
// events themselves would wait for one after the other. It returns for how many of the events it has done what is needed.
func (r *region) warm(refs []ref) (n int) {
	v := r.view
	placed := v != nil && v.scene.Large()
	if r.ents.used < warmFrom && !placed {
		return len(refs)
	}
	n = min(len(refs), warmBatch)
	if placed {
		n = min(n, warmBatch/4) // each such event takes much of the cache
	}
	slots := make([]uint32, 0, warmBatch)
	for _, ref := range refs[:n] {
		if slot := place(r.queue.open.at(ref.i).Dst).slot(); slot < r.ents.used {
			slots = append(slots, slot)
		}
	}
	sum := uint32(0)
	for _, slot := range slots {
		sum += r.ents.at(slot).state
	}
	for _, slot := range slots {
		if e := r.ents.at(slot); e.flags&flagLive != 0 {
			sum += uint32(*(*byte)(r.kinds[e.kind].store.At(e.state)))
		}
	}
	if placed {
		sum += v.warm(slots)
	}
	r.warmed = sum
	return max(1, n-2) // expectNear looks two ahead
}

// handle lets the receivers of the events below end handle them, up to the next pause. The usual event passes through
// without any call but that of its handler.
func (r *region) handle(end sim.Time) {
	for r.events < r.pause.Load() {
		var m *sim.Message
		if q := r.queue; q.next < q.clear && q.refs[q.next].t < end {
			m = q.takeNext()
		} else if m = q.pop(end); m == nil {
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
		if e.last < r.flipped || m.Time >= r.load.next || r.watchful {
			body = r.watch()
			m, e = r.msg, r.self
		}
		if m.Time != e.last {
			if m.Time < e.last {
				panic(pastEvent(e, m))
			}
			e.last, e.zero = m.Time, 0
		}
		r.events++
		e.digest = chain(e.digest, mixHead(m, body)^mixRest(body))
		r.ctx.Begin(m.Time, e.id, &e.rng, m)
		k := &r.kinds[e.kind]
		handler := k.handler(m.Event())
		if handler == nil {
			panic(&sim.Breach{Reason: "kind " + r.world.prog.Kinds[e.kind].Name + " has no handler for this event"})
		}
		handler(r.ctx, k.store.At(e.state), m)
		if r.self.flags&flagRemoving != 0 {
			r.remove(r.slot, r.self)
		}
		if r.blobs.used > 0 {
			r.freeBlob(r.msg)
		}
	}
}

// watch does for the event about to be handled what only some need, and returns its payload as the digest takes it.
func (r *region) watch() *sim.Body {
	m := r.msg
	if r.self.last < r.flipped {
		r.touch(r.slot)
	}
	if m.Time >= r.load.next {
		r.load.open(m.Time, r.events)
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

// drop counts an event whose receiver is gone.
func (r *region) drop(m *sim.Message) {
	r.dropped++
	r.freeBlob(m)
}

// mixHead, mixRest and chain add a handled event to an entity's running digest: key, type and payload by independent 64x64 to
// 128 bit products (as in wyhash), then one that chains. Each is small enough to be inlined.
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

// remove takes an entity out of the region for good.
func (r *region) remove(slot uint32, e *entity) {
	if r.view != nil {
		r.unpublish()
	}
	r.gone += r.entityDigest(e)
	r.kinds[e.kind].store.Free(e.state)
	r.world.dir.forget(e.id)
	if r.world.divided() && e.id >= 1<<60 {
		r.deaths = append(r.deaths, e.id)
	}
	r.ents.remove(slot)
}

// entityDigest covers the events that an entity handled, its final state, its random stream and its
// sequence. Digests of entities are summed, so that regions do not matter.
func (r *region) entityDigest(e *entity) uint64 {
	buf := e.rng.AppendState(r.world.scratch(r.id))
	buf = r.kinds[e.kind].store.Append(buf, e.state)
	h := sim.DigestBytes(e.digest^uint64(e.kind), buf)
	r.world.keepScratch(r.id, buf)
	return sim.Finish(sim.Digest(h, e.seq, 1), e.id)
}

// digest returns the sum over the region's entities, those gone included. A state whose AppendState
// panics is an error.
func (r *region) digest() (sum uint64, err error) {
	var last *entity
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("entity %d of kind %s: its state could not be encoded at the end of the run: %v",
				last.id, r.world.prog.Kinds[last.kind].Name, v)
		}
	}()
	sum = r.gone
	r.ents.each(func(_ uint32, e *entity) {
		last = e
		sum += r.entityDigest(e)
	})
	return sum, nil
}

// next returns the time of the next event.
func (r *region) next() sim.Time { return r.queue.peek() }
