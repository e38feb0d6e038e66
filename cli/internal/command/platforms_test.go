package command

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/scenario"
)

// fleetDir writes a scenario of platforms whose files are in several directories, and returns its
// path. Each lamp counts params.gain at 1 s to 9 s.
func fleetDir(t *testing.T) string {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"s.yaml": `model: platforms
end: 10 s
params: {gain: 1, fleet: data/two.csv, library: lib/lamps.yaml, drain: 1 W}
include: params.library
record: {report: false}
templates:
  buoy:
    extends: lamp
    vars: {note: '"it is odd: #1"'}
    rules:
      - every: 1 s
        do: |
          # a comment: with a colon
          if battery.level > 0 J and params.drain > 0.1 W:
              count(lit, params.gain)
          status = "a \"b\" é"
      - {every: exponential(1 s), record: levels, columns: {level: battery.level, status: status}}
platforms:
  - {template: buoy, table: params.fleet}
`,
		"lib/lamps.yaml":      "include: [base/cells.yaml]\ntemplates: {lamp: {extends: cell}}\n",
		"lib/base/cells.yaml": "templates: {cell: {parts: {battery: {is: store, capacity: 1 kJ, drain: params.drain}}}}\n",
		"lib/weak.yaml":       "include: [base/small.yaml]\n",
		"lib/base/small.yaml": "templates: {lamp: {parts: {battery: {is: store, capacity: 2.5 J, drain: params.drain}}}}\n",
		"data/two.csv":        "name,x (m),y (m)\na,0,0\nb,5000,0\n",
		"data/three.csv":      "name,x (m),y (m)\na,0,0\nb,5000,0\nc,0,5000\n",
	} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "s.yaml")
}

func TestValidateShowsTheDerivedLimits(t *testing.T) {
	file := fleetDir(t)
	const want = "lookahead: 100ms, set by default"
	if got := succeeds(t, "validate", file); !strings.HasPrefix(got, "ok: ") || !strings.Contains(got, "\n  "+want+"\n") {
		t.Errorf("got %s", got)
	}
	var v verdict
	if err := json.Unmarshal([]byte(succeeds(t, "validate", file, "-o", "json")), &v); err != nil || !slices.Contains(v.Notes, want) {
		t.Errorf("got %+v, %v", v, err)
	}
}

func TestPlatformsRunAgainWithoutTheirFiles(t *testing.T) {
	file, out := fleetDir(t), t.TempDir()
	set := []string{"--set", "params.fleet=data/three.csv", "--set", "params.drain=0.5 kW"}
	succeeds(t, append([]string{"run", file, "--out", out}, set...)...)
	succeeds(t, "check", file, "--no-progress")
	want := ranIn(t, out)
	if !strings.Contains(want.results, `"lit": 3`) {
		t.Errorf("got %s", want.results)
	}
	bundle, err := scenario.Pack(file, scenario.Options{Models: testModels(), Set: []string{set[1], set[3]}})
	if err != nil {
		t.Fatal(err)
	}
	packed := filepath.Join(t.TempDir(), "s.simnode")
	if err := errors.Join(os.WriteFile(packed, bundle.Data, 0o666), os.RemoveAll(filepath.Dir(file))); err != nil {
		t.Fatal(err)
	}
	for how, args := range map[string][]string{"as it ran": {out}, "packed": append(set, packed)} {
		again := t.TempDir()
		succeeds(t, append([]string{"run", "--out", again, "--regions", "2"}, args...)...)
		equalRuns(t, how, ranIn(t, again), want)
	}
}

// litInRuns returns the result lit of each run of a sweep.
func litInRuns(t *testing.T, args ...string) (values []float64, out string) {
	t.Helper()
	out = t.TempDir()
	text := succeeds(t, append([]string{"sweep", "--out", out, "--replications", "1", "--workers", "1", "-o", "json"}, args...)...)
	var s struct {
		Points []struct {
			Outputs map[string]struct{ Mean float64 }
		}
	}
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		t.Fatal(err)
	}
	for _, p := range s.Points {
		values = append(values, p.Outputs["lit"].Mean)
	}
	return values, out
}

func TestSweepVariesTheOwnParamsOfPlatforms(t *testing.T) {
	skipIfShort(t)
	file := fleetDir(t)
	got, out := litInRuns(t, file, "--vary", "params.library=lib/lamps.yaml,lib/weak.yaml",
		"--vary", "params.fleet=data/two.csv,data/three.csv", "--vary", "params.gain=1:2:1")
	want := []float64{18, 36, 27, 54, 4, 8, 6, 12}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, not %v", got, want)
	}
	if err := os.RemoveAll(filepath.Dir(file)); err != nil {
		t.Fatal(err)
	}
	if got, _ = litInRuns(t, out); !slices.Equal(got, want) {
		t.Errorf("as it ran: got %v, not %v", got, want)
	}
}

func TestPlatformsResumeOnNodesAndFork(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	file := fleetDir(t)
	dir := filepath.Dir(file)
	ref, _ := reference(t, dir, "statistical")
	l := leg{args: []string{"run", "s.yaml", "--data", "d", "--out", "o", "--pace", "0.5"}}
	if code, said := l.run(t, dir); code != Stopped {
		t.Fatalf("exit %d: %s", code, said)
	}
	// Two lamps count 1 until the checkpoint, and the point's gain after it.
	data := filepath.Join(dir, "d")
	got, _ := litInRuns(t, file, "--from", data, "--set", "warm_up=0s", "--vary", "params.gain=0,1")
	if len(got) != 2 || got[0] >= 18 || got[1] != 18 {
		t.Errorf("the forks give %v", got)
	}
	if err := errors.Join(os.RemoveAll(filepath.Join(dir, "lib")), os.RemoveAll(filepath.Join(dir, "data"))); err != nil {
		t.Fatal(err)
	}
	if r := program(t, "resume", data, "--nodes", "2", "--pace", "none", "--out", filepath.Join(dir, "o")); r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "resumed on nodes", ranIn(t, filepath.Join(dir, "o")), ref)
}
