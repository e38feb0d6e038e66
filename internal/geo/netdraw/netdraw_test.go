package netdraw

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/simnode/simnode/sim"
)

func edgesOf(count int, ends func(i int) (from, to int)) (edges []sim.Arc) {
	for i := range count {
		from, to := ends(i)
		edges = append(edges, sim.Arc{From: from, To: to, Edge: i})
	}
	return edges
}

func lattice(side int) graph {
	rows := side * (side - 1)
	return graphOf(side*side, edgesOf(2*rows, func(i int) (int, int) {
		if i < rows {
			return i, i + side
		}
		from := (i-rows)/(side-1)*side + (i-rows)%(side-1)
		return from, from + 1
	}))
}

func TestDistancesOnTheMapResembleHops(t *testing.T) {
	for name, g := range map[string]graph{
		"path":          graphOf(50, edgesOf(49, func(i int) (int, int) { return i, i + 1 })),
		"triangle":      graphOf(3, edgesOf(3, func(i int) (int, int) { return i, (i + 1) % 3 })),
		"square":        lattice(2),
		"ring":          graphOf(300, edgesOf(300, func(i int) (int, int) { return i, (i + 1) % 300 })),
		"small lattice": lattice(8),
		"large lattice": lattice(40),
	} {
		points := arrange(g)
		for from := 0; from < g.nodes(); from += 1 + g.nodes()/20 {
			for to, hops := range g.hops(from) {
				if ratio := points[to].minus(points[from]).norm() / float64(hops); hops > 0 && !(ratio > 0.45 && ratio < 1.9) {
					t.Fatalf("%s: nodes %d and %d are %d hops apart, and %g times that on the map", name, from, to, hops, ratio)
				}
			}
		}
	}
}

func TestEveryNodeHasAPlaceOfItsOwn(t *testing.T) {
	graphs := map[string]graph{
		"empty":    graphOf(0, nil),
		"no edges": graphOf(100, nil),
		"star":     graphOf(500, edgesOf(499, func(i int) (int, int) { return 0, i + 1 })),
		"complete": graphOf(20, edgesOf(400, func(i int) (int, int) { return i / 20, i % 20 })),
		"tree":     graphOf(400, edgesOf(399, func(i int) (int, int) { return i + 1, i / 4 })),
	}
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 40 {
		n := 1 + r.IntN(30)
		graphs[fmt.Sprint("random ", i)] = graphOf(n, edgesOf(r.IntN(2*n), func(int) (int, int) { return r.IntN(n), r.IntN(n) }))
	}
	for name, g := range graphs {
		points, crowded := arrange(g), 0
		for i, p := range points {
			nearest := math.Inf(1)
			for _, q := range points[:i] {
				nearest = min(nearest, p.minus(q).norm())
			}
			if !(nearest > 0) || math.IsInf(p.norm(), 0) || math.IsNaN(p.norm()) {
				t.Fatalf("%s: node %d is at %v, %g from another", name, i, p, nearest)
			}
			if nearest < 0.15 {
				crowded++
			}
		}
		if crowded > len(points)/8 {
			t.Errorf("%s: %d of %d nodes all but cover another", name, crowded, len(points))
		}
		if len(points) < 50 && !slices.Equal(points, arrange(g)) {
			t.Errorf("%s: a second layout differs", name)
		}
	}
}

func TestEffortIsBounded(t *testing.T) {
	for nodes := 1; nodes < 1e7; nodes *= 5 {
		g := graph{make([]int32, nodes+1), make([]int32, 4*nodes)}
		if e := effortFor(g); e.sweeps*(e.pivots*nodes+len(g.others)) > 15e6 || e.pivots*nodes > max(2e6, 5*nodes) {
			t.Errorf("%d nodes: %+v", nodes, e)
		}
	}
}

func TestEdgesBetweenTheSameNodesHaveDifferentMiddles(t *testing.T) {
	ends := [][2]int{{0, 1}, {1, 0}, {0, 1}, {1, 0}, {1, 2}, {2, 2}, {2, 2}}
	got := bends(edgesOf(len(ends), func(i int) (int, int) { return ends[i][0], ends[i][1] }))
	for i, want := range []float64{0.3, -0.1, -0.1, 0.3, 0, 0, 1} {
		if math.Abs(float64(got[i])-want) > 1e-6 {
			t.Fatalf("bends %v", got)
		}
	}
}

// draw draws a one-way ring of four nodes, with entities 1 to 4 at the nodes. more adds to it.
func draw(t *testing.T, spec sim.NetworkSpec, space sim.Space, more func(*sim.Builder, *sim.Network, sim.Kind[int])) *Drawing {
	t.Helper()
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		for i := range 4 {
			spec.Nodes = append(spec.Nodes, strconv.Itoa(i))
			spec.Edges = append(spec.Edges, sim.Edge{From: strconv.Itoa(i), To: strconv.Itoa((i + 1) % 4), OneWay: true})
		}
		spec.Name = "ring"
		n, err := sim.DefineNetwork(b, spec)
		if err != nil {
			return err
		}
		k := sim.DefineKind[int](b, "thing", "")
		for i := range 4 {
			n.Place(sim.Add(k, sim.Vec{X: float64(i), Y: 7}, 0), i)
		}
		more(b, n, k)
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), space, 1, sim.Time(sim.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return New(p, len(p.EntityKind), p.EntityPos)
}

func TestWhatDecidesThePlaceOfANode(t *testing.T) {
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 50, Y: 50}}}
	given := sim.NetworkSpec{Positions: []sim.Vec{{}, {X: 10}, {X: 10, Y: 20}, {Y: 20}}}
	onEarth := sim.NetworkSpec{Positions: given.Positions, Space: sim.Space{Kind: sim.Earth}}
	nothing := func(*sim.Builder, *sim.Network, sim.Kind[int]) {}
	drawIn := func(b *sim.Builder, _ *sim.Network, _ sim.Kind[int]) {
		b.DrawIn(plane, func(id sim.EntityID) sim.Vec { return sim.Vec{X: 1, Y: float64(id)} })
	}
	for name, c := range map[string]struct {
		*Drawing
		want   Point
		kind   sim.SpaceKind
		places bool
	}{
		"positions":              {draw(t, given, sim.Space{}, nothing), Point{10, 20}, sim.Plane, true},
		"positions on the earth": {draw(t, onEarth, sim.Space{}, nothing), Point{10, 20}, sim.Earth, true},
		"DrawIn":                 {draw(t, given, sim.Space{}, drawIn), Point{1, 3}, sim.Plane, false},
		"positions in a space":   {draw(t, given, plane, nothing), Point{10, 20}, sim.Plane, false},
		"entities in a space":    {draw(t, sim.NetworkSpec{}, plane, nothing), Point{2, 7}, sim.Plane, false},
	} {
		if at := c.Networks[0].Points[2]; at != c.want || c.Space.Kind != c.kind || (c.Place != nil) != c.places || c.places && pointOf(c.Place(3)) != at {
			t.Errorf("%s: node 2 is at %v in %+v", name, at, c.Space)
		}
	}
}

func TestEntitiesAreAtTheirNodesOrEdges(t *testing.T) {
	const (
		lines    = 5
		crowd    = 9
		loose    = 40
		entities = 100
	)
	d := draw(t, sim.NetworkSpec{}, sim.Space{}, func(b *sim.Builder, n *sim.Network, k sim.Kind[int]) {
		for id := lines; id <= entities; id++ {
			if e := sim.Add(k, sim.Vec{}, 0); id < loose {
				n.Place(e, min(max(id-crowd, 0)/3, 1)) // a few at node 0, and many at node 1
			}
		}
		sim.DrawEdges(n, k, sim.EdgeStyle[int]{Entity: func(a sim.Arc) sim.EntityID { return sim.EntityID(lines + a.Edge) }})
	})
	n := d.Networks[0]
	bounds := box{pointOf(d.Space.Bounds.Min), pointOf(d.Space.Bounds.Max)}
	for id := sim.EntityID(1); id <= entities; id++ {
		at := pointOf(d.Place(id))
		for other := sim.EntityID(1); other < id; other++ {
			if gap := at.minus(pointOf(d.Place(other))).norm(); !(gap > 0.5) {
				t.Errorf("entities %d and %d are %g apart", other, id, gap)
			}
		}
		var ok bool
		switch node, _ := n.NodeOf(id); {
		case id < lines:
			ok = at == n.Points[node]
		case id < crowd:
			ok = at.minus(n.Points[id-lines].plus(n.Points[(id-lines+1)%4]).times(0.5)).norm() < 1e-9
		case id < loose:
			ok = !slices.ContainsFunc(n.Points, func(p Point) bool { return p.minus(at).norm() < n.Points[node].minus(at).norm() })
		default:
			ok = at.Y < emptyBox().with(n.Points...).low.Y
		}
		if !ok || bounds.with(at) != bounds {
			t.Errorf("entity %d is at %v, the nodes are at %v, and the bounds are %v", id, at, n.Points, bounds)
		}
	}
	if at := pointOf(d.Place(1<<60 | 0xfedcba98)); bounds.with(at) != bounds {
		t.Errorf("a spawned entity is at %v, outside %v", at, bounds)
	}
}

func TestJunctionsThatEachHoldOneEdgeStayAtTheirNodes(t *testing.T) {
	d := draw(t, sim.NetworkSpec{}, sim.Space{}, func(_ *sim.Builder, n *sim.Network, k sim.Kind[int]) {
		sim.DrawEdges(n, k, sim.EdgeStyle[int]{Entity: func(a sim.Arc) sim.EntityID { return n.Entity(a.To) }})
	})
	if at, want := pointOf(d.Place(2)), d.Networks[0].Points[1]; at != want {
		t.Errorf("at %v, not %v", at, want)
	}
}

func BenchmarkArrange(b *testing.B) {
	for _, side := range []int{10, 55, 316, 1000} {
		b.Run(fmt.Sprint(side*side, " nodes"), func(b *testing.B) {
			for g := lattice(side); b.Loop(); {
				arrange(g)
			}
		})
	}
}
