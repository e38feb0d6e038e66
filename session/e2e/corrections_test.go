package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// ofSimnode returns a correction of simnode that concerns every scenario of a model that lists it.
func ofSimnode() string { return compat.Counted("traffic")[0] }

// correctedCoop has two eggs a minute, by a correction that counts as simnode's.
func correctedCoop() sim.Model {
	return coop{bonus: 1, corrections: []string{ofSimnode()}}.model()
}

// start starts a run of a model in the project's run directory, and collects its messages.
func (p project) start(m sim.Model, o session.Options) (session.Run, *strings.Builder) {
	said := new(strings.Builder)
	o.Models = []sim.Model{m}
	o.Data = p.path("data")
	o.Notify = func(message string) { said.WriteString(message + "\n") }
	return session.Start(p.Context(), o), said
}

// stopAtOnce holds a run back by its pace, stops it with a checkpoint, and returns its messages.
func (p project) stopAtOnce(m sim.Model, o session.Options) string {
	p.Helper()
	o.Pace = "0.001"
	run, said := p.start(m, o)
	until(p.T, run, func(now session.Progress) bool { return now.Phase == control.Running && now.Now > 0 })
	check(p.T, run.Stop(p.Context()))
	if _, err := run.Wait(p.Context()); !errors.As(err, new(*session.StoppedError)) {
		p.Fatalf("got %v, want a stopped run", err)
	}
	return said.String()
}

// wantRepeat finishes the run with the corrected model, compares it with a new run, and returns
// its messages.
func (p project) wantRepeat(o session.Options) string {
	p.Helper()
	run, said := p.start(correctedCoop(), o)
	got, err := run.Wait(p.Context())
	check(p.T, err)
	anew := session.Options{Models: []sim.Model{correctedCoop()}, File: p.path("s.yaml"), Record: "off"}
	want, err := session.Start(p.Context(), anew).Wait(p.Context())
	check(p.T, err)
	if outcomeOf(got) != outcomeOf(want) || len(got.Warnings) > 0 {
		p.Errorf("got %s with the warnings %q, want %s", outcomeOf(got), got.Warnings, outcomeOf(want))
	}
	kept := p.path("data/" + compat.KeptFolder)
	if !strings.Contains(got.Corrected, ofSimnode()) || !strings.HasSuffix(got.Corrected, kept) {
		p.Errorf("got %q, want the correction and %s", got.Corrected, kept)
	}
	if all, _ := filepath.Glob(kept + "*"); len(all) != 1 {
		p.Errorf("got the folders %v, want one", all)
	}
	return said.String()
}

// wantOldEnd finishes the kept run with the model from before the correction.
func (p project) wantOldEnd() {
	p.Helper()
	o := session.Options{Data: "data/" + compat.KeptFolder, End: "1 h", Pace: "none"}
	got, err := resume(coop{}.model(), o)(p)
	if err != nil || strings.Join(strings.Fields(got), "") != `{"eggs":60}` {
		p.Errorf("the kept run gives %s (%v), want 60 eggs", got, err)
	}
}

func TestAnAffectedRunKeepsItsOldResultsAndEndsLikeANewRun(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first   string
		options func(project) session.Options
	}{
		"resume":      {"1 h", func(project) session.Options { return session.Options{} }},
		"a later end": {"40 min", func(project) session.Options { return session.Options{End: "1 h"} }},
		"the same command": {"1 h", func(p project) session.Options {
			return session.Options{File: p.path("s.yaml"), Out: p.path("out"), Resume: true}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newCoop(t, runFresh(coop{}.model(), "end="+c.first))
			old, err := os.ReadFile(p.path("out/" + summary.File))
			check(t, err)
			if said := p.wantRepeat(c.options(p)); strings.Count(said, ofSimnode()) != 1 {
				t.Errorf("got %q, want one line with the correction", said)
			}
			kept, err := os.ReadFile(p.path("data/" + compat.KeptFolder + "/results/" + summary.File))
			if err != nil || !slices.Equal(kept, old) {
				t.Errorf("the old summary is not kept (%v)", err)
			}
			if said := p.wantRepeat(c.options(p)); !strings.Contains(said, "already finished") {
				t.Errorf("got %q, want no second repeat", said)
			}
			p.wantOldEnd()
		})
	}
}

func TestARepeatThatIsStoppedContinues(t *testing.T) {
	t.Parallel()
	p := newCoop(t, runInStages(coop{}.model()))
	p.stopAtOnce(coop{}.model(), session.Options{End: "1 h"})
	p.stopAtOnce(correctedCoop(), session.Options{})
	if said := p.wantRepeat(session.Options{Pace: "none"}); !strings.Contains(said, "resuming from checkpoint") {
		t.Errorf("got %q, want the repeat to continue", said)
	}
	p.wantOldEnd()
}

func TestACrashBeforeARepeatBeginsLosesNothing(t *testing.T) {
	t.Parallel()
	for steps := range 3 {
		p := newCoop(t, runFresh(coop{}.model()))
		d, err := saved.Open(p.path("data"), true)
		check(t, err)
		work, err := d.ReadUncorrected("")
		check(t, err)
		check(t, os.MkdirAll(work.Folder+".partial/checkpoints", 0o777))
		if steps > 0 {
			check(t, d.Keep(work))
		}
		if steps > 1 {
			check(t, d.Unfinish())
		}
		check(t, d.Close())
		p.wantRepeat(session.Options{})
		p.wantOldEnd()
	}
}

func TestAnAffectedRunIsNeitherForkedNorReplayed(t *testing.T) {
	t.Parallel()
	p := newCoop(t, runInStages(coop{}.model()))
	_, err := fork(correctedCoop(), 1)(p)
	refusedFor(t, err, "compute the run again with resume ")
	shown := session.Stored{Dirs: []string{p.path("data")}, Models: []sim.Model{correctedCoop()}}
	refusedFor(t, new(session.View).Show(t.Context(), shown), "compute it again with resume ")
	p.wantRepeat(session.Options{End: "1 h"})
}

// correctedTwin returns the options that resume a run of twin after a correction of its model.
func correctedTwin(o session.Options) session.Options {
	all := slices.Clone(o.Models)
	for i := range all {
		all[i].Corrections = append(slices.Clip(all[i].Corrections), ofSimnode())
	}
	return session.Options{Models: all, Data: o.Data}
}

func TestARepeatTakesTheInputsFromTheJournal(t *testing.T) {
	t.Parallel()
	o := twinIn(t, t.TempDir())
	stopAt(t, session.Start(t.Context(), o), 20)
	run := session.Start(t.Context(), correctedTwin(o))
	got, want := finish(t, run), unrolled(t)
	if s, _ := run.Wait(t.Context()); got != want || s.Corrected == "" {
		t.Errorf("got %s and the line %q, want %s from a repeat", got, s.Corrected, want)
	}
}

func TestAnAffectedRunWhoseJournalHasRolledOverContinuesAndSaysSo(t *testing.T) {
	t.Parallel()
	o := twinIn(t, t.TempDir())
	stopAt(t, startWithSmallJournal(t, o), 20)
	if state, _ := gateIn(t, o.Data); !state.HasRolled() {
		t.Fatal("the journal has not rolled over")
	}
	stopAt(t, startWithSmallJournal(t, correctedTwin(o)), 30)
	run := startWithSmallJournal(t, correctedTwin(o))
	got, want := finish(t, run), unrolled(t)
	s, _ := run.Wait(t.Context())
	said := strings.Join(s.Warnings, "\n")
	if got != want || strings.Count(said, ofSimnode()) != 1 || !strings.Contains(said, "cannot be computed again") {
		t.Errorf("got %s and the warnings %q, want %s and one that names the correction", got, said, want)
	}
	if _, err := os.Stat(filepath.Join(o.Data, compat.KeptFolder)); err == nil || s.Corrected != "" {
		t.Errorf("the run was computed again: %q", s.Corrected)
	}
}
