package spatial

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestEntitiesAtASeamHaveASmallExtent(t *testing.T) {
	s, err := New(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: 1e4, Y: 1e4}}})
	if err != nil {
		t.Fatal(err)
	}
	sc := NewScene(s)
	for i := range 100 {
		from := s.Wrap(sim.Vec{X: float64(i%10 - 5), Y: float64(5 - i/10)})
		sc.Show(sc.Enter(sim.EntityID(i+1)), &sim.Motion{From: from}, 0, new(sim.Body), 0)
	}
	if a := sc.sampleEntities(); a.x.length() != 9 || a.y.length() != 9 {
		t.Errorf("the extent is %v, want 9 m by 9 m", a)
	}
}
