package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// The oracle is the same scenario in kg, in which all amounts are whole numbers.
func TestTheUnitOfAnAmountDecidesNothing(t *testing.T) {
	for seed := range uint64(tier.Pick(10, 200)) {
		r := rand.New(rand.NewPCG(seed, 3))
		can, pour := 1+r.IntN(30), 1+r.IntN(30)
		drum := can * (1 + r.IntN(400))
		text := strings.NewReplacer("CAN", fmt.Sprint(can, " U"), "POUR", fmt.Sprint(pour, " U"),
			"DRUM", fmt.Sprint(drum, " U"), "VAT", fmt.Sprint(pour*(2+r.IntN(20)), " U")).Replace(`
end: 10 h
tables: {grade: {rows: {0 U: 1, CAN: 2, 31 U: 3}}}
templates:
  plant:
    vars: {drum: DRUM, poured: 0 U}
    parts:
      tank: {is: store, capacity: DRUM}
      vat: {is: store, capacity: VAT, level: 0 U}
      leaky: {is: store, capacity: DRUM, drain: CAN / 1 min}
    rules:
      - {every: 1 min, if: drum >= CAN, do: "drum -= CAN; count(cans)"}
      - {every: 1 min, if: tank.level >= CAN, do: "tank.take(CAN); count(draws)"}
      - {every: 1 min, do: "vat.add(POUR); poured += POUR"}
      - {on: vat.full, do: "count(batches); vat.take(VAT)"}
      - {on: tank.empty, do: "observe(emptied, now)"}
      - {when: drum == 0, do: "observe(gone, now)"}
      - {when: leaky.level <= CAN, do: "observe(low, now)"}
      - every: 1 min
        do: |
          count(equal, 1 if leaky.level == drum else 0); count(listed, 1 if drum in [CAN, 40 U] else 0)
          count(whole, poured // CAN + floor(drum / POUR) + ceil(drum / POUR) + round(poured / (2 * CAN)))
          count(even, 1 if poured % (CAN) == 0 else 0); count(graded, grade(drum))
          count(labelled, label=drum / (CAN))
platforms: [{template: plant}]
`)
		run := func(unit string) map[string]any {
			text := strings.ReplaceAll(text, " U", " "+unit)
			return platformtest.New(t, platforms.Model(), text).Run().Results
		}
		want := run("kg")
		for _, unit := range []string{"L", "g", "ft", "lb", "kt"} {
			if got := run(unit); !reflect.DeepEqual(got, want) {
				for name := range want {
					if !reflect.DeepEqual(got[name], want[name]) {
						t.Errorf("%s is %v in %s, and %v in kg", name, got[name], unit, want[name])
					}
				}
				t.Fatalf("seed %d:%s", seed, text)
			}
		}
	}
}

func TestTimesAreEqualWithinTheirTickOnly(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 45 d
templates:
  clerk:
    process: |
      while true:
        wait(uniform(1 h, 2 h)); began = now; span = randint(1, 999) * 1 ms
        wait(span)
        if now - began != span or now < began + span: count(wrong)
        began = now; wait(1 ns)
        if now <= began or now - began == 0: count(wrong)
platforms: [{template: clerk}]
`).Run()
	if wrong := r.Number("wrong"); wrong != 0 {
		t.Errorf("rounding has decided %g comparisons", wrong)
	}
}

func TestATripEndsExactlyAndKeepsItsCourse(t *testing.T) {
	for _, s := range moverSpaces() {
		r := s.scenario(t, `
  out: ahead(home, 50 deg, 3 km)
end: 1 h
templates:
  van:
    parts: {move: {is: mover, speed: 70 km/h, consumption: 1 L/km}, tank: {is: store, capacity: 6 L}}
    process: |
      wait(move.go(out))
      observe(heading, course)
      if position == out and distance(out) == 0: count(there)
      wait(move.go(home))
      if position == home: count(back)
      observe(left, tank.level); observe(way, move.travelled)
platforms: [{template: van, at: home}]
`).Run(2)
		r.Expect("there", 1, 0)
		r.Expect("back", 1, 0)
		r.Expect("heading.max", 50, 0.1)
		if s.name == "plane" {
			r.Expect("left.max", 0, 0)
			r.Expect("way.max", 6000, 0)
		}
	}
}

func TestRowsAndRulesKeepTheirSecondInALongRun(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
start: 2026-03-02 00:00Z
end: 30000 d
tables: {rota: {repeat: 1 week, rows: {Mon: 1, Tue-Sun: 0}}}
templates:
  shop:
    rules:
      - {when: rota(now) > 0, do: "observe(opened, time_of_day)\nif weekday == Mon: count(mondays)"}
      - {when: now >= 400 d, do: "observe(audit, time_of_day)"}
platforms: [{template: shop}]
`).Run()
	r.Expect("mondays", 30000/7+1, 0)
	r.Expect("opened.max", 0, 0)
	r.Expect("audit.max", 0, 0)
}

func TestASensorHearsOfEveryArrival(t *testing.T) {
	for _, trip := range []string{"go(point(100 m, 0 m))", "go(point(71 m, 13 m))", "set_altitude(100 m)", "set_altitude(71.3 m)"} {
		r := caseOf(t, `
end: 1 h
templates:
  drone:
    parts: {move: {is: mover, speed: 10 m/s, climb: 3.125 m/s}}
    rules: [{at: 1 s, do: "move.%s"}]
  mast:
    parts: {eye: {is: sensor, sees: drone, range: 1 km}}
    rules: [{on: eye.detected, if: now > 2 s, do: count(arrivals)}]
platforms: [{template: drone}, {template: mast}]
`, trip).Run()
		if got := r.Number("arrivals"); got != 1 {
			t.Errorf("%s: the sensor has heard of %g arrivals", trip, got)
		}
	}
}
