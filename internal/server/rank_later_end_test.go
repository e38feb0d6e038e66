package server

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

func (r *ranked) endIn(end string) {
	r.options.File = file(r.T, "model: phold\nend: "+end+"\nrecord: {level: raw, report: false}\nparams: {entities: 20}\n")
}

func TestRanksKeepEveryCheckpointAndContinueToALaterEnd(t *testing.T) {
	variant(t)
	r := newRanked(t)
	r.options.Pace = ""
	r.options.Checkpoints = saved.Policy{EverySim: sim.Second, KeepEvery: 1}
	r.endIn("6 s")
	r.start("ab", 2)
	r.finished("ab")

	r.endIn("9 s")
	r.start("ab", 2)
	r.finished("ab")
	for at := sim.Second; at < 9*sim.Second; at += sim.Second {
		if _, _, err := (saved.Choice{At: sim.Time(at)}).FindArchived(t.Context(), r.archive); err != nil {
			t.Error(err)
		}
	}
	if again, _ := filepath.Glob(filepath.Join(r.archive, "*job-1", "checkpoints", "*")); len(again) > 10 {
		t.Errorf("the first 6 s were computed again: %v", again)
	}
	r.start("a", 1)
	r.finished("a")

	r.options.Set = []string{"record.interval=700 ms"}
	r.start("a", 1)
	if _, err := r.wait("a"); !usage.Is(err) || !strings.Contains(err.Error(), "record.interval cannot") {
		t.Errorf("another interval: %v", err)
	}
	r.options.Set = nil

	r.endIn("6 s")
	r.start("a", 1)
	if _, err := r.wait("a"); !usage.Is(err) || !strings.Contains(err.Error(), "only a later end") {
		t.Errorf("an earlier end: %v", err)
	}
}

func TestTheResultsOfRanksInAStoreLoseTheFilesOfAnotherProgram(t *testing.T) {
	variant(t)
	r := newRanked(t)
	out := t.TempDir()
	r.options.Pace, r.options.Out, r.options.Models = "", "file://"+out, henhouse("eggs")
	r.options.Checkpoints = saved.Policy{Never: true}
	events := filepath.Join(out, "events.csv")
	for _, level := range []string{"raw", "summary"} {
		r.options.File = file(t, "model: henhouse\nend: 3 s\nrecord: {level: "+level+", formats: [csv], report: false}\n")
		r.start("a", 1)
		if _, err := r.wait("a"); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(events); errors.Is(err, os.ErrNotExist) != (level == "summary") {
			t.Errorf("at level %s: %v", level, err)
		}
		r.disown()
	}
}
