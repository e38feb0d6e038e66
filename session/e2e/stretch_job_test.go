package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// patrolCluster starts three nodes that know slowPatrol, and returns them with a client of all.
func patrolCluster(t *testing.T) (nodes []*server.Node, c *api.Client) {
	var peers, addresses []string
	archive := t.TempDir()
	for _, name := range []string{"a", "b", "c"} {
		config, _, err := server.Settings{}.Config()
		check(t, err)
		config.Name, config.Cluster = name, "patrol"
		config.Bind, config.API = "127.0.0.1:0", "127.0.0.1:0"
		config.Dir, config.Archive = t.TempDir(), archive
		config.Models, config.Workers = []sim.Model{slowPatrol()}, 1
		config.Expected, config.Join = 3, peers
		n, err := server.Start(t.Context(), config)
		check(t, err)
		t.Cleanup(func() { check(t, n.Close()) })
		nodes = append(nodes, n)
		peers, addresses = append(peers, n.Address()), append(addresses, n.API())
	}
	c, err := api.NewClient(api.ClientOptions{Address: strings.Join(addresses, ",")})
	check(t, err)
	t.Cleanup(c.Close)
	return nodes, c
}

// wantReplayOfJob stops a job, and checks that its results give its digest.
func wantReplayOfJob(t *testing.T, job *session.Job) {
	t.Helper()
	// A stop alone does not wait long for the regions to reach the same time.
	check(t, job.Pause(t.Context()))
	_, err := job.Save(t.Context())
	check(t, err)
	check(t, job.Stop(t.Context()))
	_, err = job.Wait(t.Context())
	check(t, err)
	out := t.TempDir()
	s, err := job.Results(t.Context(), out)
	check(t, err)
	again := complete(t, session.Options{
		Models: []sim.Model{quickPatrol()}, File: filepath.Join(out, "as-run.yaml"), Pace: "none", Out: t.TempDir(),
		End: fmt.Sprintf("%d ns", int64(s.End)),
	})
	if factors := factorsIn(t, out); again.Digest != s.Digest || len(factors) < 2 {
		table, _ := os.ReadFile(filepath.Join(out, "inputs.csv"))
		t.Errorf("got the digest %s and %d events in a replay up to %v, want %s and %d; the inputs are\n%s",
			again.Digest, again.Events, s.End, s.Digest, s.Events, table)
	}
	wantSameAccount(t, s, again)
}

func TestAJobStretchesThroughAChangeOfLeaderAndAResume(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	nodes, c := patrolCluster(t)
	o, _ := overloaded(t, "1 d")
	o.Nodes, o.Pace, o.Patience = 2, "40", time.Minute
	job, err := session.Submit(t.Context(), c, "", o)
	check(t, err)
	var at sim.Time
	until(t, job, func(p session.Progress) bool { at = p.Now; return p.Stretch > 1 })
	for _, n := range nodes {
		if n.StepDown(t.Context()) == nil {
			break
		}
	}
	until(t, job, func(p session.Progress) bool { return p.Now > at+seconds(60) })
	saved, err := job.Save(t.Context())
	check(t, err)
	wantReplayOfJob(t, job)

	var runs []api.ArchivedRun
	for len(runs) == 0 || len(runs[0].Checkpoints) == 0 {
		time.Sleep(10 * time.Millisecond)
		_, runs, err = c.Archives(t.Context())
		check(t, err)
	}
	job, err = session.Submit(t.Context(), c, "", session.Options{From: runs[0].Name, Pace: "none"})
	check(t, err)
	until(t, job, func(p session.Progress) bool {
		at = p.Now
		return p.Phase == control.Running && p.Now > saved.At && p.Stretch <= 1
	})
	until(t, job, func(p session.Progress) bool { return p.Now > at+seconds(1) })
	wantReplayOfJob(t, job)
}
