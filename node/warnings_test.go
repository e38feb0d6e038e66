package node_test

import (
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestDoubtfulActionsAreNamedOnce(t *testing.T) {
	east := sim.Vec{X: 1}
	for name, c := range map[string]struct {
		do   func(c *sim.Context)
		want string
	}{
		"no stop":  {func(c *sim.Context) { c.Publish(sim.Motion{Start: c.Now(), From: c.Position(), Vel: east}) }, "set Motion.Stop"},
		"no start": {func(c *sim.Context) { c.Publish(sim.Motion{Stop: sim.Never, From: c.Position(), Vel: east}) }, "set Motion.Start"},
		"a rest":   {func(c *sim.Context) { c.Publish(sim.Motion{Start: c.Now(), From: c.Position()}) }, ""},
		"a motion since 0": {func(c *sim.Context) {
			c.Publish(sim.Motion{Stop: sim.Never, From: at(1, 1), Vel: east})
		}, ""},
		"a whole lap": {func(c *sim.Context) {
			c.Publish(sim.Motion{Stop: sim.Never, From: c.Position(), Vel: sim.Vec{X: 100}})
		}, ""},
		"a wide box":      {func(c *sim.Context) { c.Within(around(c.Position(), 4), sim.AnyKind) }, ""},
		"an inverted box": {func(c *sim.Context) { c.Within(around(c.Position(), -1), sim.AnyKind) }, "Min exceeds its Max"},
		"no kinds":        {func(c *sim.Context) { c.Near(1, 0) }, ""},
	} {
		y := &script{Space: torus(100, 100), Limits: sim.Limits{Lookahead: sim.Second, Range: 5}}
		for i := range 10 {
			y.Actors = append(y.Actors, actor{Pos: at(10*float64(i), 0),
				Start: func(c *sim.Context, _ *actorState, p *modelDefs) { p.cue.Schedule(c, sim.Duration(10-i)*sim.Second, 0) },
				Cue:   func(ctx *sim.Context, _ *actorState, _ *modelDefs, _ int64) { c.do(ctx) }})
		}
		for _, regions := range []int{1, 4} {
			got := strings.Join(mustRun(t, y.program(t, 20*sim.Second), node.Options{Regions: regions}).Warnings, "\n")
			placed := strings.Contains(got, "in entity 10 of kind actor") && strings.Contains(got, "time 1s at node/warnings_test.go:")
			if c.want == "" && got != "" || c.want != "" && (!strings.Contains(got, c.want) || !placed || strings.Contains(got, "\n")) {
				t.Errorf("%s, %d regions: warnings %q, want %q", name, regions, got, c.want)
			}
		}
	}
}

func TestAMotionThatStopsAtZeroIsRefusedOnlyLater(t *testing.T) {
	publish := func(c *sim.Context) { c.Publish(sim.Motion{Start: c.Now(), From: c.Position(), Vel: sim.Vec{X: 1}}) }
	y := &script{Space: torus(100, 100), Limits: sim.Limits{Lookahead: sim.Second}}
	y.Actors = []actor{{
		Start: func(c *sim.Context, _ *actorState, p *modelDefs) {
			publish(c)
			p.cue.Schedule(c, 5*sim.Second, 0)
		},
		Cue: func(c *sim.Context, _ *actorState, _ *modelDefs, _ int64) { publish(c) },
	}}
	for end, want := range map[sim.Duration]int{2 * sim.Second: 0, 9 * sim.Second: 1} {
		got := mustRun(t, y.program(t, end), node.Options{}).Warnings
		if len(got) != 1+want || len(warning.Refusals(got)) != want {
			t.Errorf("up to %v: warnings %q, want %d refusals", end, got, want)
		}
	}
}

func around(p sim.Vec, half float64) sim.Box {
	return sim.Box{Min: at(p.X-half, p.Y-half), Max: at(p.X+half, p.Y+half)}
}

func TestAttributesOfAnotherTypeAreZero(t *testing.T) {
	type hunger struct{ Energy float64 }
	type fleece struct{ Age int64 }
	type sight struct {
		Hunger, Same hunger
		Fleece       fleece
		Wolf         bool
	}
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(torus(100, 100))
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 5})
		sheep, wolves := sim.DefineKind[sight](b, "sheep", ""), sim.DefineKind[sim.None](b, "wolf", "")
		ofWolf, ofSheep, again := sim.DefinePublic[hunger](b), sim.DefinePublic[fleece](b), sim.DefinePublic[hunger](b)
		look := sim.DefineEvent[sim.None](b, "look", sim.Planned)
		sim.OnStart(wolves, func(c *sim.Context, _ *sim.None) { ofWolf.Publish(c, sim.At(c.Position()), hunger{2.5}) })
		sim.Handle(sheep, look, func(c *sim.Context, s *sight, _ sim.None) {
			o := &c.Near(5, wolves.Set())[0]
			*s = sight{ofWolf.Of(o), again.Of(o), ofSheep.Of(o), wolves.Is(o)}
		})
		look.Init(b, sim.Add(sheep, at(2, 1), sight{}), sim.Time(2*sim.Second), sim.None{})
		sim.Add(wolves, at(1, 1), sim.None{})
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(5*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	mustRun(t, p, node.Options{Regions: 2}).States(func(_ sim.EntityID, _ uint16, s unsafe.Pointer) bool {
		if got, want := *(*sight)(s), (sight{hunger{2.5}, hunger{2.5}, fleece{}, true}); got != want {
			t.Errorf("the sheep sees %+v, want %+v", got, want)
		}
		return false
	})
}

func TestSpawnCopiesSlicesAndPlainPublishErasesAttributes(t *testing.T) {
	type cell struct{ Levels []int32 }
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(torus(100, 100))
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 5})
		k, level := sim.DefineKind[cell](b, "cell", ""), sim.DefinePublic[int32](b)
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, s *cell) {
			if c.Self() == 1 {
				sim.Spawn(c, k, c.Position(), *s)
				s.Levels[0] = 1
				level.Publish(c, sim.At(c.Position()), 7)
			}
			tick.Schedule(c, sim.Second, sim.None{})
		})
		sim.Handle(k, tick, func(c *sim.Context, s *cell, _ sim.None) {
			for _, o := range c.Near(5, sim.AnyKind) {
				s.Levels = append(s.Levels, level.Of(&o))
			}
			if c.Again(sim.Second); c.Self() == 1 {
				c.Publish(sim.At(c.Position()))
			}
		})
		sim.Add(k, at(1, 1), cell{[]int32{0}})
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(3*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	var got []int32
	mustRun(t, p, node.Options{}).States(func(_ sim.EntityID, _ uint16, s unsafe.Pointer) bool {
		got = append(got, (*cell)(s).Levels...)
		return true
	})
	if want := []int32{1, 0, 7, 0}; !slices.Equal(got, want) {
		t.Errorf("parent and child have %v, want %v", got, want)
	}
}
