package server

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// forgetEndedJobs deletes all jobs.
func forgetEndedJobs(t *testing.T, n *Node) {
	for _, job := range n.machine.state.Load().Jobs {
		must(t, client(t, n).Delete(t.Context(), job.ID))
	}
}

func awaitArchivedResults(t *testing.T, n *Node, job string) {
	eventually(t, "the results of "+job+" in the archive", func() bool {
		record, _ := n.archivedRecord(t.Context(), job)
		return record != nil
	})
}

func TestResultsOutliveTheListOfJobs(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for name, down := range map[string]bool{"archive up": false, "archive down meanwhile": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			where := filepath.Join(t.TempDir(), "archive")
			if down {
				writeFile(t, where, "a file in place of the directory")
			}
			n := testNode(t, "a", func(c *Config) {
				withTurnstile(c)
				c.Archive, c.ArchiveTiming.Pause = where, time.Millisecond
			})
			c := client(t, n)
			run := submit(t, c, file(t, "model: probe\n"), control.Spec{})
			waitForEnd(t, c, run)
			want := fetch(t, c, run)
			g := submitGated(t, n)
			must(t, os.RemoveAll(g.tickets))
			runs := waitForEnd(t, c, g.job.ID).Sweep.Runs

			forgetEndedJobs(t, n)
			if down {
				removeFile(t, where)
				n.history.loop.Wake()
			}
			eventually(t, "the node to remove its copies", func() bool {
				ids, err := n.store.jobs()
				return err == nil && len(ids) == 0
			})

			same(t, fetch(t, c, run), want)
			status, err := g.job.Status(t.Context())
			must(t, err)
			s, err := g.job.SweepResults(t.Context(), t.TempDir())
			must(t, err)
			if !status.Spec.Sweep || status.State != "done" || int64(s.Runs) != runs {
				t.Errorf("got %d runs and status %+v, want a sweep that is done with %d", s.Runs, status, runs)
			}
			if _, err := c.Results(t.Context(), "job-999"); err == nil || !strings.Contains(err.Error(), "no job") {
				t.Errorf("a job that was never submitted: got %v, want an error with \"no job\"", err)
			}
			for _, name := range []string{summary.Page, recordName} {
				flip(t, filepath.Join(where, n.exec.runName(run), resultKey(name)))
				_, err := session.Attach(c, run).Results(t.Context(), t.TempDir())
				if err == nil || !strings.Contains(err.Error(), name+" in the archive is damaged") {
					t.Errorf("got %v, want an error that calls %s damaged", err, name)
				}
			}
		})
	}
}

func TestArchivedResultsOutliveTheRecordersDisk(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	where := t.TempDir()
	nodes := testCluster(t, 2, func(c *Config) { c.Archive = where })
	c := client(t, nodes[1])
	job := submit(t, c, file(t, "model: probe\n"), control.Spec{})
	waitForEnd(t, c, job)
	want := fetch(t, c, job)
	awaitArchivedResults(t, nodes[1], job)
	for _, n := range nodes {
		must(t, n.store.remove(job))
	}
	same(t, fetch(t, c, job), want)
	if err := c.File(t.Context(), job, recordName, io.Discard); err == nil {
		t.Error("the job's record was served as a result, want an error")
	}
}
