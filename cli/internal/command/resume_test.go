package command

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/summary"
)

// longTests reports whether tests may take minutes.
func longTests() bool { return os.Getenv("SIMNODE_LONG_TESTS") == "1" }

// savedScenarios returns scenarios of three built-in models and of the probe. Each runs for at most
// half a second.
func savedScenarios() map[string]string {
	probe := "1 h"
	phold := "4000"
	flights := "1000"
	if !tier.IsSlow() {
		probe = "15 min"
		phold = "1200"
		flights = "300"
	}
	return map[string]string{
		"probe":    "model: probe\nend: " + probe + "\nrecord: {formats: [csv, parquet]}\n",
		"phold":    "model: phold\nend: 40 s\nparams: {entities: " + phold + ", destinations: spatial}\nrecord: {formats: [csv, parquet]}\n",
		"airspace": strings.Replace(traffic, "{", "{traffic: "+flights+", ", 1) + "record: {formats: [csv, parquet]}\n",
		"life":     "model: life\nparams: {pattern: p.rle, generations: 60}\nrecord: {formats: [csv, parquet]}\n",
	}
}

// scenarioDir creates a directory with text as s.yaml, and the input files of savedScenarios.
func scenarioDir(t testing.TB, text string) string {
	return tempDirWith(t, map[string]string{"s.yaml": text, "airports.csv": airportsCSV, "flights.csv": flightsCSV,
		"p.rle": "x = 3, y = 3\nb2o$2ob$bo!\n"})
}

// ran holds the results of a run that must not depend on interruptions.
type ran struct {
	digest  string
	events  uint64
	results string
	files   map[string]string
}

// ranIn reads the results of a run from its output directory.
func ranIn(t testing.TB, out string) ran {
	t.Helper()
	r := ran{files: map[string]string{}}
	var s summary.Summary
	if err := json.Unmarshal([]byte(read2(t, filepath.Join(out, summary.File))), &s); err != nil {
		t.Fatal(err)
	}
	r.digest = s.Digest
	r.events = s.Events
	r.results = string(s.Results)
	for _, name := range names(t, out) {
		if strings.HasSuffix(name, ".svg") || name == summary.File || name == summary.Page || name == asrun.Scenario {
			continue // these files draw regions, or contain wall times or overrides
		}
		r.files[name] = read2(t, filepath.Join(out, name))
	}
	return r
}

func read2(t testing.TB, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func equalRuns(t testing.TB, how string, got, want ran) {
	t.Helper()
	if got.digest != want.digest || got.events != want.events || got.results != want.results {
		t.Errorf("%s: digest %s after %d events, not %s after %d; results\n%s\nnot\n%s", how, got.digest, got.events, want.digest, want.events, got.results, want.results)
	}
	if len(got.files) != len(want.files) {
		t.Errorf("%s: files %q, not %q", how, slices.Sorted(maps.Keys(got.files)), slices.Sorted(maps.Keys(want.files)))
	}
	for name, text := range want.files {
		if got.files[name] != text {
			t.Errorf("%s: %s differs", how, name)
		}
	}
}

// reference runs a scenario without interruption, and returns its results and its wall time.
func reference(t testing.TB, dir, level string) (ran, time.Duration) {
	t.Helper()
	started := time.Now()
	r := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--out", filepath.Join(dir, "ref"), "--record", level, "--no-progress")
	if r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	return ranIn(t, filepath.Join(dir, "ref")), time.Since(started)
}

// checkpointInterval returns an interval that gives about ten checkpoints in a run of the given
// duration.
func checkpointInterval(took time.Duration) string { return max(took/10, 20*time.Millisecond).String() }

// within runs a command in this process and interrupts it after the given time.
func within(t testing.TB, after time.Duration, args ...string) result {
	ctx, cancel := context.WithTimeout(t.Context(), after)
	defer cancel()
	return simnode(ctx, args...)
}

// until runs a command in this process and interrupts it once happened returns true.
func until(t testing.TB, happened func() bool, args ...string) result {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	ended := make(chan result, 1)
	go func() { ended <- simnode(ctx, args...) }()
	for !happened() {
		select {
		case r := <-ended:
			t.Fatalf("%q has ended, and what was waited for has not happened: exit %d: %s", args, r.code, r.stderr)
		case <-time.After(5 * time.Millisecond):
		}
	}
	cancel()
	return <-ended
}

// hasCheckpoint returns a condition that holds once the run in data has committed a checkpoint.
func hasCheckpoint(data string) func() bool {
	return func() bool {
		head, err := os.ReadFile(filepath.Join(data, checkpointsName, "head"))
		return err == nil && strings.Contains(string(head), `"number"`)
	}
}

// hasGrown returns a condition that holds once a file is longer than it is now.
func hasGrown(path string) func() bool {
	before := sizeOf(path)
	return func() bool { return sizeOf(path) > before }
}

// slowPace returns the pace at which the reference run in dir would take 20 s. At that pace, a test
// has time to stop the run, however fast the engine is.
func slowPace(t testing.TB, dir string) string {
	t.Helper()
	var s summary.Summary
	if err := json.Unmarshal([]byte(read2(t, filepath.Join(dir, "ref", summary.File))), &s); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(s.EndTime / 20)
}

// dropPace removes the pace from a stopped run's settings, so that a resume changes only what its
// test is about.
func dropPace(t testing.TB, data string) {
	t.Helper()
	reseal(t, data, func(s *settings) { s.Pace = "" })
}

// Runs of each model are repeatedly interrupted at random moments, and resumed with other numbers
// of regions.
func TestResumedRunsEqualUndisturbedOnes(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	want, least := 2, 5
	switch {
	case longTests():
		want, least = 34, 200
	case !tier.IsSlow():
		want, least = 1, 2
	}
	total := 0
	for model, text := range savedScenarios() {
		for _, level := range []string{"statistical", "raw"} {
			if !tier.IsSlow() && level == "raw" {
				continue
			}
			dir := scenarioDir(t, text)
			ref, took := reference(t, dir, level)
			resumed := 0
			for try := 0; resumed < want && try < 20; try++ {
				data := filepath.Join(dir, fmt.Sprint("d", try))
				out := filepath.Join(dir, fmt.Sprint("o", try))
				random := func() time.Duration { return took/10 + rand.N(took+time.Millisecond) }
				r := within(t, random(), "run", filepath.Join(dir, "s.yaml"), "--data", data, "--out", out, "--record", level, "--checkpoint-every", checkpointInterval(took), "--no-progress")
				for i := 0; r.code == Stopped; i++ {
					resumed++
					after := random() / 2
					if i == 3 {
						after = time.Hour
					}
					if r.stdout != "" || !strings.Contains(r.stderr, "resume with: simnode resume "+data) {
						t.Fatalf("%s: output %q, errors %q", model, r.stdout, r.stderr)
					}
					r = within(t, after, "resume", data, "--regions", fmt.Sprint([]int{1, 3, 8}[rand.IntN(3)]), "--no-progress")
				}
				if r.code == Interrupted && strings.Contains(r.stderr, "nothing was written") {
					continue
				}
				if r.code != Done {
					t.Fatalf("%s: exit %d: %s", model, r.code, r.stderr)
				}
				if resumed == 0 {
					took /= 2 // the reference ran on a busier machine
				}
				equalRuns(t, fmt.Sprintf("%s at level %s, interrupted %d times in all", model, level, resumed), ranIn(t, out), ref)
				_ = os.RemoveAll(data)
				_ = os.RemoveAll(out)
			}
			total += resumed
		}
	}
	t.Logf("resumed %d times", total)
	if total < least {
		t.Errorf("resumed only %d times", total)
	}
}

// Runs of each model are killed at random moments and resumed.
//
//simnode:race
func TestKilledRunsEqualUndisturbedOnes(t *testing.T) {
	t.Parallel()
	want := 1
	if longTests() {
		want = 12
	}
	total := 0
	for model, text := range savedScenarios() {
		if tier.IsReduced() && model != "probe" {
			continue
		}
		for _, level := range []string{"statistical", "raw"} {
			if !tier.IsSlow() && level == "raw" {
				continue
			}
			dir := scenarioDir(t, text)
			ref, took := reference(t, dir, level)
			killed := 0
			for try := 0; killed < want && try < 20; try++ {
				data, out := fmt.Sprint("d", try), fmt.Sprint("o", try)
				args := []string{"run", "s.yaml", "--data", data, "--out", out, "--record", level, "--checkpoint-every", checkpointInterval(took), "--no-progress"}
				for kills := 0; ; kills++ {
					cmd, _, errs := process(t, dir, nil, args...)
					if err := cmd.Start(); err != nil {
						t.Fatal(err)
					}
					after := 30*time.Millisecond + rand.N(took+time.Millisecond)
					if kills == 3 {
						after = time.Hour
					}
					kill := time.AfterFunc(after, func() { _ = cmd.Process.Kill() })
					code := exitCode(cmd.Wait())
					kill.Stop()
					if code == Done {
						break
					}
					if code != -1 {
						t.Fatalf("%s: exit %d: %s", model, code, errs)
					}
					killed++
					if _, err := os.Stat(filepath.Join(dir, data, settingsFile)); err == nil {
						args = []string{"resume", data, "--regions", fmt.Sprint([]int{1, 3, 8}[rand.IntN(3)]), "--no-progress"}
					}
				}
				if killed == 0 {
					took /= 2 // the reference ran on a busier machine
				}
				equalRuns(t, fmt.Sprintf("%s at level %s, killed %d times in all", model, level, killed), ranIn(t, filepath.Join(dir, out)), ref)
			}
			total += killed
		}
	}
	t.Logf("killed %d times", total)
	if total < tier.Size(1, 4)*want {
		t.Errorf("killed only %d times", total)
	}
}
