package spatial

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"pgregory.net/rapid"
)

// oneEdge returns a network of one edge, in the space of its run.
func oneEdge(s *Space, length float64, positions ...sim.Vec) (n *sim.Network, err error) {
	m := sim.Define(sim.Model{Name: "edge"}, func(b *sim.Builder, _ *struct{}) (err error) {
		sim.Add(sim.DefineKind[sim.None](b, "thing", ""), sim.Vec{}, sim.None{})
		n, err = sim.DefineNetwork(b, sim.NetworkSpec{Nodes: []string{"a", "b"}, Positions: positions, Edges: []sim.Edge{{From: "a", To: "b", Length: length}}})
		return err
	})
	_, err = sim.NewProgram(m, m.NewParams(), s.Spec(), 1, 1)
	return n, err
}

func TestAlongArrivesAtTheFarNodeOnTime(t *testing.T) {
	inEverySpace(t, func(w world) {
		from, to, given := w.position(), w.position(), rapid.SampledFrom([]float64{0, 0, 3, 1e4}).Draw(w.t, "length")
		n, err := oneEdge(w.s, given, from, to)
		if err != nil {
			w.t.Fatal(err)
		}
		// Near the antipode, rounding moves a point on the earth by decimetres.
		arc, distance, tolerance := n.Arcs(0)[0], w.s.Distance(from, to), 1e-9
		if w.s.spec.Kind == sim.Earth {
			tolerance = 1e-6 + 1e-7*distance
		}
		if given == 0 && math.Abs(arc.Length-distance) > tolerance || given > 0 && arc.Length != given {
			w.t.Fatalf("the length is %v; given %v, distance %v", arc.Length, given, distance)
		}
		const start = sim.Time(sim.Hour)
		speed := rapid.Float64Range(0.1, 300).Draw(w.t, "speed")
		m := w.s.Along(n, arc, speed, start)
		if late := m.Stop.Sub(start).Seconds() - arc.Length/speed; m.Start != start || math.Abs(late) > 1e-9+1e-15*arc.Length/speed {
			w.t.Fatalf("%+v is %v s late", m, late)
		}
		if end := w.s.Position(m, sim.Never); !(w.s.Distance(end, to) <= tolerance) || w.s.CheckMotion(m) != nil {
			w.t.Fatalf("%+v ends at %v, not %v", m, end, to)
		}
		share := rapid.Float64Range(-0.5, 1.5).Draw(w.t, "share")
		at, part := w.s.OnArc(n, arc, share), min(max(share, 0), 1)*distance
		if !(math.Abs(w.s.Distance(from, at)-part) <= tolerance && math.Abs(w.s.Distance(at, to)-(distance-part)) <= tolerance) {
			w.t.Fatalf("%v of the way from %v to %v is not %v", share, from, to, at)
		}
		if parked := w.s.Along(n, arc, 0, start); parked.Moving() || parked.From != from || parked.Stop != sim.Never {
			w.t.Fatalf("without speed: %+v", parked)
		}
	})
}

func TestAlongNeedsPositions(t *testing.T) {
	s := mustSpace(t, earthSpec())
	n, err := oneEdge(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if b, ok := recover().(*sim.Breach); !ok || !strings.Contains(b.Reason, `the arc from "a" to "b"`) {
			t.Errorf("got %v", b)
		}
	}()
	s.Along(n, n.Edges()[0], 1, 0)
}
