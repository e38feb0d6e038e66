package sim_test

import (
	"runtime"
	"testing"
	"weak"

	"github.com/simnode/simnode/sim"
)

func TestAHandoverKeepsStatesAndWastesNoMemory(t *testing.T) {
	type state [16]uint64
	const count = 1024 // four pages
	for _, moves := range []bool{false, true} {
		p, err := sim.NewProgram(sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *sim.None) error {
			k := sim.DefineKind[state](b, "k", "")
			for i := range count {
				sim.Add(k, sim.Vec{}, state{uint64(i)})
			}
			return nil
		}), new(sim.None), sim.Space{}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		// Two old stores share the pages of setup. The second has a page of its own with one state.
		old := []any{p.Kinds[0].InitialStore().Alias(), p.Kinds[0].InitialStore().Alias()}
		p.Release()
		second := old[1].(*sim.Store)
		(*state)(second.At(second.Add()))[0] = count
		firstPage := weak.Make((*state)(second.At(0)))

		h := p.Declared().StartHandover(old, moves)
		var tickets []uint32
		for i := range count + 1 {
			tickets = append(tickets, h.Claim(min(i%2+i/count, 1), uint32(i)))
		}
		stores := []*sim.Store{h.NewStore().(*sim.Store), h.NewStore().(*sim.Store)}
		var states []*state
		for i, ticket := range tickets {
			states = append(states, (*state)(stores[i%2].At(h.Give(stores[i%2], ticket))))
			if i != count/2 {
				continue
			}
			if runtime.GC(); (firstPage.Value() == nil) != moves {
				t.Errorf("moves: %t: halfway, the first page is at %p", moves, firstPage.Value())
			}
		}
		h.End()
		for range 255 {
			i := stores[0].Add()
			added := (*state)(stores[0].At(i))
			if *added != (state{}) || (!moves && i >= count+256) {
				t.Fatalf("moves: %t: a new state has index %d and value %v", moves, i, *added)
			}
			added[0] = 1 << 60
		}
		for i, s := range states {
			if *s != (state{uint64(i)}) {
				t.Fatalf("moves: %t: state %d is %v", moves, i, *s)
			}
		}
	}
}
