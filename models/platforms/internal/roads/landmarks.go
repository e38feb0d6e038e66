package roads

import (
	"slices"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/sim"
)

const (
	// landmarks is the most landmarks that a router has. Each takes two searches of the whole
	// network, and 8 bytes for each state.
	landmarks = 32
	// costsAtOnce is the number of costs that the processor compares at once.
	costsAtOnce = 8
	// largestToLeast is how many times smaller than the largest part of a network a part with
	// landmarks may be.
	largestToLeast = 8
	// farthest is the highest cost in a bearing. A higher cost is cut to it.
	farthest = 1 << 29
	// unconnected stands for the cost between a landmark and a state that no route connects. It
	// exceeds every other cost by more than farthest.
	unconnected = 2*farthest + 1
)

// bearings holds the bearing of each state: for each landmark the cost from the landmark to the
// state, and the negated cost from the state to the landmark. These costs include penalties.
type bearings struct {
	costs []int32
	// width is the length of a bearing, which zeros fill up to a multiple of costsAtOnce.
	width int
}

func (b *bearings) of(state int32) []int32 { return b.costs[int(state)*b.width:][:b.width] }

// setBoundsPortably sets the key of each entry to a lower bound on the cost from its state to the
// goal, which is a bearing. A bound above farthest proves that no route leads there.
func setBoundsPortably(entries []entry, goal []int32, b *bearings) {
	for i := range entries {
		own := b.of(entries[i].state)
		least := int32(0)
		for k := 0; k < len(own); k += 4 {
			to, from := (*[4]int32)(goal[k:]), (*[4]int32)(own[k:])
			least = max(least, to[0]-from[0], to[1]-from[1], to[2]-from[2], to[3]-from[3])
		}
		entries[i].key = uint64(least)
	}
}

// appendGoal appends to an empty slice a goal whose bounds hold for all states at a junction.
func (r *Router) appendGoal(goal []int32, junction int32) []int32 {
	goal = append(goal, r.bearings.of(junction)...)
	for _, state := range r.statesAt[junction] {
		for k, cost := range r.bearings.of(state) {
			goal[k] = min(goal[k], cost)
		}
	}
	return goal
}

// landmark holds the cost from a landmark to each state, and the cost of the way back.
type landmark struct{ from, to []int32 }

func (r *Router) takeBearings(team sim.Team) {
	marks := r.placeLandmarks(team)
	b := &r.bearings
	b.width = (2*len(marks) + costsAtOnce - 1) / costsAtOnce * costsAtOnce
	b.costs = hugepages.Resize[int32](nil, b.width*r.graph.size())
	team.Ranges(r.graph.size(), linksPerTask, func(first, end int) {
		for state := first; state < end; state++ {
			bearing := b.of(int32(state))
			for k := range marks {
				bearing[2*k] = marks[k].from[state]
				bearing[2*k+1] = -marks[k].to[state]
			}
		}
	})
}

// placeLandmarks puts each landmark as far as possible from the earlier landmarks.
func (r *Router) placeLandmarks(team sim.Team) (marks []landmark) {
	forth, back := &r.graph, r.graph.reversed()
	sites := landmarkSites(forth, back)
	outward, inward := &search{router: r}, &search{router: r}
	nearest := outward.spread(forth, sites[0])
	isNeedless := false
	for k := range landmarks {
		site := slices.MaxFunc(sites, func(a, b int32) int { return int(nearest[a] - nearest[b]) })
		var mark landmark
		team.Do(
			func() { mark.from = outward.spread(forth, site) },
			func() { mark.to = inward.spread(back, site) })
		// On a regular grid, the corners give exact bounds. One needless landmark does not show
		// that yet, because a corner bounds the opposite corner exactly.
		wasNeedless := isNeedless
		isNeedless = boundExactly(marks, site, mark.from)
		if isNeedless && wasNeedless {
			break
		}
		marks = append(marks, mark)
		for state := range nearest {
			if away := min(mark.from[state], mark.to[state]); k == 0 || away < nearest[state] {
				nearest[state] = away
			}
		}
	}
	return marks
}

// boundExactly reports whether the landmarks already give the costs from a source to all states.
func boundExactly(marks []landmark, source int32, costs []int32) bool {
	for state, cost := range costs {
		least := int32(0)
		for _, m := range marks {
			least = max(least, m.from[state]-m.from[source], m.to[source]-m.to[state])
		}
		if least != cost {
			return false
		}
	}
	return true
}

// spread returns the cost from a source to each state, with penalties.
func (s *search) spread(g *graph, source int32) []int32 {
	costs := slices.Repeat([]int32{unconnected}, g.size())
	s.reset(g, &query{}, false)
	s.improve(noLabel, []arc{{to: source}})
	s.enqueue()
	for e := range s.settle {
		costs[e.state] = int32(min(s.labels[e.label].rank, farthest))
	}
	return costs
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
		if len(part)*largestToLeast >= largest {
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
