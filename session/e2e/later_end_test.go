package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// bells returns a model whose entities ring at every full minute, and so at the ends of its runs.
// early counts the rings of the first hour that this process handles.
func bells(early *atomic.Int64) sim.Model {
	type params struct {
		Quirk string `param:"quirk" default:"none" doc:"what makes the end matter"`
	}
	type ring struct {
		Pitch float64 `col:"pitch"`
	}
	return sim.Define(sim.Model{Name: "bells", Summary: "ring", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		last := sim.Never
		switch p.Quirk {
		case "reads":
			last = b.End()
		case "stops":
			b.SetStopEvery(sim.Hour)
		case "may stop":
			b.SetStopEvery(sim.Duration(b.PeekEnd() / 4))
		}
		bell := sim.DefineKind[sim.None](b, "bell", "")
		strike := sim.DefineEvent[sim.None](b, "strike", sim.Planned)
		level := sim.DefineGauge(b, "level", "", "", 0, b.PeekEnd()/2)
		rings := sim.DefineTable[ring](b, "rings", "")
		sim.OnStart(bell, func(c *sim.Context, _ *sim.None) { strike.Schedule(c, sim.Minute, sim.None{}) })
		sim.Handle(bell, strike, func(c *sim.Context, _ *sim.None, _ sim.None) {
			if c.Now() < sim.Time(sim.Hour) {
				early.Add(1)
			}
			level.Set(c, c.Rand().Uniform(0, 1))
			rings.Write(c, ring{c.Rand().Uniform(0, 1)})
			if p.Quirk == "stops" {
				c.Stop()
			}
			if c.Now().Add(sim.Minute) < last {
				c.Again(sim.Minute)
			}
		})
		for range 4 {
			sim.Add(bell, sim.Vec{}, sim.None{})
		}
		return nil
	})
}

// belfry runs bells.
type belfry struct {
	*testing.T
	early atomic.Int64
	// first starts a run of one hour.
	first session.Options
}

func newBelfry(t *testing.T) *belfry {
	t.Parallel()
	b := &belfry{T: t}
	b.first = session.Options{File: filepath.Join(t.TempDir(), "s.yaml"), Data: t.TempDir(), Out: t.TempDir(), Regions: 2}
	const text = "model: bells\nend: 1 h\nrecord: {level: raw, formats: [csv, parquet], report: false}\n"
	check(t, os.WriteFile(b.first.File, []byte(text), 0o666))
	return b
}

func (b *belfry) start(o session.Options) session.Run {
	o.Models = []sim.Model{bells(&b.early)}
	b.early.Store(0)
	return session.Start(b.Context(), o)
}

func (b *belfry) run(o session.Options) *summary.Summary {
	b.Helper()
	s, err := b.start(o).Wait(b.Context())
	check(b, err)
	return s
}

// expectAsPlanned compares a run with one that had the given end from its start.
func (b *belfry) expectAsPlanned(got *summary.Summary, end string) {
	b.Helper()
	want := b.run(session.Options{File: b.first.File, Set: b.first.Set, Out: b.TempDir(), End: end})
	if got.Digest != want.Digest || got.Events != want.Events || len(got.Outputs) != len(want.Outputs) {
		b.Fatalf("got %+v, want %+v", got, want)
	}
	for i, path := range want.Outputs {
		planned, missing := os.ReadFile(path)
		continued, err := os.ReadFile(got.Outputs[i])
		check(b, errors.Join(missing, err))
		if ext := filepath.Ext(path); (ext == ".csv" || ext == ".parquet") && !bytes.Equal(planned, continued) {
			b.Errorf("%s differs", filepath.Base(path))
		}
	}
	if left, _ := filepath.Glob(filepath.Join(filepath.Dir(got.Outputs[0]), "*.partial")); len(left) > 0 {
		b.Errorf("left behind: %v", left)
	}
}

func TestFinishedRunContinuesToALaterEnd(t *testing.T) {
	for name, change := range map[string]func(b *belfry, next *session.Options){
		"in place":        func(*belfry, *session.Options) {},
		"other output":    func(b *belfry, next *session.Options) { next.Out = b.TempDir() },
		"busy saver":      func(b *belfry, _ *session.Options) { b.first.Checkpoints.EverySim = sim.Minute },
		"stop at the end": func(b *belfry, _ *session.Options) { b.first.Set = []string{"params.quirk=stops"} },
		"from nodes": func(b *belfry, _ *session.Options) {
			b.first.Nodes = 2
			b.first.Checkpoints.EverySim = 29 * sim.Minute
		},
		"on nodes": func(_ *belfry, next *session.Options) { next.Nodes = 2 },
		"same command": func(b *belfry, next *session.Options) {
			next.File = b.first.File
			next.Resume = true
		},
		"archive": func(b *belfry, next *session.Options) {
			next.Data = b.TempDir()
			next.From = b.TempDir()
			b.first.Checkpoints.Archive = next.From
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "in place" && name != "same command" {
				tier.Full(t)
			}
			b := newBelfry(t)
			next := session.Options{Data: b.first.Data, End: "100 min", Regions: 3}
			change(b, &next)
			b.run(b.first)
			got := b.run(next)
			if n := b.early.Load(); n > 0 {
				t.Errorf("%d events of the first hour were handled again", n)
			}
			b.expectAsPlanned(got, next.End)
			if b.first.Set == nil {
				b.expectAsPlanned(b.run(session.Options{Data: next.Data, End: "2 h", Regions: 1}), "2 h")
			}
		})
	}
}

// endIn edits the end in the scenario file.
func (b *belfry) endIn(end string) {
	text, err := os.ReadFile(b.first.File)
	check(b, err)
	text = regexp.MustCompile(`end: .*`).ReplaceAll(text, []byte("end: "+end))
	check(b, os.WriteFile(b.first.File, text, 0o666))
}

// stopEarly leaves the run unfinished.
func (b *belfry) stopEarly() {
	o := b.first
	o.Pace = "0.001"
	run := b.start(o)
	until(b.T, run, func(p session.Progress) bool { return p.Phase == control.Running })
	stopForResume(b.T, run)
	b.first.Pace = "none"
}

func TestALaterEndInTheFileContinuesTheRun(t *testing.T) {
	for name, begin := range map[string]func(*belfry){
		"finished":   func(b *belfry) { b.run(b.first) },
		"unfinished": (*belfry).stopEarly,
		"archive": func(b *belfry) {
			b.first.Checkpoints.Archive = b.TempDir()
			b.run(b.first)
			b.first.Data, b.first.Out = b.TempDir(), b.TempDir()
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBelfry(t)
			b.first.Resume = true
			begin(b)
			b.endIn("30 min")
			if _, err := b.start(b.first).Wait(t.Context()); !usage.Is(err) {
				t.Errorf("an earlier end: %v", err)
			}
			b.endIn("100 min")
			for range 2 {
				got := b.run(b.first)
				if n := b.early.Load(); n > 0 && name != "unfinished" {
					t.Errorf("%d events of the first hour were handled again", n)
				}
				b.expectAsPlanned(got, "")
			}
		})
	}
}

func TestAnUnfinishedRunWhoseSetupReadsTheEndRefusesALaterOneInTheFile(t *testing.T) {
	b := newBelfry(t)
	b.first.Resume, b.first.Set = true, []string{"params.quirk=reads"}
	b.stopEarly()
	b.endIn("2 h")
	if _, err := b.start(b.first).Wait(t.Context()); !usage.Is(err) || !strings.Contains(err.Error(), "depends on the end") {
		t.Errorf("error %v", err)
	}
	b.endIn("1 h")
	b.expectAsPlanned(b.run(b.first), "")
}

func TestAResumeThatRefusesAnEndSaysToKeepTheEnd(t *testing.T) {
	b := newBelfry(t)
	b.first.Set = []string{"params.quirk=may stop"}
	b.stopEarly()
	_, err := b.start(session.Options{Data: b.first.Data, End: "2 h"}).Wait(t.Context())
	if !usage.Is(err) || !strings.HasSuffix(err.Error(), "keep the end of 1h, or start over with a new run") {
		t.Errorf("error %v", err)
	}
	b.expectAsPlanned(b.run(session.Options{Data: b.first.Data, End: "1 h", Pace: "none"}), "")
}

func TestAnUnpacedRunStoresEveryCheckpointBySimulatedTime(t *testing.T) {
	for _, nodes := range []int{0, 2} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			if nodes > 0 {
				tier.Full(t)
			}
			b := newBelfry(t)
			const every = 40 * sim.Second // some intervals have no event
			b.first.End, b.first.Nodes = "301 s", nodes
			b.first.Checkpoints = saved.Policy{EverySim: every, KeepEvery: 1, Archive: b.TempDir()}
			b.expectAsPlanned(b.run(b.first), b.first.End)
			for at := every; at < 5*sim.Minute; at += every {
				_, number, err := saved.Choice{At: sim.Time(at)}.FindArchived(t.Context(), b.first.Checkpoints.Archive)
				if err != nil || number != uint64(at/every) {
					t.Errorf("at %v: checkpoint %d, %v", at, number, err)
				}
			}
		})
	}
}

func TestContinuedRunNamesItsFormerEndAsItsStart(t *testing.T) {
	b := newBelfry(t)
	b.run(b.first)
	var told atomic.Int32
	notify := func(line string) {
		if strings.Contains(line, "from checkpoint") && strings.HasSuffix(line, "h") {
			told.Add(1)
		}
	}
	b.run(session.Options{Data: b.first.Data, End: "2 h", Notify: notify})
	// As after a crash, the closing checkpoint is now the newest of an unfinished run.
	d, err := saved.Open(b.first.Data, true)
	check(t, err)
	check(t, errors.Join(d.Reopen(), d.Close()))
	b.run(session.Options{Data: b.first.Data, Notify: notify})
	if n := told.Load(); n != 2 {
		t.Errorf("%d of 2 resumes say that they start at a full hour", n)
	}
}

func TestRunWithoutItsSpoolIsComputedAgainAndSaysSo(t *testing.T) {
	b := newBelfry(t)
	b.run(b.first)
	check(t, os.Remove(filepath.Join(b.first.Data, "observations.rows.partial")))
	var told atomic.Bool
	run := b.start(session.Options{Data: b.first.Data, End: "2 h", Pace: "0.001", Notify: func(line string) {
		told.CompareAndSwap(false, strings.Contains(line, "computed again"))
	}})
	until(t, run, func(p session.Progress) bool { return p.Phase == control.Running })
	check(t, run.Stop(t.Context()))
	if _, err := run.Wait(t.Context()); !errors.As(err, new(*session.StoppedError)) || !told.Load() {
		t.Fatalf("told: %v, error %v", told.Load(), err)
	}
	b.expectAsPlanned(b.run(session.Options{Data: b.first.Data, Pace: "none"}), "2 h")
}

func TestRunWhoseSetupReadsTheEndIsComputedAgain(t *testing.T) {
	b := newBelfry(t)
	b.first.Set = []string{"params.quirk=reads"}
	b.first.Checkpoints.EverySim = 59*sim.Minute + sim.Second // after the last bells have fallen silent
	b.run(b.first)
	var told atomic.Bool
	b.expectAsPlanned(b.run(session.Options{Data: b.first.Data, End: "2 h", Notify: func(line string) {
		told.CompareAndSwap(false, strings.Contains(line, "the setup of model bells depends on the end"))
	}}), "2 h")
	if !told.Load() {
		t.Error("the run does not say why it starts again")
	}
}

func TestCrashBeforeTheLaterEndIsStoredLosesNothing(t *testing.T) {
	b := newBelfry(t)
	b.run(b.first)
	for _, end := range []string{"1 h", "2 h"} {
		d, err := saved.Open(b.first.Data, true)
		check(t, err)
		check(t, errors.Join(d.Reopen(), d.Close()))
		b.expectAsPlanned(b.run(session.Options{Data: b.first.Data, End: end}), end)
	}
}

func TestRefusedLaterEndLeavesTheRunFinished(t *testing.T) {
	for want, c := range map[string]struct{ quirk, end, level string }{
		"the model itself has stopped it": {"stops", "3 h", ""},
		"continue it with a later --end":  {"none", "1 h", ""},
		"cannot be switched off":          {"none", "3 h", "off"},
	} {
		t.Run(want, func(t *testing.T) {
			b := newBelfry(t)
			b.first.Set = []string{"params.quirk=" + c.quirk}
			b.first.End = "2 h"
			b.run(b.first)
			_, err := b.start(session.Options{Data: b.first.Data, End: c.end, Record: c.level}).Wait(t.Context())
			if !usage.Is(err) || !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("error %v", err)
			}
			b.expectAsPlanned(b.run(session.Options{Data: b.first.Data, End: "2 h"}), "2 h")
		})
	}
}

func TestForksPassOverTheClosingCheckpoint(t *testing.T) {
	b := newBelfry(t)
	b.first.Checkpoints = saved.Policy{EverySim: 40 * sim.Minute, Keep: 1}
	b.run(b.first)
	image, err := saved.Choice{Number: saved.Latest}.StreamImage(t.Context(), b.first.Data, nil)
	check(t, err)
	if image.At != sim.Time(40*sim.Minute) {
		t.Errorf("a fork starts at %v", image.At)
	}
}
