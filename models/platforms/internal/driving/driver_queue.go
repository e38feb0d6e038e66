package driving

import (
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// queueing makes a driver wait its turn at the end of each link, and behind any queue that reaches
// back to its destination. A nil *queueing never makes a driver wait.
type queueing struct {
	roads   *roadMap
	streets *streetMap
	gate    roads.Gate
	state   platform.State[queueingState]
	// nears is the event at which a driver asks for a permit, just in time for the end of the link.
	nears sim.Event[sim.None]
}

type queueingState struct {
	Nears sim.Ref
	// Ticket and Link identify the latest request. Queued is set until the request is answered or
	// withdrawn.
	Ticket roads.Ticket
	Link   int32
	Queued bool
	// Asked is set if the latest request is for the current leg.
	Asked bool
}

func newQueueing(d *driver, m *roadMap) *queueing {
	streets := m.streets
	if streets.traffic == nil || !streets.traffic.HasQueues() {
		return nil
	}
	q := &queueing{roads: m, streets: streets, state: platform.DefineState[queueingState](d.slot)}
	q.nears = platform.DefineEvent(d.slot, "nears", sim.System,
		func(p *platform.Platform, _ sim.None) {
			q.state.Of(p).Nears = sim.Ref{}
			q.allows(p, d.state.Of(p), 0)
		})
	onPermit := func(p *platform.Platform, ticket roads.Ticket) {
		if s := q.state.Of(p); s.Queued && ticket == s.Ticket {
			s.Queued = false
			if d.state.Of(p).Reached == (sim.Ref{}) {
				d.drive(p)
			}
		}
	}
	q.gate = streets.traffic.NewGate(platform.DefineEvent(d.slot, "permit", sim.System, onPermit))
	return q
}

// allows reports whether the driver may continue after its current leg, which will end after d. If
// the driver needs a permit, allows arranges to ask for one in time.
func (q *queueing) allows(p *platform.Platform, driver *driverState, d sim.Duration) bool {
	if q == nil {
		return true
	}
	s := q.state.Of(p)
	last := len(driver.Legs) - 1
	leg := driver.Legs[last]
	if leg.Node != toLeave && (leg.Node < 0 || !q.streets.endsLink(leg.Edge)) {
		return true
	}
	link := q.streets.linkOf[leg.Edge]
	early := d - 2*p.World().Lookahead()
	switch {
	case s.Asked:
	case early > 0:
		platform.Reschedule(p, q.nears, &s.Nears, p.Now().Add(early))
	default:
		if s.Queued && s.Link != link {
			q.gate.Withdraw(p.Context(), s.Link)
		}
		s.Ticket++
		s.Link = link
		s.Queued = true
		s.Asked = true
		if leg.Node == toLeave {
			q.gate.AskToPark(p.Context(), link, q.roads.shareOfLink(leg.Edge, driver.Leave), s.Ticket)
		} else {
			q.gate.Ask(p.Context(), link, q.streets.linkOf[driver.Legs[last-1].Edge], s.Ticket)
		}
	}
	return s.Asked && !s.Queued
}

// forget gives up the driver's permit. It also gives up the driver's place in a queue, unless the
// driver asks again during the same event, for example after getting a new destination.
func (q *queueing) forget(p *platform.Platform) {
	if q == nil {
		return
	}
	s := q.state.Of(p)
	platform.Reschedule(p, q.nears, &s.Nears, sim.Never)
	s.Asked = false
	if s.Queued {
		p.AtEnd(func() {
			if s := q.state.Of(p); s.Queued && !s.Asked {
				s.Queued = false
				q.gate.Withdraw(p.Context(), s.Link)
			}
		})
	}
}
