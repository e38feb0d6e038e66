package node_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// busyRing returns a program of 1,000 lookaheads in which entities pass messages all the time.
func busyRing(t *testing.T) *sim.Program { return ringOf(t, 24, sim.Time(sim.Second)) }

func ringOf(t testing.TB, entities int64, end sim.Time) *sim.Program {
	m := sim.Define(sim.Model{Name: "ring", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		kind := sim.DefineKind[int64](b, "relay", "passes messages on")
		pass := sim.DefineEvent[sim.None](b, "pass", sim.State)
		send := func(c *sim.Context, n *int64) {
			*n++
			pass.Send(c, sim.EntityID(1+c.Rand().IntN(entities)), sim.Millisecond+c.Rand().ExpDuration(sim.Millisecond/4), sim.None{})
		}
		sim.OnStart(kind, send)
		sim.Handle(kind, pass, func(c *sim.Context, n *int64, _ sim.None) { send(c, n) })
		for range entities {
			sim.Add(kind, sim.Vec{}, 0)
		}
		return nil
	})
	p, err := sim.NewProgram(m, &struct{}{}, sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestPromisesSaveReports(t *testing.T) {
	want, err := node.Run(context.Background(), busyRing(t), node.Options{Regions: 1})
	if err != nil {
		t.Fatal(err)
	}
	reports := func(window int) int {
		c := newTestClusterWith(t, 1, 3, 2, func() *sim.Program { return busyRing(t) }, &tape{}, func(_ int, o *node.PartOptions) { o.Window = window })
		if got := c.run(); got.Digest != want.Digest {
			t.Errorf("window %d: digest %x, in one region %x", window, got.Digest, want.Digest)
		}
		return c.reports
	}
	if with, without := reports(64), reports(-1); with*5 > without {
		t.Errorf("%d reports with promises, %d without", with, without)
	}
}

func TestMemberOverlooksNoReadyRegion(t *testing.T) {
	programs := []func() *sim.Program{func() *sim.Program { return ringOf(t, 24, sim.Time(sim.Second/10)) }}
	for seed := range uint64(3) {
		programs = append(programs, func() *sim.Program { return tameProgram(t, seed) })
	}
	for i, program := range programs {
		want, err := node.Run(t.Context(), program(), node.Options{Regions: 1})
		if err != nil {
			t.Fatal(err)
		}
		for _, window := range []int{-1, 2, 64} {
			setWindow := func(_ int, o *node.PartOptions) { o.Window = window }
			c := newTestClusterWith(t, uint64(i), 2, 10, program, &tape{}, setWindow)
			checks := 0
			c.also = append(c.also, func() bool {
				checks++
				if n := c.parts[checks%2].OverlookedRegions(); n > 0 {
					t.Fatalf("program %d, window %d: %d ready regions are not due", i, window, n)
				}
				return checks < 3000
			})
			if got := c.run(); got.Digest != want.Digest {
				t.Errorf("program %d, window %d: digest %x, want %x", i, window, got.Digest, want.Digest)
			}
		}
	}
}

// BenchmarkMemberSlices measures very short time slices, on the only member of a job.
func BenchmarkMemberSlices(b *testing.B) {
	for _, regions := range []int{16, 64, 256} {
		b.Run(fmt.Sprint(regions), func(b *testing.B) {
			program := ringOf(b, 4*int64(regions), sim.Time(sim.Hour))
			o := node.PartOptions{Owner: make([]int, regions), Workers: 1, TurnEvents: 1}
			part, err := node.NewPart(b.Context(), program, o)
			if err != nil {
				b.Fatal(err)
			}
			if err := part.Open(program.End, nil); err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				if !part.Turn() {
					b.Fatal("no region can run")
				}
			}
		})
	}
}
