package platform_test

import (
	"bytes"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/simnode/simnode/internal/formats/yamltext"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestSchemaAgreesWithTheLoader(t *testing.T) {
	type settings struct {
		Sky string `enum:"clear,grey"`
	}
	sky := platform.DefineService(platform.About{Name: "sky"}, func(*platform.Slot, *settings) {})
	models := []sim.Model{platform.NewModel(sim.Model{Name: "platforms"}, legs(), eye(), voice(), sky),
		sim.Define(sim.Model{Name: "other"}, func(b *sim.Builder, _ *struct{}) error {
			sim.Add(sim.DefineKind[struct{ N int }](b, "thing", ""), sim.Vec{}, struct{ N int }{})
			return nil
		})}
	data, err := scenario.Schema(models)
	if err != nil {
		t.Fatal(err)
	}
	doc, _ := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	c := jsonschema.NewCompiler()
	if err := c.AddResource("scenario.json", doc); err != nil {
		t.Fatal(err)
	}
	schema := c.MustCompile("scenario.json")
	const head = "model: platforms\nend: 1 h\n"
	const whole = head + "templates: {a: {}}\nplatforms: [{template: a}]\n"
	template := func(text string) string {
		return head + "params: {kind: legs}\nplatforms: [{template: a}]\ntemplates:\n  base: {parts: {p: {is: eye, range: 1 m}}}\n  a: " + text
	}
	entry := func(text string) string { return head + "templates: {a: }\nplatforms: " + text }
	for text, valid := range map[string]bool{
		"model: other\nend: 1 h\n":                 true,
		"model: other\nend: 1 h\ntemplates: {}\n":  false,
		"model: other\nend: 1 h\nparams: {n: 1}\n": false,
		whole: true,
		whole + "params: {n: 1, far: 2 km, word: x, flag: true}\nsweep: {vary: {params.n: [1, 2]}}": true,
		whole + "params: {n: [1]}":                                                false,
		whole + "template: {}":                                                    false,
		whole + "sides: [red, blue]\ngroups: [g]\nlookahead: 1 s":                 true,
		whole + "sides: {red: {hostile: blue}, blue: }":                           true,
		whole + "sides: {red: {hates: blue}, blue: }":                             false,
		whole + "messages: {ping: , pong: {at: position}}\nresults: {r: 1}":       true,
		whole + "messages: [ping]":                                                false,
		whole + "places: {p: [1 m, 2 m], q: {x: 1 m, y: 2 m}, r: p}":              true,
		whole + "places: {p: {x: 1 m, why: 2 m}}":                                 false,
		whole + "services: {s: {is: sky, sky: grey}}":                             true,
		whole + "params: {s: grey}\nservices: {s: {is: sky, sky: params.s}}":      true,
		whole + "services: {s: {is: sky, sky: green}}":                            false,
		whole + "services: {s: {is: sky, sky: grey, enabled: false}}":             false,
		whole + "services: {s: voice}":                                            false,
		template("{parts: {v: voice, l: {is: legs, speed: 1 kt, enabled: no}}}"):  true,
		template("{parts: {l: {is: params.kind, speed: 1 kt}}}"):                  true,
		template("{parts: {e: {is: eye, range: 1 km, sees: [a, unknown]}}}"):      true,
		template("{extends: base, parts: {p: {range: 2 m}}}"):                     true,
		template("{extends: [base], parts: {p: none}}"):                           true,
		template("{parts: {v: vioce}}"):                                           false,
		template("{parts: {l: {is: leg, speed: 1 kt}}}"):                          false,
		template("{parts: {l: {is: legs, speed: 1 kt, range: 1 m}}}"):             false,
		template("{parts: {l: {is: legs, speed: [1 kt]}}}"):                       false,
		template("{parts: [voice]}"):                                              false,
		template("{extend: base}"):                                                false,
		template("{vars: {n: 0}, rules: [{on: [start], do: [n = 1, n = 2]}]}"):    true,
		template("{rules: [{every: 1 s, record: t, columns: {p: position}}]}"):    true,
		template("{rules: [{on: start, then: remove()}]}"):                        false,
		template("{rules: [{on: start, do: {if x: remove()}}]}"):                  false,
		template("{rules: {on: start, do: remove()}}"):                            false,
		entry("[{template: a, count: 3, in: {centre: [0 m, 0 m], radius: 1 m}}]"): true,
		entry("[{template: a, number: 3}]"):                                       false,
		entry("[{count: 3}]"):                                                     false,
		entry("{template: a}"):                                                    false,
	} {
		if _, err := scenario.LoadText("s.yaml", []byte(text), scenario.Options{Models: models}); (err == nil) != valid {
			t.Errorf("the loader says %v of\n%s", err, text)
		}
		var value any
		if err := yamltext.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(value); (err == nil) != valid {
			t.Errorf("the schema says %v of\n%s", err, text)
		}
	}
}
