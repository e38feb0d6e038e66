package hierarchy

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// The order of the places is a nested dissection: a small cut comes last, and the two sides that it
// leaves are ordered in the same way.

// orderPlaces lists the places, lowest first. It fails if it meets a cut of over widestCut places.
func orderPlaces(team sim.Team, all []Place, streets [][2]int32, widestCut int) ([]int32, bool) {
	neighbours := neighboursOf(len(all), streets)
	order := make([]int32, 0, len(all))
	order, left := peel(order, neighbours)
	// A split keeps the order within each side, and within its cut.
	slices.SortFunc(left, func(a, b int32) int {
		return cmp.Or(cmp.Compare(all[a].Importance, all[b].Importance), cmp.Compare(a, b))
	})
	order = append(order, left...)
	parts := []*part{newPart(team, order[len(order)-len(left):], neighbours, all)}
	for {
		parts = slices.DeleteFunc(parts, func(p *part) bool { return len(p.places) <= smallestPart })
		if len(parts) == 0 {
			return order, true
		}
		cuts := make([]cut, len(parts)*axes)
		team.Each(len(cuts), func(i int) { cuts[i] = parts[i/axes].cutAcross(i%axes, widestCut) })
		best := make([]cut, len(parts))
		for i := range best {
			best[i] = slices.MinFunc(cuts[i*axes:][:axes], cut.compare)
			if best[i].sides == nil {
				return nil, false
			}
		}
		halves := make([]*part, 2*len(parts))
		team.Each(len(parts), func(i int) { halves[2*i], halves[2*i+1] = parts[i].split(best[i].sides) })
		parts = halves
	}
}

// smallestPart is the number of places whose order does not matter.
const smallestPart = 3

// peel takes dead ends and places along a street out of the graph, and appends them to the order.
// They are most of a road network, and need no cut. A pass takes no two neighbours, which keeps
// the tree of a long street shallow.
func peel(order []int32, neighbours [][]int32) (longer, left []int32) {
	const leastShare = 50
	left = make([]int32, len(neighbours))
	for v := range left {
		left[v] = int32(v)
	}
	touchedIn := make([]int32, len(neighbours))
	for pass := int32(1); ; pass++ {
		before := len(left)
		left = slices.DeleteFunc(left, func(v int32) bool {
			if len(neighbours[v]) > 2 || touchedIn[v] == pass {
				return false
			}
			for _, w := range neighbours[v] {
				touchedIn[w] = pass
				list := slices.DeleteFunc(neighbours[w], func(x int32) bool { return x == v })
				for _, x := range neighbours[v] {
					if x != w && !slices.Contains(list, x) {
						list = append(list, x)
					}
				}
				neighbours[w] = list
			}
			order = append(order, v)
			return true
		})
		if before-len(left) <= before/leastShare {
			return order, left
		}
	}
}

// axes is the number of directions in which a cut is tried.
const axes = 4

// part is a piece of the graph that is yet to be ordered. It numbers its places from 0.
type part struct {
	// places is the part's stretch of the whole order.
	places []int32
	// The neighbours of place v start at first[v].
	first, neighbours []int32
	// along lists the places in their order along each axis.
	along [axes][]int32
}

func (p *part) neighboursOf(v int32) []int32 { return p.neighbours[p.first[v]:p.first[v+1]] }

func newPart(team sim.Team, places []int32, neighbours [][]int32, all []Place) *part {
	p := &part{places: places, first: make([]int32, 1, len(places)+1)}
	number := make([]int32, len(neighbours))
	for v, place := range places {
		number[place] = int32(v)
	}
	for _, place := range places {
		for _, w := range neighbours[place] {
			p.neighbours = append(p.neighbours, number[w])
		}
		p.first = append(p.first, int32(len(p.neighbours)))
	}
	team.Each(axes, func(axis int) {
		keys := make([]float64, len(places))
		p.along[axis] = make([]int32, len(places))
		for v, place := range places {
			x, y := all[place].At.X, all[place].At.Y
			keys[v] = [axes]float64{x, y, x + y, x - y}[axis]
			p.along[axis][v] = int32(v)
		}
		slices.SortFunc(p.along[axis], func(v, w int32) int {
			return cmp.Or(cmp.Compare(keys[v], keys[w]), cmp.Compare(v, w))
		})
	})
	return p
}

// split puts the places in the order of their sides, and returns the two parts beside the cut.
func (p *part) split(sides []side) (low, high *part) {
	var counts [inCut + 1]int32
	number := make([]int32, len(sides))
	for v, s := range sides {
		number[v] = counts[s]
		counts[s]++
	}
	starts := [...]int32{0, counts[lowSide], counts[lowSide] + counts[highSide]}
	for v, place := range slices.Clone(p.places) {
		p.places[starts[sides[v]]+number[v]] = place
	}
	low = p.subpart(sides, lowSide, number, p.places[:starts[highSide]])
	high = p.subpart(sides, highSide, number, p.places[starts[highSide]:starts[inCut]])
	return low, high
}

func (p *part) subpart(sides []side, own side, number, places []int32) *part {
	sub := &part{places: places}
	if len(places) <= smallestPart {
		return sub
	}
	appendOwn := func(list, from []int32) []int32 {
		for _, v := range from {
			if sides[v] == own {
				list = append(list, number[v])
			}
		}
		return list
	}
	sub.first = make([]int32, 1, len(places)+1)
	sub.neighbours = make([]int32, 0, len(p.neighbours)*len(places)/len(sides))
	for v, s := range sides {
		if s == own {
			sub.neighbours = appendOwn(sub.neighbours, p.neighboursOf(int32(v)))
			sub.first = append(sub.first, int32(len(sub.neighbours)))
		}
	}
	for axis, list := range p.along {
		sub.along[axis] = appendOwn(make([]int32, 0, len(places)), list)
	}
	return sub
}
