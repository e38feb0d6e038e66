package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestDetailsAreTheSameAcrossAResumeOnNodes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 1 min\nrecord: {formats: [csv, parquet], details: true}\n"})
	ref, _ := reference(t, dir, "raw")
	if events := ref.files["events.csv"]; !strings.Contains(events, ",event,payload,log\n") || !strings.Contains(events, ",tick,,tick 2\n") {
		t.Fatalf("events.csv lacks the details: %.300s", events)
	}
	data, out := filepath.Join(t.TempDir(), "d"), filepath.Join(t.TempDir(), "o")
	r := until(t, hasCheckpoint(data), "run", filepath.Join(dir, "s.yaml"), "--data", data, "--out", out, "--record", "raw",
		"--regions", "3", "--pace", slowPace(t, dir), "--checkpoint-every-sim", "3 s", "--no-progress")
	if r.code != Stopped {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	dropPace(t, data)
	if r := program(t, "resume", data, "--nodes", "2", "--checkpoint-every-sim", "1 min", "--no-progress"); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "resumed on nodes", ranIn(t, out), ref)
}
