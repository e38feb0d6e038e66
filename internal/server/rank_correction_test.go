package server

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/summary"
)

// ofSimnode returns a correction of simnode that concerns every scenario of a model that lists it.
func ofSimnode() string { return compat.Counted("traffic")[0] }

// correct gives the models of the ranks that start from now on a further correction of simnode.
func (r *ranked) correct() {
	r.options.Models = slices.Clone(r.options.Models)
	for i := range r.options.Models {
		m := &r.options.Models[i]
		m.Corrections = append(slices.Clip(m.Corrections), ofSimnode())
	}
}

// repeatLine waits for a rank, and returns the line of its summary that names the correction.
func (r *ranked) repeatLine(name string) string {
	r.Helper()
	k := r.ranks[name]
	eventually(r, "the end of rank "+name, k.ended)
	if k.err != nil || !strings.Contains(k.summary.Corrected, ofSimnode()) {
		r.Fatalf("got %+v (%v), want a line with the correction", k.summary, k.err)
	}
	line := k.summary.Corrected
	k.summary.Corrected = "" // All else is as in a new run.
	r.finished(name)
	return line
}

func TestRanksRepeatAStoppedRunOnceAndKeepItsCheckpoints(t *testing.T) {
	tier.Full(t)
	r := newRanked(t)
	r.start("a", 1)
	r.running("a")
	r.evict("a")
	r.correct()
	r.start("b", 1)
	if job := r.running("b"); job.From != nil {
		t.Errorf("the job continues from %+v", job.From)
	}
	r.evict("b")
	r.start("c", 1)
	if job := r.running("c"); job.From == nil {
		t.Error("the repeat has started over")
	}
	r.release()
	line := r.repeatLine("c")
	old := filepath.Join(r.archive, line[strings.LastIndex(line, " ")+1:], "checkpoints")
	if kept, err := os.ReadDir(old); len(kept) == 0 {
		t.Errorf("%s: the old checkpoints are gone (%v)", line, err)
	}
}

func TestRanksRepeatAFinishedRunOnceAndKeepItsResults(t *testing.T) {
	tier.Full(t)
	r := newRanked(t)
	r.options.Pace = ""
	r.start("a", 1)
	old, err := r.wait("a")
	if err != nil {
		t.Fatal(err)
	}
	r.correct()
	r.start("b", 1)
	folder := compat.KeptFolder + "/" + old.Digest
	if line := r.repeatLine("b"); !strings.Contains(line, folder) {
		t.Errorf("got %q, want %s", line, folder)
	}
	for _, name := range []string{summary.File, "series.csv"} {
		if _, err := os.Stat(filepath.Join(r.archive, folder, name)); err != nil {
			t.Error(err)
		}
	}
	r.start("c", 1)
	if len(r.nodes()) > 0 {
		t.Error("the run is repeated a second time")
	}
	r.repeatLine("c")
}
