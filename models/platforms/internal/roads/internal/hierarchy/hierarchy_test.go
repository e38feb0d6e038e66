package hierarchy

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// randomGraph has loops, parallel arcs, islands and shared places. Most of its arcs are short, and
// each has its index as its label.
func randomGraph(r *rand.Rand, places, arcsPerNode int) *Graph {
	g := &Graph{}
	side := int(math.Sqrt(float64(places))) + 1
	for p := range places {
		g.Places = append(g.Places, Place{sim.Vec{X: float64(p % side), Y: float64(p / side)}, r.Float64()})
	}
	for p := range int32(places) {
		g.PlaceOf = append(g.PlaceOf, p)
		for r.IntN(5) == 0 {
			g.PlaceOf = append(g.PlaceOf, p)
		}
	}
	n := len(g.PlaceOf)
	for i := range arcsPerNode * n {
		from := r.IntN(n)
		to := (from + []int{0, 1, n - 1, side, side + 1, n - side%n}[r.IntN(6)]) % n
		if r.IntN(n) == 0 {
			to = r.IntN(n)
		}
		g.Arcs = append(g.Arcs, Arc{int32(from), int32(to), int32(i)})
	}
	return g
}

func nodesAt(g *Graph, place int32) (nodes []int32) {
	for node, p := range g.PlaceOf {
		if p == place {
			nodes = append(nodes, int32(node))
		}
	}
	return nodes
}

// costsTo returns the cost from each node to the goals, by Bellman and Ford's algorithm.
func costsTo(g *Graph, costs []int64, goals []int32) []int64 {
	least := slices.Repeat([]int64{math.MaxInt64 / 2}, len(g.PlaceOf))
	for _, goal := range goals {
		least[goal] = 0
	}
	for changed := true; changed; {
		changed = false
		for i, a := range g.Arcs {
			if sum := least[a.To] + costs[i]; costs[i] < Impassable && sum < least[a.From] {
				least[a.From], changed = sum, true
			}
		}
	}
	return least
}

func TestRoutesAndBoundsAreThoseOfBruteForce(t *testing.T) {
	var s Search
	for seed := range uint64(tier.Pick(200, 2000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		g := randomGraph(r, 1+r.IntN(150), r.IntN(6))
		shape := NewShape(sim.Team{Workers: 2}, g, len(g.Places))
		// Low costs tie, and high costs add up to more than Impassable.
		for _, highest := range []int64{3, 1000, Impassable / 4, Impassable + Impassable/8} {
			costs := make([]int64, len(g.Arcs))
			for i := range costs {
				costs[i] = r.Int64N(highest)
			}
			m := shape.Customize(sim.Team{Workers: 2}, func(arc int) int64 { return costs[arc] })
			goals := nodesAt(g, r.Int32N(int32(len(g.Places))))
			want := costsTo(g, costs, goals)
			s.AimAt(m, goals)
			for node, least := range want {
				bound, mayReach := s.Bound(int32(node))
				isConnected := least < math.MaxInt64/2
				isSure := isConnected || highest <= 1000
				if bound != min(least, Impassable) || (isSure && mayReach != isConnected) {
					t.Fatalf("seed %d: got the bound %d and %t, want %d", seed, bound, mayReach, least)
				}
			}
			for from, least := range want {
				at, sum := int32(from), int64(0)
				route := s.Route(nil, m, at, goals, r.Uint32())
				for _, arc := range route {
					if g.Arcs[arc].From != at {
						t.Fatalf("seed %d: the route %v is broken at arc %d", seed, route, arc)
					}
					at, sum = g.Arcs[arc].To, sum+costs[arc]
				}
				isRight := slices.Contains(goals, at) && sum == least
				if least >= Impassable {
					isRight = len(route) == 0
				}
				if !isRight {
					t.Fatalf("seed %d: got %v for %d, want a route for %d", seed, route, sum, least)
				}
			}
		}
	}
}

func TestALargeHierarchyDoesNotDependOnTheTeam(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 2))
	g := randomGraph(r, 12_000, 3)
	cost := func(arc int) int64 { return int64(arc % 7) }
	var metrics []*Metric
	for _, workers := range []int{1, 5} {
		team := sim.Team{Workers: workers}
		metrics = append(metrics, NewShape(team, g, len(g.Places)).Customize(team, cost))
	}
	if len(metrics[0].rounds) < 3 || len(metrics[0].ties) == 0 {
		t.Fatalf("got %d rounds and %d ties, want several", len(metrics[0].rounds), len(metrics[0].ties))
	}
	if !reflect.DeepEqual(metrics[0], metrics[1]) {
		t.Error("one worker and five have built different hierarchies")
	}
	costs := make([]int64, len(g.Arcs))
	for arc := range costs {
		costs[arc] = cost(arc)
	}
	var s Search
	goals := nodesAt(g, 6000)
	s.AimAt(metrics[1], goals)
	for node, want := range costsTo(g, costs, goals) {
		if got, _ := s.Bound(int32(node)); got != min(want, Impassable) {
			t.Fatalf("node %d has the bound %d, want %d", node, got, want)
		}
	}
}

func TestEqualBridgesGetEqualShares(t *testing.T) {
	const trips = 6000
	for bridges := int32(2); bridges <= 6; bridges++ {
		// Node 0 leads to node 1 over each of the further nodes, and over one arc of its own.
		g := &Graph{Places: make([]Place, bridges+1), Arcs: []Arc{{0, 1, 0}}}
		for node := range bridges + 1 {
			g.PlaceOf = append(g.PlaceOf, node)
			if node >= 2 {
				g.Arcs = append(g.Arcs, Arc{0, node, node - 1}, Arc{node, 1, 99})
			}
		}
		m := NewShape(sim.Team{}, g, 9).Customize(sim.Team{}, func(arc int) int64 { return int64(max(2-arc, 1)) })
		uses := make([]int32, bridges)
		var s Search
		for trip := range uint32(trips) {
			uses[s.Route(nil, m, 0, []int32{1}, trip*0x9e3779b9)[0]]++
		}
		if even := trips / bridges; slices.Min(uses) < even*85/100 || slices.Max(uses) > even*115/100 {
			t.Errorf("the bridges carry %v trips, want about %d each", uses, even)
		}
	}
}

func TestOnlyAGraphWithNarrowCutsHasAShape(t *testing.T) {
	const rows, columns = 8, 40
	g := &Graph{}
	for p := range int32(rows * columns) {
		g.Places = append(g.Places, Place{At: sim.Vec{X: float64(p % columns), Y: float64(p / columns)}})
		g.PlaceOf = append(g.PlaceOf, p)
		if p%columns > 0 {
			g.Arcs = append(g.Arcs, Arc{From: p, To: p - 1})
		}
		if p >= columns {
			g.Arcs = append(g.Arcs, Arc{From: p, To: p - columns})
		}
	}
	if NewShape(sim.Team{}, g, rows) == nil || NewShape(sim.Team{}, g, rows-1) != nil {
		t.Errorf("want a shape with cuts of %d places, and none with fewer", rows)
	}
}
