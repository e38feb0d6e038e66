package epidemic

import "github.com/simnode/simnode/sim"

// A town holds no rates, so that a fork can change them. Its ID is its row in the towns table.
type town struct {
	Susceptible, Infectious, Recovered int64
	// Reached is the time of the first case, or sim.Never.
	Reached sim.Time
	// Next is the pending step, or zero.
	Next    sim.Ref
	Leaping bool
}

// latentTown is the state of a town if there is a latent period. One more field in town would
// change the digests and checkpoints of all runs without one.
type latentTown struct {
	Town    town
	Exposed int64
}

// residents lets the handlers work on either state.
type residents struct {
	*town
	// latent counts the exposed people. It is nil without a latent period.
	latent *int64
}

func (s residents) exposed() int64 {
	if s.latent == nil {
		return 0
	}
	return *s.latent
}

func (s residents) population() int64 {
	return s.Susceptible + s.exposed() + s.Infectious + s.Recovered
}

func (s residents) share(people int64) float64 {
	return float64(people) / float64(max(1, s.population()))
}

// defineTowns adds the towns, with states of type S.
func defineTowns[S any](b *sim.Builder, m *model, in func(*S) residents) {
	kind := sim.DefineKind[S](b, "town", "people who mix evenly")
	var first S
	for i, t := range m.towns {
		*in(&first).town = town{Susceptible: t.Population, Reached: sim.Never}
		if i == m.origin {
			*in(&first).town = town{Susceptible: t.Population - m.Infected, Infectious: m.Infected}
		}
		sim.Add(kind, sim.Vec{}, first)
	}
	sim.OnStart(kind, func(c *sim.Context, s *S) { m.schedule(c, in(s)) })
	sim.OnFork(kind, func(c *sim.Context, s *S) { m.redraw(c, in(s)) })
	sim.Handle(kind, m.step, func(c *sim.Context, s *S, _ sim.None) { m.onStep(c, in(s)) })
	sim.Handle(kind, m.leap, func(c *sim.Context, s *S, days float64) { m.onLeap(c, in(s), days) })
	sim.Handle(kind, m.arrive, func(c *sim.Context, s *S, _ sim.None) { m.onArrive(c, in(s)) })
	m.eachTown = func(f *sim.Final, yield func(sim.EntityID, residents)) {
		sim.Each(f, kind, func(id sim.EntityID, s *S) { yield(id, in(s)) })
	}
	sim.Draw(kind, sim.Style[S]{
		Label: func(id sim.EntityID, _ *S) string { return m.towns[id-1].Name },
		Derived: map[string]func(*S) float64{
			"population":       func(s *S) float64 { return float64(in(s).population()) },
			"share_infectious": func(s *S) float64 { return in(s).share(in(s).Infectious) },
			"share_infected":   func(s *S) float64 { return in(s).share(in(s).population() - in(s).Susceptible) },
		},
		Colour: "share_infected", Size: "population",
	})
	b.DescribeAttribute("population", "people", "")
	b.DescribeAttribute("share_infectious", "1", "share of the town's people who are infectious now")
	b.DescribeAttribute("share_infected", "1", "share of the town's people who are no longer susceptible")
}
