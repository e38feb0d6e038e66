package geodata

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTracksAreCleanedAndEachChangeIsNamed(t *testing.T) {
	rules := TrackRules{Space: mustSpace(t, false), End: sim.Time(100 * sim.Second), MaxSpeed: 10, MaxGap: 30 * sim.Second}
	for _, c := range []struct {
		reports       [][2]float64 // seconds and x
		want, warning string
	}{
		{[][2]float64{{0, 0}, {10, 100}}, "0:0 10:100", "[]"},
		{[][2]float64{{10, 5}, {0, 0}, {20, 9}}, "0:0 10:5 20:9", "[]"},
		{[][2]float64{{0, 0}, {10, 5}, {10, 6}, {10, 5}}, "0:0 10:5", `line 3: "a" is already elsewhere at this time, so this report is not used;`},
		{[][2]float64{{0, 0}, {10, 5}, {20, 905}, {30, 7}}, "0:0 10:5 30:7", `line 3: "a" would need 90 m/s`},
		{[][2]float64{{0, 0}, {1, 900}, {10, 5}, {20, 6}}, "0:0 10:5 20:6", `line 2: "a" would need`},
		{[][2]float64{{0, 900}, {10, 5}, {20, 6}}, "10:5 20:6", `line 1: "a" would need`},
		{[][2]float64{{-20, 0}, {-10, 0}, {10, 8}}, "0:4 10:8", "line 1: this report of \"a\" is before the start, and is not used;"},
		{[][2]float64{{-90, 0}, {10, 8}, {20, 8}}, "10:8 20:8", "before the start"},
		{[][2]float64{{90, 0}, {110, 8}, {120, 8}}, "90:0 110:8", "line 3: this report of \"a\" is after the end"},
		{[][2]float64{{100, 0}, {110, 8}}, "", "after the end, and is not used (and 1 more"},
		{[][2]float64{{0, 0}, {31, 8}}, "0:0 31:8", `line 2: "a" has no report for 31`},
		{[][2]float64{{5, 1}}, "5:1", "only this report"},
	} {
		tracks := []Track{{ID: "a"}}
		for i, r := range c.reports {
			tracks[0].Reports = append(tracks[0].Reports, Report{At: sim.Time(r[0] * 1e9), Position: sim.Vec{X: r[1]}, Row: i + 1})
		}
		warnings := fmt.Sprint(rules.Clean(tracks).Warnings)
		var got []string
		for _, r := range tracks[0].Reports {
			got = append(got, fmt.Sprint(r.At.Sub(0).Seconds(), ":", r.Position.X))
		}
		if strings.Join(got, " ") != c.want || !strings.Contains(warnings, c.warning) {
			t.Errorf("%v: got %v and %s", c.reports, got, warnings)
		}
	}
}

func TestALegEndsAtTheNextReport(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	rules := TrackRules{Space: mustSpace(t, true)}
	for i := range 200 {
		a := Report{At: sim.Time(r.Int64N(1e12) - 5e11), Position: sim.Vec{X: 179 + r.Float64(), Y: 80 * r.Float64(), Z: 100}}
		b := Report{At: a.At + 1e9 + sim.Time(r.Int64N(1e12)), Position: a.Position.Plus(sim.Vec{X: float64(i%2) * r.Float64(), Z: 50})}
		got := rules.Space.Position(rules.Leg(a, b), b.At)
		if d := got.Z - b.Position.Z; rules.Space.Distance(got, b.Position) > 1e-6 || d*d > 1e-12 {
			t.Fatalf("from %v to %v: ends at %v", a, b, got)
		}
	}
}
