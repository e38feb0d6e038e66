package roads

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/streets"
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
}

// assigner finds an Assignment by gradient projection (Jayakrishnan and others, 1994).
type assigner struct {
	Assignment
	net *streets.Network
	// fixed holds the cost of each link besides its travel time.
	fixed []float64
	// slopes holds the derivative of each link's travel time with respect to its flow.
	slopes []float64
	// costs holds the cost of the cheapest route from the current origin to the end of each link.
	costs []float64
	// previous holds the link that precedes each link on its cheapest route.
	previous []int32
	// arrivals holds the last link of the cheapest route to each junction.
	arrivals []int32
	exits    [][]int32
	// marks is scratch space for eachDifference. It is all zeros between calls.
	marks []int8
}

// Assign computes the equilibrium of a demand, and stops once Assignment.Gap is at most gap. fixed
// returns the cost of a link besides its travel time, in seconds.
func Assign(
	net *streets.Network, d *Demand, fixed func(l *streets.Link) float64, gap float64,
) (*Assignment, error) {
	n := len(net.Links)
	a := &assigner{
		net:      net,
		fixed:    make([]float64, n),
		slopes:   make([]float64, n),
		costs:    make([]float64, n),
		previous: make([]int32, n),
		marks:    make([]int8, n),
		arrivals: make([]int32, len(net.Junctions)),
		exits:    make([][]int32, len(net.Junctions)),
	}
	a.Flows = make([]float64, n)
	a.Times = make([]float64, n)
	a.Seconds = float64(d.Hours()) * 3600
	for i := range net.Links {
		l := &net.Links[i]
		a.fixed[i] = max(fixed(l), 0)
		a.exits[l.From] = append(a.exits[l.From], int32(i))
		a.load(int32(i), 0)
	}
	pairs := d.pairs()
	sameOrigin := func(p, q pair) bool { return p.from == q.from }
	origins := len(slices.CompactFunc(slices.Clone(pairs), sameOrigin))
	if origins*n > maxAssignment {
		return nil, fmt.Errorf("%d origins times %d links are more than %d",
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
}

func power(x, exponent float64) float64 {
	if exponent == 4 { // a fast path for the usual exponent
		return x * x * x * x
	}
	return fp.Pow(x, exponent)
}

func (a *assigner) cost(link int32) float64 { return a.Times[link] + a.fixed[link] }

// search finds the cheapest routes from an origin, by Dijkstra's algorithm.
func (a *assigner) search(origin int32) {
	for i := range a.costs {
		a.costs[i] = math.Inf(1)
	}
	for j := range a.arrivals {
		a.arrivals[j] = noLink
	}
	var frontier heap
	offer := func(links []int32, from int32, reached float64) {
		for _, link := range links {
			if cost := reached + a.cost(link); cost < a.costs[link] {
				a.costs[link], a.previous[link] = cost, from
				frontier.push(entry{math.Float64bits(cost), link})
			}
		}
	}
	offer(a.exits[origin], noLink, 0)
	for len(frontier) > 0 {
		if e := frontier.pop(); e.key == math.Float64bits(a.costs[e.item]) {
			l := &a.net.Links[e.item]
			if a.arrivals[l.To] == noLink {
				a.arrivals[l.To] = e.item
			}
			offer(l.Next, e.item, a.costs[e.item])
		}
	}
}

// eachReached calls f for each pair whose destination can be reached, with the last link of the
// pair's cheapest route.
func (a *assigner) eachReached(pairs []pair, f func(p *pair, last int32)) {
	for i := range pairs {
		p := &pairs[i]
		if i == 0 || p.from != pairs[i-1].from {
			a.search(p.from)
		}
		if last := a.arrivals[p.to]; last != noLink {
			f(p, last)
		}
	}
}

// addRoutes adds the cheapest route of each pair to the pair's routes, unless it is known already.
func (a *assigner) addRoutes(pairs []pair) {
	var links []int32
	isKnown := func(r routeFlow) bool { return slices.Equal(r.links, links) }
	a.eachReached(pairs, func(p *pair, last int32) {
		links = links[:0]
		for ; last != noLink; last = a.previous[last] {
			links = append(links, last)
		}
		slices.Reverse(links)
		if len(p.routes) == 0 {
			p.routes = []routeFlow{{links: slices.Clone(links), trips: p.trips}}
			for _, link := range links {
				a.load(link, p.trips)
			}
		} else if !slices.ContainsFunc(p.routes, isKnown) {
			p.routes = append(p.routes, routeFlow{links: slices.Clone(links)})
			a.shift(p)
		}
	})
}

func (a *assigner) costOf(r *routeFlow) (sum float64) {
	for _, link := range r.links {
		sum += a.cost(link)
	}
	return sum
}

// shift moves trips from the other routes of a pair to its cheapest route, by one step of Newton's
// method. It drops the other routes that have no trips left.
func (a *assigner) shift(p *pair) {
	if len(p.routes) < 2 {
		return
	}
	for i := range p.routes[1:] {
		if a.costOf(&p.routes[i+1]) < a.costOf(&p.routes[0]) {
			p.routes[0], p.routes[i+1] = p.routes[i+1], p.routes[0]
		}
	}
	best := &p.routes[0]
	for i := range p.routes[1:] {
		r := &p.routes[i+1]
		excess := a.costOf(r) - a.costOf(best)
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
	a.eachReached(pairs, func(p *pair, last int32) { least += fp.Unfused(p.trips * a.costs[last]) })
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
