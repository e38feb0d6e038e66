package view

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// pedigrees is a model in which each event carries the names of all its causes, and logs them with
// its own. It sends, schedules without delay, cancels, spawns and removes.
func pedigrees() setup {
	type ancestry struct{ Names string }
	return custom(sim.Space{}, 24*sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		kind, pass := sim.DefineKind[ancestry](b, "node", ""), sim.DefineEvent[ancestry](b, "pass", sim.Interaction)
		handle := func(c *sim.Context, _ *ancestry, a ancestry) {
			a.Names += fmt.Sprintf("/%x", c.Rand().IntN(1<<30))
			c.Logf("%s", a.Names)
			c.Cancel(pass.Schedule(c, sim.Second, ancestry{"cancelled"}))
			switch n := c.Rand().IntN(6); n {
			case 0:
				pass.Schedule(c, 0, a)
			case 1:
				sim.Spawn(c, kind, sim.Vec{}, a)
			default:
				for range 1 + n/5 {
					pass.Send(c, sim.EntityID(1+c.Rand().IntN(3)), sim.Second.Mul(int64(n-1)), a)
				}
				if c.Self() > 3 {
					c.Remove()
				}
			}
		}
		sim.Handle(kind, pass, handle)
		sim.OnStart(kind, func(c *sim.Context, s *ancestry) { handle(c, s, *s) })
		wake := sim.DefineEvent[sim.None](b, "wake", sim.Interaction)
		sim.Handle(kind, wake, func(c *sim.Context, s *ancestry, _ sim.None) { handle(c, s, ancestry{"setup"}) })
		for range 3 {
			wake.Init(b, sim.Add(kind, sim.Vec{}, ancestry{"start"}), sim.Time(2*sim.Second), sim.None{})
		}
	})
}

// keepImages gives replays an origin at every second.
func (b *bench) keepImages() {
	r := must(b.library.open(b.t.Context(), []Checkpoint{{}}, nil))(b.t)
	for at := sim.Time(sim.Second); at < r.End(); at = at.Add(sim.Second) {
		must(0, b.library.reach(b.t.Context(), r, position{time: at}))(b.t)
		b.library.keep(r)
	}
}

func (o *Occurrence) query() string {
	return url.Values{"time": {o.Time.Text}, "done": {fmt.Sprint(o.Done)}}.Encode()
}

func pedigreeOf(c *Causes) string {
	names := c.Root
	for _, e := range c.Events {
		names += e.Log[0][strings.LastIndex(e.Log[0], "/"):]
	}
	return names
}

func TestCausesAreThoseThatEventsCarry(t *testing.T) {
	b := watch(t, pedigrees(), 2)
	b.goTo(sim.Time(18 * sim.Second))
	all := ask[Events](b, "events", "from=0&limit=1000").Events
	if len(all) < 50 || !slices.ContainsFunc(all, func(e Occurrence) bool { return e.Entity > 3 }) {
		t.Fatalf("%d events, or none of a spawned entity", len(all))
	}
	for _, links := range []int{maxLinks, 5} {
		for _, e := range all {
			c := must(b.causes(t.Context(), must(b.program())(t), must(url.ParseQuery(e.query()))(t), links))(t)
			if got := pedigreeOf(c); got != e.Log[0] {
				t.Fatalf("%s with %d links: %s, want %s", e.query(), links, got, e.Log[0])
			}
			if n := len(c.Events); (e.Cause != nil) != (n > 1) || n > 1 && all[*e.Cause].query() != c.Events[n-2].query() {
				t.Fatalf("%s has another cause in the table", e.query())
			}
		}
		b.keepImages()
	}
	pending := ask[Entity](b, "entity", "id=1").Pending[0]
	if got := pedigreeOf(ask[Causes](b, "causes", "stamp="+pending.Stamp)); got != pending.Payload[0].Value {
		t.Errorf("%+v has the causes %s", pending, got)
	}
	if c := ask[Causes](b, "causes", all[len(all)-1].query()+"&limit=2"); len(c.Events) != 2 || c.Root != "more" {
		t.Errorf("with a limit: %+v", c)
	}
	b.do(Command{Action: "continue"})
	if <-b.run.done; b.run.out.Digest != undisturbed(t, pedigrees(), sim.Never).Digest {
		t.Error("the questions have changed the run")
	}
}

func TestAClaimComesFromTheTurnOfItsClaimant(t *testing.T) {
	b := watch(t, example("wolf-sheep", scenario.Options{End: "3 s"}), 1)
	b.goTo(sim.Time(2 * sim.Second))
	wolves := ask[Events](b, "events", "kind=wolf&logged=1&text=true&limit=1").Events
	claims := ask[Events](b, "events", fmt.Sprintf("kind=sheep&sent=1&entity=%d", wolves[0].Entity)).Events
	if c := ask[Causes](b, "causes", claims[0].query()); c.Root != "phase" || c.Events[0].Entity != wolves[0].Entity {
		t.Errorf("%+v", c)
	}
}

func TestWhyTheGridShedsLoad(t *testing.T) {
	b := watch(t, example("grid-fault", scenario.Options{}), 1)
	b.give(Command{Action: "break", Breakpoint: &Breakpoint{Log: "2 ISLANDS"}})
	if s := b.do(Command{Action: "continue"}); s.Hit != 1 || s.Now.Seconds != 5.2 {
		t.Fatalf("%+v", s)
	}
	b.goTo(sim.Time(9 * sim.Second))
	shed := ask[Events](b, "events", "event=shed&kind=bus&limit=1")
	c := ask[Causes](b, "causes", shed.Events[0].query())
	var got []string
	for _, e := range c.Events {
		got = append(got, fmt.Sprint(e.Kind, e.Time.Seconds))
	}
	if fmt.Sprint(got) != "[line5 line5.08 operator5.2 bus5.23]" || c.Root != "setup" || shed.Count < 2 {
		t.Fatalf("%v from %s, of %d", got, c.Root, shed.Count)
	}
	bus := c.Events[3]
	if f := bus.Did[len(bus.Did)-1].Fields[0]; f.Unit != "MW" || !strings.HasSuffix(f.Name, " for "+bus.Label) || bus.Changes[0].After.Name != "Shedding" {
		t.Errorf("%+v", bus)
	}
	trace := ask[Trace](b, "trace", fmt.Sprint("id=", bus.Entity)).Events
	traced := trace[slices.IndexFunc(trace, func(e Traced) bool { return e.Stamp == bus.Stamp })]
	if traced.Done != bus.Done || !strings.HasSuffix(traced.Effects[len(traced.Effects)-1], " for "+bus.Label) {
		t.Errorf("a trace must name labels and number events: %+v", traced)
	}
	spans := ask[Lanes](b, "lanes", fmt.Sprint("entity=", bus.Entity)).Entities[0].Lanes[0].Spans
	if len(spans) != 2 || spans[0].Field.Value != "false" || spans[0].Time.Seconds != 0 || spans[1].Time != bus.Time || spans[1].Done != bus.Done {
		t.Errorf("%+v", spans)
	}
}

func TestStepsOfAnEntityVisitItsEvents(t *testing.T) {
	b := watch(t, pedigrees(), 2)
	b.keepImages()
	var visited []string
	step := func(count int) (string, string) {
		b.give(Command{Action: "step", Entity: 2, Count: count})
		s := b.await(func(s *State) bool { return s.Phase == Paused })
		return (&Occurrence{Event: Event{Time: s.Now}, Done: s.Done}).query(), s.Problem
	}
	at, problem := step(1)
	for ; problem == ""; at, problem = step(1) {
		visited = append(visited, at)
	}
	own := ask[Events](b, "events", "entity=2&from=0").Events
	if !slices.EqualFunc(own, visited, func(e Occurrence, at string) bool { return e.query() == at }) || at != visited[len(own)-1] || !strings.Contains(problem, "no later event") {
		t.Fatalf("%v, then at %s: %s", visited, at, problem)
	}
	i := len(own) - 1
	for _, count := range []int{-1, -7, 3, 5 - i} {
		i += count
		if at, problem := step(count); at != visited[i] {
			t.Fatalf("%d steps lead to %s, want %s: %s", count, at, visited[i], problem)
		}
	}
	if _, problem := step(-1); !strings.Contains(problem, "no earlier event") {
		t.Error(problem)
	}
}

func TestPastEventsAreBoundedAndEndWithAFailure(t *testing.T) {
	b := watch(t, custom(sim.Space{}, sim.Hour, func(b *sim.Builder) {
		kind, tick := sim.DefineKind[int](b, "clock", ""), sim.DefineEvent[sim.None](b, "tick", sim.Interaction)
		tick.Init(b, sim.Add(kind, sim.Vec{}, 0), 0, sim.None{})
		sim.Handle(kind, tick, func(c *sim.Context, n *int, _ sim.None) {
			for range maxItems + 2 {
				c.Logf("%1000d", *n)
			}
			if *n++; *n == 250 {
				panic("worn out")
			}
			c.Again(sim.Second)
		})
	}), 1)
	b.give(Command{Action: "continue"})
	b.await(func(s *State) bool { return s.Failure != "" })
	fatal := ask[Events](b, "events", "limit=1").Events[0]
	if !strings.Contains(fatal.Failure, "worn out") || len(fatal.Log) != maxItems || fatal.Omitted != 2 {
		t.Errorf("%q with %d lines and %d omitted", fatal.Failure, len(fatal.Log), fatal.Omitted)
	}
	if c := ask[Causes](b, "causes", fatal.query()); len(c.Events) > maxListedBytes/50_000 || c.Root != "more" || c.Events[len(c.Events)-1].Failure == "" {
		t.Errorf("%d causes from %s", len(c.Events), c.Root)
	}
	if l := ask[Lanes](b, "lanes", "entity=1&from=0").Entities[0].Lanes[0]; l.Count != 250 || len(l.Spans) != maxSpans || l.Spans[0].Field.Value != "50" {
		t.Errorf("%d of %d spans from %+v", len(l.Spans), l.Count, l.Spans[0])
	}
}

func TestBadQuestionsAboutPastEventsAreRefused(t *testing.T) {
	b := watch(t, pedigrees(), 1)
	b.goTo(sim.Time(3 * sim.Second))
	for call, want := range map[string]string{
		"causes?": "needs an event", "causes?time=1s&done=999": "no event number", "causes?time=9s&done=1": "is later",
		"causes?time=1s&done=-1": "expected a number", "causes?stamp=1.2x": "such as", "events?limit=1001": "1 to 1000",
		"events?event=x": "no event", "events?kind=x": "no kind", "events?entity=1,9": "no entity 9", "events?from=5s": "is later",
		"events?logged=no": "set it to 1", "events?text=" + strings.Repeat("x", 201): "at most 200",
		"lanes?entity=1" + strings.Repeat(",1", 12): "at most 12",
	} {
		name, query, _ := strings.Cut(call, "?")
		if _, err := b.Serve(t.Context(), Call{Name: name, Query: query}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", call, err, want)
		}
	}
	for _, c := range []Command{
		{Action: "step", Entity: 9}, {Action: "step", Entity: 1, By: "1s"}, {Action: "step", Entity: 1, Count: -1001},
		{Action: "break", Breakpoint: &Breakpoint{Time: "5s", Log: "x"}},
	} {
		if _, err := b.Control(t.Context(), c); err == nil {
			t.Errorf("%+v was taken", c)
		}
	}
}

func TestAChainOfAForkBeginsAtItsCheckpoint(t *testing.T) {
	whole := watch(t, pedigrees(), 1)
	whole.keepImages()
	start := whole.library.origins(t.Context(), seconds(9))[0]
	fork := &bench{Viewer: New(Source{Setup: pedigrees(), Start: start, Reached: seconds(18)}), t: t}
	defer fork.Close()
	whole.goTo(seconds(18))
	fork.goTo(seconds(18))
	for _, e := range ask[Events](fork, "events", "from=9s").Events[:20] {
		want := slices.DeleteFunc(ask[Causes](whole, "causes", e.query()).Events, func(o Occurrence) bool { return o.Time.Seconds < 9 })
		got := ask[Causes](fork, "causes", e.query())
		if got.Root != "fork" || !slices.EqualFunc(got.Events, want, func(a, b Occurrence) bool { return a.Log[0] == b.Log[0] }) {
			t.Errorf("%s: %s, want the last %d of %s", e.query(), pedigreeOf(got), len(want), e.Log[0])
		}
	}
}

func TestAChainBeginsAtAnInputAndNamesWhatItRefersTo(t *testing.T) {
	type alarm struct{ Due sim.Ref }
	type call struct{ For sim.EntityID }
	model := custom(sim.Space{}, sim.Minute, func(b *sim.Builder) {
		kind, ring := sim.DefineKind[alarm](b, "alarm", ""), sim.DefineEvent[call](b, "ring", sim.Planned)
		sim.Handle(kind, sim.DefineInput[sim.None](b, "set", ""), func(c *sim.Context, s *alarm, _ sim.None) {
			s.Due = ring.Schedule(c, 5*sim.Second, call{2})
		})
		sim.Handle(kind, ring, func(*sim.Context, *alarm, call) {})
		sim.Add(kind, sim.Vec{}, alarm{})
		sim.Add(kind, sim.Vec{}, alarm{})
	})
	b := watch(t, func() (*sim.Program, error) {
		p, err := model()
		if err == nil {
			p.Journal = sim.NewJournal([]sim.Input{{Time: seconds(1), Entity: 1, Name: "set"}, {Time: seconds(3), Entity: 1, Name: "set"}})
		}
		return p, err
	}, 1)
	b.goTo(seconds(7))
	past := ask[Causes](b, "causes", "time=6s&done=1")
	if past.Root != "input" || len(past.Events) != 2 || past.Events[0].Time.Seconds != 1 {
		t.Fatalf("%+v", past)
	}
	if c := past.Events[0].Changes; len(c) != 1 || c[0].Before.Value != "no event" || c[0].After != (sim.Field{Name: "Due", Value: "event at 6s"}) {
		t.Errorf("a Ref changes as %+v", c)
	}
	entity := ask[Entity](b, "entity", "id=1")
	if c := ask[Causes](b, "causes", "stamp="+entity.Pending[0].Stamp); c.Root != "input" || len(c.Events) != 1 || c.Events[0].Time.Seconds != 3 {
		t.Errorf("of a pending event: %+v", c)
	}
	for i, linked := range [][]Brief{past.Linked, entity.Linked, ask[Trace](b, "trace", "id=1&linked=1").Linked} {
		if !slices.ContainsFunc(linked, func(b Brief) bool { return b.ID == 2 }) {
			t.Errorf("answer %d does not name the entity of a payload: %v", i, linked)
		}
	}
}
