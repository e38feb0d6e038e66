package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
)

func mustNetwork(t testing.TB, spec NetworkSpec) *Network {
	t.Helper()
	n, err := DefineNetwork(&Builder{prog: &Program{}}, spec)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// someNetwork draws a network with loops, parallel edges, lone nodes and many paths of equal
// length.
func someNetwork(r *Rand, nodes, edges int64) (spec NetworkSpec) {
	for i := range nodes {
		spec.Nodes = append(spec.Nodes, fmt.Sprint(i))
	}
	for range edges {
		spec.Edges = append(spec.Edges, Edge{
			From: fmt.Sprint(r.IntN(nodes)), To: fmt.Sprint(r.IntN(nodes)),
			Length: float64(r.IntN(3)), Delay: Second.Mul(r.IntN(4)), OneWay: r.Bernoulli(0.4),
		})
	}
	return spec
}

func TestArcsAreTheEdgesOfANodeInOrder(t *testing.T) {
	r := new(NewRand(1, 1))
	for range 200 {
		spec := someNetwork(r, 1+r.IntN(8), r.IntN(14))
		n := mustNetwork(t, spec)
		for node, name := range spec.Nodes {
			var want []Arc
			for i, e := range spec.Edges {
				if to, _ := n.Node(e.To); e.From == name {
					want = append(want, Arc{node, to, i, e.Length, e.Delay})
				} else if to, _ := n.Node(e.From); e.To == name && !e.OneWay {
					want = append(want, Arc{node, to, i, e.Length, e.Delay})
				}
			}
			if got := n.Arcs(node); !slices.Equal(got, want) {
				t.Fatalf("node %d of %v has the arcs %v", node, spec.Edges, got)
			}
		}
	}
}

func TestComponentsEqualFlooding(t *testing.T) {
	r := new(NewRand(1, 1))
	for round := range 500 {
		n := mustNetwork(t, someNetwork(r, 1+r.IntN(20), r.IntN(25)))
		open := func(edge int) bool { return round%4 == 0 || edge%3 != 0 }
		want, count := slices.Repeat([]int{-1}, n.Nodes()), 0
		var flood func(node int)
		flood = func(node int) {
			want[node] = count
			for _, e := range n.Edges() {
				if other := e.From + e.To - node; open(e.Edge) && (e.From == node || e.To == node) && want[other] < 0 {
					flood(other)
				}
			}
		}
		for node := range want {
			if want[node] < 0 {
				flood(node)
				count++
			}
		}
		if round%4 == 0 {
			open = nil
		}
		if got, gotCount := n.Components(open); !slices.Equal(got, want) || gotCount != count {
			t.Fatalf("%v has the %d components %v, not %v", n.Edges(), gotCount, got, want)
		}
	}
}

// bestOfAllPaths tries every path that visits no node twice.
func bestOfAllPaths(n *Network, cost func(Arc) float64, from, to int) (best []Arc, least float64, ok bool) {
	var extend func(path []Arc, sum float64, at int, visited uint)
	extend = func(path []Arc, sum float64, at int, visited uint) {
		if at == to {
			byEdges := slices.CompareFunc(path, best, func(a, b Arc) int { return a.Edge - b.Edge })
			if !ok || cmp.Or(cmp.Compare(sum, least), len(path)-len(best), byEdges) < 0 {
				best, least, ok = slices.Clone(path), sum, true
			}
			return
		}
		for _, a := range n.Arcs(at) {
			if visited>>a.To&1 == 0 && cost(a) < Closed {
				extend(append(path, a), sum+cost(a), a.To, visited|1<<a.To)
			}
		}
	}
	extend(nil, 0, from, 1<<from)
	return best, least, ok
}

func TestRoutesEqualTheBestOfAllPaths(t *testing.T) {
	r := new(NewRand(1, 1))
	uphill := func(a Arc) float64 { return []float64{0, 1, 2, 1, Closed, math.Inf(1)}[(a.Edge+a.From)%6] }
	for round := range 600 {
		n := mustNetwork(t, someNetwork(r, 1+r.IntN(8), r.IntN(16)))
		cost := []func(Arc) float64{ByLength, ByDelay, ByHops, uphill}[round%4]
		routes := n.Routes(cost)
		routes.capacity = 1 + round%7
		for range 30 {
			from, to := int(r.IntN(int64(n.Nodes()))), int(r.IntN(int64(n.Nodes())))
			want, least, reachable := bestOfAllPaths(n, cost, from, to)
			path, ok := routes.Path(from, to)
			sum, hasCost := routes.Cost(from, to)
			next, hasNext := routes.Next(from, to)
			if !slices.Equal(path, want) || ok != reachable || sum != least || hasCost != reachable || hasNext != (len(want) > 0) || hasNext && next != want[0] {
				t.Fatalf("round %d, from %d to %d: %v at %g, first %v; want %v at %g", round, from, to, path, sum, next, want, least)
			}
		}
	}
}

// streets returns a square of two-way streets with lengths that are multiples of 0.1 m.
func streets(side int) (spec NetworkSpec) {
	r := new(NewRand(1, 1))
	for i := range side * side {
		spec.Nodes = append(spec.Nodes, fmt.Sprint(i))
		if i%side > 0 {
			spec.Edges = append(spec.Edges, Edge{From: spec.Nodes[i-1], To: spec.Nodes[i], Length: float64(1+r.IntN(5)) / 10})
		}
		if i >= side {
			spec.Edges = append(spec.Edges, Edge{From: spec.Nodes[i-side], To: spec.Nodes[i], Length: float64(1+r.IntN(5)) / 10})
		}
	}
	return spec
}

// The lengths make sums that are equal but for rounding.
//
//simnode:race
func TestSharedRoutesAnswerAsFreshOnesInBoundedMemory(t *testing.T) {
	n := mustNetwork(t, streets(12))
	shared := n.Routes(ByLength)
	shared.capacity = 5
	var workers sync.WaitGroup
	for worker := range 4 {
		workers.Go(func() {
			r := new(NewRand(1, EntityID(worker)))
			for range 300 {
				from, to := int(r.IntN(144)), int(r.IntN(8)*17)
				got, _ := shared.Path(from, to)
				if want, _ := n.Routes(ByLength).Path(from, to); !slices.Equal(got, want) {
					t.Errorf("from %d to %d: %v, not %v", from, to, got, want)
				}
			}
		})
	}
	workers.Wait()
	trees := 0
	for i := range shared.trees {
		if shared.trees[i].Load() != nil {
			trees++
		}
	}
	if trees != shared.capacity {
		t.Errorf("%d trees are cached, not %d", trees, shared.capacity)
	}
}

func TestBadNetworksNameThePlace(t *testing.T) {
	ab, nan := []string{"a", "b"}, math.NaN()
	second := func(e Edge) NetworkSpec {
		return NetworkSpec{Nodes: ab, Edges: []Edge{{From: "a", To: "b"}, e}, NodesFrom: "params.towns", EdgesFrom: "params.roads"}
	}
	for want, spec := range map[string]NetworkSpec{
		`params.roads: row 2: unknown node "c": use a name from params.towns`: second(Edge{From: "a", To: "c"}),
		`params.roads: row 2: the edge from "a" to "" is missing an end`:      second(Edge{From: "a"}),
		`row 2: the edge from "a" to "b" has the length -1 m`:                 second(Edge{From: "a", To: "b", Length: -1}),
		`has the length NaN m`:                            second(Edge{From: "a", To: "b", Length: nan}),
		`has the length +Inf m`:                           second(Edge{From: "a", To: "b", Length: math.Inf(1)}),
		`row 2: the edge from "a" to "b" has the delay -`: second(Edge{From: "a", To: "b", Delay: -Second}),
		`the edges of network map: row 1: the edge from "" to "b" is missing an end`: {Edges: []Edge{{To: "b"}}},
		`the nodes of network map: row 2: the node has no name`:                      {Nodes: []string{"a", ""}},
		`duplicate "a": rows 1 and 3`:                                                {Nodes: []string{"a", "b", "a"}},
		`network map has 1 positions for 2 nodes`:                                    {Nodes: ab, Positions: []Vec{{}}},
		`row 2: node "b" is at {0 NaN 0}`:                                            {Nodes: ab, Positions: []Vec{{}, {Y: nan}}},
		`row 1: node "a" is at longitude 0 and latitude 91`:                          {Nodes: ab, Positions: []Vec{{Y: 91}, {}}, Space: Space{Kind: Earth}},
	} {
		spec.Name = "map"
		if _, err := DefineNetwork(&Builder{prog: &Program{}}, spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestBadUseOfANetworkNamesThePlace(t *testing.T) {
	for want, use := range map[string]func(b *Builder, n *Network){
		"network map has no node 2":                                    func(_ *Builder, n *Network) { n.Arcs(2) },
		"network map has no node -1":                                   func(_ *Builder, n *Network) { n.Routes(ByHops).Next(0, -1) },
		"Routes needs a cost":                                          func(_ *Builder, n *Network) { n.Routes(nil) },
		`from "b" to "a", of the edge in row 1, has the cost -1`:       func(_ *Builder, n *Network) { n.Routes(func(a Arc) float64 { return -float64(a.From) }) },
		"has the cost NaN":                                             func(_ *Builder, n *Network) { n.Routes(func(Arc) float64 { return math.NaN() }) },
		"is placed at node a of network map, but has not been added":   func(_ *Builder, n *Network) { n.Place(math.MaxUint64, 0) },
		"entity 1 is placed at nodes a and b of network map: place it": func(b *Builder, n *Network) { n.Place(addOneEntity(b), 0); n.Place(1, 1) },
		"the space is set after network map was defined":               func(b *Builder, _ *Network) { b.SetSpace(Space{Kind: Earth, Dims: 3}) },
	} {
		_, err := program(func(b *Builder) {
			b.prog.Space = Space{}
			n, _ := DefineNetwork(b, NetworkSpec{Name: "map", Nodes: []string{"a", "b"}, Positions: []Vec{{}, {X: 1}}, Edges: []Edge{{From: "a", To: "b"}}})
			use(b, n)
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// BenchmarkRoutes asks for the next arc among 100,000 nodes.
func BenchmarkRoutes(b *testing.B) {
	const side = 317
	n := mustNetwork(b, streets(side))
	for name, target := range map[string]func(r *Rand, from int) int{
		"new-target":      func(r *Rand, _ int) int { return int(r.IntN(side * side)) },
		"new-near-target": func(_ *Rand, from int) int { return min(from+10*side+10, side*side-1) },
		"known-target":    func(r *Rand, _ int) int { return int(r.IntN(4)) },
	} {
		b.Run(name, func(b *testing.B) {
			r, routes := new(NewRand(1, 1)), n.Routes(ByLength)
			for b.Loop() {
				from := int(r.IntN(side * side))
				routes.Next(from, target(r, from))
			}
		})
	}
}
