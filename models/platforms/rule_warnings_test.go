package platforms_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/platformtest"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const dockWithRules = `
end: 10 s
functions: {ship(k): n -= k}
templates:
  dock:
    vars: {n: 25, m: 0, stage: "a", q: {list: number, max: 9, values: [1, 2, 3]}}
    parts: {tank: {is: store, capacity: 50 L}}
    rules: [%s]
platforms: [{template: dock, name: north}, {template: dock, count: 3}]
`

func withCode(code string, lines []string) []string {
	return slices.DeleteFunc(lines, func(line string) bool { return warning.Read(line).Code != code })
}

func TestARuleThatLeavesItsConditionTrueIsNamed(t *testing.T) {
	for rules, changed := range map[string]string{
		`{when: n >= 10, do: n -= 10}`:                                       "n",
		`{when: n >= 10, do: ship(10)}`:                                      "n",
		`{when: len(q) > 0, do: q.pop(0)}`:                                   "q",
		`{when: "q[0] < 5", do: "q[0] += 1"}`:                                "q",
		`{when: tank.level >= 10 L, do: tank.take(10 L)}`:                    "tank",
		`{when: n >= 10, do: "for i in range(n // 10): n -= 10"}`:            "",
		`{when: n >= 10, once: true, do: n -= 10}`:                           "",
		`{when: n >= 10, do: m += n}`:                                        "",
		`{when: n >= 10, after: 1 min, do: n = 0}`:                           "",
		`{when: n >= 10, after: 10 s, do: n -= 10}`:                          "",
		`{when: n >= 10, after: 9 s, do: n -= 10}`:                           "n",
		`{when: n >= 10, after: 0 s, do: n -= 10}`:                           "n",
		`{when: n >= 10, after: 1 s, do: n = 0}`:                             "",
		`{when: n >= 10, after: 1 s, do: m = n}`:                             "",
		`{when: n >= 10, after: 1 s, once: true, do: n -= 10}`:               "",
		`{when: n >= 10, after: 1 s if self == north else 1 h, do: n -= 10}`: "n",
		// The action has left the condition true once, but the rule has been triggered a second time.
		`{when: n >= 10, after: 8 s, do: n -= 1}, {at: 3 s, do: n = 0}, {at: 4 s, do: n = 25}`: "",
		`{when: len(q) > 0, do: m = q.index(2)}`:                                               "",
		`{when: tank.level >= 10 L, do: "count(litres, tank.share)"}`:                          "",
		`{when: tank.level >= 10 L, do: tank.set_drain(1 L/s)}`:                                "",
	} {
		c := platformtest.New(t, platforms.Model(), fmt.Sprintf(dockWithRules, rules))
		got := withCode(warning.StillTrue, c.Run(2).Final.Warnings())
		var want []string
		if changed != "" {
			want = []string{"templates.dock.rules[0] changes " + changed +
				", but its condition is still true at the end in north"}
		}
		if !slices.EqualFunc(got, want, strings.Contains) {
			t.Errorf("%s: got %q, want %q", rules, got, want)
		}
	}
}

func TestTheAdviceForADelayedRuleKeepsAStockOrdered(t *testing.T) {
	const chemist = `
end: 730 d
templates:
  chemist:
    parts: {shelf: {is: store, capacity: 500, level: 100}}
    rules:
      - {rate: 10/d, do: "observe(met, 1 if shelf.level >= 1 else 0); shelf.take(1)"}
    %s
platforms: [{template: chemist}]
`
	stuck := caseOf(t, chemist, "  - {when: shelf.level <= 50, after: 3 d, do: shelf.add(40)}").Run()
	expectWarningOn(t, stuck.Final.Warnings(), "", "while true: wait(CONDITION); wait(DELAY); ACTION")

	advised := caseOf(t, chemist, `process: "while true: wait(shelf.level <= 50); wait(3 d); shelf.add(40)"`).Run()
	expectWarningOn(t, advised.Final.Warnings(), "", "")
	advised.Expect("met.mean", 1, 0.01)
}

func TestARuleThatChangesWhatTheNextOneTestsIsNamed(t *testing.T) {
	rule := func(test, do string) string { return fmt.Sprintf("{on: start, if: '%s', do: '%s'}", test, do) }
	onward, leave := rule("len(q) > 0", "q.pop(0)"), rule("len(q) == 0", "remove()")
	toB, toC := rule(`stage == "a"`, `stage = "b"`), rule(`stage == "b"`, `stage = "c"`)
	for _, c := range []struct{ first, second, changed string }{
		{onward, leave, "q"},
		{toB, toC, "stage"},
		{rule("n > 0", "ship(1)"), rule("n == 0", "m = 1"), "n"},
		{rule("tank.level >= 9 L", "tank.take(9 L)"), rule("tank.level < 9 L", "m = 1"), "tank"},
		{rule("n > 0", "n = 0"), rule("n > 0 or m > 0", "m = 0"), "n"},
		{leave, onward, ""},
		{toC, toB, ""},
		{"{on: start, do: q.pop(0)}", leave, ""},
		{"{on: start, if: len(q) > 0, after: 1 s, do: q.pop(0)}", leave, ""},
		{"{on: removed, if: len(q) > 0, do: q.pop(0)}", leave, ""},
		{onward, rule("n > 0", "m = len(q)"), ""},
	} {
		text := fmt.Sprintf(dockWithRules, c.first+", "+c.second)
		got := withCode(warning.ChangedTest, platformtest.New(t, platforms.Model(), text).Load().Warnings)
		var want []string
		if c.changed != "" {
			want = []string{"this tests " + c.changed + " after the rule templates.dock.rules[0]"}
		}
		if !slices.EqualFunc(got, want, strings.Contains) {
			t.Errorf("%s, %s: got %q, want %q", c.first, c.second, got, want)
		}
	}
}

// shippedScenarios returns the files of scenarios and examples, and a file for each scenario in the
// manual, by their origin.
func shippedScenarios(t *testing.T) map[string]string {
	const root = "../.."
	fenced := regexp.MustCompile("(?ms)^```yaml\n(.*?)^```$")
	files := map[string]string{}
	add := func(path string, _ fs.DirEntry, err error) error {
		switch filepath.Ext(path) {
		case ".yaml":
			files[path] = path
		case ".md":
			for i, block := range fenced.FindAllSubmatch(readFile(t, path), -1) {
				file := filepath.Join(t.TempDir(), "s.yaml")
				files[fmt.Sprintf("%s, block %d", path, i+1)] = file
				if err := os.WriteFile(file, block[1], 0o600); err != nil {
					return err
				}
			}
		}
		return err
	}
	for _, name := range []string{"README.md", "docs", "examples", "scenarios"} {
		if err := filepath.WalkDir(filepath.Join(root, name), add); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

func TestNoShippedScenarioGetsAWarningAboutItsRules(t *testing.T) {
	tier.Full(t)
	runs := 0
	for origin, file := range shippedScenarios(t) {
		text := string(readFile(t, file))
		if !strings.Contains(text, "rules:") {
			continue
		}
		s, err := scenario.Load(file, scenario.Options{Models: []sim.Model{platforms.Model()}})
		if err != nil {
			continue // It is a fragment, or needs the reader's files or parts.
		}
		got := withCode(warning.ChangedTest, s.Warnings)
		if strings.Contains(text, "when:") {
			runs++
			final := platformtest.Open(t, platforms.Model(), file).Run().Final
			got = append(got, withCode(warning.StillTrue, final.Warnings())...)
		}
		for _, line := range got {
			t.Errorf("%s: %s", origin, line)
		}
	}
	if runs < 15 {
		t.Errorf("only %d scenarios with when were found", runs)
	}
}
