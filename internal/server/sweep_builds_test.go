package server

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sweep"
)

func TestSweepWithoutItsModelEndsWithPartialResults(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", func(c *Config) {
		withTurnstile(c)
		c.Control.UnableWait = time.Millisecond
	})
	g := submitGated(t, n, "sweep.over_time=null")
	g.driver([]*Node{n}, func(sweep.Progress) bool { return true })

	// The log gets a row of another build, which the next turn of the sweep starts from.
	row := sweep.Row{Build: "other", Arithmetic: "amd64", Digest: "0", Outputs: map[string]any{"x": 1.0}}
	row.Corrections = 1
	row.Rules = ruleset.Latest
	g.logRow(n, row)
	c := client(t, n)
	g.check(c.Move(g.ctx, g.job.ID, control.Suspending))
	eventually(t, "the suspension", func() bool { return n.machine.state.Load().Job(g.job.ID).Phase == control.Suspended })
	g.check(os.RemoveAll(g.tickets))
	g.check(g.job.Continue(g.ctx))

	if last := waitForEnd(t, c, g.job.ID); last.Phase != control.Failed || !strings.Contains(last.Reason, "build other") {
		t.Fatalf("the sweep ends with %+v, want a failure that names the other build", last)
	}
	if s, err := g.job.SweepResults(g.ctx, ""); err != nil || !s.Partial || s.Runs != 1 {
		t.Errorf("got %+v (%v), want partial results with one run", s, err)
	}
}
