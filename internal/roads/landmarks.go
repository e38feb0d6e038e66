package roads

import (
	"slices"

	"github.com/simnode/simnode/hugepages"
	"github.com/simnode/simnode/sim"
)

const (
	// landmarks is the most landmarks that a router has. bounds_amd64.s relies on this number.
	landmarks = 16
	// farthest is the highest cost in a bearing. A higher cost is cut to it.
	farthest = 1 << 29
	// unconnected stands for the cost between a landmark and a state that no route connects. It
	// exceeds every other cost by more than farthest.
	unconnected = 2*farthest + 1
)

// bearing holds the cost from each landmark to a state, followed by the negated cost from the state
// to each landmark. These costs include penalties.
type bearing [2 * landmarks]int32

// leastCostTo returns a lower bound on the cost of reaching a goal. A bound above farthest proves
// that no route leads there.
func (b *bearing) leastCostTo(goal *bearing) (least int32) {
	for k := 0; k < len(b); k += 4 {
		least = max(least, goal[k]-b[k], goal[k+1]-b[k+1], goal[k+2]-b[k+2], goal[k+3]-b[k+3])
	}
	return least
}

// setBoundsPortably sets the key of each entry to the least cost from its state to the goal.
func setBoundsPortably(entries []entry, goal *bearing, bearings []bearing) {
	for i := range entries {
		entries[i].key = uint64(bearings[entries[i].state].leastCostTo(goal))
	}
}

// bearingOf returns a goal whose bounds hold for all states at a junction.
func (r *Router) bearingOf(junction int32) bearing {
	goal := r.bearings[junction]
	for _, state := range r.statesAt[junction] {
		for k, cost := range &r.bearings[state] {
			goal[k] = min(goal[k], cost)
		}
	}
	return goal
}

// placeLandmarks puts each landmark as far as possible from the earlier landmarks, and computes the
// bearings.
func (r *Router) placeLandmarks(team sim.Team) {
	forth, back := &r.graph, r.graph.reversed()
	r.bearings = hugepages.Resize[bearing](nil, forth.size())
	sites := landmarkSites(forth, back)
	outward, inward := &search{router: r}, &search{router: r}
	from, to := make([]int32, forth.size()), make([]int32, forth.size())
	outward.spread(forth, sites[0], from)
	nearest := slices.Clone(from)
	isNeedless := false
	for k := range landmarks {
		mark := sites[0]
		for _, site := range sites {
			if nearest[site] > nearest[mark] {
				mark = site
			}
		}
		team.Do(
			func() { outward.spread(forth, mark, from) },
			func() { inward.spread(back, mark, to) })
		// On a regular grid, the corners give exact bounds. One needless landmark does not show that
		// yet, because a corner bounds the opposite corner exactly.
		wasNeedless := isNeedless
		isNeedless = r.boundsExactly(mark, from)
		if isNeedless && wasNeedless {
			return
		}
		for state := range r.bearings {
			r.bearings[state][k] = from[state]
			r.bearings[state][landmarks+k] = -to[state]
			if away := min(from[state], to[state]); k == 0 || away < nearest[state] {
				nearest[state] = away
			}
		}
	}
}

// boundsExactly reports whether the bearings already give the costs from a source to all states.
func (r *Router) boundsExactly(source int32, costs []int32) bool {
	for state, cost := range costs {
		if r.bearings[source].leastCostTo(&r.bearings[state]) != cost {
			return false
		}
	}
	return true
}

// spread sets costs to the cost from a source to each state, with penalties.
func (s *search) spread(g *graph, source int32, costs []int32) {
	for state := range costs {
		costs[state] = unconnected
	}
	s.reset(g, &query{}, false)
	s.improve(noLabel, []arc{{to: source}})
	s.enqueue()
	for e := range s.settle {
		costs[e.state] = int32(min(s.labels[e.label].rank, farthest))
	}
}

// landmarkSites lists the states in the large strongly connected parts of a graph, which it finds
// by Kosaraju's algorithm. A landmark on an island or in a one-way dead end would bound few routes.
func landmarkSites(forth, back *graph) (sites []int32) {
	seen := make([]bool, forth.size())
	order := make([]int32, 0, forth.size())
	for state := range int32(forth.size()) {
		order = forth.appendUnseen(order, state, seen)
	}
	clear(seen)
	var parts [][]int32
	largest := 0
	for _, state := range slices.Backward(order) {
		if part := back.appendUnseen(nil, state, seen); part != nil {
			parts = append(parts, part)
			largest = max(largest, len(part))
		}
	}
	for _, part := range parts {
		if len(part)*landmarks >= largest {
			sites = append(sites, part...)
		}
	}
	slices.Sort(sites)
	return sites
}

// appendUnseen appends the unseen states that can be reached from start without a penalty, in the
// order in which a depth-first search finishes them, and marks them as seen.
func (g *graph) appendUnseen(list []int32, start int32, seen []bool) []int32 {
	if seen[start] {
		return list
	}
	type visit struct{ state, nextArc int32 }
	seen[start] = true
	path := []visit{{start, g.first[start]}}
	for len(path) > 0 {
		v := &path[len(path)-1]
		if v.nextArc == g.first[v.state+1] {
			list = append(list, v.state)
			path = path[:len(path)-1]
			continue
		}
		a := &g.arcs[v.nextArc]
		v.nextArc++
		if a.penalty == 0 && !seen[a.to] {
			seen[a.to] = true
			path = append(path, visit{a.to, g.first[a.to]})
		}
	}
	return list
}
