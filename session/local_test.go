package session

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// opened returns the workspace of a small run that is about to be executed.
func opened(t *testing.T, change func(o *Options, dir string)) *workspace {
	t.Helper()
	dir := t.TempDir()
	w := &workspace{Options: Options{
		Models: models.All(), File: "../scenarios/phold.yaml", Set: []string{"params.entities=50"}, Record: "raw",
		Out: filepath.Join(dir, "o"), Notify: func(string) {},
	}}
	change(&w.Options, dir)
	if err := w.open(t.Context()); err != nil {
		t.Fatal(err)
	}
	return w
}

func executed(ctx context.Context, w *workspace) (*summary.Summary, error) {
	e := &engine{Process: live.NewProcess(nil, node.Speed{}), w: w, publish: func(Progress) {}}
	s, err := e.execute(ctx)
	s, err = w.conclude(s, err, time.Minute)
	return s, errors.Join(err, w.close())
}

//simnode:race
func TestStopBeforeTheFirstEvent(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	stop()
	w := opened(t, func(*Options, string) {})
	_, err := executed(stopped, w)
	if left, _ := filepath.Glob(filepath.Join(w.out, "[^.]*")); !errors.Is(err, ErrNotStarted) || len(left) > 0 {
		t.Errorf("%v; files left: %q", err, left)
	}
	for _, archive := range []string{"", t.TempDir()} {
		w = opened(t, func(o *Options, dir string) { o.Data, o.Checkpoints.Archive = filepath.Join(dir, "d"), archive })
		if _, err := executed(stopped, w); !errors.As(err, new(*StoppedError)) {
			t.Errorf("archive %q: %v", archive, err)
		}
		if _, err := Start(t.Context(), Options{Models: w.Models, Data: w.Data}).Wait(t.Context()); err != nil {
			t.Errorf("archive %q: %v", archive, err)
		}
	}
}

//simnode:race
func TestFailingCheckpointsAreReportedOnceAndTheRunContinues(t *testing.T) {
	want, err := executed(t.Context(), opened(t, func(*Options, string) {}))
	if err != nil {
		t.Fatal(err)
	}
	var said []string
	w := opened(t, func(o *Options, dir string) {
		o.Data, o.Checkpoints.EverySim, o.Notify = filepath.Join(dir, "d"), sim.Second, func(m string) { said = append(said, m) }
	})
	// The closed store refuses all writes, like a full disk.
	if err := w.dir.Store().Close(); err != nil {
		t.Fatal(err)
	}
	if got, err := executed(t.Context(), w); err != nil || got.Digest != want.Digest {
		t.Errorf("%+v, %v", got, err)
	}
	if len(said) != 1 || !strings.HasPrefix(said[0], "no checkpoint was written: ") || !strings.Contains(said[0], "the run continues") {
		t.Errorf("said %q", said)
	}
}

func TestNodesReportCheckpointTroubleOnce(t *testing.T) {
	var said []string
	w := opened(t, func(o *Options, dir string) {
		o.Data, o.Notify = filepath.Join(dir, "d"), func(m string) { said = append(said, m) }
	})
	defer w.close()
	n := &nodes{w: w, writer: w.writer}
	for _, trouble := range []string{"", "checkpoint 5: no\x1broom", "checkpoint 5: no\x1broom", "checkpoint 6: no room", ""} {
		n.report(Progress{CheckpointTrouble: trouble})
	}
	if want := `no checkpoint was written: checkpoint 5: no\x1broom; the run continues and will retry shortly`; !slices.Equal(said, []string{want}) {
		t.Errorf("said %q", said)
	}
}
