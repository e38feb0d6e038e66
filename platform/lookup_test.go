package platform_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
)

// computing is a scenario with further sections, whose one platform runs a script at the start.
func computing(sections, script string) string {
	return fmt.Sprintf("end: 1 s\n%s\nplatforms: [{template: a}]\ntemplates:\n  a:\n    vars: {one: 1, word: major}\n    rules:\n      - on: start\n        do: |\n          %s\n",
		sections, strings.ReplaceAll(script, "\n", "\n          "))
}

const someTables = `
params: {top: 30 m2, noon: 12 h}
tables:
  steps: {rows: {5 km: 2, 0: 1, 10 km: 4}}
  rcs: {between: linear, repeat: 360 deg, rows: {0 deg: 0, 90 deg: params.top, 180 deg: 6 m2}}
  care: {rows: {minor: 10 min, major: 1 h, a: 1 s}}
  fade: {between: linear, otherwise: -1, rows: {1: 10, 3: 20}}
  strict: {otherwise: fail, rows: {1: 10, 3: 20}}
  shift: {repeat: 1 d, rows: {"10:00 pm": 3, "7:00 am": 4, params.noon: 2}}
  risk: {otherwise: 0, rows: {major: 1}}
  tide: {file: tide.csv, columns: {hour: h, level: length}, between: linear}
  fuel: {file: fuel.csv, columns: {type: text, burn: kg/h}}`

var tableFiles = []string{"tide.csv", "Tide table\nHour;Level (cm)\n0;100\n1,5;250\n", "fuel.csv", "type,burn (kg/h)\nminor,3.6\nmajor,36\n"}

func TestTablesGiveTheirValues(t *testing.T) {
	for call, want := range map[string]float64{
		"steps(-1 km * one)": 1, "steps(4999 m)": 1, "steps(5 km * one)": 2, "steps(inf)": 4,
		"rcs(45 deg)": 15, "rcs(-90 deg * one)": 3, "rcs(810 deg)": 30, "rcs(360 deg)": 0,
		"care(minor)": 600, "care(word)": 3600, "care(self.template)": 1,
		"fade(0.99)": -1, "fade(2 * one)": 15, "fade(3)": 20, "fade(3.01)": -1, "strict(3)": 20,
		"shift(1 h)": 3, "shift(31 h)": 4, "shift(13 h)": 2, "risk(word)": 1, "risk(status)": 0,
		"tide(30 min)": 1.5, "fuel(word)": 0.01,
	} {
		scenarioOf(t, computing(someTables, "observe(x, "+call+")"), tableFiles...).Run().Expect("x.sum", want, 1e-12)
	}
}

func TestAColumnIsUnusedOnlyIfNoTableReadsIt(t *testing.T) {
	const tables = `tables:
  rain: {file: w.csv, columns: {day: number, rain: number}}
  wind: {file: w.csv, columns: {day: number, wind: number}}
  gusts: {file: other.csv, columns: {day: number, wind: number}}`
	for _, c := range []struct {
		file, other string
		want        []string
	}{
		{"day,rain,wind\n1,2,3\n", "day,wind\n1,2\n", nil},
		{"day,rain,wind,sun\n1,2,3,4\n", "day,wind\n1,2\n", []string{
			`w.csv:1:15: tables.rain.file: the column "sun" is not used`,
			`w.csv:1:15: tables.wind.file: the column "sun" is not used`,
		}},
		{"day,rain,wind\n1,2,3\n", "day,rain,wind\n1,2,3\n", []string{`other.csv:1:5: tables.gusts.file: the column "rain" is not used`}},
	} {
		text := computing(tables, "observe(x, rain(one) + wind(one) + gusts(one))")
		warnings := scenarioOf(t, text, "w.csv", c.file, "other.csv", c.other).Load().Warnings
		warnings = slices.DeleteFunc(warnings, func(w string) bool { return !strings.Contains(w, ".csv") })
		if !slices.EqualFunc(warnings, c.want, strings.Contains) {
			t.Errorf("%q: the warnings are %q, want %q", c.file, warnings, c.want)
		}
	}
}

func TestPlatformsAndALookupTableCanShareAFile(t *testing.T) {
	const text = `end: 1 s
tables: {fare: {file: vans.csv, columns: {name: text, fare: number}}}
templates: {van: {vars: {seats: 0}, rules: [{on: start, do: "count(takings, seats * fare(self.name))"}]}}
platforms: [{template: van, table: vans.csv}]`
	if s := scenarioOf(t, text, "vans.csv", "name,seats,fare\nada,4,3\n").Load(); s.Warnings != nil {
		t.Errorf("the warnings are %q, want none", s.Warnings)
	}
}

func TestMistakesInTablesAreNamed(t *testing.T) {
	for _, m := range [][3]string{
		{"{rows: {1 m: 1, 100 cm: 2}}", "t(0)", "s.yaml:3:29: tables.t.rows.100 cm: an earlier row has the same key"},
		{"{rows: {1 m: 1, 2 s: 2}}", "t(0)", "expected a length, not a duration"},
		{"{rows: {1: 1 kg, 2: 2}}", "t(0)", "expected a mass, not a plain number"},
		{"{rows: {1: true}}", "t(0)", "expected a finite number"},
		{"{rows: {1: 1, 2: {1: 1}}}", "t(0)", "expected a single value"},
		{"{rows: {}}", "t(0)", "either rows"},
		{"{1: 2}", "t(0)", "unknown key"},
		{"{file: t.csv}", "t(0)", "either rows, or a file and two columns"},
		{"{file: t.csv, columns: {a: number, c: number}}", "t(0)", `no column "c"`},
		{"{file: t.csv, columns: {a: number, b: number}}", "t(0)", "t.csv:3:1"},
		{"{rows: {1: 1, 9: 2}, repeat: 5}", "t(0)", "more than one period"},
		{"{rows: {1 m: 1}, repeat: 1 d}", "t(0)", "expected a length"},
		{"{rows: {1: 1}, repeat: 0}", "t(0)", "out of range"},
		{"{rows: {x: 1}, between: linear}", "t(x)", "the keys are names"},
		{"{rows: {1: 1}, between: liner}", "t(0)", `did you mean "linear"?`},
		{"{rows: {7:00: 1, 9:00: 2}}", "t(0)", "put the key in quotes"},
		{`{rows: {"7:99": 1}}`, "t(0)", "is not a valid time"},
		{"{rows: {minor: 1}}", "t(minr)", `did you mean "minor"?`},
		{"{rows: {minor: 1}}", "t(3)", "the keys of t are names"},
		{"{rows: {1 m: 1}}", "t(3 s)", "expected a length"},
		{"{rows: {1 m: 1}, otherwise: fail}", "t(3 m)", "has no value for 3 m"},
	} {
		scenarioOf(t, computing("tables: {t: "+m[0]+"}", "observe(x, "+m[1]+")"), "t.csv", "a,b\n1,2\n1,3\n").Refused(m[2])
	}
	for call, want := range map[string]string{"strict(4 * one)": "strict has no value for 4:", "care(status)": `care has no value for ""`} {
		if _, err := scenarioOf(t, computing(someTables, "observe(x, "+call+")"), tableFiles...).Try(node.Options{}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got error %v, want %q", call, err, want)
		}
	}
	if s := scenarioOf(t, computing("tables: {t: {rows: {1: 1}}}", "pass")).Load(); !strings.Contains(fmt.Sprint(s.Warnings), "tables.t: not used") {
		t.Errorf("the warnings are %q, want \"tables.t: not used\"", s.Warnings)
	}
}

func TestTimesOfDayInATableFollowTheStart(t *testing.T) {
	for _, source := range []string{`rows: {"5:00": 1, "7:00 am": 2, 20 h: 3}`, "file: d.csv, columns: {time: time, n: number}"} {
		c := scenarioOf(t, computing("start: 2024-03-01 06:00\ntables: {d: {repeat: 1 d, "+source+"}}",
			"observe(x, d(now) + 10 * d(1 h) + 100 * d(14 h) + 1000 * d(23 h))"), "d.csv", "time,n\n5:00,1\n7:00 am,2\n20 h,3\n")
		c.Run().Expect("x.sum", 1321, 0)
		if c.Load().Warnings != nil {
			t.Errorf("the warnings are %q, want none", c.Load().Warnings)
		}
	}
	for _, source := range []string{`rows: {"2024-03-01 06:00": 0, "2024-03-01 08:00": 4}`, "file: d.csv, columns: {time: time, n: number}"} {
		scenarioOf(t, computing("start: 2024-03-01 06:00\ntables: {d: {between: linear, "+source+"}}", "observe(x, d(30 min))"),
			"d.csv", "time,n\n2024-03-01 05:00,-2\n2024-03-01 08:00,4\n").Run().Expect("x.sum", 1, 1e-12)
	}
}

// The condition is compared with a test at every nanosecond.
func TestAConditionOnATableFiresAtTheTickOfEachCrossing(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	for range 80 {
		var rows []string
		for _, key := range r.Perm(10)[:1+r.IntN(5)] {
			rows = append(rows, fmt.Sprintf("%d ns: %d", 7*key, r.IntN(5)))
		}
		text := fmt.Sprintf(`
end: 300 ns
tables: {t: {rows: {%s}, between: %s%s}}
platforms: [{template: a}, {template: b}]
templates:
  a:
    rules:
      - {when: "t(%s) %s %s", do: "observe(exact, now)"}
  b:
    vars: {was: false}
    rules:
      - {at: 0 s, every: 1 ns, do: "if (t(%[4]s) %[5]s %[6]s) and not was: observe(polled, now)\nwas = t(%[4]s) %[5]s %[6]s"}
`, strings.Join(rows, ", "), pick("step", "linear"), pick("", ", repeat: 70 ns", ", repeat: 63 ns", ", otherwise: 2"),
			pick("now", "now / 3", "90 ns - now", "now * 2.5 - 40 ns"), pick("<", "<=", ">", ">="), pick("2", "1.3", "0", "4"))
		result := scenarioOf(t, text).Run()
		for _, figure := range []string{".count", ".sum"} {
			exact := result.Number("exact" + figure)
			polled := result.Number("polled" + figure)
			if exact != polled {
				t.Fatalf("%s is %v, not %v, in %s", figure, exact, polled, text)
			}
		}
	}
}

func TestArrivalsFollowTheIntegralOfTheirRate(t *testing.T) {
	const platforms, days = 200, 5
	// The integrals over the four quarters of a day.
	for rate, quarters := range map[string][4]float64{
		"steps(now)":                            {0, 12, 0, 3},
		"slope(now)":                            {3, 9, 9, 3},
		"min(n * steps(now) / 2, 3/h)":          {0, 6, 0, 4.5},
		"n * 0.5/h":                             {3, 3, 9, 9},
		"min(1/h * (now % (1 d)) / 1 d, 0.5/h)": {0.75, 2.25, 3, 3},
	} {
		r := scenarioOf(t, fmt.Sprintf(`
end: %d d
tables:
  steps: {repeat: 1 d, rows: {"0:00": 0, "6:00": 2/h, "12:00": 0, "18:00": 0.5/h}}
  slope: {repeat: 1 d, between: linear, rows: {0 h: 0, 12 h: 2/h}}
platforms: [{template: a, count: %d}]
templates:
  a:
    vars: {n: 1}
    rules:
      - {every: 12 h, do: n = 4 - n}
      - rate: %s
        do: |
          q = now %% (1 d) // 6 h
          count(q0, 1 if q == 0 else 0); count(q1, 1 if q == 1 else 0); count(q2, 1 if q == 2 else 0); count(q3, 1 if q == 3 else 0)
      - {rate: 1/h, once: true, do: "observe(first, now)"}
`, days, platforms, rate)).Run(2)
		for i, integral := range quarters {
			r.Expect(fmt.Sprint("q", i), integral*platforms*days, 4*math.Sqrt(integral*platforms*days))
		}
		r.Expect("first.count", platforms, 0)
		r.Expect("first.mean", 3600, 4*3600/math.Sqrt(platforms))
	}
}

func TestARateThatCannotBeDrawnIsRefused(t *testing.T) {
	text := "end: 1 h\nplatforms: [{template: a}]\ntemplates: {a: {vars: {n: 1}, rules: [{rate: %q, do: n -= 2}]}}"
	for rate, want := range map[string]string{"now / 1 h2": "its maximum value must be known", "5 min": "expected a frequency",
		"-1/h": "out of range", "uniform(1/h, 2/h)": "draws random numbers"} {
		scenarioOf(t, fmt.Sprintf(text, rate)).Refused(want)
	}
	if _, err := scenarioOf(t, fmt.Sprintf(text, "n * 1/s")).Try(node.Options{}); !strings.Contains(fmt.Sprint(err), "rate: -1 1/s is out of range") {
		t.Errorf("got error %v, want a rate of -1 that is out of range", err)
	}
}

func TestAScenarioWithoutTheAddedSectionsKeepsItsHash(t *testing.T) {
	const released = "6a422819f8abe6bed9a1fd3c2ee5732cddda604eddc0e1e2177f8063436fcbc8"
	if got := fmt.Sprintf("%x", scenarioOf(t, "end: 1 s\ntemplates: {a: {}}\nplatforms: [{template: a}]").Load().Hash); got != released {
		t.Errorf("the hash is %s, want %s", got, released)
	}
}

func TestDaysOfTheWeekFollowTheCalendarOfTheStart(t *testing.T) {
	// Each start is on a Wednesday, and is given with the hours until Friday 18:00.
	for start, hours := range map[string]float64{"2025-01-01": 66, "2025-01-01T23:30-11:00": 42.5, "1969-07-16T00:30+13:00": 65.5} {
		for _, source := range []string{`rows: {Mon: 1, "Fri 18:00": 2, sunday: 3}`, "file: d.csv, columns: {day: text, n: number}"} {
			c := scenarioOf(t, computing("start: "+start+"\ntables: {d: {repeat: 1 week, "+source+"}}",
				fmt.Sprintf("f = %g h\nobserve(x, d(f - 1 s) + 10 * d(f) + 100 * d(f + 1 week + 30 h) + 1000 * d(f + 54 h))", hours)),
				"d.csv", "day,n\nMonday,1\nFri 6:00 pm,2\nSun,3\n")
			c.Run().Expect("x.sum", 1321, 0)
			if c.Load().Warnings != nil {
				t.Errorf("the warnings are %q, want none", c.Load().Warnings)
			}
		}
	}
}

func TestTimesThatATableWouldMisreadAreNamed(t *testing.T) {
	for sections, want := range map[string]string{
		"tables: {t: {repeat: 1 week, rows: {Mon: 1}}}":                            "need a start",
		"start: 2025-01-01\ntables: {t: {repeat: 1 week, rows: {Mon: 1, 5 d: 2}}}": `"5 d" is not a valid time of the week`,
		"start: 2025-01-01\ntables: {t: {repeat: 1 week, rows: {2025-01-06: 1}}}":  "a day such as Mon",
		"tables: {t: {rows: {Mon: 1}}}":                                            "repeat: 1 week",
	} {
		scenarioOf(t, computing(sections, "observe(x, t(now))")).Refused(want)
	}
	const daily = "tables: {t: {repeat: 1 d, file: t.csv, columns: {a: time, b: number}}}"
	scenarioOf(t, computing(daily, "observe(x, t(now))"), "t.csv", "a,b\n0,2\n18,3\n").Refused(`write "a: UNIT"`, "has no unit")
	for source, isRefused := range map[string]bool{
		`rows: {"0:00": 1, "6:00": 2}`: true, "file: t.csv, columns: {a: time, b: number}": true,
		"rows: {0 h: 1, 6 h: 2}": false, `repeat: 1 d, rows: {"6:00": 2}`: false,
	} {
		text := strings.Replace(computing("tables: {t: {"+source+"}}", "observe(x, t(now))"), "1 s", "2 d", 1)
		s := scenarioOf(t, text, "t.csv", "a,b\n0:00,2\n18:00,3\n")
		if isRefused {
			s.Refused("repeat: 1 d")
		} else if got := fmt.Sprint(s.Load().Warnings); strings.Contains(got, "repeat") {
			t.Errorf("%s has the warnings %s", source, got)
		}
	}
}

func TestOnlyAUnitThatTheScenarioDeclaresForAColumnCounts(t *testing.T) {
	with := func(columns string) string {
		return computing("tables: {t: {file: t.csv, columns: {"+columns+"}}}", "observe(x, t(3 km))")
	}
	const table = "a,b\n0,2\n2,5\n"
	if got := scenarioOf(t, with("a: km, b: kW"), "t.csv", table).Load().Warnings; len(got) > 0 {
		t.Errorf("got the warnings %q", got)
	}
	scenarioOf(t, with("a: km, b: power"), "t.csv", table).Refused(`"2" has no unit`)
}

func TestATableOfPlatformsIsRefusedWithoutTheUnitOfItsNumbers(t *testing.T) {
	const text = `
end: 1 s
templates: {site: {vars: {demand: 5 kW}, rules: [{on: start, do: "gauge(load, by=demand)"}]}}
platforms: [{template: site, table: t.csv}]
`
	scenarioOf(t, text, "t.csv", "name,demand\na,12\n").Refused(`"demand (UNIT)"`)
	scenarioOf(t, text, "t.csv", "name,demand (kW),floors\na,12,3\n").Load()
	scenarioOf(t, text, "t.csv", "name,x,y\na,24.94,60.17\n").Refused("look like degrees")
}
