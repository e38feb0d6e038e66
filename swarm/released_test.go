package swarm_test

import (
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// The state of these agents depends on the order of all their neighbours. The digests are those of
// release 74165cf.
func TestSwarmsOfARelease(t *testing.T) {
	step := func(t *turn, a *agent) {
		if a.ID()%3 == 0 {
			a.State += float64(t.CountNear())
		}
		if a.ID()%2 == 0 {
			for other := range t.Near() {
				a.State = a.State/2 + other.State
			}
		}
		a.Position = a.Position.Plus(t.Rand().Direction())
		if a.ID()%100 == 0 {
			t.Spawn(0, a.Position, 1)
		}
	}
	for _, c := range []struct {
		dims, blocks int
		// crowd is the side of a box around a corner in which most agents start.
		crowd  float64
		digest uint64
	}{
		{2, 0, 1000, 0x3b386c8e5c995117},
		{2, 9, 30, 0xa33baf3149b741c3},
		{2, 1, 5, 0x3bdfe210832c2208},
		{3, 8, 10, 0x9a8bcb0fc6bc3caa},
		{3, 1, 14, 0xf5d8049e668538fb},
		{3, 27, 200, 0x248408f32630b457},
	} {
		space := torus()
		space.Dims, space.Bounds.Max.Z = c.dims, 1000*float64(c.dims-2)
		start := func(t *turn, a *agent) {
			a.State = t.Rand().Float64()
			if a.ID()%200 != 0 {
				way := func() float64 { return t.Rand().Uniform(-c.crowd/4, c.crowd) }
				a.Position = sim.Vec{X: way(), Y: way(), Z: way()}
			}
		}
		spec := swarm.Spec[float64]{Name: "dots", Sight: 1, Blocks: c.blocks,
			Kinds: []swarm.Kind[float64]{{Name: "dot", Count: 3000, Start: start, Step: step}}}
		_, out, err := run(t, space, 3, node.Options{}, spec)
		if err != nil {
			t.Fatal(err)
		}
		if out.Digest != c.digest {
			t.Errorf("%+v: got the digest %#x", c, out.Digest)
		}
	}
}

// A herd walks over the borders of roots and the seams of the torus, while a few strays jump. The
// digests are those of release fb6b626.
func TestHerdsOfARelease(t *testing.T) {
	start := func(t *turn, a *agent) { a.Position = sim.Vec{X: t.Rand().Uniform(0, 50), Y: t.Rand().Uniform(0, 30)} }
	for speed, digest := range map[float64]uint64{3: 0xc31568e51581a730, 61: 0x1b4f47d964baa67b} {
		herd := dots(5000, start, func(t *turn, a *agent) {
			a.State += float64(t.CountNear())
			a.Position = a.Position.Plus(sim.Vec{X: -speed, Y: speed / 3})
			if a.ID()%500 == 0 {
				a.Position = a.Position.Plus(t.Rand().Direction().Times(300))
			}
		})
		herd.Blocks = swarm.Dividing
		_, out, err := run(t, torus(), 20, node.Options{}, herd)
		if err != nil {
			t.Fatal(err)
		}
		if out.Digest != digest {
			t.Errorf("a speed of %g: got the digest %#x with %d blocks", speed, out.Digest, out.Entities)
		}
	}
}
