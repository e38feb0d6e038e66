package rename_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/rules/analysis"
)

const fleet = `model: platforms
end: 1 h
params: {far: 1 km}
sides: [blue]
places: {port: [0 m, 0 m]}
templates:
  hull:
    side: blue
    group: afloat
    vars: {home: {x: 1 m, y: 2 m, z: 3 m}}
    parts: {move: {is: mover, speed: 9 kt}, vhf: radio, eye: {is: sensor, range: params.far}}
  boat:
    extends: hull
    group: small
    vars: {home: {x: 4 m, y: 5 m}}
    parts: {move: {is: drifter}, vhf: none, eye: {every: 1 s}, chart: tracker}
    rules: [{on: chart.confirmed, do: "count(found); observe(after, now)"}]
  skiff: {extends: boat}
platforms: [{template: skiff}]
`

func TestATemplateInheritsAsItIsCompiled(t *testing.T) {
	skiff := analyser("s.yaml")(fleet).Templates[2]
	const want = `{"side":"blue","group":["afloat","small"],"vars":{"home":{"x":"4 m","y":"5 m"}},` +
		`"parts":{"move":{"is":"drifter"},"eye":{"is":"sensor","range":"params.far","every":"1 s"},` +
		`"chart":{"is":"tracker"}}}`
	if got, err := json.Marshal(skiff.Inherited); string(got) != want {
		t.Errorf("got %s and the error %v, want %s", got, err, want)
	}
	if want := []string{"hull", "boat"}; !slices.Equal(skiff.Ancestors, want) {
		t.Errorf("the ancestors are %v, want %v", skiff.Ancestors, want)
	}
}

func TestSuggestionsAreTheNamesThatAValueCanBe(t *testing.T) {
	all := analyser("s.yaml")(fleet).Suggestions
	for path, want := range map[string]string{
		"platforms.at":                        "port",
		"results.*":                           "found after.mean",
		"templates.boat.extends":              "hull",
		"templates.*.parts.*.*":               "params.far",
		"templates.skiff.parts.chart.sensors": "eye",
		"templates.hull.parts.eye.sees":       "hull boat skiff blue afloat small unknown friendly neutral hostile",
	} {
		i := slices.IndexFunc(all, func(s analysis.Suggestion) bool { return strings.Join(s.Path, ".") == path })
		if i < 0 {
			t.Errorf("%s has no suggestions, want %s", path, want)
		} else if got := strings.Join(all[i].Names, " "); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}

func TestSuggestionsFollowTheTypeOfAVariable(t *testing.T) {
	const text = `model: platforms
end: 1 h
params: {heavy: 9 kg}
places: {port: [0 m, 0 m]}
templates: {boat: {vars: {load: params.heavy, home: port, mate: nobody}}}
platforms: [{template: boat, name: ada}]
`
	got := map[string]string{}
	for _, s := range analyser("s.yaml")(text).Suggestions {
		got[strings.Join(s.Path, ".")] = strings.Join(s.Names, " ")
	}
	for name, want := range map[string]string{"load": "params.heavy", "home": "port", "mate": "ada"} {
		if names := got["platforms.vars."+name]; names != want {
			t.Errorf("%s: got %q, want %q", name, names, want)
		}
	}
}

func TestAVariableThatHidesANameIsRefused(t *testing.T) {
	const text = `model: platforms
end: 1 h
sides: [red, blue]
places: {port: [0 m, 0 m], home: [1 m, 1 m]}
templates: {boat: {vars: {VARIABLE}, rules: [{on: start, do: "print(home, ada, red)"}]}}
platforms: [{template: boat, name: ada}]
`
	for variable, want := range map[string]string{
		"home: port":   "this variable or the place home",
		"home: nobody": "this variable or the place home",
		"ada: port":    "this variable or the platform ada",
		"red: blue":    "this variable or the side red",
		"home: home":   "",
		"home: 3":      "",
	} {
		got := analyser("s.yaml")(strings.Replace(text, "VARIABLE", variable, 1)).Problems
		refuses := len(got) == 1 && !got[0].Warning && strings.Contains(got[0].Text, want)
		if want == "" && len(got) > 0 || want != "" && !refuses {
			t.Errorf("%s: got %+v, want the problem %q", variable, got, want)
		}
	}
}

// The analysis reads values that the compiler has refused, so it must bear any form of them.
func TestAnyValueMayHaveTheWrongForm(t *testing.T) {
	analyse := analyser("s.yaml")
	keys := []string{"params: $", "sides: $", "messages: {m: $}", "functions: {f: $}", "tables: {t: {rows: $}}",
		"services: {s: $}", "platforms: $", "results: {r: $}", "apart: $", "sweep: {vary: $, outputs: $}",
		"templates: {a: $}", "templates: {a: {extends: $, accepts: $, vars: $, aboard: $, parts: {p: $}}}",
		"templates: {a: {rules: [{on: $, do: $}], parts: {p: {is: ticket, for: $}}}}"}
	values := []string{"null", `""`, "a", "[[a], {}]", `{"": 1, "a[9].": {}}`, `"a.b(c=(1, 2))[1:].d"`,
		`"def f(*, a): pass"`, `"while a: pass"`, `"("`, `"count()"`}
	for _, key := range keys {
		for _, value := range values {
			text := "model: platforms\n" + strings.ReplaceAll(key, "$", value)
			if a := analyse(text); a.Errors() == 0 || strings.Contains(a.Problems[0].Text, "panicked") {
				t.Errorf("%s: got %+v, want an ordinary error", text, a.Problems)
			}
		}
	}
}
