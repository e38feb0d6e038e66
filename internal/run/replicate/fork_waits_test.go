package replicate_test

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// waiting is a scenario in which one wait of the pump begins by 1 h, and observes its end. It takes
// further keys, and those of the pump. The variable scale changes during the wait.
const waiting = `
model: platforms
end: 30 h
%s
messages: {call: {n: number}}
tables:
  shares: {between: linear, rows: {1 h: 0, 4 h: 0.3, 9 h: 1}}
  by_time: {rows: {0 h: 4 h, 80 min: 20 h}}
functions:
  padded(x): |
    extra = uniform(0 h, 2 h)
    return x + scale * extra
templates:
  base: {vars: {scale: 1}, rules: [{at: 90 min, do: scale = 4}]}
  pump: {extends: base, %s}
  shop:
    parts:
      desk: {is: resource, preemption: resume}
      bench: {is: resource, preemption: restart}
      shelf: {is: buffer}
      boss: {is: ticket, for: desk}
      chief: {is: ticket, for: bench}
    rules:
      - {at: 2 h, do: "boss.request(priority=-1, hold=2 h)"}
      - {at: 3 h, do: "chief.request(priority=-1, hold=1 h)"}
platforms: [{template: pump}, {template: shop}]
`

// kindsOfWaits holds further keys of the scenario, and the keys of the pump. LAW is the length.
func kindsOfWaits() [][2]string {
	const desk, shifts = `parts: {x: {is: ticket, for: desk}}, `, `{at: 3 h, do: x.switch_off()}, {at: 4 h, do: x.switch_on()}`
	const late = "lookahead: 4 h"
	return [][2]string{
		{"", `rules: [{every: "LAW", END}]`},
		{"", `rules: [{at: "LAW", END}]`},
		{"", `rules: [{at: "LAW", every: "exponential(1 min)", END}]`},
		{"", `rules: [{at: 1 h, every: "LAW", if: now > 1 h, END}]`},
		{"", `rules: [{every: "LAW", stretch: 2, END}]`},
		{"", `rules: [{at: 1 h, after: "LAW", END}]`},
		{"", `process: "wait(1 h)\nwait(LAW)\nobserve(ended, now)"`},
		{"", `process: "wait(scale > 9, LAW)\nobserve(ended, now)"`},
		{"", `parts: {x: {is: failure, after: "LAW"}}, rules: [{on: x.down, END}]`},
		{"", `parts: {x: {is: failure, after: "LAW"}}, rules: [{on: x.down, END}, ` + shifts + `]`},
		{"", `parts: {x: {is: failure, after: 1 h, repair: "LAW"}}, rules: [{on: x.up, END}]`},
		{"", desk + `rules: [{at: 1 h, do: "x.request(hold=LAW)"}, {on: x.released, END}]`},
		{"", desk + `process: "wait(150 min)\nwait(x.request(hold=LAW))\nobserve(ended, now)"`},
		{"", desk + `process: "wait(1 h)\nwait(x.request())\nwait(LAW)\nobserve(ended, now)"`},
		{late, desk + `rules: [{at: 1 h, do: "x.request(hold=LAW)"}, {on: x.released, END}]`},
		{"", `parts: {x: {is: ticket, for: bench}}, rules: [{at: 0 h, do: "x.request(hold=LAW)"}, {on: x.released, END}]`},
		{"", `parts: {x: {is: ticket, for: bench}}, process: "wait(x.request())\nwait(LAW)\nobserve(ended, now)"`},
		{"", `parts: {r: {is: resource, capacity: 0}, x: {is: ticket, for: r}}, ` +
			`rules: [{at: 1 h, do: "x.request(patience=LAW)"}, {on: x.refused, END}]`},
		{"", `parts: {x: {is: porter, for: shelf}}, rules: [{at: 1 h, do: "x.get(patience=LAW)"}, {on: x.refused, END}]`},
		{late, `parts: {x: {is: porter, for: shelf}}, rules: [{at: 1 h, do: "x.get(patience=LAW)"}, {on: x.refused, END}]`},
		{"", `parts: {x: {is: dispatcher, task: call}, crew: {is: responder, task: call, enabled: false}}, ` +
			`rules: [{at: 1 h, do: "x.add(call(1), patience=LAW)"}, {on: x.refused, END}]`},
		{"", `parts: {x: {is: tool, shift_end: resume}}, rules: [{at: 1 h, do: "x.work(LAW)"}, {on: x.done, END}, ` + shifts + `]`},
		{"", `parts: {x: {is: tool, shift_end: restart}}, rules: [{at: 0 h, do: "x.work(LAW)"}, {on: x.done, END}, ` + shifts + `]`},
		{"", `parts: {x: {is: sensor, range: 1 m, every: "LAW"}}, rules: [{on: x.scanned, END}]`},
		{"", `parts: {x: {is: sensor, range: 1 m, first: "LAW", every: "uniform(8 h, 9 h)"}}, rules: [{on: x.scanned, END}]`},
		{"", `parts: {x: {is: effector, reach: 1 m, targets: shop, every: "LAW"}}, rules: [{on: x.done, END}]`},
		{"", `parts: {x: {is: effector, reach: 1 m, targets: shop, every: 1 h, takes: "LAW"}}, rules: [{on: x.done, END}]`},
		{"routes: {way: [[1 m, 0 m], [2 m, 0 m]]}", `parts: {x: {is: mover, speed: 1 m/s, pause: "LAW"}}, ` +
			`rules: [{on: start, do: x.follow(way)}, {on: x.arrived, END}]`},
	}
}

// randomLaw returns a length of some hours.
func randomLaw(r *sim.Rand, depth int) string {
	forms := []string{
		"uniform(1 h, 8 h)", "exponential(5 h)", "weibull(5 h, 3)", "lognormal(4 h, 0.5)", "gamma(1 h, 5)",
		"triangular(0 h, 2 h, 12 h)", "max(normal(5 h, 2 h), 1 min)", "randint(1, 7) * 1 h", "empirical(shares)",
		"weibull(scale * 5 h, 2)", "uniform(1 h, 2 * by_time(now))", "exponential(uniform(2 h, 9 h))",
		"(A + A) / 2", "min(A, 2 * A)", "(A if chance(0.3) else 2 * A)", "choice(A, 3 h, 6 h, weights=[2, 1, 1])",
		"padded(A)", "(A if scale < 2 else 20 h)",
	}
	if depth == 0 {
		forms = forms[:slices.Index(forms, "(A + A) / 2")]
	}
	law := forms[r.IntN(int64(len(forms)))]
	for strings.Contains(law, "A") {
		law = strings.Replace(law, "A", randomLaw(r, depth-1), 1)
	}
	return law
}

// endOfWait returns the hour at which the wait has ended, or infinity.
func endOfWait(r replicate.Result) float64 {
	if ended := r.Series["ended"]; ended.Count > 0 {
		return ended.Min / 3600
	}
	return math.Inf(1)
}

// distanceOf is the statistic of Kolmogorov and Smirnov for two samples of one size.
func distanceOf(a, b []float64) (distance float64) {
	share := func(sample []float64, x float64) float64 {
		below, _ := slices.BinarySearch(sample, x+1e-9)
		return float64(below) / float64(len(sample))
	}
	slices.Sort(a)
	slices.Sort(b)
	for _, x := range slices.Concat(a, b) {
		distance = max(distance, math.Abs(share(a, x)-share(b, x)))
	}
	return distance
}

// Nothing but the wait is random, so all runs whose wait has not ended are in the same state.
func TestForksHaveTheDistributionOfTheRunsThatWereInTheSameState(t *testing.T) {
	tier.Full(t)
	r := sim.NewRand(1, 1)
	kinds, n := slices.Repeat(kindsOfWaits(), 2), 300
	if !tier.IsSlow() {
		sim.Shuffle(&r, kinds)
		kinds, n = kinds[:6], 80
	}
	for _, kind := range kinds {
		pump := strings.NewReplacer("LAW", randomLaw(&r, 1), "END", `once: true, do: "observe(ended, now)"`).Replace(kind[1])
		at := []sim.Duration{3 * sim.Hour, 210 * sim.Minute, 270 * sim.Minute}[r.IntN(3)]
		t.Run(fmt.Sprint(kind[0], pump, at), func(t *testing.T) {
			text := fmt.Sprintf(waiting, kind[0], pump)
			if !strings.Contains(pump, "for: ") && !strings.Contains(pump, "shop") { // Its setup takes time.
				text = text[:strings.Index(text, "  shop:")] + "platforms: [{template: pump}]"
			}
			s := newStudy(t, text)
			setup := s.setup()
			var fromStart, forks []float64
			for seed := uint64(1); len(fromStart) < n; seed++ {
				if end := endOfWait(run(t, setup, replicate.Options{Seed: seed}).Result); end >= at.Seconds()/3600 {
					fromStart = append(fromStart, end)
					s.seed = seed
				}
			}
			from := s.snapshot(at)
			for seed := range uint64(n) {
				forks = append(forks, endOfWait(run(t, setup, replicate.Options{From: from, Seed: seed}).Result))
			}
			// Equal distributions exceed this limit once in 10,000 times.
			if got, limit := distanceOf(fromStart, forks), 2.23*math.Sqrt(2/float64(n)); got > limit || fromStart[0] == fromStart[n-1] {
				t.Errorf("the distance is %.3f, want at most %.3f; the runs end from %.2f h with the median %.2f h, "+
					"the forks from %.2f h with %.2f h", got, limit, fromStart[0], fromStart[n/2], forks[0], forks[n/2])
			}
		})
	}
}

func TestAChangedDistributionAppliesToTheWaitsInProgress(t *testing.T) {
	for _, pump := range []string{
		`rules: [{every: params.x, once: true, do: count(faults)}]`,
		`rules: [{when: now > 0 s, after: params.x, do: count(faults)}]`,
		`process: "wait(params.x)\ncount(faults)"`,
		`parts: {x: {is: failure, after: params.x}}, rules: [{on: x.down, do: count(faults)}]`,
		`parts: {r: {is: resource}, x: {is: ticket, for: r}}, process: "wait(x.request(hold=params.x))\ncount(faults)"`,
	} {
		s := newStudy(t, fmt.Sprintf(changeable, `"uniform(50 h, 60 h)"`, pump, ""))
		from := s.snapshot(9 * sim.Hour)
		for now, want := range map[string]float64{
			"uniform(0 h, 13 h)":  50,  // half of what is left lies before the end at 11 h
			"uniform(1 h, 2 h)":   100, // overdue, so at once
			"normal(1 h, 1 s)":    100, // far beyond what rejection could find
			"weibull(1 min, 0.5)": 91,  // 1 - exp(sqrt(540) - sqrt(660))
		} {
			r, err := s.with("params.x=" + now).fork(from)
			if err != nil || math.Abs(faults(r)-want) > 3.5*math.Sqrt(want*(100-want)/100) || len(r.Warnings) > 1 {
				t.Errorf("%s, with %s: got %g faults, %q and %v, want %g", pump, now, faults(r), r.Warnings, err, want)
			}
		}
	}
}

func TestAChangeReachesAWaitInProgressOrSaysThatItDoesNot(t *testing.T) {
	const then, missed = `\ncount(faults)"`, "goes on with the old value"
	const switched = `uniform(90 min, 110 min) if params.x < inf else inf`
	const switchedLate = `uniform(130 min, 10 h) if params.x < inf else inf`
	const failure = `rules: [{on: f.down, do: count(faults)}], parts: {f: {is: failure, after: "`
	for _, c := range []struct {
		pump, was, now string
		// faults is the number between the fork at 9 h and the end at 11 h.
		faults float64
		said   string
	}{
		{`process: "wait(1 h)\nwait(params.x)` + then, "inf", "590 min", 100, ""},
		{`process: "wait(1 h)\nwait(params.x)` + then, "inf", "610 min", 0, ""},
		{`process: "wait(now > 1 d, params.x)` + then, "inf", "2 h", 100, ""},
		{failure + switched + `"}}`, "inf", "1 h", 100, ""},
		{failure + switchedLate + `"}}`, "inf", "1 h", 0, ""},
		{`process: "wait(` + switchedLate + `)` + then, "inf", "1 h", 0, ""},
		{`process: "size = uniform(1, 2)\nwait(size * params.x)` + then, "20 h", "1 h", 0, "wait(size * params.x) " + missed},
		{`process: "m = params.x\nwait(uniform(m, 2 * m))` + then, "20 h", "1 h", 0, "wait(uniform(m, 2 * m)) " + missed},
		{`vars: {k: "uniform(1, 2)"}, ` + failure + `uniform(k * params.x, 3 * params.x)"}}`, "20 h", "1 h", 100, ""},
		{`vars: {gap: 1 h}, process: "wait(gap)\nwait(params.x)` + then, "20 h", "1 h", 100, ""},
	} {
		s := newStudy(t, fmt.Sprintf(changeable, c.was, c.pump, ""))
		r, err := s.with("params.x=" + c.now).fork(s.snapshot(9 * sim.Hour))
		check(t, err)
		said := fmt.Sprint(r.Warnings)
		if faults(r) != c.faults || !strings.Contains(said, c.said) || strings.Contains(said, missed) != (c.said != "") {
			t.Errorf("%s, with %s: got %g faults and %s, want %g and %q", c.pump, c.now, faults(r), said, c.faults, c.said)
		}
	}
}

func TestAForkIsRefusedWhileAStoredDrawIsPendingOrHeld(t *testing.T) {
	const ticket = `parts: {r: {is: resource}, x: {is: ticket, for: r}}, `
	const store = `parts: {s: {is: store, capacity: 1}}, `
	const aging = `vars: {life: "uniform(2 h, 3 h)", age: 0 h}, rules: [{every: 1 h, do: age += 1 h}, `
	const functions = `functions: {retire(t): "if now > t: remove()", overdue(t): "if now > t: return 1\nreturn 0"}, `
	const stored = "the time that is drawn here is "
	for _, c := range []struct {
		pump, want string
		// endsBy is a time from which forks are allowed again, or 0.
		endsBy sim.Duration
	}{
		{`process: "life = uniform(2 h, 3 h)\nwait(life)\nwait(9 h)"`, stored + "kept in life", 4 * sim.Hour},
		{`process: "a = uniform(1 h, 2 h)\nb = 2 * a\nwait(2 h)\nwait(b)"`, stored + "kept in b", 7 * sim.Hour},
		{`process: "due = now + uniform(2 h, 3 h)\nwait(now > due)"`, stored + "kept in due", 4 * sim.Hour},
		{ticket + `rules: [{on: start, do: "t = uniform(2 h, 3 h); x.request(hold=t)"}]`, stored + "stored", 4 * sim.Hour},
		{`vars: {life: "uniform(2 h, 3 h)"}, rules: [{at: life, do: count(n)}]`, stored + "stored", 4 * sim.Hour},
		{`vars: {life: exponential(9 h)}, rules: [{at: 5 h, after: life, do: count(n)}]`, stored + "kept in life", 0},
		{`vars: {q: {list: s, max: 2}}, rules: [{on: start, do: q.append(exponential(1 h))}, {at: 5 h, after: "q[0]", do: q.clear()}]`,
			stored + "kept in q", 0},
		{`parts: {x: {is: radio, range: 1 m, delay: "uniform(2 h, 3 h)"}}, rules: [{on: [start, x.ping], do: x.send(ping())}]`,
			"is still running", 4 * sim.Hour},
		{`vars: {q: {list: s, max: 2, values: [2 h, 3 h]}}, process: "wait(q[randint(0, 1)])"`, "what else it reads", 4 * sim.Hour},
		{aging + `{when: age >= life, do: count(n)}]`, stored + "kept in life", 0},
		{aging + `{every: 1 h, if: age >= life, do: count(n)}]`, stored + "kept in life", 0},
		{aging + `{every: 1 h, do: "if age >= life: remove()"}]`, stored + "kept in life", 4 * sim.Hour},
		{aging + `{every: 1 h, do: "worn = age >= life\nif worn: count(n)"}]`, stored + "kept in life", 0},
		{aging + `{every: 1 h, do: "retire(life)"}]`, stored + "kept in life", 4 * sim.Hour},
		{`process: "life = uniform(2 h, 3 h)\nwhile now < life: wait(1 h)\nwait(9 h)"`, stored + "kept in life", 4 * sim.Hour},
		{`process: "life = uniform(2 h, 3 h)\nfor i in range(life / 1 h): wait(1 h)"`, stored + "kept in life", 4 * sim.Hour},
		{`parts: {s: {is: store, capacity: 9 h, level: "uniform(2 h, 3 h)", drain: 1}}`, stored + "passed to s", 0},
		{`vars: {life: "uniform(2 h, 3 h)"}, parts: {s: {is: store, capacity: 1, drain: 1 / life}}`, stored + "kept in life", 0},
		{store + `process: "life = uniform(2 h, 3 h)\ns.set_drain(1 / life)\nwait(s.empty)"`, stored + "passed to s", 0},
		{store + `process: "size = uniform(2, 3)\ns.set_drain(1 / (size * 1 h))\nwait(s.empty)"`, "", 0},
		{store + `process: "s.set_drain(uniform(0.1/h, 0.2/h))\nwait(s.empty)"`, "", 0},
		{`process: "due = uniform(2 h, 3 h)\nwait(2 h)\nobserve(n, 1 if now > due else 0)\nobserve(m, overdue(due))"`, "", 0},
		{aging + `{every: 1 h, record: ages, columns: {worn: now > life}}]`, "", 0},
		{`process: "while true:\n  x = uniform(2 h, 3 h)\n  if x > 150 min: count(n)\n  wait(2 h)"`, "", 0},
		{`vars: {size: "uniform(2, 3)"}, process: "wait(size * 1 h)"`, "", 0},
		{`vars: {mean: "uniform(2 h, 3 h)"}, process: "wait(weibull(mean, 2))"`, "", 0},
		{`vars: {noise: "uniform(2 h, 3 h)"}, rules: [{at: 5 h, do: "observe(n, noise)"}]`, "", 0},
	} {
		s := newStudy(t, "{model: platforms, end: 20 h, messages: {ping: {}}, platforms: [{template: pump}], "+functions+
			"templates: {pump: {"+c.pump+"}}}")
		_, err := s.fork(s.snapshot(sim.Hour))
		if (err == nil) != (c.want == "") || (err != nil && !(usage.Is(err) && strings.Contains(err.Error(), c.want))) {
			t.Errorf("%s: got %v, want %q", c.pump, err, c.want)
		}
		if c.endsBy > 0 {
			_, err = s.fork(s.snapshot(c.endsBy))
			check(t, err)
		}
	}
}

// A trial is forked every hour of the pump's life, so each fork draws from the record of the last.
func TestSplittingFindsAPumpThatOutlivesItsDistribution(t *testing.T) {
	tier.Full(t)
	for _, life := range []string{`parts: {x: {is: failure, after: "weibull(2 h, 2)"}}, rules: [{on: x.down, do: remove()}, TICK]`,
		`rules: [{on: start, after: "weibull(2 h, 2)", do: remove()}, TICK]`} {
		s := newStudy(t, `{model: platforms, end: 9 h, platforms: [{template: pump}], templates: {pump: {`+
			strings.Replace(life, "TICK", "{every: 1 h, do: count(hours)}", 1)+`}}}`)
		split := &scenario.Split{Series: "hours", Levels: []float64{1, 2, 3, 4, 5}, Effort: 60, Every: sim.Minute}
		var results struct{ Probability float64 }
		check(t, json.Unmarshal(run(t, s.setup(), replicate.Options{Split: split}).Results, &results))
		wantAbout(t, math.Log(results.Probability), -2.5*2.5, 1.5)
	}
}

func TestForksOfAQueueDrawTheRestOfEachServiceAnew(t *testing.T) {
	s := newStudy(t, `{model: queue, end: 150 s, params: {arrival_rate: 0/s, customers: 1, warmup: 0 s, service_time: "uniform(100 s, 200 s)"}}`)
	served := func(r replicate.Result) float64 { return r.Series["served"].Sum }
	wantAbout(t, s.mean(200, replicate.Options{From: s.snapshot(100 * sim.Second)}, served), 0.5, 0.12)
}
