package platform

import "github.com/simnode/simnode/sim"

// Exchange is a request or an answer between parts, which takes one lookahead. Those of one type
// from one platform to another stay in order.
type Exchange[P any] struct {
	event  sim.Event[P]
	handle func(p *Platform, payload P)
	// arrival replaces both for a request with a lookahead.
	arrival *Arrival[P]
}

// DefineAnswer is DefineEvent for an Exchange.
func DefineAnswer[P any](s *Slot, name string, h func(p *Platform, payload P)) Exchange[P] {
	return Exchange[P]{event: DefineEvent(s, name, sim.Interaction, h), handle: h}
}

// DefineRequest is like DefineAnswer. With lookahead 0, a request arrives right after the event
// that has sent it, so that the next platform to act sees its effect. Otherwise it is an Arrival.
func DefineRequest[P any](s *Slot, name string, h func(p *Platform, payload P)) Exchange[P] {
	if !s.World().instant {
		return Exchange[P]{arrival: DefineReport(s, name, h)}
	}
	s.mustBePart("DefineRequest")
	event := sim.DefineEvent[P](s.Builder(), s.String()+"."+name, sim.System)
	handle := timedWith(s.label(), h)
	s.compiler.deferred.handlers = append(s.compiler.deferred.handlers, func(t *template) {
		sim.Handle(t.kind, event, func(c *sim.Context, state *core, payload P) {
			switch {
			case state.Absent:
			case !state.Started:
				c.Again(0) // which follows the platform's start
			default:
				p := t.begin(c, state)
				handle(p, payload)
				p.end()
			}
		})
	})
	return Exchange[P]{event: event, handle: h}
}

// Send sends the exchange to a platform. With lookahead 0, the handler of one for the sender itself
// may run before Send returns.
func (e Exchange[P]) Send(p *Platform, to sim.EntityID, payload P) {
	if e.arrival != nil {
		e.arrival.Send(p, to, p.world.lookahead, payload)
		return
	}
	// Filling a large buffer is a long chain of signals, which an event interrupts in time.
	if p.world.instant && to == p.context.Self() && p.depth < maxChain/2 {
		e.handle(p, payload)
		return
	}
	e.event.Send(p.context, to, p.world.lookahead, payload)
}
