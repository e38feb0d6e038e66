package node

import (
	"context"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/sim"
)

// populate adds the scenario's entities and initial events to the local regions. It stops early if
// ctx is done.
func (w *world) populate(ctx context.Context, owner []uint16) error {
	moved := w.makeStores(owner)
	if err := w.copyInitialTiles(); err != nil {
		return err
	}
	own, err := w.takeLocalEntities(owner)
	if err != nil {
		return err
	}
	w.reservePlaces(owner)
	local := w.local()
	groups := max(min(w.team.Size(), len(local)), 1)
	groupOf := make([]int, w.regions)
	for k, r := range local {
		groupOf[r.id] = k * groups / len(local)
	}
	w.team.Each(groups, func(group int) { w.populateGroup(ctx, group, groupOf, owner, own, moved) })
	if err := ctx.Err(); err != nil {
		return err
	}
	w.queueInitialEvents()
	w.linkTiles()
	return nil
}

// populateGroup adds the entities of one group of regions. Each group scans the whole owner slice,
// since a separate list for each group would take more memory.
func (w *world) populateGroup(ctx context.Context, group int, groupOf []int, owner []uint16, own localEntities, moved sim.KindSet) {
	p := w.prog
	initial := make([]*sim.Store, len(p.Kinds))
	for k, kind := range p.Kinds {
		if moved>>k&1 != 0 {
			initial[k] = kind.InitialStore().Alias()
		}
	}
	pass := w.newPass()
	next := -1 // the entity's index in own
	for i, region := range owner {
		if i&(1<<16-1) == 0 && ctx.Err() != nil {
			return
		}
		r := w.rs[region]
		if r != nil {
			next++
		}
		if groupOf[region] != group {
			continue
		}
		id := sim.EntityID(i + 1)
		if r == nil {
			w.dir.set(id, makePlace(int(region), 0, 0))
			continue
		}
		kind := own.kinds[next]
		var pos sim.Vec
		if w.space != nil {
			pos = w.space.Wrap(own.positions[next])
		}
		slot := r.addEntity(id, kind, pos)
		e := r.ents.at(slot)
		e.state = own.states[next]
		if initial[kind] != nil {
			if pass != nil {
				pass.Visit(int(kind), initial[kind].At(e.state), initial[kind].Size())
			}
			e.state = r.kinds[kind].store.Take(initial[kind], e.state)
		}
		at := makePlace(r.id, slot, 0)
		w.dir.set(id, at)
		if p.Kinds[kind].Start != nil {
			r.queue.Push(startMessage(0, at, id))
		}
	}
}

// unmovedState is a state size in bytes. A state at least this large spans so many cache lines that
// it need not move to its region's store.
const unmovedState = 512

// makeStores gives the local regions their stores, and returns the kinds whose states must move
// into the new stores. Moving keeps the states of a region together, but briefly doubles their
// memory use. Large states gain nothing from moving, so they stay where setup put them, unless
// setup also kept the states of other members.
func (w *world) makeStores(owner []uint16) (moved sim.KindSet) {
	p := w.prog
	for k, kind := range p.Kinds {
		if w.regions > 1 && (kind.Tiles || kind.InitialStore().Size() < unmovedState) {
			moved |= 1 << k
		}
	}
	for i := 0; w.hasOtherMembers() && i < len(owner); i++ {
		if !w.isLocal(int(owner[i])) && p.HasState(sim.EntityID(i+1)) {
			moved |= 1 << p.EntityKind[i]
		}
	}
	for _, r := range w.local() {
		for k, kind := range p.Kinds {
			switch {
			case w.regions == 1:
				r.kinds[k].store = kind.InitialStore()
			case moved>>k&1 != 0:
				r.kinds[k].store = kind.NewStore()
			default:
				r.kinds[k].store = kind.InitialStore().Alias()
			}
		}
	}
	return moved
}

// queueInitialEvents queues the scenario's first events.
func (w *world) queueInitialEvents() {
	p := w.prog
	for _, ev := range p.Initial {
		at := w.dir.find(ev.Entity)
		r := w.rs[at.region()]
		if r == nil {
			continue
		}
		e := r.ents.at(at.slot())
		e.seq++
		if ev.At != sim.Never {
			r.queue.Push(&sim.Message{
				Time: ev.At, Key: sim.MakeKey(p.Events[ev.Event].Priority, ev.Entity),
				Seq: e.seq<<16 | uint64(ev.Event), Dst: uint64(at), Body: ev.Body,
			})
		}
	}
}

// reservePlaces preallocates each local region's places for its initial entities.
func (w *world) reservePlaces(owner []uint16) {
	if w.space == nil {
		return
	}
	counts := make([]int, w.regions)
	for _, i := range owner {
		counts[i]++
	}
	for _, r := range w.local() {
		r.view.places = hugepages.Resize(r.view.places, counts[r.id])
	}
}
