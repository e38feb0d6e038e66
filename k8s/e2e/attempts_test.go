//go:build linux

package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
)

// newBackoffSpace returns a space for a test that waits while Kubernetes backs off.
func newBackoffSpace(t *testing.T) *space {
	if os.Getenv("SIMNODE_LONG_TESTS") == "" {
		t.Skip("takes minutes; SIMNODE_LONG_TESTS=1 runs it")
	}
	t.Parallel()
	return newSpace(t)
}

// limitOfStarts returns the flags that set the limit of starts without progress.
func (s *space) limitOfStarts(n string) []string {
	return []string{"--values", s.file("values.yaml", `extraEnv: [{name: SIMNODE_MAX_STARTS, value: "`+n+`"}]`)}
}

// startOf waits until the current Job of a release has recorded its nth start in a store, and
// returns that record. It is for Jobs of one pod.
func (s *space) startOf(release, store string, n int) (r attempts.Record) {
	s.Helper()
	uid := s.get("job/"+release, "{.metadata.uid}")
	s.until("a start of "+release, func() bool {
		h, err := attempts.Read(s.Context(), filepath.Join(s.store, release, store))
		s.must("", err)
		left := n
		for _, r = range h.Records {
			if r.Job == uid {
				if left--; left == 0 {
					return true
				}
			}
		}
		return false
	})
	return r
}

func TestPartThatIsAlwaysEvictedFailsItsJob(t *testing.T) {
	s := newBackoffSpace(t)
	endless := s.render("big", append(s.limitOfStarts("2"), "queue-mm1", "--replications", "2", "--parts", "1", "--end", "50000d", "--cpu", "100m",
		// A splitting takes no checkpoints, which would count as progress.
		"--set", "sweep.split={series: in_system, levels: [1000000], every: 1 h, effort: 10}",
		// The kubelet evicts a pod that exceeds this, and an empty directory already does.
		"--value", "resources.limits.ephemeral-storage=1Ki")...)
	s.apply(endless)
	s.startOf("big", "results", 2)
	s.until("an eviction by the kubelet", func() bool { return strings.Contains(s.get("pods", "{.items[*].status.reason}"), "Evicted") })
	if how := s.ended("big"); how != "PodFailurePolicy" {
		t.Fatalf("the Job ended with %s", how)
	}
	s.kubectl("delete", "pods", "--all")
	r := s.startOf("big", "results", 3)
	if !strings.Contains(r.Outcome(), "exit code 1: giving up: part-0 was started 2 times in a row") {
		t.Errorf("the last end: %s", r.Outcome())
	}
	t.Log(r.Outcome())
}

func TestJobThatIsMadeAgainHasAFreshCount(t *testing.T) {
	s := newBackoffSpace(t)
	endless := s.render("again", append(s.limitOfStarts("1"), "queue-mm1", "--replications", "2", "--parts", "1", "--end", "50000d", "--cpu", "100m")...)
	for range 2 {
		s.apply(endless)
		if r := s.startOf("again", "results", 1); r.Fruitless != 0 {
			t.Errorf("%d fruitless starts", r.Fruitless)
		}
		s.kubectl("delete", "job", "again", "--cascade=foreground")
	}
}

func TestEvictionsOfARunThatAdvancesAreNotCounted(t *testing.T) {
	s := newBackoffSpace(t)
	run := []string{"phold", "--set", "params.entities=100", "--record", "raw"}
	s.apply(s.render("run", slices.Concat(run, s.limitOfStarts("1"), []string{"--ranks", "1", "--pace", "1", "--checkpoint-every", "1s"})...))
	s.startOf("run", "checkpoints", 1) // the pod must be the one to create the directory
	store, err := archive.Open(t.Context(), filepath.Join(s.store, "run", "checkpoints"))
	s.must("", err)
	defer store.Close()
	for n := 1; n <= 2; n++ {
		r := s.startOf("run", "checkpoints", n)
		s.until("a newer checkpoint", func() bool { return s.must(attempts.RunProgress(t.Context(), store)) != r.Progress })
		s.evict(s.podOf("run", "run-0"))
	}
	if how := s.ended("run"); how != "Complete" {
		t.Fatalf("the Job ended with %s", how)
	}
	s.sameResults(filepath.Join(s.store, "run", "results"), s.local(append([]string{"run"}, run...)...))
}
