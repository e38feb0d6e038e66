package server

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sweep"
)

func TestOneBuildWorksUntilThereIsARunToRepeat(t *testing.T) {
	b := newSweepBuilds(&spotcheck.Client{CheckedBy: "right"})
	takers := []control.Node{{Name: "a"}, {Name: "b"}}
	expect := func(when, build string, work, repeat bool) {
		t.Helper()
		if works, run, err := b.next(build, takers); works != work || (run != nil) != repeat || err != nil {
			t.Errorf("%s: %s: got work %t, repeat %v and error %v, want work %t, repeat %t and no error",
				when, build, works, run, err, work, repeat)
		}
	}
	b.setNode(takers[0], "odd")
	expect("before all have answered", "odd", false, false)
	b.setNode(takers[1], "right")
	expect("beside the client's build", "odd", false, false)
	expect("at the start", "right", true, false)
	b.setNode(takers[1], "")
	expect("alone", "odd", true, false)
	b.setNode(takers[1], "right")
	b.addRow(sweep.Row{Build: "odd", Error: "failed"})
	expect("after its return", "right", false, false)
	b.addRow(sweep.Row{Build: "odd"})
	expect("after a success", "right", false, true)
	expect("after a success", "odd", true, false)
}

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
	ledger := &loggedLedger{pending: []sweep.Row{row}}
	ended, end := context.WithCancel(g.ctx)
	end()
	g.check(ledger.replicate(ended, func(rows []byte) error {
		return n.commitCommand(g.ctx, control.Command{Sweep: &control.Sweep{Job: g.job.ID, Rows: rows}})
	}))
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
