// Package placement says which region should own an entity. A map divides the model's space or,
// if it has none, a line on which each entity has a point.
package placement

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Placement belongs to one run, and changes only at its cuts.
type Placement struct {
	// Map is the map in use, and First the one computed from the scenario. They are nil for one
	// region without a space.
	Map, First *partition.Map

	prog    *sim.Program
	regions int
	// entities is the number of scenario entities.
	entities int
	team     parallel.Team
	sheets   sheets
	// line is nil unless a model without a space runs in several regions.
	line *line
}

// Given holds what a member of a cluster knows beforehand. Any field may be nil.
type Given struct {
	// Sheets holds the sheet of each region.
	Sheets []int
	First  *partition.Map
	// Map is the encoded map with which to start.
	Map []byte
}

// New divides a program, whose space may be nil. It also returns the region of each scenario entity.
func New(
	ctx context.Context, p *sim.Program, space *spatial.Space, regions int, team parallel.Team, given Given,
) (pl *Placement, owner []uint16, err error) {
	pl = &Placement{prog: p, regions: regions, entities: len(p.EntityKind), team: team}
	owner = make([]uint16, pl.entities)
	if err := pl.setSheets(given.Sheets); err != nil || (space == nil && regions == 1) {
		return pl, owner, err
	}
	position := func(i int) sim.Vec { return p.EntityPos[i] }
	if space == nil {
		if pl.line, err = pl.newLine(); err != nil {
			return nil, nil, err
		}
		space, position = pl.line.space, func(i int) sim.Vec { return pl.OnLine(sim.EntityID(i + 1)) }
	}

	switch {
	case pl.line != nil && pl.line.net == nil && !pl.HasSheets():
		pl.assignByID(owner)
		pl.First, err = pl.line.divideByID(owner, regions)
	case given.First != nil:
		pl.First = given.First
	default:
		pl.First, err = pl.divide(ctx, space, position)
	}
	pl.Map = pl.First
	if err == nil && given.Map != nil {
		pl.Map, err = pl.Decode(given.Map)
	}
	if err == nil && regions > 1 && !pl.IsByID() {
		team.Ranges(len(owner), 4096, func(from, to int) {
			for i := from; i < to; i++ {
				owner[i] = uint16(pl.RegionAt(sim.EntityID(i+1), 0, position(i)))
			}
		})
	}
	return pl, owner, err
}

// Shown returns the first map, or nil if it divides only IDs, which makes no picture.
func (pl *Placement) Shown() *partition.Map {
	if pl.line != nil && pl.line.starts != nil {
		return nil
	}
	return pl.First
}

// IsByID reports whether each region still has the range of IDs that it got at the start.
func (pl *Placement) IsByID() bool { return pl.Shown() == nil && pl.Map == pl.First }

// HasLine reports whether the map divides a line.
func (pl *Placement) HasLine() bool { return pl.line != nil }

// OnLine returns the point of an entity on that line.
func (pl *Placement) OnLine(id sim.EntityID) sim.Vec { return pl.line.place(id) }

// RegionAt returns the region that should own an entity at a position in the space or on the line.
func (pl *Placement) RegionAt(id sim.EntityID, kind uint16, at sim.Vec) int {
	return pl.Map.RegionIn(pl.SheetOf(id, kind), at)
}

// Decode decodes a map and checks that it has this run's space, regions and sheets.
func (pl *Placement) Decode(encoded []byte) (*partition.Map, error) {
	m := new(partition.Map)
	switch err := m.UnmarshalBinary(encoded); {
	case err != nil:
		return nil, err
	case pl.First == nil || m.Space().Spec() != pl.First.Space().Spec():
		return nil, errors.New("internal error: the new map is for a different space")
	case m.Len() != pl.regions:
		return nil, fmt.Errorf("internal error: a map of %d regions for a run with %d", m.Len(), pl.regions)
	case !slices.Equal(m.Layout(), pl.sheets.ofRegion):
		return nil, errors.New("internal error: the new map keeps different regions apart")
	}
	return m, nil
}
