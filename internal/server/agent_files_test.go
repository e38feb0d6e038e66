package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/testing/agenttest"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// cellScenario returns a scenario that writes its agents at each step, and the rows that it should
// write.
func cellScenario(t *testing.T) (path string, want []string) {
	path = agenttest.Scenario(t, "end: 8 s\nrecord: {agents: 1 s, report: false}")
	return path, agenttest.Want(t, path, 0, 1, 2, 3, 4, 5, 6, 7, 8)
}

func cellCluster(t *testing.T, n int, archive string) []*Node {
	return testCluster(t, n, func(c *Config) {
		c.Archive, c.Models = archive, []sim.Model{agenttest.Model()}
		c.Control.LostAfter = 300 * time.Millisecond
	})
}

func submitCells(t *testing.T, c *api.Client, path, pace string) (*session.Job, error) {
	o := session.Options{Models: []sim.Model{agenttest.Model()}, File: path, Pace: pace}
	o.Checkpoints.EverySim = 2 * sim.Second
	return session.Submit(t.Context(), c, "", o)
}

// fetchCells waits for a job, and compares the agents in its results and in the archive with want.
func fetchCells(t *testing.T, n *Node, job string, want []string) {
	t.Helper()
	c, out := client(t, n), t.TempDir()
	if p := waitForEnd(t, c, job); p.Phase != control.Done {
		t.Fatalf("%+v", p)
	}
	if s, err := session.Attach(c, job).Results(t.Context(), out); err != nil || len(s.Warnings) > 0 {
		t.Fatalf("%+v, %v", s, err)
	}
	agenttest.Compare(t, out, want)
	agenttest.Compare(t, filepath.Join(n.config.Archive, n.exec.runName(job)), want)
}

//simnode:race
func TestMembersWriteTheirAgentsToTheArchive(t *testing.T) {
	t.Parallel()
	path, want := cellScenario(t)
	where := t.TempDir()
	nodes := cellCluster(t, 2, where)
	// A node that was given up has left this.
	stale := filepath.Join(where, nodes[0].exec.runName("job-1"), agentfiles.Key("cells", 3, 7))
	if err := os.MkdirAll(filepath.Dir(stale), 0o777); err != nil {
		t.Fatal(err)
	}
	writeFile(t, stale, "lost work")
	job, err := submitCells(t, client(t, nodes[0]), path, "")
	if err != nil {
		t.Fatal(err)
	}
	fetchCells(t, nodes[1], job.ID, want)
}

func TestClusterWithoutAnArchiveRefusesToWriteAgents(t *testing.T) {
	t.Parallel()
	path := agenttest.Scenario(t, "end: 1 s\nrecord: {agents: end}")
	_, err := submitCells(t, client(t, cellCluster(t, 1, "")[0]), path, "")
	if err == nil || !strings.Contains(err.Error(), "start all nodes with the same --archive") {
		t.Errorf("got %v", err)
	}
}

// The recorder is lost after a checkpoint, and another job then continues an archived one.
func TestAgentFilesSurviveTheLossOfANode(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	path, want := cellScenario(t)
	nodes := cellCluster(t, 3, t.TempDir())
	c := client(t, nodes[2])
	job, err := submitCells(t, c, path, "1")
	if err != nil {
		t.Fatal(err)
	}
	archived(t, c, job.ID, 1)
	reach(t, c, job.ID, sim.Time(3*sim.Second+sim.Second/10))
	if err := nodes[0].Close(); err != nil {
		t.Fatal(err)
	}
	fetchCells(t, nodes[2], job.ID, want)

	from := api.Submission{From: nodes[2].exec.runName(job.ID), Spec: control.Spec{Values: setting.Values{Pace: "none"}, Nodes: 2}}
	continued, err := c.Submit(t.Context(), from)
	if err != nil {
		t.Fatal(err)
	}
	fetchCells(t, nodes[2], continued, want)
}

func TestRanksKeepTheirAgentsThroughAnEviction(t *testing.T) {
	tier.Slow(t)
	r := newRanked(t)
	var want []string
	r.options.File, want = cellScenario(t)
	r.options.Models, r.options.Pace = []sim.Model{agenttest.Model()}, "0.5"
	r.start("ab", 2)
	r.running("ab")
	r.evict("ab")
	r.options.Pace = ""
	r.start("c", 1)
	if s, err := r.wait("c"); err != nil || len(s.Warnings) > 0 {
		t.Fatalf("%+v, %v", s, err)
	}
	agenttest.Compare(t, filepath.Join(r.archive, "results"), want)
}
