package view

import (
	"runtime/debug"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// hoardLibrary replays a model that announces agents, and whose state grows by 1 MB each second.
func hoardLibrary(agents, mostEntities int) *library {
	type hoard struct{ Stock [][]byte }
	model := sim.Define(sim.Model{Name: "hoard"}, func(b *sim.Builder, _ *struct{}) error {
		b.ExpectAgents(agents, 1)
		k, add := sim.DefineKind[hoard](b, "hoard", ""), sim.DefineEvent[sim.None](b, "add", sim.Planned)
		sim.Handle(k, add, func(c *sim.Context, s *hoard, _ sim.None) {
			s.Stock = append(s.Stock, make([]byte, 1<<20))
			c.Again(sim.Second)
		})
		add.Init(b, sim.Add(k, sim.Vec{}, hoard{}), 0, sim.None{})
		return nil
	})
	source := &Source{MostEntities: mostEntities, Setup: func() (*sim.Program, error) {
		return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, seconds(100))
	}}
	return &library{source: source, program: func() (*description, error) { return describe(source) }}
}

func TestAReplayCountsAgentsAndStopsBeforeTheMemoryIsFull(t *testing.T) {
	_, err := hoardLibrary(1000, 500).open(t.Context(), []Checkpoint{{}}, nil)
	if want := "all 1001 entities and agents"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}

	debug.FreeOSMemory()
	l := hoardLibrary(0, 0)
	l.room = 16 << 20
	r, err := l.open(t.Context(), []Checkpoint{{}}, nil)
	second := 0
	for ; err == nil && second < 60; second++ {
		err = l.reach(t.Context(), r, position{time: seconds(second)})
	}
	if want := "outgrows the memory"; err == nil || !strings.Contains(err.Error(), want) || second < 8 {
		t.Errorf("after %d MB, got %v, want %q", second, err, want)
	}
}
