package grid

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// study is a scenario of a distribution network whose tables can be read after a run.
type study struct {
	*scenario.Variant
	*distribution
}

func openStudy(t testing.TB, name string, set ...string) *study {
	t.Helper()
	s := &study{}
	spy := sim.Define(Model(), func(b *sim.Builder, p *Params) error {
		s.distribution = &distribution{}
		return s.setUp(b, p)
	})
	s.Variant = modeltest.Open(t, spy, name, set...)
	return s
}

func emptyScenario(t testing.TB) string {
	path := filepath.Join(t.TempDir(), "grid.yaml")
	if err := os.WriteFile(path, []byte("model: grid"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// result returns the number at a path such as "load_points.LP1.saidi".
func result(results any, path string) float64 {
	for key := range strings.SplitSeq(path, ".") {
		results = results.(map[string]any)[key]
	}
	return results.(float64)
}

type values = map[string]float64

// wantMeans allows four standard errors, and 0.5 % for the overlaps that an enumeration ignores.
func wantMeans(t *testing.T, v *scenario.Variant, runs int, want values) {
	t.Helper()
	var all []map[string]any
	for seed := range runs {
		results, _ := modeltest.Run(t, v, seed, 1)
		all = append(all, results)
	}
	for path, value := range want {
		var got stats.Moments
		for _, results := range all {
			got.Add(result(results, path))
		}
		if !(math.Abs(got.Mean-value) <= 4*got.StdErr()+0.005*value) {
			t.Errorf("%s is %.5g +- %.2g, want %g", path, got.Mean, got.StdErr(), value)
		}
	}
}

func wantResults(t *testing.T, results map[string]any, want values) {
	t.Helper()
	for path, value := range want {
		if got := result(results, path); !(math.Abs(got-value) <= 1e-4*value) {
			t.Errorf("%s is %.6g, want %.6g", path, got, value)
		}
	}
}

func TestBus2HasThePublishedIndices(t *testing.T) {
	for set, want := range map[string]values{
		"without=[]":                      {"saifi": 0.24821, "saidi": 3.6126, "eens": 37.746, "maifi": 0},
		"without=[switches, fuses, ties]": {"saifi": 0.60235, "saidi": 22.4964, "eens": 231.263},
		"without=[switches, ties]":        {"saifi": 0.24821, "saidi": 4.1630, "eens": 43.824},
		"without=[fuses]":                 {"saifi": 0.60235, "saidi": 6.7498, "eens": 67.286},
		"without=[fuses, ties]":           {"saifi": 0.60235, "saidi": 9.9341, "eens": 149.188},
		"transformer_repair_time=10 h": {"saifi": 0.24821, "saidi": 0.7656, "eens": 8.844,
			"load_points.LP1.saifi": 0.23925, "load_points.LP1.saidi": 0.72525,
			"load_points.LP7.saifi": 0.25225, "load_points.LP7.saidi": 0.75125},
	} {
		t.Run(set, func(t *testing.T) {
			if set != "without=[]" {
				tier.Full(t)
			}
			v := modeltest.Open(t, Model(), "grid-rbts2", "params."+set, "params.load_points=[all]")
			wantMeans(t, v, tier.Pick(20, 60), want)
		})
	}
}

// The feeder is that of chapter 7 of Billinton and Allan, "Reliability evaluation of power systems".
func TestDevicesFailAsInTheTextbook(t *testing.T) {
	tier.Full(t)
	const buses = "name,customers\nS,0\nN,0\n1,0\n2,0\n3,0\n4,0\nA,1000\nB,800\nC,700\nD,500"
	const lines = `name,from,to,faults_per_year,repair_time_h,device,device_failure
1,S,1,0.2,4,breaker,
2,1,2,0.1,4,switch,
3,2,3,0.3,4,switch,
4,3,4,0.2,4,switch,
a,1,A,0.2,2,fuse,%[1]g
b,2,B,0.6,2,fuse,%[1]g
c,3,C,0.4,2,fuse,%[1]g
d,4,D,0.2,2,fuse,%[1]g
t,4,N,,,tie,%[2]g`
	for _, c := range []struct {
		fuse, tie float64
		want      values
	}{
		{0.1, 1, values{"saifi": 1.258, "saidi": 2.629, "load_points.A.saifi": 1.12}},
		{0, 0.4, values{"saifi": 1.153, "saidi": 2.108, "load_points.D.saidi": 2.34}},
	} {
		v := modeltest.Open(t, Model(), emptyScenario(t), "params.sources=[S, N]",
			"params.switching_time=30 min", "params.load_points=[A, D]", modeltest.Table(t, "buses", buses),
			modeltest.Table(t, "lines", fmt.Sprintf(lines, c.fuse, c.tie)))
		wantMeans(t, v, 40, c.want)
	}
}

func faultTable(t testing.TB, rows string) string {
	return modeltest.Table(t, "faults", "at,kind,name,duration\n"+rows)
}

// givenFaults runs a day of Bus 2 without random faults. It returns the results and the incidents.
func givenFaults(t *testing.T, faults string, set ...string) (map[string]any, string) {
	s := openStudy(t, "grid-rbts2", append([]string{"end=1 d", "params.faults_per_km_year=0",
		"params.transformer_faults_per_year=0", "params.load_points=[all]", faultTable(t, faults)},
		set...)...)
	results, final := modeltest.Run(t, s.Variant, 1, 2)
	var incidents string
	for _, r := range s.log.Rows(final) {
		incidents += fmt.Sprintf("\n%.2f %s", r.Time.Seconds(), s.describe(r.Row))
	}
	return results, incidents
}

func TestIncidentsShowTheChain(t *testing.T) {
	const want = `
0.00 line fault: line "S7"
0.08 recloser opened: line "S7"
0.08 supply lost: 21 customers
0.58 recloser closed: line "S7"
0.58 locked out: line "S7"
3600.08 switch opened: line "S10"
3600.08 tie closed: line "T1"
3600.08 supply restored: 10 customers
7200.08 repaired: line "S7"
7200.08 recloser closed: line "S7"
7200.08 switch closed: line "S10"
7200.08 tie opened: line "T1"
7200.08 supply restored: 11 customers`
	results, got := givenFaults(t, "0 s,line,S7,2 h", "params.plan=recloser")
	if got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
	wantResults(t, results, values{"saifi": 21.0 / 1908, "saidi": 32.0 / 1908, "caidi": 32.0 / 21,
		"maifi": 21.0 / 1908, "maifi_e": 0})
}

func TestGivenFaults(t *testing.T) {
	const recloser = "params.plan=recloser"
	for _, c := range []struct {
		name, faults, set string
		want              values
	}{
		{"a recloser clears a transient fault", "1 h,transient,S10,", recloser,
			values{"LP7.maifi": 1, "LP7.saifi": 0, "LP7.saidi": 0, "LP1.maifi": 0}},
		{"a fuse does not", "1 h,transient,S11,", recloser, values{"LP7.saidi": 1, "LP6.maifi": 0}},
		{"nor does a breaker", "1 h,transient,S1,", recloser, values{"LP1.saidi": 1, "LP1.maifi": 0}},
		{"five minutes are momentary", "1 h,line,S4,2 h", "params.switching_time=5 min",
			values{"LP1.maifi": 1, "LP1.saidi": 0, "LP7.maifi": 1, "LP3.saidi": 2}},
		{"more is sustained", "1 h,line,S4,2 h", "params.switching_time=5m1ns",
			values{"LP1.maifi": 0, "LP1.saifi": 1}},
		{"overlapping faults interrupt once", "1 h,line,S2,2 h\n2 h,line,S1,3 h", "seed=1",
			values{"LP1.saifi": 1, "LP1.saidi": 4}},
		{"a fault behind a tie trips the other feeder", "0 h,line,S1,9 h\n2 h,line,S4,3 h", "seed=1",
			values{"LP8.saidi": 1, "LP7.saifi": 2, "LP7.saidi": 2, "LP3.saidi": 4}},
		{"a broken tie waits for its repair", "0 h,line,T1,4 h\n1 h,line,S1,9 h", "seed=1",
			values{"LP7.saidi": 3, "LP8.saifi": 0}},
		{"a closed tie fails", "0 h,line,S1,9 h\n2 h,line,T1,3 h", "seed=1",
			values{"LP7.saidi": 4, "LP8.saidi": 1}},
		{"a fault for ever", "4 h,line,S2,", "seed=1", values{"LP1.saifi": 1, "LP1.saidi": 20}},
		{"a warm-up", "0 h,line,S2,5 h\n0 h,line,S3,1 h", "warm_up=2 h",
			values{"LP1.saifi": 0, "LP1.saidi": 3, "LP1.eens": 3 * 0.535, "LP2.saidi": 0}},
		{"a new tie", "0 h,line,S2,9 h", "params.plan=tie", values{"LP1.saidi": 1}},
		{"removed ties", "0 h,line,S1,9 h", "params.plan=no_ties", values{"LP7.saidi": 9}},
	} {
		t.Run(c.name, func(t *testing.T) {
			results, _ := givenFaults(t, c.faults, c.set)
			wantResults(t, results["load_points"].(map[string]any), c.want)
		})
	}
}

func TestEnergyIsThatOfThePositiveNetLoad(t *testing.T) {
	results, _ := givenFaults(t, "0 h,line,S13,4 h",
		modeltest.Table(t, "load", "factor\n1\n0.5\n0.8\n-0.2"),
		modeltest.Table(t, "profiles", "name,factor\nsun,0\nsun,1\nsun,0.25\nsun,0"),
		modeltest.Table(t, "units", "bus,mw,mttf,mttr,profile\nLP8,2,0,0,sun"))
	wantResults(t, results, values{"eens": 1 + 0.3, "load_points.LP8.saidi": 4})
}

func TestARunBeginsWithRepairsUnderWay(t *testing.T) {
	buses, lines := "name,customers\nS,0\n", "name,from,to,faults_per_year,device\n"
	for i := range 200 {
		buses += fmt.Sprintf("b%d,1\n", i)
		lines += fmt.Sprintf("l%d,S,b%[1]d,3.65,fuse\n", i)
	}
	for _, shape := range []string{"shifted", "exponential", "lognormal", "fixed"} {
		v := modeltest.Open(t, Model(), emptyScenario(t), "end=10 d", "params.sources=[S]",
			"params.repair_time=25 d", "params.repair_distribution="+shape,
			modeltest.Table(t, "buses", buses), modeltest.Table(t, "lines", lines))
		// A line works for 100 days on average, and so is down for a fifth of the time.
		wantMeans(t, v, 20, values{"saidi": 0.2 * 240, "saifi": 0.8 * 0.1})
	}
}

func TestVariantsMeetTheSameFaults(t *testing.T) {
	faults := func(set string) (list []string) {
		s := openStudy(t, "grid-rbts2", "end=7300 d", set)
		_, final := modeltest.Run(t, s.Variant, 1, 1)
		for _, r := range s.log.Rows(final) {
			if r.Entity != operatorID || r.Row.What == lineRepaired {
				list = append(list, fmt.Sprint(r.Time, s.describe(r.Row)))
			}
		}
		return list
	}
	table, err := os.ReadFile("../../scenarios/data/rbts2/lines.csv")
	if err != nil {
		t.Fatal(err)
	}
	rows := strings.Fields(string(table))
	slices.Reverse(rows[1:])
	want := faults("params.plan=none")
	for _, set := range []string{"params.plan=tie", "params.plan=recloser", "params.without=[fuses]",
		modeltest.Table(t, "lines", strings.Join(rows, "\n"))} {
		if got := faults(set); len(got) < 20 || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", set, got, want)
		}
	}
}

func TestFilesHaveEachYearAndLoadPointAndNamesStayText(t *testing.T) {
	s := openStudy(t, emptyScenario(t), "end=730 d", "params.sources=[S]",
		modeltest.Table(t, "buses", "name,customers,load_kW\nS,0,0\n=<b>,4,500"),
		modeltest.Table(t, "lines", "name,from,to,device\n<b>,S,=<b>,fuse"),
		faultTable(t, "364 d,line,<b>,2 d"))
	_, final := modeltest.Run(t, s.Variant, 1, 1)
	var got strings.Builder
	for _, file := range final.Program.OutputFiles() {
		if err := file.Write(final, &got); err != nil {
			t.Fatal(err)
		}
	}
	const want = `bus,customers,saifi,saidi_h,caidi_h,maifi,eens_MWh,maifi_e
'=<b>,4,0.5,24,48,0,12,0
year,saifi,saidi_h,caidi_h,maifi,eens_MWh,maifi_e
1,1,48,48,0,24,0
2,0,0,,0,0,0
`
	if got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
	pictures, err := final.Program.Pictures(final)
	if err != nil || len(pictures) != 3 || strings.Contains(fmt.Sprintf("%s", pictures), "<b>") {
		t.Errorf("%s, %v", pictures, err)
	}
}

// wantMessage looks for a pattern in the error or the warnings of a scenario.
func wantMessage(t *testing.T, want, name string, set ...string) {
	t.Helper()
	s, err := scenario.Load(name, scenario.Options{Models: []sim.Model{Model()}, Set: set})
	got := fmt.Sprint("refused: ", err)
	if err == nil {
		got = strings.Join(slices.Concat(s.Warnings, s.Program.Warnings), "\n")
	}
	if !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("%q: got %s, want %s", set, got, want)
	}
}

func TestFlawsOfADistributionNetworkAreNamed(t *testing.T) {
	plan := func(row string) string {
		return modeltest.Table(t, "plans", "plan,line,device,from,to\ntie,"+row)
	}
	for want, set := range map[string]string{
		`lines.csv:38.*loop: "S1", "S4", "S7", "S10", "T1", "S14", "S12"`: plan("T1,switch,,"),

		`two sources: "S4", "S1"`:             "params.sources=[B2, B4]",
		`buses.csv:.*joins "LP7" to a source`: plan("S11,tie,,"),
		`unknown bus "B22"`:                   "params.sources=[B22]",
		`did you mean "recloser"`:             "params.plan=reclozer",
		`plans.csv:2.*unknown line "S99"`:     plan("S99,fuse,,"),
		`plans.csv:2.*unknown bus "X"`:        plan("T9,tie,B3,X"),
		`plans.csv:2.*cannot be removed`:      plan("S4,removed,,"),
		`a breaker is assumed on "S1"`:        plan("S1,none,,"),
		`lines.csv:2.*no repair time`:         "params.repair_time=0 s",
		`the lengths are not used`:            "params.faults_per_km_year=0",
		`neither customers nor load`:          "params.load_points=[B3]",
		`not one of the allowed values`:       "params.without=[fuse]",
		`totals of the run`:                   "end=30 d",
		`params.units: missing`:               "params.sources=[]",
	} {
		wantMessage(t, want, "grid-rbts2", "params.plan=tie", set)
	}
}

// chainOfFeeders returns a network with feeders of 100 buses. All hang on one busbar behind one
// breaker, and a tie joins each to the next.
func chainOfFeeders(t testing.TB, feeders int) []string {
	buses := []byte("name,customers,load_kW\nB2,0,0\nbar,0,0\n")
	lines := []byte("name,from,to,length_km,transformer,device\nin,B2,bar,0,,breaker\n")
	for f := range feeders {
		from, device := "bar", "breaker"
		for i := range 50 {
			bus := fmt.Sprint("b", f, "_", i)
			buses = fmt.Appendf(buses, "%s,0,0\nl%[1]s,10,20\n", bus)
			lines = fmt.Appendf(lines, "%s,%s,%[1]s,0.5,,%[3]s\n", bus, from, device)
			lines = fmt.Appendf(lines, "l%s,%[1]s,l%[1]s,0.5,yes,fuse\n", bus)
			from, device = bus, "switch"
		}
		lines = fmt.Appendf(lines, "t%d,%s,b%d_49,,,tie\n", f, from, (f+1)%feeders)
	}
	return []string{modeltest.Table(t, "buses", string(buses)), modeltest.Table(t, "lines", string(lines))}
}

func BenchmarkFault(b *testing.B) {
	for _, feeders := range []int{10, 1000} {
		b.Run(fmt.Sprint(100*feeders, "-buses"), func(b *testing.B) {
			years := 2000 / feeders
			s := openStudy(b, "grid-rbts2", append(chainOfFeeders(b, feeders), fmt.Sprint("end=", 365*years, " d"))...)
			for seed := 0; b.Loop(); seed++ {
				elapsed, _ := modeltest.Elapsed(b, s.Variant, seed, 1, 1)
				b.ReportMetric(1e6*elapsed.Seconds()/s.faultsPerYear()/float64(years), "us/fault")
			}
		})
	}
}

func TestLengthsThatCanOnlyBeMetresAreRefused(t *testing.T) {
	const lines = "name,from,to,device,%s\nl,a,b,breaker,%s\nm,b,c,,%s\nn,c,d,,%s"
	for _, c := range [][]any{
		{`^refused: .*most lines are over 100 km`, "length (km)", "750", "600", "800"},
		{`^$`, "length (m)", "750", "600", "800"},
		{`^$`, "length (km),faults_per_year", "750,1", "600,1", "800,1"},
		{`the line is over 100 km.*assumed-unit`, "length (km)", "120", "6", "8"},
	} {
		set := []string{"params.sources=[a]", "params.repair_time=4 h",
			modeltest.Table(t, "buses", "name,customers,load (MW)\na,0,0\nb,1,1\nc,1,1\nd,1,1"),
			modeltest.Table(t, "lines", fmt.Sprintf(lines, c[1:]...))}
		if c[1] != "length (km),faults_per_year" {
			set = append(set, "params.faults_per_km_year=0.05")
		}
		wantMessage(t, c[0].(string), emptyScenario(t), set...)
	}
}

func TestALoadOfOverAYearNeedsAnEnd(t *testing.T) {
	expect := func(want string, rows int, set ...string) {
		wantMessage(t, want, emptyScenario(t), append(set, "params.peak=5 MW",
			modeltest.Table(t, "units", "mw,mttf_h,mttr_h\n10,1000,50"),
			modeltest.Table(t, "load", "factor"+strings.Repeat("\n0.5", rows)))...)
	}
	expect(`^params.load has 8784 rows.*the last 48 are not used`, 8784)
	expect(`^refused: .*"end: 17520 h", or "end: 8736 h"`, 17520)
	expect(`^$`, 17520, "end=8736 h")
}

func TestSlipsInTheTableOfLinesAreNamed(t *testing.T) {
	for want, lines := range map[string]string{
		`loop.*"protection" is not used`: "protection\nl,a,b,1,breaker\nm,a,b,1,tie",
		`applies to no device`:           "device,switching_time\nl,a,b,1,breaker,2 h",
	} {
		wantMessage(t, want, emptyScenario(t), "params.sources=[a]", "params.switching_time=10 min",
			modeltest.Table(t, "buses", "name,customers\na,0\nb,1"),
			modeltest.Table(t, "lines", "name,from,to,length_km,"+lines))
	}
}
