package platforms_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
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

func TestARuleThatChangesWhatTheNextOneTestsIsRefused(t *testing.T) {
	rule := func(test, do string) string { return fmt.Sprintf("{on: start, if: '%s', do: '%s'}", test, do) }
	onward, leave := rule("len(q) > 0", "q.pop(0)"), rule("len(q) == 0", "remove()")
	toB, toC := rule(`stage == "a"`, `stage = "b"`), rule(`stage == "b"`, `stage = "c"`)
	for _, c := range []struct{ first, second, changed string }{
		{onward, leave, "q"},
		{toB, toC, "stage"},
		{rule("n > 0", "ship(1)"), rule("n == 0", "m = 1"), "n"},
		{rule("tank.level >= 9 L", "tank.take(9 L)"), rule("tank.level < 9 L", "m = 1"), "tank"},
		{rule("n < 30", "n += 1"), rule("n >= 30", "m = 1"), "n"},
		{rule("n >= 1", "n = n - 1"), rule("n == 0", "m = 1"), "n"},
		{rule("n != 0", "n = 0"), rule("n == 0", "m = 1"), "n"},
		{rule("n > 0", "n += 1"), rule("n == 0", "n = 1"), ""},
		{rule("n >= 10", "n -= 1"), rule("n == 0", "m = 1"), ""},
		{rule("n > 0", "n -= 1"), rule("n > 5", "m = 1"), ""},
		{rule("n >= 5", "n -= 1"), rule("n <= 5", "m = 1"), ""},
		{rule("n > 0 and m == 1", "n -= 1"), rule("n == 0 and m == 2", "m = 1"), ""},
		{rule("n > 0", "n = 0"), rule("n > 0 or m > 0", "m = 0"), ""},
		{leave, onward, ""},
		{toC, toB, ""},
		{"{on: start, do: q.pop(0)}", leave, ""},
		{"{on: start, if: len(q) > 0, after: 1 s, do: q.pop(0)}", leave, ""},
		{"{on: removed, if: len(q) > 0, do: q.pop(0)}", leave, ""},
		{onward, rule("n > 0", "m = len(q)"), ""},
	} {
		text := fmt.Sprintf(dockWithRules, c.first+", "+c.second)
		s := platformtest.New(t, platforms.Model(), text)
		if c.changed == "" {
			s.Load()
			continue
		}
		s.Refused("this tests " + c.changed + " after the rule templates.dock.rules[0]")
		platformtest.New(t, platforms.Model(), fmt.Sprintf(dockWithRules, c.second+", "+c.first)).Load()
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

func TestNoShippedRuleIsRefusedOrRunsAway(t *testing.T) {
	tier.Full(t)
	runs := 0
	for origin, file := range shippedScenarios(t) {
		text := string(readFile(t, file))
		if !strings.Contains(text, "rules:") {
			continue
		}
		_, err := scenario.Load(file, scenario.Options{Models: []sim.Model{platforms.Model()}})
		if scenario.RefusesOnlyNewWork(err) {
			t.Errorf("%s: %v", origin, err)
		}
		// Any other error is that of a fragment, or of a scenario that needs the reader's files.
		if err == nil && strings.Contains(text, "when:") {
			runs++
			platformtest.Open(t, platforms.Model(), file).Run()
		}
	}
	if runs < 15 {
		t.Errorf("only %d scenarios with when were found", runs)
	}
}
