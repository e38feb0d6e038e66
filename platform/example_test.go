package platform_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"

	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// resultsOf runs a scenario that has only the given parts. A program would pass
// platforms.Model(parts...) to cli.Main.
func resultsOf(text string, parts ...platform.Part) map[string]any {
	model := platform.NewModel(sim.Model{Name: "platforms"}, parts...)
	program := func(uint64, bool) (*sim.Program, error) {
		s, err := scenario.LoadText("example.yaml", []byte(text), scenario.Options{Models: []sim.Model{model}})
		if err != nil {
			return nil, err
		}
		return s.Program, nil
	}
	result, err := replicate.Run(context.Background(), program, replicate.Options{Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	var results map[string]any
	if err := json.Unmarshal(result.Results, &results); err != nil {
		log.Fatal(err)
	}
	return results
}

func ExampleDefinePart() {
	type settings struct {
		Fails int `default:"100" min:"1" doc:"the number of strokes after which it fails"`
	}
	type state struct{ Strokes int }
	bell := platform.DefinePart(platform.About{Name: "bell", Version: 1}, func(s *platform.Slot, set *settings) {
		state := platform.DefineState[state](s)
		rung := platform.DefineSignal[sim.None](s, "rung", "it has rung")
		platform.Command(s, "ring", "rings it", func(p *platform.Platform, _ sim.None) {
			if s.Working(p) {
				state.Of(p).Strokes++
				rung.Raise(p, sim.None{})
				s.SetFailed(p, state.Of(p).Strokes >= set.Fails)
			}
		})
	})
	results := resultsOf(`
model: platforms
end: 1 d
templates:
  tower:
    parts: {chime: {is: bell, fails: 7}}
    rules:
      - {every: 1 h, do: chime.ring()}
      - {on: chime.rung, do: count(strokes)}
platforms: [{template: tower, count: 2}]
`, bell)
	fmt.Println(results["strokes"])
	// Output: 14
}

func ExampleDefineService() {
	type settings struct {
		Base float64 `doc:"the price of any trip"`
		Rate float64 `unit:"1/m" doc:"the price of a length"`
	}
	type trip struct {
		Length float64 `param:"length" unit:"m" min:"0 m"`
	}
	tariff := platform.DefineService(platform.About{Name: "tariff", Version: 1}, func(s *platform.Slot, set *settings) {
		platform.Function(s, "price", "", "the price of a trip", func(_ *platform.Platform, t trip) float64 {
			return max(set.Base, set.Rate*t.Length)
		})
	})
	results := resultsOf(`
model: platforms
end: 1 h
services: {fares: {is: tariff, base: 5, rate: 2 / (1 km)}}
templates:
  taxi:
    rules: [{on: start, do: "count(income, round(fares.price(4 km) + fares.price(1 km)))"}]
platforms: [{template: taxi}]
`, tariff)
	fmt.Println(results["income"])
	// Output: 13
}

func ExamplePlatform_AtEnd() {
	bell := platform.DefinePart(platform.About{Name: "bell", Version: 1}, func(s *platform.Slot, _ *struct{}) {
		faded := platform.DefineSignal[sim.None](s, "faded", "all rules of the stroke have run")
		platform.Command(s, "ring", "rings it", func(p *platform.Platform, _ sim.None) {
			p.AtEnd(func() { faded.Raise(p, sim.None{}) })
		})
	})
	results := resultsOf(`
model: platforms
end: 1 h
templates:
  tower:
    parts: {chime: {is: bell}}
    rules:
      - {on: start, do: chime.ring()}
      - {on: chime.faded, do: count(echoes)}
platforms: [{template: tower, count: 2}]
`, bell)
	fmt.Println(results["echoes"])
	// Output: 2
}
