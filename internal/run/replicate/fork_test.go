package replicate_test

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// packHeader starts a packed image. It is part of the stored format.
const packHeader = "simnode fork 1, sha256 "

// study is a scenario with its overrides.
type study struct {
	t       *testing.T
	path    string
	options scenario.Options
	// seed is that of the run of snapshot.
	seed uint64
}

// newStudy writes a scenario. Files are pairs of a name and a content.
func newStudy(t *testing.T, text string, files ...string) study {
	path := scenarioFile(t, text)
	for i := 0; i < len(files); i += 2 {
		check(t, os.WriteFile(filepath.Join(filepath.Dir(path), files[i]), []byte(files[i+1]), 0o600))
	}
	return study{t, path, scenario.Options{Models: append(allModels(), pumpsModel())}, 1}
}

func (s study) with(set ...string) study {
	s.options.Set = append(append([]string{}, s.options.Set...), set...)
	return s
}

func (s study) setup() replicate.Setup {
	s.t.Helper()
	_, v, err := scenario.LoadVariant(s.path, s.options)
	check(s.t, err)
	return v.Program
}

// descriptionChunk returns the chunk with which the first region of a stored checkpoint begins. A
// fork needs it if its changes add fields to a state.
func descriptionChunk(p *sim.Program) node.ImageChunk {
	const kind = 5
	uncompressedRegion0 := []byte{0, 0, 0}
	return node.ImageChunk{Number: 1, Kind: kind, Data: append(uncompressedRegion0, schema.OfEntities(p).Encode()...)}
}

// snapshot runs the scenario in memory up to a time.
func (s study) snapshot(at sim.Duration) *replicate.Snapshot {
	t := s.t
	t.Helper()
	p, err := s.setup()(s.seed, false)
	check(t, err)
	recorder, err := record.New(p, record.Options{Resumable: true})
	check(t, err)
	stepper, err := node.NewStepper(t.Context(), p, nil, recorder)
	check(t, err)
	check(t, stepper.Advance(sim.Time(at)))
	regions, err := stepper.Image()
	check(t, err)
	regions.Regions[0][0] = descriptionChunk(p)
	image := saved.Image{Image: *regions, Model: p.Model.Name, ModelVersion: p.Model.Version, Seed: fmt.Sprint(s.seed), Set: s.options.Set}
	image.Recording, err = recorder.Save()
	check(t, err)
	image.Bundle, err = scenario.PackSweep(s.path, s.options)
	check(t, err)
	data, err := stored.SealCompact(packHeader, image)
	check(t, err)
	from, err := replicate.Unpack(data, scenario.InPlace)
	check(t, err)
	return from
}

func (s study) fork(from *replicate.Snapshot) (replicate.Result, error) {
	s.t.Helper()
	return replicate.Run(s.t.Context(), s.setup(), replicate.Options{From: from})
}

// mean returns the mean over n replications of what measure takes from each.
func (s study) mean(n uint64, o replicate.Options, measure func(replicate.Result) float64) (mean float64) {
	s.t.Helper()
	setup := s.setup()
	for o.Seed = range n {
		r, err := replicate.Run(s.t.Context(), setup, o)
		check(s.t, err)
		mean += measure(r) / float64(n)
	}
	return mean
}

func wantAbout(t *testing.T, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance) {
		t.Errorf("got %g, want %g ± %g", got, want, tolerance)
	}
}

func faults(r replicate.Result) float64 { return r.Series["faults"].Sum }

// Each pump has a fault at 0.1/h, so within 7 h with the probability 1 - exp(-0.7).
func TestForksDrawWaitsWithoutMemoryAnew(t *testing.T) {
	tier.Full(t)
	for _, pump := range []string{
		`rules: [{rate: 0.1/h, FAULT}]`,
		`rules: [{rate: "min(now / (1 s), 1) * 0.1/h", FAULT}]`,
		`rules: [{every: params.life, stretch: 4, do: "count(faults, n=1 if elapsed > 0 s else 0)"}]`,
		`rules: [{on: start, after: exponential(10 h), FAULT}]`,
		`rules: [{on: x.down, FAULT}, {at: 2 s, do: x.switch_on()}],
		   parts: {x: {is: failure, after: exponential(10 h), enabled: false}}`,
		`rules: [{on: start, do: "x.add(call(1), patience=exponential(10 h))"}, {on: x.refused, FAULT}],
		   parts: {x: {is: dispatcher, task: call}, crew: {is: responder, task: call, enabled: false}}`,
	} {
		t.Run(pump, func(t *testing.T) {
			pump = strings.NewReplacer("FAULT", "do: count(faults)", "\n\t\t", "").Replace(pump)
			s := newStudy(t, "{model: platforms, end: 7 h, params: {life: exponential(10 h)}, "+
				"messages: {call: {n: number}}, platforms: [{template: pump}], templates: {pump: {"+pump+"}}}")
			failed := func(r replicate.Result) float64 { return min(faults(r), 1) }
			wantAbout(t, s.mean(100, replicate.Options{From: s.snapshot(1500 * sim.Millisecond)}, failed), 0.503, 0.16)
		})
	}
}

func TestATicketReleasesAHoldThatAForkHasDrawnAnew(t *testing.T) {
	s := newStudy(t, `{model: platforms, end: 1 min, platforms: [{template: pump}], templates: {pump: {
  parts: {r: {is: resource, capacity: 0}, x: {is: ticket, for: r}},
  rules: [{on: start, do: x.request(hold=exponential(999 h))}, {at: 20 s, do: r.resize(1)},
    {on: x.granted, do: x.release()}, {on: r.released, do: count(faults)}]}}}`)
	wantAbout(t, s.mean(1, replicate.Options{From: s.snapshot(10 * sim.Second)}, faults), 1, 0)
}

// Time ends after 292 years, so most of these waits leave no event behind.
func TestForksKeepTheLawOfVeryLongWaits(t *testing.T) {
	for _, trigger := range []string{"every", "at", "on: start, after"} {
		s := newStudy(t, `{model: platforms, end: 36500 d, platforms: [{template: pump, count: 4000}], `+
			`templates: {pump: {rules: [{once: true, do: count(faults), `+trigger+`: exponential(1000 * 365 d)}]}}}`)
		wantAbout(t, s.mean(1, replicate.Options{From: s.snapshot(sim.Second)}, faults), 4000*(1-math.Exp(-0.1)), 60)
	}
}

func TestSplittingFindsFourPoissonFailures(t *testing.T) {
	tier.Full(t)
	s := newStudy(t, `{model: platforms, end: 1 h, platforms: [{template: pump, count: 4}],
  templates: {pump: {rules: [{rate: 0.05/h, once: true, do: "gauge(down, by=1)"}]}}}`)
	split := &scenario.Split{Series: "down", Levels: []float64{1, 2, 3, 4}, Effort: 500, Every: sim.Minute}
	got := s.mean(2, replicate.Options{Split: split}, func(r replicate.Result) float64 {
		var results struct{ Probability float64 }
		check(t, json.Unmarshal(r.Results, &results))
		return results.Probability
	})
	wantAbout(t, got, 5.66e-6, 4e-6)
}

// changeable is a scenario with 100 pumps, whose forks begin at 1 h. It takes the value of params.x,
// the keys of the template, and further entries of platforms.
const changeable = `
model: platforms
end: 11 h
params: {x: %s, twice: 2 * params.x}
functions:
  twice(): params.twice
tables: {by_hour: {rows: {0 h: 1}}}
templates:
  pump: {%s}
  spare: {}
platforms: [{template: pump, count: 100}, %s]
`

func TestChangedParamsOfRulesTakeEffectFromTheForkOn(t *testing.T) {
	for _, c := range []struct {
		was, now, trigger string
		want, tolerance   float64
	}{
		{"0.001/h", "0.1/h", "rate: params.x", 100, 10},
		{"0/h", "0.05/h", "rate: twice()", 100, 10},
		{"1/h", "0/h", "rate: params.x, if: now >= 1 h", 0, 0},
		{"1000 h", "10 h", "every: exponential(params.x)", 100, 10},
		{"100 h", "2 h", "every: params.x", 500, 0},     // at 2, 4, 6, 8 and 10 h
		{"100 h", "30 min", "every: params.x", 2000, 0}, // overdue, so at once
		{"45 min", "5 h", "every: params.x", 300, 0},    // at 0:45, 5:45 and 10:45
		{"45 min", "5 h", "every: params.x, stretch: 4, if: now > 0 s", 300, 0},
		{"45 min", "inf", "every: params.x, stretch: 4, if: now > 0 s", 100, 0},
		{"20 h", "9 h", "at: params.x, every: 1 h, stretch: 4, if: now > 0 s", 200, 0},
		{"1 h", "4 h", "at: 5 h, every: params.x", 200, 0},
		{"20 h", "9 h", "at: params.x, every: 1 h", 200, 0},
		{"2 h", "20 h", "at: params.x", 0, 0},
		{"20 h", "2 h", "when: now > params.x", 100, 0},
		{"0", "1", "when: params.x > 0", 100, 0},
		{"0", "1", "at: 2 h, if: params.x > 0", 100, 0},
		{"20 h", "2 h", "when: now > 1 min, after: params.x", 100, 0},
		{"30 min", "0.5 h", "at: params.x", 100, 0},
	} {
		t.Run(c.trigger, func(t *testing.T) {
			s := newStudy(t, fmt.Sprintf(changeable, c.was, "rules: [{do: count(faults), "+c.trigger+"}]", ""))
			o := replicate.Options{From: s.snapshot(sim.Hour), Regions: 2}
			wantAbout(t, s.with("params.x="+c.now).mean(1+uint64(c.tolerance), o, faults), c.want, c.tolerance)
		})
	}
}

func TestParamsThatAForkCannotApplyAreRefusedByName(t *testing.T) {
	for _, c := range [][2]string{
		{"vars: {v: params.x}"}, {"vars: {v: params.twice}"}, {"vars: {v: 1 + twice()}"},
		{"strength: params.x"}, {"carries: {spare: params.x}"},
		{`rules: [{on: start, do: "count(n, params.x)"}]`},
		{`rules: [{at: 1 min, do: "count(n, params.x)"}]`},
		{`rules: [{at: params.x * 40 min, do: count(n)}]`},
		{`rules: [{at: 90 min / params.x, do: count(n)}]`},
		{`rules: [{every: 1 min, once: params.x == 1, do: count(n)}]`},
		{`rules: [{every: 1 h / (params.x - 1), if: params.x > 1, do: count(n)}]`},
		{`parts: {f: {is: failure, after: 9 h, enabled: params.x == 1}}`},
		{`parts: {r: {is: resource, capacity: params.x}}, rules: [{at: 1 s, do: r.resize(5)}]`},
		{"", "{template: spare, count: params.x}"},
		{"", "{template: spare, at: [params.x * 1 m, 0 m]}"},
		{"vars: {v: 0}", "{template: pump, vars: {v: params.x}}"},
	} {
		t.Run(c[0]+c[1], func(t *testing.T) {
			s := newStudy(t, fmt.Sprintf(changeable, "1", c[0], c[1]))
			from := s.snapshot(sim.Hour)
			check(t, from.Check(s.setup()))
			wantError(t, from.Check(s.with("params.x=2").setup()), "a fork cannot change params.x (in ")
		})
	}
}

func TestAForkComparesFilesAndEditsByTheirValues(t *testing.T) {
	const town = "{model: platforms, params: {demand: 1}, services: {town: {is: roads, file: %s, trips: 60, scale: %s}}}"
	const links = "from,to,length (m)\na,b,2000\nb,c,2000\n"
	from := newStudy(t, fmt.Sprintf(town, "a.csv", "1"), "a.csv", links).snapshot(30 * sim.Minute)
	same := newStudy(t, fmt.Sprintf(town, "b.csv", "params.demand"), "b.csv", links)
	check(t, from.Check(same.setup()))
	wantError(t, from.Check(same.with("params.demand=0.5").setup()), "params.demand (in services.town.scale)")
	edited := newStudy(t, fmt.Sprintf(town, "a.csv", "1"), "a.csv", links+"c,a,2000\n")
	wantError(t, from.Check(edited.setup()), "cannot change services.town.file")
}

func TestOnlyNewPlatformsGetAChangedVariable(t *testing.T) {
	s := newStudy(t, `{model: platforms, end: 10 s, params: {x: 1}, platforms: [{template: source}], templates: {
  source: {rules: [{every: 1 s, do: spawn(pump)}]},
  pump: {vars: {n: params.x}, rules: [{on: start, do: "count(faults, n)"}]}}}`)
	r, err := s.with("params.x=10").fork(s.snapshot(5 * sim.Second))
	check(t, err)
	wantAbout(t, faults(r), 54, 0)
}
