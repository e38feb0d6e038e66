package command

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// paced is a scenario that takes 0.4 s at its pace, and far less without it.
const paced = "model: probe\nend: 10 s\npace: 25\nrecord: {formats: [csv, parquet]}\n"

// A pace slows a run down, with one region, several regions or nodes, and does not change its
// results.
func TestPacedRuns(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": paced})
	plain := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--out", filepath.Join(dir, "plain"), "--pace", "none", "--no-progress")
	if plain.code != Done {
		t.Fatalf("exit %d: %s", plain.code, plain.stderr)
	}
	ref := ranIn(t, filepath.Join(dir, "plain"))
	for _, how := range []string{"--regions 1", "--regions 4", "--nodes 2", "--pace 30 --data d", "--set pace=30 --nodes 2 --data e"} {
		t.Run(how, func(t *testing.T) {
			out := filepath.Join(t.TempDir(), "o")
			args := strings.Fields(how)
			for i, a := range args {
				if len(a) == 1 && args[i-1] == "--data" {
					args[i] = filepath.Join(t.TempDir(), a)
				}
			}
			r := program(t, append([]string{"run", filepath.Join(dir, "s.yaml"), "--out", out, "--no-progress"}, args...)...)
			if r.code != Done {
				t.Fatalf("exit %d: %s", r.code, r.stderr)
			}
			equalRuns(t, how, ranIn(t, out), ref)
			var s summary.Summary
			if err := json.Unmarshal([]byte(read2(t, filepath.Join(out, summary.File))), &s); err != nil || s.Wall < 0.3 {
				t.Errorf("10 s at 25 or 30 a second took %v s (%v)", s.Wall, err)
			}
		})
	}
}

// A run that is too slow at its pace can be resumed at another pace.
func TestResumeAtAnotherPace(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	text := "model: probe\nend: 1 h\npace: 0.001\nrecord: {formats: [csv, parquet]}\n"
	for _, change := range []string{"--pace=none", "--set=pace=1e9"} {
		dir := suspended(t, text, 1)
		fast := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--out", filepath.Join(dir, "ref"), "--pace", "none", "--no-progress")
		if fast.code != Done {
			t.Fatalf("exit %d: %s", fast.code, fast.stderr)
		}
		if r := simnode(t.Context(), "resume", filepath.Join(dir, "d"), change, "--no-progress"); r.code != Done {
			t.Fatalf("%s: exit %d: %s", change, r.code, r.stderr)
		}
		equalRuns(t, change, ranIn(t, filepath.Join(dir, "o")), ranIn(t, filepath.Join(dir, "ref")))
	}
}

// The progress line shows the actual speed of a run that cannot keep its pace.
func TestProgressShowsThePace(t *testing.T) {
	var said strings.Builder
	now := time.Unix(0, 0)
	p := (&Console{Stderr: &said}).NewProgress(false)
	p.clock, p.next = func() time.Time { return now }, now
	at := sim.Time(0)
	show := func(seconds int, speed sim.Duration) string {
		said.Reset()
		for range seconds {
			now = now.Add(time.Second)
			at = at.Add(speed)
			p.show(node.Progress{Now: at, End: sim.Time(sim.Hour), Done: at.Seconds() / 3600}, now.Sub(time.Unix(0, 0)), 20)
		}
		return said.String()
	}
	if text := show(10, 20*sim.Second); !strings.HasSuffix(text, "  pace 20\n") {
		t.Errorf("at its pace: %q", text)
	}
	if text := show(10, 5*sim.Second); !strings.HasSuffix(text, "  pace 5 of 20\n") {
		t.Errorf("too slow: %q", text)
	}
}
