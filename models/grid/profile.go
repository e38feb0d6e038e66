package grid

import (
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/sim"
)

// profile holds a factor for each hour, and is repeated. Without any, the factor is 1.
type profile []float64

func (p profile) at(t sim.Time) float64 {
	if len(p) == 0 {
		return 1
	}
	return p[int(t/sim.Time(sim.Hour))%len(p)]
}

func nextHour(t sim.Time) sim.Time { return (t - t%sim.Time(sim.Hour)).Add(sim.Hour) }

func newProfiles(p *Params) (map[string]profile, error) {
	if len(p.Profiles) == 0 {
		return nil, nil
	}
	profiles := map[string]profile{}
	for row, hour := range p.Profiles {
		if hour.Name == "" {
			return nil, badRow("profiles", row, "the name is empty: repeat the profile's name in each row")
		}
		profiles[hour.Name] = append(profiles[hour.Name], hour.Factor)
	}
	for row, u := range p.Units {
		if u.Profile != "" && profiles[u.Profile] == nil {
			names := slices.Collect(maps.Keys(profiles))
			return nil, unknownName("units", row, "profile", u.Profile, "profiles", names)
		}
	}
	return profiles, nil
}

// output returns what one unit of a row can give at a time.
func (n *network) output(u *Unit, t sim.Time) watts {
	return fromMW(u.MW * n.profiles[u.Profile].at(t))
}

// plant stands for all units of a row with a profile, so that an hour costs one event for the row.
type plant struct {
	Row int
	// Down counts the units under repair.
	Down int
	// Output is what the operator was last told.
	Output watts `unit:"W" doc:"power that the plant can give"`
}

type outputChange struct {
	Bus    int
	Change watts `unit:"W"`
}

// plants holds the handlers of the kind plant.
type plants struct {
	*model
	changed sim.Event[outputChange]
}

func (m *model) addPlants(b *sim.Builder, operators sim.Kind[operator]) {
	if m.profiles == nil {
		return
	}
	// Its priority puts a change of output before the change of load in the same hour.
	p := plants{m, sim.DefineEvent[outputChange](b, "output", sim.State)}
	kind := sim.DefineKind[plant](b, "plant", "generating units whose output follows a profile")
	for row, u := range m.Units {
		if u.Profile != "" {
			id := sim.Add(kind, sim.Vec{}, plant{Row: row, Output: watts(u.Count) * m.output(&u, 0)})
			m.Place(id, m.unitBus[row])
			// A plant reports early, so that the operator learns its output on the hour.
			m.hour.Init(b, id, nextHour(sim.Time(m.Latency)).Add(-m.Latency), sim.None{})
		}
	}
	sim.Draw(kind, sim.Style[plant]{Colour: "Output", Label: func(id sim.EntityID, s *plant) string {
		u := &m.Units[s.Row]
		return fmt.Sprintf("%s, %d × %s", u.Profile, u.Count, m.unitLabel(id, &unit{Row: s.Row}))
	}})
	sim.OnStart(kind, p.start)
	sim.OnFork(kind, func(c *sim.Context, s *plant) {
		m.toggle.Withdraw(c)
		p.wait(c, s)
	})
	sim.Handle(kind, m.toggle, p.failOrRepair)
	sim.Handle(kind, m.hour, func(c *sim.Context, s *plant, _ sim.None) {
		p.report(c, s)
		c.Again(sim.Hour)
	})
	sim.Handle(operators, p.changed, p.onOutput)
}

// start draws from the stationary distribution, like startUnit.
func (p plants) start(c *sim.Context, s *plant) {
	if u := &p.Units[s.Row]; u.MTTF > 0 {
		for range u.Count {
			if c.Rand().Bernoulli(float64(u.MTTR) / (float64(u.MTTF) + float64(u.MTTR))) {
				s.Down++
			}
		}
	}
	p.report(c, s)
	p.wait(c, s)
}

// rates returns the failures and repairs per second.
func (p plants) rates(s *plant) (failures, repairs float64) {
	u := &p.Units[s.Row]
	if u.MTTF > 0 {
		failures = float64(u.Count-s.Down) / u.MTTF.Seconds()
	}
	return failures, float64(s.Down) / max(u.MTTR, 1).Seconds()
}

func (p plants) wait(c *sim.Context, s *plant) {
	if failures, repairs := p.rates(s); failures+repairs > 0 {
		p.toggle.Schedule(c, sim.FromSeconds(c.Rand().Exp(1/(failures+repairs))), sim.None{})
	}
}

func (p plants) failOrRepair(c *sim.Context, s *plant, _ sim.None) {
	failures, repairs := p.rates(s)
	switch c.Rand().Pick([]float64{failures, repairs}) {
	case 0:
		s.Down++
	case 1:
		s.Down--
	}
	p.report(c, s)
	p.wait(c, s)
}

func (p plants) report(c *sim.Context, s *plant) {
	u := &p.Units[s.Row]
	output := watts(u.Count-s.Down) * p.output(u, c.Now().Add(p.Latency))
	if output != s.Output {
		p.changed.Send(c, operatorID, p.Latency, outputChange{p.unitBus[s.Row], output - s.Output})
		s.Output = output
	}
}

func (p plants) onOutput(c *sim.Context, s *operator, o outputChange) {
	is := p.changeCapacity(c, s, o.Bus, o.Change)
	if c.Now()%sim.Time(sim.Hour) == 0 {
		s.Open.load = unbalanced // onHour follows, once all plants have reported.
		return
	}
	p.balance(c, s, s.Unserved, is)
}
