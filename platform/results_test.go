package platform_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

const readersScenario = `
end: 2 s
space: {kind: plane, max: [1 km, 1 km]}
sides: {blue: {}}
messages: {hello: {}}
templates:
  walker:
    side: blue
    strength: 0.25
    parts:
      move: {is: mover, speed: 10 m/s}
      eye: {is: sensor, range: 100 m, every: 1 s}
      vhf: {is: radio, range: 100 m}
  post:
    side: blue
    parts: {own: {is: reader}}
platforms:
  - {template: walker, count: 6, in: everywhere}
  - {template: post, count: 3, in: everywhere}
`

func TestOnlyTemplatesThatAPartMayReadKeepTheirFinalStates(t *testing.T) {
	var seen int
	count := func(s *platform.Slot) {
		s.OnResults(func(f *sim.Final) { s.Each(f, func(*platform.Platform) { seen++ }) })
	}
	outcome := func(s *platform.Slot) {
		s.Outcome("one", "", func(*platform.Platform, sim.Time) float64 { return 1 })
	}
	for name, c := range map[string]struct {
		skipsEach bool
		install   func(*platform.Slot)
		whole     []string
		seen      int
	}{
		"a part that reads nothing": {true, func(*platform.Slot) {}, nil, 0},
		"a part that does not say":  {false, count, []string{"walker", "post"}, 3},
		"an outcome":                {true, outcome, []string{"post"}, 0},
		"guests":                    {false, func(s *platform.Slot) { s.Guests("g", count) }, []string{"walker", "post"}, 9},
	} {
		seen = 0
		r := readersCase(t, c.skipsEach, c.install).Run()
		var whole []string
		for kind, project := range r.Final.Program.Declared().Project {
			if project == nil {
				whole = append(whole, r.Final.Program.Kinds[kind].Name)
			}
		}
		if !slices.Equal(whole, c.whole) || seen != c.seen {
			t.Errorf("%s: %v stay whole, and %d platforms are seen", name, whole, seen)
		}
		r.Expect("platforms.walker", 6, 0)
		r.Expect("platforms.post", 3, 0)
		r.Expect("strength.blue", 4.5, 0)
	}

	defer func() {
		if b, _ := recover().(*sim.Breach); b == nil || !strings.Contains(b.Reason, "remove SkipsEach") {
			t.Errorf("a part that breaks its word gets %v", b)
		}
	}()
	_, _ = readersCase(t, true, count).Try(node.Options{})
}

func readersCase(t *testing.T, skipsEach bool, install func(*platform.Slot)) *platformtest.Case {
	about := platform.About{Name: "reader", SkipsEach: skipsEach}
	reader := platform.DefinePart(about, func(s *platform.Slot, _ *struct{}) { install(s) })
	return platformtest.New(t, platforms.Model(reader), readersScenario)
}
