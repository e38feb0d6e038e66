package command

import (
	"encoding/json"
	"math"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// cell checks one form in one way to run; see forms_test.go.
type cell func(t *testing.T, run *formRun)

func allOf(cells ...cell) cell {
	return func(t *testing.T, run *formRun) {
		for _, c := range cells {
			c(t, run)
		}
	}
}

func (f form) file() string { return filepath.Join("testdata", "forms", f.name+".yaml") }

func (f form) checkpointTime() sim.Duration { return 4 * f.tenth }

// formRun is a form with the outcome of its scenario in one region.
type formRun struct {
	form
	ran
	summary *summary.Summary
	// lookTime is when the ways that show a run look at it.
	lookTime sim.Duration
}

func runStraight(t *testing.T, f form) *formRun {
	run, out := &formRun{form: f, lookTime: 85 * f.tenth / 10}, t.TempDir()
	run.summary = summaryOf(t, succeeds(t, "run", f.file(), "--regions", "1", "--out", out, "-o", "json"))
	run.ran = ranIn(t, out)
	return run
}

func numberIn(t *testing.T, row map[string]string, column string) float64 {
	t.Helper()
	v, err := strconv.ParseFloat(row[column], 64)
	if err != nil {
		t.Fatalf("column %s of %v: %v", column, row, err)
	}
	return v
}

// withSettings appends a flag for each setting.
func withSettings(settings []string, args ...string) []string {
	for _, setting := range settings {
		args = append(args, "--set", setting)
	}
	return args
}

func plans(entities int) cell {
	return func(t *testing.T, run *formRun) {
		p := planOf(t, run.file(), "--sample", "1m")
		if p.Entities != entities || p.Events != float64(run.events) {
			t.Errorf("%d entities and %g events, not %d and %d", p.Entities, p.Events, entities, run.events)
		}
	}
}

func plansAgents(agents int) cell {
	return func(t *testing.T, run *formRun) {
		p := planOf(t, run.file(), "--sample", "1m")
		if p.Agents != agents || p.Events != float64(run.events) {
			t.Errorf("%d agents and %g events, not %d and %d", p.Agents, p.Events, agents, run.events)
		}
	}
}

func plansAsManyAsAtTheEnd(t *testing.T, run *formRun) { plans(int(run.summary.Entities))(t, run) }

func passesCheck(t *testing.T, run *formRun) {
	if said := succeeds(t, "check", run.file()); !strings.Contains(said, "digest "+run.digest) {
		t.Errorf("the digest is %s, but check says: %s", run.digest, said)
	}
}

func runsOnNodes(t *testing.T, run *formRun) {
	out := t.TempDir()
	r := program(t, "run", run.file(), "--nodes", "2", "--regions", "4", "--workers", "2", "--out", out)
	if r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	equalRuns(t, "on nodes", ranIn(t, out), run.ran)
}

// stopped interrupts a run at the form's checkpointTime, and returns its directories.
func (run *formRun) stopped(t *testing.T) (data, out string) {
	data, out = t.TempDir(), t.TempDir()
	v := startView(t, time.Hour, "run", run.file(), "--regions", "2", "--view=127.0.0.1:0", "--paused",
		"--data", data, "--out", out)
	v.says(Done, "paused at", "goto", run.checkpointTime().String())
	if code := v.end(); code != Stopped {
		t.Fatalf("exit %d: %s", code, v.stderr.String())
	}
	return data, out
}

func resumes(t *testing.T, run *formRun) {
	data, out := run.stopped(t)
	r := simnode(t.Context(), "resume", data, "--regions", "3")
	if r.code != Done || !strings.Contains(r.stderr, " at "+run.checkpointTime().String()) {
		t.Fatalf("exit %d, or it began at another time: %s", r.code, r.stderr)
	}
	equalRuns(t, "resumed", ranIn(t, out), run.ran)
}

// replicated returns the table of runs of a sweep with two replications.
func (run *formRun) replicated(t *testing.T, args ...string) []map[string]string {
	table := filepath.Join(t.TempDir(), "two.csv")
	succeeds(t, append([]string{"sweep", run.file(), "--replications", "2", "--workers", "1",
		"--out", t.TempDir(), "--runs-csv", table}, args...)...)
	rows := readTable(t, table)
	if len(rows) != 2 || rows[0]["seed"] == rows[1]["seed"] {
		t.Fatalf("runs: %v", rows)
	}
	return rows
}

func sweeps(t *testing.T, run *formRun) {
	for _, row := range run.replicated(t) {
		if want := digestOfRun(t, run.file(), "--seed", row["seed"], "--record", "off"); row["digest"] != want {
			t.Errorf("%v: a run with that seed has the digest %s", row, want)
		}
	}
}

// sweepsAsAdvised is for a model whose answers are series, which a sweep must be told to list.
func sweepsAsAdvised(output string) cell {
	return func(t *testing.T, run *formRun) {
		said := succeeds(t, "sweep", run.file(), "--replications", "1", "--out", t.TempDir())
		advice := regexp.MustCompile(`--set '(.*)'`).FindStringSubmatch(said)
		if advice == nil {
			t.Fatalf("no advice in: %s", said)
		}
		for _, row := range run.replicated(t, "--set", advice[1]) {
			alone := summaryOf(t, succeeds(t, "run", run.file(), "--seed", row["seed"], "--out", t.TempDir(), "-o", "json"))
			if want := *alone.SeriesValues[output]; row["digest"] != alone.Digest || outputIn(t, row, output) != want {
				t.Errorf("%v: a run with that seed has the digest %s, and %s is %g", row, alone.Digest, output, want)
			}
		}
	}
}

func outputIn(t *testing.T, row map[string]string, output string) float64 {
	return numberIn(t, row, strings.ReplaceAll(output, ".", "_"))
}

// forksGive expects an output of the whole run that another seed changes at most by rounding.
func forksGive(output string, want float64) cell {
	return func(t *testing.T, run *formRun) {
		data, _ := run.stopped(t)
		for _, row := range run.replicated(t, "--from", data, "--set", "warm_up=0s", "--set", "sweep.outputs=["+output+"]") {
			if got := outputIn(t, row, output); !(math.Abs(got-want) < 1e-12) {
				t.Errorf("%s is %g, not %g", output, got, want)
			}
		}
	}
}

// forksRepeat expects a result of the straight run, in a model that is random only at its start.
// The seed of a fork also orders the neighbours in a swarm, and so changes how their sums are rounded.
func forksRepeat(result string) cell {
	return func(t *testing.T, run *formRun) {
		var results map[string]float64
		if err := json.Unmarshal(run.summary.Results, &results); err != nil {
			t.Fatal(err)
		}
		forksGive(result, results[result])(t, run)
	}
}

// refusesTracks expects a refusal with a reason.
func refusesTracks(format, reason string, settings ...string) cell {
	return func(t *testing.T, run *formRun) {
		r := simnode(t.Context(), withSettings(settings, "run", run.file(), "--tracks", format, "--out", t.TempDir())...)
		if r.code != BadUsage || !strings.Contains(r.stderr, reason) {
			t.Errorf("exit %d, expected a refusal with %q: %s", r.code, reason, r.stderr)
		}
	}
}
