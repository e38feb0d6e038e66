package command

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestValidateShowsTheWarningsOfRunAndSweep(t *testing.T) {
	file := filepath.Join(tempDirWith(t, map[string]string{
		"s.yaml": "model: queue\nparams: {stations: s.csv}\nsweep: {vary: {params.servers: [1, 2]}}\n",
		"s.csv":  "name,service,arrival_rate,colour\ndesk,5 s,1 1/min,red\n",
	}), "s.yaml")
	r := simnode(t.Context(), "validate", file)
	if r.code != Done || strings.Count(r.stderr, "warning: ") != 2 ||
		!strings.Contains(r.stderr, "params.servers: not used") || !strings.Contains(r.stderr, `"colour" is not used`) {
		t.Errorf("got %+v", r)
	}
	var v verdict
	r = simnode(t.Context(), "validate", file, "-o", "json")
	if err := json.Unmarshal([]byte(r.stdout), &v); err != nil || !v.OK || len(v.Warnings) != 2 || r.stderr != "" {
		t.Errorf("got %+v, %v", r, err)
	}
}

func TestValidateShowsTheWarningsOfSetup(t *testing.T) {
	m := sim.Define(sim.Model{Name: "doubting"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetEnd(sim.Time(sim.Second))
		b.Warnf("the map is old")
		sim.Add(sim.DefineKind[struct{ N int }](b, "thing", ""), sim.Vec{}, struct{ N int }{})
		return nil
	})
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: doubting\n"})
	file := filepath.Join(dir, "s.yaml")
	for _, args := range [][]string{{"validate", file}, {"run", file, "--out", filepath.Join(dir, "o")}} {
		var out, errs strings.Builder
		code := Run(t.Context(), append([]string{"simnode"}, args...), &out, &errs, m)
		if text := out.String() + errs.String(); code != Done || strings.Count(text, "the map is old") != 1 {
			t.Errorf("%s: exit %d: %s", args[0], code, text)
		}
	}
}

func TestModelsSaysWhenInputIsUsed(t *testing.T) {
	text := strings.Join(strings.Fields(simnode(t.Context(), "models", "queue").stdout), " ")
	for _, want := range []string{"not used if params.stations is given", "the unit may stand in the heading"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in %s", want, text)
		}
	}
}

func TestValidateNamesMisspeltTitlesAndOutputs(t *testing.T) {
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": `
model: platforms
end: 1 s
templates: {coin: {rules: [{on: start, do: "observe(height, 2 m)"}]}}
platforms: [{template: coin}]
sweep: {outputs: [height.maen]}
titles: {heigth: Height}`}), "s.yaml")
	r := simnode(t.Context(), "validate", file)
	if r.code != Done || strings.Count(r.stderr, "warning: ") != 2 ||
		!strings.Contains(r.stderr, `did you mean "height"?`) ||
		!strings.Contains(r.stderr, `did you mean "height.mean"?`) {
		t.Errorf("got %+v", r)
	}
}

func TestValidateNamesAMisspeltTitleOfAGoModel(t *testing.T) {
	for title, want := range map[string]string{"saifl": `did you mean "saifi"?`, "saifi": ""} {
		r := simnode(t.Context(), "validate", "grid-rbts2", "--set", "titles."+title+"=Outages")
		if r.code != Done || !strings.Contains(r.stderr, want) || (r.stderr == "") != (want == "") {
			t.Errorf("%s: got %+v", title, r)
		}
	}
}
