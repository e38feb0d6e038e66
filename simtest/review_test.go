package simtest_test

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

// wantReviewed checks for what Same fails a test. An empty text asks for nothing.
func wantReviewed(t *testing.T, m sim.Model, s simtest.Scenario, want string) {
	t.Helper()
	l := &listener{TB: t}
	simtest.Same(l, m, s.File(t, m))
	if !strings.Contains(l.said, want) || strings.Count(l.said, ".yaml: ") != min(len(want), 1) || l.logged != "" {
		t.Errorf("Same fails with %q and logs %q, want %q", l.said, l.logged, want)
	}
}

func TestCheckFindsARateThatDividesByTheEnd(t *testing.T) {
	type visit struct {
		N int64 `col:"n"`
	}
	// Each total is that of the time after the warm-up.
	type totals struct{ served, busy, rows float64 }
	perEnd := func(f *sim.Final, total float64) float64 { return total / f.End.Seconds() }
	for name, c := range map[string]struct {
		result  func(f *sim.Final, of totals) float64
		isWrong bool
	}{
		"per_hour":    {func(f *sim.Final, of totals) float64 { return perEnd(f, of.served) * 3600 }, true},
		"idle":        {func(f *sim.Final, of totals) float64 { return 1 - perEnd(f, of.busy)/3 }, true},
		"rows":        {func(f *sim.Final, of totals) float64 { return perEnd(f, of.rows) }, true},
		"mended":      {func(f *sim.Final, of totals) float64 { return of.served / f.Period().Seconds() }, false},
		"rounded":     {func(f *sim.Final, of totals) float64 { return float64(int(of.served / f.Period().Seconds() * 1.9)) }, false},
		"whole_run":   {func(f *sim.Final, _ totals) float64 { return perEnd(f, float64(f.Events)) }, false},
		"a_plain_sum": {func(_ *sim.Final, of totals) float64 { return of.served }, false},
	} {
		m := defined(func(b *sim.Builder) {
			served := sim.DefineCounter(b, "served", "", "")
			busy := sim.DefineGauge(b, "busy", "", "", 1)
			visits := sim.DefineTable[visit](b, "visits", "")
			every(b, sim.Second, func(c *sim.Context) {
				served.Add(c, 1)
				visits.Write(c, visit{})
			})
			b.Results(func(f *sim.Final) (map[string]any, error) {
				of := totals{served.Of(f).Sum, busy.Of(f).Sum, float64(len(visits.Rows(f)))}
				return map[string]any{name: c.result(f, of)}, nil
			})
		})
		want := ""
		if c.isWrong {
			want = "result " + name + " divides by f.End"
		}
		wantReviewed(t, m, simtest.Scenario{End: "20 s", Keys: simtest.Params{"warm_up": "5 s"}}, want)
		wantReviewed(t, m, simtest.Scenario{End: "20 s"}, "")
	}
}

type shop struct{ Waits []int }

func TestCheckFindsReadersThatWrite(t *testing.T) {
	type kind = sim.Kind[shop]
	eachShop := func(f *sim.Final, k kind, read func(*shop)) {
		sim.Each(f, k, func(_ sim.EntityID, s *shop) { read(s) })
	}
	for want, declare := range map[string]func(b *sim.Builder, k kind, read func(*shop)){
		"Style.Label changes the state of kind shop": func(_ *sim.Builder, k kind, read func(*shop)) {
			sim.Draw(k, sim.Style[shop]{Label: func(_ sim.EntityID, s *shop) string { read(s); return "" }})
		},
		"attribute median changes": func(_ *sim.Builder, k kind, read func(*shop)) {
			median := func(s *shop) float64 { read(s); return 0 }
			sim.Draw(k, sim.Style[shop]{Derived: map[string]func(*shop) float64{"median": median}})
		},
		"attribute longest changes": func(_ *sim.Builder, k kind, read func(*shop)) {
			longest := func(_ sim.EntityID, s *shop, _ sim.Time) float64 { read(s); return 0 }
			sim.DefineAttributes(k, sim.Computed[shop]{Name: "longest", Read: longest})
		},
		"DrawFigures changes": func(_ *sim.Builder, k kind, read func(*shop)) {
			sim.DrawFigures(k, func(_ sim.EntityID, s *shop, _ sim.Time, _ func(sim.Figure)) { read(s) })
		},
		"DrawDetails changes": func(_ *sim.Builder, k kind, read func(*shop)) {
			sim.DrawDetails(k, func(_ sim.EntityID, s *shop, _ sim.Time) []sim.DetailGroup { read(s); return nil })
		},
		"EdgeStyle of network roads changes": func(b *sim.Builder, k kind, read func(*shop)) {
			net, _ := sim.DefineNetwork(b, sim.NetworkSpec{Name: "roads", Edges: []sim.Edge{{From: "a", To: "b"}}})
			net.Place(1, 0)
			sim.DrawEdges(net, k, sim.EdgeStyle[shop]{Broken: func(_ sim.Arc, s *shop) bool { read(s); return false }})
		},
		"for results changes the states of kind shop": func(b *sim.Builder, k kind, read func(*shop)) {
			b.Results(func(f *sim.Final) (map[string]any, error) { eachShop(f, k, read); return nil, nil })
		},
		"for pictures changes": func(b *sim.Builder, k kind, read func(*shop)) {
			b.Pictures(func(f *sim.Final) ([]sim.Picture, error) { eachShop(f, k, read); return nil, nil })
		},
		"for waits.csv changes": func(b *sim.Builder, k kind, read func(*shop)) {
			b.File("waits.csv", func(f *sim.Final, _ io.Writer) error { eachShop(f, k, read); return nil })
		},
	} {
		model := func(read func(*shop)) sim.Model {
			return defined(func(b *sim.Builder) {
				k := sim.DefineKind[shop](b, "shop", "")
				sim.Add(k, sim.Vec{}, shop{[]int{3, 1, 2}})
				declare(b, k, read)
			})
		}
		s := simtest.Scenario{End: "1 s"}
		wantReviewed(t, model(func(s *shop) { slices.Sort(s.Waits) }), s, want)
		wantReviewed(t, model(func(s *shop) { slices.Sort(slices.Clone(s.Waits)) }), s, "")
	}
}

func TestCheckFindsALabelThatChangesWhatHandlersShare(t *testing.T) {
	for want, list := range map[string]func([]int) []int{
		"changes a variable that handlers read": func(prices []int) []int { return prices },
		"":                                      slices.Clone[[]int],
	} {
		wantReviewed(t, defined(func(b *sim.Builder) {
			prices := []int{3, 1}
			k := sim.DefineKind[int](b, "till", "")
			sale := sim.DefineEvent[sim.None](b, "sale", sim.Planned)
			sim.Handle(k, sale, func(_ *sim.Context, s *int, _ sim.None) { *s = prices[0] })
			sale.Init(b, sim.Add(k, sim.Vec{}, 0), sim.Time(sim.Second), sim.None{})
			sim.Draw(k, sim.Style[int]{Label: func(sim.EntityID, *int) string {
				slices.Sort(list(prices))
				return ""
			}})
		}), simtest.Scenario{End: "2 s"}, want)
	}
}

type warned struct {
	Prices []int `default:"[3, 1]"`
	Tills  int   `default:"0"`
	warn   func(*warned)
}

func (p *warned) Warnings() []sim.ParamError {
	p.warn(p)
	return nil
}

func TestCheckFindsWarningsThatChangeParameters(t *testing.T) {
	for want, warn := range map[string]func(*warned){
		"Warnings changes params.prices": func(p *warned) { slices.Sort(p.Prices) },
		"Warnings changes params.tills":  func(p *warned) { p.Tills = max(p.Tills, 1) },
		"":                               func(p *warned) { _ = slices.Min(p.Prices) }, // panics without any
	} {
		m := sim.DefineWith(sim.Model{Name: "m"}, warned{warn: warn}, func(b *sim.Builder, _ *warned) error {
			every(b, sim.Second, func(*sim.Context) {})
			return nil
		})
		wantReviewed(t, m, simtest.Scenario{End: "1 s"}, want)
	}
}

func TestCheckFindsAForkTagThatTheModelIgnores(t *testing.T) {
	type pump struct {
		Flow float64 `col:"flow" fork:"yes"`
	}
	type params struct {
		Price float64 `default:"2" fork:"yes"`
		Pumps []pump  `table:"yes"`
	}
	type state struct{ Price, Flow, Cost float64 }
	for want, onFork := range map[string]func(p *params, s *state){
		`params.price has the tag fork:"yes"`:      func(p *params, s *state) { s.Flow = p.Pumps[0].Flow },
		`params.pumps.flow has the tag fork:"yes"`: func(p *params, s *state) { s.Price = p.Price },
		"": func(p *params, s *state) { *s = state{p.Price, p.Pumps[0].Flow, s.Cost} },
	} {
		m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, p *params) error {
			k := sim.DefineKind[state](b, "pump", "")
			bill := sim.DefineEvent[sim.None](b, "bill", sim.Planned)
			sim.Handle(k, bill, func(c *sim.Context, s *state, _ sim.None) {
				s.Cost += s.Price * s.Flow
				c.Again(c.Rand().ExpDuration(sim.Second))
			})
			sim.OnFork(k, func(_ *sim.Context, s *state) { onFork(p, s) })
			bill.Init(b, sim.Add(k, sim.Vec{}, state{Price: p.Price, Flow: p.Pumps[0].Flow}), 0, sim.None{})
			return nil
		})
		l := &listener{TB: t}
		simtest.Same(l, m, simtest.Scenario{End: "9 s", Params: simtest.Params{"pumps": []pump{{5}}}}.File(t, m))
		if l.said != "" || !strings.Contains(l.logged, want) || (want == "" && l.logged != "") {
			t.Errorf("Same fails with %q and logs %q, want it to log %q", l.said, l.logged, want)
		}
	}
}

func TestCheckFindsAHandlerThatActsOnAPeekedEnd(t *testing.T) {
	for want, endOf := range map[string]func(*sim.Builder) sim.Time{
		"instead of Builder.PeekEnd": (*sim.Builder).PeekEnd,
		"":                           (*sim.Builder).End,
	} {
		wantReviewed(t, defined(func(b *sim.Builder) {
			every(b, sim.Duration(endOf(b))/4, func(*sim.Context) {})
		}), simtest.Scenario{End: "8 s"}, want)
	}
}

func TestCheckFindsALoopOverAGroupThatItLeaves(t *testing.T) {
	type members = []sim.EntityID
	for want, list := range map[string]func(members) members{
		"meets a member twice": func(ids members) members { return ids },
		"":                     slices.Clone[members],
	} {
		wantReviewed(t, defined(func(b *sim.Builder) {
			k := sim.DefineKind[sim.EntityID](b, "guest", "")
			party := sim.DefineGroup(b, "party", k.Set())
			sim.OnStart(k, func(c *sim.Context, greeted *sim.EntityID) {
				guests := list(party.Members(c))
				party.Leave(c)
				for _, id := range guests {
					*greeted += id
				}
			})
			for range 3 {
				sim.Add(k, sim.Vec{}, 0)
			}
		}), simtest.Scenario{End: "1 s"}, want)
	}
}

func TestRepeatedAndEmptyEdgesAreNamed(t *testing.T) {
	road := sim.Edge{From: "a", To: "b", Length: 500, Delay: sim.Second}
	with := func(change func(e *sim.Edge)) sim.NetworkSpec {
		second := road
		change(&second)
		return sim.NetworkSpec{Name: "roads", EdgesFrom: "params.roads", Edges: []sim.Edge{road, second}}
	}
	repeated := with(func(*sim.Edge) {})
	allowed := repeated
	allowed.AnyEdges = true
	both := sim.NetworkSpec{Edges: []sim.Edge{
		{From: "a", To: "b", Length: 5, OneWay: true}, {From: "b", To: "a", Length: 5, OneWay: true},
	}}
	for _, c := range []struct {
		spec sim.NetworkSpec
		want string
	}{
		{repeated, `params.roads, row 2: the edge from "a" to "b" repeats an earlier one`},
		{with(func(e *sim.Edge) { *e = sim.Edge{From: "b", To: "a", Length: 501, Delay: e.Delay} }), `"b" to "a" repeats`},
		{with(func(e *sim.Edge) { e.Length = 0 }), "row 2: the edge from \"a\" to \"b\" has no length"},
		{with(func(e *sim.Edge) { e.Delay = 0 }), "has no delay, although others do"},
		{sim.NetworkSpec{Name: "roads", Edges: []sim.Edge{{From: "a", To: "b"}}}, "every path costs 0"},
		{with(func(e *sim.Edge) { e.Length = 800 }), ""},
		{with(func(e *sim.Edge) { *e = sim.Edge{From: "a", To: "a"} }), ""},
		{both, ""},
		{allowed, ""},
	} {
		wantSaid(t, defined(func(b *sim.Builder) {
			every(b, sim.Second, func(*sim.Context) {})
			net, _ := sim.DefineNetwork(b, c.spec)
			net.Routes(sim.ByLength)
			net.Routes(func(sim.Arc) float64 { return 0 })
		}), simtest.Scenario{End: "1 s"}, c.want)
	}
}

func TestAnEndBetweenTwoPhasesIsRefused(t *testing.T) {
	m := defined(func(b *sim.Builder) {
		b.SetSteps(10*sim.Second, sim.AllAtOnce)
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[int](b, "wolf", "")
		for _, name := range []string{"hunt", "settle"} { // at 1 s and 5 s
			sim.OnPhase(k, sim.DefinePhase(b, name), func(*sim.Context, *int) {})
		}
		sim.Add(k, sim.Vec{}, 0)
	})
	for end, want := range map[string]string{
		"22 s": "after phase hunt but before phase settle", "25 s": "end at 30s", "21 s": "", "26 s": "", "30 s": "",
	} {
		wantRefused(t, m, simtest.Scenario{End: end}, want)
	}
}
