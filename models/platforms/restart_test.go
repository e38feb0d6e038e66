package platforms_test

import (
	"fmt"
	"testing"
)

const shiftTable = `tables: {shift: {repeat: 1 d, rows: {"08:00-16:00": 1}, otherwise: 0}}`

func TestARunWarnsOfAPieceThatRestartsForEver(t *testing.T) {
	const shifts, failures = "open: shift(now), shift_end: restart", "on_failure: restart"
	for _, c := range []struct{ tool, uptime, takes, interrupted, want string }{
		{shifts, "inf", "9 h", "pass", "needs 9h without interruption, but the longest shift lasts 8h"},
		{shifts, "inf", "8 h", "pass", ""},
		{shifts, "inf", "9 h", "heat.cancel(); heat.work(9 h)", ""},
		{"open: shift(now), shift_end: resume", "inf", "9 h", "pass", ""},
		{failures, "5 h", "6 h", "pass", "between failures that it can expect is about 5h"},
		{failures, "exponential(1 h)", "20 h", "pass", "needs 20h"},
		{failures, "exponential(1 h)", "2 h", "pass", ""},
		{"on_failure: resume", "5 h", "6 h", "pass", ""},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			r := caseOf(t, `
end: 30 d
%s
templates:
  furnace:
    parts: {heat: {is: tool, %s}, wear: {is: failure, after: %s, repair: 10 min}}
    rules: [{on: [start, heat.done], do: heat.work(%s)}, {on: heat.interrupted, do: %s}]
platforms: [{template: furnace, count: 2}]
`, shiftTable, c.tool, c.uptime, c.takes, c.interrupted).Run(2)
			expectWarningOn(t, r.Final.Warnings(), "furnace.heat", c.want)
		})
	}
}

func TestARunWarnsOfARequestThatRestartsForEver(t *testing.T) {
	const shifts = "capacity: shift(now), shift_end: restart"
	const urgent = "call.request(priority=-1, hold=1 min)"
	for _, c := range []struct{ oven, uptime, every5h, hold, interrupted, want string }{
		{shifts, "inf", "pass", "9 h", "pass", "bread needs 9h without interruption, but the longest shift"},
		{shifts, "inf", "pass", "8 h", "pass", ""},
		{shifts, "inf", "pass", "9 h", "turn.release()", ""},
		{"capacity: 1 + shift(now), shift_end: restart", "inf", "pass", "9 h", "pass", ""},
		{"on_failure: restart", "5 h", "pass", "6 h", "pass", "about 5h"},
		{"on_failure: restart", "5 h", "pass", "4 h", "pass", ""},
		{"preemption: restart", "inf", urgent, "6 h", "pass", "interrupted at least 121 times"},
		{"preemption: restart", "inf", urgent, "4 h", "pass", ""},
		{"preemption: resume", "inf", urgent, "6 h", "pass", ""},
		{"shift_end: restart", "inf", "oven.switch_off()", "6 h", "pass", "interrupted at least"},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			r := caseOf(t, `
end: 732 h
lookahead: 0
%s
templates:
  bakery:
    parts:
      oven: {is: resource, %s}
      wear: {is: failure, after: %s, repair: 10 min, parts: [oven]}
      call: {is: ticket, for: oven}
    rules: [{every: 5 h, do: "%s"}, {at: 1 min, every: 5 h, do: oven.switch_on()}]
  batch:
    parts: {turn: {is: ticket, for: oven}}
    rules: [{on: [start, turn.released], do: turn.request(hold=%s)}, {on: turn.interrupted, do: %s}]
platforms: [{template: bakery}, {template: batch, name: bread}]
`, shiftTable, c.oven, c.uptime, c.every5h, c.hold, c.interrupted).Run()
			expectWarningOn(t, r.Final.Warnings(), "without interruption", c.want)
		})
	}
}
