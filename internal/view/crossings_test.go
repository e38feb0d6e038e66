package view

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// fleet returns a scenario in which vans drive about, refuel, spawn others and vanish. rule is one
// more rule of the vans, or empty.
func fleet(t *testing.T, rule string) setup {
	path := filepath.Join(t.TempDir(), "fleet.yaml")
	must(0, os.WriteFile(path, []byte(`
model: platforms
end: 30 min
services: {weather: {is: steady, wind: 2 m/s, changes: [{at: 333 s, wind: 9 m/s}, {at: 777 s, wind: 4 m/s}]}}
areas: {town: {centre: [0 m, 0 m], radius: 1 km}}
templates:
  van:
    parts:
      move: {is: mover, speed: 11 m/s}
      fuel: {is: store, capacity: 10 kg, drain: 0.03 kg/s}
      mode: {is: machine, states: [out, back]}
      wear: {is: failure, after: 1000 d, repair: 1 min}
    rules:
      - {on: [start, move.arrived], after: "uniform(1 s, 60 s)", do: move.go(anywhere(town))}
      - {every: "uniform(100 s, 500 s)", do: "fuel.add(uniform(1 kg, 10 kg))"}
      - {every: "uniform(300 s, 400 s)", do: mode.go(back)}
      - {every: "uniform(300 s, 400 s)", do: mode.go(out)}
      `+rule+`
  hired:
    extends: van
    rules: [{on: start, after: 400 s, do: remove()}]
  depot:
    rules: [{every: 7 min, do: spawn(hired)}]
platforms:
  - {template: van, count: 3, in: town}
  - {template: depot}
`), 0o600))(t)
	return example(path, scenario.Options{})
}

// stops continues to the end, and returns the times at which a breakpoint was hit.
func (b *bench) stops() (times []string) {
	b.t.Helper()
	for {
		s := b.do(Command{Action: "continue"})
		if s.Phase == Ended {
			return slices.Compact(times)
		}
		times = append(times, s.Now.Text)
	}
}

func TestABreakpointStopsWhenARuleWouldFire(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	conditions := []string{"weather.wind > 5 m/s", "weather.wind == 4 m/s", "fuel.level <= 0 kg", "move.travelled > 0 m"}
	for _, operator := range []string{"<", "<=", ">", ">="} {
		conditions = append(conditions,
			fmt.Sprintf("move.travelled %s %d m", operator, r.IntN(3000)),
			fmt.Sprintf("fuel.level %s %.2f kg", operator, 1+8*r.Float64()),
			fmt.Sprintf("position.x %s %d m", operator, r.IntN(1000)-500),
			fmt.Sprintf("mode.elapsed %s %d s", operator, 1+r.IntN(200)))
	}
	plain := fleet(t, "")
	digest := undisturbed(t, plain, sim.Never).Digest
	for i, condition := range conditions {
		ruled := watch(t, fleet(t, fmt.Sprintf(`- {when: %s, do: print("fired")}`, condition)), 1)
		ruled.give(breakAt(Breakpoint{Log: "fired"}))
		want := ruled.stops()
		b := watch(t, plain, 1+i%3)
		b.give(breakAt(Breakpoint{When: condition, Kind: "van,hired"}))
		if got := b.stops(); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s stops at\n%v, but the rule fires at\n%v", condition, got, want)
		}
		if <-b.run.done; b.run.out.Digest != digest {
			t.Errorf("%s: digest %x, undisturbed %x", condition, b.run.out.Digest, digest)
		}
		b.goTo(0)
		if got := b.stops(); !slices.Equal(got, want) {
			t.Errorf("after the run, %s stops at\n%v, but the rule fires at\n%v", condition, got, want)
		}
	}
}

func TestACoordinateStopsBetweenEvents(t *testing.T) {
	next := Command{Action: "continue"}
	script(t, walkers(nil), []expected{
		{breakAt(Breakpoint{When: "x >= 700 cm", Entity: 1}), "paused 0s+0 run 0s"},
		{breakAt(Breakpoint{When: "x > 21"}), "paused 0s+0 run 0s"},
		{breakAt(Breakpoint{When: "x >= 31", Entity: 1}), "paused 0s+0 run 0s"},
		{breakAt(Breakpoint{When: "x >= 100"}), "paused 0s+0 run 0s"},
		{next, "paused 7s+0 hit 1 run 7s"},
		{next, "paused 21.000000001s+0 hit 2 run 21.000000001s"}, // all three walkers at once
		{next, "paused 31s+0 hit 3 run 31s"},                     // before its stride, and not again after it
		{Command{Action: "goto", To: "6.5s"}, "paused 6.5s+0 run 31s"},
		{next, "paused 7s+0 hit 1 run 31s"},
		{Command{Action: "goto", To: "31s"}, "paused 31s+0 run 31s"},
		{next, "ended 1m40s+0 run 1m40s"},
	})
}

func TestEqualityIsMetInPassingButNotByAJump(t *testing.T) {
	ring := sim.Space{Kind: sim.Torus, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}}
	ring.Periodic[0] = true
	runner := custom(ring, sim.Minute, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 10, Speed: 3})
		k := sim.DefineKind[int](b, "runner", "")
		sim.OnStart(k, func(c *sim.Context, _ *int) {
			c.Publish(sim.Motion{Stop: seconds(50), From: c.Position(), Vel: sim.Vec{X: 3}})
		})
		sim.Add(k, sim.Vec{}, 0)
	})
	for condition, want := range map[string]string{
		"x = 10": "[3.333333334s 36.666666667s]", "x < 10": "[0s 33.333333334s]", "speed = 0": "[50s]", "speed = 1": "[]",
	} {
		b := watch(t, runner, 2)
		b.give(breakAt(Breakpoint{When: condition}))
		if got := fmt.Sprint(b.stops()); got != want {
			t.Errorf("%s stops at %s, want %s", condition, got, want)
		}
	}
}

func TestAStopBetweenEventsNamesItsEntity(t *testing.T) {
	b := watch(t, fleet(t, ""), 2)
	b.give(breakAt(Breakpoint{When: "move.travelled > 100 m", Entity: 2}))
	if s := b.do(Command{Action: "continue"}); s.Crossed == nil || s.Crossed.ID != 2 || s.Last != nil {
		t.Errorf("got the state %+v, want entity 2 and no event", s)
	}
	if s := b.do(Command{Action: "step"}); s.Crossed != nil {
		t.Errorf("after a step, the state still names %+v", s.Crossed)
	}
	b.refusesBreakpoints(map[Breakpoint]string{
		{When: "wear.availability < 0.9"}:               `"wear.availability < 0.9" becomes true for kind van cannot be found`,
		{When: "wear.availability < 0.9", Log: "tired"}: "",
	})
}

func TestCurvesHaveTheValuesThatTheViewShowsAtTheirTimes(t *testing.T) {
	b := watch(t, fleet(t, ""), 2)
	b.goTo(seconds(1000))
	curves := map[string]FieldHistory{}
	for _, c := range ask[Trace](b, "trace", "id=1&from=0s&limit=5&earlier=1&curves=1").Curves {
		curves[c.Name] = c
	}
	if _, drifts := curves["speed"]; drifts {
		t.Error("the speed changes only at events, but has a curve")
	}
	for at := 1000; at > 0; at -= 37 {
		b.goTo(seconds(at))
		state := ask[Entity](b, "entity", "id=1").State
		for _, name := range []string{"move.travelled", "fuel.level", "mode.elapsed"} {
			c := curves[name]
			i, _ := slices.BinarySearch(c.Times, float64(at))
			if i == 0 || i == len(c.Times) {
				t.Fatalf("the curve of %s does not reach %d s", name, at)
			}
			share := (float64(at) - c.Times[i-1]) / (c.Times[i] - c.Times[i-1])
			got := c.Values[i-1] + share*(c.Values[i]-c.Values[i-1])
			want := *state[slices.IndexFunc(state, func(f sim.Field) bool { return f.Name == name })].Number
			if math.Abs(got-want) > 1e-6 {
				t.Errorf("%s at %d s is drawn as %g, but is %g", name, at, got, want)
			}
		}
	}
}
