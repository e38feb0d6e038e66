package sweep

import (
	"os"
	"testing"
)

//simnode:race
func TestSpareWorkersServeLaterSweepsOfBuiltInModels(t *testing.T) {
	spares := new(Spares)
	defer spares.Close()
	run := func(o Options, set ...string) string {
		s, err := Load(t.Context(), Spec{Name: "queue-mm1", End: "11 min", Replications: 2, Set: set}, testModels())
		check(t, err)
		o.Workers, o.Out = 1, t.TempDir()
		ran(t, s, o)
		return o.Out
	}
	waiting := func() *os.Process {
		list := spares.processes.Waiting()
		if len(list) != 1 {
			t.Fatalf("%d workers wait, want 1", len(list))
		}
		return list[0]
	}
	want := run(Options{})
	run(Options{Spares: spares}, "params.servers=2")
	first := waiting()
	sameResults(t, "in a spare", run(Options{Spares: spares}), want)
	if waiting() != first {
		t.Error("the second sweep has started a worker")
	}
	check(t, first.Kill())
	sameResults(t, "after a kill", run(Options{Spares: spares}), want)

	second := waiting()
	ran(t, diceSweep(t, "replications: 1"), Options{Workers: 1, Spares: spares})
	if len(spares.processes.Waiting()) > 0 || second.Kill() == nil {
		t.Error("a worker remains after the sweep of a user's model")
	}
}
