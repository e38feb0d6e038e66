package node

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/sim"
)

// Share returns which states a member needs at the start of a run: those of the entities in its
// regions. p may be partial, and is left as it is.
//
// Share also keeps the map in o, so that NewPart need not divide all
// positions again while it holds the states.
func (o *PartOptions) Share(ctx context.Context, p *sim.Program) (sim.Keep, error) {
	m, err := newMembers(*o)
	if err != nil {
		return nil, err
	}
	options := Options{Regions: len(o.Owner), Workers: o.Workers, timer: o.Timer, spared: o.Freedom.Duty.Spared(m.n)}
	if err := Check(p, options); err != nil {
		return nil, err
	}
	w, owner, err := partitioned(ctx, p, options.withDefaults(), m)
	if err != nil {
		return nil, err
	}
	o.firstMap = w.placement.First
	own := make(slotSet, len(owner)/64+1)
	for i, region := range owner {
		if w.isLocal(int(region)) {
			own.add(uint32(i))
		}
	}
	return func(id sim.EntityID, _ uintptr) bool { return own.has(uint32(id - 1)) }, nil
}

// RegionsOfEntities returns the region in which each entity of the scenario starts, in the order of
// IDs, if region 0 leaves a share to the others. p may be partial, and is left as it is.
func RegionsOfEntities(ctx context.Context, p *sim.Program, regions int, spared duty.Share, team parallel.Team) ([]uint16, error) {
	o := Options{Regions: regions, Workers: team.Workers, timer: team.Timer, spared: spared}
	if err := Check(p, o); err != nil {
		return nil, err
	}
	_, owner, err := partitioned(ctx, p, o.withDefaults(), nil)
	return owner, err
}

// localEntities lists the scenario's entities of the local regions, in the order of IDs.
type localEntities struct {
	kinds  []uint16
	states []uint32
	// positions is empty without a space.
	positions []sim.Vec
}

// takeLocalEntities returns the local entities. A member then frees the program's data of all other
// entities, which on many nodes are as large as the regions that the member is about to fill.
func (w *world) takeLocalEntities(owner []uint16) (localEntities, error) {
	p, n := w.prog, 0
	var mixed sim.KindSet
	for i, region := range owner {
		if w.rs[region] == nil {
			if p.HasState(sim.EntityID(i + 1)) {
				mixed |= 1 << p.EntityKind[i]
			}
			continue
		}
		n++
		if !p.HasState(sim.EntityID(i + 1)) {
			return localEntities{}, fmt.Errorf("model %s: the state of entity %d is missing: setup must add the same entities each time that it runs", p.Model.Name, i+1)
		}
	}
	if n == len(owner) {
		return localEntities{p.EntityKind, p.EntityState, p.EntityPos}, nil
	}
	own := localEntities{localOf(w, owner, p.EntityKind, n), localOf(w, owner, p.EntityState, n), localOf(w, owner, p.EntityPos, n)}
	p.EntityKind = nil
	p.EntityState = nil
	p.EntityPos = nil
	p.EntityWeight = nil
	own.dropOtherStates(p, mixed)
	isRemote := func(e sim.InitialEvent) bool { return w.rs[owner[e.Entity-1]] == nil }
	if p.Initial = slices.DeleteFunc(p.Initial, isRemote); len(p.Initial) < cap(p.Initial)/2 {
		p.Initial = slices.Clone(p.Initial)
	}
	if len(owner) > manyEntities {
		debug.FreeOSMemory()
	}
	return own, nil
}

// dropOtherStates leaves only the states of the local entities in the initial stores of some kinds.
func (own localEntities) dropOtherStates(p *sim.Program, kinds sim.KindSet) {
	all := make([]*sim.Store, len(p.Kinds))
	for k, kind := range p.Kinds {
		if kinds>>k&1 != 0 {
			all[k] = kind.InitialStore().Alias()
			*kind.InitialStore() = *kind.NewStore()
		}
	}
	for i, kind := range own.kinds {
		if all[kind] != nil {
			own.states[i] = p.Kinds[kind].InitialStore().Take(all[kind], own.states[i])
		}
	}
}

// localOf returns the entries of the n local entities in a list of all, which may be empty.
func localOf[T any](w *world, owner []uint16, all []T, n int) []T {
	own := make([]T, 0, min(n, len(all)))
	for i := range all {
		if w.rs[owner[i]] != nil {
			own = append(own, all[i])
		}
	}
	return own
}
