package server

import (
	"slices"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// The model has so many entities that no spot check takes a sample, which would need a setup too.
func TestEachRankRunsTheSetupOnce(t *testing.T) {
	variant(t)
	const entities = 500_001
	var setups atomic.Int64
	model := sim.Define(sim.Model{Name: "counted"}, func(b *sim.Builder, _ *struct{}) error {
		setups.Add(1)
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		cells := sim.DefineKind[int32](b, "cell", "")
		ticks := sim.DefineCounter(b, "ticks", "", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(cells, tick, func(c *sim.Context, s *int32, _ sim.None) { ticks.Add(c, int64(*s)) })
		for i := range int32(entities) {
			if id := sim.Add(cells, sim.Vec{}, i); i%50_000 == 0 {
				tick.Init(b, id, sim.Time(sim.Second), sim.None{})
			}
		}
		return nil
	})
	r := newRanked(t)
	r.options.Models = []sim.Model{model}
	r.options.File = file(t, "model: counted\nend: 2 s\nrecord: {report: false}\n")
	r.options.Pace = ""
	r.change = func(c *Config) { c.RankWait = defaultRankWait }
	r.start("abc", 3)
	var digests []string
	for _, name := range []string{"a", "b", "c"} {
		s, err := r.wait(name)
		if err != nil {
			t.Fatalf("rank %s: %v", name, err)
		}
		digests = append(digests, s.Digest)
	}
	if got := setups.Load(); got != 3 {
		t.Errorf("three ranks have run %d setups", got)
	}
	alone := session.Options{Models: r.options.Models, File: r.options.File, Out: t.TempDir()}
	want, err := session.Start(t.Context(), alone).Wait(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(digests, slices.Repeat([]string{want.Digest}, 3)) {
		t.Errorf("the ranks have the digests %v, and one process %v", digests, want.Digest)
	}
}
