package server

import (
	"os"
	"runtime"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestMetricsFollowASweepAndItsWorkers(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	g := submitGated(t, n)
	g.advance(n)
	have := measured(t, n)
	if have["simnode_sweep_runs_finished"] < 1 || have["simnode_sweep_runs_left"] < 1 {
		t.Errorf("a running sweep lacks finished or remaining runs: %v", have)
	}
	if runtime.GOOS == "linux" {
		for _, name := range []string{
			"process_cpu_seconds_total", "process_resident_memory_bytes",
			"simnode_memory_used_bytes", "simnode_memory_limit_bytes",
		} {
			if have[name] <= 0 {
				t.Errorf("%s is %v, want a positive value", name, have[name])
			}
		}
		// There is no worker while one is being replaced.
		eventually(t, "the memory of the workers", func() bool {
			return measured(t, n)["simnode_sweep_workers_memory_bytes"] > 0
		})
	}

	g.check(os.RemoveAll(g.tickets))
	want := waitForEnd(t, client(t, n), g.job.ID).Sweep
	have = measured(t, n)
	if want.Failed == 0 || have["simnode_sweep_runs_failed"] != float64(want.Failed) ||
		have["simnode_sweep_runs_finished"] != float64(want.Runs) ||
		have["simnode_sweep_runs_left"] != 0 {
		t.Errorf("got the metrics %v after a sweep that ended with %+v", have, want)
	}
	if runtime.GOOS == "linux" {
		eventually(t, "the processor time of the workers", func() bool {
			return measured(t, n)["simnode_sweep_workers_cpu_seconds_total"] > 0
		})
	}
}
