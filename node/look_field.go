package node

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// maxCells is about the largest number of dots that all fields of a frame have together.
const maxCells = 100_000

// strides returns Frame.Strides for a question.
func strides(p *sim.Program, q *FrameQuestion) []int {
	fields, shown := p.DrawnFields(), 0.0
	for _, f := range fields {
		shown += float64(q.Kinds >> f.Kind & 1)
	}
	list := make([]int, len(p.Kinds))
	for _, f := range fields {
		width, height := float64(f.Width), float64(f.Height)
		if b := q.Box; b != nil {
			height = min(height, (b.Max.Y-b.Min.Y)/f.Size)
			if b.Min.X < b.Max.X {
				width = min(width, (b.Max.X-b.Min.X)/f.Size)
			}
		}
		// The second term is for a strip that is narrower than a block.
		stride := max(math.Sqrt(width*height*shown/maxCells), max(width, height)*shown/maxCells)
		list[f.Kind] = max(int(math.Ceil(stride)), 1)
	}
	return list
}

// addCells adds a dot for each block of a field's tile whose value is not 0, coloured by that
// value.
func (f *Frame) addCells(r *region, e *entity, t sim.Time, clipped bool) {
	p, stride := r.world.prog, f.Strides[e.kind]
	tile, block := &p.Tiles[e.id-p.FirstTile], fp.Unfused(p.Kinds[e.kind].Style.Side*float64(stride))
	if stride == 0 || f.Density != nil || (clipped && !f.reaches(tile.Centre, tile.Side+block)) {
		return
	}
	tile.EachSample(r.kinds[e.kind].store.At(e.state), t, stride, func(at sim.Vec, v float64) {
		if v != 0 && (!clipped || f.reaches(at, block/2)) {
			f.add(Dot{ID: e.id, X: at.X, Y: at.Y, Z: at.Z, Colour: float32(v), Size: float32(math.NaN()), Kind: uint32(e.kind)})
		}
	})
}

// reaches reports whether f.Box comes within a margin of a position, in x and in y.
func (f *Frame) reaches(at sim.Vec, margin float64) bool {
	margin = fp.Unfused(margin)
	east, west := at.X+margin >= f.Box.Min.X, at.X-margin <= f.Box.Max.X
	if f.Box.Min.X > f.Box.Max.X { // across the antimeridian
		east, west = east || west, true
	}
	return east && west && at.Y+margin >= f.Box.Min.Y && at.Y-margin <= f.Box.Max.Y
}

// isCell reports whether a dot belongs to a field.
func (f *Frame) isCell(d Dot) bool { return int(d.Kind) < len(f.Strides) && f.Strides[d.Kind] > 0 }
