package roads

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/streets"
)

// Assignment is Wardrop's equilibrium under the travel-time functions of the links: no route that is
// used costs more than another between the same junctions.
type Assignment struct {
	// Flows holds the trips on each link, which need not be whole, and Times its seconds.
	Flows, Times []float64
	// Seconds is the time over which the trips start.
	Seconds float64
	// Gap is the share of the total cost that all would save on their cheapest routes.
	Gap    float64
	Rounds int
	// Longest is the most seconds that a route takes.
	Longest float64
	// routes holds the route of each trip, or nil if there is none.
	routes [][]int32
}

const (
	// maxRounds limits the searches for new routes, and shiftsInRound is how often the trips are
	// shifted among the known ones after each.
	maxRounds, shiftsInRound = 200, 12
	// maxAssignment limits the product of origins and links, and so the time of a round.
	maxAssignment = 1e8
)

// pair is the trips between two junctions.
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
	// fixed holds the cost of each link besides its time, and slopes the derivative of that time.
	fixed, slopes []float64
	// costs and previous are those of the cheapest way from one origin to the end of each link.
	costs    []float64
	previous []int32
	// arrivals holds, by junction, the last link of the cheapest way there.
	arrivals []int32
	exits    [][]int32
	// marks tells which of two routes have a link.
	marks []int8
}

// Assign computes the equilibrium of a demand, until its gap is at most the given one. fixed returns
// what a link costs besides its time, in seconds.
func Assign(net *streets.Network, d *Demand, fixed func(l *streets.Link) float64, gap float64) (*Assignment, error) {
	n := len(net.Links)
	a := &assigner{
		net: net, fixed: make([]float64, n), slopes: make([]float64, n), costs: make([]float64, n), previous: make([]int32, n),
		marks: make([]int8, n), arrivals: make([]int32, len(net.Junctions)), exits: make([][]int32, len(net.Junctions)),
	}
	a.Flows, a.Times, a.Seconds = make([]float64, n), make([]float64, n), float64(d.Hours())*3600
	for i := range net.Links {
		l := &net.Links[i]
		a.fixed[i], a.exits[l.From] = max(fixed(l), 0), append(a.exits[l.From], int32(i))
		a.load(int32(i), 0)
	}
	pairs := d.pairs()
	origins := len(slices.CompactFunc(slices.Clone(pairs), func(p, q pair) bool { return p.from == q.from }))
	if origins*n > maxAssignment {
		return nil, fmt.Errorf("%d origins times %d links are more than %d", origins, n, int(maxAssignment))
	}
	for a.Gap = math.Inf(1); a.Gap > gap && a.Rounds < maxRounds; a.Rounds++ {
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

func comparePairs(p, q pair) int { return cmp.Or(cmp.Compare(p.from, q.from), cmp.Compare(p.to, q.to)) }

// pairs sums the trips, as they were before rounding, by origin and destination.
func (d *Demand) pairs() (pairs []pair) {
	index := map[[2]int32]int{}
	add := func(from, to int32, trips float64) {
		i, ok := index[[2]int32{from, to}]
		if !ok {
			i, index[[2]int32{from, to}], pairs = len(pairs), len(pairs), append(pairs, pair{from: from, to: to})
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

// load changes the flow of a link, and so its time.
func (a *assigner) load(link int32, change float64) {
	l := &a.net.Links[link]
	a.Flows[link] = max(a.Flows[link]+change, 0)
	capacity := l.Capacity * a.Seconds
	// The least load keeps the slope finite for a power below 1.
	load := max(a.Flows[link]/capacity, 1e-12)
	extra := fp.Unfused(l.FreeTime * l.B * min(power(load, l.Power), 1e100))
	a.Times[link], a.slopes[link] = l.FreeTime+extra, extra*l.Power/(load*capacity)
}

func power(x, exponent float64) float64 {
	if exponent == 4 { // the usual one
		return x * x * x * x
	}
	return fp.Pow(x, exponent)
}

func (a *assigner) cost(link int32) float64 { return a.Times[link] + a.fixed[link] }

// search finds the cheapest ways from an origin, by Dijkstra's algorithm.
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
	for offer(a.exits[origin], noLink, 0); len(frontier) > 0; {
		if e := frontier.pop(); e.key == math.Float64bits(a.costs[e.item]) {
			l := &a.net.Links[e.item]
			if a.arrivals[l.To] == noLink {
				a.arrivals[l.To] = e.item
			}
			offer(l.Next, e.item, a.costs[e.item])
		}
	}
}

// eachReached calls f for each pair that has a route, with the last link of the cheapest.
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

// addRoutes gives each pair its cheapest route, if that is new.
func (a *assigner) addRoutes(pairs []pair) {
	var links []int32
	a.eachReached(pairs, func(p *pair, last int32) {
		for links = links[:0]; last != noLink; last = a.previous[last] {
			links = append(links, last)
		}
		slices.Reverse(links)
		if len(p.routes) == 0 {
			p.routes = []routeFlow{{links: slices.Clone(links), trips: p.trips}}
			for _, link := range links {
				a.load(link, p.trips)
			}
		} else if !slices.ContainsFunc(p.routes, func(r routeFlow) bool { return slices.Equal(r.links, links) }) {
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

// shift moves trips from the dearer routes of a pair to its cheapest, by a step of Newton's method.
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
		r, slope := &p.routes[i+1], 0.0
		excess := a.costOf(r) - a.costOf(best)
		if excess <= 0 {
			continue
		}
		a.eachDifference(best, r, func(link int32, _ float64) { slope += a.slopes[link] })
		moved := min(r.trips, excess/slope)
		r.trips, best.trips = r.trips-moved, best.trips+moved
		a.eachDifference(best, r, func(link int32, sign float64) { a.load(link, fp.Unfused(sign*moved)) })
	}
	p.routes = p.routes[:1+len(slices.DeleteFunc(p.routes[1:], func(r routeFlow) bool { return r.trips == 0 }))]
}

// eachDifference calls f for the links that only one of two routes has, with 1 for those of the
// first and -1 for the others.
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
	if a.Gap = 0; total > least {
		a.Gap = (total - least) / total
	}
}

// routeTrips gives each trip the route of its pair that is furthest below its share.
func (a *assigner) routeTrips(trips []Trip, pairs []pair) {
	a.routes = make([][]int32, len(trips))
	for i, trip := range trips {
		k, _ := slices.BinarySearchFunc(pairs, pair{from: trip.From, to: trip.To}, comparePairs)
		p := &pairs[k]
		if len(p.routes) == 0 {
			continue
		}
		p.sent++
		lack := func(r *routeFlow) float64 { return fp.Unfused(r.trips*p.sent) - fp.Unfused(r.sent*p.trips) }
		chosen := &p.routes[0]
		for k := range p.routes {
			if lack(&p.routes[k]) > lack(chosen) {
				chosen = &p.routes[k]
			}
		}
		chosen.sent++
		a.routes[i], a.Longest = chosen.links, max(a.Longest, a.costOf(chosen))
	}
}
