package roads

import (
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/compat/ruleset"
)

// This file holds the search before ruleset.RouteTies. The order of its steps decides between routes
// of equal cost, and stored runs depend on that order.

// Follow makes a new router follow the rules of a run.
func (r *Router) Follow(rules ruleset.Rules) {
	r.omitsDistance = rules.Lacks(ruleset.RoadNetworks)
	if rules.Lacks(ruleset.RouteTies) {
		r.byLinks = newLinkRouter(r)
	}
}

const linkLandmarks = 8

// linkRouter is A* with a label for each link.
type linkRouter struct {
	router *Router
	// bearings holds, for each junction, the costs from the landmarks and the negated costs back.
	bearings [][2 * linkLandmarks]int32
	// scratch is a pool of *linkSearch.
	scratch sync.Pool
}

func newLinkRouter(r *Router) *linkRouter {
	l := &linkRouter{router: r, bearings: make([][2 * linkLandmarks]int32, len(r.net.Junctions))}
	l.scratch.New = func() any {
		return &linkSearch{linkRouter: l, labels: make([]linkLabel, len(r.steps))}
	}
	end := func(link int32) int32 { return r.net.Links[link].To }
	start := func(link int32) int32 { return r.net.Links[link].From }
	nearest := l.spread(start(0), r.exits, end)
	for k := range linkLandmarks {
		mark := int32(slices.Index(nearest, slices.Max(nearest)))
		from := l.spread(mark, r.exits, end)
		to := l.spread(mark, r.entries, start)
		for j := range l.bearings {
			l.bearings[j][k] = from[j]
			l.bearings[j][linkLandmarks+k] = -to[j]
			if away := min(from[j], to[j]); k == 0 || away < nearest[j] {
				nearest[j] = away
			}
		}
	}
	return l
}

// spread returns the cost from a junction to all others along some links, whatever the turns.
func (l *linkRouter) spread(source int32, links [][]int32, farEnd func(int32) int32) []int32 {
	costs := slices.Repeat([]int32{unreachable}, len(links))
	costs[source] = 0
	var open frontier
	open.push(entry{state: source})
	for !open.isEmpty() {
		e := open.pop()
		if e.key != uint64(costs[e.state]) {
			continue
		}
		for _, link := range links[e.state] {
			cost := costs[e.state] + l.router.steps[link].cost
			if j := farEnd(link); cost < costs[j] {
				costs[j] = cost
				open.push(entry{key: uint64(cost), state: j})
			}
		}
	}
	return costs
}

// bound returns a lower bound on the cost between two junctions.
func (l *linkRouter) bound(from, to int32) (least int32) {
	for k, cost := range &l.bearings[from] {
		least = max(least, l.bearings[to][k]-cost)
	}
	return least
}

// linkSearch is the memory of one query.
type linkSearch struct {
	*linkRouter
	labels []linkLabel
	// offered lists the link of each entry that the frontier has been given.
	offered  []int32
	frontier frontier
}

// linkLabel describes the cheapest route found to the end of a link.
type linkLabel struct {
	cost               int64
	previous           int32
	isReached, isFinal bool
}

// find implements Router.find.
func (l *linkRouter) find(q query, use func(route []int32, cost int64)) bool {
	r := l.router
	s := l.scratch.Get().(*linkSearch)
	defer l.scratch.Put(s)
	s.reset()
	s.offer(&q, noLink, q.first, 0)
	for !s.frontier.isEmpty() {
		link := s.frontier.pop().label
		label := &s.labels[link]
		if label.isFinal {
			continue
		}
		label.isFinal = true
		if r.net.Links[link].To == q.to && (q.onto == noLink || r.hasTurn(link, q.onto)) {
			use(s.trace(link), label.cost)
			return true
		}
		s.offer(&q, link, r.next(link), label.cost)
	}
	return false
}

func (s *linkSearch) reset() {
	for _, link := range s.offered {
		s.labels[link] = linkLabel{}
	}
	s.offered = s.offered[:0]
	s.frontier.clear()
}

// offer extends the route that ends with the link from, at the cost reached, by each of the links.
func (s *linkSearch) offer(q *query, from int32, links []int32, reached int64) {
	const orderBits = 24 // Among equal estimates, the latest comes first.
	q.stir()
	first := 1 + int(uint64(q.salt>>8)*uint64(len(links))>>24)
	for i := range links {
		link := links[(first+i)%len(links)]
		step := &s.router.steps[link]
		cost := reached + q.withDelays(int64(step.cost), link, from == noLink, reached)
		held := &s.labels[link]
		if step.isClosed || held.isFinal || (held.isReached && held.cost <= cost) {
			continue
		}
		*held = linkLabel{cost: cost, previous: from, isReached: true}
		s.offered = append(s.offered, link)
		estimate := cost + int64(s.bound(s.router.net.Links[link].To, q.to))
		order := uint64(-len(s.offered)) & (1<<orderBits - 1)
		s.frontier.push(entry{key: uint64(estimate)<<orderBits | order, label: link})
	}
}

func (s *linkSearch) trace(last int32) (route []int32) {
	for link := last; link != noLink; link = s.labels[link].previous {
		route = append(route, link)
	}
	slices.Reverse(route)
	return route
}
