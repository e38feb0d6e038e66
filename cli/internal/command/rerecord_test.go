package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// TestResumeWithAnotherRecording raises the level of a run in the middle, in one process and on
// nodes: tables and statistics are those of a run that had that level from the beginning, and
// events are there from the resume on.
func TestResumeWithAnotherRecording(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 5 min\nrecord: {formats: [csv]}\n"})
	ref, _ := reference(t, dir, "raw")
	for _, change := range [][]string{
		{"--record", "raw"},
		{"--set", "record.level=raw", "--set", "record.formats=[csv, parquet]", "--regions", "3"},
		{"--record", "raw", "--nodes", "2"},
	} {
		how := strings.Join(change, " ")
		data, out := filepath.Join(t.TempDir(), "d"), filepath.Join(t.TempDir(), "o")
		r := until(t, hasCheckpoint(data), "run", filepath.Join(dir, "s.yaml"), "--data", data, "--out", out, "--record", "summary",
			"--pace", slowPace(t, dir), "--checkpoint-every-sim", "10 s", "--no-progress")
		if r.code != Stopped {
			t.Fatalf("%s: exit %d: %s", how, r.code, r.stderr)
		}
		dropPace(t, data)
		if r := program(t, append([]string{"resume", data, "--checkpoint-every-sim", "2 min", "--no-progress"}, change...)...); r.code != Done {
			t.Fatalf("%s: exit %d: %s", how, r.code, r.stderr)
		}
		got := ranIn(t, out)
		for name := range got.files {
			if strings.HasSuffix(name, ".parquet") && strings.Contains(how, "parquet") {
				delete(got.files, name) // the reference has none
			}
		}
		head, tail, _ := strings.Cut(got.files["events.csv"], "\n")
		if whole := ref.files["events.csv"]; tail == "" || !strings.HasPrefix(whole, head+"\n") || !strings.HasSuffix(whole, "\n"+tail) || len(tail) >= len(whole)-len(head)-1 {
			t.Errorf("%s: events.csv has %d bytes and is not the end of that of the whole run, of %d bytes", how, len(head)+1+len(tail), len(whole))
		}
		got.files["events.csv"] = ref.files["events.csv"]
		equalRuns(t, how, got, ref)
	}
}
