package osm

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// side is a straight piece of a border.
type side struct{ from, to sim.Vec }

// undirected returns the same value for a side and its reverse.
func (s side) undirected() side {
	if comparePositions(s.from, s.to) > 0 {
		return side{s.to, s.from}
	}
	return s
}

// other returns the end of the side that is not at p.
func (s side) other(p sim.Vec) sim.Vec {
	if s.from == p {
		return s.to
	}
	return s.from
}

func comparePositions(a, b sim.Vec) int {
	return cmp.Or(cmp.Compare(a.X, b.X), cmp.Compare(a.Y, b.Y))
}

// turn is twice the area of a triangle, and positive if its corners run anticlockwise.
func turn(a, b, c sim.Vec) float64 {
	return fp.Unfused((b.X-a.X)*(c.Y-a.Y)) - fp.Unfused((b.Y-a.Y)*(c.X-a.X))
}

// trace rearranges paths into rings that visit no position twice, and that do not cross where they
// share a position. A side that occurs twice is no border, as between two holes that touch.
func trace(paths [][]sim.Vec) (rings [][]sim.Vec, flaw string) {
	if len(paths) == 1 && isRing(paths[0]) {
		return [][]sim.Vec{paths[0][:len(paths[0])-1]}, ""
	}
	var sides []side
	times := map[side]int{}
	for _, path := range paths {
		for i := 1; i < len(path); i++ {
			s := side{path[i-1], path[i]}
			times[s.undirected()]++
			if times[s.undirected()] == 1 {
				sides = append(sides, s)
			}
		}
	}
	borders := slices.DeleteFunc(slices.Clone(sides), func(s side) bool {
		return times[s.undirected()]%2 == 0
	})
	rings, ok := newGraph(borders).rings()
	if ok {
		return rings, ""
	}
	if once, ok := newGraph(sides).rings(); ok {
		return once, repeated
	}
	return rings, unclosed
}

// isRing reports whether a path ends where it starts, and repeats no other position.
func isRing(path []sim.Vec) bool {
	if len(path) < 4 || path[0] != path[len(path)-1] {
		return false
	}
	sorted := slices.Clone(path[1:])
	slices.SortFunc(sorted, comparePositions)
	return len(slices.Compact(sorted)) == len(path)-1
}

// graph holds sides by the positions where they meet.
type graph struct {
	sides []side
	// next holds, for the start and the end of each side, the side that continues there, or -1.
	next [][2]int
}

// newGraph pairs each side with a neighbour in direction at both its ends. Walks along such pairs
// may touch, but do not cross.
func newGraph(sides []side) graph {
	g := graph{sides, make([][2]int, len(sides))}
	meeting := make(map[sim.Vec][]int, len(sides))
	for i, s := range sides {
		g.next[i] = [2]int{-1, -1}
		meeting[s.from] = append(meeting[s.from], i)
		meeting[s.to] = append(meeting[s.to], i)
	}
	for p, around := range meeting { // Each position sets entries of its own, in any order.
		slices.SortFunc(around, func(i, k int) int {
			return cmp.Or(compareDirections(p, sides[i].other(p), sides[k].other(p)), i-k)
		})
		for ; len(around) > 1; around = around[2:] {
			*g.after(around[0], p) = around[1]
			*g.after(around[1], p) = around[0]
		}
	}
	return g
}

// after returns the entry of next for the end of a side that is at p.
func (g graph) after(side int, p sim.Vec) *int {
	if g.sides[side].from == p {
		return &g.next[side][0]
	}
	return &g.next[side][1]
}

// compareDirections orders the directions from p to a and to b anticlockwise.
func compareDirections(p, a, b sim.Vec) int {
	halves := cmp.Compare(comparePositions(a, p), comparePositions(b, p))
	return cmp.Or(halves, cmp.Compare(0, turn(p, a, b)))
}

// rings returns the rings of the graph, and reports whether there are some and they use all sides.
func (g graph) rings() (rings [][]sim.Vec, ok bool) {
	used := make([]bool, len(g.sides))
	// A walk that does not close must start at one of its ends, so that it meets all its loops.
	for i, s := range g.sides {
		if g.next[i][0] < 0 {
			rings = append(rings, g.walk(i, s.from, used)...)
		} else if g.next[i][1] < 0 {
			rings = append(rings, g.walk(i, s.to, used)...)
		}
	}
	for i, s := range g.sides {
		rings = append(rings, g.walk(i, s.from, used)...)
	}
	sides := 0
	for _, ring := range rings {
		sides += len(ring)
	}
	return rings, sides > 0 && sides == len(g.sides)
}

// walk follows unused sides from a position, and cuts off a ring whenever it meets its own trail.
func (g graph) walk(side int, at sim.Vec, used []bool) (rings [][]sim.Vec) {
	if used[side] {
		return nil
	}
	trail := []sim.Vec{at}
	index := map[sim.Vec]int{at: 0}
	for ; side >= 0 && !used[side]; side = *g.after(side, at) {
		used[side] = true
		at = g.sides[side].other(at)
		start, met := index[at]
		if !met {
			index[at] = len(trail)
			trail = append(trail, at)
			continue
		}
		rings = append(rings, slices.Clone(trail[start:]))
		for _, p := range trail[start+1:] {
			delete(index, p)
		}
		trail = trail[:start+1]
	}
	return rings
}
