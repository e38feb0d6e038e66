package view

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestSpellingDecidesBetweenASeriesAndAnAttribute(t *testing.T) {
	model := sim.Define(sim.Model{Name: "ants"}, func(b *sim.Builder, _ *struct{}) error {
		sim.DefineGauge(b, "energy", "1", "", 0)
		sim.Add(sim.DefineKind[struct{ Energy float64 }](b, "ant", ""), sim.Vec{}, struct{ Energy float64 }{})
		return nil
	})
	d, err := describe(&Source{Setup: func() (*sim.Program, error) {
		return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Second))
	}})
	if err != nil {
		t.Fatal(err)
	}
	for name, isAttribute := range map[string]bool{"energy": false, "ENERGY": false, "Energy": true, "ant.energy": true} {
		if c, err := d.condition(name+" > 6", sim.AnyKind, true); err != nil || (c.attribute != nil) != isAttribute {
			t.Errorf("%s: %+v, %v", name, c, err)
		}
	}
}

func TestWithAnEventAConditionIsTestedAfterThatEvent(t *testing.T) {
	script(t, walkers(nil), []expected{
		{breakAt(Breakpoint{When: "x > 700 cm", Entity: 1, Event: "stride"}), "paused 0s+0 run 0s"},
		{Command{Action: "continue"}, "paused 11s+1 stride of 1 hit 1 run 11s"},
		{Command{Action: "continue"}, "ended 1m40s+0 run 1m40s"},
	})
}

func breakAt(b Breakpoint) Command { return Command{Action: "break", Breakpoint: &b} }

// refusesBreakpoints checks that each breakpoint is refused with a text, or accepted if that is empty.
func (b *bench) refusesBreakpoints(cases map[Breakpoint]string) {
	b.t.Helper()
	for asked, want := range cases {
		_, err := b.Control(b.t.Context(), breakAt(asked))
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			b.t.Errorf("%+v: %v, want %q", asked, err, want)
		}
	}
}

func TestABreakpointThatCanNeverMatchIsRefused(t *testing.T) {
	const far, never = "move.travelled > 100 m", ", so this breakpoint would never be hit: "
	watch(t, example("dispatch", scenario.Options{}), 1).refusesBreakpoints(map[Breakpoint]string{
		{When: far, Kind: "hospital"}: "kind hospital has no attribute move.travelled" + never +
			"set the condition on kind ambulance or advanced_ambulance",
		{When: far, Entity: 2}:                  "general (hospital, ID 2) has no attribute move.travelled" + never,
		{When: "stage = called", Entity: 1}:     "control 1 has no attribute stage" + never,
		{When: "ambulance." + far, Entity: 7}:   "set the condition on kind ambulance, or",
		{Kind: "ambulance", Entity: 9}:          "advanced_ambulance 9 is of kind advanced_ambulance, not ambulance" + never,
		{When: "move.travelled > inf"}:          `no value meets "move.travelled > inf"` + never,
		{Time: "start"}:                         "go to the start instead",
		{When: "move.traveled > 1", Entity: 3}:  `no series or attribute "move.traveled"`,
		{When: "move.travelled > 1 s"}:          "is a duration, not a length",
		{When: far, Kind: "hospital,ambulance"}: "",
		{When: far, Entity: 3}:                  "",
		{Kind: "ambulance", Entity: 6}:          "",
		{When: "response > 600", Entity: 2}:     "",
	})
}

func TestABreakpointCallsItsEntityByName(t *testing.T) {
	b := watch(t, custom(sim.Space{}, sim.Minute, func(b *sim.Builder) {
		boats := sim.DefineKind[int](b, "boat", "")
		sim.Draw(boats, sim.Style[int]{Label: func(_ sim.EntityID, s *int) string { return []string{"", "Ann"}[*s] }})
		for _, state := range []int{0, 1, 1} {
			sim.Add(boats, sim.Vec{}, state)
		}
	}), 1)
	b.goTo(seconds(1))
	var texts []string
	for _, id := range []sim.EntityID{1, 2, 3} {
		b.do(breakAt(Breakpoint{Entity: id}))
	}
	for _, set := range b.do(breakAt(Breakpoint{Entity: 2})).Breakpoints {
		texts = append(texts, set.Text)
	}
	if got, want := strings.Join(texts, "; "), "boat 1; Ann; Ann"; got != want {
		t.Errorf("the breakpoints are %q, want %q", got, want)
	}
}

func TestABreakpointOnAnEventThatNeverComesIsRefused(t *testing.T) {
	type pump struct{ Flow float64 }
	var spawned sim.EntityID
	b := watch(t, custom(sim.Space{}, sim.Minute, func(b *sim.Builder) {
		pumps, valves := sim.DefineKind[pump](b, "pump", ""), sim.DefineKind[int](b, "valve", "")
		sim.DefineEvent[sim.None](b, "burst", sim.Planned)
		sim.Handle(valves, sim.DefineEvent[sim.None](b, "shut", sim.Planned), func(*sim.Context, *int, sim.None) {})
		sim.OnStart(pumps, func(c *sim.Context, _ *pump) { spawned = sim.Spawn(c, valves, sim.Vec{}, 0) })
		sim.Add(pumps, sim.Vec{}, pump{})
	}), 1)
	b.goTo(seconds(30))
	b.refusesBreakpoints(map[Breakpoint]string{
		{Event: "burst"}:                    "no kind has a handler for event burst",
		{Event: "shut", Entity: 1}:          "pump 1 has no handler for event shut",
		{Event: "shut", When: "Flow > 1"}:   "event shut goes only to kind valve, which has no attribute Flow",
		{Entity: spawned, When: "Flow > 1"}: ") has no attribute Flow",
		{Entity: spawned, Event: "shut"}:    "",
	})
}
