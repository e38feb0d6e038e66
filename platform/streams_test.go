package platform_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// offspring has platforms of every origin, which all observe a draw at their start and one later.
// The params change only IDs: by events that the parents schedule, and by the length of an entry.
const offspring = `
end: 1 min
streams: stable
space: {kind: plane, max: [10 km, 10 km]}
params: {chatter: 1 s, idlers: 1}
templates:
  base:
    rules:
      - {every: params.chatter, do: pass}
      - {on: start, do: "observe(first, uniform(0, 1), label=self.template)"}
      - {at: 50 s, do: "observe(later, uniform(0, 1), label=self.template)"}
  idler: {}
  port:
    extends: base
    carries: {flare: 3}
    accepts: {radar.report: {as: report}}
    parts: {radar: {is: traffic, of: vessel}}
    rules:
      - {every: 15 s, do: spawn(ship)}
      - {at: 20 s, do: launch(flare)}
  ship:
    extends: base
    aboard: {boat: 2}
    rules: [{on: start, after: 2500 ms, do: spawn(buoy)}]
  troop:
    extends: base
    strength: 3
    parts: {unit: {is: aggregate, members: soldier}}
    rules: [{at: 25 s, do: unit.split()}]
  vessel: {extends: base, parts: {move: {is: reckoner, max_speed: 60 kt}}}
  soldier: {extends: base}
  boat: {extends: base}
  buoy: {extends: base}
  flare: {extends: base}
platforms:
  - {template: idler, count: params.idlers}
  - {template: port, name: harbour, at: [1 km, 1 km]}
  - {template: troop, count: 2, at: [9 km, 9 km]}
`

func offspringCase(t *testing.T, set ...string) *platformtest.Case {
	c := platformtest.New(t, platforms.Model(), offspring)
	c.Set = set
	c.Send(10*sim.Second, "harbour", "report", map[string]any{"key": 7, "at.x": 10, "at.y": 10})
	return c
}

// drawsOf returns the mean of the draws of each template in a series.
func drawsOf(t *testing.T, r *platformtest.Result, series string) map[string]float64 {
	t.Helper()
	means := map[string]float64{}
	for _, name := range strings.Fields("port ship troop vessel soldier boat buoy flare") {
		means[name] = r.Number(series + ".of." + name + ".mean")
	}
	return means
}

// expectEqualDraws checks for each template whether two runs have drawn the same numbers.
func expectEqualDraws(t *testing.T, a, b map[string]float64, want bool) {
	t.Helper()
	for name := range a {
		if equal := math.Abs(a[name]-b[name]) < 1e-12; equal != want {
			t.Errorf("%s drew %v and %v: got equal %t, want %t", name, a[name], b[name], equal, want)
		}
	}
}

func TestStableStreamsDoNotDependOnIDs(t *testing.T) {
	for streams, wantEqual := range map[string]bool{"streams=stable": true, "streams=by_id": false} {
		a := offspringCase(t, streams).Run(3)
		b := offspringCase(t, streams, "params.chatter=700 ms", "params.idlers=4").Run()
		for _, series := range []string{"first", "later"} {
			expectEqualDraws(t, drawsOf(t, a, series), drawsOf(t, b, series), wantEqual)
		}
	}
}

func TestStableStreamsFollowTheSeedAndItsMirror(t *testing.T) {
	c := offspringCase(t)
	plain := drawsOf(t, c.Run(), "first")
	expectEqualDraws(t, plain, drawsOf(t, offspringCase(t, "seed=2").Run(), "first"), false)

	// A sweep copies the program of another seed like this.
	program := platformtest.New(t, platforms.Model(), offspring+"seed: 9").Load().Program.Reseeded(1, true)
	if program == nil {
		t.Fatal("got no copy of the program, want one: stable streams must not use the seed in setup")
	}
	program.Journal = sim.NewJournal(c.Inputs)
	r, err := c.TryProgram(program, node.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for name, mirrored := range drawsOf(t, r, "first") {
		if sum := plain[name] + mirrored; math.Abs(sum-1) > 1e-12 {
			t.Errorf("%s: got %v as the sum of a draw and its mirror, want 1", name, sum)
		}
	}
}

// checkpointAt30s returns a checkpoint before which some platforms are spawned, and after it others.
func checkpointAt30s(t *testing.T, c *platformtest.Case) *node.Image {
	until := node.Until{Every: 30 * sim.Second, Reached: func() bool { return true }}
	_, image, err := node.RunUntil(t.Context(), c.Load().Program, until)
	if err != nil {
		t.Fatal(err)
	}
	return image
}

func TestStableStreamsSurviveSpeculationAndAResume(t *testing.T) {
	c := offspringCase(t)
	want := c.Run().Digest
	for name, o := range map[string]node.Options{
		"speculation": {Regions: 3, Workers: 2, Sync: lbts.Speculative},
		"a resume":    {Regions: 2, Restore: checkpointAt30s(t, c).Restore()},
	} {
		if r, err := c.Try(o); err != nil || r.Digest != want {
			t.Errorf("%s: got %+v and the error %v, want the digest %x", name, r, err, want)
		}
	}
}

func TestAForkDrawsAnewWithStableStreams(t *testing.T) {
	fork := func(seed string, set ...string) map[string]float64 {
		image := checkpointAt30s(t, offspringCase(t, set...))
		r, err := offspringCase(t, append(set, seed)...).Try(node.Options{Restore: image.Fork()})
		if err != nil {
			t.Fatal(err)
		}
		return drawsOf(t, r, "later")
	}
	first := fork("seed=2")
	expectEqualDraws(t, first, drawsOf(t, offspringCase(t).Run(), "later"), false)
	expectEqualDraws(t, first, fork("seed=3"), false)
	expectEqualDraws(t, first, fork("seed=2", "params.chatter=700 ms", "params.idlers=4"), true)
}

// Two platforms with one stream would draw the same number.
func TestNoTwoPlatformsShareAStableStream(t *testing.T) {
	r := scenarioOf(t, `
end: 4 s
streams: stable
templates:
  cell:
    rules:
      - {on: start, do: "observe(draws, uniform(0, 1)); count(each, label=randint(1, 1e15))"}
      - {every: 1 s, do: spawn(cell); spawn(cell)}
platforms: [{template: cell, count: 10}, {template: cell, count: 10}]
`).Run()
	const cells = 20 * 3 * 3 * 3
	r.Expect("draws.count", cells, 0)
	r.Expect("draws.mean", 0.5, 4/math.Sqrt(12*cells))
	if got := len(r.Results["each"].(map[string]any)["of"].(map[string]any)); got != cells {
		t.Errorf("got %d different draws, want %d", got, cells)
	}
}

func TestAPairedSweepThatSpawnsAdvisesStableStreams(t *testing.T) {
	const text = `
end: 1 s
params: {n: 1}
templates: {a: {rules: [{at: 0.5 s, do: "count(x, params.n); %s"}]}}
platforms: [{template: a}]
sweep: {vary: {params.n: [1, 2]}, %s}
%s`
	for _, c := range []struct {
		action, sweep, streams string
		want                   bool
	}{
		{"spawn(a)", "common: true", "", true},
		{"spawn(a)", "antithetic: true", "", true},
		{"spawn(a)", "common: false", "", false},
		{"spawn(a)", "replications: 2", "", false},
		{"spawn(a)", "common: true", "streams: stable", false},
		{"spawn(a)", "common: true", "streams: by_id", false},
		{"pass", "common: true", "", false},
	} {
		file := scenarioOf(t, fmt.Sprintf(text, c.action, c.sweep, c.streams))
		options := scenario.Options{Models: []sim.Model{file.Model}}
		bundle, err := scenario.PackSweep(file.Path, options)
		if err != nil {
			t.Fatal(err)
		}
		sweep, err := scenario.OpenTemplate(bundle, options)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(fmt.Sprint(sweep.Warnings), "streams: stable"); got != c.want {
			t.Errorf("%+v: got the warnings %q", c, sweep.Warnings)
		}
		if got := file.Load().Warnings; got != nil {
			t.Errorf("%+v: got the warnings %q for a single run, want none", c, got)
		}
	}
}

func TestTheKeyStreams(t *testing.T) {
	scenarioOf(t, computing("streams: stabel", "pass")).Refused(`did you mean "stable"?`)
	const script = "observe(x, uniform(0, 1))"
	want := scenarioOf(t, computing("", script)).Run().Digest
	if got := scenarioOf(t, computing("streams: by_id", script)).Run().Digest; got != want {
		t.Errorf("got the digest %x with the default written out, want %x", got, want)
	}
}
