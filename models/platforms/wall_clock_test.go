package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/sim"
)

func TestATimeOfDayIsTheWalls(t *testing.T) {
	const start = "start: 2026-03-02 06:00Z\n"
	for rule, hour := range map[string]float64{
		`at: "14:00"`: 14, `at: 2 pm`: 14, `at: 14 h`: 20, `at: "2:00", every: 1 d`: 2,
	} {
		c := single(t, `{rules: [{`+rule+`, do: "observe(x, time_of_day)"}]}`, start)
		c.Run().Expect("x.mean", hour*3600, 0)
		if warnings := c.Load().Warnings; len(warnings) > 0 {
			t.Errorf("%s: %q", rule, warnings)
		}
	}
	single(t, `{rules: [{at: "0:30", do: pass}]}`, start).Refused(`"12:30 am" for the first, or "30m"`)
	const noon = start + `params: {noon: "12:00"}`
	single(t, `{rules: [{at: params.noon, do: "observe(x, now)"}]}`, noon).Run().Expect("x.mean", 6*3600, 0)
	single(t, `{rules: [{at: params.noon + 1 h, do: pass}]}`, noon).Refused("params.noon is written as a time of day")
	single(t, `{vars: {t: params.noon}, rules: [{at: t, do: pass}]}`, noon).Refused("t is written as a time of day")
	p := platformtest.New(t, platforms.Model(), start+`end: "14:00"`+"\n"+`warm_up: "7:00"`+
		"\ntemplates: {a: {}}\nplatforms: [{template: a}]").Load().Program
	if p.End != sim.Time(8*sim.Hour) || p.WarmUp != sim.Time(sim.Hour) {
		t.Errorf("the run counts from %v to %v", p.WarmUp, p.End)
	}
}

func TestALatePlatformKeepsThePhaseOfItsTurns(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 10 d
templates:
  ward: {rules: [{at: 3 h, every: 1 d, do: spawn(patient)}]}
  patient:
    vars: {gap: 5 h}
    rules:
      - {at: 10:00 am, every: 1 d, do: "observe(round_at, time_of_day); remove()"}
      - {at: 1 h, every: gap, do: "observe(phase, now % (5 h))"}
platforms: [{template: ward}]`).Run()
	for path, want := range map[string]float64{
		"round_at.count": 10, "round_at.min": 36000, "round_at.max": 36000, "phase.min": 3600, "phase.max": 3600,
	} {
		r.Expect(path, want, 0)
	}
}

func TestAFixedOffsetIsRefusedIfTheDataShowsSummerTime(t *testing.T) {
	log := func(offsetOfDay func(day int) string) string {
		text := "time,talk (min)\n"
		for day := range 9 {
			text += fmt.Sprintf("2026-03-%d 08:10:00%s,5\n", 23+day, offsetOfDay(day))
		}
		return text
	}
	spring := log(func(day int) string { return fmt.Sprintf("+0%d:00", 1+day/6) })
	desk := func(start, end, capacity, calls string) *platformtest.Case {
		return platformtest.New(t, platforms.Model(), "start: 2026-03-23 00:00"+start+"\nend: "+end+`
inputs: calls.csv
messages: {call: {talk: duration}}
tables: {rota: {repeat: `+capacity+`}}
templates:
  desk:
    accepts: [call]
    rules: [{on: outside.call, do: "observe(open, rota(now))"}]
platforms: [{template: desk}]`, "calls.csv", calls)
	}
	const daily = `1 d, rows: {"8:00": 1, "16:00": 0}`
	desk("+01:00", "9 d", daily, spring).Refused("from +01:00 to +02:00")
	for _, c := range []*platformtest.Case{
		desk(" Europe/Berlin", "9 d", daily, spring),
		desk("+01:00[Europe/Berlin]", "9 d", daily, spring),
		desk(" Europe/Berlin", "9 d", daily, log(func(int) string { return "" })),
		desk("+01:00", "6 d", daily, spring),
		desk("+01:00", "9 d", "5 h, rows: {0 h: 1}", spring),
		desk("+01:00", "9 d", daily, log(func(int) string { return "Z" })),
		desk("+01:00", "9 d", daily, log(func(day int) string { return fmt.Sprintf("+0%d:00", day%2) })),
	} {
		c.Run().Expect("open.min", 1, 0)
	}
	desk(" Europe/Berlin", "9 d", daily, "time,talk (min)\n2026-03-29 02:30,5").Refused("does not exist")
	desk(" Europe/Berlin", "1 yr", daily, "time,talk (min)\n2026-10-25 02:30,5").
		Refused(`+02:00" for the first, or "2026-10-25 02:30:00+01:00"`)
	desk(" Europe/Berlim", "9 d", daily, spring).Refused("unknown time zone")
}

// wallTrial is a few days around a change of the clocks, with times of day close to that change.
type wallTrial struct {
	start time.Time
	// from and until are minutes since midnight.
	from, until int
	day         time.Weekday
}

const wallTrialMinutes = 4 * 24 * 60

func drawWallTrial(t *testing.T, r *rand.Rand) wallTrial {
	names := []string{"Europe/Berlin", "Europe/London", "America/New_York", "America/St_Johns", "America/Havana",
		"America/Santiago", "America/Nuuk", "Australia/Lord_Howe", "Australia/Adelaide", "Pacific/Chatham"}
	zone, err := time.LoadLocation(names[r.IntN(len(names))])
	if err != nil {
		t.Fatal(err)
	}
	_, change := time.Date(2009+r.IntN(50), time.Month(1+6*r.IntN(2)), 15, 0, 0, 0, 0, zone).ZoneBounds()
	near := func() int { return (minuteOfDay(change) + 15*(r.IntN(13)-6) + 1440) % 1440 }
	w := wallTrial{start: change.Add(-time.Duration(1+r.IntN(200)) * 15 * time.Minute), from: near(), day: change.Weekday()}
	for w.until = near(); w.until == w.from; {
		w.until = 15 * r.IntN(96)
	}
	return w
}

func minuteOfDay(date time.Time) int { return date.Hour()*60 + date.Minute() }

func (w wallTrial) scenario() string {
	clock := func(minute int) string { return fmt.Sprintf("%d:%02d", minute/60, minute%60) }
	return strings.NewReplacer("FROM_MIN", fmt.Sprint(w.from, " min"), "FROM", clock(w.from), "UNTIL", clock(w.until),
		"DAY", w.day.String()[:3], "START", w.start.Format("2006-01-02 15:04Z07:00 ")+w.start.Location().String(),
	).Replace(`
start: START
end: 4 d
tables:
  rota: {repeat: 1 d, rows: {"FROM": 1, "UNTIL": 0}}
  week: {repeat: 1 week, rows: {"DAY FROM": 1, "DAY UNTIL": 0}}
  ramp: {repeat: 1 d, between: linear, rows: {"0:00": 0 min, "24:00": 1440 min}}
templates:
  a:
    rules:
      - {when: time_of_day >= FROM_MIN, record: log, columns: {what: '"time"'}}
      - {when: weekday == DAY, record: log, columns: {what: '"day"'}}
      - {when: rota(now) > 0, record: log, columns: {what: '"rota"'}}
      - {when: week(now) > 0, record: log, columns: {what: '"week"'}}
      - {when: ramp(now) > FROM_MIN + 1 ms, record: log, columns: {what: '"ramp"'}}
      - {at: "FROM", every: 1 d, record: log, columns: {what: '"daily"'}}
      - {at: 25 h, do: spawn(late)}
  late: {rules: [{at: "FROM", every: 1 d, record: log, columns: {what: '"late"'}}]}
platforms: [{template: a}]`)
}

// polled returns the minutes at which each rule must fire, by reading the clock every minute.
func (w wallTrial) polled() map[string][]float64 {
	fired := map[string][]float64{}
	held := map[string]bool{}
	isWithin := func(x, from, until, period int) bool { return (x-from+period)%period < (until-from+period)%period }
	const day, week = 1440, 7 * 1440
	shown := func(date time.Time) int {
		_, offset := date.Zone()
		return int(date.Unix()+int64(offset)) / 60
	}
	due := shown(w.start) + (w.from-minuteOfDay(w.start)+day)%day
	for m := range wallTrialMinutes {
		date := w.start.Add(time.Duration(m) * time.Minute)
		minute, midnight := minuteOfDay(date), int(w.day)*day
		for what, holds := range map[string]bool{
			"time": minute >= w.from,
			"ramp": minute >= w.from,
			"day":  date.Weekday() == w.day,
			"rota": isWithin(minute, w.from, w.until, day),
			"week": isWithin(int(date.Weekday())*day+minute, midnight+w.from, midnight+w.until, week),
		} {
			// The ramp's condition is false for the first millisecond, also when the clocks go back to it.
			if holds && (!held[what] || (what == "ramp" && minute == w.from)) {
				fired[what] = append(fired[what], float64(m))
			}
			held[what] = holds
		}
		if shown(date) >= due {
			due += day
			fired["daily"] = append(fired["daily"], float64(m))
			if m >= 25*60 {
				fired["late"] = append(fired["late"], float64(m))
			}
		}
	}
	return fired
}

func TestRulesFollowTheClocksOfAZone(t *testing.T) {
	for seed := range tier.Pick[uint64](40, 2000) {
		w := drawWallTrial(t, rand.New(rand.NewPCG(seed, 0)))
		if w.from == 0 { // Such a condition on the time of day always holds.
			continue
		}
		rows := tablesOf(t, platformtest.New(t, platforms.Model(), w.scenario()))("log")
		for what, want := range w.polled() {
			got := columnWhere(rows, "time_s", "what", what)
			isSame := func(seconds, minute float64) bool { return math.Abs(seconds-60*minute) < 2e-3 }
			if !slices.EqualFunc(got, want, isSame) {
				t.Fatalf("seed %d: %s fires at %v s, not at %v min, in %s", seed, what, got, want, w.scenario())
			}
		}
	}
}
