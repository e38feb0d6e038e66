package view

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/annex"
)

// maxTerrainSide is the most columns, and the most rows, of the answer to "terrain".
const maxTerrainSide = 512

// terrainOf samples the ground, which may be nil. A grid that is small enough keeps its own cells.
func terrainOf(ground *annex.Terrain) Terrain {
	t := Terrain{Heights: []float32{}}
	if ground == nil {
		return t
	}
	t.Box, t.Columns, t.Rows = ground.Box, min(max(ground.Columns, 2), maxTerrainSide), min(max(ground.Rows, 2), maxTerrainSide)
	along := func(axis, i, count int) float64 {
		return t.Box[axis] + fp.Unfused((t.Box[axis+2]-t.Box[axis])*float64(i)/float64(count-1))
	}
	for row := range t.Rows {
		for column := range t.Columns {
			height := ground.Height(along(0, column, t.Columns), along(1, row, t.Rows))
			t.Heights = append(t.Heights, float32(math.Round(10*height)/10))
		}
	}
	return t
}
