package scenario

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/sim"
)

type nestedParams struct {
	Contacts struct {
		Home float64 `default:"2 1/d"`
		Work float64 `default:"1 1/d" needs:"illness.latent.mean"`
	} `unit:"1/d" min:"0"`
	Disease struct {
		Latent struct {
			Mean sim.Duration `default:"3 s"`
		}
		Mixing [][]float64 `default:"[[1, 2], [3, 4]]" max:"9"`
		Text   string      `default:"flu"`
	} `param:"illness"`
	Reach [2][1]float64 `unit:"m" default:"[[1 km], [2 m]]"`
}

func scenarioWith(t *testing.T, params string) string {
	files := map[string]string{"s.yaml": "model: m\nend: 1 s\nparams: " + params + "\n"}
	return filepath.Join(writeFiles(t, files), "s.yaml")
}

func wantParts(t *testing.T, got any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			t.Errorf("want %q in %v", part, got)
		}
	}
}

func TestGroupsAndMatricesAreReadSetListedAndWritten(t *testing.T) {
	var got nestedParams
	o := modelOf(func(p *nestedParams) { got = *p })
	o.Set = []string{"params.contacts={home: 1 1/h}", "params.illness.mixing[1][0]=7",
		"params.illness.latent.mean=0 s"}
	s, asRun, err := LoadAsRun(scenarioWith(t, "{contacts: {work: 5 1/d}, illness: {text: cold}}"), o)
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, got, "{{24 5} {{0s} [[1 2] [7 4]] cold} [[1000] [2]]}")
	wantParts(t, s.Warnings, "params.contacts.work: not used, because params.illness.latent.mean is 0")
	wantParts(t, s.Settings, "{contacts.home 1 1/h true}", "{reach [[1 km], [2 m]] false}")
	docs, _ := Describe(o.Models[0])
	wantParts(t, docs, "contacts.home", "at least 0 1/d", "list of lists of numbers", "at most 9")

	out := t.TempDir()
	if _, err := asRun.Write(out); err != nil {
		t.Fatal(err)
	}
	o.Set = nil
	if mustPack(t, filepath.Join(out, asrun.Scenario), o).Scenario.Hash != s.Hash {
		t.Error("as-run.yaml is another scenario")
	}
	for _, p := range s.Parameters() {
		o.Set = append(o.Set, p.Path+"="+p.Value)
	}
	if mustPack(t, scenarioWith(t, ""), o).Scenario.Hash != s.Hash {
		t.Errorf("the listed parameters are another scenario: %q", o.Set)
	}
}

func TestMistakesInGroupsAndMatrices(t *testing.T) {
	o := modelOf(func(*nestedParams) {})
	schema := compiled(t, o.Models...)
	validate := func(params string) error {
		return schema.Validate(asJSON(t, "model: m\nparams: "+params))
	}
	if err := validate("{illness: {latent: {mean: 1 d}, mixing: [[1]]}, reach: [[1 m], [1 m]]}"); err != nil {
		t.Error(err)
	}
	for params, want := range map[string]string{
		"{contacts: {hom: 1 1/d}}":       `params.contacts.hom: unknown key; did you mean "home"`,
		"{contacts: 3}":                  "expected a mapping, not a single value; its keys are home, work",
		"{contacts.home: 1 1/d}":         "write the members of a group below it",
		"{contacts: {home: 1}}":          `params.contacts.home: "1" has no unit`,
		"{illness: {mixing: [1, 2]}}":    "row [0] is a single value, not a list",
		"{illness: {mixing: [[1, 10]]}}": `params.illness.mixing[0][1]: "10" is out of range`,
		"{reach: [[1 m], []]}":           "params.reach: row [1]: expected 1 length, but found 0",
		`{reach: ""}`:                    "expected a list of rows",
	} {
		_, err := Load(scenarioWith(t, params), o)
		wantError(t, err, want)
		if validate(params) == nil {
			t.Errorf("the schema accepts %s", params)
		}
	}
	_, err := Load(scenarioWith(t, "{illness: {mixing: [[1, 2], [3]]}}"), o)
	wantError(t, err, "s.yaml:3:37: params.illness.mixing: row [1] has length 1, but row [0] has length 2")
}

func TestBugsInTheDeclarationsOfGroupsAndMatrices(t *testing.T) {
	type endless []endless
	type ragged struct {
		A [][][]int `default:"[[[1]], [[1, 2]]]"`
	}
	type groupDefault struct {
		A struct{ B int } `default:"{b: 1}"`
	}
	type clash struct {
		A struct{ B int }
		C int `param:"a"`
	}
	for want, o := range map[string]Options{
		"more than 8 dimensions":        modelOf(func(*struct{ A endless }) {}),
		"row [1] has length 1 by 2":     modelOf(func(*ragged) {}),
		"group a: move the tag default": modelOf(func(*groupDefault) {}),
		"are both called a":             modelOf(func(*clash) {}),
	} {
		_, err := Describe(o.Models[0])
		wantError(t, err, want)
	}
}

func TestASweepVariesMembersAndElements(t *testing.T) {
	var seen []string
	o := modelOf(func(p *nestedParams) {
		seen = append(seen, fmt.Sprint(p.Disease.Latent.Mean, p.Disease.Mixing[0]))
		p.Disease.Mixing[0][0]++
	})
	for vary, want := range map[string]string{
		"params.illness.latent.mean=1 s,2 s":      "[1s [1 2] 2s [1 2]]",
		"params.illness.mixing[0][1]=5:6:1":       "[3s [1 5] 3s [1 6]]",
		"params.illness.mixing=[[[7]], [[8, 9]]]": "[3s [7] 3s [8 9]]",
	} {
		seen = nil
		o.Vary = []string{vary}
		setUpSweep(t, scenarioWith(t, ""), o)
		wantParts(t, slices.Compact(seen), want)
	}
	o.Vary = []string{"params.contacts=[{home: 1 1/d}]"}
	_, err := PackSweep(scenarioWith(t, ""), o)
	wantError(t, err, "vary its members, such as params.contacts.home")
}

func TestAStoredRunKeepsTheDefaultsOfAGroup(t *testing.T) {
	type before struct {
		G struct {
			A, B, C int `default:"1"`
		}
	}
	type after struct {
		G struct {
			A, B, C int `default:"2"`
		}
	}
	run := mustPack(t, scenarioWith(t, "{g: {a: 5, b: 6}}"), modelOf(func(*before) {}))
	o := modelOf(func(*after) {})
	s, err := LoadBundle(run.Data, o)
	if err != nil || s.Hash != run.Scenario.Hash || len(s.Warnings) != 1 {
		t.Fatalf("%+v, %v", s, err)
	}
	wantParts(t, s.Warnings, `params.g.c: the default is now "2"`)
	match := func(params string) error {
		given := Identity{Bundle: mustPack(t, scenarioWith(t, params), o).Data, Options: o}
		_, err := Match(Identity{Bundle: run.Data}, given, SameValues)
		return err
	}
	if err := match("{g: {b: 6, a: 5}}"); err != nil {
		t.Error(err)
	}
	wantError(t, match("{g: {a: 5, b: 7}}"), "params.g.b was 6 and is now 7")
}
