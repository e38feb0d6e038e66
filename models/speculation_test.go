package models_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// The full tier undoes one scenario of each model, and the slow tier all.
func TestBuiltInModelsAllowSpeculationAndCanBeUndone(t *testing.T) {
	undone := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(shipped())) {
		first := load(t, name, 1)
		setup := func() (*sim.Program, error) { return load(t, name, 1).Program, nil }
		if !first.Program.AllowsSpeculation() {
			t.Errorf("%s does not allow speculation", name)
		}
		model := first.Model.Name
		if tier.IsReduced() || (undone[model] && !tier.IsSlow()) {
			continue
		}
		undone[model] = true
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
