package placement

import (
	"context"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// divide returns the first map, which divides each sheet by the weights of its own entities.
func (pl *Placement) divide(ctx context.Context, space *spatial.Space, position func(i int) sim.Vec) (*partition.Map, error) {
	var points []partition.Point
	maps := make([]*partition.Map, len(pl.sheets.counts))
	for sheet, regions := range pl.sheets.counts {
		points = points[:0]
		if regions > 1 {
			points = pl.appendPoints(ctx, points, sheet, func(i int) sim.Vec { return space.Wrap(position(i)) })
		}
		var err error
		if maps[sheet], err = partition.CutSparing(ctx, space, points, regions, pl.spared, pl.team.Each); err != nil {
			return nil, err
		}
	}
	return partition.Stack(maps, pl.sheets.ofRegion)
}

// A sample for the first map has about leastPoints, or pointsPerRegion if that makes more. The
// weight of a region then has a standard error of at most 1.1%.
const leastPoints, pointsPerRegion = 1 << 18, 1 << 13

// appendPoints appends the points by which a sheet is divided: its entities, or a sample if they
// are more than twice as many as that. It stops early if ctx is done.
func (pl *Placement) appendPoints(
	ctx context.Context, points []partition.Point, sheet int, position func(i int) sim.Vec,
) []partition.Point {
	weight := pl.weight
	n, total := 0, 0.0
	for i := range pl.entities {
		if pl.SheetOf(sim.EntityID(i+1), 0) == sheet {
			n, total = n+1, total+weight(i)
		}
	}
	// An entity that is lighter than unit is drawn in proportion to its weight, and counts as unit.
	unit := 0.0
	if wanted := max(leastPoints, pointsPerRegion*pl.sheets.counts[sheet]); n > 2*wanted {
		if total == 0 {
			total, weight = float64(n), func(int) float64 { return 1 }
		}
		n, unit = wanted+wanted/64, total/float64(wanted)
	}
	points = slices.Grow(points, n)
	for i := range pl.entities {
		if i&(1<<16-1) == 0 && ctx.Err() != nil {
			break
		}
		id := sim.EntityID(i + 1)
		lot := float64(sim.Finish(0, id)>>11) / (1 << 53)
		if pl.SheetOf(id, 0) == sheet && weight(i) >= lot*unit {
			points = append(points, partition.Point{Pos: position(i), Weight: max(weight(i), unit)})
		}
	}
	return points
}

func (pl *Placement) weight(i int) float64 {
	if i < len(pl.prog.EntityWeight) {
		return float64(pl.prog.EntityWeight[i])
	}
	return 1
}

func (pl *Placement) assignByID(owner []uint16) {
	total := 0.0
	for i := range owner {
		total += pl.weight(i)
	}
	sum := 0.0
	spared := float64(pl.spared)
	for i := range owner {
		share := float64(i) / float64(len(owner))
		if total > 0 {
			share = sum / total
		}
		owner[i] = uint16(min(int(spared+fp.Unfused(share*(float64(pl.regions)-spared))), pl.regions-1))
		sum += pl.weight(i)
	}
}
