package platforms_test

import "testing"

func TestBreakdownsMustStopOrTellSomething(t *testing.T) {
	const wear = "wear: {is: failure, after: 1 h, repair: 1 h}"
	const presses = `process: "while true: wait(5 min); count(pieces)"`
	for template, isRefused := range map[string]bool{
		"{parts: {" + wear + "}, " + presses + "}":                                     true,
		"{parts: {" + wear + ", m: {is: machine, states: [a, b]}}, " + presses + "}":   true,
		"{parts: {" + wear + "}, rules: [{on: wear.failed, do: count(x)}]}":            true,
		"{parts: {" + wear + "}, rules: [{at: 1 h, do: wear.cause()}]}":                true,
		"{parts: {" + wear + "}}":                                                      false,
		"{parts: {" + wear + "}, rules: [{on: wear.up, do: count(x)}]}":                false,
		"{parts: {" + wear + `}, rules: [{at: 9 h, do: "observe(x, wear.downtime)"}]}`: false,
		"{parts: {" + wear + `}, process: "while true: wait(wear.up); count(x)"}`:      false,
		"{parts: {" + wear + ", move: {is: mover, speed: 1 m/s}}, " + presses + "}":    false,
	} {
		if s := single(t, template, ""); isRefused {
			s.Refused("a.wear has no part to stop")
		} else {
			s.Load()
		}
	}
}
