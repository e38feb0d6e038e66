package grid

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

type unit struct {
	Row  int
	Down bool `doc:"whether the generating unit has failed"`
}

func (m *model) addUnits(b *sim.Builder) {
	units := sim.DefineKind[unit](b, "unit", "a generating unit that fails and is repaired")
	for row, u := range m.Units {
		if m.profiles[u.Profile] != nil {
			continue // The row is a plant.
		}
		for range u.Count {
			m.Place(sim.Add(units, sim.Vec{}, unit{Row: row}), m.unitBus[row])
		}
	}
	sim.Draw(units, sim.Style[unit]{
		Label:   m.unitLabel,
		Derived: map[string]func(*unit) float64{"mw": func(s *unit) float64 { return m.Units[s.Row].MW }},
		Colour:  "Down", Size: "mw",
	})
	b.DescribeAttribute("mw", "MW", "capacity of the generating unit")
	sim.OnStart(units, m.startUnit)
	sim.OnFork(units, func(c *sim.Context, s *unit) {
		m.toggle.Withdraw(c)
		m.scheduleToggle(c, s)
	})
	sim.Handle(units, m.toggle, m.onToggle)
}

func (m *model) unitLabel(_ sim.EntityID, s *unit) string {
	label := fmt.Sprintf("%g MW", m.Units[s.Row].MW)
	if len(m.Buses) > 0 {
		label += " at " + m.Units[s.Row].Bus
	}
	return label
}

// startUnit draws from the stationary distribution, so that a run needs no warm-up.
func (m *model) startUnit(c *sim.Context, s *unit) {
	u := &m.Units[s.Row]
	if u.MTTF > 0 && c.Rand().Bernoulli(float64(u.MTTR)/(float64(u.MTTF)+float64(u.MTTR))) {
		m.onToggle(c, s, sim.None{})
		return
	}
	m.scheduleToggle(c, s)
}

func (m *model) onToggle(c *sim.Context, s *unit, _ sim.None) {
	s.Down = !s.Down
	m.unitStatus.Send(c, operatorID, m.Latency, *s)
	m.scheduleToggle(c, s)
}

func (m *model) scheduleToggle(c *sim.Context, s *unit) {
	switch u := &m.Units[s.Row]; {
	case s.Down:
		m.toggle.Schedule(c, c.Rand().ExpDuration(u.MTTR), sim.None{})
	case u.MTTF > 0:
		m.toggle.Schedule(c, c.Rand().ExpDuration(u.MTTF), sim.None{})
	}
}

type lineStatus struct {
	Row  int
	Open bool `doc:"whether the line's breaker is open"`
}

type line struct {
	Status lineStatus
	// Faults counts the present faults, which may overlap.
	Faults int
	Trip   sim.Ref
	// _undigested has the name of a field that digests leave out.
	_undigested repair
}

func (m *model) addLines(b *sim.Builder) sim.Kind[line] {
	lines := sim.DefineKind[line](b, "line", "a line with its breaker")
	for row, edge := range m.Edges() {
		m.Place(sim.Add(lines, sim.Vec{}, line{Status: lineStatus{Row: row}}), edge.From)
	}
	sim.DrawEdges(m.Network, lines, sim.EdgeStyle[line]{
		Entity: func(a sim.Arc) sim.EntityID { return m.lineID(a.Edge) },
		Broken: func(_ sim.Arc, s *line) bool { return s.Status.Open },
	})
	sim.Draw(lines, sim.Style[line]{Label: func(_ sim.EntityID, s *line) string { return m.Lines[s.Status.Row].Name }, Colour: "Status.Open"})
	sim.Handle(lines, m.fault, func(c *sim.Context, s *line, _ sim.None) {
		m.recordIncident(c, lineFault, s.Status.Row)
		c.Logf("fault on line %s", m.Lines[s.Status.Row].Name)
		if s.Faults++; s.Faults == 1 {
			s.Trip = m.trip.Schedule(c, m.Breaker, sim.None{})
		}
	})
	sim.Handle(lines, m.trip, func(c *sim.Context, s *line, _ sim.None) { m.switchBreaker(c, s, breakerOpened) })
	sim.Handle(lines, m.clear, func(c *sim.Context, s *line, _ sim.None) {
		if s.Faults--; s.Faults > 0 {
			return
		}
		if s.Status.Open {
			m.switchBreaker(c, s, breakerClosed)
		} else {
			c.Cancel(s.Trip)
		}
	})
	return lines
}

func (m *model) addRandomFaults(b *sim.Builder, lines sim.Kind[line]) {
	if m.faultsPerYear() == 0 {
		return
	}
	hazardOf := func(s *line) *hazard { return &m.hazards[s.Status.Row] }
	failAtRandom(b, lines, hazardOf, func(c *sim.Context, s *line, f drawnFault) {
		if s.Faults == 0 {
			m.fault.Schedule(c, 0, sim.None{})
			m.beginRepair(c, s, f)
		}
	})
	sim.OnFork(lines, m.redrawRepair)
}

func (m *model) switchBreaker(c *sim.Context, s *line, what incidentKind) {
	s.Status.Open = what == breakerOpened
	m.recordIncident(c, what, s.Status.Row)
	c.Logf("%s on line %s", what, m.Lines[s.Status.Row].Name)
	m.lineStatus.Send(c, operatorID, m.Islanding, s.Status)
}

type bus struct {
	Row int
	// Faults counts the present faults of the agent.
	Faults   int
	Shedding bool `doc:"whether the bus sheds load"`
}

func (m *model) addBuses(b *sim.Builder) {
	buses := sim.DefineKind[bus](b, "bus", "a load that can be shed, and an agent that sends heartbeats")
	for row := range m.buses {
		id := sim.Add(buses, sim.Vec{}, bus{Row: row})
		m.Place(id, row)
		if m.Heartbeat > 0 {
			m.beat.Init(b, id, sim.Time(m.Heartbeat), sim.None{})
		}
	}
	sim.Draw(buses, sim.Style[bus]{Label: func(_ sim.EntityID, s *bus) string { return m.buses[s.Row].Name }, Colour: "Shedding"})
	sim.Handle(buses, m.shed, m.onShed)
	sim.Handle(buses, m.beat, func(c *sim.Context, s *bus, _ sim.None) {
		if s.Faults == 0 {
			m.heartbeat.Send(c, operatorID, m.Latency, s.Row)
		}
		c.Again(m.Heartbeat)
	})
	sim.Handle(buses, m.fault, func(c *sim.Context, s *bus, _ sim.None) {
		s.Faults++
		m.recordIncident(c, agentFault, s.Row)
	})
	sim.Handle(buses, m.clear, func(_ *sim.Context, s *bus, _ sim.None) { s.Faults-- })
}

type shedOrder struct {
	Load float64 `unit:"MW"`
}

func (m *model) onShed(c *sim.Context, s *bus, order shedOrder) {
	mw := order.Load
	switch {
	case mw == 0:
		m.recordIncident(c, loadRestored, s.Row)
		c.Logf("bus %s restores its load", m.buses[s.Row].Name)
	case !s.Shedding:
		m.recordIncident(c, loadShed, s.Row)
	}
	if s.Shedding = mw > 0; s.Shedding {
		c.Logf("bus %s sheds %.4g MW of load", m.buses[s.Row].Name, mw)
	}
	m.shedAt.Set(c, s.Row, mw)
}
