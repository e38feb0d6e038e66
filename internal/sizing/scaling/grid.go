package scaling

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/control"
)

// grid lays out regions on a torus, in rows. The regions of a node are side by side.
type grid struct{ columns, rows, perNode int }

// newGrid gives each node two regions, as the coordinator does while the limit allows it.
func newGrid(nodes int) (grid, error) {
	side := int(math.Sqrt(float64(nodes)))
	if nodes == 2 {
		return grid{2, 2, 2}, nil
	}
	if side < 3 || side*side != nodes || nodes > control.MaxMembers {
		return grid{}, fmt.Errorf("%d nodes: use 2, or a square number from 9 to %d", nodes, control.MaxMembers)
	}
	perNode := min(2, control.MaxRegions/nodes)
	return grid{side * perNode, side, perNode}, nil
}

// around returns the regions of other nodes that touch a region, at a side or a corner.
func (g grid) around(region int) (list []int) {
	for k := range 9 {
		column, row := region%g.columns+g.columns+k%3-1, region/g.columns+g.rows+k/3-1
		if j := row%g.rows*g.columns + column%g.columns; j/g.perNode != region/g.perNode && !slices.Contains(list, j) {
			list = append(list, j)
		}
	}
	return list
}
