package platform_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestAPartKnowsWhichOfItsMembersScriptsUse(t *testing.T) {
	box := platform.DefinePart(platform.About{Name: "box"}, func(s *platform.Slot, _ *struct{}) {
		lid := platform.Attribute(s, "lid", "", "", func(*platform.Platform) int { return 0 })
		platform.Attribute(s, "opened", "", "", func(*platform.Platform) bool { return lid.Used() })
	})
	r := platformtest.New(t, platform.NewModel(sim.Model{Name: "platforms"}, box), `
end: 1 s
templates:
  shelf:
    parts: {a: box, b: box}
    rules: [{on: start, if: a.opened and not b.opened, do: "observe(lid, a.lid)"}]
platforms: [{template: shelf}]
`).Run()
	r.Expect("lid.count", 1, 0)
}
