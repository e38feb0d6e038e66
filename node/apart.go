package node

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Each set of entities that a scenario keeps apart has a sheet of the map, and the rest has sheet
// 0. Every sheet covers the whole space, and ghosts and tiles go to the nearby regions of all of
// them. So an entity runs correctly in any sheet: a child is born in its parent's region, and
// migrates to its own sheet at the next cut.

// sheets says which sheet each region and each entity is in.
type sheets struct {
	// ofRegion is nil if there is only one sheet, and so are ofEntity and ofKind.
	ofRegion []int
	// ofEntity holds the sheet of each scenario entity, by ID - 1.
	ofEntity []uint8
	// ofKind holds the sheet of the spawned entities of each kind.
	ofKind []uint8
	// counts holds the number of regions of each sheet.
	counts []int
	// strays holds, by region, the slots in which entities of other sheets were born since the last
	// cut. Only a run along a line needs it.
	strays [][]uint32
}

// of returns the sheet of an entity. The kind matters only if the entity was spawned.
func (s *sheets) of(id sim.EntityID, kind uint16) int {
	switch {
	case s.ofKind == nil:
		return 0
	case uint64(id)-1 < uint64(len(s.ofEntity)):
		return int(s.ofEntity[id-1])
	}
	return int(s.ofKind[kind])
}

// dealRegions returns the sheet of each region where no coordinator has chosen them. The regions
// are dealt in turn to the rest and to each set that may have more. If there are too few, the last
// sets get none.
func dealRegions(sets []sim.Apart, regions int) (sheetOf []int) {
	for round := 0; len(sheetOf) < regions; round++ {
		sheetOf = append(sheetOf, 0)
		for i, set := range sets {
			if len(sheetOf) < regions && (set.Regions == 0 || round < set.Regions) {
				sheetOf = append(sheetOf, i+1)
			}
		}
	}
	slices.Sort(sheetOf)
	return sheetOf
}

// setSheets sets w.sheets. A set that has no region stays with the rest. The scenario's entities
// must still be present.
func (w *world) setSheets() (err error) {
	p, s := w.prog, &w.sheets
	sheetOf := dealRegions(p.Apart, w.regions)
	if w.members != nil && w.members.sheets != nil {
		sheetOf = w.members.sheets
	}
	if s.counts, err = partition.CountSheets(sheetOf); err != nil {
		return err
	}
	if len(sheetOf) != w.regions || len(s.counts) > len(p.Apart)+1 {
		return fmt.Errorf("internal error: %d regions in %d sheets for a run with %d regions that keeps %d sets apart",
			len(sheetOf), len(s.counts), w.regions, len(p.Apart))
	}
	if len(s.counts) == 1 {
		return nil
	}
	s.ofRegion, s.strays = sheetOf, make([][]uint32, w.regions)
	s.ofKind, s.ofEntity = make([]uint8, len(p.Kinds)), make([]uint8, w.scenarioEntities)
	sets := p.Apart[:len(s.counts)-1]
	for i, set := range sets {
		for kind := range s.ofKind {
			if (set.Kinds&^w.tileKinds)>>kind&1 != 0 {
				s.ofKind[kind] = uint8(i + 1)
			}
		}
	}
	for i, kind := range p.EntityKind {
		s.ofEntity[i] = s.ofKind[kind]
	}
	for i, set := range sets {
		for _, id := range set.Entities {
			if uint64(id)-1 < uint64(w.scenarioEntities) && !p.Kinds[p.EntityKind[id-1]].Tiles {
				s.ofEntity[id-1] = uint8(i + 1)
			}
		}
	}
	return nil
}

// divide returns the first map, which divides each sheet by the weights of its own entities.
func (w *world) divide(ctx context.Context, space *spatial.Space, position func(i int) sim.Vec) (*partition.Map, error) {
	var points []partition.Point
	maps := make([]*partition.Map, len(w.sheets.counts))
	for sheet, regions := range w.sheets.counts {
		points = points[:0]
		if regions > 1 {
			points = w.appendPoints(ctx, points, sheet, func(i int) sim.Vec { return space.Wrap(position(i)) })
		}
		var err error
		if maps[sheet], err = partition.CutWith(ctx, space, points, regions, w.team.Each); err != nil {
			return nil, err
		}
	}
	return partition.Stack(maps, w.sheets.ofRegion)
}

// regionAt returns the region that should own an entity at a position in the space or on the line.
func (w *world) regionAt(id sim.EntityID, kind uint16, at sim.Vec) int {
	return w.pmap.RegionIn(w.sheets.of(id, kind), at)
}

// regionFor returns the region that should own one of the region's entities. It reads the entity
// only if it must.
func (r *region) regionFor(slot uint32, at sim.Vec) int {
	w := r.world
	if w.sheets.ofKind == nil && !w.margins.SpawnsAway {
		return w.pmap.Region(at)
	}
	e := r.ents.at(slot)
	home := w.regionAt(e.id, e.kind, at)
	if w.margins.Follows(e.kind) {
		return w.margins.Host(e.kind, at, home)
	}
	return home
}

// noteStray notes a child that must migrate although the model has no space.
func (r *region) noteStray(slot uint32, kind uint16) {
	if s := &r.world.sheets; s.ofKind != nil && int(s.ofKind[kind]) != s.ofRegion[r.id] {
		s.strays[r.id] = append(s.strays[r.id], slot)
	}
}

// migrateStrays moves the children that noteStray has noted to their sheets, and returns their
// number.
func (w *world) migrateStrays(out []*parcel) (migrated int) {
	s := &w.sheets
	if s.ofKind == nil {
		return 0
	}
	leaving := make([][]migrant, w.regions)
	for _, r := range w.local() {
		slices.Sort(s.strays[r.id])
		for _, slot := range slices.Compact(s.strays[r.id]) {
			// The child may be gone, and another entity in its slot.
			if e := r.ents.at(slot); e.flags&flagLive != 0 && s.of(e.id, e.kind) != s.ofRegion[r.id] {
				leaving[r.id] = append(leaving[r.id], migrant{slot, r.regionFor(slot, w.line.place(e.id))})
			}
		}
		s.strays[r.id] = s.strays[r.id][:0]
	}
	return w.migrate(leaving, out)
}
