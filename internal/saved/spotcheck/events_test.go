package spotcheck

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/simnode/simnode/sim"
)

// street describes a model whose sample ends at 5 s. A time of 0 stands for no event.
type street struct {
	// These are the times of a closure from setup, from OnStart, and from a spawned entity's OnStart.
	bySetup, byStart, bySpawned sim.Duration
	// reason is the payload of a closure.
	reason int
	// audit is the time of an event of a further type, from OnStart.
	audit sim.Duration
	// step is what a shop adds to its hours.
	step int
}

func (m street) setUp(b *sim.Builder, _ *struct{}) error {
	type shop struct{ Hours, Closures int }
	type stall struct{ Size float64 }
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	shops := sim.DefineKind[shop](b, "shop", "")
	stalls := sim.DefineKind[stall](b, "stall", "")
	trade := sim.DefineEvent[sim.None](b, "trade", sim.Planned)
	closure := sim.DefineEvent[int](b, "closure", sim.State)
	var audit sim.Event[sim.None]
	if m.audit > 0 {
		audit = sim.DefineEvent[sim.None](b, "audit", sim.Planned)
		sim.Handle(shops, audit, func(*sim.Context, *shop, sim.None) {})
	}
	sim.OnStart(shops, func(c *sim.Context, _ *shop) {
		if m.byStart > 0 {
			closure.Send(c, 1, m.byStart, m.reason)
		}
		if m.audit > 0 {
			audit.Schedule(c, m.audit, sim.None{})
		}
	})
	sim.OnStart(stalls, func(c *sim.Context, s *stall) {
		s.Size = c.Rand().Float64()
		closure.Schedule(c, m.bySpawned, 0)
	})
	sim.Handle(stalls, closure, func(*sim.Context, *stall, int) {})
	sim.Handle(shops, closure, func(_ *sim.Context, s *shop, _ int) { s.Closures++ })
	sim.Handle(shops, trade, func(c *sim.Context, s *shop, _ sim.None) {
		s.Hours += m.step
		if m.bySpawned > 0 && c.Now() == 0 {
			sim.Spawn(c, stalls, sim.Vec{}, stall{})
		}
		c.Again(sim.Second)
	})
	for range 3 {
		id := sim.Add(shops, sim.Vec{}, shop{})
		trade.Init(b, id, 0, sim.None{})
		if m.bySetup > 0 {
			closure.Init(b, id, sim.Time(m.bySetup), m.reason)
		}
	}
	return nil
}

func (m street) scenario(t *testing.T) *Scenario {
	model := sim.Define(sim.Model{Name: "street", Version: 1}, m.setUp)
	setUp := func(end sim.Time) (*sim.Program, error) {
		return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	}
	p, err := setUp(short)
	if err != nil {
		t.Fatal(err)
	}
	return &Scenario{Program: p, SetUp: setUp}
}

func (m street) sample(t *testing.T) (s *Sample) {
	synctest.Test(t, func(t *testing.T) {
		s = storedBy(t, "other", accepted(t, m.scenario(t), nil, Run).Sample)
	})
	return s
}

func TestChangedEventsOfSetupAndOnStartAreNamedForGood(t *testing.T) {
	const s = sim.Second
	for want, c := range map[string]struct{ was, now street }{
		"setup has changed event closure of kind shop (moved: was 3 at 25s, now 3 at 18s)": {
			street{bySetup: 25 * s}, street{bySetup: 18 * s}},
		"perhaps only because setup has changed its events": {street{bySetup: 25 * s}, street{bySetup: 4 * s}},
		"closure of kind shop (added: 3 at 9s)":             {street{}, street{bySetup: 9 * s}},
		"spawned entities get other IDs": {
			street{bySetup: 9 * s, bySpawned: 20 * s}, street{bySpawned: 20 * s}},
		"OnStart has changed event closure of kind shop (moved: was 3 at 25s, now 3 at 18s), which does not": {
			street{byStart: 25 * s}, street{byStart: 18 * s}},
		"they keep their pending events; Event.Init can add one, but only for the entities of setup": {
			street{byStart: 25 * s}, street{bySetup: 18 * s}},
		"(other payloads: 3 at 25s)":                                    {street{byStart: 25 * s}, street{byStart: 25 * s, reason: 1}},
		"closure of spawned entities of kind stall (moved":              {street{bySpawned: 25 * s}, street{bySpawned: 18 * s}},
		"OnStart has changed event audit of kind shop (added: 3 at 9s)": {street{}, street{audit: 9 * s}},
	} {
		v := accepted(t, c.now.scenario(t), c.was.sample(t), Run)
		again := accepted(t, c.now.scenario(t), storedBy(t, "next", v.Sample), Run)
		if strings.Contains(v.Note, "found no difference") || again.Change != nil {
			t.Errorf("got %q, and then %v", v.Note, again.Change)
		}
		for _, text := range []string{v.Note, again.Sample.Warning(nil)} {
			if strings.Count(text, want) != 1 {
				t.Errorf("got %q, want %q", text, want)
			}
		}
	}
}

func TestUneditedEventsRaiseNoAlarm(t *testing.T) {
	m := street{bySetup: 9 * sim.Second, byStart: 8 * sim.Second, bySpawned: 7 * sim.Second}
	older := m.sample(t)
	older.SetupEvents, older.StartEvents = nil, nil
	for _, was := range []*Sample{m.sample(t), older} {
		if v := accepted(t, m.scenario(t), was, Run); v.Change != nil {
			t.Errorf("got %q", v.Note)
		}
	}
}

func TestAMovedEventExcusesOnlyWhatItCanHaveChanged(t *testing.T) {
	const s = sim.Second
	was := street{bySetup: 25 * s, byStart: 25 * s}.sample(t)
	for want, c := range map[string]struct {
		now     street
		purpose Purpose
	}{
		"Hours":                             {street{bySetup: 18 * s, byStart: 25 * s, step: 1}, Run},
		"Closures":                          {street{bySetup: 4 * s, byStart: 25 * s}, Report},
		"OnStart has changed event closure": {street{bySetup: 25 * s, byStart: 4 * s}, Run},
	} {
		if _, err := c.now.scenario(t).Check(t.Context(), was, c.purpose); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
}
