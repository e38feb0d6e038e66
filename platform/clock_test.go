package platform_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

// onCalendar is a scenario of nine days whose one platform has some rules.
func onCalendar(t *testing.T, start string, rules ...string) *platformtest.Case {
	return scenarioOf(t, fmt.Sprintf(`
end: 9 d
%s
tables:
  staff: {repeat: 1 d, rows: {"0:00": 1, "7:00": 4, "19:00": 2}}
  slope: {repeat: 1 d, between: linear, rows: {0 h: 0, 12 h: 12}}
  visits: {rows: {Sat: 9, Sun: 9}, otherwise: 1}
  rota: {repeat: 1 week, rows: {0 d: 1, 5 d: 2}}
  once: {rows: {0 h: 1, 7 h: 4}}
  typed: {rows: {Mon-Fri: 1, Saturday: 9, sun: 9}}
  twice: {rows: {Mon-Fri: 1, Wed: 9}}
  long: {rows: {Caturday: 9}, otherwise: 1}
functions: {staffed(t): staff(t)}
platforms: [{template: a}]
templates:
  a:
    vars: {opens: 8 h, was: false}
    rules: [%s]
`, start, strings.Join(rules, ", ")))
}

func someStarts() []string {
	return []string{
		"2025-01-06T00:00:00Z", "2025-01-03T23:30:00-11:00", "1969-07-20T07:30:00+13:00",
		"2024-02-25T08:00:00+05:30",
	}
}

// Every start and every bound is on a half hour, so a look at each half hour sees all changes.
func TestConditionsOnTheClockAgreeWithTheCalendar(t *testing.T) {
	weekend := func(at time.Time) bool { return at.Weekday() == time.Saturday || at.Weekday() == time.Sunday }
	for condition, holds := range map[string]func(time.Time) bool{
		"time_of_day >= 8 h":                       func(at time.Time) bool { return at.Hour() >= 8 },
		"opens <= time_of_day":                     func(at time.Time) bool { return at.Hour() >= 8 },
		"time_of_day < 6 h":                        func(at time.Time) bool { return at.Hour() < 6 },
		"time_of_day >= 22 h or time_of_day < 6 h": func(at time.Time) bool { return at.Hour() >= 22 || at.Hour() < 6 },
		"time_of_day >= 24 h":                      func(time.Time) bool { return false },
		"staff(time_of_day) > 3":                   func(at time.Time) bool { return at.Hour() >= 7 && at.Hour() < 19 },
		"staffed(time_of_day) == 2":                func(at time.Time) bool { return at.Hour() >= 19 },
		"weekday == Mon":                           func(at time.Time) bool { return at.Weekday() == time.Monday },
		"weekday != 'Wed'":                         func(at time.Time) bool { return at.Weekday() != time.Wednesday },
		"weekday in [Sat, Sun]":                    weekend,
		"typed(weekday) > 5":                       weekend,
		"visits(weekday) > 5":                      weekend,
		"weekday not in [Sat, Sun] and time_of_day >= 9 h": func(at time.Time) bool {
			return !weekend(at) && at.Hour() >= 9
		},
	} {
		for _, text := range someStarts() {
			start, _ := time.Parse(time.RFC3339, text)
			count, sum := 0.0, 0.0
			held := false
			for since := time.Duration(0); since < 9*24*time.Hour; since += 30 * time.Minute {
				if holds(start.Add(since)) && !held {
					count++
					sum += since.Seconds()
				}
				held = holds(start.Add(since))
			}
			t.Run(condition+" from "+text, func(t *testing.T) {
				r := onCalendar(t, "start: "+text, fmt.Sprintf(`{when: %q, do: "observe(at, now)"}`, condition)).Run()
				r.Expect("at.count", count, 0)
				r.Expect("at.sum", sum, 0)
			})
		}
	}
}

func TestAStrictBoundOnTheTimeOfDayIsPassedATickLater(t *testing.T) {
	r := onCalendar(t, "", `{when: time_of_day > 8 h, do: "observe(late, time_of_day - 8 h)"}`).Run()
	r.Expect("late.count", 9, 0)
	r.Expect("late.min", 1e-9, 1e-11)
	r.Expect("late.max", 1e-9, 1e-11)
}

func TestLabelsAndTablesCountFromMidnight(t *testing.T) {
	r := onCalendar(t, "start: 2025-01-03T18:30:00+02:00", `{at: 0 s, every: 1 d, do: [
		"observe(hours, staff(time_of_day) + slope(time_of_day), label=time_of_day // (1 h))",
		"count(days, visits(weekday), label=weekday)"]}`).Run()
	r.Expect("hours.of.18.count", 9, 0)
	r.Expect("hours.of.18.mean", 4+5.5, 1e-9)
	for day, want := range map[string]float64{"Fri": 2, "Sat": 18, "Sun": 9, "Mon": 1, "Thu": 1} {
		r.Expect("days.of."+day, want, 0)
	}
}

func TestMistakesWithTheClockAreNamed(t *testing.T) {
	const start = "start: 2025-01-03 06:00"
	onCalendar(t, "", `{at: 0 s, do: print(weekday)}`).Refused(`as in "start: 2025-01-06"`)
	for rule, want := range map[string]string{
		`when: time_of_day * 3 == 8 h, do: pass`:          "cannot be found",
		`when: time_of_day > 8, do: pass`:                 "give it a unit",
		`when: weekday == Monday, do: pass`:               `"Monday"`,
		`at: 0 s, do: print(once(time_of_day))`:           "does not repeat every day",
		`at: 0 s, do: print(staff(time_of_day + 1 h))`:    "is not the time of day in this run",
		`at: 0 s, do: "t = time_of_day; print(staff(t))"`: "is not the time of day in this run",
		`at: 0 s, do: print(staffed(time_of_day))`:        "is not the time of day in this run",
		`at: 0 s, do: print(rota(weekday))`:               "look it up with now",
		`at: 0 s, do: print(long(weekday))`:               `has the key "Caturday"`,
		`at: 0 s, do: print(twice(weekday))`:              "share a day",
		`at: 0 s, do: "count(x, label=time_of_day)"`:      "label",
	} {
		t.Run(rule, func(t *testing.T) { onCalendar(t, start, "{"+rule+"}").Refused(want) })
	}
}

func TestAScenarioKeepsItsOwnMeaningOfTheNamesOfTheClock(t *testing.T) {
	const text = `
end: 1 s
start: 2025-01-03 06:00
%s
platforms: [{template: a}]
templates: {a: {vars: {%s}, rules: [{on: start, do: %q}]}}`
	for _, name := range []string{"time_of_day", "weekday"} {
		for _, c := range [][3]string{
			{"", "NAME: 6", "NAME += 1; observe(x, NAME)"},
			{"", "", "NAME = 7; observe(x, NAME)"},
			{"", "", "for NAME in range(8): gauge(y, NAME)\nobserve(x, 7)"},
			{"", `mode: '"NAME"'`, "observe(x, 7 if mode == 'NAME' else 0)"},
			{"tables: {NAME: {rows: {1: 7}}}", "", "observe(x, NAME(1))"},
			{"tables: {t: {rows: {NAME: 7, other: 1}}}", "", "observe(x, t(NAME))"},
			{"functions: {f(NAME): NAME + 1}", "", "observe(x, f(6))"},
			{"places: {NAME: [7 m, 0 m]}", "", "observe(x, distance(NAME))"},
		} {
			written := strings.ReplaceAll(fmt.Sprintf(text, c[0], c[1], c[2]), "NAME", name)
			scenarioOf(t, written).Run().Expect("x.sum", 7, 0)
		}
	}
	scenarioOf(t, fmt.Sprintf(text, "", "came: time_of_day", "pass")).Refused("write (time_of_day)")
	scenarioOf(t, fmt.Sprintf(text, "", "came: (time_of_day)", "observe(x, came)")).Run().Expect("x.sum", 6*3600, 0)
}
