package grid

import "github.com/simnode/simnode/sim"

// The operator knows the system only through the messages of units, lines and agents.
type operator struct {
	Buses []busView
	Open  breakers
	// Islands holds the buses of each island. Islands are ordered by their lowest bus.
	Islands  [][]int
	Unserved watts `unit:"W"`
}

type busView struct {
	Capacity watts `unit:"W"`
	// Shed is the last order to the bus.
	Shed float64 `unit:"MW"`
	// Heard is set if a heartbeat has arrived since the last roll call.
	Heard bool
	// Missed counts consecutive roll calls without a heartbeat.
	Missed int64
	Lost   bool
}

func (m *model) newOperator() operator {
	s := operator{Open: breakers{open: make([]bool, len(m.Lines)), islandOf: make([]*island, len(m.buses))}}
	for _, w := range m.installed {
		s.Buses = append(s.Buses, busView{Capacity: w})
	}
	for bus := range m.buses {
		if s.Open.islandOf[bus] == nil {
			s.Islands = append(s.Islands, m.formIsland(&s, bus, 1).buses)
		}
	}
	s.Open.islandOf = nil
	return s
}

func (m *model) addOperator(b *sim.Builder, s operator) sim.Kind[operator] {
	kind := sim.DefineKind[operator](b, "operator", "forms islands, orders load shedding and watches the agents")
	sim.Draw(kind, sim.Style[operator]{
		Label: func(sim.EntityID, *operator) string { return "operator" },
		Derived: map[string]func(*operator) float64{
			"islands":     func(s *operator) float64 { return float64(len(s.Islands)) },
			"unserved_mw": func(s *operator) float64 { return s.Unserved.mw() },
		},
	})
	sim.Add(kind, sim.Vec{}, s)
	m.hour.Init(b, operatorID, 0, sim.None{})
	if m.Heartbeat > 0 {
		m.rollCall.Init(b, operatorID, sim.Time(m.Heartbeat).Add(m.Latency), sim.None{})
	}
	sim.Handle(kind, m.hour, m.onHour)
	sim.Handle(kind, m.unitStatus, m.onUnitStatus)
	sim.Handle(kind, m.lineStatus, m.onLineStatus)
	sim.Handle(kind, m.heartbeat, func(_ *sim.Context, s *operator, bus int) { s.Buses[bus].Heard = true })
	sim.Handle(kind, m.rollCall, m.onRollCall)
	return kind
}

func (m *model) onHour(c *sim.Context, s *operator, _ sim.None) {
	if c.Now()%sim.Time(sim.Day) == 0 {
		m.demand.Observe(c, m.load.dailyPeak(c.Now()))
	}
	if !s.Open.ample {
		m.balance(c, s, s.Unserved)
	}
	c.Again(sim.Hour)
}

func (m *model) onUnitStatus(c *sim.Context, s *operator, u unit) {
	change := fromMW(m.Units[u.Row].MW)
	if u.Down {
		change = -change
	}
	m.balance(c, s, s.Unserved, m.changeCapacity(c, s, m.unitBus[u.Row], change))
}

// changeCapacity returns the island of the bus, which has yet to be balanced.
func (m *model) changeCapacity(c *sim.Context, s *operator, bus int, change watts) *island {
	is := m.islandsByBus(s)[bus]
	s.Buses[bus].Capacity += change
	is.capacity += change
	s.Open.ample = s.Open.ample && is.isAmple()
	m.capacity.Add(c, change.mw())
	return is
}

func (m *model) onLineStatus(c *sim.Context, s *operator, l lineStatus) {
	old, formed := m.switchLine(s, l)
	s.Open.ample = false
	switch {
	case len(formed) > len(old):
		m.recordIncident(c, islanded, l.Row)
		c.Logf("without line %s the network splits into %d islands", m.Lines[l.Row].Name, len(s.Islands))
	case len(formed) < len(old):
		m.recordIncident(c, rejoined, l.Row)
	}
	m.islands.Set(c, float64(len(s.Islands)))
	unserved := s.Unserved
	for _, is := range old {
		unserved -= is.deficit
	}
	m.balance(c, s, unserved, formed...)
}

// balance recomputes load shedding for the changed islands, or for all islands if the load has
// changed. unserved is the sum of the islands' deficits so far.
func (m *model) balance(c *sim.Context, s *operator, unserved watts, changed ...*island) {
	islandOf := m.islandsByBus(s)
	if load := m.load.at(c.Now()); load != s.Open.load {
		s.Open.load = load
		s.Open.ample = true
		unserved = 0
		changed = nil
		for _, buses := range s.Islands {
			is := islandOf[buses[0]]
			unserved += m.balanceIsland(c, s, is)
			s.Open.ample = s.Open.ample && is.isAmple()
		}
	}
	for _, is := range changed {
		unserved -= is.deficit
		unserved += m.balanceIsland(c, s, is)
	}
	switch {
	case unserved == s.Unserved:
		return
	case s.Unserved == 0:
		m.shortages.Add(c, 1)
		m.short.Set(c, 1)
	case unserved == 0:
		m.short.Set(c, 0)
	}
	s.Unserved = unserved
	m.unserved.Set(c, unserved.mw())
}

// balanceIsland returns an island's deficit, and has its buses shed that in proportion to their
// load.
func (m *model) balanceIsland(c *sim.Context, s *operator, is *island) watts {
	deficit := max(is.capacity, m.demandOf(s.Open.load, is.shares)) - is.capacity
	if is.balanced && deficit == is.deficit {
		return deficit
	}
	is.deficit, is.balanced = deficit, true
	// Only the buses that take power shed any.
	taking := 0.0
	for _, bus := range is.buses {
		if share := m.buses[bus].Share; (share > 0) == (s.Open.load > 0) {
			taking += share
		}
	}
	ordered := false
	for _, bus := range is.buses {
		shed := 0.0
		if deficit > 0 {
			shed = max(0, deficit.mw()*m.buses[bus].Share/taking)
		}
		if shed != s.Buses[bus].Shed {
			s.Buses[bus].Shed = shed
			m.shed.Send(c, m.Entity(bus), m.Shedding, shedOrder{shed})
			ordered = true
		}
	}
	// is.balanced is lost on a resume, so only new orders show that the deficit is new.
	if ordered && deficit > 0 {
		c.Logf("the island of bus %s lacks %.4g MW", m.buses[is.buses[0]].Name, deficit.mw())
	}
	return deficit
}

// onRollCall runs at the instant when heartbeats are due. Its priority orders it after them.
func (m *model) onRollCall(c *sim.Context, s *operator, _ sim.None) {
	for i := range s.Buses {
		b := &s.Buses[i]
		b.Missed++
		if b.Heard {
			b.Missed, b.Heard = 0, false
		}
		switch {
		case !b.Lost && b.Missed >= m.Missed:
			b.Lost = true
			m.lost.Add(c, 1)
			m.recordIncident(c, agentLost, i)
			c.Logf("the agent of bus %s has missed %d heartbeats", m.buses[i].Name, b.Missed)
		case b.Lost && b.Missed == 0:
			b.Lost = false
			m.lost.Add(c, -1)
			m.recordIncident(c, agentBack, i)
		}
	}
	c.Again(m.Heartbeat)
}
