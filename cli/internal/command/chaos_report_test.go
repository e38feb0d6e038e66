package command_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/chaos"
	"github.com/simnode/simnode/cli/internal/chaoscmd"
	"github.com/simnode/simnode/cli/internal/command"
)

// A finding is printed in full, in both formats.
func TestChaosPrintsFindings(t *testing.T) {
	f := &chaos.Finding{
		Seed: 12, Step: 345, Time: 2 * time.Second, Wrong: "something differs", Command: "simnode chaos --seed 12 --seeds 1", Cluster: "3 nodes",
		Faults: []string{"fault a", "fault b"}, Needed: []string{"fault b"}, Last: []string{"event y", "event z"},
	}
	report := &chaos.Report{Seeds: 13, Findings: []*chaos.Finding{f}}
	report.Counts.Commits, report.Counts.Kills[1][6] = 4711, 815
	shares := chaos.Shares{Grew: 7}
	report.Counts.Shares = shares
	var b bytes.Buffer
	e := &command.Env{Console: command.Console{Stdout: &b}}
	if err := chaoscmd.Print(e, report, 0, false); err != nil {
		t.Fatal(err)
	}
	text := b.String()
	for _, want := range []string{"seed 12, step 345, at 2s: something differs", f.Command, "3 nodes", "needed, 1 of 2", "fault b", "event y", "event z", ", 1 failed",
		"4711 checkpoints committed", "jobs grew 7 times",
		"committing  restoring  migrating\n", "the coordinator        0    0        0        0           0          0        815\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
	b.Reset()
	if err := chaoscmd.Print(e, report, 0, true); err != nil {
		t.Fatal(err)
	}
	var out chaoscmd.ReportJSON
	if err := json.Unmarshal(b.Bytes(), &out); err != nil {
		t.Fatal(err)
	}
	if c := out.Counts; c.Commits != 4711 || len(c.Kills) != 28 || c.Kills[13] != (chaoscmd.KillsJSON{Role: "the coordinator", Phase: "migrating", Kills: 815}) {
		t.Errorf("got %+v, want 4711 commits and 28 kinds of kills, with 815 of a migrating coordinator", c)
	}
	if out.Counts.Shares != shares {
		t.Errorf("got %+v, want %+v", out.Counts.Shares, shares)
	}
	if len(out.Findings) != 1 || out.Findings[0].Needed[0] != "fault b" || out.Findings[0].At != 2 || len(out.Findings[0].Last) != 2 {
		t.Errorf("got %+v, want one finding at 2 s that needs fault b and has two last lines", out)
	}
}
