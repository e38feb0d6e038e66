package view

import (
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// coast has attributes that share their names, but not their units and meanings.
func coast(b *sim.Builder) {
	type hull struct {
		Mass float64 `unit:"t" doc:"of the hull"`
	}
	type report struct {
		Mass   float64 `unit:"kg" doc:"of the catch"`
		Course float64
	}
	type gull struct {
		Mass float64 `unit:"g" doc:"of a gull"`
	}
	b.SetSteps(sim.Second, sim.AllAtOnce)
	boats := sim.DefineKind[hull](b, "boat", "")
	reports := sim.DefinePublic[report](b)
	sim.OnStart(boats, func(c *sim.Context, _ *hull) { reports.Publish(c, sim.At(c.Position()), report{Mass: 5}) })
	sim.Add(boats, sim.Vec{}, hull{})
	b.DescribeAttribute("Course", "deg", "over the ground")
	sim.Draw(sim.DefineKind[int](b, "clerk", ""), sim.Style[int]{Internal: true})
	defineSwarm(b, "gulls", gull{Mass: 900})
	defineSwarm(b, "whales", hull{Mass: 30})
}

func defineSwarm[S any](b *sim.Builder, name string, state S) {
	step := func(_ *swarm.Turn[S], a *swarm.Agent[S]) { a.State = state }
	kinds := []swarm.Kind[S]{{Name: "one of the " + name, Count: 2, Step: step}}
	if _, err := swarm.Define(b, swarm.Spec[S]{Name: name, Kinds: kinds, Sight: 1, Colour: "Mass"}); err != nil {
		panic(err)
	}
}

func (k *Kind) meaning(name string) declared.Meaning {
	return declared.Meaning{Unit: k.Units[name], Doc: k.Docs[name], Turn: k.Turns[name]}
}

func TestARecordingHasTheLegendOfItsRun(t *testing.T) {
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 300, Y: 300}}}
	s := custom(plane, 3*sim.Second, coast)
	b := must(playing(t, recordingOf(t, s, 1)))(t)
	played, live := ask[About](b, "about", "").Kinds, ask[About](watch(t, s, 1), "about", "").Kinds
	kinds := map[string]int{}
	for i, k := range live {
		kinds[k.Name] = i
		if played[i].Internal != k.Internal || (k.Name == "clerk" && !k.Internal) {
			t.Errorf("%s: internal is %v, and %v in the run", k.Name, played[i].Internal, k.Internal)
		}
	}
	for _, c := range [][3]string{
		{"boat", "mass", "public.Mass"}, {"boat", "course", "public.Course"},
		{"gulls", "Mass", "Mass"}, {"whales", "Mass", "Mass"},
	} {
		i := kinds[c[0]]
		if got, want := played[i].meaning(c[1]), live[i].meaning(c[2]); got != want || want.Doc == "" {
			t.Errorf("the %s of %s means %+v, want %+v", c[1], c[0], got, want)
		}
	}
	b.goTo(second(3))
	for where, want := range map[string]int{"whales.Mass>29000 kg": 2, "gulls.Mass>1 kg": 0, "boat.mass>4000 g": 1} {
		if got := frameOf(b, "where="+strings.ReplaceAll(where, " ", "+")).Count; got != want {
			t.Errorf("%d dots meet %s, want %d", got, where, want)
		}
	}
}

func TestARecordingExplainsItsRoadsAndSeries(t *testing.T) {
	s := highStreet(t, "record.tracks=[play]")
	played := ask[aboutAgents](must(playing(t, recordingOf(t, s, 1)))(t), "about", "")
	live := ask[aboutAgents](watch(t, s, 1), "about", "")
	if got, want := played.Networks[0].Doc, live.Networks[0].Doc; got != want || want == "" {
		t.Errorf("the load means %q, want %q", got, want)
	}
	if !reflect.DeepEqual(played.Series, live.Series) {
		t.Errorf("the series are %+v, want %+v", played.Series, live.Series)
	}
}
