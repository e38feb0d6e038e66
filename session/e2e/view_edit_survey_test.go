package e2e

import (
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type survey struct {
	Revision string
	Problems []struct {
		scenario.Problem
		Warning bool
	}
	Space     view.Space
	Bounded   bool
	Terrain   *view.Box
	Templates []struct {
		Name, Side, File string
		Included         bool
		Value            any
	}
	Sides  []sim.Category
	Shapes []struct {
		Section, Name string
		Figures       []view.Figure
		Handles       [][2]float64
	}
	Platforms struct {
		Total                 int
		ID, Name              []string
		Entry, Template, Side []int
		X, Y, Z               []float64
	}
}

func (e *editor) survey() survey { return ask[survey](e, "GET", "survey") }

func (e *editor) load() (*scenario.Scenario, error) {
	return scenario.Load(e.path, scenario.Options{Models: models.All()})
}

func (s survey) shapes() (text string) {
	for _, shape := range s.Shapes {
		text += fmt.Sprint(shape.Name, shape.Handles, len(shape.Figures), " ")
	}
	return text
}

func TestASurveyHasThePlatformsOfTheRun(t *testing.T) {
	e := editText(t, "include: lib.yaml\n"+strings.Replace(flock, "platforms:\n", "platforms:\n  - {template: post, table: posts.csv}\n", 1))
	table := filepath.Join(filepath.Dir(e.path), "posts.csv")
	writeFile(t, filepath.Join(filepath.Dir(e.path), "lib.yaml"), "templates: {post: {side: blue, group: [a, b]}}")
	if s := e.survey(); len(s.Problems) != 1 || s.Platforms.Total != 5 {
		t.Fatalf("without the table: %+v", s)
	}
	before := e.file()
	writeFile(t, table, "name,x (m),y (m)\n<b>p</b>,1,2\n")
	s, after := e.survey(), e.file()
	if after.Inputs == before.Inputs || after.Revision != before.Revision || s.Revision != after.Revision {
		t.Errorf("%+v, then %+v", before, after)
	}
	p := s.Platforms
	if got := fmt.Sprint(p.Total, p.ID, p.Entry, p.Template, p.Side, p.Name, s.Problems, s.Bounded, s.Space.Kind, s.Templates, s.Sides); got !=
		"6 [1 2 3 4 5 6] [1 2 2 2 2 0] [1 2 2 2 2 0] [1 -1 -1 -1 -1 0] [ada     <b>p</b>] [] falseplane"+
			"[{post blue lib.yaml:1:13 true map[group:[a b] side:blue]} {drone red  false <nil>} {sheep   false <nil>}] [{1 blue blue} {2 red red}]" {
		t.Error(got)
	}
	if got := s.shapes(); got != "barn[[1000 2000]] 1 field[[1000 2000]] 1 yard[[0 10] [50 90]] 1 round[[1000 2000] [0 5]] 1 " {
		t.Error(got)
	}
	run, err := e.load()
	check(t, err)
	for i, at := range run.Program.EntityPos[:p.Total] {
		if at != (sim.Vec{X: p.X[i], Y: p.Y[i], Z: p.Z[i]}) {
			t.Errorf("platform %d starts at %v", i+1, at)
		}
	}
}

func TestASurveyPlacesWhatItCanDespiteProblems(t *testing.T) {
	e := editText(t, flock)
	whole := e.survey().Platforms
	for _, c := range []struct {
		old, new string
		placed   int
		covers   bool
	}{
		{"move.wander", "legs.wander", 5, true},
		{"      move: {is: mover, speed: 60 km/h}\n", "", 5, true},
		{"speed: 60 km/h", "speed: fast", 5, true},
		{"is: mover", "is: wings", 5, true},
		{"on: start", "when: nothing", 5, true},
		{"sheep: {}", "sheep: {parts: {a: {is: sensor}, b: {}}, rules: [{}], vars: {a: 1 +}}", 5, true},
		{"sides:", "services: {land: grid}\nsides:", 5, true},
		{"end: 10 min", "ending: 10 min", 5, true},
		{"[0 m, 5 m]", "[0 m]", 5, true},
		{"in: field", "in: meadow", 1, true},
		{"radius: 3 km", "radius: -1 km", 1, true},
		{"template: sheep, ", "", 1, true},
		{"range: 2 km", "range: far", 5, false},
	} {
		e.mustSave(strings.Replace(flock, c.old, c.new, 1))
		s := e.survey()
		var problems scenario.Problems
		for _, p := range s.Problems {
			p.File = e.path + p.File
			problems = append(problems, p.Problem)
		}
		if _, err := e.load(); !reflect.DeepEqual(err, problems) {
			t.Errorf("%q: the problems are %v, not %v", c.new, problems, err)
		}
		if !slices.Equal(s.Platforms.X, whole.X[:c.placed]) || len(s.Shapes) < 3 || len(s.Templates) != 2 || s.Space.Kind != "plane" {
			t.Errorf("%q: %+v", c.new, s)
		}
		if status, body := e.send("GET", "/edit/coverage?select=1", ""); strings.Contains(body, `"layer":"coverage"`) != c.covers || status >= 500 {
			t.Errorf("%q: coverage has status %d: %s", c.new, status, body)
		}
	}
}

func TestASurveyOfABeginning(t *testing.T) {
	e := editText(t, "")
	for text, want := range map[string]string{
		"":                 "none false 0 ",
		"a: [":             "none false 0 ",
		"- a":              "none false 0 ",
		"model: platforms": "plane false 0 ",
		"model: boids\nparams: 3\nspace: {kind: torus, size: [1 km, 1 km]}":                               "torus true 0 ",
		"model: platforms\nspace: {kind: earth}\nplaces: {a: {lat: 1 deg, lon: 2 deg}, b: [1, 2]}":        "earth false 0 a[[2 1]] 1 ",
		"model: platforms\nareas: {a: [[0 m, 0 m], [1 m, 1 m]], b: 3}\nroutes: {c: [], d: [x]}":           "plane false 0 a[[0 0] [1 1]] 0 b[] 0 c[] 0 ",
		"model: platforms\nplatforms: [{template: gone, at: [1 m, 2 m]}, 3]":                              "plane false 1 ",
		"model: platforms\ntemplates: {a: {}}\nplatforms: [{template: a, at: \"point(inf * 1 m, 0 m)\"}]": "plane false 0 ",
	} {
		e.mustSave(text)
		s := e.survey()
		hasNull := s.Templates == nil || s.Sides == nil || s.Shapes == nil || s.Platforms.X == nil
		if got := fmt.Sprint(s.Space.Kind, " ", s.Bounded, " ", len(s.Platforms.X), " ", s.shapes()); got != want || len(s.Problems) == 0 || hasNull {
			t.Errorf("%q: %s\n%+v", text, got, s)
		}
		for _, call := range []string{"base", "terrain", "coverage?select=1"} {
			if status, body := e.send("GET", "/edit/"+call, ""); status == 0 || status >= 500 {
				t.Errorf("%q: %s has status %d: %s", text, call, status, body)
			}
		}
	}
}

func TestAWarningOfASurveyHasItsPlace(t *testing.T) {
	s := editText(t, flock+"params: {idle: 1}\n").survey()
	want := scenario.Problem{Line: 21, Column: 10, Field: "params.idle", Text: "not used",
		Help: "use it as params.idle, or remove it [unused-input: params.idle]"}
	if len(s.Problems) != 1 || s.Problems[0].Problem != want || !s.Problems[0].Warning {
		t.Errorf("got the problems %+v, want only the warning %+v", s.Problems, want)
	}
}

func TestASurveyOfMillionsIsASample(t *testing.T) {
	tier.Slow(t)
	few := editText(t, flock).survey().Platforms
	p := editText(t, strings.Replace(flock, "count: 4", "count: 9000000", 1)+"  - {template: sheep, name: last}\n").survey().Platforms
	if n := len(p.X); p.Total != 9_000_002 || n > 150_000 || !slices.Equal(p.X[:5], few.X) || p.Name[n-1] != "last" {
		t.Errorf("%d of %d platforms", n, p.Total)
	}
}

func TestCoverageEndsAtARidge(t *testing.T) {
	e := editText(t, `model: platforms
end: 1 h
services: {land: {is: grid, file: ridge.asc}}
templates:
  post: {parts: {eye: {is: sensor, range: 4 km, height: 10 m, sees: [cart]}}, rules: [{on: start, do: missing.go()}]}
  cart: {}
platforms: [{template: post, at: [0 m, 0 m]}, {template: cart, at: [1 m, 0 m]}]
`)
	writeFile(t, filepath.Join(filepath.Dir(e.path), "ridge.asc"),
		"ncols 11\nnrows 11\nxllcorner -5500\nyllcorner -5500\ncellsize 1000\n"+strings.Repeat("0 0 0 0 0 0 0 500 0 0 0\n", 11))
	var east, west float64
	for point := range slices.Chunk(ask[[]view.Figured](e, "GET", "coverage?select=1")[0].Figures[0].Points, 2) {
		if math.Abs(point[1]) < 200 {
			east = max(east, point[0])
			west = min(west, point[0])
		}
	}
	if east < 1000 || east > 2100 || west > -3900 {
		t.Errorf("the coverage reaches from x = %g to %g", west, east)
	}
	heights := ask[struct {
		Heights []float64 `json:"heights_m"`
	}](e, "GET", "terrain").Heights
	if e.survey().Terrain == nil || slices.Max(heights) < 250 {
		t.Errorf("the terrain has %d heights", len(heights))
	}
}

func TestCoverageStartsNoOtherPlatform(t *testing.T) {
	e := editText(t, strings.Replace(flock, "sheep: {}", `sheep: {vars: {l: {list: number, max: 1}}, rules: [{on: start, do: "l.pop()"}]}`, 1))
	e.mustSave(e.file().Text + "  - {template: drone}\n")
	if got := ask[[]view.Figured](e, "GET", "coverage?select=6"); len(got) != 1 || got[0].ID != 6 {
		t.Errorf("behind sheep whose start fails: %+v", got)
	}
}

func TestASurveyOfASweepTakesItsFirstPoint(t *testing.T) {
	s := editText(t, strings.Replace(flock, "end: 10 min", "sweep: {vary: {end: [1 min, 2 min]}}", 1)).survey()
	if len(s.Problems) > 0 || s.Platforms.Total != 5 {
		t.Errorf("%+v", s)
	}
}

func TestEveryScenarioThatShipsCanBeSurveyed(t *testing.T) {
	tier.Slow(t)
	paths, _ := filepath.Glob("../../scenarios/*.yaml")
	for _, path := range paths {
		s := openEditor(t, path).survey()
		if len(s.Problems) > 0 || len(s.Templates) > 0 && s.Platforms.Total == 0 {
			t.Errorf("%s has %d platforms, and %+v", path, s.Platforms.Total, s.Problems)
		}
	}
	if len(paths) < 20 {
		t.Errorf("there are %d scenarios", len(paths))
	}
}

func TestFormsHaveTheSchemaAndTheParts(t *testing.T) {
	forms := ask[struct {
		Schema struct{ Properties map[string]any }
		Topics []struct{ Name string }
	}](editText(t, ""), "GET", "forms")
	if forms.Schema.Properties["templates"] == nil || !slices.Contains(forms.Topics, struct{ Name string }{"mover"}) {
		t.Errorf("%+v", forms)
	}
}
