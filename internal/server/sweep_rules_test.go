package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sweep"
)

func TestASweepComputesItsOutdatedRunsAgainAndKeepsThem(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	g := submitGated(t, n, "sweep.over_time=null", "sweep.until=null", "sweep.fewest=null",
		"sweep.round=null", "sweep.replications=2")
	g.driver([]*Node{n}, func(sweep.Progress) bool { return true })

	row := sweep.Row{Build: "other", Arithmetic: "amd64", Digest: "0", Outputs: map[string]any{"x": 1e9}}
	g.logRow(n, row)
	c := client(t, n)
	g.check(c.Move(g.ctx, g.job.ID, control.Suspending))
	eventually(t, "the suspension", func() bool {
		return n.machine.state.Load().Job(g.job.ID).Phase == control.Suspended
	})
	g.check(os.RemoveAll(g.tickets))
	g.check(g.job.Continue(g.ctx))
	if last := waitForEnd(t, c, g.job.ID); last.Phase != control.Done {
		t.Fatalf("the sweep ends with %+v", last)
	}
	out := t.TempDir()
	s, err := g.job.SweepResults(g.ctx, out)
	g.check(err)
	if s.Runs != 4 || !strings.Contains(s.Corrected, ofSimnode()) {
		t.Errorf("got %+v", s)
	}
	for name, hasOldRun := range map[string]bool{sweep.OutdatedFile: true, "tidy.csv": false} {
		text, err := os.ReadFile(filepath.Join(out, name))
		g.check(err)
		if strings.Contains(string(text), "1000000000") != hasOldRun {
			t.Errorf("%s has:\n%s", name, text)
		}
	}
}
