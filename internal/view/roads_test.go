package view

import (
	"slices"
	"strconv"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestThePiecesOfTooManyRoadsAreJoinedWithinTheirLinks(t *testing.T) {
	const pieces, perLink = maxLoadedEdges + 3, 3
	b := watch(t, custom(sim.Space{}, sim.Second, func(b *sim.Builder) {
		spec := sim.NetworkSpec{Name: "roads", Nodes: []string{"0"}, Positions: []sim.Vec{{}}}
		for i := range pieces {
			spec.Nodes = append(spec.Nodes, strconv.Itoa(i+1))
			spec.Positions = append(spec.Positions, sim.Vec{X: float64(i + 1)})
			spec.Edges = append(spec.Edges, sim.Edge{
				From:   spec.Nodes[i],
				To:     spec.Nodes[i+1],
				OneWay: true,
			})
		}
		net, _ := sim.DefineNetwork(b, spec)
		junctions := sim.DefineKind[int](b, "junction", "")
		ids := []sim.EntityID{sim.Add(junctions, sim.Vec{}, 5), sim.Add(junctions, sim.Vec{}, 6)}
		sim.DrawEdges(net, junctions, sim.EdgeStyle[int]{
			Name: "load", Max: 10, Entity: func(a sim.Arc) sim.EntityID { return ids[a.Edge/perLink%2] },
			Value: func(_ sim.Arc, s *int) float64 { return float64(*s) },
		})
		b.DrawBase("© us", sim.Figure{
			Shape:  sim.LineFigure,
			Layer:  "railways",
			Points: []sim.Vec{{}, {X: 1, Y: 2}},
		})
		b.DrawBase("© us")
	}), 1)
	about := ask[About](b, "about", "")
	base := *ask[[]Figure](b, "base", "")
	if *about.Roads != (Box{0, 0, pieces, 0}) || about.Credit != "© us" || about.Base != 1 ||
		!slices.Equal(base[0].Points, []float64{0, 0, 1, 2}) {
		t.Errorf("roads in %v, credit %q, base %v, want roads up to x = %v, '© us' and one line",
			about.Roads, about.Credit, base, pieces)
	}
	f := frameOf(b, "edges=1")
	if n := f.Edges[0].Count; n != pieces/perLink ||
		!slices.Equal(f.edges[2][:3], []float32{3, 6, 9}) ||
		!slices.Equal(f.edges[5][:3], []float32{5, 6, 5}) {
		t.Fatalf("%d edges: %v, want %d, one for each link", n, f.Edges, pieces/perLink)
	}
	if f := frameOf(b, "edges=1&box=0.5,-1,2.5,1"); !slices.Equal(f.edges[2], []float32{1, 2, 3}) {
		t.Errorf("close by, the edges end at %v, want [1 2 3]", f.edges[2])
	}
}
