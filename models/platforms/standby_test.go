package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestBusesRunAgainAfterTheNight(t *testing.T) {
	const night = `tables: {headway: {repeat: 1 d, rows: {"0:00": 15 min, "22:00": inf}}}`
	platformtest.New(t, platforms.Model(), night+`
end: 7 d
templates: {depot: {rules: [{every: headway(now), do: count(buses)}]}}
platforms: [{template: depot}]`).Run().Expect("buses", 7*88, 0)
	single(t, `{rules: [{every: 1 h, after: headway(now), do: count(x)}]}`, night).Refused("is inf at some times")
	single(t, `{rules: [{every: 1 h, if: headway(now) < inf, after: headway(now), do: count(x)}]}`, night).
		Run().Expect("x", 21, 0)
}

// Whatever repeats with a period must count as many turns as a loop over the seconds does.
func TestAWaitOfInfBeginsAgainWhenItsLengthIsFinite(t *testing.T) {
	const rowCount, rowLength = 12, 3001 // seconds, so that no turn ties with a row
	repeaters := []string{
		`process: "while true:\n  wait(GAP); count(turns)", rules: [SET]`,
		`parts: {eye: {is: sensor, range: 1 km, every: GAP}}, rules: [{on: eye.scanned, do: count(turns)}, SET]`,
		`rules: [{every: GAP, do: count(turns)}, SET]`,
		`rules: [{every: "uniform(1, 1) * GAP", do: count(turns)}, SET]`,
		`parts: {wear: {is: failure, after: GAP}, m: {is: mover, speed: 1 kt}}, ` +
			`rules: [{on: wear.down, do: "count(turns); wear.mend()"}, SET]`,
	}
	for seed := range tier.Pick[uint64](30, 600) {
		r := rand.New(rand.NewPCG(seed, 0))
		var gaps []int // in minutes, with 0 for inf
		var rows []string
		for i := range rowCount {
			gaps = append(gaps, r.IntN(2)*(1+r.IntN(70)))
			length := strings.Replace(fmt.Sprintf(" %d min", gaps[i]), " 0 min", " inf", 1)
			rows = append(rows, fmt.Sprintf("%d s:%s", i*rowLength, length))
		}
		gaps[0], rows[0] = 7, "0 s: 7 min"
		want := 0
		for second, due := 0, 7*60; second < 36000; second++ {
			gap := gaps[second/rowLength] * 60
			if second == due {
				want++
			}
			if second >= due || due == 0 {
				due = min(gap, 1) * (second + gap)
			}
		}
		gap := []string{"gaps(now)", "gap"}[r.IntN(2)]
		set := "{when: gaps(now) != gap, do: gap = gaps(now)}"
		for _, repeater := range repeaters {
			text := "end: 10 h\ntables: {gaps: {rows: {" + strings.Join(rows, ", ") + "}}}\nplatforms: [{template: a}]\n" +
				"templates: {a: {vars: {gap: 7 min}, " + strings.NewReplacer("GAP", gap, "SET", set).Replace(repeater) + "}}"
			if got := platformtest.New(t, platforms.Model(), text).Run().Number("turns"); got != float64(want) {
				t.Fatalf("seed %d: %v turns, not %d, in\n%s", seed, got, want, text)
			}
		}
	}
}
