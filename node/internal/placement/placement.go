// Package placement says which region should own an entity. A map divides the model's space or,
// if it has none, a line on which each entity has a point.
package placement

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/duty"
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
	// IsDealt is set while entities are dealt out to the regions, whatever the map says.
	IsDealt bool

	prog    *sim.Program
	regions int
	// entities is the number of scenario entities.
	entities int
	team     parallel.Team
	sheets   sheets
	// line is nil unless a model without a space runs in several regions.
	line *line
	// seats is empty unless the run divides some entities by their seats.
	seats []declared.Seats
	// blocks is empty unless the run divides the parts of swarms by their seats too.
	blocks []declared.Blocks
	// spared is the share that region 0 of the first map leaves to the others.
	spared duty.Share
}

// leastSeatedMembers is the size from which a job divides entities by their seats. In a smaller one,
// all members adjoin each other anyway.
const leastSeatedMembers = 5

// Given holds what a member of a cluster knows beforehand. Any field may be nil.
type Given struct {
	// Sheets holds the sheet of each region.
	Sheets []int
	First  *partition.Map
	// Map is the encoded map with which to start.
	Map []byte
	// Members is the number of members.
	Members int
	// IsDealt is set if the run starts with its entities dealt out.
	IsDealt bool
	// Spared is the share that region 0 should leave to the others.
	Spared duty.Share
}

// New divides a program, whose space may be nil. It also returns the region of each scenario entity.
func New(
	ctx context.Context, p *sim.Program, space *spatial.Space, regions int, team parallel.Team, given Given,
) (pl *Placement, owner []uint16, err error) {
	pl = &Placement{prog: p, regions: regions, entities: len(p.EntityKind), team: team, IsDealt: given.IsDealt}
	if given.Members > 1 && space != nil && p.Limits.Speed == 0 {
		pl.chooseSeats(given.Members)
	}
	owner = make([]uint16, pl.entities)
	if err := pl.setSheets(given.Sheets); err != nil || (space == nil && regions == 1) {
		return pl, owner, err
	}
	position := func(i int) sim.Vec { return pl.Seat(sim.EntityID(i+1), p.EntityKind[i], p.EntityPos[i]) }
	if space == nil {
		if pl.line, err = pl.newLine(); err != nil {
			return nil, nil, err
		}
		space, position = pl.line.space, func(i int) sim.Vec { return pl.OnLine(sim.EntityID(i + 1)) }
	}

	// A sheet may have few regions, and the line of a network suits only equal ones.
	if !pl.HasSheets() && (pl.line == nil || pl.line.net == nil) {
		pl.spared = given.Spared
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

// chooseSeats decides which seats count in a job. A swarm on a field always sits together, so that a
// member needs only its part of the field.
func (pl *Placement) chooseSeats(members int) {
	d := pl.prog.Declared()
	if slices.ContainsFunc(pl.prog.Tiles, func(t sim.Tile) bool { return t.Side > 0 }) {
		pl.blocks = d.Blocks
	}
	if members >= leastSeatedMembers || len(pl.blocks) > 0 {
		pl.seats = d.Seats
	}
}

// SeatedBlocks returns the swarms whose blocks are all divided by their seats.
func (pl *Placement) SeatedBlocks() []declared.Blocks { return pl.blocks }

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
	if pl.IsDealt {
		return pl.dealtTo(id)
	}
	return pl.Map.RegionIn(pl.SheetOf(id, kind), pl.Seat(id, kind, at))
}

// IsByPosition reports whether an entity's region follows from its position alone.
func (pl *Placement) IsByPosition() bool { return !pl.IsDealt && !pl.HasSheets() && len(pl.seats) == 0 }

// dealtTo deals the IDs out to and fro, which is also fair if a scenario lists its entities by size.
// The IDs of spawned entities are random.
func (pl *Placement) dealtTo(id sim.EntityID) int {
	turn := int(uint64(id-1) % uint64(2*pl.regions))
	return min(turn, 2*pl.regions-1-turn)
}

// Seat returns the point by which the map places an entity that is at a position.
func (pl *Placement) Seat(id sim.EntityID, kind uint16, at sim.Vec) sim.Vec {
	for _, s := range pl.seats {
		if index := uint64(id) - s.First; index < s.Count {
			seat := s.At(int(index))
			return sim.Vec{X: seat[0], Y: seat[1], Z: seat[2]}
		}
	}
	for _, b := range pl.blocks {
		if b.Kind>>kind&1 != 0 {
			seat := b.SeatOfPart([3]float64{at.X, at.Y, at.Z})
			return sim.Vec{X: seat[0], Y: seat[1], Z: seat[2]}
		}
	}
	return at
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
