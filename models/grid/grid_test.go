package grid

import (
	"math"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// exact returns the expected results of grid-rts79's first hours, from its capacity outage table.
func exact(t *testing.T, hours int, set ...string) (lole, eens float64) {
	var p *Params
	spy := sim.Define(Model(), func(b *sim.Builder, given *Params) error { p = given; return setup(b, given) })
	if _, err := scenario.Load("grid-rts79", scenario.Options{Models: []sim.Model{spy}, Set: set}); err != nil {
		t.Fatal(err)
	}
	table := []float64{1} // the probability of each capacity in MW
	for _, u := range p.Units {
		down := float64(u.MTTR) / float64(u.MTTF+u.MTTR)
		for range u.Count {
			next := make([]float64, len(table)+int(u.MW))
			for mw, q := range table {
				next[mw] += q * down
				next[mw+int(u.MW)] += q * (1 - down)
			}
			table = next
		}
	}
	for _, h := range p.Load[:hours] {
		load := fromMW(p.Peak * h.Factor).mw()
		for mw, q := range table[:int(math.Ceil(load))] {
			lole, eens = lole+q, eens+q*(load-float64(mw))
		}
	}
	return lole, eens
}

func TestDataGiveThePublishedIndices(t *testing.T) {
	if lole, eens := exact(t, 8736); math.Abs(lole-9.39418) > 1e-5 || math.Round(eens) != 1176 {
		t.Errorf("LOLE %v h and EENS %v MWh, want 9.39418 and 1176", lole, eens)
	}
}

func TestAgreesWithOutageTable(t *testing.T) {
	tier.Full(t)
	for _, c := range []struct {
		hours, runs int
		set         []string
	}{
		{8736, 150, nil},
		// Frequent shortages make a sharper test.
		{8736, 60, []string{"params.peak=3400 MW"}},
		{12, 400, []string{"params.peak=4200 MW", "end=12 h"}}, // depends on the initial state
	} {
		v := modeltest.Open(t, Model(), "grid-rts79", c.set...)
		var lole, eens stats.Moments
		for seed := range c.runs {
			r, _ := modeltest.Run(t, v, seed, 1)
			lole.Add(r["lole"].(float64))
			eens.Add(r["eens"].(float64))
		}
		hours, energy := exact(t, c.hours, c.set...)
		if math.Abs(lole.Mean-hours) > 4*lole.StdErr() || math.Abs(eens.Mean-energy) > 4*eens.StdErr() {
			t.Errorf("%q: LOLE %v and EENS %v, want %v and %v", c.set, lole.Mean, eens.Mean, hours, energy)
		}
	}
}

func TestFaults(t *testing.T) {
	type want = map[string]any
	faults := func(rows ...string) string {
		return modeltest.Table(t, "faults", "at_ms,kind,name,duration_ms\n"+strings.Join(rows, "\n"))
	}
	for _, c := range []struct {
		name, set string
		want      want
	}{
		{"as shipped", "seed=1", want{"line_fault_ms": 5000.0, "breaker_opened_ms": 5080.0, "islanded_ms": 5200.0,
			"load_shed_ms": 5230.0, "max_unserved_mw": 150.0, "agent_lost_ms": 8010.0, "agents_lost": int64(1)}},
		{"faster breaker", "params.breaker_delay=50 ms", want{"breaker_opened_ms": 5050.0, "islanded_ms": 5170.0, "load_shed_ms": 5200.0}},
		{"capacity equals load", modeltest.Table(t, "buses", "name,share\ndam,0\nnorth,2\ncity,1\nharbour,1\nworks,1"),
			want{"islanded_ms": 5200.0, "load_shed_ms": nil, "lole": 0.0}},
		{"ring cut once", faults("1000,line,works-city,0"), want{"breaker_opened_ms": 1080.0, "islanded_ms": nil, "lole": 0.0}},
		{"ring cut twice", faults("1000,line,works-city,0", "2000,line,harbour-works,0"), want{"islanded_ms": 2200.0, "max_unserved_mw": 120.0}},
		{"brief fault", faults("1000,line,north-city,79"), want{"breaker_opened_ms": nil}},
		{"overlapping faults", faults("1000,line,north-city,2000", "2000,line,north-city,3080"), want{"lolf": int64(1), "lole": 4.0 / 3600}},
		{"two heartbeats missing twice", faults("500,agent,dam,2000", "3500,agent,dam,2000"), want{"agent_lost_ms": nil}},
		{"agent comes back", faults("500,agent,dam,3000"), want{"agent_lost_ms": 3010.0, "agents_lost": int64(0)}},
		{"slow heartbeats", "params.latency=1500 ms", want{"agent_lost_ms": 9500.0, "agents_lost": int64(1)}},
	} {
		v := modeltest.Open(t, Model(), "grid-fault", c.set)
		for _, regions := range []int{1, 3, 16} {
			got, _ := modeltest.Run(t, v, 1, regions)
			for name, want := range c.want {
				if value, ok := got[name]; !ok || value != want {
					t.Errorf("%s, %d regions: %s is %v, want %v", c.name, regions, name, value, want)
				}
			}
		}
	}
}

func TestNamesStayText(t *testing.T) {
	_, f := modeltest.Run(t, modeltest.Open(t, Model(), "grid-fault",
		modeltest.Table(t, "lines", "name,from,to\n<b>,dam,city"), modeltest.Table(t, "faults", "at,kind,name\n1 s,line,<b>")), 1, 1)
	pictures, err := f.Program.Pictures(f)
	if err != nil || len(pictures) != 1 || !strings.Contains(string(pictures[0].SVG), "&lt;b&gt;") {
		t.Errorf("%s, %v", pictures, err)
	}
}

func TestBadTables(t *testing.T) {
	for _, c := range []struct{ param, csv, want string }{
		{"units", "bus,mw,mttf_h,mttr_h\ndam,1,0,0\nmoon,1,0,0", `units.csv:3.*unknown bus "moon"`},
		{"units", "bus,mw,mttf_h,mttr_h\ndam,1,9,0", "units.csv:2.*mttr is 0"},
		{"units", "bus,mw,count,mttf_h,mttr_h\ndam,1,600000,0,0\ndam,1,600000,0,0", "units.csv:3.*lower the counts"},
		{"buses", "name,share\ndam,0", "no bus has any load"},
		{"lines", "name,from,to\na,dam,moon", `lines.csv:2.*unknown bus "moon"`},
		{"lines", "name,from,to\na,dam,dam", "lines.csv:2.*both ends"},
		{"faults", "at,kind,name\n1 s,line,dam", `faults.csv:2.*unknown line "dam"`},
		{"faults", "at,kind,name\n1 s,agent,moon", `faults.csv:2.*unknown agent "moon"`},
		{"load", "factor\n1\n86", "load.csv:3"},
	} {
		_, err := scenario.Load("grid-fault", scenario.Options{Models: []sim.Model{Model()}, Set: []string{modeltest.Table(t, c.param, c.csv)}})
		if err == nil || !regexp.MustCompile(c.want).MatchString(err.Error()) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func BenchmarkYear(b *testing.B) {
	v := modeltest.Open(b, Model(), "grid-rts79")
	for seed := 0; b.Loop(); seed++ {
		modeltest.Run(b, v, seed, 1)
	}
}

// A fork is refused if its series differ from those of the checkpoint.
func TestSeriesDoNotDependOnThePeak(t *testing.T) {
	_, low := modeltest.Run(t, modeltest.Open(t, Model(), "grid-fault", "params.peak=1 MW"), 1, 1)
	_, high := modeltest.Run(t, modeltest.Open(t, Model(), "grid-fault"), 1, 1)
	for i, s := range low.Program.Series {
		if s.Start != high.Program.Series[i].Start {
			t.Errorf("the start of %s depends on the peak", s.Name)
		}
	}
}
