package models_test

import (
	"testing"

	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestOnlyBuiltInModelsSkipTheScan(t *testing.T) {
	for _, m := range models.All() {
		if !arithmetic.IsBuiltIn(m) {
			t.Errorf("model %s does not count as built in", m.Name)
		}
		if arithmetic.IsBuiltIn(sim.Define(m, func(*sim.Builder, *struct{}) error { return nil })) {
			t.Errorf("a user's model with the description of %s counts as built in", m.Name)
		}
	}
	own := platform.DefinePart(platform.About{Name: "mover"}, func(*platform.Slot, *struct{}) {})
	if arithmetic.IsBuiltIn(platforms.Model(own)) {
		t.Error("platforms with a user's part count as built in")
	}
}
