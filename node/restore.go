package node

import (
	"fmt"
	"runtime"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// A restore reads the chunks of each region of a checkpoint. It assigns every entity, with its
// pending events, to the region that contains it in this run's map, whether local or remote. The
// numbers of regions and members that wrote the checkpoint do not matter.

// restorer loads a checkpoint into a world.
type restorer struct {
	checkpointReading
	w *world
	// added is empty unless the model was edited.
	added additions
	// whole is the result of setUp, or nil.
	whole *sim.Program
	// out collects the records for each other member. It is nil in a single process.
	out [][]byte
	// seenPublications deduplicates the publications of removed entities, which several regions may
	// have saved.
	seenPublications map[publicationID]bool
	// full holds the pieces that have been taken from out and are ready to be sent.
	full []restorePiece
}

type restorePiece struct {
	to   int
	data []byte
	last bool
}

type publicationID struct {
	id  sim.EntityID
	seq uint64
}

// Types of the records that a restore sends to other members.
const (
	restoreEntity      byte = iota + 1 // region, a saved entity
	restoreEvent                       // an event whose Dst is an entity ID
	restorePlace                       // the ID and region of an entity that a third member owns
	restorePublication                 // a publication that is not visible yet
	restoreRemnant                     // a remnant, encoded as in a chunk
	restoreWrites                      // pending writes to one tile
	restoreWatcher                     // where a watcher is
)

// fullPiece is the size in bytes at which the records for a member are sent.
const fullPiece = 256 << 10

// prepareRestore prepares empty regions for a restore to fill. It reserves the slots that follow
// from scenario entities' IDs, and marks every scenario entity as removed until it is restored.
func (w *world) prepareRestore() {
	w.setUpAgain = wholeSetUp(w.prog)
	for _, r := range w.local() {
		for k := range r.kinds {
			r.kinds[k].store = w.newStore(k)
		}
		for range w.fixed(r.id) {
			r.ents.add()
		}
		if w.space != nil {
			r.view.places = make([]sim.Vec, r.ents.used)
		}
	}
	dead := makePlace(w.local()[0].id, maxSlots, 1)
	for i := range w.scenarioEntities {
		w.dir.set(sim.EntityID(i+1), dead)
	}
}

// fixed returns the number of leading slots of a region that are reserved for scenario entities by
// ID.
func (w *world) fixed(region int) uint64 {
	switch {
	case len(w.dir.starts) > 0:
		return w.dir.starts[region+1] - w.dir.starts[region]
	case w.regions == 1:
		return uint64(w.scenarioEntities)
	}
	return 0
}

// fixedSlot returns the slot that is reserved for an entity, if there is one.
func (w *world) fixedSlot(id sim.EntityID) (slot uint32, ok bool) {
	i := uint64(id) - 1
	switch {
	case i >= uint64(w.scenarioEntities):
		return 0, false
	case len(w.dir.starts) > 0:
		return w.dir.computed(i).slot(), true
	}
	return uint32(i), w.regions == 1
}

// finishRestore frees the reserved slots of removed entities, and sets the regions' clocks to just
// before at.
func (w *world) finishRestore(at sim.Time) {
	for _, r := range w.local() {
		for slot := range uint32(w.fixed(r.id)) {
			if r.ents.at(slot).flags&flagLive == 0 {
				r.ents.remove(slot)
			}
		}
		r.now = max(at-1, 0)
		r.steps.seek(w.prog, at)
		r.inputs.seek(w.prog.Journal, at)
	}
	w.endHandover()
	w.linkTiles()
	w.unshared = true
	w.setUpAgain = nil
}

func newRestorer(w *world, at sim.Time) *restorer {
	x := &restorer{
		checkpointReading: checkpointReading{w.prog, w.description, at},
		w:                 w,
		seenPublications:  map[publicationID]bool{},
	}
	if w.hasOtherMembers() {
		x.out = make([][]byte, w.members.n)
	}
	return x
}

// home returns the region that should own a saved entity.
func (x *restorer) home(s *saved) int {
	w := x.w
	switch {
	case w.regions == 1:
		return 0
	case w.space != nil && s.flags&savedPublished != 0:
		return w.placement.RegionAt(s.id, s.kind, w.space.Position(s.motion, x.at))
	case w.space != nil:
		return w.placement.RegionAt(s.id, s.kind, s.pos)
	}
	return w.placement.RegionAt(s.id, s.kind, w.placement.OnLine(s.id))
}

// finish turns the remaining records for each other member into its last piece.
func (x *restorer) finish() {
	for m, data := range x.out {
		if m != x.w.members.me {
			x.full = append(x.full, restorePiece{m, data, true})
		}
	}
}

// pieces removes and returns the pieces that are ready to be sent.
func (x *restorer) pieces() []restorePiece {
	full := x.full
	x.full = nil
	return full
}

// event queues a pending event for a local receiver, or encodes it for the receiver's member.
func (x *restorer) event(d *reader, m *sim.Message, blob []byte, cancelled bool) {
	if x.holdsBack(m, blob, cancelled) {
		return
	}
	region := x.w.dir.find(sim.EntityID(m.Dst)).region()
	if x.w.isLocal(region) {
		x.w.takeEvent(d, m, blob, cancelled)
		return
	}
	owner := x.w.members.owner[region]
	x.setOutput(owner, appendMessage(append(x.out[owner], restoreEvent), m, blob, cancelled))
}

// setOutput sets x.out[to] to data or, if data has reached fullPiece bytes, moves it to x.full.
func (x *restorer) setOutput(to int, data []byte) {
	if len(data) >= fullPiece {
		x.full = append(x.full, restorePiece{to, data, false})
		data = make([]byte, 0, fullPiece+fullPiece/32) // growing would leave four times as much garbage
	}
	x.out[to] = data
}

// entity adds a saved entity to its region if that is local, and otherwise encodes it for the
// region's member. For each remaining member it encodes only the entity's ID and region.
func (x *restorer) entity(d *reader, s *saved) {
	w := x.w
	x.beginRescheduling(s)
	x.tellMargins(s)
	to := x.home(s)
	if w.isLocal(to) {
		w.takeEntity(d, s, to, x.at)
	} else if err := w.checkSent(s.id, s.kind, s.state); err != nil {
		d.Fail(err)
		return
	} else {
		w.dir.set(s.id, makePlace(to, 0, 0))
	}
	for m := range x.out {
		switch {
		case m == w.members.me:
		case m == w.members.owner[to]:
			x.setOutput(m, s.append(le.AppendUint16(append(x.out[m], restoreEntity), uint16(to)), new(deltaBase)))
		default:
			x.setOutput(m, le.AppendUint16(le.AppendUint64(append(x.out[m], restorePlace), uint64(s.id)), uint16(to)))
		}
	}
}

// takeEntity adds a saved entity to the local region to.
func (w *world) takeEntity(d *reader, s *saved, to int, at sim.Time) {
	r := w.rs[to]
	if old := w.dir.find(s.id); w.isHere(old, s.id) {
		d.fail("entity %d appears twice", s.id)
		return
	}
	s.setStream(w.prog.Seed)
	slot, fixed := w.fixedSlot(s.id)
	if !fixed {
		slot = r.admit(s.id, s.kind, s.pos)
	} else if r.view != nil {
		r.view.place(slot, s.pos)
	}
	e := r.ents.at(slot)
	gen := e.gen
	*e = s.header
	e.gen, e.flags = gen, flagLive
	var err error
	if e.state, err = r.loadState(s.kind, s.state); err != nil {
		d.fail("entity %d: %v", s.id, err)
		return
	}
	w.dir.set(s.id, makePlace(to, slot, gen))
	if s.flags&savedPublished == 0 {
		return
	}
	if r.view == nil {
		d.fail("entity %d has published, but the program has no space", s.id)
		return
	}
	var m marks
	if s.flags&savedHidden != 0 {
		m = hidden
	}
	r.view.addGhost(&ghost{id: s.id, visible: s.flags&savedVisible != 0, seen: s.seen}, at)
	r.view.adopt(slot, s.id, &s.motion, s.anchorAt, m)
	if w.regions > 1 {
		list := r.view.ghostLists.blank()
		list.add(to)
		r.view.ghostLists.set(slot, list)
	}
}

// manyRestored is the number of bytes of restored states from which those of setup are worth a
// collection.
const manyRestored = 16 << 20

// countRestored counts the bytes of a restored state. A large model collects the states that setup
// has made, or else it would hold both. Only now is their size known, with that of their slices.
func (w *world) countRestored(bytes int) {
	before := w.restoredBytes
	if w.restoredBytes += bytes; before < manyRestored && w.restoredBytes >= manyRestored {
		runtime.GC()
	}
}

// isHere reports whether at is a local place that holds the live entity id.
func (w *world) isHere(at place, id sim.EntityID) bool {
	if at == nowhere || at.region() >= w.regions || !w.isLocal(at.region()) {
		return false
	}
	r := w.rs[at.region()]
	return at.slot() < r.ents.used && r.ents.at(at.slot()).id == id && r.ents.at(at.slot()).flags&flagLive != 0
}

// takeEvent queues a pending event, whose Dst is the ID of a local entity.
func (w *world) takeEvent(d *reader, m *sim.Message, blob []byte, cancelled bool) {
	at := w.dir.find(sim.EntityID(m.Dst))
	if !w.isHere(at, sim.EntityID(m.Dst)) {
		d.fail("event at %v for entity %d, which does not exist", m.Time, m.Dst)
		return
	}
	w.rs[at.region()].queueDecoded(d, m, at, blob, cancelled)
}

// orphan queues an event without a receiver, so that it is counted as dropped at its time.
func (x *restorer) orphan(t sim.Time) {
	r := x.w.local()[0]
	r.queue.Push(&sim.Message{Time: t, Seq: sim.StartEvent, Dst: uint64(makePlace(r.id, maxSlots, 1))})
}

// rest applies one record of a ChunkRegion.
func (x *restorer) rest(d *reader, kind byte) {
	w := x.w
	switch kind {
	case savedCounts:
		c := d.counts()
		if d.Err() == nil {
			w.past.add(c)
		}
	case savedFirstStop:
		w.past.firstStop.Add(lbts.FirstStop(d.time()))
	case savedWarnings:
		list := d.warnings()
		if d.Err() == nil {
			w.past.warnings.add(&list)
		}
	case savedWaiting:
		p := d.publication(kindsOf(w.prog))
		if d.Err() == nil {
			x.routePublication(&p)
		}
	case savedRemnant:
		m := d.remnant(kindsOf(w.prog))
		if d.Err() == nil {
			w.takeRemnant(&m, x.at)
			for to := range x.out {
				if to != w.members.me {
					x.setOutput(to, m.append(append(x.out[to], restoreRemnant)))
				}
			}
		}
	case savedWrites:
		if away, to := w.restoreWrites(d); away != nil {
			x.setOutput(to, away.append(append(x.out[to], restoreWrites)))
		}
	case savedOrphan:
		t := d.time()
		if d.Err() == nil {
			x.orphan(t)
		}
	default:
		d.fail("record of kind %d", kind)
	}
}

// routePublication passes a pending publication to the region that owns the entity or, if the
// entity was removed, to all regions.
func (x *restorer) routePublication(p *publication) {
	w := x.w
	at := w.dir.find(p.id)
	for to := range x.out {
		if to != w.members.me && (!w.known(p.id) || w.members.owner[at.region()] == to) {
			x.setOutput(to, appendPublication(append(x.out[to], restorePublication), p))
		}
	}
	w.takePublication(x.seenPublications, p)
}

// known reports whether a live entity with this ID has been restored so far, on any member.
func (w *world) known(id sim.EntityID) bool {
	at := w.dir.find(id)
	return at != nowhere && at.slot() != maxSlots
}

// takePublication queues a pending publication in its owner's region if that is local. The
// publication of a removed entity is queued once in every local region.
func (w *world) takePublication(heard map[publicationID]bool, p *publication) {
	at := w.dir.find(p.id)
	if w.known(p.id) {
		if w.isHere(at, p.id) && w.rs[at.region()].view != nil {
			w.rs[at.region()].view.receive(p)
		}
		return
	}
	if heard[publicationID{p.id, p.seq}] {
		return
	}
	heard[publicationID{p.id, p.seq}] = true
	for _, r := range w.local() {
		if r.view != nil {
			r.view.receive(p)
		}
	}
}

// takeRemnant adds a ghost of a removed entity to every local region. In regions too far away to
// query it, the ghost costs only a little time until it disappears.
func (w *world) takeRemnant(m *remnant, at sim.Time) {
	for _, r := range w.local() {
		if r.view != nil && r.view.scene.Find(m.id) == 0 {
			r.view.addGhost(&ghost{id: m.id, visible: m.visible, seen: m.seen}, at)
		}
	}
}

// applyRestorePiece applies the records that another member's restore produced for this one.
func (w *world) applyRestorePiece(heard map[publicationID]bool, from int, data []byte, at sim.Time) error {
	d := newReader(data)
	for d.Len() > 0 {
		w.applyRestoreRecord(d, heard, at)
	}
	if err := d.done(); err != nil {
		return fmt.Errorf("member %d restores the checkpoint at %v: %w", from, at, err)
	}
	return nil
}

func (w *world) applyRestoreRecord(d *reader, heard map[publicationID]bool, at sim.Time) {
	kinds := kindsOf(w.prog)
	switch kind := d.Uint8(); kind {
	case restoreEntity:
		to := d.region(w.regions)
		s := d.saved(new(deltaBase), kinds)
		switch {
		case d.Err() != nil:
		case !w.isLocal(to) || s.flags&savedLive == 0:
			d.fail("entity %d for region %d", s.id, to)
		default:
			w.takeEntity(d, &s, to, at)
		}
	case restoreEvent:
		var m sim.Message
		blob, cancelled := d.message(&m)
		if d.Err() == nil {
			w.takeEvent(d, &m, blob, cancelled)
		}
	case restorePlace:
		id, to := sim.EntityID(d.Uint64()), d.region(w.regions)
		if d.Err() == nil && !w.isLocal(to) {
			w.dir.set(id, makePlace(to, 0, 0))
		}
	case restoreWatcher:
		w.readWatcher(d)
	case restorePublication:
		p := d.publication(kinds)
		if d.Err() == nil {
			w.takePublication(heard, &p)
		}
	case restoreWrites:
		if away, _ := w.restoreWrites(d); away != nil {
			d.fail("writes to a tile of another member")
		}
	case restoreRemnant:
		if d.Uint8() != savedRemnant {
			d.fail("a remnant without its mark")
		}
		m := d.remnant(kinds)
		if d.Err() == nil {
			w.takeRemnant(&m, at)
		}
	default:
		d.fail("record of kind %d", kind)
	}
}
