package server

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
)

// A node that cannot store its checkpoint part does not delay the run. The problem is reported
// until a checkpoint is committed.
func TestCheckpointsThatCannotBeStored(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	nodes := testCluster(t, 2, func(c *Config) { c.Control.RetryAfter = 50 * time.Millisecond })
	blocked := filepath.Join(nodes[1].exec.store.dir, checkpointsDir)
	writeFile(t, blocked, "no directory")
	c := client(t, nodes[1])
	job := submit(t, c, path, slower(4000))
	_, term := nodes[0].cluster.Leader()
	troubled := func(j *api.JobStatus) bool { return j.Progress != nil && j.Progress.CheckpointTrouble != "" }
	s := await(t, c, job, "trouble", troubled)
	if text := s.Progress.CheckpointTrouble; !strings.Contains(text, "node b cannot store its part") || !strings.Contains(text, blocked) {
		t.Error(text)
	}
	if got := measured(t, nodes[0])["simnode_checkpoint_trouble"] + measured(t, nodes[1])["simnode_checkpoint_trouble"]; got != 1 {
		t.Errorf("%v nodes measure trouble", got)
	}
	removeFile(t, blocked)
	// Progress with a reason may be that of a coordinator that did not answer.
	await(t, c, job, "no trouble", func(j *api.JobStatus) bool { return j.Progress != nil && j.Progress.Reason == "" && !troubled(j) })
	// An answer's progress is newer than its checkpoint, so only the next fresh answer must have one.
	fresh := poll(func() bool {
		k, jobs, err := c.Status(t.Context(), job)
		if err != nil || k.Old != "" {
			return false
		}
		s = jobs[0]
		return true
	})
	if !fresh {
		t.Fatal("timed out waiting for a fresh status")
	}
	// A new coordinator does not know of the trouble.
	if _, now := nodes[0].cluster.Leader(); s.Checkpoint == nil && now == term {
		t.Errorf("the trouble is over without a checkpoint: %+v", s)
	}
	finishes(t, c, job, want)
}
