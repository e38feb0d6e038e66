package models_test

import (
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/platformtest"
	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestBuiltInModelsAllowSpeculationAndCanBeUndone(t *testing.T) {
	for name := range shipped() {
		setup := func() (*sim.Program, error) { return load(t, name, 1).Program, nil }
		if p, _ := setup(); !p.AllowsSpeculation() {
			t.Errorf("%s does not allow speculation", name)
		}
		if tier.IsReduced() {
			continue
		}
		if _, err := compare.Runs(t.Context(), setup, nil, nil); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestPlatformsAllowSpeculationIfAllPartsInTheScenarioDo(t *testing.T) {
	install := func(*platform.Slot, *struct{}) {}
	model := platforms.Model(
		platform.DefinePart(platform.About{Name: "quiet", AllowSpeculation: true}, install),
		platform.DefinePart(platform.About{Name: "printer"}, install),
		platform.DefineService(platform.About{Name: "database"}, install),
	)
	for text, want := range map[string]bool{
		"templates: {post: {parts: {a: {is: quiet}}}}":                                 true,
		"templates: {post: {parts: {a: {is: quiet}, b: {is: printer}}}}":               false,
		"templates: {post: {parts: {a: {is: quiet}}}}\nservices: {db: {is: database}}": false,
	} {
		p := platformtest.New(t, model, "end: 1 s\nplatforms: [{template: post}]\n"+text).Load().Program
		if p.AllowsSpeculation() != want {
			t.Errorf("%s\nallows speculation: %t, want %t", text, !want, want)
		}
	}
}
