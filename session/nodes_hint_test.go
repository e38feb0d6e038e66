package session

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestNodesThatMostlyWaitGetOneHint(t *testing.T) {
	tiny, tenth := sim.Program{Limits: sim.Limits{Lookahead: 1}}, sim.Program{Limits: sim.Limits{Lookahead: sim.Second / 10}}
	stepped := tiny
	stepped.Steps = sim.Steps{Every: sim.Second, Phases: make([]sim.PhaseInfo, 2)}
	for _, c := range []struct {
		name    string
		program sim.Program
		nodes   int
		pace    float64
		// covered and events are per second of wall time.
		covered sim.Duration
		events  uint64
		hints   int
	}{
		{"events at distinct times", tiny, 2, 0, sim.Second, 8000, 1},
		{"a small model", tenth, 2, 0, 500 * sim.Second, 500_000, 1},
		{"few turns", stepped, 2, 0, 2000 * sim.Second, 400_000, 1},
		{"one node", tiny, 1, 0, sim.Second, 8000, 0},
		{"paced", tiny, 2, 1, sim.Second, 8000, 0},
		{"a large model", tenth, 2, 0, 100 * sim.Second, 5_000_000, 0},
		{"many turns", stepped, 2, 0, 200 * sim.Second, 5_000_000, 0},
		{"shared instants", tiny, 2, 0, sim.Second, 5_000_000, 0},
		{"slow handlers", tenth, 2, 0, sim.Second, 200, 0},
		{"stalled", tenth, 2, 0, 0, 0, 0},
	} {
		w := newExchangeWatch(&plan.Plan{Scenario: &scenario.Scenario{Program: &c.program}, Spec: control.Spec{Nodes: c.nodes}})
		said := ""
		for i := range 20 {
			said += w.hint(Progress{
				Phase: control.Running, Pace: c.pace, Wall: time.Duration(i) * time.Second,
				Now: sim.Time(c.covered.Mul(int64(i))), Events: uint64(i) * c.events,
			})
		}
		if strings.Count(said, "without --nodes") != c.hints {
			t.Errorf("%s: %q, want %d hints", c.name, said, c.hints)
		}
	}
}

func TestQuietEndOfABusyRunGetsAHintOnlyIfItTakesMostOfTheTime(t *testing.T) {
	const busySeconds = 30
	program := sim.Program{Limits: sim.Limits{Lookahead: sim.Second}}
	w := newExchangeWatch(&plan.Plan{Scenario: &scenario.Scenario{Program: &program}, Spec: control.Spec{Nodes: 2}})
	progress := Progress{Phase: control.Running}
	for second := range 3 * busySeconds {
		if w.hint(progress) != "" {
			if second <= 2*busySeconds {
				t.Errorf("got a hint after %d s, of which %d s were busy", second, busySeconds)
			}
			return
		}
		covered, events := 100*sim.Second, uint64(2_000_000)
		if second >= busySeconds {
			covered, events = 1000*sim.Second, 26_000
		}
		progress.Wall += time.Second
		progress.Now += sim.Time(covered)
		progress.Events += events
	}
	t.Error("got no hint, although most of the run was quiet")
}
