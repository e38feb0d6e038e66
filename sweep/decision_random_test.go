package sweep

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// pointsUpTo returns the keys of a sweep that has n points.
func pointsUpTo(n int) string {
	return fmt.Sprintf("vary: {params.mean: {from: 1, to: %d, step: 1}}", n)
}

func TestMarksAgreeWithVerdicts(t *testing.T) {
	random, dir := rand.New(rand.NewPCG(1, 1)), t.TempDir()
	marked := 0
	for _, points := range []int{2, 3, 5} {
		for _, common := range []bool{true, false} {
			s := diceSweep(t, fmt.Sprint("baseline: 0, ", pointsUpTo(points), ", common: ", common))
			for range tier.Pick(60, 200) {
				var means, spreads []float64
				for range points {
					means = append(means, 2*random.Float64())
					spreads = append(spreads, 2*random.Float64()*random.Float64())
				}
				outputs, result := compared(t, s, dir, slices.Repeat([]int32{8}, points), func(r Row) Row {
					r.Outputs = map[string]any{"x": means[r.Point] + spreads[r.Point]*random.NormFloat64()}
					return r
				})
				lowest := result.Comparison.Best["x"].Lowest
				for point := 1; point < points; point++ {
					verdict := outputs[point].Difference.verdict()
					isBest := slices.Equal(lowest.Points, []int{point})
					isBaselineBest := slices.Equal(lowest.Points, []int{0})
					clashes := (isBest && verdict != "lower") || (isBaselineBest && verdict != "higher")
					isUnmarked := points == 2 && verdict != "unclear" && lowest.Count != 1
					if clashes || isUnmarked || lowest.Tied {
						t.Fatalf("point %d is %s, but the candidates are %+v", point, verdict, lowest)
					}
				}
				if lowest.Count == 1 {
					marked++
				}
			}
		}
	}
	if marked < 100 {
		t.Errorf("only %d sweeps have a best point", marked)
	}
}

func TestIdenticalAlternativesSeldomHaveABest(t *testing.T) {
	random, dir := rand.New(rand.NewPCG(1, 1)), t.TempDir()
	const sweeps = 1000
	for _, points := range tier.Pick([]int{2}, []int{2, 3}) {
		s := diceSweep(t, "baseline: 0, common: true, "+pointsUpTo(points))
		marked := 0
		for range sweeps {
			_, result := compared(t, s, dir, slices.Repeat([]int32{10}, points), func(r Row) Row {
				r.Outputs = map[string]any{"x": random.NormFloat64()}
				return r
			})
			if result.Comparison.Best["x"].Lowest.Count == 1 {
				marked++
			}
		}
		// A rate of 5 % gives 50, with a standard deviation of 7.
		if t.Logf("%d alternatives: %d of %d", points, marked, sweeps); marked > 64 {
			t.Errorf("%d alternatives have a best one too often", points)
		}
	}
}

func TestEveryUnbeatenAlternativeIsListed(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for round := range tier.Pick(3, 8) {
		points := 31 + random.IntN(120)
		s := diceSweep(t, "replications: 1, outputs: [x, y, z], "+pointsUpTo(points),
			"titles={x: {better: lower}, y: {better: lower}, z: {better: higher}}")
		values := make([][3]float64, points)
		for i := range values {
			x := float64(random.IntN(20))
			values[i] = [3]float64{x, float64(random.IntN(12)) - x, float64(random.IntN(1 + round))}
		}
		result := writtenWith(t, s, t.TempDir(), func(r *Row) {
			v := values[r.Point]
			r.Outputs = map[string]any{"x": v[0], "y": v[1], "z": v[2]}
		})
		rows := NewDecision(result).Rows
		for point, v := range values {
			isBeaten := slices.ContainsFunc(values, func(w [3]float64) bool {
				return w != v && w[0] <= v[0] && w[1] <= v[1] && w[2] >= v[2]
			})
			isListed := slices.ContainsFunc(rows, func(row DecisionRow) bool { return row.Point == point })
			if slices.Contains(result.Unbeaten, point) == isBeaten || (!isBeaten && !isListed) {
				t.Fatalf("point %d of %v: beaten %v, listed %v; got %v", point, values, isBeaten, isListed, result.Unbeaten)
			}
		}
	}
}

func TestTooManyUnbeatenAlternativesAreThinnedAlsoInABriefSummary(t *testing.T) {
	d := madeUpDrive(t, "replications: 2, outputs: [rising, mixed], "+pointsUpTo(1100))
	ledger := make(tableLedger, 1100)
	for point := range ledger {
		for i := range 2 {
			outputs := map[string]any{"rising": float64(point + i), "mixed": float64(i - point)}
			ledger[point] = append(ledger[point], Row{Point: point, Replication: i, Outputs: outputs})
		}
	}
	d.Ledger = ledger
	d.Sweep.Template.Titles = []sim.ResultTitle{
		{Result: "rising", Better: sim.LowerIsBetter}, {Result: "mixed", Better: sim.LowerIsBetter},
	}
	var tables []Decision
	for _, d.Brief = range []bool{false, true} {
		s, err := d.Write(t.Context(), t.TempDir())
		check(t, err)
		tables = append(tables, NewDecision(s))
	}
	if !reflect.DeepEqual(tables[0], tables[1]) {
		t.Errorf("got %+v, want %+v", tables[1], tables[0])
	}
	wantInOrder(t, tables[1].Notes[0], "of 1,100 alternatives: 60 of the 1,000 or more that no other beats", "unbeaten", pointsFile)
}

func TestAColumnHasOneFormat(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	shape := regexp.MustCompile(`^-?\d{1,3}(?:,\d{3})*(\.\d+)?(e)?(?:[-+]\d+)?$`)
	for range 1000 {
		var column []Estimate
		size := math.Pow(10, float64(random.IntN(24)-8))
		for range 4 {
			mean := Number(size * math.Pow(10, 2*random.Float64()) * random.NormFloat64())
			reach := Number(size * math.Pow(10, -2*random.Float64()) * float64(random.IntN(3)))
			column = append(column, Estimate{Mean: mean, Interval: [2]Number{mean - reach, mean + reach}})
		}
		format := formatOf(column)
		first := shape.FindStringSubmatch(format.text(column[0].Mean))
		for _, e := range column {
			text := format.text(e.Mean)
			parts := shape.FindStringSubmatch(text)
			if parts == nil || len(parts[1]) != len(first[1]) || parts[2] != first[2] {
				t.Fatalf("%q stands below %q", text, first)
			}
			allowed := float64(e.Interval[1]-e.Mean) / 2
			if allowed == 0 {
				allowed = 0.005 * math.Abs(float64(e.Mean))
			}
			read, err := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
			if err != nil || math.Abs(read-float64(e.Mean)) > allowed {
				t.Fatalf("%+v is shown as %q", e, text)
			}
		}
	}
}

func TestTheConclusionSaysWhatTheRunsShow(t *testing.T) {
	// noisy gives the points these means of x, and the opposite order in y.
	noisy := func(means ...float64) func(*Row) {
		return func(r *Row) {
			noise := float64((r.Replication+r.Point)%2*2 - 1)
			r.Outputs = map[string]any{"x": means[r.Point] + noise, "y": noise - means[r.Point]}
		}
	}
	with := func(fill, more func(*Row)) func(*Row) {
		return func(r *Row) {
			fill(r)
			more(r)
		}
	}
	fixed := func(r *Row) {
		r.Outputs = map[string]any{"x": float64(2400 + 200*(r.Point/2)), "y": 0.0}
		r.Fixed = []string{"x"}
	}
	warned := func(r *Row) {
		if r.Point == 1 && r.Replication < 3 {
			r.Warnings = []string{warning.Mark(warning.StillWaiting, "till", "a jam")}
		}
	}
	margin := func(r *Row) {
		r.Margins = map[string]sim.Margin{"x": {Size: 20, Reached: 0.04, Setting: "gap"}}
	}
	const lower, both = "{x: {better: lower}}", "{x: {better: lower}, y: {better: lower}}"
	for _, c := range []struct {
		keys, titles string
		fill         func(*Row)
		want         string
	}{
		{"replications: 10", lower, noisy(20, 10, 30), "“mean = 2” is the best in x, with 10.00."},
		{"replications: 10, baseline: 0", lower, noisy(20, 10, 30), "with 10.00 against 20.00 for “mean = 1”."},
		{"replications: 10, baseline: 1", lower, noisy(20, 10, 30), "with 10.00 against 20.00 for “mean = 1”."},
		{"replications: 10", lower, noisy(10.1, 10, 30),
			"More runs are needed to find the best in x (try --replications 40): “mean = 2” leads with 10.00, but 1 other may be better."},
		{"replications: 1", lower, noisy(20, 10, 30), "More runs are needed to find the best in x (try --replications 10)"},
		{"replications: 10", both, noisy(20, 10, 30), "with 10.00; the answers pull apart, and “mean = 3” leads in y."},
		{"replications: 1", lower, fixed, "“mean = 1” and 1 other are tied for the best in x, with 2,400."},
		{"replications: 10", "{y: {better: lower}}", fixed, "and 2 others lead in y, with 0, and no run tells them apart."},
		{"replications: 10", lower, with(noisy(20, 10, 30), warned), "may mislead, since “mean = 2” has warnings in 3 of 10 runs."},
		{"replications: 10", lower, with(noisy(20, 10, 90), margin), "gaps could explain its lead over 1 other: set gap to 0.01."},
		{"replications: 10, baseline: 0", "{}", noisy(5, 55, 8), "“mean = 2” raises x from 5.00 to 55.00, which is the largest clear change."},
		{"replications: 10, baseline: 0", "{}", noisy(5, 5.2, 5), "More runs are needed (try --replications 40)"},
		{"replications: 10, baseline: 0", "{}", with(noisy(5, 15, 8), margin), "The remaining gaps could explain"},
		{"replications: 10", "{}", noisy(5, 55, 8), "range from 5.00 for “mean = 1” to 55.00 for “mean = 2”."},
	} {
		sweep := diceSweep(t, c.keys+", common: true, outputs: [x, y], "+pointsUpTo(3), "titles="+c.titles)
		s := writtenWith(t, sweep, t.TempDir(), c.fill)
		for _, text := range []string{s.Conclusion, onTerminal(t, s), openingOf(t, s)} {
			if above, _, _ := strings.Cut(text, "Alternative"); !strings.Contains(above, c.want) {
				t.Errorf("%s, %s: got %q, want %q", c.keys, c.titles, above, c.want)
				break
			}
		}
	}
}
