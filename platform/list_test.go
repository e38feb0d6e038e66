package platform_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// pile gives scripts a list that is its state, and a command that changes it. Whether that happens
// in place depends on the room in the list, which a migration or a resume does not keep.
func pile() platform.Part {
	type item struct {
		N int `param:"n"`
	}
	return platform.DefinePart(platform.About{Name: "pile"}, func(s *platform.Slot, set *struct{ Room int }) {
		state := platform.DefineState[[]item](s)
		s.OnStart(func(p *platform.Platform) {
			*state.Of(p) = append(make([]item, 0, set.Room), item{1}, item{2}, item{3})
		})
		platform.Attribute(s, "items", "", "", func(p *platform.Platform) []item { return *state.Of(p) })
		platform.Command(s, "put", "", func(p *platform.Platform, a item) { *state.Of(p) = slices.Insert(*state.Of(p), 0, a) })
	})
}

func TestALoopGoesThroughTheListAsItWasAtItsStart(t *testing.T) {
	for _, room := range []string{"3", "99"} {
		r := platformtest.New(t, platform.NewModel(sim.Model{Name: "platforms"}, pile()), `
end: 1 s
templates:
  heap:
    parts: {pile: {is: pile, room: `+room+`}}
    rules:
      - on: start
        do: |
          for a in pile.items:
            for b in pile.items:
              count(inner, b.n)
            pile.put(10)
            count(outer, a.n)
platforms: [{template: heap}]
`).Run()
		r.Expect("outer", 6, 0)
		r.Expect("inner", 6+16+26, 0)
	}
}

func TestAListKeepsItsLengthAndOrderAsItShrinksFromLongToShort(t *testing.T) {
	r := scenarioOf(t, `
end: 1 s
templates:
  clerk:
    vars: {q: {list: position, max: 1000}}
    rules:
      - on: start
        do: |
          for i in range(1000): q.append(point(i * 1 m, 0 m))
          for i in range(1000):
            if len(q) == 1000 - i and q[0].x == i * 1 m and q[-1].x == 999 m: count(right)
            q.pop(0)
platforms: [{template: clerk}]
`).Run()
	r.Expect("right", 1000, 0)
}
