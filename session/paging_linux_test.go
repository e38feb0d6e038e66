package session

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// colony returns the options of a run whose cells count for a while, and then double each second
// from 10 s to 13 s.
func colony(t *testing.T) Options {
	type cell struct{ Words [64]uint64 }
	model := sim.Define(sim.Model{Name: "colony", Version: 1}, func(b *sim.Builder, _ *sim.None) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		cells, tick := sim.DefineKind[cell](b, "cell", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		ticks := sim.DefineCounter(b, "ticks", "", "")
		sim.OnStart(cells, func(c *sim.Context, _ *cell) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(cells, tick, func(c *sim.Context, s *cell, _ sim.None) {
			s.Words[c.Rand().IntN(64)] += uint64(c.Now())
			ticks.Add(c, 1)
			if now := c.Now().Seconds(); now >= 10 && now < 13 {
				sim.Spawn(c, cells, sim.Vec{}, *s)
			}
			c.Again(sim.Second)
		})
		for range 600 {
			sim.Add(cells, sim.Vec{}, cell{})
		}
		return nil
	})
	dir := t.TempDir()
	o := Options{Models: []sim.Model{model}, File: filepath.Join(dir, "s.yaml"), Out: filepath.Join(dir, "out"), Regions: 2}
	if err := os.WriteFile(o.File, []byte("model: colony\nend: 20 s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return o
}

// startPaged starts a run with a file whose disk is full while isFull says so.
func startPaged(t *testing.T, o Options, isFull func() bool) (*local, *paging.File) {
	t.Helper()
	file, err := paging.OpenTrial(t.TempDir(), paging.Trial{All: true, Allocate: func(int64) error {
		if isFull() {
			return syscall.ENOSPC
		}
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return startIn(t.Context(), &workspace{Options: o, paging: file}), file
}

func runPaged(t *testing.T, o Options, isFull bool) (*summary.Summary, *paging.File, error) {
	t.Helper()
	r, file := startPaged(t, o, func() bool { return isFull })
	s, err := r.Wait(t.Context())
	return s, file, err
}

func pagingSet(value string) map[string]string { return map[string]string{setting.Paging: value} }

func wantFullDisk(t *testing.T, err error) {
	t.Helper()
	if !errors.As(err, new(*paging.Error)) || !strings.Contains(err.Error(), "the disk is full") || strings.Contains(err.Error(), "model") {
		t.Fatalf("got %v, want a full disk for which the model is not blamed", err)
	}
}

func TestAFullDiskInSetupLeavesNothingBehind(t *testing.T) {
	o := colony(t)
	o.Extra, o.Data = pagingSet(setting.On), o.Out+"-data"
	_, _, err := runPaged(t, o, true)
	wantFullDisk(t, err)
	if left, _ := filepath.Glob(o.Out + "*"); len(left) > 0 {
		t.Errorf("%q are left", left)
	}
}

func TestARunResumesAfterItsPagingDiskWasFull(t *testing.T) {
	for _, then := range []string{"", setting.Off} {
		var full atomic.Bool
		o := colony(t)
		o.Extra, o.Data = pagingSet(setting.On), t.TempDir()
		o.End, o.Pace = "1000 s", "0.001"
		o.Checkpoints.EverySim = 4 * sim.Second
		r, _ := startPaged(t, o, full.Load)
		if err := r.Pause(t.Context()); err != nil { // it waits for the end of the setup
			t.Fatal(err)
		}
		full.Store(true)
		if err := errors.Join(r.SetPace(t.Context(), 50), r.Continue(t.Context())); err != nil {
			t.Fatal(err)
		}
		_, err := r.Wait(t.Context())
		wantFullDisk(t, err)
		newest := r.workspace.writer.Newest()
		if newest == nil || newest.At.Seconds() < 10 {
			t.Fatalf("got the checkpoint %+v, want one from after the first spawn", newest)
		}

		again := Options{Models: o.Models, Data: o.Data}
		_, _, err = runPaged(t, again, true)
		if wantFullDisk(t, err); !strings.Contains(err.Error(), "resume with: simnode resume") {
			t.Errorf("got %v, want the command that resumes", err)
		}
		again.End, again.Pace = fmt.Sprintf("%.0f s", newest.At.Seconds()+5), "none"
		again.Extra = pagingSet(then)
		got, file, err := runPaged(t, again, false)
		if hasPaged := file.Usage().Peak > 0; err != nil || hasPaged != (then != setting.Off) {
			t.Fatalf("paging %q: the resume has used %+v, and ends with %v", then, file.Usage(), err)
		}
		plain := colony(t)
		plain.End = again.End
		if want, err := Start(t.Context(), plain).Wait(t.Context()); err != nil || got.Digest != want.Digest {
			t.Errorf("paging %q: got digest %s, want that of %+v (%v)", then, got.Digest, want, err)
		}
	}
}

func TestARepeatedCommandPagesItsFirstSetupToo(t *testing.T) {
	o := colony(t)
	o.Extra, o.Data, o.Resume = pagingSet(setting.On), t.TempDir(), true
	if _, _, err := runPaged(t, o, false); err != nil || !saved.HoldsRun(o.Data) {
		t.Fatal(err)
	}
	o.Extra = nil
	if w := (&workspace{Options: o}); !w.settingsAtFirst().IsOn(setting.Paging) {
		t.Error("the first setup does not page")
	}
}

func TestAPagingDirectoryMustBeUsedAndMustExist(t *testing.T) {
	o := colony(t)
	o.PagingDir = filepath.Join(t.TempDir(), "missing")
	for value, want := range map[string]string{"": "--paging-dir needs --paging", setting.On: "cannot page to " + o.PagingDir} {
		o.Extra = pagingSet(value)
		if _, err := Start(t.Context(), o).Wait(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestAReplayPagesToAFileOfItsOwn(t *testing.T) {
	file, err := paging.OpenTrial(t.TempDir(), paging.Trial{All: true})
	if err != nil {
		t.Fatal(err)
	}
	o := colony(t)
	request := o.request()
	request.Paging = file
	p, err := request.Pack(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	replay, err := sourceOf(p, o.Models).Setup()
	if err != nil {
		t.Fatal(err)
	}
	if own := replay.Declared().Paging; own == file || own.Usage().Peak == 0 {
		t.Errorf("the replay has used %+v, want its states in another file than the run's", own.Usage())
	}
}
