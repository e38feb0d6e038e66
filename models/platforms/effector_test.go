package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// effectorRules counts the uses of the part called tool, and those that miss by their reasons.
func effectorRules() string {
	rules := `      - {on: tool.done, do: "observe(done, now); observe(amount, it.amount)"}` + "\n"
	for reason := range strings.SplitSeq("busy stopped empty unfit out_of_reach gone taken chance", " ") {
		rules += fmt.Sprintf("      - {on: tool.missed, if: it.reason == %q, do: \"observe(miss_%s, now)\"}\n", reason, reason)
	}
	return rules
}

// effectorCase is a scenario in which the template actor has a part tool, more parts and rules.
func effectorCase(t *testing.T, tool, parts, rules, rest string, files ...string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), `
end: 1 h
sides: {blue: {hostile: [red]}, red: {}}
templates:
  actor:
    side: blue
    vars: {begin: 1 s, n: 0}
    parts:
      tool: {is: effector, `+tool+`}
      `+parts+`
    rules:
`+effectorRules()+strings.TrimPrefix(rules, "\n")+rest, files...)
}

func TestOfManyClaimantsExactlyOneRescuesARaft(t *testing.T) {
	r := effectorCase(t, "reach: 30 m, takes: 4 min, effect: rescued, removes: true", "", `
      - {at: begin, do: tool.use(r1)}`, `
  raft:
    strength: 6
    rules: [{on: rescued, if: it.side == blue and it.template == actor, do: "observe(felt, now); observe(saved, it.amount)"}]
platforms:
  - {template: raft, name: r1}
  - {template: actor, count: 20, in: {centre: [0 m, 0 m], radius: 29 m}}
  - {template: actor, vars: {begin: 2 min}}
  - {template: actor, vars: {begin: 10 min}}
`).Run(4)
	r.Expect("done.sum", 241, 0)
	r.Expect("felt.sum", 240.9, 1e-9)
	r.Expect("amount.sum", 6, 0)
	r.Expect("saved.sum", 6, 0)
	r.Expect("miss_taken.count", 20, 0)
	r.Expect("miss_gone.count", 1, 0)
	r.Expect("platforms.raft", 0, 0)
}
