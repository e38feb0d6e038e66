package placement

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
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
}

// HasSheets reports whether there are several sheets.
func (pl *Placement) HasSheets() bool { return pl.sheets.ofKind != nil }

// SheetOf returns the sheet of an entity. The kind matters only if the entity was spawned.
func (pl *Placement) SheetOf(id sim.EntityID, kind uint16) int {
	s := &pl.sheets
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

// setSheets sets pl.sheets. A set that has no region stays with the rest. The scenario's entities
// must still be present.
func (pl *Placement) setSheets(sheetOf []int) (err error) {
	p, s := pl.prog, &pl.sheets
	if sheetOf == nil {
		sheetOf = dealRegions(p.Apart, pl.regions)
	}
	if s.counts, err = partition.CountSheets(sheetOf); err != nil {
		return err
	}
	if len(sheetOf) != pl.regions || len(s.counts) > len(p.Apart)+1 {
		return fmt.Errorf("internal error: %d regions in %d sheets for a run with %d regions that keeps %d sets apart",
			len(sheetOf), len(s.counts), pl.regions, len(p.Apart))
	}
	if len(s.counts) == 1 {
		return nil
	}
	s.ofRegion = sheetOf
	s.ofKind, s.ofEntity = make([]uint8, len(p.Kinds)), make([]uint8, pl.entities)
	sets := p.Apart[:len(s.counts)-1]
	for i, set := range sets {
		for kind := range s.ofKind {
			if set.Kinds>>kind&1 != 0 && !p.Kinds[kind].Tiles {
				s.ofKind[kind] = uint8(i + 1)
			}
		}
	}
	for i, kind := range p.EntityKind {
		s.ofEntity[i] = s.ofKind[kind]
	}
	for i, set := range sets {
		for _, id := range set.Entities {
			if uint64(id)-1 < uint64(pl.entities) && !p.Kinds[p.EntityKind[id-1]].Tiles {
				s.ofEntity[id-1] = uint8(i + 1)
			}
		}
	}
	return nil
}
