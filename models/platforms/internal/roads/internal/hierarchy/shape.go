// Package hierarchy finds cheapest routes in a customizable contraction hierarchy (Dibbelt, Strasser
// and Wagner, 2016).
//
// A Shape ranks the nodes of a graph, and joins all higher neighbours of each node by shortcuts. It
// knows no costs, and is built once. A Metric gives the shortcuts their costs, which is quick enough
// to repeat whenever the costs change. Every cheapest route then climbs from both its ends to its
// highest node, so a Search looks only at the ancestors of those two ends.
//
// All arithmetic is on whole numbers, and no result depends on the team.
package hierarchy

import (
	"slices"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/sim"
)

// Graph is a directed graph whose nodes lie at places. Several nodes may share a place.
type Graph struct {
	Places []Place
	// PlaceOf holds the index in Places of each node.
	PlaceOf []int32
	Arcs    []Arc
}

// Place is where some nodes lie. Neither field affects the cost of a route.
type Place struct {
	At sim.Vec
	// Importance should be higher where more routes pass. It orders the places within a cut.
	Importance float64
}

// Arc leads from one node to another. Routes list the labels of their arcs, which are below 2^30.
type Arc struct{ From, To, Label int32 }

// Shape is a hierarchy without costs. Within it, nodes go by their ranks. The parent of a node is
// its lowest higher neighbour, and all its higher neighbours are its ancestors. So a depth in that
// tree names a neighbour, and the memory of a search needs only an element for each depth.
type Shape struct {
	rankOf        []int32
	parent, depth []int32
	deepest       int32
	// The edges from node v to its higher neighbours start at firstEdge[v], lowest neighbour first.
	firstEdge []int32
	// head and headDepth describe the higher node of each edge.
	head, headDepth []int32
	// The edges from node v to its lower neighbours are in lower, from firstLower[v] on.
	firstLower []int32
	lower      []lowerEdge
	arcs       []placedArc
	// rounds holds lists of nodes in ascending order. The lists of a round lie in different
	// subtrees, and their other descendants are in earlier rounds.
	rounds [][][]int32
}

type lowerEdge struct{ node, edge int32 }

// placedArc is an arc of the graph. Its edge is none if it is a loop.
type placedArc struct{ edge, direction, label int32 }

// The directions of an edge, which are also those of the two halves of a search.
const (
	up   = 0
	down = 1
)

const none = -1

// NewShape returns the hierarchy of a graph, or nil if the graph cannot be divided by cuts of at
// most widestCut places. The time of a search grows with the square of the cuts.
func NewShape(team sim.Team, g *Graph, widestCut int) *Shape {
	streets := make([][2]int32, len(g.Arcs))
	for i, a := range g.Arcs {
		streets[i] = [2]int32{g.PlaceOf[a.From], g.PlaceOf[a.To]}
	}
	places, ok := orderPlaces(team, g.Places, streets, widestCut)
	if !ok {
		return nil
	}
	s := &Shape{}
	order, pairs := orderNodes(g, places)
	neighbours := neighboursOf(len(order), pairs)
	order = s.growTree(order, neighbours)
	s.addEdges(order, neighbours)
	team.Do(func() { s.placeArcs(g.Arcs) }, s.planRounds)
	return s
}

// orderNodes orders the nodes as their places are, and lists the pairs that need an edge. The nodes
// of a place are chained, so that the ancestors of the lowest include the others.
func orderNodes(g *Graph, places []int32) (order []int32, pairs [][2]int32) {
	next := make([]int32, len(places))
	for _, place := range g.PlaceOf {
		next[place]++
	}
	first := int32(0)
	for _, place := range places {
		count := next[place]
		next[place] = first
		first += count
	}
	order = make([]int32, len(g.PlaceOf))
	for node, place := range g.PlaceOf {
		order[next[place]] = int32(node)
		next[place]++
	}
	pairs = make([][2]int32, 0, len(g.Arcs)+max(len(order)-len(places), 0))
	for _, a := range g.Arcs {
		pairs = append(pairs, [2]int32{a.From, a.To})
	}
	for i := 1; i < len(order); i++ {
		if g.PlaceOf[order[i-1]] == g.PlaceOf[order[i]] {
			pairs = append(pairs, [2]int32{order[i-1], order[i]})
		}
	}
	return order, pairs
}

// growTree ranks the nodes, and returns them by rank. The tree is that of the given order, but the
// ranks of each subtree are consecutive, which keeps a search in the cache.
func (s *Shape) growTree(order []int32, neighbours [][]int32) (byRank []int32) {
	parent := parentsOf(order, neighbours)
	sizes := make([]int32, len(order))
	for _, v := range order {
		sizes[v]++
		if parent[v] != none {
			sizes[parent[v]] += sizes[v]
		}
	}
	s.rankOf = hugepages.Resize[int32](nil, len(order))
	s.parent = hugepages.Resize[int32](nil, len(order))
	s.depth = hugepages.Resize[int32](nil, len(order))
	byRank = make([]int32, len(order))
	// free holds the highest rank that is left for the children of a node.
	free := make([]int32, len(order))
	freeForRoots := int32(len(order) - 1)
	for _, v := range slices.Backward(order) {
		rank := freeForRoots
		if p := parent[v]; p == none {
			freeForRoots -= sizes[v]
			s.parent[rank] = none
		} else {
			rank = free[p]
			free[p] -= sizes[v]
			s.parent[rank] = s.rankOf[p]
			s.depth[rank] = s.depth[s.rankOf[p]] + 1
		}
		s.rankOf[v] = rank
		s.deepest = max(s.deepest, s.depth[rank])
		byRank[rank] = v
		free[v] = rank - 1
	}
	return byRank
}

// parentsOf returns the elimination tree of an order (Liu, 1986).
func parentsOf(order []int32, neighbours [][]int32) []int32 {
	parent := slices.Repeat([]int32{none}, len(order))
	// ancestor holds a shortcut towards the root for each node that has had its turn.
	ancestor := slices.Repeat([]int32{none}, len(order))
	for _, v := range order {
		ancestor[v] = v
		for _, w := range neighbours[v] {
			for ancestor[w] != none && ancestor[w] != v {
				next := ancestor[w]
				ancestor[w] = v
				if next == w {
					parent[w] = v
				}
				w = next
			}
		}
	}
	return parent
}

// addEdges joins each node to its lower neighbours, and to their ancestors below it.
func (s *Shape) addEdges(byRank []int32, neighbours [][]int32) {
	n := int32(len(byRank))
	s.firstEdge = make([]int32, n+1)
	s.firstLower = make([]int32, n+1)
	var below []int32
	joinedTo := slices.Repeat([]int32{none}, int(n))
	for v := range n {
		for _, neighbour := range neighbours[byRank[v]] {
			for w := s.rankOf[neighbour]; w < v && joinedTo[w] != v; w = s.parent[w] {
				joinedTo[w] = v
				below = append(below, w)
				s.firstEdge[w+1]++
			}
		}
		s.firstLower[v+1] = int32(len(below))
	}
	for v := range n {
		s.firstEdge[v+1] += s.firstEdge[v]
	}
	s.head = make([]int32, len(below))
	s.headDepth = make([]int32, len(below))
	s.lower = make([]lowerEdge, len(below))
	next := slices.Clone(s.firstEdge)
	for v := range n {
		for i := s.firstLower[v]; i < s.firstLower[v+1]; i++ {
			w := below[i]
			s.lower[i] = lowerEdge{w, next[w]}
			s.head[next[w]] = v
			s.headDepth[next[w]] = s.depth[v]
			next[w]++
		}
	}
}

func (s *Shape) lowerOf(v int32) []lowerEdge { return s.lower[s.firstLower[v]:s.firstLower[v+1]] }

func (s *Shape) placeArcs(arcs []Arc) {
	s.arcs = make([]placedArc, len(arcs))
	for i, a := range arcs {
		from, to := s.rankOf[a.From], s.rankOf[a.To]
		placed := placedArc{edge: none, direction: up, label: a.Label}
		if from > to {
			placed.direction = down
		}
		low := min(from, to)
		if k, ok := slices.BinarySearch(s.head[s.firstEdge[low]:s.firstEdge[low+1]], max(from, to)); ok {
			placed.edge = s.firstEdge[low] + int32(k)
		}
		s.arcs[i] = placed
	}
}

// planRounds gives the first round the subtrees of up to smallestTask nodes, and each further round
// the rest of subtrees that are twice as large.
func (s *Shape) planRounds() {
	const smallestTask = 2048
	sizes := make([]int32, len(s.parent))
	var left []int32
	for v, p := range s.parent {
		left = append(left, int32(v))
		sizes[v]++
		if p != none {
			sizes[p] += sizes[v]
		}
	}
	for largest := int32(smallestTask); len(left) > 0; largest *= 2 {
		var round [][]int32
		var task, later []int32
		weight := int32(0)
		for _, v := range left {
			if sizes[v] > largest {
				later = append(later, v)
				continue
			}
			task = append(task, v)
			if p := s.parent[v]; p == none || sizes[p] > largest {
				weight += sizes[v]
			}
			if weight >= largest/2 {
				round = append(round, task)
				task, weight = nil, 0
			}
		}
		s.rounds = append(s.rounds, append(round, task))
		left = later
	}
}

// neighboursOf lists the other nodes with which each of n nodes forms a pair, each once.
func neighboursOf(n int, pairs [][2]int32) [][]int32 {
	counts := make([]int32, n)
	for _, p := range pairs {
		counts[p[0]]++
		counts[p[1]]++
	}
	lists := make([][]int32, n)
	room := make([]int32, 2*len(pairs))
	for v, count := range counts {
		lists[v] = room[:0:count]
		room = room[count:]
	}
	for _, p := range pairs {
		if p[0] != p[1] {
			lists[p[0]] = append(lists[p[0]], p[1])
			lists[p[1]] = append(lists[p[1]], p[0])
		}
	}
	for v, list := range lists {
		slices.Sort(list)
		lists[v] = slices.Compact(list)
	}
	return lists
}
