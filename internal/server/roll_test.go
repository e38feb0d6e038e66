package server

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// diary is a model that folds long texts into its state. About 5,400 of them fill a journal.
func diary() sim.Model {
	type note struct{ Text string }
	type state struct{ Folded uint64 }
	return sim.Define(sim.Model{Name: "diary", Summary: "takes notes", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetEnd(80)
		b.SetLimits(sim.Limits{Lookahead: 1})
		kind := sim.DefineKind[state](b, "diary", "takes notes")
		sim.Handle(kind, sim.DefineInput[note](b, "note", "adds one"), func(_ *sim.Context, s *state, n note) {
			s.Folded = 31*s.Folded + uint64(len(n.Text))
		})
		sim.Add(kind, sim.Vec{}, state{})
		return nil
	})
}

func TestJobRollsItsJournalOverAndOutlastsItsLeader(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	write := func(run session.Run, until sim.Time) *participant.Client {
		p, err := session.Join(t.Context(), run, "pilot")
		must(t, err)
		for step := p.Now(); step < until; step++ {
			for i := range 100 {
				p.Send(participant.Input{Entity: "1", Name: "note", Values: map[string]any{"text": strings.Repeat("x", 4096-(i+int(step))%90)}})
			}
			if s, err := p.AdvanceTo(t.Context(), step+1, nil); err != nil || len(s.Refused) > 0 {
				t.Fatalf("step %d: got %.300v (%v), want all inputs accepted", step, fmt.Sprint(s), err)
			}
		}
		return p
	}
	finish := func(run session.Run) string {
		_, err := write(run, 80).Leave(t.Context())
		must(t, err)
		s, err := run.Wait(t.Context())
		must(t, err)
		return s.Digest
	}
	where := t.TempDir()
	path := file(t, "model: diary\n")
	o := session.Options{Models: []sim.Model{diary()}, File: path, Record: "off", Out: t.TempDir(), Data: filepath.Join(t.TempDir(), "run"),
		Participants: withPilot().Participants}
	want := finish(session.Start(t.Context(), o))

	nodes := testCluster(t, 3, func(c *Config) {
		c.Models = o.Models
		c.Archive = where
		c.JobNodes = 2
	})
	allVote(t, nodes...)
	nodes = leaderFirst(t, nodes)
	c := client(t, nodes[2])
	o.Data = ""
	o.Checkpoints.EverySim = 10
	o.Checkpoints.KeepEvery = 1
	job, err := session.Submit(t.Context(), c, "", o)
	must(t, err)
	write(job, 62)
	j := nodes[0].machine.state.Load().Job(job.ID)
	if gone := j.Gate.Forgotten; gone.Segment == "" || j.Checkpoints[0].At < gone.Before {
		t.Fatalf("forgot %+v and kept checkpoints %+v, want a segment and no checkpoint before its end",
			gone, j.Checkpoints)
	}
	number := j.Newest().Number + 1
	write(job, 71)
	archived(t, c, job.ID, number)
	must(t, nodes[0].Close())
	if got := finish(job); got != want {
		t.Errorf("got digest %s, want %s as in one process", got, want)
	}

	_, runs, err := c.Archives(t.Context())
	must(t, err)
	id, err := c.Submit(t.Context(), api.Submission{From: runs[0].Name, Spec: control.Spec{}})
	must(t, err)
	if got := finish(session.Attach(c, id)); got != want {
		t.Errorf("digest %s from the archive, want %s", got, want)
	}
	restore := session.Options{Models: o.Models, From: filepath.Join(where, runs[0].Name), At: runs[0].Checkpoints[0].Number, Data: filepath.Join(t.TempDir(), "run")}
	run := session.Start(t.Context(), restore)
	if now := write(run, 0).Now(); now < 70 {
		t.Fatalf("the oldest checkpoint is replayed up to %v, want at least 70ns", now)
	}
	if got := finish(run); got != want {
		t.Errorf("from the oldest checkpoint: got digest %s, want %s", got, want)
	}
}
