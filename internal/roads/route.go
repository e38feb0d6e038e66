package roads

import (
	"math"
	"slices"
	"sync"

	"github.com/simnode/simnode/hugepages"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/prefetch"
	"github.com/simnode/simnode/sim"
)

// Router finds the cheapest routes along the allowed turns of a network. It is A* with landmarks
// (Goldberg and Harrelson, 2005). Costs are whole numbers, so that equal routes tie exactly. Any
// number of handlers may use a Router at once.
type Router struct {
	net   *streets.Network
	steps []step
	// exits and entries list the links that start and that end at each junction.
	exits, entries [][]int32
	bearings       []bearing
	// scratch is a pool of *search.
	scratch sync.Pool
}

// step is a compact copy of the fields of a link that a search reads.
type step struct {
	to, cost int32
	// turns is the length of streets.Link.Next, and next is a copy of that slice if it fits.
	turns int32
	next  [5]int32
}

const (
	landmarks = 8
	// unreachable is the highest cost of a link. It also stands for the cost between a landmark and
	// a junction that no route connects.
	unreachable = 1 << 29
)

// bearing holds the cost from each landmark to a junction, followed by the negated cost from the
// junction to each landmark.
type bearing [2 * landmarks]int32

// linksPerTask is the number of links that a worker takes at once.
const linksPerTask = 1024

// NewRouter returns a router for the given cost of each link. Costs are rounded to thousandths. The
// team's workers call cost concurrently.
func NewRouter(team sim.Team, net *streets.Network, cost func(link int) float64) *Router {
	r := &Router{net: net, steps: hugepages.Resize[step](nil, len(net.Links))}
	team.Ranges(len(net.Links), linksPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			l := &net.Links[i]
			rounded := int32(min(math.Round(cost(i)*1000), unreachable))
			r.steps[i] = step{to: l.To, cost: rounded, turns: int32(len(l.Next))}
			copy(r.steps[i].next[:], l.Next)
		}
	})
	var forth, back graph
	team.Do(func() {
		r.exits = streets.Exits(net)
		forth = r.newGraph(r.exits, func(link int32) int32 { return r.steps[link].to })
	}, func() {
		r.entries = streets.Entries(net)
		back = r.newGraph(r.entries, func(link int32) int32 { return net.Links[link].From })
	})
	r.placeLandmarks(team, forth, back)
	r.scratch.New = func() any { return &search{labels: make([]label, len(r.steps))} }
	return r
}

func (r *Router) next(link int32) []int32 {
	if s := &r.steps[link]; int(s.turns) <= len(s.next) {
		return s.next[:s.turns]
	}
	return r.net.Links[link].Next
}

// placeLandmarks puts each landmark as far as possible from the earlier landmarks, and computes the
// bearings.
func (r *Router) placeLandmarks(team sim.Team, forth, back graph) {
	r.bearings = hugepages.Resize[bearing](nil, len(r.net.Junctions))
	nearest := forth.spread(r.net.Links[0].From)
	for k := range landmarks {
		mark := int32(slices.Index(nearest, slices.Max(nearest)))
		var from, to []int32
		team.Do(func() { from = forth.spread(mark) }, func() { to = back.spread(mark) })
		for j := range r.bearings {
			r.bearings[j][k] = from[j]
			r.bearings[j][landmarks+k] = -to[j]
			if away := min(from[j], to[j]); k == 0 || away < nearest[j] {
				nearest[j] = away
			}
		}
	}
}

// graph is a network without its turns, compact enough to be searched in the processor's cache.
type graph struct {
	// The arcs of junction j start at first[j].
	first []int32
	arcs  []arc
}

type arc struct{ to, cost int32 }

// newGraph returns the graph in which each junction has the given links.
func (r *Router) newGraph(links [][]int32, farEnd func(link int32) int32) graph {
	g := graph{first: make([]int32, len(links)+1), arcs: make([]arc, 0, len(r.steps))}
	for j, list := range links {
		for _, link := range list {
			g.arcs = append(g.arcs, arc{farEnd(link), r.steps[link].cost})
		}
		g.first[j+1] = int32(len(g.arcs))
	}
	return g
}

// spread returns the cost from a junction to all others.
func (g graph) spread(source int32) []int32 {
	costs := slices.Repeat([]int32{unreachable}, len(g.first)-1)
	costs[source] = 0
	frontier := heap{{0, source}}
	for len(frontier) > 0 {
		e := frontier.pop()
		if e.key != uint64(costs[e.item]) {
			continue
		}
		for _, a := range g.arcs[g.first[e.item]:g.first[e.item+1]] {
			if cost := costs[e.item] + a.cost; cost < costs[a.to] {
				costs[a.to] = cost
				frontier.push(entry{uint64(cost), a.to})
			}
		}
	}
	return costs
}

// leastCost returns a lower bound on the cost from a junction to the destination, whose bearing is
// goal.
func (r *Router) leastCost(junction int32, goal *bearing) (least int32) {
	for k, cost := range &r.bearings[junction] {
		least = max(least, goal[k]-cost)
	}
	return least
}

// query asks for a route that begins with one of the links in first, and ends at the junction to.
type query struct {
	first []int32
	to    int32
	// onto is a link into which the route must be able to turn at its end, or noLink.
	onto int32
	// salt chooses among routes of equal cost.
	salt uint32
	// delays, if not nil, are added to the costs. They are looked up for a trip that starts at the
	// time depart, in milliseconds.
	delays *delays
	depart int64
	// schedule, if not nil, adds the costs of the changes that last for a time.
	schedule *schedule
}

const noLink = -1

// search is the memory of one query.
type search struct {
	labels   []label
	frontier heap
	// round distinguishes the labels of this query from the stale labels of earlier queries.
	round uint32
	route []int32
}

// label describes the cheapest route found so far to the end of a link.
type label struct {
	cost     int64
	previous int32
	// round equals search.round while the route is tentative, and search.round + 1 once it is
	// final.
	round uint32
}

// find calls use with the cheapest route and its cost, and reports whether a route exists. The
// slice is valid only until use returns.
func (r *Router) find(q query, use func(route []int32, cost int64)) bool {
	s := r.scratch.Get().(*search)
	defer r.scratch.Put(s)
	s.round += 2
	if s.round == 0 {
		clear(s.labels)
		s.round = 2
	}
	last := r.explore(s, &q)
	if last == noLink {
		return false
	}
	s.route = s.route[:0]
	for link := last; link != noLink; link = s.labels[link].previous {
		s.route = append(s.route, link)
	}
	slices.Reverse(s.route)
	use(s.route, s.labels[last].cost)
	return true
}

// explore returns the last link of the cheapest route, or noLink.
func (r *Router) explore(s *search, q *query) int32 {
	// The low bits of a heap key break ties in favour of the newest entry, so that the search of a
	// regular grid goes straight to its goal.
	const orderBits = 24
	goal := &r.bearings[q.to]
	order := uint64(0)
	salt := q.salt
	s.frontier = s.frontier[:0]
	from := int32(noLink)
	links := q.first
	reached := int64(0)
	for {
		for _, link := range links { // lets the cache misses of all turns overlap
			prefetch.Value(&s.labels[link])
			prefetch.Value(&r.bearings[r.steps[link].to])
		}
		// Start at a pseudo-random turn, so that trips spread over routes of equal cost.
		salt = salt*747796405 + 2891336453
		k := int(uint64(salt>>8) * uint64(len(links)) >> 24)
		for range links {
			k++
			if k >= len(links) {
				k = 0
			}
			link := links[k]
			cost := reached + r.cost(q, link, from == noLink, reached)
			held := &s.labels[link]
			if held.round > s.round || held.round == s.round && held.cost <= cost {
				continue
			}
			*held = label{cost, from, s.round}
			order = (order - 1) & (1<<orderBits - 1)
			estimate := cost + int64(r.leastCost(r.steps[link].to, goal))
			s.frontier.push(entry{uint64(estimate)<<orderBits | order, link})
		}
		// Continue from the most promising link whose label is not final yet.
		from = noLink
		for from == noLink || s.labels[from].round > s.round {
			if len(s.frontier) == 0 {
				return noLink
			}
			from = s.frontier.pop().item
		}
		s.labels[from].round++
		links = r.next(from)
		reached = s.labels[from].cost
		if r.steps[from].to == q.to && (q.onto == noLink || slices.Contains(links, q.onto)) {
			return from
		}
	}
}

// cost returns the cost of a link, including delays, for a vehicle that enters the link elapsed
// milliseconds into its trip.
func (r *Router) cost(q *query, link int32, isFirst bool, elapsed int64) int64 {
	cost := int64(r.steps[link].cost)
	if q.schedule != nil {
		cost += q.schedule.extraCost(link, q.depart+elapsed)
	}
	if q.delays != nil {
		cost += q.delays.onLink(link, isFirst, q.depart+elapsed, cost)
	}
	return cost
}

// costOf returns the cost of a route as find would count it.
func (r *Router) costOf(q query, route []int32) (sum int64) {
	for i, link := range route {
		sum += r.cost(&q, link, i == 0, sum)
	}
	return sum
}

// Between returns the cheapest links that lead from the end of one link to the start of another.
func (r *Router) Between(from, to int32) (route []int32, ok bool) {
	if slices.Contains(r.next(from), to) {
		return nil, true
	}
	q := query{first: r.next(from), to: r.net.Links[to].From, onto: to}
	ok = r.find(q, func(found []int32, _ int64) { route = slices.Clone(found) })
	return route, ok
}

// heap is a binary heap. With container/heap, each push would allocate.
type heap []entry

type entry struct {
	key  uint64
	item int32
}

func (h *heap) push(e entry) {
	*h = append(*h, e)
	h.raise(len(*h)-1, e)
}

// raise sifts e up from the free index i to its place in the heap.
func (h heap) raise(i int, e entry) {
	for ; i > 0 && e.key < h[(i-1)/2].key; i = (i - 1) / 2 {
		h[i] = h[(i-1)/2]
	}
	h[i] = e
}

func (h *heap) pop() entry {
	s := *h
	n := len(s) - 1
	least := s[0]
	free := 0
	for child := 1; child < n; child = 2*free + 1 {
		if child+1 < n && s[child+1].key < s[child].key {
			child++
		}
		s[free] = s[child]
		free = child
	}
	s.raise(free, s[n])
	*h = s[:n]
	return least
}
