package node

import (
	"cmp"
	"math/bits"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/base/lots"
	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
)

// A phase activates each of its entities by an event that is never queued. These events come last
// among those of the phase's time, so the events that an activation causes without delay run before
// the next one. A phase lasts one instant and no cut can split it, so it leaves nothing to save.

// stepping is a region's place in the phases of a model with steps.
type stepping struct {
	// phase is the index of the next or current phase, and at its time, or Never without steps.
	phase int
	at    sim.Time
	// isOpen is set once activations has been filled for the phase.
	isOpen bool
	// isSkipped is set if the open phase belongs to a skipped step, and so has no activations.
	isSkipped bool
	// activations lists the entities to activate: the key of the event, and the place of the
	// entity.
	activations []lots.Entry
	// listed is memory for the members of a phase.
	listed  []lots.Entry
	batches batches
	// done counts the activations that have run.
	done   int
	sorter *lots.Sorter
	// msg is the event of the current activation.
	msg sim.Message
	// isActivating is set during an activation and its follow-ups: the claims and answers that the
	// activation causes without delay. Follow-ups wait in followUps, the earliest last, which is
	// much faster than the queue.
	isActivating bool
	followUps    []sim.Message
	// followUp is the one that is being handled.
	followUp sim.Message
	// sums holds the patches of totals until the phase ends, in a run with several regions. They go
	// into a poll or into phaseSums. The context keeps adding to them over the time slices of a
	// phase, between which no entity moves.
	sums []sim.Patch
	// unfiled holds the latest births and deaths; see record.
	unfiled []entry
	// places is memory for prefetchActivations.
	places []*sim.Vec
}

// seek moves to the first phase at or after t.
func (s *stepping) seek(p *sim.Program, t sim.Time) {
	s.phase, s.at = p.Steps.NextPhase(t)
	s.isOpen = false
	if p.Steps.Activation == sim.InBatches {
		s.batches.seek(p, s.phase, s.at)
	}
}

// actingPhase returns the time of the first phase from t on that may affect other regions, or Never.
// The last phase of a model with totals only records them.
func (w *world) actingPhase(t sim.Time) sim.Time {
	steps := &w.prog.Steps
	if t == sim.Never {
		return t
	}
	phase, at := steps.NextPhase(t)
	switch {
	case w.declared.AddSums == nil || phase < len(steps.Phases)-1 || at == sim.Never:
		return at
	case phase == 0:
		return sim.Never
	}
	_, at = steps.NextPhase(at + 1)
	return at
}

// runSteps does the work of runEvents for a model with phases.
func (r *region) runSteps(bound sim.Time) {
	s := &r.steps
	defer r.file() // other regions may learn of a birth as soon as this one reports
	if r.inLockstep() {
		// What follows may start with applying millions of writes, which cannot be interrupted.
		// Report before that, so that the other regions can do the same meanwhile.
		bound = min(bound, r.next().Add(r.world.lookahead))
	}
	if r.world.trackedSwarms != nil {
		r.startSwarms(bound)
	}
	for {
		r.handle(min(bound, s.at.Add(1)))
		if s.at >= bound || r.events >= r.sliceEnd.Load() {
			return
		}
		if !s.isOpen {
			r.openPhase()
		}
		if r.activate(); s.done == len(s.activations) {
			r.closePhase()
		}
	}
}

// startSwarms handles the events of time 0, in which swarms create their agents. The call that
// handles the last of them observes the agents.
func (r *region) startSwarms(bound sim.Time) {
	if bound == 0 || r.steps.at == 0 || r.queue.Peek() > 0 {
		return
	}
	if r.handle(1); r.queue.Peek() > 0 {
		r.swarms.observeStart()
	}
}

// inLockstep reports whether the region's next work is a phase or follows writes, in a run with
// steps and several regions. The others are then likely to have work at the same time, and can go
// no further until all of it is done.
func (r *region) inLockstep() bool {
	return r.steps.at != sim.Never && r.world.regions > 1 && min(r.steps.at, r.tiles.due) <= r.next()
}

// openPhase lists the entities of the phase in the order of their activations.
func (r *region) openPhase() {
	s, p := &r.steps, r.world.prog
	phase := &p.Steps.Phases[s.phase]
	s.isOpen = true
	s.done = 0
	r.now = s.at
	s.msg = sim.Message{Time: s.at, Seq: uint64(phase.Event)}
	r.applyWrites(s.at + 1)
	r.ctx.Seal() // earlier patches are not in sums
	r.ctx.ExpectAnew()
	if r.world.export != nil {
		r.swarms.exportIfDue(s.phase, s.at)
	}
	if r.ents.byKind == nil {
		r.ents.indexKinds(len(r.kinds))
	}

	if s.isSkipped = r.world.skipsStep(s.at); s.isSkipped {
		s.activations = s.activations[:0]
		return
	}
	if p.Steps.Activation == sim.OneAfterAnother {
		s.activations = r.shuffled(phase.Kinds)
		return
	}
	if s.batches.kinds != 0 {
		s.activations = r.batch(phase.Kinds)
	} else {
		s.listed = r.members(phase.Kinds, s.listed)
		s.activations = s.listed
	}
	if r.world.stepwise {
		slices.SortFunc(s.activations, func(a, b lots.Entry) int { return cmp.Compare(a.Lot, b.Lot) })
	}
}

// shuffled is members in the order of the lots that the open phase draws, which replace the IDs.
func (r *region) shuffled(kinds sim.KindSet) []lots.Entry {
	s := &r.steps
	if s.sorter == nil {
		s.sorter = &lots.Sorter{Make: makeActivations}
	}
	list := r.members(kinds, s.listed)
	lots.DrawAll(r.world.prog.LotSeed(s.at), list)
	s.listed = s.sorter.Sort(list)
	return s.listed
}

// skipsStep reports whether the step that contains a time before the fence is skipped.
func (w *world) skipsStep(t sim.Time) bool {
	skips := w.declared.Stretch.Skips
	return skips != nil && skips(int64(t))
}

// closePhase moves on to the next phase, and passes on the sums of this one.
func (r *region) closePhase() {
	s := &r.steps
	if !s.isSkipped {
		r.swarms.observeStep(s.phase, s.at)
	}
	s.seek(r.world.prog, s.at+1)
	if r.world.pollsSums() {
		r.sealer.sums = append(r.sealer.sums, s.sums...)
	} else {
		r.shareSums(s.sums)
	}
	s.sums = s.sums[:0]
}

func makeActivations(n int) []lots.Entry { return hugepages.Resize([]lots.Entry(nil), n) }

// members returns the IDs and places of the region's entities of the given kinds, kind by kind in
// the order of slots. It reuses the memory of list.
func (r *region) members(kinds sim.KindSet, list []lots.Entry) []lots.Entry {
	t := &r.ents
	if n := t.len(); n > cap(list) {
		list = makeActivations(n + n/4)
	}
	list, n := list[:cap(list)], 0
	for ; kinds != 0; kinds &= kinds - 1 {
		for w, set := range t.byKind[bits.TrailingZeros64(uint64(kinds))] {
			if set != 0 {
				n += listSlots(list[n:], (*[64]entity)(unsafe.Pointer(t.at(uint32(w<<6)))), uint64(w<<6), set)
			}
		}
	}
	return list[:n]
}

// listSlots does the work of members for a set of the 64 slots from first on, and returns its size.
// It is a function of its own so that its variables stay in registers.
//
//go:noinline
func listSlots(list []lots.Entry, headers *[64]entity, first, set uint64) (n int) {
	for ; set != 0; set &= set - 1 {
		i := uint64(bits.TrailingZeros64(set)) % 64
		list[n] = lots.Entry{Lot: uint64(headers[i].id), Value: uint64(headers[i].gen)<<slotBits | (first + i)}
		n++
	}
	return n
}

// activate runs activations until the phase or the time slice ends.
func (r *region) activate() {
	s := &r.steps
	s.isActivating = true
	large := len(s.activations) >= prefetchActivationsFrom || r.ents.used >= prefetchFrom || (r.view != nil && r.view.scene.Large())
	medium := r.world.hasGrid && r.ents.used >= prefetchPlacesFrom
	for s.done < len(s.activations) && r.events < r.sliceEnd.Load() {
		if large && uint(s.done)%activationBatch == 0 {
			r.prefetchActivations()
		} else if medium && uint(s.done)%activationBatch == 0 {
			r.prefetchPlaces()
		}
		activation := s.activations[s.done]
		s.done++
		slot := place(activation.Value).slot()
		e := r.ents.at(slot)
		if e.gen != place(activation.Value).gen() {
			continue // removed earlier in the phase
		}
		m := &s.msg
		m.Key, m.Dst = sim.PhaseKey(0)|activation.Lot, activation.Value
		queued := r.queue.Len()
		r.deliver(m, slot, e, mixHead(m, &m.Body))
		if len(s.followUps) > 0 || r.queue.Len() != queued {
			r.finishActivation(queued)
		}
	}
	r.probe.AwaitReader()
	s.isActivating = false
}

// deliver runs the handler of an activation or a follow-up. hash is its contribution to the digest.
func (r *region) deliver(m *sim.Message, slot uint32, e *entity, hash uint64) {
	r.slot = slot
	r.observed = 0
	r.msg = m
	r.self = e
	if e.last < r.track.checkpointedAt || m.Time >= r.load.next || r.world.trace || r.costs.on {
		r.slowPath()
		m, e = r.msg, r.self
	}
	if m.Time != e.last {
		e.last, e.zeroDelays = m.Time, 0
	}
	r.depth = e.zeroDelays
	r.events++
	e.digest = chain(e.digest, hash)
	c, k := r.ctx, &r.kinds[e.kind]
	state := k.store.At(e.state)
	if c.Begin(m.Time, e.id, &e.rng, m); k.leave != nil {
		c.Occupies(e.kind, state, &r.view.places[r.slot])
	}
	k.handlers[m.Event()](c, state, m)
	if r.self.flags&flagRemoving != 0 {
		r.remove(r.slot, r.self)
	}
}

// finishActivation handles the events that an activation has caused without delay. queued is the
// length of the queue before the activation.
func (r *region) finishActivation(queued int) {
	s := &r.steps
	for len(s.followUps) > 0 && r.queue.Len() == queued && r.events < r.sliceEnd.Load() {
		m, last := &s.followUp, len(s.followUps)-1
		*m, s.followUps = s.followUps[last], s.followUps[:last]
		slot := place(m.Dst).slot()
		if e := r.ents.at(slot); e.gen == place(m.Dst).gen() {
			r.deliver(m, slot, e, mixHead(m, &m.Body)^mixRest(&m.Body))
		} else {
			r.dropped++
		}
	}
	// Only the queue can order the rest among other events, or keep it until the next time slice.
	for i := range s.followUps {
		r.queue.Push(&s.followUps[i])
	}
	s.followUps = s.followUps[:0]
	if r.queue.Len() != queued && r.queue.HoldsAt(s.at) {
		s.isActivating = false
		r.handle(s.at + 1)
		s.isActivating = true
	}
}

// maxFollowUps bounds the cost of keeping the follow-ups in order.
const maxFollowUps = 8

// addFollowUp makes room for a follow-up, and returns it for the caller to complete.
func (s *stepping) addFollowUp(key, seq uint64) *sim.Message {
	i := len(s.followUps)
	s.followUps = slices.Grow(s.followUps, 1)[:i+1]
	list := s.followUps
	for ; i > 0 && (list[i-1].Key < key || (list[i-1].Key == key && list[i-1].Seq < seq)); i-- {
		list[i] = list[i-1]
	}
	list[i].Key, list[i].Seq = key, seq
	return &list[i]
}

const (
	// activationBatch is the number of activations for which prefetchActivations loads data at
	// once.
	activationBatch = 1 << 3
	// prefetchActivationsFrom is the number of activations from which prefetchActivations pays. It
	// is lower than prefetchFrom because an activation has more data than an event, and costs less.
	prefetchActivationsFrom = 4000
	// prefetchPlacesFrom is the number of entities from which the cheaper prefetchPlaces pays.
	prefetchPlacesFrom = 2000
)

// prefetchPlaces prefetches the headers and places for the next batch, in a model with a grid.
func (r *region) prefetchPlaces() {
	s := &r.steps
	if s.done+2*activationBatch > len(s.activations) {
		return
	}
	places := uintptr(unsafe.Pointer(unsafe.SliceData(r.view.places)))
	var lines [2 * activationBatch]uintptr
	for i, activation := range (*[activationBatch]lots.Entry)(s.activations[s.done+activationBatch:]) {
		slot := place(activation.Value).slot()
		lines[i] = uintptr(unsafe.Pointer(r.ents.at(slot)))
		lines[activationBatch+i] = places + uintptr(slot)*unsafe.Sizeof(sim.Vec{}) + 8
	}
	prefetch.Lines(lines[:])
}

// prefetchActivations prefetches the headers and places for the batch after the next. For the next
// batch, whose headers and places are in the cache, it prefetches what they point to.
func (r *region) prefetchActivations() {
	s, v := &r.steps, r.view
	if s.done+3*activationBatch > len(s.activations) {
		return
	}
	activations := (*[2 * activationBatch]lots.Entry)(s.activations[s.done+activationBatch:])
	var places uintptr
	if v != nil {
		places = uintptr(unsafe.Pointer(unsafe.SliceData(v.places)))
	}
	var lines [3 * activationBatch]uintptr
	for i := range activationBatch {
		slot := place(activations[activationBatch+i].Value).slot()
		lines[i] = uintptr(unsafe.Pointer(r.ents.at(slot)))
		lines[activationBatch+i] = places + uintptr(slot)*unsafe.Sizeof(sim.Vec{}) + 8
		if e := r.ents.at(place(activations[i].Value).slot()); e.flags&flagLive != 0 {
			lines[2*activationBatch+i] = uintptr(r.kinds[e.kind].store.At(e.state))
		}
	}
	prefetch.Lines(lines[:])
	if r.world.hasGrid && r.ents.used >= prefetchFrom {
		r.prefetchCells(activations[:activationBatch])
	}
	if v != nil && v.scene.Large() {
		r.prefetchPublications(s.activations[s.done:][:activationBatch], activations[:activationBatch])
	}
}

func (r *region) prefetchCells(activations []lots.Entry) {
	places := r.steps.places[:0]
	for _, activation := range activations {
		slot := place(activation.Value).slot()
		if e := r.ents.at(slot); e.flags&flagLive != 0 && r.kinds[e.kind].leave != nil {
			places = append(places, &r.view.places[slot])
		}
	}
	r.steps.places = places
	r.ctx.Expect(places)
}

// prefetchPublications prefetches the scene's records of the entities in the next batch. For the
// current batch, whose records are in the cache, it prefetches what a new publication changes.
func (r *region) prefetchPublications(current, next []lots.Entry) {
	v := r.view
	for i := range current {
		if slot := place(next[i].Value).slot(); v.published(slot) {
			v.scene.Expect(v.own(slot).handle)
		}
		slot := place(current[i].Value).slot()
		if int(slot) < len(v.leads) {
			prefetch.Value(&v.leads[slot])
		}
		if r.world.lookahead == 0 && v.published(slot) {
			v.scene.ExpectShow(v.own(slot).handle)
		}
	}
}

// upcoming returns the activation after the next, or nil.
func (s *stepping) upcoming() *lots.Entry {
	if s.done+1 >= len(s.activations) {
		return nil
	}
	return &s.activations[s.done+1]
}
