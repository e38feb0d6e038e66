package roads

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// longestSequence is the length of the longest forbidden sequence in a restrictedNetwork.
const longestSequence = 5

// restrictedNetwork returns a random network or a grid, with closed and local links, banned turns
// and forbidden sequences that overlap. A closed link has a free time of +Inf.
func restrictedNetwork(r *rand.Rand) *streets.Network {
	net := randomNetwork(r)
	if r.IntN(2) == 0 {
		net = gridNetwork(2+r.IntN(4), false)
	}
	shareOfLocal := float64(r.IntN(3)) / 5
	for i := range net.Links {
		l := &net.Links[i]
		l.FreeTime = float64(r.IntN(6))
		l.Local = r.Float64() < shareOfLocal
		if r.IntN(10) == 0 {
			l.FreeTime = math.Inf(1)
		}
		l.Next = slices.DeleteFunc(l.Next, func(int32) bool { return r.IntN(12) == 0 })
	}
	for range r.IntN(len(net.Links)) {
		walk := randomWalk(r, net, 8)
		for len(walk) >= 3 {
			streets.Forbid(net, walk[:min(3+r.IntN(longestSequence-2), len(walk))]...)
			walk = walk[r.IntN(len(walk)+1):]
		}
	}
	return net
}

func randomWalk(r *rand.Rand, net *streets.Network, links int) []int32 {
	walk := []int32{r.Int32N(int32(len(net.Links)))}
	for range links - 1 {
		if next := net.Links[walk[len(walk)-1]].Next; len(next) > 0 {
			walk = append(walk, next[r.IntN(len(next))])
		}
	}
	return walk
}

// mayFollow reports whether a link may follow those driven, closed or not.
func mayFollow(net *streets.Network, driven []int32, link int32) bool {
	if len(driven) > 0 && !slices.Contains(net.Links[driven[len(driven)-1]].Next, link) {
		return false
	}
	return !slices.ContainsFunc(streets.Forbidden(net), func(sequence []int32) bool {
		n := len(sequence) - 1
		return sequence[n] == link && len(driven) >= n &&
			slices.Equal(driven[len(driven)-n:], sequence[:n])
	})
}

// drive is a route so far, as the rules of the network see it.
type drive struct {
	// links begins with query.behind.
	links []int32
	// localEntries counts how often the route has entered local streets.
	localEntries int
	cost         int64
}

func (d drive) isBetter(other drive) bool {
	return d.localEntries < other.localEntries ||
		d.localEntries == other.localEntries && d.cost < other.cost
}

// along returns the drive extended by a link, and whether that is allowed.
func (d drive) along(net *streets.Network, q *query, link int32) (drive, bool) {
	l := &net.Links[link]
	if math.IsInf(l.FreeTime, 1) || !mayFollow(net, d.links, link) {
		return d, false
	}
	if l.Local && (len(d.links) == 0 || !net.Links[d.links[len(d.links)-1]].Local) {
		d.localEntries++
	}
	d.cost += q.withDelays(int64(l.FreeTime*1000), link, len(d.links) == len(q.behind), d.cost)
	d.links = append(slices.Clip(d.links), link)
	return d, true
}

func (d drive) answers(net *streets.Network, q *query) bool {
	return net.Links[d.links[len(d.links)-1]].To == q.to &&
		(q.onto == noLink || mayFollow(net, d.links, q.onto))
}

func firstLinks(net *streets.Network, q *query) []int32 {
	if q.isWhole() {
		return streets.Exits(net)[q.from]
	}
	return q.first
}

// bestDrive tries all routes, except where a route with the same last links was as good.
func bestDrive(net *streets.Network, q *query) (best drive, ok bool) {
	known := map[[longestSequence - 1]int32]drive{}
	open := []drive{{links: q.behind}}
	for links := firstLinks(net, q); len(open) > 0; open = open[1:] {
		if d := open[0]; len(d.links) > len(q.behind) {
			links = net.Links[d.links[len(d.links)-1]].Next
		}
		for _, link := range links {
			d, isAllowed := open[0].along(net, q, link)
			if !isAllowed {
				continue
			}
			var ending [longestSequence - 1]int32
			for i := range min(len(ending), len(d.links)) {
				ending[i] = d.links[len(d.links)-1-i] + 1
			}
			if other, isKnown := known[ending]; isKnown && !d.isBetter(other) {
				continue
			}
			known[ending] = d
			open = append(open, d)
			if d.answers(net, q) && (!ok || d.isBetter(best)) {
				best, ok = d, true
			}
		}
	}
	return best, ok
}

// checkBest compares a route, which is nil if none was found, with the best of all routes.
func checkBest(net *streets.Network, q *query, route []int32) (got drive, err error) {
	want, exists := bestDrive(net, q)
	if exists != (route != nil) {
		return got, fmt.Errorf("got the route %v, want %v", route, want)
	}
	got.links = q.behind
	for _, link := range route {
		var isAllowed bool
		if got, isAllowed = got.along(net, q, link); !isAllowed {
			return got, fmt.Errorf("the route %v must not take link %d", route, link)
		}
	}
	if !exists {
		return got, nil
	}
	if !slices.Contains(firstLinks(net, q), route[0]) || !got.answers(net, q) || want.isBetter(got) {
		return got, fmt.Errorf("got %+v, want %+v", got, want)
	}
	return got, nil
}

func TestRoutesAreTheBestThatTheRulesAllow(t *testing.T) {
	for seed := range uint64(tier.Pick(40, 400)) {
		r := rand.New(rand.NewPCG(seed, 4))
		net := restrictedNetwork(r)
		router := guidedRouter(net, seed%4 > 0)
		n := int32(len(net.Junctions))
		for range 10 {
			q := query{from: r.Int32N(n), to: r.Int32N(n), onto: noLink}
			q.salt = r.Uint32()
			if r.IntN(3) == 0 {
				q.behind = randomWalk(r, net, 1+r.IntN(2))
				q.first = router.next(q.behind[len(q.behind)-1])
			}
			if r.IntN(2) == 0 {
				q.delays = randomDelays(r, len(net.Links), 8000)
				q.depart = r.Int64N(40_000)
			}
			var route []int32
			var cost int64
			router.find(q, func(found []int32, c int64) { route, cost = slices.Clone(found), c })
			got, err := checkBest(net, &q, route)
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if cost != got.cost || router.costOf(q, route) != got.cost {
				t.Fatalf("seed %d: find gives the cost %d and costOf %d, want %d",
					seed, cost, router.costOf(q, route), got.cost)
			}
		}
	}
}

func TestWaysBetweenLinksKeepTheRules(t *testing.T) {
	for seed := range uint64(tier.Pick(30, 300)) {
		r := rand.New(rand.NewPCG(seed, 5))
		net := restrictedNetwork(r)
		router := guidedRouter(net, seed%4 > 0)
		for range 10 {
			from, to := r.Int32N(int32(len(net.Links))), r.Int32N(int32(len(net.Links)))
			route, ok := router.Between(from, to)
			if slices.Contains(net.Links[from].Next, to) {
				if !ok || route != nil {
					t.Fatalf("seed %d: got %v and %t, want a direct turn", seed, route, ok)
				}
				continue
			}
			q := query{behind: []int32{from}, first: router.next(from), onto: to}
			q.to = net.Links[to].From
			if _, err := checkBest(net, &q, route); err != nil || ok != (route != nil) {
				t.Fatalf("seed %d: found %t: %v", seed, ok, err)
			}
		}
	}
}

func TestAssignedRoutesKeepTheRules(t *testing.T) {
	for seed := range uint64(tier.Pick(20, 200)) {
		r := rand.New(rand.NewPCG(seed, 6))
		net := restrictedNetwork(r)
		// Assign gets a copy in which closed links have a free time, and a toll of +Inf.
		tolled := *net
		tolled.Links = slices.Clone(net.Links)
		for i := range tolled.Links {
			l := &tolled.Links[i]
			l.Capacity, l.B = 1, 0
			if math.IsInf(l.FreeTime, 1) {
				l.FreeTime, l.Toll = 1, math.Inf(1)
			}
		}
		d := &Demand{Scale: 1}
		n := int32(len(net.Junctions))
		for range 8 {
			d.Add([]int32{r.Int32N(n)}, []int32{r.Int32N(n)}, 1, 0)
		}
		a, err := Assign(&tolled, d, func(l *streets.Link) float64 { return l.Toll }, 1e-10)
		if err != nil || !(a.Gap <= 1e-10) {
			t.Fatalf("seed %d: got %+v and %v, want an equilibrium", seed, a, err)
		}
		for i, trip := range d.Trips {
			q := query{from: trip.From, to: trip.To, onto: noLink}
			if _, err := checkBest(net, &q, a.routes[i]); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
	}
}

func TestEquilibriumLeavesALocalStreetEmpty(t *testing.T) {
	// All trips begin on a local link. The fastest of three parallel links is local too.
	net := &streets.Network{Junctions: make([]streets.Junction, 4), Links: []streets.Link{
		{From: 0, To: 1, FreeTime: 10, Next: []int32{1}, Local: true},
		{From: 1, To: 2, FreeTime: 10, Next: []int32{2, 3, 4}},
		{From: 2, To: 3, FreeTime: 10, Local: true},
		{From: 2, To: 3, FreeTime: 100},
		{From: 2, To: 3, FreeTime: 200},
	}}
	for i := range net.Links {
		l := &net.Links[i]
		l.Capacity, l.B = 100.0/3600, 1
		l.Power = 1
	}
	d := &Demand{Scale: 1}
	d.Add([]int32{0}, []int32{3}, 400, 0)
	a, err := Assign(net, d, func(*streets.Link) float64 { return 0 }, 1e-10)
	if err != nil {
		t.Fatal(err)
	}
	for link, want := range []float64{400, 400, 0, 300, 100} {
		if math.Abs(a.Flows[link]-want) > 1e-6 {
			t.Errorf("link %d carries %g trips, want %g", link, a.Flows[link], want)
		}
	}
	if math.Abs(a.Longest-500) > 1e-6 {
		t.Errorf("the longest trip costs %g s, want 500", a.Longest)
	}
}

func TestTripsSpreadOverEqualRoutes(t *testing.T) {
	t.Run("landmarks", func(t *testing.T) { checkSpreadOnGrid(t, false, 55) })
	// A hierarchy chooses among the ways of its shortcuts, which do not begin evenly with both links.
	t.Run("hierarchy", func(t *testing.T) { checkSpreadOnGrid(t, true, 60) })
}

func checkSpreadOnGrid(t *testing.T, hasHierarchy bool, mostPercent int) {
	const side, trips = 12, 2000
	net := gridNetwork(side, false)
	router := guidedRouter(net, hasHierarchy)
	from, to := int32(2*side+2), int32(8*side+8)
	uses := make([]int, len(net.Links))
	for trip := range uint32(trips) {
		q := query{from: from, to: to, onto: noLink, salt: trip * 0x9e3779b9}
		router.find(q, func(route []int32, _ int64) {
			for _, link := range route {
				uses[link]++
			}
		})
	}
	used := slices.DeleteFunc(uses, func(n int) bool { return n == 0 })
	if len(used) != 2*6*7 || slices.Max(used) > trips*mostPercent/100 {
		t.Errorf("the trips use %d links, one of them %d times; want all 84, by half of %d at most",
			len(used), slices.Max(used), trips)
	}
}

func TestSearchStaysSmallForDestinationsThatAreHardToReach(t *testing.T) {
	const side = 30
	const from, to = 15*side + 10, 15*side + 15
	for name, change := range map[string]func(l *streets.Link){
		"closed": func(l *streets.Link) { l.FreeTime = math.Inf(1) },
		"local":  func(l *streets.Link) { l.Local = true },
	} {
		net := gridNetwork(side, true)
		for i := range net.Links {
			if l := &net.Links[i]; l.From == to || l.To == to {
				change(l)
			}
		}
		cost := func(link int) float64 { return net.Links[link].FreeTime }
		s := search{router: NewRouter(sim.Team{Workers: 2}, net, cost)}
		_, ok := s.reach(&query{from: from, to: to, onto: noLink}, false)
		if ok != (name == "local") || len(s.labels) > side*side/10 {
			t.Errorf("%s: found a route: %t, with %d labels; want few", name, ok, len(s.labels))
		}
	}
}

func TestSearchOfARegularGridGoesStraightToItsGoal(t *testing.T) {
	const side = 30
	r := rand.New(rand.NewPCG(1, 8))
	s := search{router: freeFlowRouter(gridNetwork(side, false))}
	for range 100 {
		q := query{from: r.Int32N(side * side), onto: noLink}
		q.to = r.Int32N(side * side)
		last, _ := s.reach(&q, false)
		if links := len(s.trace(last)); len(s.labels) > 3*links+6 {
			t.Fatalf("got %d labels for %d links, want at most 3 a link", len(s.labels), links)
		}
	}
}

func TestBoundsAreTheSameOnEveryProcessor(t *testing.T) {
	const states = 200
	r := rand.New(rand.NewPCG(1, 7))
	for width := costsAtOnce; width <= 2*landmarks; width += costsAtOnce {
		b := &bearings{width: width}
		for range states * width {
			b.costs = append(b.costs, r.Int32N(farthest))
		}
		var got []entry
		for state := range int32(states) {
			got = append(got, entry{label: r.Int32(), state: state})
		}
		want := slices.Clone(got)
		setBounds(got, b.of(0), b, &graph{first: make([]int32, states+1)})
		setBoundsPortably(want, b.of(0), b)
		if !slices.Equal(got, want) {
			t.Errorf("width %d: got %v, want %v", width, got, want)
		}
	}
}
