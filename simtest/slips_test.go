package simtest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

func TestSlipsOfAModelAreRefused(t *testing.T) {
	idle := func(*sim.Context) {}
	for want, setup := range map[string]func(b *sim.Builder){
		`Event.Init of event "tick" during the run`: func(b *sim.Builder) {
			var tick sim.Event[sim.None]
			tick = every(b, sim.Second, func(c *sim.Context) { tick.Init(b, c.Self(), c.Now(), sim.None{}) })
		},
		"Builder.Stream during the run": func(b *sim.Builder) {
			every(b, sim.Second, func(*sim.Context) { b.Stream("noise") })
		},
		"Builder.End during the run": func(b *sim.Builder) {
			every(b, sim.Second, func(*sim.Context) { b.End() })
		},
		"SetEnd during the run": func(b *sim.Builder) {
			every(b, sim.Second, func(c *sim.Context) { b.SetEnd(c.Now()) })
		},
		"Results more than once": func(b *sim.Builder) {
			every(b, sim.Second, idle)
			for range 2 {
				b.Results(func(*sim.Final) (map[string]any, error) { return nil, nil })
			}
		},
		"SetLimits more than once": func(b *sim.Builder) {
			every(b, sim.Second, idle)
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			b.SetLimits(sim.Limits{Speed: 1})
		},
		"Edges or Arcs of network roads": func(b *sim.Builder) {
			every(b, sim.Second, idle)
			net, _ := sim.DefineNetwork(b, sim.NetworkSpec{Name: "roads", Edges: []sim.Edge{{From: "a", To: "b"}}})
			net.Edges()[0].Length = 5
		},
		`has got the label "south"`: banks(1),
	} {
		wantRefused(t, defined(setup), simtest.Scenario{End: "2 s"}, want)
	}
}

func TestSettingsWithoutEffectAreNotRefused(t *testing.T) {
	for want, setup := range map[string]func(b *sim.Builder){
		`all 2 queues have the label "north"`: banks(0),
		"LocalSends has no effect": func(b *sim.Builder) {
			every(b, sim.Second, func(*sim.Context) {})
			b.SetLimits(sim.Limits{LocalSends: true})
		},
	} {
		got := strings.Join(simtest.Run(t, defined(setup), simtest.Scenario{End: "2 s"}).Warnings, "\n")
		if !strings.Contains(got, want) || !strings.Contains(got, "[unused-input") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnOverdrawnFieldIsRefusedUnlessItMayBeNegative(t *testing.T) {
	for want, allow := range map[string]func(*sim.CellField){
		"AllowNegative": func(*sim.CellField) {},
		"":              (*sim.CellField).AllowNegative,
	} {
		wantRefused(t, defined(func(b *sim.Builder) {
			food := sim.DefineField(b, "food", "", sim.Lattice{Width: 1, Height: 1})
			allow(food)
			every(b, sim.Second, func(c *sim.Context) { food.Add(c, sim.Cell{}, -1) })
		}), simtest.Scenario{End: "2 s"}, want)
	}
}

func TestOnlyWhatTheModelAddsUpMayIncludeTheWarmUp(t *testing.T) {
	type parts struct {
		coins      sim.Kind[int]
		step, ever *sim.Total
		group      *sim.Group
	}
	const doubt = "may include the warm-up"
	for name, c := range map[string]struct {
		read func(*sim.Final, parts)
		want string
	}{
		"a step total": {func(f *sim.Final, p parts) { p.step.Of(f) }, ""},
		"its steps":    {func(f *sim.Final, p parts) { p.step.OverSteps(f) }, ""},
		"running sums": {func(f *sim.Final, p parts) { p.ever.OverSteps(f) }, doubt},
		"a group":      {func(f *sim.Final, p parts) { p.group.Of(f) }, ""},
		"a total":      {func(f *sim.Final, p parts) { p.ever.Of(f) }, doubt},
		"states":       {func(f *sim.Final, p parts) { sim.Each(f, p.coins, func(sim.EntityID, *int) {}) }, doubt},
	} {
		m := defined(func(b *sim.Builder) {
			b.SetSteps(sim.Second, sim.AllAtOnce)
			p := parts{coins: sim.DefineKind[int](b, "coin", "")}
			p.step = sim.DefineStepTotal(b, "heads", "", "")
			p.ever = sim.DefineTotal(b, "tosses", "", "")
			p.group = sim.DefineGroup(b, "purse", p.coins.Set())
			sim.OnPhase(p.coins, sim.DefinePhase(b, "toss"), func(c *sim.Context, _ *int) { p.step.Add(c, 1) })
			sim.Add(p.coins, sim.Vec{}, 0)
			b.Results(func(f *sim.Final) (map[string]any, error) { c.read(f, p); return nil, nil })
		})
		t.Run(name, func(t *testing.T) {
			wantSaid(t, m, simtest.Scenario{End: "20 s", Keys: simtest.Params{"warm_up": "5 s"}}, c.want)
		})
	}
}

func TestAWarmUpThatAParameterOverrulesIsRefused(t *testing.T) {
	for own, want := range map[sim.Duration]string{0: "", 9 * sim.Second: "set params.warmup to 0 s"} {
		wantRefused(t, defined(func(b *sim.Builder) {
			every(b, sim.Second, func(*sim.Context) {})
			b.Results(func(f *sim.Final) (map[string]any, error) {
				f.LaterWarmUp("params.warmup", sim.Time(own))
				return nil, nil
			})
		}), simtest.Scenario{End: "20 s", Keys: simtest.Params{"warm_up": "5 s"}}, want)
	}
}

// banks returns the setup of two queues that get a label while they serve a job.
func banks(label int) func(b *sim.Builder) {
	type queue = sim.Queue[int]
	return func(b *sim.Builder) {
		kind := sim.DefineKind[queue](b, "bank", "")
		tellers := sim.DefineResource(b, kind, sim.ResourceSpec[queue, int]{
			Name: "teller", Labels: []string{"north", "south"}, Servers: []int{3, 1},
			Queue: func(q *queue) *queue { return q },
			Start: func(_ *sim.Context, q *queue, _ int, _ sim.Duration) { q.Label = label },
		})
		sim.OnStart(kind, func(c *sim.Context, q *queue) {
			tellers.Request(c, q, 0, 0, sim.Forever)
			tellers.Release(c, q)
		})
		sim.Add(kind, sim.Vec{}, queue{})
		sim.Add(kind, sim.Vec{}, queue{})
		b.Results(func(*sim.Final) (map[string]any, error) { return nil, nil })
	}
}

func TestAParameterInLowerCaseIsRefused(t *testing.T) {
	type params struct {
		waning sim.Duration `default:"2 s"`
	}
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, p *params) error {
		every(b, sim.Second+p.waning, func(*sim.Context) {})
		return nil
	})
	wantRefused(t, m, simtest.Scenario{End: "1 s"}, "params.waning: it is unexported")
}

// keepsLists checks that thousands of lists keep their contents, even if the handler appends to them.
func keepsLists[T comparable](t *testing.T, query func(i int) []T) {
	var lists, copies [][]T
	for i := range 10_000 {
		lists = append(lists, query(i))
		copies = append(copies, slices.Clone(lists[i]))
		_ = append(lists[max(i-1, 0)], *new(T))
	}
	if slices.Equal(lists[0], lists[1]) || !slices.EqualFunc(lists, copies, slices.Equal) {
		t.Errorf("a list of %T has changed, or the first two are equal", lists[0])
	}
}

func TestListsStayValidUntilTheHandlerReturns(t *testing.T) {
	simtest.Run(t, defined(func(b *sim.Builder) {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 200, Y: 10}}})
		b.SetLimits(sim.Limits{Range: 20})
		kinds := []sim.Kind[int]{sim.DefineKind[int](b, "bush", ""), sim.DefineKind[int](b, "wolf", "")}
		for i, kind := range kinds {
			sim.OnStart(kind, func(c *sim.Context, _ *int) { c.Publish(sim.At(c.Position())) })
			sim.Add(kind, sim.Vec{X: float64(1 + i)}, 0)
		}
		every(b, sim.Second, func(c *sim.Context) {
			keepsLists(t, func(i int) []sim.Seen { return c.Near(4, kinds[i%2].Set()) })
			keepsLists(t, func(i int) []sim.Seen { return c.Nearest(1, kinds[i%2].Set()) })
		})
	}), simtest.Scenario{End: "2 s"})
	simtest.Run(t, defined(func(b *sim.Builder) {
		grid := sim.DefineGrid[sim.None](b, "meadow", sim.Lattice{Width: 4, Height: 1}, sim.ManyPerCell)
		sheep := sim.DefineKind[int](b, "sheep", "")
		sim.Occupy(grid, sheep, nil)
		for x := range 4 {
			sim.Add(sheep, grid.Centre(sim.Cell{X: x}), 0)
		}
		every(b, sim.Second, func(c *sim.Context) {
			type list = []sim.Occupant[sim.None]
			keepsLists(t, func(i int) list { return grid.In(c, sim.Cell{X: i % 4}, sim.AnyKind) })
			keepsLists(t, func(i int) list { return grid.Near(c, sim.Cell{X: i % 4}, sim.Moore(1), sim.AnyKind) })
		})
	}), simtest.Scenario{End: "2 s"})
}
