package hierarchy

import (
	"math"
	"slices"
)

// Search is the memory of searches. Its zero value is ready for use, by one goroutine at a time.
type Search struct {
	metric *Metric
	// halves holds the search from the start at the index up, and that from the goal at down.
	halves [2]half
	salt   uint32
	pieces [2][]int32
	// bounds holds what Bound has found for each node, plus 1. bounded lists those nodes.
	bounds  []uint32
	bounded []int32
}

// half holds what a search knows of the ancestors of one of its ends, by their depths.
type half struct {
	nodes []int32
	// marks holds the cost of each node in the upper 32 bits. The lower bits hold the depth of the
	// node before it, scrambled by the salt, so that the least of two marks also decides a tie.
	marks []uint64
}

const (
	// unreached is a mark, and unconnected a bound. Both exceed the sum of two costs.
	unreached   = math.MaxUint64
	unconnected = math.MaxUint32 - 1
)

func costOf(mark uint64) uint64 { return mark >> 32 }

// The product of these two numbers is 1, modulo 2^32.
const (
	scrambler   = 0x9e3779b9
	unscrambler = 0x144cbc89
)

func (s *Search) scramble(depth int32) uint64 { return uint64((uint32(depth) ^ s.salt) * scrambler) }

func (s *Search) unscramble(mark uint64) int32 { return int32(uint32(mark)*unscrambler ^ s.salt) }

// begin starts a half of the search at nodes that share a place, and returns the lowest of them.
func (s *Search) begin(direction int, nodes ...int32) (lowest int32) {
	m, h := s.metric, &s.halves[direction]
	lowest = m.rankOf[nodes[0]]
	for _, node := range nodes[1:] {
		lowest = min(lowest, m.rankOf[node])
	}
	n := int(m.depth[lowest]) + 1
	h.nodes = slices.Grow(h.nodes[:0], n)[:n]
	h.marks = slices.Grow(h.marks[:0], n)[:n]
	for i := range h.marks {
		h.marks[i] = unreached
	}
	for _, node := range nodes {
		// An end is its own predecessor.
		depth := m.depth[m.rankOf[node]]
		h.marks[depth] = s.scramble(depth)
	}
	return lowest
}

// relax offers the ways through a node to its higher neighbours. The node must not cost more than
// Impassable.
func (s *Search) relax(direction int, node, depth int32) {
	h := &s.halves[direction]
	marks := h.marks
	h.nodes[depth] = node
	from := costOf(marks[depth])<<32 | s.scramble(depth)
	first, end := s.metric.climbsOf(node, direction)
	for _, c := range s.metric.climbs[first:end] {
		marks[c.depth] = min(marks[c.depth], from+uint64(c.cost)<<32)
	}
}

// Route appends the labels of a cheapest route from a node to any of the goals, which share a place.
// The salt chooses among routes of equal cost. Route appends nothing if all routes cost at
// least Impassable.
func (s *Search) Route(route []int32, m *Metric, from int32, goals []int32, salt uint32) []int32 {
	s.metric, s.salt = m, salt
	nodes := [2]int32{s.begin(up, from), s.begin(down, goals...)}
	depths := [2]int32{m.depth[nodes[up]], m.depth[nodes[down]]}
	for nodes[up] != nodes[down] {
		deeper := up
		if depths[down] > depths[up] {
			deeper = down
		}
		if costOf(s.halves[deeper].marks[depths[deeper]]) < Impassable {
			s.relax(deeper, nodes[deeper], depths[deeper])
		}
		nodes[deeper] = m.parent[nodes[deeper]]
		depths[deeper]--
	}
	top := s.meet(nodes[up], depths[up])
	if top == none {
		return route
	}
	pieces := s.appendClimbs(s.pieces[0][:0], up, top)
	slices.Reverse(pieces)
	s.pieces[0] = s.appendClimbs(pieces, down, top)
	return s.unpack(route)
}

// meet takes both halves through their common ancestors, from the lowest on. It returns the depth
// of the highest node of the best route, or none.
func (s *Search) meet(node, depth int32) (top int32) {
	ups, downs := s.halves[up].marks[:depth+1], s.halves[down].marks[:depth+1]
	// Each half has paid at least so much by the time that it reaches a common ancestor.
	leastUp, leastDown := uint64(Impassable), uint64(Impassable)
	limit := uint64(Impassable - 1)
	for d := range ups {
		leastUp = min(leastUp, costOf(ups[d]))
		leastDown = min(leastDown, costOf(downs[d]))
		limit = min(limit, costOf(ups[d])+costOf(downs[d]))
	}
	best := uint64(unreached)
	for ; depth >= 0; depth-- {
		costUp, costDown := costOf(ups[depth]), costOf(downs[depth])
		if costUp+costDown <= limit {
			limit = costUp + costDown
			best = min(best, limit<<32|s.scramble(depth))
		}
		if costUp+leastDown <= limit {
			s.relax(up, node, depth)
		}
		if leastUp+costDown <= limit {
			s.relax(down, node, depth)
		}
		node = s.metric.parent[node]
	}
	if best == unreached {
		return none
	}
	return s.unscramble(best)
}

// appendClimbs appends the pieces between the node at a depth and the end of a half.
func (s *Search) appendClimbs(pieces []int32, direction int, depth int32) []int32 {
	m, h := s.metric, &s.halves[direction]
	for {
		lower := s.unscramble(h.marks[depth])
		if lower == depth {
			return pieces
		}
		k, _ := m.climbsOf(h.nodes[lower], direction)
		for m.climbs[k].depth != uint32(depth) {
			k++
		}
		pieces = append(pieces, m.pieceOf(k))
		depth = lower
	}
}

// unpack appends the labels that s.pieces[0] stands for. It replaces all climbs in one pass after
// another, because the processor can then fetch their ways at the same time.
func (s *Search) unpack(route []int32) []int32 {
	ways := s.metric.ways
	pieces, next := s.pieces[0], s.pieces[1]
	for hasClimbs := len(pieces) > 0; hasClimbs; pieces, next = next, pieces {
		next = slices.Grow(next[:0], 2*len(pieces))[:2*len(pieces)]
		n, all := 0, int32(-1)
		for _, piece := range pieces {
			// isLabel has all bits set or none, which spares the loop a branch that is hard to predict.
			isLabel := piece >> 31
			w := ways[piece&^isLabel]
			w[0] = w[0]&^isLabel | piece&isLabel
			w[1] = w[1]&^isLabel | piece&isLabel
			count := 2 + int(isLabel)
			if w[0] < isTie {
				w, count = s.chooseWay(piece, w)
			}
			next[n], next[n+1] = w[0], w[1]
			n += count
			all &= w[0] & w[1]
		}
		next = next[:n]
		hasClimbs = all >= 0
	}
	s.pieces = [2][]int32{pieces, next}
	for _, piece := range pieces {
		route = append(route, ^piece)
	}
	return route
}

// chooseWay returns one of the ways of a climb that has several, and the number of its pieces.
func (s *Search) chooseWay(climb int32, tied way) (way, int) {
	mixed := (uint32(s.metric.tops[climb]) + s.metric.climbs[climb].cost ^ s.salt) * scrambler
	mixed = (mixed ^ mixed>>15) * unscrambler
	w := s.metric.ties[tied[1]+int32(uint64(mixed)*uint64(tied[0]-nothing)>>32)]
	if w[1] == nothing {
		return w, 1
	}
	return w, 2
}

// AimAt prepares Bound for goals that share a place.
func (s *Search) AimAt(m *Metric, goals []int32) {
	s.metric = m
	for _, node := range s.bounded {
		s.bounds[node] = 0
	}
	s.bounded = s.bounded[:0]
	if len(s.bounds) < len(m.parent) {
		s.bounds = make([]uint32, len(m.parent))
	}
	h := &s.halves[down]
	for node := s.begin(down, goals...); node != none; node = m.parent[node] {
		depth := m.depth[node]
		h.nodes[depth] = node
		if h.marks[depth] != unreached {
			h.marks[depth] = min(h.marks[depth], Impassable<<32)
			s.relax(down, node, depth)
		}
	}
}

// Bound returns the cost from a node to the goals, but at most Impassable, and whether a route may
// exist. That guides A* under any higher costs (Strasser and Zeitz, 2021).
func (s *Search) Bound(node int32) (cost int64, mayReach bool) {
	found := s.bound(s.metric.rankOf[node])
	return int64(min(found, Impassable)), found != unconnected || s.metric.mayLackRoutes
}

func (s *Search) bound(v int32) uint64 {
	if s.bounds[v] != 0 {
		return uint64(s.bounds[v] - 1)
	}
	m, h := s.metric, &s.halves[down]
	least := uint64(unconnected)
	if depth := m.depth[v]; int(depth) < len(h.nodes) && h.nodes[depth] == v {
		least = min(least, costOf(h.marks[depth]))
	}
	first, end := m.climbsOf(v, up)
	climbs := m.climbs[first:end]
	for i, top := range m.tops[first:end] {
		rest := uint64(s.bounds[top]) - 1
		if s.bounds[top] == 0 {
			rest = s.bound(top)
		}
		least = min(least, rest+uint64(climbs[i].cost))
	}
	if least != unconnected {
		least = min(least, Impassable)
	}
	s.bounds[v] = uint32(least + 1)
	s.bounded = append(s.bounded, v)
	return least
}
