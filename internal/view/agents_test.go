package view

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// farm has a barn, which is entity 1, and two swarms. Agent i stands at x = i, and gains 1 kg a step.
func farm(b *sim.Builder) {
	type animal struct {
		Mass float64 `unit:"kg"`
	}
	b.SetSteps(sim.Second, sim.AllAtOnce)
	sim.Add(sim.DefineKind[struct{}](b, "barn", ""), sim.Vec{}, struct{}{})
	grow := func(_ *swarm.Turn[animal], a *swarm.Agent[animal]) {
		a.Position = sim.Vec{X: float64(a.ID()), Y: 5}
		a.State.Mass++
	}
	for _, spec := range []swarm.Spec[animal]{
		{Name: "herd", Kinds: []swarm.Kind[animal]{{Name: "sheep", Count: 200, Step: grow}, {Name: "wolf", Count: 3, Step: grow}}},
		{Name: "flock", Kinds: []swarm.Kind[animal]{{Name: "hen", Count: 2, Step: grow}}},
	} {
		spec.Sight, spec.Blocks = 1, 4
		if _, err := swarm.Define(b, spec); err != nil {
			panic(err)
		}
	}
}

func TestTheViewShowsAgentsInPlaceOfTheirBlocks(t *testing.T) {
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 300, Y: 300}}}
	b := watch(t, custom(plane, 20*sim.Second, farm), 2)
	herd := ask[aboutAgents](b, "about", "").Kinds[1]
	if !slices.Equal(herd.AgentKinds, []string{"sheep", "wolf"}) || herd.Units["Mass"] != "kg" ||
		!slices.Equal(herd.Attributes, []string{"kind", "x", "y", "Mass", "region"}) {
		t.Errorf("the herd is described as %+v", herd)
	}
	refused := func(name, query, want string) {
		t.Helper()
		if _, err := b.Serve(t.Context(), Call{Name: name, Query: query}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s?%s gives the error %v, want one with %q", name, query, err, want)
		}
	}
	for _, steps := range []int{5, 2} { // the run, and then a replay
		b.goTo(sim.Time(sim.Second.Mul(int64(steps))))
		for where, want := range map[string]int{"kind=wolf": 3, "kind=hen": 2, "Mass>1500 g": 205, "herd.x<=10": 10} {
			data := must(b.Serve(t.Context(), Call{Name: FrameCall, Query: "colour=Mass&where=" + where}))(t)
			var h agentsHeader
			if err := json.Unmarshal(data[4:][:binary.LittleEndian.Uint32(data)], &h); err != nil {
				t.Fatal(err)
			}
			if counts := fmt.Sprint(h.Kinds, h.Agents); h.Count != want || counts != "[1 4 4] map[1:[200 3] 2:[2]]" {
				t.Errorf("where %s, the frame has %d dots and the counts %s, want %d dots", where, h.Count, counts, want)
			}
		}
		wolves := ask[Found](b, "search", "text=wolf")
		wolf := ask[Entity](b, "entity", fmt.Sprint("id=", uint64(wolves.Entities[1].ID)))
		if wolves.Count != 3 || wolf.Label != "wolf 202" || wolf.Position != (Point{202, 5}) || *wolf.State[2].Number != float64(steps) {
			t.Errorf("after %d steps, the second of %d wolves is %+v", steps, wolves.Count, wolf)
		}
		refused("trace", fmt.Sprint("id=", uint64(wolf.ID)), "agent 202 of herd has no events of its own")
	}
	for query, want := range map[string]string{
		"id=1&agents=1": "barn ", "id=3&agents=1": "herd sheep 3", "id=203&agents=1": "herd wolf 203", "id=3": "herd block 3",
	} {
		if e := ask[Entity](b, "entity", query); e.Kind+" "+e.Label != want {
			t.Errorf("%s gives %s %s, want %s", query, e.Kind, e.Label, want)
		}
	}
	refused("entity", "id=2&agents=1", `name one, as in "herd 2"`)
	refused("entity", "id=204&agents=1", "does not exist at 2s")

	b.do(Command{Action: "break", Breakpoint: &Breakpoint{When: "Mass >= 8 kg"}})
	if s := b.do(Command{Action: "continue"}); s.Hit == 0 || s.Now.Seconds < 7 || s.Now.Seconds >= 8 {
		t.Errorf("the breakpoint leads to %+v, want a hit in the eighth step", s)
	}
}
