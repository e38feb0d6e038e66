package replicate_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// office has a counter, a gauge and samples. Its clock ticks in the middle of each hour.
const office = `model: platforms
end: 12 h
params: {clerks: %d}
templates:
  office:
    parts: {desks: {is: resource, capacity: params.clerks}}
    rules: [{rate: %d/h, do: spawn(visitor)}, {at: 30 min, every: 1 h, do: count(ticks)}]
  visitor:
    parts: {turn: {is: ticket, for: desks}}
    process: |
      wait(turn.request(hold=exponential(30 min)))
      remove()
platforms: [{template: office}]
sweep: {replications: 2}
`

// forksOf runs a scenario, and returns a sweep of forks from the checkpoint at a time.
func forksOf(t *testing.T, text string, at sim.Duration) sweep.Spec {
	t.Helper()
	file := scenarioFile(t, text)
	dir := filepath.Join(t.TempDir(), "run")
	_, err := session.Start(t.Context(), session.Options{
		Models: allModels(), File: file, Regions: 1, Data: dir, Out: t.TempDir(),
		Checkpoints: saved.Policy{EverySim: at, Keep: 20},
	}).Wait(t.Context())
	check(t, err)
	return sweep.Spec{Name: file, From: fmt.Sprint(dir, "@", at)}
}

func firstFork(t *testing.T, spec sweep.Spec, set ...string) sweep.Row {
	t.Helper()
	spec.Set = append(set, spec.Set...)
	s, err := sweep.Load(t.Context(), spec, allModels())
	check(t, err)
	row := s.Replicate(t.Context(), 0, 0, 1)
	if row.Error != "" {
		t.Fatal(row.Error)
	}
	return row
}

func TestASweepOfForksCountsFromItsCheckpointUnlessTheScenarioSaysOtherwise(t *testing.T) {
	for seed := range uint64(tier.Pick(4, 12)) {
		r := rand.New(rand.NewPCG(seed, 0))
		at := 4 + r.IntN(6)
		text := fmt.Sprintf(office, 2+r.IntN(4), 2+r.IntN(8))
		// The original run has no warm-up, one that ends before the checkpoint, or a later one.
		original := []int{0, 1 + r.IntN(at-1), at + 1}[seed%3]
		if original > 0 {
			text += fmt.Sprintf("warm_up: %d h\n", original)
		}
		spec := forksOf(t, text, sim.Hour.Mul(int64(at)))
		spec.Set = []string{fmt.Sprint("params.clerks=", 1+r.IntN(4))}
		wantTicksFrom := func(row sweep.Row, hour int) {
			t.Helper()
			if got := fmt.Sprint(row.Outputs["ticks"]); got != fmt.Sprint(12-hour) {
				t.Errorf("seed %d: forks at %d h have %s ticks, want those from %d h on", seed, at, got, hour)
			}
		}
		begin := max(at, original)
		plain := firstFork(t, spec)
		wantTicksFrom(plain, begin)
		if want := firstFork(t, spec, fmt.Sprintf("warm_up=%d h", begin)); !reflect.DeepEqual(plain, want) {
			t.Errorf("seed %d: got %+v by default, and %+v with warm_up", seed, plain, want)
		}
		wantTicksFrom(firstFork(t, spec, "warm_up=0s"), original)
		wantTicksFrom(firstFork(t, spec, "warm_up=11 h"), 11)
	}
}

func TestASplittingFollowsACounterFromItsValueAtTheCheckpoint(t *testing.T) {
	spec := forksOf(t, fmt.Sprintf(office, 2, 2), 6*sim.Hour)
	row := firstFork(t, spec, "sweep.split={series: ticks, levels: [11], effort: 10, every: 1 h}")
	if got := fmt.Sprint(row.Outputs["probability"]); got != "1" {
		t.Errorf("11 of 12 ticks are reached with the probability %s", got)
	}
}

func TestAForkRefusesToDrawAWaitThatBeganAsInf(t *testing.T) {
	spec := forksOf(t, `{model: platforms, end: 9 h, params: {x: inf}, platforms: [{template: p}],
  templates: {p: {process: "wait(params.x)\ncount(n)", rules: [{every: 1 h, do: count(hours)}]}}}`, 4*sim.Hour)
	spec.Set = []string{"params.x=exponential(1 h)"}
	s, err := sweep.Load(t.Context(), spec, allModels())
	check(t, err)
	if got := s.Replicate(t.Context(), 0, 0, 1).Error; !strings.Contains(got, "began with the duration inf") {
		t.Errorf("got %q", got)
	}
}

func TestAMissingCheckpointAfterTheLastEventIsExplained(t *testing.T) {
	const pump = "{model: platforms, end: 9 h, platforms: [{template: p}], templates: {p: {rules: [{at: %s, do: count(n)}]}}}"
	_, err := sweep.Load(t.Context(), forksOf(t, fmt.Sprintf(pump, "1 h"), 4*sim.Hour), allModels())
	wantError(t, err, "none between its last event and its end")
	_, err = sweep.Load(t.Context(), forksOf(t, fmt.Sprintf(pump, "8 h"), 4*sim.Hour), allModels())
	check(t, err)
}

func TestASweepOfForksRefusesARateOverTheWholeRun(t *testing.T) {
	spec := forksOf(t, fmt.Sprintf(office, 2, 2)+"results: {rate: ticks / end in 1/h}\n", 6*sim.Hour)
	_, err := sweep.Load(t.Context(), spec, allModels())
	wantError(t, err, "write (end - warm_up)")
	wantError(t, err, "--set warm_up=0s")
	if !usage.Is(err) {
		t.Errorf("%v is no refusal", err)
	}
	if rate := firstFork(t, spec, "warm_up=0s").Outputs["rate"]; fmt.Sprint(rate) != "1" {
		t.Errorf("the whole run has %v ticks an hour", rate)
	}
}

func TestAModelsOwnWarmUpMayEndAfterTheCheckpoint(t *testing.T) {
	spec := forksOf(t, "{model: queue, end: 3 h, params: {arrival_rate: 48 1/h, service: 1 min, warmup: 2 h}}", sim.Hour)
	plain, whole := firstFork(t, spec), firstFork(t, spec, "warm_up=0s")
	if got, want := plain.Outputs["wait_s"], whole.Outputs["wait_s"]; got == nil || got != want {
		t.Errorf("the wait is %v, want %v", got, want)
	}
}

//simnode:norace the workers are processes, and the tests of package sweep cover their pool
func TestTheResultsOfForksSayWhereTheyStartAndWhatTheyCount(t *testing.T) {
	spec := saveVault(t, "boxes: 1, table: plain")
	spec.From = strings.Replace(spec.From, "@5s", "@1", 1)
	out := t.TempDir()
	// Both sweeps store their runs in one place, and neither may take those of the other.
	for _, c := range []struct {
		set          []string
		from, visits float64
		said         string
	}{
		{[]string{"warm_up=0s"}, 0, 10, "so they include the past that all forks share."},
		{nil, 5, 5, "Statistics count from then on."},
	} {
		spec.Set = c.set
		s, err := sweep.Load(t.Context(), spec, quietVault())
		check(t, err)
		result, err := s.Run(t.Context(), sweep.Options{Out: out, Workers: 1})
		check(t, err)
		want := sweep.Fork{From: strings.TrimSuffix(spec.From, "@1"), Checkpoint: 1, Time: 5, CountedFrom: &c.from}
		if visits := result.Points[0].Outputs["visits"].Mean; float64(visits) != c.visits || !reflect.DeepEqual(result.Fork, &want) {
			t.Errorf("%q: got %v visits and %+v", c.set, visits, result.Fork)
		}
		page, err := os.ReadFile(filepath.Join(out, "report.html"))
		if check(t, err); !bytes.Contains(page, []byte(c.said)) {
			t.Errorf("%q: the report lacks %q", c.set, c.said)
		}
	}
}
