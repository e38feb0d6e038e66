package platform_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestAPlatformThatStopsAsItHidesStaysThere(t *testing.T) {
	burrow := platform.DefinePart(platform.About{Name: "burrow"}, func(s *platform.Slot, _ *struct{}) {
		platform.Command(s, "dig", "", func(p *platform.Platform, _ sim.None) {
			p.Move(sim.At(p.Position()))
			p.Hide()
		})
	})
	platformtest.New(t, platform.NewModel(sim.Model{Name: "platforms"}, legs(), burrow), `
end: 1 min
templates:
  mole:
    parts: {legs: {is: legs, speed: 1 m/s}, burrow: burrow}
    rules: [{on: start, do: legs.head(90 deg)}, {at: 10 s, do: burrow.dig()}, {at: 50 s, do: spawn(pup)}]
  pup: {rules: [{on: start, do: "observe(x, position.x)"}]}
platforms: [{template: mole}]
`).Run(2).Expect("x.sum", 10, 1e-9)
}
