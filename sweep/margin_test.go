package sweep

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func TestVerdictsWithinTheMarginsAreMarked(t *testing.T) {
	values, sizes := []float64{100, 99, 130, 100, 100}, []float64{3, 1, 1, 3, 2}
	s := diceSweep(t, "replications: 2, common: true, baseline: 0, vary: {params.mean: [1, 2, 3, 4, 5]}")
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	t.Cleanup(closeFiles)
	d := &Drive{Sweep: s, Ledger: ledger}
	d.Runner = func(_ context.Context, point int, replications []int, done func(Row) error) error {
		for _, i := range replications {
			margin := sim.Margin{Size: sizes[point], Setting: "params.tolerance", Reached: sizes[point] / 100}
			check(t, done(Row{
				Point: point, Replication: i, Outputs: map[string]any{"x": values[point]},
				Margins: map[string]sim.Margin{"x": margin},
			}))
		}
		return nil
	}
	check(t, d.Run(t.Context()))
	dir := t.TempDir()
	result, err := d.Write(t.Context(), dir)
	check(t, err)
	const mark = "lower, but the remaining gaps could explain ±4: set params.tolerance to 0.01"
	wantTexts(t, "text", printed(t, result), mark, "higher x mean=4", "same x mean=5", "same, but the remaining")
	wantTexts(t, "page", string(content(t, dir, summary.Page)), mark)
	wantTexts(t, "JSON", string(content(t, dir, summary.File)),
		`"margin": { "size": 4, "within": true, "advice": "set params.tolerance to 0.01" }`)
	wantTexts(t, compareFile, string(content(t, dir, compareFile)), ",margin,within_margin,advice ",
		",lower,true,false,0,0,4,true,set params.tolerance to 0.01", ",higher,false,true,0,0,4,false,")
	if best := result.Comparison.Best["x"]; best.Lowest.Count != 4 || best.Highest.Count != 1 {
		t.Errorf("the candidates are %+v, want all but one as the lowest", best)
	}
}

func TestAdviceAsksForAGapWithinReach(t *testing.T) {
	point := func(reached, tightest float64) *observed {
		o := &observed{}
		o.margins.add(sim.Margin{Size: 20, Setting: "until_gap", Reached: reached, Tightest: tightest})
		return o
	}
	// The interval nearly touches 0, which no margin would stay below.
	interval := [2]Number{0.01, 12}
	for reached, want := range map[float64]string{
		0.019: "0.005", 0.014: "0.005", 0.01: "0.002", 0.004: "0.001", 0.3: "0.1", 3e-6: "0.000001",
	} {
		got := marginOf(point(reached, 0), point(reached/2, 0), 6, interval).Advice
		if got != "set until_gap to "+want {
			t.Errorf("after a gap of %g the advice is %q, want a gap of %s", reached, got, want)
		}
	}
	for tightest, want := range map[float64]string{
		0.002: "set until_gap to 0.002", 0.003: "expect no verdict", 0.004: "expect no verdict",
	} {
		got := marginOf(point(0.004, 0.002), point(0.004, tightest), 6, interval).Advice
		if !strings.HasPrefix(got, want) {
			t.Errorf("with no gap below %g within reach, the advice is %q", tightest, got)
		}
	}
}

func TestRunsThatMissTheirGapAreNotAskedForASmallerOne(t *testing.T) {
	s := closureSweep(t, farmLinks, farmTrips, []string{"Farm"}, "until_gap: 0.0001, iterations: 3")
	result, _ := ran(t, s, Options{Workers: 1})
	for _, name := range []string{"city.trip_time", "hours"} {
		m := result.Points[1].Outputs[name].Difference.Margin
		if !m.isWithin() || !strings.HasPrefix(m.Advice, "expect no verdict, since until_gap of city") {
			t.Errorf("%s has the margin %+v", name, m)
		}
	}
}

// closureSweep returns a sweep whose point n closes the nth of some streets.
func closureSweep(t *testing.T, links, matrix string, closed []string, settings string) *Sweep {
	t.Helper()
	points, changes := "0", ""
	for i, street := range closed {
		points += fmt.Sprint(", ", i+1)
		changes += fmt.Sprintf("{name: %s, closed: true, enabled: params.closed == %d}, ", street, i+1)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{
		"links.csv":  "from,to,one_way,free_time (s),length (km),capacity (veh/h),name\n" + links,
		"counts.csv": "name,count\n" + closed[0] + ",100\n",
		"od.csv":     "from,to,trips\n" + matrix,
		"s.yaml": "model: platforms\nparams: {closed: 0}\n" +
			"services: {city: {is: roads, file: links.csv, matrix: od.csv, changes: [" + changes + "], " +
			"counts: counts.csv, flows: {first: {name: " + closed[0] + "}}, " + settings + "}}\n" +
			"results: {hours: city.trip_time * city.trips in h}\n" +
			"sweep: {vary: {params.closed: [" + points + "]}, baseline: 0, common: true, replications: 4}\n",
	} {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	s, err := Load(t.Context(), Spec{Name: filepath.Join(dir, "s.yaml")}, testModels())
	check(t, err)
	return s
}

// Closing Farm sends 3 trips on a detour of 60 s, and frees no road.
const (
	farmLinks = `north,centre,yes,1200,20,180,Main
north,ring,yes,600,10,180,Ring
ring,centre,yes,603,11,180,Ring
village,centre,yes,1200,20,1800,Farm
village,north,yes,60,1,1800,Village
north,far,yes,900,15,1800,Far
far,centre,yes,900,15,1800,Far
`
	farmTrips = "north,centre,250\nvillage,centre,3\n"
)

func TestASmallDetourIsMarkedAndAClosedMainRoadIsNot(t *testing.T) {
	out := t.TempDir()
	s := closureSweep(t, farmLinks, farmTrips, []string{"Main", "Farm"}, "until_gap: 0.02")
	result, _ := ran(t, s, Options{Out: out, Workers: 1})
	for _, name := range []string{"city.trip_time", "city.trip_time_p95", "city.flows.first", "hours"} {
		main := result.Points[1].Outputs[name].Difference
		if main.verdict() == "unclear" || main.Margin == nil || main.Margin.Within {
			t.Errorf("closing the main road changes %s by %v, with the margin %+v", name, main, main.Margin)
		}
	}
	farm := result.Points[2].Outputs
	time, hours := farm["city.trip_time"].Difference.Margin, farm["hours"].Difference.Margin
	if !time.isWithin() || !hours.isWithin() || math.Abs(float64(hours.Size-time.Size*253/3600)) > 1e-9 {
		t.Fatalf("closing the lane has the margins %+v and %+v", time, hours)
	}
	for _, name := range []string{"city.geh", "city.distance"} {
		if farm[name].Difference.Margin == nil {
			t.Errorf("%s has no margin", name)
		}
	}
	flows := result.Comparison.Flows
	if flows[0].Delay.Margin.isWithin() || flows[0].Losses[0].Margin.isWithin() ||
		flows[1].Delay.Margin.Size != time.Size {
		t.Errorf("the margins of the delays are %+v and %+v", flows[0].Delay.Margin, flows[1].Delay.Margin)
	}
	wantTexts(t, "text", printed(t, result),
		" s per trip. For a difference of this size, set until_gap of city to 0.00", " from the gaps")
	wantTexts(t, "page", string(content(t, out, summary.Page)),
		"† Mean trip time: the remaining gaps could explain up to", "set until_gap of city to 0.00", " from the gaps")
	if !strings.Contains(string(content(t, out, linksFile)), ",true\n") {
		t.Errorf("%s marks no link", linksFile)
	}
}

// randomTown returns a grid of 3 by 3 junctions with crossing streams, and some of its streets.
func randomTown(seed uint64) (links, matrix string, closed []string) {
	r := rand.New(rand.NewPCG(seed, 1))
	seconds := []int{60, 300, 150}[seed%3]
	var streets []string
	for from := range 9 {
		for _, to := range []int{from + 1, from + 3} {
			if to < 9 && (to == from+3 || to%3 > 0) {
				streets = append(streets, fmt.Sprintf("s%d%d", from, to))
				free := seconds * (90 + r.IntN(21)) / 100
				links += fmt.Sprintf("n%d,n%d,no,%d,%g,%d,s%[1]d%[2]d\n",
					from, to, free, float64(free)*0.015, 100+50*r.IntN(3))
			}
		}
	}
	matrix = fmt.Sprintf("n0,n8,%d\nn2,n6,%d\nn1,n7,%d\nn3,n5,%d\n",
		100+r.IntN(65), 50+r.IntN(75), 10+r.IntN(50), 5+r.IntN(25))
	for _, i := range r.Perm(len(streets))[:tier.Sizes(2, 2, 6)] {
		closed = append(closed, streets[i])
	}
	return links, matrix, closed
}

func TestNoUnmarkedVerdictHasAnotherSignThanWithATightGap(t *testing.T) {
	tier.Full(t)
	iterations := fmt.Sprint("iterations: ", tier.Sizes(15, 15, 40))
	var plain, marked, wrong int
	for seed := range uint64(tier.Sizes(1, 1, 12)) {
		links, matrix, closed := randomTown(seed + 1)
		sweep := func(settings string) *Summary {
			result, _ := ran(t, closureSweep(t, links, matrix, closed, settings), Options{Workers: 1})
			return result
		}
		usual, tight := sweep("until_gap: 0.02"), sweep("until_gap: 0.0005, "+iterations)
		for point := 1; point <= len(closed); point++ {
			for name, o := range usual.Points[point].Outputs {
				d, truth := o.Difference, tight.Points[point].Outputs[name].Difference
				if d.Margin == nil || (d.verdict() != "higher" && d.verdict() != "lower") {
					continue
				}
				if d.Margin.Within {
					marked++
					if d.Mean*truth.Mean < 0 {
						wrong++
					}
					continue
				}
				plain++
				if d.Mean*truth.Mean <= 0 {
					t.Errorf("town %d, closing %s: %s differs by %v with the margin %v, but by %v with a tight gap",
						seed+1, closed[point-1], name, d, d.Margin.Size, truth)
				}
			}
		}
	}
	t.Logf("%d plain verdicts, and %d marked ones, of which %d have the wrong sign", plain, marked, wrong)
	if plain == 0 || marked == 0 {
		t.Error("want both plain and marked verdicts")
	}
}
