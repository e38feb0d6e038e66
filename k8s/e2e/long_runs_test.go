//go:build linux

package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// Each pod is deleted long before its run could end, so only checkpoints can finish the sweep.
func TestSweepOfLongRunsWithDeletedPods(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	// A run computes for about a second in each 120 s.
	end, deletions := "2400s", 2
	if os.Getenv("SIMNODE_LONG_TESTS") != "" {
		end, deletions = "7200s", 3
	}
	study := []string{"vicsek", "--set", "params.birds=20000", "--set", "params.side=4km", "--end", end, "--replications", "1"}
	s.apply(s.render("flock", slices.Concat(study, []string{"--parts", "1", "--cpu", "500m"})...))
	dir := filepath.Join(s.store, "flock", "results")
	checkpoints := func() []string {
		names, _ := filepath.Glob(filepath.Join(dir, "ledger", "*.checkpoint"))
		return names
	}
	starts := 0
	// Nothing shows when a run is old enough for a checkpoint, so a pod that leaves none gives the
	// next one more time.
	for limit, continued := 4*time.Second, 0; continued < deletions; {
		before := checkpoints()
		starts++
		started := s.startOf("flock", "results", starts).Started
		p := s.podOf("flock", "flock-0")
		s.until("the time limit of a pod", func() bool { return time.Since(started) > limit })
		s.deletePods(p.Metadata.Name)
		if after := checkpoints(); len(after) > 0 && !slices.Equal(after, before) {
			continued++
		} else if limit *= 2; starts-continued > 2 {
			t.Fatalf("after %d deleted pods, the checkpoints are %q", starts, after)
		}
	}
	if how := s.ended("flock"); how != "Complete" {
		t.Fatalf("the Job ended with %s, its pods with %+v", how, s.terminations("flock"))
	}
	var logs string
	for _, p := range s.pods("flock") {
		logs += s.kubectl("logs", p.Metadata.Name)
	}
	if !strings.Contains(logs, "from their checkpoints") || strings.Contains(logs, "begins again") {
		t.Errorf("the run has not continued:\n%s", logs)
	}
	if r := s.startOf("flock", "results", starts+1); r.Fruitless != 0 {
		t.Errorf("the last start follows %d without progress", r.Fruitless)
	}
	if left := checkpoints(); len(left) > 0 {
		t.Errorf("checkpoints are left: %q", left)
	}
	s.sameResults(dir, s.local(append([]string{"sweep"}, study...)...))
}
