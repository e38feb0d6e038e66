package spatial

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/sim"
)

// The digest is that of a default build of release 9c528e1 for amd64.
func TestGeometryStays(t *testing.T) {
	r, h := sim.NewRand(1, 1), uint64(0)
	point := func() sim.Vec { return sim.Vec{X: r.Uniform(-180, 180), Y: r.Uniform(-89, 89), Z: r.Uniform(0, 100)} }
	bounds := sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90, Z: 100}}
	box := sim.Box{Min: sim.Vec{X: -70.1, Y: -30.3}, Max: sim.Vec{X: 50.7, Y: 40.9, Z: 100}}
	for _, spec := range []sim.Space{
		{Kind: sim.Plane, Dims: 3, Bounds: bounds},
		{Kind: sim.Torus, Dims: 2, Bounds: bounds, Periodic: [3]bool{true, true}},
		{Kind: sim.Earth, Dims: 3, Bounds: bounds},
	} {
		s, err := New(spec)
		if err != nil {
			t.Fatal(err)
		}
		for range 1000 {
			a, b := point(), point()
			m := s.Toward(a, b, r.Uniform(1, 300), 0)
			h = sim.DigestBytes(h, fmt.Append(nil, s.Distance(a, b), s.BoxDistance(a, box), m.Vel, int64(m.Stop), s.Speed(m),
				s.Position(m, m.Stop/3), s.Velocity(m, m.Stop/3), int64(s.NextEnter(m, box, 0)), int64(s.NextLeave(m, box, 0))))
		}
	}
	if want := uint64(0x2af75a2bd6fecefa); h != want {
		t.Errorf("digest %#x, want %#x", h, want)
	}
}
