package roads

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// randomNetwork has loops, parallel links, links without a time, banned turns and islands.
func randomNetwork(r *rand.Rand) *streets.Network {
	net := &streets.Network{Junctions: make([]streets.Junction, 2+r.IntN(25))}
	n := int32(len(net.Junctions))
	for range 1 + r.IntN(5*int(n)) {
		net.Links = append(net.Links, streets.Link{
			From: r.Int32N(n), To: r.Int32N(n), FreeTime: float64(r.IntN(6)), Capacity: 0.01 + r.Float64(), B: 0.15, Power: float64(r.IntN(9)) / 2,
		})
	}
	for i := range net.Links {
		for k, next := range net.Links {
			if l := &net.Links[i]; next.From == l.To && r.IntN(6) > 0 {
				l.Next = append(l.Next, int32(k))
			}
		}
	}
	return net
}

// cheapest returns the least cost between two junctions by Bellman and Ford's algorithm.
func cheapest(net *streets.Network, from, to int32, cost func(link int) float64) float64 {
	reached := slices.Repeat([]float64{math.Inf(1)}, len(net.Links))
	least := math.Inf(1)
	for changed := true; changed; {
		changed = false
		offer := func(link int, before float64) {
			if sum := before + cost(link); sum < reached[link] {
				reached[link], changed = sum, true
			}
		}
		for i, l := range net.Links {
			if l.From == from {
				offer(i, 0)
			}
			for _, next := range l.Next {
				offer(int(next), reached[i])
			}
			if l.To == to {
				least = min(least, reached[i])
			}
		}
	}
	return least
}

func checkRoute(t *testing.T, net *streets.Network, route []int32, from, to int32) {
	t.Helper()
	ok := net.Links[route[0]].From == from && net.Links[route[len(route)-1]].To == to
	for i, link := range route[1:] {
		ok = ok && slices.Contains(net.Links[route[i]].Next, link)
	}
	if !ok {
		t.Fatalf("got %v, want a route from %d to %d", route, from, to)
	}
}

func TestRoutesAreCheapest(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		net := randomNetwork(r)
		cost := func(link int) float64 { return net.Links[link].FreeTime }
		router := NewRouter(sim.Team{Workers: 2}, net, cost)
		n := int32(len(net.Junctions))
		for range 20 {
			from := r.Int32N(n)
			to := r.Int32N(n)
			got := math.Inf(1)
			q := query{from: from, to: to, onto: noLink, salt: r.Uint32()}
			router.find(q, func(route []int32, cost int64) {
				checkRoute(t, net, route, from, to)
				got = float64(cost) / 1000
				if router.costOf(q, route) != cost {
					t.Fatalf("seed %d: route %v: want cost %d, got %d",
						seed, route, cost, router.costOf(q, route))
				}
			})
			if want := cheapest(net, from, to, cost); got != want {
				t.Fatalf("seed %d: from %d to %d costs %g, not %g", seed, from, to, got, want)
			}
		}
	}
}

func TestAssignmentIsAnEquilibrium(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 3))
		net := randomNetwork(r)
		d := &Demand{Scale: 1}
		n := int32(len(net.Junctions))
		for range 8 {
			d.Add([]int32{r.Int32N(n)}, []int32{r.Int32N(n)}, 300*r.Float64(), 0)
		}
		a, err := Assign(net, d, func(*streets.Link) float64 { return 0 }, 1e-10)
		if err != nil {
			t.Fatal(err)
		}
		time := func(i int) float64 {
			l := &net.Links[i]
			return l.FreeTime * (1 + l.B*math.Pow(a.Flows[i]/3600/l.Capacity, l.Power))
		}
		total, least := 0.0, 0.0
		for i, flow := range a.Flows {
			total += flow * time(i)
		}
		for _, p := range d.pairs() {
			if cost := cheapest(net, p.from, p.to, time); !math.IsInf(cost, 0) {
				least += p.trips * cost
			}
		}
		if math.Abs(total-least) > 1e-6*total {
			t.Errorf("seed %d: the trips take %g s, and %g s on their cheapest routes; gap %g after %d rounds; "+
				"want equal times",
				seed, total, least, a.Gap, a.Rounds)
		}
		for i, route := range a.routes {
			if route != nil {
				checkRoute(t, net, route, d.Trips[i].From, d.Trips[i].To)
			}
		}
	}
}

func TestLightsCountGreenTime(t *testing.T) {
	s := &Signal{Cycle: 10, Start: 27, Green: 4}
	isGreen := func(at sim.Time) bool { return (at+3)%10 < 4 }
	for from := range sim.Time(30) {
		want := from
		for !isGreen(want) {
			want++
		}
		if got := s.greenFrom(from); got != want {
			t.Fatalf("from %d it is green at %d, not %d", from, got, want)
		}
		for start, d := want, sim.Duration(0); d < 13; d++ {
			if got := s.afterGreen(start, d); got != want {
				t.Fatalf("%d of green from %d end at %d, not %d", d, start, got, want)
			}
			for want++; !isGreen(want); {
				want++
			}
		}
	}
}
