package session

import (
	"bytes"
	"context"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// versions returns the size and time of each file below a directory.
func versions(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			info := must(e.Info())(t)
			files[path] = strconv.FormatInt(info.Size(), 10) + " " + info.ModTime().String()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// wantRunUntil compares results with those of a plain run of o that ends at their time.
func wantRunUntil(t *testing.T, o Options, got *summary.Summary, out string) {
	t.Helper()
	o.End = plan.EndText(got.End)
	o.Out = t.TempDir()
	want := must(Start(t.Context(), o).Wait(t.Context()))(t)
	if got.Digest != want.Digest || got.Events != want.Events {
		t.Errorf("at %v: digest %s after %d events, want %s after %d",
			got.End, got.Digest, got.Events, want.Digest, want.Events)
	}
	if a, b := bytes.Fields(got.Results), bytes.Fields(want.Results); !bytes.Equal(bytes.Join(a, nil), bytes.Join(b, nil)) {
		t.Errorf("at %v: results %s, want %s", got.End, got.Results, want.Results)
	}
	for _, name := range []string{"events.csv", "series.csv", "timeline.csv"} {
		own := must(os.ReadFile(filepath.Join(out, name)))(t)
		if plain := must(os.ReadFile(filepath.Join(o.Out, name)))(t); !bytes.Equal(own, plain) {
			t.Errorf("at %v: %s is\n%.600s\nwant\n%.600s", got.End, name, own, plain)
		}
	}
}

// The seed is random, and so is the time of each checkpoint.
//
//simnode:race
func TestResultsSoFarAreThoseOfARunThatEndsAtTheCheckpoint(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	plain := Options{
		Models: models.All(), File: "../scenarios/queue-mm1.yaml", End: "2000 s", Record: "raw",
		Seed: strconv.Itoa(rand.IntN(1000)), Set: []string{"record.interval=10 s", "params.warmup=0 s"},
	}
	t.Log("seed", plain.Seed)
	o := plain
	o.Data = filepath.Join(dir, "data")
	o.Out = filepath.Join(dir, "own")
	o.Pace = "200"
	o.Checkpoints = CheckpointPolicy{Every: time.Hour, Keep: 1, Archive: filepath.Join(dir, "archive")}
	run := Start(ctx, o)
	defer run.Wait(context.Background())
	defer run.Stop(ctx)
	out := filepath.Join(t.TempDir(), "so-far")
	look := func(where, state string) *summary.Summary {
		t.Helper()
		s := must(ResultsSoFar(ctx, o.Models, where, out))(t)
		wantRunUntil(t, plain, s, out)
		standing := must(saved.ReadStanding(ctx, where))(t)
		if standing.State != state || (s.SoFar == nil) != (state == saved.Finished) {
			t.Fatalf("%s is %s with %+v, want %s", where, standing.State, s.SoFar, state)
		}
		if c := standing.Checkpoint; s.SoFar != nil && (c.Time != s.End || c.End.Seconds() != s.SoFar.PlannedEnd) {
			t.Errorf("%s stands at %+v, but has results at %v", where, c, s.End)
		}
		return s
	}

	if err := run.SetPace(ctx, 200); err != nil { // waits until the run has begun
		t.Fatal(err)
	}
	if _, err := ResultsSoFar(ctx, o.Models, o.Data, out); diagnosis.Of(err).Cause != diagnosis.NoCheckpoint {
		t.Errorf("without a checkpoint: %v", err)
	}
	must(run.Save(ctx))(t)
	if err := run.SetPace(ctx, 1); err != nil { // The run cannot end during the test.
		t.Fatal(err)
	}
	s := look(o.Data, "running")
	if page := must(os.ReadFile(filepath.Join(out, summary.Page)))(t); !bytes.Contains(page, []byte("so far: up to "+s.End.String())) {
		t.Error("the report is not marked")
	}

	_ = run.Stop(ctx)
	_, _ = run.Wait(ctx)
	before := versions(t, dir)
	look(o.Data, "stopped")
	for _, where := range []string{o.Data, o.Checkpoints.Archive} {
		for _, taken := range []string{o.Out, where, filepath.Join(where, "results")} {
			if _, err := ResultsSoFar(ctx, o.Models, where, taken); !usage.Is(err) {
				t.Errorf("results of %s into %s: %v", where, taken, err)
			}
		}
	}
	if tier.IsSlow() {
		look(o.Checkpoints.Archive, "archived")
		if _, err := ResultsSoFar(ctx, nil, o.Checkpoints.Archive, out); !usage.Is(err) {
			t.Errorf("without the model: %v", err)
		}
	}
	if after := versions(t, dir); !maps.Equal(before, after) {
		t.Errorf("the run's files were\n%v\nand are\n%v", before, after)
	}
	if !tier.IsSlow() {
		return
	}

	// The archive keeps the earlier end in its settings.
	whole := must(Start(ctx, Options{Models: o.Models, Data: o.Data, Pace: "none", End: "2500 s"}).Wait(ctx))(t)
	for _, where := range []string{o.Checkpoints.Archive, o.Data} {
		if s := look(where, saved.Finished); s.Digest != whole.Digest {
			t.Errorf("%s gives digest %s, and the run %s", where, s.Digest, whole.Digest)
		}
	}
}

// At level off a run takes no closing checkpoint, so its archive ends with a periodic one.
func TestResultsSoFarAreWholeAndSayWhatTheyLack(t *testing.T) {
	tier.Slow(t)
	for _, c := range []struct {
		scenario, end string
		every         sim.Duration
		reached       sim.Duration
		warning       string
	}{
		// The checkpoint lies between two phases of a step.
		{"wolf-sheep", "4 s", 2*sim.Second + 5, 3 * sim.Second, ""},
		{"grid-rbts2", "400 d", 250 * sim.Day, 250 * sim.Day, "not yet lasted a year"},
	} {
		plain := Options{Models: models.All(), File: c.scenario, End: c.end, Record: "off"}
		o := plain
		o.Data = t.TempDir()
		o.Checkpoints = CheckpointPolicy{EverySim: c.every, Archive: t.TempDir()}
		must(Start(t.Context(), o).Wait(t.Context()))(t)
		got := must(ResultsSoFar(t.Context(), o.Models, o.Checkpoints.Archive, ""))(t)
		plain.End = c.reached.String()
		want := must(Start(t.Context(), plain).Wait(t.Context()))(t)
		if got.SoFar == nil || got.End != want.End || got.Digest != want.Digest || !bytes.Equal(got.Results, want.Results) {
			t.Errorf("%s: %+v, want %+v", c.scenario, got, want)
		}
		if !strings.Contains(strings.Join(got.Warnings, "\n"), c.warning) {
			t.Errorf("%s: warnings %q lack %q", c.scenario, got.Warnings, c.warning)
		}
	}
}
