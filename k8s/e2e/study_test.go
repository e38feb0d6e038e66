//go:build linux

package e2e

import (
	"slices"
	"testing"
)

func TestStudyOutlastsItsJobs(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	out := t.TempDir()
	run := func(more ...string) *call {
		return s.call(slices.Concat([]string{"run"},
			lightDay("--name", "day", "--claim", "store", "--workers", "1", "--out", out), more)...)
	}
	mistyped := run("--ranks", "2", "--image", "localhost/mistyped:1", "--value", "imagePullPolicy=Never")
	mistyped.says("check --image")
	paced := run("--ranks", "2", "--pace", "10")
	s.awaitLog("day", "job running")
	run("--ranks", "2", "--seed", "77").ends(2, "and is now 77", "--fresh")

	run("--ranks", "1").ends(0, "replacing job day (running)", "--ranks was 2 and is now 1", "digest")
	paced.ends(1)
	s.sameResults(out, s.local(append([]string{"run"}, lightDay()...)...))

	run("--ranks", "1", "--seed", "77", "--fresh").ends(0, "deleted the run at day", "digest")
	s.sameResults(out, s.local(append([]string{"run"}, lightDay("--seed", "77")...)...))
}
