package scenario

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/simnode/simnode/sim"
)

// coast loads a scenario with boats 1 and 2, radar 3 and buoy 4.
func coast(t *testing.T, text string) (*Scenario, error) {
	t.Chdir(writeFiles(t, map[string]string{"s.yaml": "model: coast\nend: 1 h\n" + text}))
	type params struct {
		Lookahead sim.Duration `default:"1 s" doc:"the lookahead"`
	}
	m := sim.Define(sim.Model{Name: "coast"}, func(b *sim.Builder, p *params) error {
		b.SetLimits(sim.Limits{Lookahead: p.Lookahead})
		boats, radars, buoys := sim.DefineKind[int](b, "boat", ""), sim.DefineKind[int](b, "radar", ""), sim.DefineKind[int](b, "buoy", "")
		b.SetName(sim.Add(boats, sim.Vec{}, 0), "Ada")
		sim.DefineGroup(b, "sensors", radars.Set()).Add(sim.Add(boats, sim.Vec{}, 0))
		sim.DefineGroup(b, "lost", 0)
		sim.Add(radars, sim.Vec{}, 0)
		sim.Add(buoys, sim.Vec{}, 0)
		return nil
	})
	return Load("s.yaml", Options{Models: []sim.Model{m}})
}

func TestSetsThatAreKeptApart(t *testing.T) {
	compiler := jsonschema.NewCompiler()
	data, err := json.Marshal(apartSchema())
	if err != nil || compiler.AddResource("apart.json", asJSON(t, string(data))) != nil {
		t.Fatal("the schema is no JSON:", err)
	}
	schema := compiler.MustCompile("apart.json")
	plain, err := coast(t, "")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		`[]`: "[]",
		`[{"kinds": ["radar", "buoy"], "label": "big", "regions": 2}]`: "[{6 [] 2 big}]",
		`[{"groups": ["sensors"]}, {"entities": ["Ada", 4]}]`:          "[{2 [2] 0 } {0 [1 4] 0 }]",
	} {
		s, err := coast(t, "apart: "+text)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(s.Program.Apart); got != want || s.Hash != plain.Hash || len(s.Warnings) > 0 {
			t.Errorf("%s: %s with warnings %q, want %s and the same hash", text, got, s.Warnings, want)
		}
		if err := schema.Validate(asJSON(t, text)); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestProblemsOfSetsThatAreKeptApart(t *testing.T) {
	for text, want := range map[string]string{
		"radar":                                   "apart: expected a list",
		"[radar]":                                 "apart[0]: expected a mapping",
		"[{label: big}]":                          "apart[0]: nothing is kept apart",
		"[{kind: [radar]}]":                       `did you mean "kinds"`,
		"[{kinds: [rader]}]":                      `s.yaml:3:18: apart[0].kinds[0]: unknown kind "rader"`,
		"[{kinds: [boat, rader]}]":                `did you mean "radar"`,
		"[{kinds: [groups]}]":                     "unknown kind",
		"[{groups: [sensor]}]":                    `did you mean "sensors"`,
		"[{groups: [lost]}]":                      "empty at the start",
		"[{entities: [Adda]}]":                    `did you mean "Ada"`,
		"[{entities: [5]}]":                       "entities are 1 to 4",
		"[{kinds: [radar], regions: 0}]":          "apart[0].regions",
		"[{kinds: [radar], label: 'a,b'}]":        "is not a valid label",
		"[{kinds: [radar]}, {groups: [sensors]}]": "kind radar is also in apart[0]",
		"[{entities: [1]}, {entities: [Ada]}]":    "entity 1 is also in apart[0]",
		"[{kinds: [radar, buoy, boat]}]":          "all kinds are kept apart",
		"[" + strings.Repeat("{}, ", 64) + "]":    "64 sets: the limit is 63",
	} {
		if _, err := coast(t, "apart: "+text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.50s: %v, want %q", text, err, want)
		}
	}
}

func TestEachSetNeedsARegion(t *testing.T) {
	const sets = "apart: [{kinds: [radar]}, {kinds: [buoy]}]\n"
	s, err := coast(t, sets)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.CheckRun(2, 1); err == nil || !strings.Contains(err.Error(), "at least 3 regions") || s.CheckRun(1, 1) != nil || s.CheckRun(3, 1) != nil {
		t.Errorf("only 2 regions must be refused: %v", err)
	}
	if s, err = coast(t, sets+"params: {lookahead: 0 s}"); err != nil || len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], "apart: not used") {
		t.Errorf("without lookahead: %v, %v", s, err)
	}
}
