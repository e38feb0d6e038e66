package replicate_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

func TestMain(m *testing.M) {
	session.Init()
	sweep.Init(quietVault())
	tier.CollectLess()
	goleak.VerifyTestMain(m)
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got error %v, want %q", err, text)
	}
}

type clockParams struct {
	Step      float64      `default:"1" fork:"yes"`
	Clocks    int          `default:"1"`
	Lookahead sim.Duration `default:"1 s"`
	Quirk     string       `default:"none"`
}

type clockRow struct {
	Step float64 `col:"step"`
}

// setUpClocks makes entities that observe Step every second, draw a number, and spawn a child that
// draws another.
func setUpClocks(b *sim.Builder, p *clockParams) error {
	b.SetLimits(sim.Limits{Lookahead: p.Lookahead})
	b.SetEnd(sim.Time(10 * sim.Second))
	clock, child := sim.DefineKind[int](b, "clock", ""), sim.DefineKind[int](b, "child", "")
	tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
	level := sim.DefineGauge(b, "level", "", "", 0, sim.Time(2*sim.Second), b.End()-1)
	sides := sim.DefineLabeledGauge(b, "sides", "", "", []string{"left", "right"})
	ticks, log := sim.DefineCounter(b, "ticks", "", ""), sim.DefineTable[clockRow](b, "log", "")
	draws := sim.DefineLabeledSample(b, "draws", "", "", []string{"own", "child"})
	if p.Quirk != "unforkable" && p.Quirk != "resource" {
		sim.OnFork(clock, func(*sim.Context, *int) {})
	}
	switch p.Quirk {
	case "resource":
		sim.DefineResource(b, sim.DefineKind[sim.Queue[int]](b, "till", ""), sim.ResourceSpec[sim.Queue[int], int]{
			Name: "till", Labels: []string{"till"}, Servers: []int{1},
			Queue: func(q *sim.Queue[int]) *sim.Queue[int] { return q },
			Start: func(*sim.Context, *sim.Queue[int], int, sim.Duration) {},
		})
	case "kind":
		sim.DefineKind[int](b, "extra", "")
	case "series":
		sim.DefineCounter(b, "extra", "", "")
	case "stop":
		b.SetStopEvery(4 * sim.Second)
	}
	for range p.Clocks {
		tick.Init(b, sim.Add(clock, sim.Vec{}, 0), 0, sim.None{})
	}
	sim.Handle(clock, tick, func(c *sim.Context, n *int, _ sim.None) {
		*n++
		level.Add(c, p.Step)
		sides.Set(c, *n%2, float64(*n))
		ticks.Add(c, 1)
		log.Write(c, clockRow{p.Step})
		draws.Observe(c, 0, c.Rand().Float64())
		sim.Spawn(c, child, sim.Vec{}, 0)
		c.Again(sim.Second)
		switch p.Quirk {
		case "panic":
			panic("broken")
		case "exit":
			runtime.Goexit()
		case "stop", "breach":
			c.Stop()
		}
	})
	sim.OnStart(child, func(c *sim.Context, _ *int) {
		draws.Observe(c, 1, c.Rand().Float64())
		c.Remove()
	})
	world := b.Stream("world").Float64()
	b.Results(func(f *sim.Final) (map[string]any, error) {
		if p.Quirk == "results" {
			panic("broken")
		}
		if p.Quirk == "unread" {
			return map[string]any{"world": world}, nil
		}
		logged, by := 0.0, draws.Of(f).ByLabel
		for _, r := range log.Rows(f) {
			logged += r.Row.Step
		}
		return map[string]any{"world": world, "own": by[0].Last, "child": by[1].Last, "logged": logged}, nil
	})
	return nil
}

func allModels() []sim.Model {
	return append(models.All(), sim.Define(sim.Model{Name: "clocks", Version: 1}, setUpClocks))
}

const (
	clocks = "model: clocks"
	queue  = "{model: queue, end: 10 min, params: {warmup: 1 min, urgent: 0.5, patience: 5 s}}"
	crowd  = "{model: crowd, end: 10 s, params: {people: 100}}"
)

func scenarioFile(t testing.TB, text string) string {
	path := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func load(t testing.TB, text string, set ...string) replicate.Setup {
	t.Helper()
	o := scenario.Options{Models: allModels(), Set: set}
	bundle, err := scenario.PackSweep(scenarioFile(t, text), o)
	check(t, err)
	template, err := scenario.OpenTemplate(bundle, o)
	check(t, err)
	v, err := template.At(0)
	check(t, err)
	return v.Program
}

type outcome struct {
	replicate.Result
	World, Own, Child, Logged, Probability float64
	Reached                                []float64
}

func run(t *testing.T, setup replicate.Setup, o replicate.Options) outcome {
	t.Helper()
	r, err := replicate.Run(t.Context(), setup, o)
	check(t, err)
	var out outcome
	check(t, json.Unmarshal(r.Results, &out))
	out.Result = r
	return out
}

func near(a, b float64) bool { return math.Abs(a-b) < 1e-9 }

func TestRunMatchesSession(t *testing.T) {
	for _, text := range []string{clocks, queue, crowd} {
		want, err := session.Start(t.Context(), session.Options{Models: allModels(), File: scenarioFile(t, text), Seed: "7", Out: t.TempDir()}).Wait(t.Context())
		check(t, err)
		got := run(t, load(t, text), replicate.Options{Seed: 7})
		if fmt.Sprintf("%016x", got.Digest) != want.Digest || got.Events != want.Events || string(got.Results) != string(want.Results) {
			t.Errorf("%s: got %016x %s, want %s %s", text, got.Digest, got.Results, want.Digest, want.Results)
		}
	}
}

func TestAntitheticMirrorsEveryStream(t *testing.T) {
	setup := load(t, clocks)
	a, b := run(t, setup, replicate.Options{}), run(t, setup, replicate.Options{Antithetic: true})
	if !near(a.World+b.World, 1) || !near(a.Own+b.Own, 1) || !near(a.Child+b.Child, 1) {
		t.Errorf("%s does not mirror %s", b.Results, a.Results)
	}
}

func TestFailuresAreErrors(t *testing.T) {
	_, err := replicate.Run(t.Context(), load(t, clocks, "params.quirk=results"), replicate.Options{})
	wantError(t, err, "results panicked")
	wantError(t, err, "_test.go:")
	for _, o := range []replicate.Options{{}, {Split: levels("level", 1, 1e18)}} {
		for quirk, want := range map[string]string{"panic": "panicked: broken", "exit": "Goexit", "breach": "Stop"} {
			_, err := replicate.Run(t.Context(), load(t, clocks, "params.quirk="+quirk), o)
			wantError(t, err, want)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		if _, err := replicate.Run(ctx, load(t, clocks, "end=50000 d"), o); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("an interrupted run returned %v", err)
		}
		cancel()
	}
}

const tiny = "{model: phold, end: 1 s, params: {entities: 2}}"

func TestRunsLeaveNothingBehind(t *testing.T) {
	if testing.Short() {
		t.Skip("takes a thousand runs or more")
	}
	setup := load(t, tiny)
	heapAfter := func(runs int) int64 {
		for range runs {
			run(t, setup, replicate.Options{})
		}
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // pools take two cycles
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	if before, after := heapAfter(10), heapAfter(1000); after-before > 1<<20 {
		t.Errorf("the heap grew from %d to %d bytes", before, after)
	}
}

func BenchmarkFixedCost(b *testing.B) {
	for name, setup := range map[string]replicate.Setup{"phold": load(b, tiny), "queue": load(b, queue, "end=3 s", "params.warmup=0 s")} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				_, err := replicate.Run(b.Context(), setup, replicate.Options{})
				check(b, err)
			}
		})
	}
}
