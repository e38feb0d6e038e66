package scenario

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/results/design"
)

// sweepWithData opens a sweep beside a file d.csv.
func sweepWithData(section, data string, set ...string) (*Template, error) {
	files := &bundleSource{tolerant: true, files: map[string][]byte{"d.csv": []byte(data), "a.txt": []byte("a")}}
	return openTemplate(files, "s.yaml", []byte(plainParam+"sweep: {"+section+"}\n"), Options{Models: testModels(), Set: set})
}

func TestDistributionsHaveTheirMoments(t *testing.T) {
	tier.Full(t)
	for vary, want := range map[string][2]float64{
		"x: {distribution: normal, mean: -1 km, sd: 100 m}":            {-1000, 100},
		"x: {distribution: normal, mean: 0 m, sd: 1 m, from: 0 m}":     {0.7979, 0.6028},
		"range: {distribution: normal, mean: 0 m, sd: 1 m}":            {0.7979, 0.6028},
		"radars: {distribution: normal, mean: 20.5, sd: 2}":            {20.5, 2.0207},
		"radars: {distribution: uniform, from: 1, to: 2}":              {1.5, 0.5},
		"share: {distribution: triangular, from: 0, mode: 0.2, to: 1}": {0.4, 0.2160},
		"lookahead: {distribution: exponential, mean: 2 min}":          {2, 2},
		"wait: {distribution: lognormal, median: 2 s, sigma: 0.25}":    {2.0635, 0.5240},
		"wait: {distribution: weibull, scale: 1 h, shape: 2}":          {0.8862, 0.4633},
	} {
		s, err := sweepWithData("design: sobol, points: 1024, vary: {params."+vary+"}", "")
		if err != nil {
			t.Fatal(err)
		}
		var m stats.Moments
		for i := range s.Points {
			if _, err := s.At(i); err != nil {
				t.Fatal(err)
			}
			m.Add(s.Point(i)[0].Number)
		}
		cut := strings.Contains(fmt.Sprint(s.Warnings), "50 % of the distribution is out of range")
		if sd := math.Sqrt(m.Variance()); math.Abs(m.Mean-want[0])+math.Abs(sd-want[1]) > 0.03*want[1] || cut != strings.HasPrefix(vary, "range") {
			t.Errorf("%s: mean %v, sd %v, warnings %q", vary, m.Mean, sd, s.Warnings)
		}
	}
}

func TestTableOfPointsAsPeopleSaveIt(t *testing.T) {
	for data, want := range map[string]string{
		"radars,range\n1,2 km\n1,2 km\n3,50 m":                                  "1|2 km|1|2 km|3|50 m|",
		"\ufeffMy cases\r\nRange (km);Loud;Mode;Case\r\n1,5;WAHR;Flat;x\r\n;;;": `1.5 km|true|flat|d.csv:2:22`,
		"radars,_radars,_shar\n1,2,1":                                           "1|",
		"params.lookahead_min\tend\tshare\n1.5\t2 d\t25%\n":                     "1.5 min|2 d|0.25|",
		"report,pattern,label,speed (kt)\n\"[1, 2]\",a.txt,,450\n":              `[1, 2]|a.txt|""|450 kt|`,
	} {
		s, err := sweepWithData("table: d.csv", data)
		if err != nil {
			t.Errorf("%q: %v", data, err)
			continue
		}
		got := ""
		for i := range s.Points {
			for _, v := range s.Point(i) {
				got += v.Text + "|"
			}
		}
		if where, _, _ := strings.Cut(strings.Join(s.Warnings, ""), ": "); got+where != want {
			t.Errorf("%q: got %s %q, want %s", data, got, s.Warnings, want)
		}
	}
}

func TestBaselineIsFoundByItsValues(t *testing.T) {
	const section = "table: d.csv, vary: {params.range: {from: 1 km, to: 3 km, count: 3}}, baseline: {params.radars: 1, params.range: 2000 m}"
	s, err := sweepWithData(section, "radars,loud\n1,no\n2,no\n", "sweep.baseline.params.radars=2")
	if err != nil || s.Points != 6 || *s.Sweep.Baseline != 4 {
		t.Errorf("%+v, %v", s, err)
	}
}

func TestSchemaHasTheKeysOfDesigns(t *testing.T) {
	const text = "model: tower\nsweep: {table: d.csv, baseline: {params.x: 1 m}, over_time: [a], fit: {minimize: x, rounds: 9}, " +
		"vary: {params.share: {distribution: normal, mean: 0.5, sd: 0.1, from: 0, to: 1}}}"
	if err := compiled(t).Validate(asJSON(t, text)); err != nil {
		t.Error(err)
	}
}

func TestBadDesignsAreExplained(t *testing.T) {
	const (
		draw   = "design: latin, points: 4, vary: {params.share: {distribution: "
		ranged = "vary: {params.share: {from: 0, to: 1}}, "
		listed = "vary: {params.radars: [1, 2], params.loud: [true, false]}, "
		fitted = ranged + "fit: {observed: d.csv, series: [y]}"
	)
	for _, c := range [][3]string{
		{draw + "normal, mean: 1}}", "", "needs sd"},
		{draw + "normal, mean: 1, sd: 0}}", "", "the sd is 0"},
		{draw + "normal, mean: 9, sd: 1}}", "", "almost all"},
		{draw + "normal, mean: 9, sd: 1, to: 1}}", "", "almost none"},
		{draw + "exponential, mean: 1, sd: 1}}", "", "has no sd"},
		{draw + "lognormal, median: 1, sigma: 900}}", "", "too large"},
		{draw + "triangular, from: 0, mode: 2, to: 1}}", "", "the mode is 2"},
		{draw + "normal, mean: 1.1, sd: 20%}}", "", "sd is absolute"},
		{"design: latin, points: 4, vary: {end: {distribution: normal, mean: 1 d, sd: 20%}}", "", "sd is absolute"},
		{"vary: {end: {mean: 10 d, sd: 2 d}}", "", "{distribution: normal"},
		{`vary: {end: "normal(10 d, 2 d)"}`, "", "{distribution: normal"},
		{"vary: {end: [normal(10 d, 2 d)]}", "", "{distribution: normal"},
		{draw + "uniform, from: 0, to: 1}, params.radars: [1, 2]}, baseline: {params.radars: 1}", "", "a single draw"},
		{draw + "uniform, from: 0, to: 1}, params.radars: [1, 2]}, choose: {minimize: x, within: 1}", "", "a single draw"},
		{listed + "design: sobol, points: 4, choose: {minimize: x, within: 1}", "", "remove design and points"},
		{draw + "norml}}", "", `"normal"`},
		{"vary: {params.share: {distribution: exponential, mean: 1}}", "", "a grid cannot draw"},
		{"table: e.csv", "", "no file"},
		{"table: d.csv", "", "empty"},
		{"table: d.csv", "radars\n", "0 rows"},
		{"table: d.csv", "foo\n1\n", "no column is named"},
		{"table: d.csv", "radars,share\n1,\n", "the cell is empty"},
		{"table: d.csv", "radars\n1\n101\n", "d.csv:3"},
		{"table: d.csv", "share,radras\n1,2\n", `did you mean "radars"? rename the column, or begin`},
		{"table: d.csv", "share,params.radras\n1,2\n", `did you mean "radars"?`},
		{"table: d.csv", "share,params.foo\n1,2\n", `"params.foo" is not a parameter`},
		{"table: d.csv", "radars,params.radars\n1,2\n", "both set params.radars"},
		{"table: d.csv", "radars,Radars\n1,2\n", "both set params.radars"},
		{"table: d.csv", "report\n[1\n", "d.csv"},
		{"table: d.csv, design: sobol", "", "cannot be combined"},
		{listed + "table: d.csv", "radars\n1\n", "already varied"},
		{listed + "baseline: 4", "", "0 to 3"},
		{listed + "baseline: {params.radars: 1}", "", "several points"},
		{listed + "baseline: {params.radars: 3}", "", "no point has"},
		{listed + "fit: {minimize: x}", "", "needs a range"},
		{"over_time: [a, a]", "", "twice"},
		{"fit: {minimize: x}", "", "nothing to vary"},
		{ranged + "design: saltelli, points: 1", "", "expected 2 to"},
		{ranged + "fit: {minimize: x, maximize: y}", "", "exactly one"},
		{ranged + "fit: {minimize: x}, common: false", "", "same seeds"},
		{ranged + "fit: {minimize: x}, baseline: 0", "", "no baseline"},
		{fitted, "time,z\n1 s,2\n", `no column "y"`},
		{fitted, "y\n2\n", `no column "time"`},
		{fitted, "time,y\n1 s,\n", "no values"},
	} {
		if _, err := sweepWithData(c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}

func TestAShareMayHaveAPercentageAsItsDeviation(t *testing.T) {
	for _, mean := range []string{"0.5", "50%"} {
		s, err := sweepWithData("design: latin, points: 4, vary: {params.share: {distribution: normal, sd: 5%, mean: "+mean+"}}", "")
		if err != nil {
			t.Fatal(err)
		}
		if high := s.Spans()[0].High; high < 0.557 || high > 0.558 {
			t.Errorf("with the mean %s, the quantile of 7/8 is %v, want 0.5575", mean, high)
		}
	}
}

func TestFewestBlocksKeepCoordinatesApart(t *testing.T) {
	inStep := func(axes, blocks int) bool {
		seen := map[string]bool{}
		for axis := range 2 * axes {
			var halves []bool
			for i := range blocks {
				halves = append(halves, (design.Sobol(1, i, axis) < 0.5) == (design.Sobol(1, 0, axis) < 0.5))
			}
			seen[fmt.Sprint(halves)] = true
		}
		return len(seen) < 2*axes
	}
	for axes := 1; axes <= design.MaxSaltelliAxes; axes++ {
		if n := fewestBlocks(axes); inStep(axes, n) || !inStep(axes, n/2) {
			t.Errorf("%d blocks are not the fewest for %d axes", n, axes)
		}
	}
	s, err := sweepWithData("design: saltelli, points: 8, vary: {params.radars: [1, 2], params.share: [0, 1]}", "")
	if err != nil || !strings.Contains(fmt.Sprint(s.Warnings), "use at least 16") {
		t.Errorf("%v, %+v", err, s)
	}
}

func TestObservationsByDate(t *testing.T) {
	s, err := sweepWithData("vary: {params.share: {from: 0, to: 1}}, fit: {observed: d.csv, series: [y]}",
		"Date,y\n2026-03-02,5\n2026-03-03,\n2026-03-04,7\n", "start=2026-03-01")
	if err != nil {
		t.Fatal(err)
	}
	if o := s.Sweep.Fit.Observed[0]; len(o.Times) != 2 || o.Times[1].Seconds() != 3*86400 || o.Values[1] != 7 || len(s.Warnings) > 0 {
		t.Errorf("%+v, %q", o, s.Warnings)
	}
}
