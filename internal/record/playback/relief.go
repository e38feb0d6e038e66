package playback

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// maxSide is the largest number of columns, and of rows.
const maxSide = 512

// Relief holds heights at evenly spaced points. Recordings store it as JSON.
type Relief struct {
	// Box holds the least x and y of the points, and then the greatest.
	Box           [4]float64
	Columns, Rows int
	// Heights holds the rows, from the least y. The heights are in metres, with one decimal.
	Heights []float32
}

// ReliefBox returns the Relief.Box of a terrain.
func ReliefBox(t *sim.Terrain) [4]float64 {
	return [4]float64{t.Bounds.Min.X, t.Bounds.Min.Y, t.Bounds.Max.X, t.Bounds.Max.Y}
}

// SampleRelief returns the heights of a terrain, or nil if t is nil. It samples the centres of the
// terrain's cells, unless there are too many cells. A height that is not finite becomes 0.
func SampleRelief(t *sim.Terrain) *Relief {
	if t == nil {
		return nil
	}
	g := &Relief{
		Box:     ReliefBox(t),
		Columns: min(max(t.Columns, 2), maxSide),
		Rows:    min(max(t.Rows, 2), maxSide),
	}
	low, high := t.Bounds.Min, t.Bounds.Max
	for row := range g.Rows {
		y := low.Y + (high.Y-low.Y)*float64(row)/float64(g.Rows-1)
		for column := range g.Columns {
			x := low.X + (high.X-low.X)*float64(column)/float64(g.Columns-1)
			height := t.Height(sim.Vec{X: x, Y: y})
			if math.IsNaN(height) || math.Abs(height) > math.MaxFloat32 {
				height = 0
			}
			g.Heights = append(g.Heights, float32(math.Round(10*height)/10))
		}
	}
	return g
}
