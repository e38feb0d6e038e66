package platforms_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

func caseOf(t *testing.T, format string, args ...any) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(format, args...))
}

// expectWarningOn checks the one warning about a subject. If want is empty, there must be none.
func expectWarningOn(t *testing.T, warnings []string, subject, want string) {
	t.Helper()
	isOther := func(w string) bool { return !strings.Contains(w, subject) }
	got := slices.DeleteFunc(slices.Clone(warnings), isOther)
	if len(got) != min(len(want), 1) || want != "" && !strings.Contains(got[0], want) {
		t.Errorf("got the warnings %q, want %q", got, want)
	}
}

// Two equal exponential machines with room for n between them are an M/M/1 queue of n+2 places.
func TestTwoMachinesMakeWhatTheirBufferAllows(t *testing.T) {
	for _, c := range []struct {
		room               float64
		lookahead, warning string
	}{{0, "0", ""}, {1, "0", ""}, {4, "0", ""}, {1, "1 ms", ""}, {0, "200 ms", "each put and each get"}} {
		r := caseOf(t, `
end: 20000 min
lookahead: %s
messages: {piece: {n: number}}
templates:
  saw:
    vars: {made: 0}
    parts: {hand: {is: porter, for: stock}}
    rules: [{on: [start, hand.delivered], after: exponential(1 min), do: made += 1; hand.put(piece(made))}]
  mill:
    vars: {taken: 0}
    parts: {hand: {is: porter, for: stock}, stock: {is: buffer, item: piece, capacity: %g}}
    rules:
      - {on: [start, hand.got], after: exponential(1 min), do: hand.get()}
      - {on: hand.got, do: "taken += 1; observe(disorder, abs(hand.item.n - taken))"}
platforms: [{template: saw}, {template: mill}]
`, c.lookahead, c.room).Run()
		idle := 1 / (c.room + 3)
		r.Expect("disorder.count", 20000*(1-idle), 350)
		r.Expect("mill.stock.blocked.mean", idle, 0.02)
		r.Expect("mill.stock.starved.mean", idle, 0.02)
		r.Expect("mill.stock.level.max", c.room, 0)
		r.Expect("disorder.max", 0, 0)
		expectWarningOn(t, r.Final.Warnings(), "", c.warning)
	}
}

const oneErrand = `
end: 1 min
lookahead: 0
messages: {piece: {}}
templates:
  user:
    parts: {hand: {is: porter, for: stock}}
    rules:
      - {on: start, do: "%s"}
      - {at: 30 s, do: hand.cancel()}
      - {on: [hand.got, hand.delivered], do: "observe(served, it.waited)"}
      - {on: hand.refused, do: "observe(refused, it.waited, label=it.reason)"}
  shed: {parts: {stock: {is: buffer, %s}}, rules: [{at: 9 s, do: %s}]}
platforms: [{template: user}, {template: shed}]
`

func TestAnErrandEndsWhenItIsServedOrRefused(t *testing.T) {
	for _, c := range []struct {
		errand, settings, owner, outcome string
		after                            float64
	}{
		{"hand.get()", "level: 1", "pass", "served", 0},
		{"hand.get()", "level: inf, capacity: 0, item: piece", "pass", "served", 0},
		{"hand.get()", "level: 1, enabled: false", "stock.switch_on()", "served", 9},
		{"hand.put()", "capacity: 0 if now < 7 s else 1", "pass", "served", 7},
		{"hand.put(patience=2 s)", "capacity: 1, level: 1", "pass", "refused.of.patience", 2},
		{"hand.get()", "level: 0", "pass", "refused.of.cancelled", 30},
		{"hand.get()", "level: 0", "remove()", "refused.of.gone", 9},
		{"hand.get(at=self)", "level: 1", "pass", "refused.of.gone", 0},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			r := caseOf(t, oneErrand, c.errand, c.settings, c.owner).Run()
			r.Expect(c.outcome+".max", c.after, 1e-8)
			r.Expect("served.count", 1-r.Number("refused.count"), 0)
		})
	}
}

func TestMistakesWithBuffersAreNamed(t *testing.T) {
	caseOf(t, oneErrand, "hand.get()", "capacity: 1.5", "pass").Refused("not a whole number")
	caseOf(t, oneErrand, "hand.put(piece())", "level: 0", "pass").
		Refused("does not hold items of the type piece", "no platform receives")
	for _, c := range [][3]string{
		{"hand.get(); hand.get()", "level: 0", "is still waiting"},
		{"hand.put()", "item: piece", "has no item to put"},
		{"hand.get()", "level: 3, capacity: 2", "at most 2"},
	} {
		_, err := caseOf(t, oneErrand, c[0], c[1], "pass").Try(node.Options{})
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: got %v", c, err)
		}
	}
}

func TestAPlatformFillsItsOwnLargeBufferAtOnce(t *testing.T) {
	caseOf(t, `
end: 1 s
lookahead: 0
templates:
  shed:
    parts: {stock: {is: buffer, capacity: 5000}, hand: {is: porter, for: stock}}
    rules: [{on: [start, hand.delivered], do: hand.put()}]
platforms: [{template: shed}]
`).Run().Expect("shed.stock.level.min", 5000, 0)
}

func TestTheLineOfTheManualIsShortAndRuns(t *testing.T) {
	text := string(yamlBlocks(t, "guides/lines.md")[0])
	if lines := strings.Count(text, "\n"); lines >= 30 {
		t.Errorf("it has %d lines", lines)
	}
	text, _, _ = strings.Cut(text, "sweep:")
	r := runWithoutWarnings(t, []byte(text))
	r.Expect("per_day", 181, 10)
	expectWarningOn(t, r.Final.Warnings(), "", "")
}

// A piece takes 3 h, and the tool is closed from 2 h to 4 h.
func TestMoreToolsThanLabelsHaveATotal(t *testing.T) {
	for _, platforms := range []string{"{template: job, count: 1001}", "{template: source}"} {
		r := caseOf(t, `
end: 2 h
templates:
  source: {rules: [{on: start, do: "for i in range(1001): spawn(job)"}]}
  job: {parts: {saw: tool}, rules: [{on: start, do: saw.work(1 h)}]}
platforms: [%s]
`, platforms).Run()
		r.Expect("job.saw.busy.mean", 1001.0/2, 1e-9)
	}
}

func TestShiftsAndFailuresInterruptATool(t *testing.T) {
	for _, c := range []struct {
		settings, at1h string
		done, busy     float64
	}{
		{"shift_end: finish", "pass", 3, 3},
		{"shift_end: resume", "pass", 5, 3},
		{"shift_end: restart", "pass", 7, 5},
		{"on_failure: resume", "saw.fail()", 6, 3},
		{"on_failure: restart", "saw.switch_off(); saw.fail()", 7, 4},
		{"on_failure: finish, shift_end: resume", "saw.fail()", 5, 3},
		{"shift_end: resume", "saw.cancel(); saw.work(1 h)", 2, 2},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			r := caseOf(t, `
end: 10 h
tables: {hours: {rows: {0 h: 1, 2 h: 0, 4 h: 1}}}
templates:
  shop:
    parts: {saw: {is: tool, open: hours(now), %s}}
    rules:
      - {on: start, do: saw.work(3 h)}
      - {at: 1 h, do: %s}
      - {at: 3 h, do: saw.repair(); saw.switch_on()}
      - {on: saw.done, do: "observe(done, now)"}
platforms: [{template: shop}]
`, c.settings, c.at1h).Run()
			r.Expect("done.sum", 3600*c.done, 0)
			r.Expect("shop.saw.busy.mean", c.busy/10, 1e-12)
		})
	}
}
