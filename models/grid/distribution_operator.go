package grid

import (
	"github.com/simnode/simnode/models/grid/internal/radial"
	"github.com/simnode/simnode/sim"
)

// The further incidents of a distribution network. Each device also has DEVICE_opened and
// DEVICE_closed.
const (
	transientFault   incidentKind = "transient_fault"
	transformerFault incidentKind = "transformer_fault"
	recloserClosed   incidentKind = "recloser_closed"
	lockedOut        incidentKind = "locked_out"
	lineRepaired     incidentKind = "repaired"
	supplyLost       incidentKind = "supply_lost"
	supplyRestored   incidentKind = "supply_restored"
)

type feederIncident struct {
	What incidentKind `col:"what" size:"24"`
	// Line is 0 for a change of supply.
	Line sim.EntityID `col:"line"`
	// Customers counts those who lose or regain supply.
	Customers int64 `col:"customers"`
}

func (d *distribution) record(c *sim.Context, what incidentKind, line int) {
	d.log.Write(c, feederIncident{What: what, Line: d.lineID(line)})
	c.Logf("%s on line %s", what, d.lineName(line))
}

func (d *distribution) addOperator(b *sim.Builder) {
	kind := sim.DefineKind[radial.State](b, "operator", "clears and isolates faults, and restores supply")
	sim.Add(kind, sim.Vec{}, radial.State{})
	sim.Draw(kind, sim.Style[radial.State]{
		Label:  func(sim.EntityID, *radial.State) string { return "operator" },
		Hidden: true,
	})
	sim.Handle(kind, d.trip, func(c *sim.Context, s *radial.State, f radial.Fault) {
		d.operate(c, s, func(control radial.Control) { control.Clear(f) })
	})
	sim.Handle(kind, d.switching, func(c *sim.Context, s *radial.State, id int) {
		d.operate(c, s, func(control radial.Control) { control.Continue(id) })
	})
}

// operate performs an action on the network, and records how many customers it has affected.
func (d *distribution) operate(c *sim.Context, s *radial.State, action func(radial.Control)) {
	m := &messenger{distribution: d, c: c}
	action(radial.Control{Network: d.feeders, State: s, Now: c.Now(), Listener: m})
	switch {
	case m.lost > 0:
		d.log.Write(c, feederIncident{What: supplyLost, Customers: m.lost})
	case m.lost < 0:
		d.log.Write(c, feederIncident{What: supplyRestored, Customers: -m.lost})
	default:
		return
	}
	d.withoutSupply.Add(c, float64(m.lost))
}

// messenger is the radial.Listener of one event. It turns what it hears into events and incidents.
type messenger struct {
	*distribution
	c *sim.Context
	// lost is the change in the number of customers without supply.
	lost int64
}

func (m *messenger) Opened(line int, device radial.Device) {
	m.record(m.c, incidentKind(device+"_opened"), line)
	m.opened.Send(m.c, m.lineID(line), m.Latency, 1)
}

func (m *messenger) Closed(line int, device radial.Device) {
	m.record(m.c, incidentKind(device+"_closed"), line)
	m.opened.Send(m.c, m.lineID(line), m.Latency, -1)
}

func (m *messenger) LockedOut(line int) {
	m.record(m.c, recloserClosed, line)
	m.record(m.c, lockedOut, line)
}

func (m *messenger) Repaired(line int) {
	m.record(m.c, lineRepaired, line)
	m.repaired.Send(m.c, m.lineID(line), m.Latency, sim.None{})
}

func (m *messenger) Interrupted(buses []int, since sim.Time) {
	for _, bus := range buses {
		m.lost += m.buses[bus].Customers
		m.interrupted.Send(m.c, m.Entity(bus), m.Latency, since)
	}
}

func (m *messenger) Restored(buses []int) {
	for _, bus := range buses {
		m.lost -= m.buses[bus].Customers
		m.restored.Send(m.c, m.Entity(bus), m.Latency, m.c.Now())
	}
}

func (m *messenger) WillRetry(buses []int, since sim.Time, deadTime sim.Duration) {
	if since < m.c.Now() || deadTime > longestMomentary {
		return // The run began with the fault, or the wait for the recloser is itself sustained.
	}
	for _, bus := range buses {
		if m.isLoadPoint(bus) {
			m.reclosures.Write(m.c, reclosure{m.Entity(bus), m.buses[bus].Customers})
		}
	}
}

func (m *messenger) Wake(id int, at sim.Time) { m.switching.ScheduleAt(m.c, at, id) }
