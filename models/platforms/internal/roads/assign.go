package roads

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// Assignment is Wardrop's equilibrium under the travel-time functions of the links: no route that
// is used costs more than another between the same junctions.
type Assignment struct {
	// Flows holds the number of trips on each link, which need not be whole.
	Flows []float64
	// Times holds the travel time of each link, in seconds.
	Times []float64
	// Seconds is the time over which the trips start.
	Seconds float64
	// Gap is the share of the total cost that would be saved if every trip took its cheapest route.
	Gap    float64
	Rounds int
	// Unmet is set if the rounds have run out before the gap that was asked for.
	Unmet bool
	// Longest is the cost of the most expensive route that a trip takes, in seconds.
	Longest float64
	// routes holds the route of each trip, or nil if there is none.
	routes [][]int32
}

const (
	// maxRounds limits the number of rounds, each of which searches for new routes.
	maxRounds = 200
	// shiftsInRound is how many times a round shifts trips among the known routes.
	shiftsInRound = 12
	// maxAssignment limits the product of origins and links, and so the time of a round.
	maxAssignment = 1e8
)

// pair holds the trips from one junction to another.
type pair struct {
	from, to int32
	trips    float64
	routes   []routeFlow
	// sent counts the whole trips that have been given a route.
	sent float64
}

type routeFlow struct {
	links       []int32
	trips, sent float64
	// penalty is the price of entering local streets, in seconds.
	penalty float64
}

// assigner finds an Assignment by gradient projection (Jayakrishnan and others, 1994).
type assigner struct {
	Assignment
	net *streets.Network
	// fixed holds the cost of each link besides its travel time.
	fixed []float64
	// slopes holds the derivative of each link's travel time with respect to its flow.
	slopes []float64
	// costs holds the whole cost of each link in the router's unit, which is the millisecond.
	costs []float64
	// search holds the cheapest routes from the current origin.
	search search
	// arrivals holds the last label of the cheapest route to each junction.
	arrivals []int32
	// marks is scratch space for eachDifference. It is all zeros between calls.
	marks []int8
}

// Assign computes the equilibrium of a demand, and stops once Assignment.Gap is at most gap. fixed
// returns the cost of a link besides its travel time, in seconds, or +Inf if the link is closed.
func Assign(
	net *streets.Network, d *Demand, fixed func(l *streets.Link) float64, gap float64,
) (*Assignment, error) {
	n := len(net.Links)
	a := &assigner{
		net:      net,
		fixed:    make([]float64, n),
		slopes:   make([]float64, n),
		costs:    make([]float64, n),
		marks:    make([]int8, n),
		arrivals: make([]int32, len(net.Junctions)),
	}
	a.Flows = make([]float64, n)
	a.Times = make([]float64, n)
	a.Seconds = float64(d.BusyHours()) * 3600
	// The router knows only which links are closed. The costs come with each query.
	closures := make([]float64, n)
	for i := range net.Links {
		if cost := fixed(&net.Links[i]); math.IsInf(cost, 1) {
			closures[i] = cost
		} else {
			a.fixed[i] = max(cost, 0)
		}
		a.load(int32(i), 0)
	}
	a.search.router = newRouterWithoutGuide(sim.Team{}, net, func(link int) float64 {
		return closures[link]
	})
	pairs := d.pairs()
	sameOrigin := func(p, q pair) bool { return p.from == q.from }
	origins := len(slices.CompactFunc(slices.Clone(pairs), sameOrigin))
	if origins*n > maxAssignment {
		return nil, fmt.Errorf("%d origins times %d links exceed the limit of %d",
			origins, n, int(maxAssignment))
	}
	a.Gap = math.Inf(1)
	for ; a.Gap > gap && a.Rounds < maxRounds; a.Rounds++ {
		a.addRoutes(pairs)
		for range shiftsInRound {
			for i := range pairs {
				a.shift(&pairs[i])
			}
		}
		a.measureGap(pairs)
	}
	a.Unmet = a.Gap > gap
	a.routeTrips(d.Trips, pairs)
	return &a.Assignment, nil
}

func comparePairs(p, q pair) int {
	return cmp.Or(cmp.Compare(p.from, q.from), cmp.Compare(p.to, q.to))
}

// pairs sums the trips, as they were before rounding, by origin and destination.
func (d *Demand) pairs() (pairs []pair) {
	index := map[[2]int32]int{}
	add := func(from, to int32, trips float64) {
		i, ok := index[[2]int32{from, to}]
		if !ok {
			i = len(pairs)
			index[[2]int32{from, to}] = i
			pairs = append(pairs, pair{from: from, to: to})
		}
		pairs[i].trips += trips
	}
	for _, trip := range d.Trips {
		add(trip.From, trip.To, 1)
	}
	for _, f := range d.fractions {
		add(f.from, f.to, f.trips)
	}
	slices.SortFunc(pairs, comparePairs)
	return pairs
}

// load adds change to the flow of a link, and updates the link's time and slope.
func (a *assigner) load(link int32, change float64) {
	l := &a.net.Links[link]
	a.Flows[link] = max(a.Flows[link]+change, 0)
	capacity := l.Capacity * a.Seconds
	// A lower limit on the load keeps the slope finite for a power below 1.
	load := max(a.Flows[link]/capacity, 1e-12)
	extra := fp.Unfused(l.FreeTime * l.B * min(power(load, l.Power), 1e100))
	a.Times[link] = l.FreeTime + extra
	a.slopes[link] = extra * l.Power / (load * capacity)
	a.costs[link] = a.cost(link) * 1000
}

func power(x, exponent float64) float64 {
	if exponent == 4 { // a fast path for the usual exponent
		return x * x * x * x
	}
	return fp.Pow(x, exponent)
}

func (a *assigner) cost(link int32) float64 { return a.Times[link] + a.fixed[link] }

// eachReached calls f for each pair whose destination can be reached, with the pair's cheapest
// route. The route's links are valid only until f returns.
func (a *assigner) eachReached(pairs []pair, f func(p *pair, cheapest routeFlow)) {
	router := a.search.router
	for i := range pairs {
		p := &pairs[i]
		if i == 0 || p.from != pairs[i-1].from {
			a.search.reachAll(&query{from: p.from, surcharges: a.costs}, a.arrivals)
		}
		if last := a.arrivals[p.to]; last != noLabel {
			links := a.search.trace(last)
			f(p, routeFlow{links: links, penalty: router.penaltyOf(links) / 1000})
		}
	}
}

// addRoutes adds the cheapest route of each pair to the pair's routes, unless it is known already.
func (a *assigner) addRoutes(pairs []pair) {
	a.eachReached(pairs, func(p *pair, cheapest routeFlow) {
		isSame := func(r routeFlow) bool { return slices.Equal(r.links, cheapest.links) }
		if slices.ContainsFunc(p.routes, isSame) {
			return
		}
		cheapest.links = slices.Clone(cheapest.links)
		if len(p.routes) == 0 {
			cheapest.trips = p.trips
			for _, link := range cheapest.links {
				a.load(link, p.trips)
			}
		}
		p.routes = append(p.routes, cheapest)
		a.shift(p)
	})
}

func (a *assigner) costOf(r *routeFlow) (sum float64) {
	for _, link := range r.links {
		sum += a.cost(link)
	}
	return sum
}

// excess returns how much more a route costs than another, with penalties.
func (a *assigner) excess(r, other *routeFlow) float64 {
	return a.costOf(r) - a.costOf(other) + (r.penalty - other.penalty)
}

// shift moves trips from the other routes of a pair to its cheapest route, by one step of Newton's
// method. It drops the other routes that have no trips left.
func (a *assigner) shift(p *pair) {
	if len(p.routes) < 2 {
		return
	}
	for i := range p.routes[1:] {
		if a.excess(&p.routes[i+1], &p.routes[0]) < 0 {
			p.routes[0], p.routes[i+1] = p.routes[i+1], p.routes[0]
		}
	}
	best := &p.routes[0]
	for i := range p.routes[1:] {
		r := &p.routes[i+1]
		excess := a.excess(r, best)
		if excess <= 0 {
			continue
		}
		slope := 0.0
		a.eachDifference(best, r, func(link int32, _ float64) { slope += a.slopes[link] })
		moved := min(r.trips, excess/slope)
		r.trips -= moved
		best.trips += moved
		a.eachDifference(best, r, func(link int32, sign float64) {
			a.load(link, fp.Unfused(sign*moved))
		})
	}
	used := slices.DeleteFunc(p.routes[1:], func(r routeFlow) bool { return r.trips == 0 })
	p.routes = p.routes[:1+len(used)]
}

// eachDifference calls f for each link that is on only one of two routes. The sign is 1 for a link
// of the first route, and -1 for a link of the second.
func (a *assigner) eachDifference(first, second *routeFlow, f func(link int32, sign float64)) {
	for _, link := range first.links {
		a.marks[link]++
	}
	for _, link := range second.links {
		a.marks[link]--
	}
	for _, links := range [...][]int32{first.links, second.links} {
		for _, link := range links {
			if a.marks[link] != 0 {
				f(link, float64(a.marks[link]))
				a.marks[link] = 0
			}
		}
	}
}

func (a *assigner) measureGap(pairs []pair) {
	total, least := 0.0, 0.0
	a.eachReached(pairs, func(p *pair, cheapest routeFlow) {
		least += fp.Unfused(p.trips * a.costOf(&cheapest))
		// Only the penalties that could be avoided count, or they would dwarf the gap.
		for _, r := range p.routes {
			total += fp.Unfused(r.trips * (r.penalty - cheapest.penalty))
		}
	})
	for link, flow := range a.Flows {
		total += fp.Unfused(flow * a.cost(int32(link)))
	}
	a.Gap = 0
	if total > least {
		a.Gap = (total - least) / total
	}
}

// routeTrips gives each trip one of its pair's routes: the route that is furthest below its share
// of the trips so far.
func (a *assigner) routeTrips(trips []Trip, pairs []pair) {
	a.routes = make([][]int32, len(trips))
	for i, trip := range trips {
		k, _ := slices.BinarySearchFunc(pairs, pair{from: trip.From, to: trip.To}, comparePairs)
		p := &pairs[k]
		if len(p.routes) == 0 {
			continue
		}
		p.sent++
		lack := func(r *routeFlow) float64 {
			return fp.Unfused(r.trips*p.sent) - fp.Unfused(r.sent*p.trips)
		}
		chosen := &p.routes[0]
		for k := range p.routes {
			if lack(&p.routes[k]) > lack(chosen) {
				chosen = &p.routes[k]
			}
		}
		chosen.sent++
		a.routes[i] = chosen.links
		a.Longest = max(a.Longest, a.costOf(chosen))
	}
}
