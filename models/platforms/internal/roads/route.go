package roads

import (
	"math"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/models/platforms/internal/roads/internal/hierarchy"
	"github.com/simnode/simnode/sim"
)

// Router finds the cheapest routes along the allowed turns of a network. It is A*, guided by a
// hierarchy, which also finds the routes of empty roads by itself. A mesh has no good hierarchy, so
// there landmarks are the guide (Goldberg and Harrelson, 2005). Costs are whole numbers, so that
// equal routes tie exactly. Any number of handlers may use a Router at once.
//
// A route contains no closed link and no sequence of streets.Forbidden, and enters streets that are
// closed to through traffic as seldom as it can.
type Router struct {
	net   *streets.Network
	steps []step
	// exits and entries list the links that start and that end at each junction.
	exits, entries [][]int32
	states
	// emptyRoads is nil in a mesh, and bearings is empty elsewhere.
	emptyRoads *hierarchy.Metric
	bearings   bearings
	// scratch is a pool of *search.
	scratch sync.Pool
}

// step is a compact copy of what routes need of a link.
type step struct {
	// state is the state of a route that consists of the link alone.
	state int32
	cost  int32
	// turns is the length of streets.Link.Next, up to 255. next is a copy of that slice if it fits.
	turns             uint8
	isLocal, isClosed bool
	// straight is the index in streets.Link.Next of the link that counts as straight on.
	straight uint8
	next     [3]int32
	// length is in metres.
	length float64
}

const (
	noLink = -1
	// unreachable is the highest cost of a link.
	unreachable = 1 << 29
	// linksPerTask is the number of links that a worker takes at once.
	linksPerTask = 1024
)

// NewRouter returns a router for the given cost of each link. Costs are rounded to thousandths, and
// a link that costs +Inf is closed. The team's workers call cost concurrently.
func NewRouter(team sim.Team, net *streets.Network, cost func(link int) float64) *Router {
	r := newRouterWithoutGuide(team, net, cost)
	if !r.buildHierarchy(team, cutOfRoads(len(net.Junctions))) {
		r.takeBearings(team)
	}
	return r
}

// newRouterWithoutGuide returns a router for searches that have no single destination.
func newRouterWithoutGuide(
	team sim.Team, net *streets.Network, cost func(link int) float64,
) *Router {
	r := &Router{net: net, steps: hugepages.Resize[step](nil, len(net.Links))}
	team.Ranges(len(net.Links), linksPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			l := &net.Links[i]
			exact := cost(i)
			r.steps[i] = step{
				state:    l.To,
				cost:     int32(min(math.Round(exact*1000), unreachable)),
				turns:    uint8(min(len(l.Next), math.MaxUint8)),
				straight: straightest(net, l),
				length:   l.Length,
				isLocal:  l.Local,
				isClosed: math.IsInf(exact, 1),
			}
			copy(r.steps[i].next[:], l.Next)
		}
	})
	team.Do(func() { r.exits = streets.Exits(net) }, func() { r.entries = streets.Entries(net) })
	r.addStates()
	r.connectStates()
	r.scratch.New = func() any { return &search{router: r} }
	return r
}

func (r *Router) next(link int32) []int32 {
	if s := &r.steps[link]; int(s.turns) <= len(s.next) {
		return s.next[:s.turns]
	}
	return r.net.Links[link].Next
}

func (r *Router) hasTurn(from, to int32) bool { return slices.Contains(r.next(from), to) }

// query asks for a route to the junction to.
type query struct {
	// behind holds the last links of a vehicle that is already under way, in the order driven. They
	// count for forbidden sequences and local streets, but are not part of the route.
	behind []int32
	// The route of such a vehicle begins with one of the links in first. A whole trip has nothing
	// behind it, and starts at the junction from.
	first    []int32
	from, to int32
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
	// shunsClosures makes a link unreachable if it is closed between depart and the arrival there.
	shunsClosures bool
	// surcharges, if not nil, holds a further cost of each link, which need not be whole. It is for
	// search.reachAll, and takes the place of delays and schedule.
	surcharges []float64
}

func (q *query) isWhole() bool { return len(q.behind) == 0 }

// find calls use with the cheapest route and its cost, and reports whether a route exists. The
// slice is valid only until use returns.
func (r *Router) find(q query, use func(route []int32, cost int64)) bool {
	s := r.scratch.Get().(*search)
	defer r.scratch.Put(s)
	if r.emptyRoads != nil && q.isWhole() && q.delays == nil && s.climb(r.emptyRoads, &q) {
		// No change makes a link cheaper, so this is the best route unless it meets one.
		cost := r.costOf(q, s.route)
		if q.schedule == nil || cost == r.costOf(query{}, s.route) {
			use(s.route, cost)
			return true
		}
	}
	// A loose search is much faster, and its route is the cheapest if all its turns are allowed.
	// Only a strict search distinguishes the links by which a route reaches the last junction.
	last, ok := s.reach(&q, q.onto != noLink)
	if ok && !r.allowsTurns(s.trace(last)) {
		if last, ok = s.reach(&q, true); ok {
			s.trace(last)
		}
	}
	if ok {
		use(s.route, int64(s.labels[last].cost))
	}
	return ok
}

func (r *Router) allowsTurns(route []int32) bool {
	for i, link := range route[1:] {
		if !r.hasTurn(route[i], link) {
			return false
		}
	}
	return true
}

// withDelays returns the cost of a link plus its delays, for a vehicle that enters the link elapsed
// milliseconds into its trip.
func (q *query) withDelays(cost int64, link int32, isFirst bool, elapsed int64) int64 {
	if q.schedule != nil {
		cost += q.schedule.extraCost(link, q.depart+elapsed)
		if q.shunsClosures && q.schedule.closesWithin(link, q.depart, q.depart+elapsed) {
			cost += unreachable
		}
	}
	if q.delays != nil {
		cost += q.delays.onLink(link, isFirst, q.depart+elapsed, cost)
	}
	return cost
}

// costOf returns the cost of a route as find would count it.
func (r *Router) costOf(q query, route []int32) (sum int64) {
	for i, link := range route {
		sum += q.withDelays(int64(r.steps[link].cost), link, i == 0, sum)
	}
	return sum
}

// Between returns the cheapest links that lead from the end of one link to the start of another.
// The two links themselves may be closed.
func (r *Router) Between(from, to int32) (route []int32, ok bool) {
	return r.between(from, to, query{})
}

// between is Between with the time and the schedule of a query.
func (r *Router) between(from, to int32, q query) (route []int32, ok bool) {
	if r.hasTurn(from, to) {
		return nil, true
	}
	q.behind = []int32{from}
	q.first = r.next(from)
	q.to = r.net.Links[to].From
	q.onto = to
	ok = r.find(q, func(found []int32, _ int64) { route = slices.Clone(found) })
	return route, ok
}
