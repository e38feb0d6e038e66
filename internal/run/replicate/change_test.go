package replicate_test

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// pumpParams has a parameter for each place at which a model can read one.
type pumpParams struct {
	Count, State, Position, Level, Payload, Due     int `default:"1"`
	Started, Published, Observed, Scheduled, Timers int `default:"1"`
	Past, Handled                                   int `default:"1"`

	Rate   int                `default:"1" fork:"yes"`
	Fixed  int                `default:"1" fork:"no"`
	Warmup sim.Duration       `default:"1 s" time:"point"`
	Stock  sim.Rows[clockRow] `table:"yes" default:"" fork:"no"`
	Pipes  struct {
		Flows [][]int `default:"[[1, 2]]"`
		Open  bool    `default:"true" fork:"yes"`
	} `fork:"no"`
}

func pumpsModel() sim.Model { return sim.Define(sim.Model{Name: "pumps", Version: 1}, setUpPumps) }

func setUpPumps(b *sim.Builder, p *pumpParams) error {
	b.SetEnd(sim.Time(2 * sim.Minute))
	b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 9, Y: 9}}})
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	pumps := sim.DefineKind[int](b, "pump", "")
	stones := sim.DefineKind[int](b, "stone", "")
	fail := sim.DefineEvent[sim.None](b, "fail", sim.Planned)
	note := sim.DefineEvent[int](b, "note", sim.Planned)
	faults := sim.DefineCounter(b, "faults", "", "")
	level := sim.DefineGauge(b, "level", "", "", float64(p.Level))
	id := sim.Add(pumps, sim.Vec{}, p.State)
	for range p.Count {
		sim.Add(stones, sim.Vec{X: float64(p.Position)}, 0)
	}
	note.Init(b, id, 0, p.Payload)
	note.Init(b, id, sim.Time(p.Due)*sim.Time(40*sim.Second), 0)
	wait := func(c *sim.Context) { fail.Schedule(c, sim.Hour/sim.Duration(p.Rate), sim.None{}) }
	sim.OnStart(pumps, func(c *sim.Context, s *int) {
		*s += p.Started
		c.Publish(sim.At(sim.Vec{X: float64(p.Published)}))
		level.Add(c, float64(p.Observed))
		note.Schedule(c, sim.Hour.Mul(int64(p.Scheduled)), 0)
		for range p.Timers {
			note.Schedule(c, sim.Second.Mul(int64(p.Past)), 0)
		}
		wait(c)
	})
	sim.OnFork(pumps, func(c *sim.Context, _ *int) {
		fail.Withdraw(c)
		wait(c)
	})
	sim.Handle(pumps, note, func(*sim.Context, *int, int) {})
	sim.Handle(pumps, fail, func(c *sim.Context, _ *int, _ sim.None) {
		faults.Add(c, int64(p.Handled))
		wait(c)
	})
	return nil
}

func TestAForkNamesTheParamsOfAGoModelThatShapeItsBeginning(t *testing.T) {
	s := newStudy(t, "{model: pumps, params: {stock: a.csv}}", "a.csv", "step\n1\n", "b.csv", "step\n2\n")
	from := s.snapshot(sim.Minute)
	s = s.with("params.rate=3600", "params.handled=2", "params.pipes.open=false")
	for _, set := range []string{
		"count=2", "state=2", "position=2", "level=2", "payload=2", "due=2", "started=2", "published=2",
		"observed=2", "scheduled=2", "timers=2", "fixed=2", "warmup=90 s", "stock=b.csv",
		"pipes.flows=[[1, 3]]",
	} {
		name, _, _ := strings.Cut(set, "=")
		wantError(t, from.Check(s.with("params."+set).setup()), "a fork cannot change params."+name+":")
	}
	wantError(t, from.Check(s.setup()), "change of params.handled applies only")
	s = s.with("params.handled=1")
	wantError(t, from.Check(s.with("params.past=2").setup()), "changes params.past:")
	r, err := s.fork(from)
	if err != nil || faults(r) != 59 || len(r.Warnings) > 0 {
		t.Errorf("got %g faults, %v and %q, want 59 from a declared change", faults(r), err, r.Warnings)
	}
	s = s.with("params.handled=2")
	s.options.Rules = ruleset.Spared
	r, err = s.fork(from)
	if err != nil || faults(r) != 2*59 || !strings.Contains(fmt.Sprint(r.Warnings), "params.handled") {
		t.Errorf("got %g faults, %v and %q, want 118 and a warning in stored work", faults(r), err, r.Warnings)
	}
}

// Each number among the params of a built-in model is changed in turn.
func TestParamsOfBuiltInModelsTakeEffectOrAreRefused(t *testing.T) {
	tier.Full(t)
	for name, sets := range map[string]string{
		"airspace-us":      "end=20 min;traffic=0.2;start=empty",
		"vicsek":           "end=6 s;birds=500",
		"boids":            "end=6 s;birds=100",
		"crowd":            "end=10 s;people=200;group_radius=5 m;surveyed=50",
		"epidemic-world":   "end=4 d;infected=30;exact=100;travel=0.2;decay=1",
		"grid-fault":       "",
		"grid-rbts2":       "end=340 d;faults_per_km_year=10;transformer_faults_per_year=1;transient=0.3;plan=recloser",
		"ising":            "end=3 s;side=12;warmup=1 s;work=1",
		"life-r-pentomino": "generations=20;report=[20];width=40;height=40;column=9;row=9",
		"phold":            "end=4 s;entities=600;destinations=spatial",
		"queue-mm1":        "end=10 min;warmup=1 min;urgent=0.3;patience=5 s;capacity=3",
		"schelling":        "end=4 s;side=20;people=100",
		"traffic-town":     "end=40 s;warmup=1 s;patience=2 s;destinations=5",
		"wildfire":         "end=20 min;side=40;wind=2 m/s;spread=0.5;density=0.9",
		"wolf-sheep":       "end=4 s;side=20;sheep=100;wolves=50",
	} {
		t.Run(name, func(t *testing.T) {
			if name == "airspace-us" {
				tier.Slow(t)
			}
			s := study{t, "../../../scenarios/" + name + ".yaml", scenario.Options{Models: allModels()}, 1}
			for set := range strings.SplitSeq(sets, ";") {
				if set != "" {
					s = s.with(strings.Replace("params."+set, "params.end=", "end=", 1))
				}
			}
			changeEachNumber(t, s)
		})
	}
}

func TestAForkOfADistributionNetworkIsRefusedDuringARepair(t *testing.T) {
	s := study{t, "../../../scenarios/grid-rbts2.yaml", scenario.Options{Models: allModels()}, 1}
	s = s.with("end=365 d", "params.faults_per_km_year=10", "params.transformer_faults_per_year=1",
		"params.transient=0.3", "params.plan=recloser")
	_, err := s.fork(s.snapshot(90 * sim.Day))
	wantError(t, err, "line S27 is under repair")
}

func changeEachNumber(t *testing.T, s study) {
	loaded, err := scenario.Load(s.path, s.options)
	check(t, err)
	from := s.snapshot(sim.Duration(loaded.Program.End) / 4)
	describe := func(s study, from *replicate.Snapshot) string {
		r, err := s.fork(from)
		return fmt.Sprint(r.Digest, string(r.Results), r.Series, err)
	}
	whole, forked := describe(s, nil), describe(s, from)
	for _, param := range loaded.Parameters()[2:] {
		number, unit, _ := strings.Cut(strings.Trim(param.Value, `"`), " ")
		x, err := strconv.ParseFloat(number, 64)
		if err != nil {
			continue
		}
		changed := s.with(fmt.Sprintf("%s=%g %s", param.Path, 2*x, unit))
		if _, err := scenario.Load(s.path, changed.options); err != nil {
			continue
		}
		switch _, err := changed.fork(from); {
		case err != nil:
			wantError(t, err, " "+param.Path)
			if !usage.Is(err) {
				t.Errorf("%s: got %v, want a refusal", param.Path, err)
			}
		case describe(changed, from) == forked && describe(changed, nil) != whole:
			t.Errorf("%s changes a whole run, and a fork ignores it", param.Path)
		}
	}
}

// In each scenario a wait with a mean of 1 d is under way, and its end shows in a series.
func TestBuiltInModelsDrawWaitsAnew(t *testing.T) {
	tier.Full(t)
	const closed = "queue, params: {traffic: 0, warmup: 0 s, "
	for _, c := range []struct {
		model, series string
		before        float64
	}{
		{"queue, params: {arrival_rate: 1 1/d, service_time: 9 d}", "in_system", 0},
		{closed + "customers: 1, service: 1 d}", "in_system", 1},
		{closed + "customers: 1, service_time: exponential(1 d)}", "in_system", 1},
		{closed + "customers: 2, service_time: 9 d, patience: 1 d}", "in_system", 2},
		{"epidemic, params: {beta: 0, gamma: 1}", "infectious", 1},
		{"grid, params: {peak: 1 MW, units: units.csv}", "capacity", 5},
	} {
		t.Run(c.model, func(t *testing.T) {
			s := newStudy(t, "{end: 1 d, model: "+c.model+"}", "units.csv", "mw,mttf,mttr\n5 MW,1 d,1 min\n")
			ended := func(r replicate.Result) float64 {
				if math.Abs(r.Series[c.series].Mean-c.before) < 1e-9 {
					return 0
				}
				return 1
			}
			wantAbout(t, s.mean(100, replicate.Options{From: s.snapshot(sim.Second)}, ended), 1-math.Exp(-1), 0.16)
		})
	}
}

func TestServersThatAForkAddsBeginAtOnce(t *testing.T) {
	s := newStudy(t, "{model: queue, end: 1 h, params: {traffic: 0, customers: 5, service_time: 1 d}}")
	r, err := s.with("params.servers=3").fork(s.snapshot(30 * sim.Minute))
	check(t, err)
	wantAbout(t, r.Series["station_busy"].Mean, 2, 1e-9)
}

func TestAForkChangesOnlyTheDeclaredColumnsOfATable(t *testing.T) {
	grid := func(unit string) study {
		return newStudy(t, "{model: grid, end: 9 d, params: {peak: 1 MW, units: u.csv}}", "u.csv", "mw,mttf,mttr\n"+unit)
	}
	from := grid("5 MW,0 s,1 h").snapshot(sim.Second)
	wantError(t, from.Check(grid("6 MW,1 h,1 h").setup()), "cannot change params.units")
	r, err := grid("5 MW,1 h,1 h").fork(from)
	check(t, err)
	wantAbout(t, r.Series["capacity"].Mean, 2.5, 0.6)
}

func TestAForkOfAModelWithoutForkHandlersIsRefused(t *testing.T) {
	// The handler of a resource draws nothing, and so must not pass for one of the model.
	for _, quirk := range []string{"unforkable", "resource"} {
		s := newStudy(t, "{model: clocks, params: {quirk: "+quirk+"}}")
		wantError(t, s.snapshot(sim.Second).Check(s.setup()), "has no handler of sim.OnFork")
	}
}
