package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// startedWard declares a ward to which setup gives nothing, and whose state OnStart sets.
func startedWard[S any](state S) part {
	return func(b *sim.Builder) {
		k := sim.DefineKind[S](b, "ward", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(k, func(_ *sim.Context, s *S) { *s = state })
		sim.Handle(k, tick, func(c *sim.Context, _ *S, _ sim.None) { c.Again(sim.Second) })
		tick.Init(b, sim.Add(k, sim.Vec{}, *new(S)), 0, sim.None{})
	}
}

func TestNoNewPartOfAStateJustStartsFromZero(t *testing.T) {
	type (
		bed     struct{ Hours int }
		longBed struct{ Hours, Cost int }
		halfBed struct {
			Hours int `default:"1"`
			Cost  int
		}
		yielding struct{ Cured, Yield int }
		nested   struct{ Stats struct{ Dead, Lost int } }
	)
	old := struct{ Cured int }{1}
	for want, c := range map[string]struct{ was, now part }{
		"field Yield of kind ward": {startedWard(old), startedWard(yielding{1, 1})},
		"; field Stats.Lost of":    {startedWard(sim.None{}), startedWard(nested{})},
		"field Beds[].Cost of": {startedWard(struct{ Beds []bed }{[]bed{{1}}}),
			startedWard(struct{ Beds []longBed }{[]longBed{{1, 2}}})},
		"field Slots of kind ward has new parts": {startedWard(struct{ Slots [1]halfBed }{}),
			startedWard(struct{ Slots [2]halfBed }{})},
		"field Home of kind ward has new parts": {startedWard(sim.None{}),
			startedWard(struct{ Home sim.Vec }{sim.Vec{X: 1}})},
		"field Yield of kind ward is new": {startedWard(old),
			parts(startedWard(yielding{1, 1}), converted(func(sim.None, *yielding) {}))},
		"field Cured of kind ward is new": {breeding(sim.None{}), breeding(struct{ Cured int }{})},
	} {
		err := storeRun(t, c.was, record.Options{}).resume(t, c.now)
		if message := fmt.Sprint(err); !strings.Contains(message, want) || !strings.Contains(message, "`default:") {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestNewPartsThatHaveAValueNeedNoFurtherTag(t *testing.T) {
	type placed struct {
		Grid  [][2]int8 `default:""`
		Home  sim.Vec
		Empty sim.None
		Seat  int
	}
	type stored struct{ Grid [][1]int8 }
	store := stoppedHalfway(t, kindWith("ward", stored{[][1]int8{{4}}}, stored{}))
	got := storedStates(t, store, kindWith("ward", placed{Home: sim.Vec{X: 1}}, placed{Seat: 1}))
	want := storedStates(t, stoppedHalfway(t, kindWith("ward",
		placed{Grid: [][2]int8{{4, 0}}, Home: sim.Vec{X: 1}}, placed{Seat: 1})),
		kindWith("ward", placed{}, placed{}))
	if !slices.Equal(got, want) {
		t.Errorf("%q\nwant %q", got, want)
	}
}
