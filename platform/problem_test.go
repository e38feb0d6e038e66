package platform_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const validScenario = `
end: 1 min
params: {pace: 2 m/s}
sides: {blue: {hostile: red}, red: {}}
messages: {call: {to: position}}
areas: {box: {west: 0 m, east: 1 km, south: 0 m, north: 1 km}}
templates:
  unit: {side: blue, vars: {seen: 0}}
  scout:
    extends: unit
    parts:
      legs: {is: legs, speed: params.pace}
      eye: {is: eye, range: 100 m, sees: [scout]}
      voice: voice
    rules:
      - {on: eye.found, do: "voice.say(call(it.position), it.id)"}
      - on: voice.call
        do: |
          seen += 1
          legs.head(bearing(it.to))
      - {when: seen > 3, do: count(busy)}
platforms:
  - {template: scout, count: 5, in: box}
`

// mistakes lists a text of validScenario, what replaces it, and the only problem that follows.
func mistakes() [][3]string {
	return [][3]string{
		{"seen += 1", "seen += 1 m", "s.yaml:19:19: templates.scout.rules[1].do: expected a plain number, not a length"},
		{"bearing(it.to)", "bearing(it.too)", `s.yaml:20:32: templates.scout.rules[1].do: it has no "too"; did you mean "to"?`},
		{"it.id)", "it.idd)", `s.yaml:16:62: templates.scout.rules[0].do: it has no "idd"`},
		{`"voice.say(call(it.position), it.id)"`, "voice.say(call(it.position), it.id)", `s.yaml:16:29: templates.scout.rules[0].do: inside { } and [ ], YAML ends`},
		{"legs.head", "legs.haed", `legs has no "haed"; did you mean "head"?`},
		{"legs.head(bearing(it.to))", "legs.head()", "head is missing the argument course; write head(course)"},
		{"on: eye.found", "on: found", `scout has no event "found"; did you mean "eye.found"?`},
		{"on: voice.call", "on: radio.call", `scout has no event "radio.call"`},
		{"on: voice.call", "on: eye.lost\n        if: false\n        after: 1",
			"it has no \"to\"|no platform receives the message call|expected a duration"},
		{"{when: seen > 3,", "{wehn: seen > 3,", `unknown key; did you mean "when"?`},
		{"{when: seen > 3,", "{", "nothing triggers the rule"},
		{"{when: seen > 3,", "{when: seen > 3, every: 1 s,", "the rule has both when and every"},
		{"seen > 3", "now * now == 3 s2", "the exact time at which this becomes true cannot be found"},
		{"seen > 3", "it.id == self", `unknown name "it"`},
		{"count(busy)", `"count(busy); observe(busy, 1 m)"`, "busy is given a plain number by count at s.yaml:21:"},
		{"count(busy)", "launch(scout)", `scout carries no scout; add "aboard: {scout: 1}"`},
		{"is: eye", "is: eyes", `unknown part "eyes"; did you mean "eye"?`},
		{"range: 100 m", "range: 100", `expected a length, not a plain number; give it a unit`},
		{"range: 100 m", "range: -1 m", "-1 m is out of range: expected more than 0 m"},
		{"range: 100 m, ", "", "s.yaml:13:7: templates.scout.parts.eye.range: missing"},
		{"range: 100 m", `range: "uniform(1 m, 2 m)"`, "draws random numbers, which is not allowed here"},
		{"sees: [scout]", "sees: [scuot]", `"scuot" is not a template, side, group or relation; did you mean "scout"?`},
		{"sees: [scout]", "see: [scout]", `did you mean "sees"?`},
		{"speed: params.pace", "speed: params.paec", `params has no "paec"`},
		{"speed: params.pace", `speed: "normal(params.pace, 1 m/s)"`, "the maximum value must be known before the run; limit it"},
		{"speed: params.pace", `speed: "params.pace if legs.working else 0"`, "depend on the part itself"},
		{"pace: 2 m/s", "pace: params.pace * 2", "the value depends on itself"},
		{"side: blue", "side: bleu", `unknown side "bleu"; did you mean "blue"?`},
		{"side: blue", "extends: scout", "extends itself"},
		{"{seen: 0}", "{seen: 0, speed: 1}", `every platform already has "speed"`},
		{"hostile: red", "helps: red", "unknown key"},
		{"to: position}", "to: position, n: numbr}", `unknown type "numbr"|call is missing the argument n`},
		{"extends: unit", "extends: uint", `unknown template "uint"; did you mean "unit"?`},
		{"template: scout", "template: scuot", `unknown template "scuot"`},
		{"count: 5", "count: 2.5", "2.5 is not a whole number"},
		{"count: 5", "count: 1e9", "at most 10000000"},
		{"in: box", "in: bx", `unknown area "bx"`},
		{"in: box", "at: {lat: 40 deg, lon: 3 deg}", `add "space: {kind: earth}"`},
		{"in: box", "in: box, vars: {sen: 1}", `scout has no variable "sen"`},
		{"east: 1 km", "east: -1 km", "the area is empty"},
		{"end: 1 min", "end: 1 min\nlookahead: 1 s", "1s is more than the 50ms that templates.scout.parts.voice allows"},
		{"end: 1 min", "end: 1 min\ninclude: [s2.yaml]", "there is no file"},
		{"end: 1 min\n", "", "end: missing"},
	}
}

func TestEachMistakeIsReportedOnceWithItsPlace(t *testing.T) {
	scenarioOf(t, validScenario).Run(2)
	for _, m := range mistakes() {
		t.Run(m[1], func(t *testing.T) {
			c := scenarioOf(t, strings.Replace(validScenario, m[0], m[1], 1))
			_, err := scenario.Load(c.Path, scenario.Options{Models: []sim.Model{model()}})
			wanted := strings.Split(m[2], "|")
			if problems, _ := err.(scenario.Problems); len(problems) != len(wanted) ||
				slices.ContainsFunc(wanted, func(want string) bool { return !strings.Contains(err.Error(), want) }) {
				t.Errorf("expected %q, got:\n%v", wanted, err)
			}
		})
	}
}

func TestAllGapsAreListedAtOnce(t *testing.T) {
	r := strings.NewReplacer("end: 1 min", "end: soon", "side: blue", "side: green", "range: 100 m", "range: 1 s", "count(busy)", "cuont(busy)", "in: box", "in: bay")
	scenarioOf(t, r.Replace(validScenario)).Refused(":2:6: end", `"green"`, "expected a length", `"cuont"`, `"bay"`)
}

func TestLimitsAreDerivedAndUnusedInputIsNamed(t *testing.T) {
	s := scenarioOf(t, strings.NewReplacer("params: {", "params: {spare: 1, ", "templates:", "templates:\n  idle: {}",
		"messages: {", "messages: {noise: {}, ").Replace(validScenario)).Load()
	want := []string{"lookahead: 50ms, set by templates.scout.parts.voice", "speed: 2 m/s, set by templates.scout.parts.legs",
		"range of scout: 150.4 m, set by templates.scout.parts.eye"}
	if !slices.Equal(s.Notes, want) {
		t.Errorf("the notes are %q", s.Notes)
	}
	for i, want := range []string{"params.spare: not used", "messages.noise: no platform sends", "templates.idle: no platform uses"} {
		if len(s.Warnings) != 3 || !strings.Contains(s.Warnings[i], want) {
			t.Fatalf("the warnings are %q", s.Warnings)
		}
	}
}

func TestIncludesHaveLimits(t *testing.T) {
	text := validScenario + "include: [a.yaml]\n"
	scenarioOf(t, text, "a.yaml", "include: [b.yaml, b.yaml, b.yaml]", "b.yaml", "include: [a.yaml, a.yaml, a.yaml]").Load()
	chain := []string{"a.yaml", "include: 0.yaml"}
	for i := range 9 {
		chain = append(chain, fmt.Sprint(i, ".yaml"), fmt.Sprintf("include: %d.yaml", i+1))
	}
	scenarioOf(t, text, chain...).Refused("6.yaml:1:10: include: files are included more than 8 levels deep")
	scenarioOf(t, text, "a.yaml", "platforms: []").Refused("a.yaml:1:1: platforms: unknown key")
	scenarioOf(t, text, "a.yaml", "templates: {unit: {}}").Refused("unit is already declared at a.yaml:1:13")
	scenarioOf(t, text, "a.yaml", "include: [b.yaml, c.yaml]", "b.yaml", "include: c.yaml", "c.yaml", "templates: {spare: {}}").Load()
}

func TestTheHashCoversSectionsAndFilesButNotComments(t *testing.T) {
	hash := func(old, new, library string) string {
		return fmt.Sprint(scenarioOf(t, strings.Replace(validScenario, old, new, 1)+"include: a.yaml", "a.yaml", library).Load().Hash)
	}
	first := hash("", "", "groups: [a]")
	if hash("pace: 2 m/s}", "pace: 7.2 km/h} # the same", "groups: [a]") != first {
		t.Error("a comment or a unit changes the hash")
	}
	if hash("seen > 3", "seen > 4", "groups: [a]") == first || hash("", "", "groups: [b]") == first {
		t.Error("a changed rule or library keeps the hash")
	}
}

func FuzzScenario(f *testing.F) {
	for _, m := range mistakes() {
		f.Add(strings.Replace(validScenario, m[0], m[1], 1))
	}
	f.Add(computing(strings.Split(someTables, "\n  tide")[0], "observe(x, rcs(one * 1 deg) * care(word) * shift(now))"))
	f.Add(computing(strings.Replace(someFunctions, "include: lib.yaml", "", 1), "bumps(); note(fees(2) + share(sign(one)))"))
	f.Add(withList("{list: call, max: 2, by: it.n}", `do: "q.append(call(1)); one = q[0].n + q.index(q[-1]) + q.pop(0).n"`))
	f.Add(strings.Replace(withList("{list: length, max: 2, values: [1 m]}", `if: 1 m in q, do: "q[0] += 1 m"`), "on: start", "rate: one * 1/s", 1))
	path := scenarioOf(f, "").Path
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 4000 || manyPlatforms.MatchString(text) || strings.Contains(text, "include") && strings.Contains(text, "..") {
			return
		}
		if err := os.WriteFile(path, []byte("model: platforms\n"+text), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := scenario.Load(path, scenario.Options{Models: []sim.Model{model()}}); err != nil &&
			(strings.Contains(err.Error(), "panicked") || strings.Contains(err.Error(), "is a bug")) {
			t.Error(err)
		}
	})
}

// manyPlatforms matches a count that may be allowed, but takes long.
var manyPlatforms = regexp.MustCompile(`count: *[^,}\n]{4}`)

func TestASettingTakesItsBoundFromAVariableThatNothingChanges(t *testing.T) {
	text := strings.NewReplacer("{seen: 0}", "{seen: 0, pace: params.pace}", "speed: params.pace", "speed: pace").Replace(validScenario) +
		"  - {template: scout, table: more.csv}\n  - {template: scout, vars: {pace: \"uniform(1 m/s, 3 m/s)\"}}\n"
	if s := scenarioOf(t, text, "more.csv", "x (m),pace (m/s)\n0,7\n1,\n").Load(); !strings.HasPrefix(s.Notes[1], "speed: 7 m/s") {
		t.Errorf("the notes are %q", s.Notes)
	}
	for _, change := range []string{"pace *= 2", "(pace) = 9 m/s", "spawn(scout, pace = 9 m/s)"} {
		scenarioOf(t, strings.Replace(text, "seen += 1", change, 1), "more.csv", "x (m)\n0\n").
			Refused("the maximum value must be known")
	}
}

// A run that rolls back is set up again, when its files may have changed.
func TestARunIsSetUpAgainFromTheFilesThatItFirstRead(t *testing.T) {
	c := scenarioOf(t, validScenario+"  - {template: scout, table: more.csv}\ninclude: a.yaml", "more.csv", "x (m)\n7\n", "a.yaml", "groups: [a]")
	want, first := c.Run().Digest, c.Load().Program
	if err := os.RemoveAll(filepath.Dir(c.Path)); err != nil {
		t.Fatal(err)
	}
	again, err := first.Rebuild()
	if err != nil {
		t.Fatal(err)
	}
	if out, err := node.Run(t.Context(), again, node.Options{Regions: 2, Workers: 1}); err != nil || out.Digest != want {
		t.Errorf("the run differs: %v", err)
	}
}
