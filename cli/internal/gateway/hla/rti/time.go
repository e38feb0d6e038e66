package rti

import (
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
	"github.com/simnode/simnode/participant"
)

func (f *federate) timeServices(c call, out *response) bool {
	switch c.name {
	case "timeAdvanceRequest":
		check(f.clock.Request(timing.Advance, f.x.time(c)))
	case "timeAdvanceRequestAvailable":
		check(f.clock.Request(timing.AdvanceAvailable, f.x.time(c)))
	case "nextMessageRequest":
		check(f.clock.Request(timing.Next, f.x.time(c)))
	case "nextMessageRequestAvailable":
		check(f.clock.Request(timing.NextAvailable, f.x.time(c)))
	case "flushQueueRequest":
		check(f.clock.Request(timing.Flush, f.x.time(c)))
	case "enableTimeRegulation":
		check(f.clock.EnableRegulation(f.x.lookahead(c)))
	case "disableTimeRegulation":
		check(f.clock.DisableRegulation())
	case "enableTimeConstrained":
		check(f.clock.EnableConstrained())
	case "disableTimeConstrained":
		check(f.clock.DisableConstrained())
	case "enableAsynchronousDelivery", "disableAsynchronousDelivery":
		check(f.clock.SetAsynchronous(c.says("enable")))
	case "modifyLookahead":
		check(f.clock.ModifyLookahead(f.x.lookahead(c)))
	case "queryLookahead":
		lookahead, err := f.clock.Lookahead()
		check(err)
		out.Time = wide(lookahead)
	case "queryLogicalTime":
		out.Time = wide(f.clock.Time())
	case "queryGALT":
		out.Bound = optional(f.clock.GALT())
	case "queryLITS":
		out.Bound = optional(f.clock.LITS())
	case "retract":
		serial, _ := c.subject().Uint64()
		f.retract(timing.Retraction(serial))
	default:
		return false
	}
	return true
}

// check throws a refusal of package timing.
func check(err error) {
	if refusal, ok := errors.AsType[*timing.Error](err); ok {
		throw(refusal.Name, "%s", refusal.Details)
	}
	require(err == nil, internalError, "%v", err)
}

func (x *execution) time(c call) timing.Time {
	t, err := x.scale.Decode(c.time().GetData())
	require(err == nil, "InvalidLogicalTime", "the time is invalid: %v", err)
	return t
}

func (x *execution) lookahead(c call) timing.Time {
	t, err := x.scale.Decode(c.time().GetData())
	require(err == nil, "InvalidLookahead", "the lookahead is invalid: %v", err)
	return t
}

func wide[T ~uint64](v T) *fedpb.Handle { return fedpb.NewUint64(uint64(v)) }

func optional[T ~uint64](v T, valid bool) *fedpb.Optional {
	if !valid {
		return &fedpb.Optional{}
	}
	return &fedpb.Optional{Valid: true, Value: wide(v)}
}

// drain ends a call. It makes the callbacks that are due, resigns those for whom too much waits,
// and clears the queues of what nobody wants, which would else end a nextMessageRequest.
func (x *execution) drain() {
	for {
		for _, f := range x.federates {
			if now := f.profile(); now != f.reported {
				f.reported = now
				x.reportChanges(f.managed)
			}
		}
		x.dispatch()
		i := slices.IndexFunc(x.federates, func(f *federate) bool { return f.stale || f.overflowed })
		if i < 0 {
			return
		}
		f := x.federates[i]
		if !f.overflowed {
			f.dropUnwanted()
			continue
		}
		why := fmt.Sprintf("more than %d MiB of messages waited for it to advance", timing.MaxBacklog>>20)
		f.lose(why)
		f.tell(&fedpb.CallbackRequest_FederateResigned{FederateResigned: &fedpb.Reason{Reason: why}})
	}
}

// dispatch turns the notices of package timing into callbacks.
func (x *execution) dispatch() {
	for _, n := range x.clock.Notices() {
		switch f := n.To.Owner.(*federate); n.Kind {
		case timing.Delivered:
			n.Body.(*delivery).arrive(n)
		case timing.Granted:
			f.tell(&fedpb.CallbackRequest_TimeAdvanceGrant{TimeAdvanceGrant: &fedpb.Timed{Time: wide(n.Time)}})
		case timing.Flushed:
			f.tell(&fedpb.CallbackRequest_FlushQueueGrant{
				FlushQueueGrant: &fedpb.FlushGrant{Time: wide(n.Time), OptimisticTime: wide(n.Optimistic)}})
		case timing.Regulating:
			f.tell(&fedpb.CallbackRequest_TimeRegulationEnabled{
				TimeRegulationEnabled: &fedpb.Timed{Time: wide(n.Time)}})
		case timing.Constrained:
			f.tell(&fedpb.CallbackRequest_TimeConstrainedEnabled{
				TimeConstrainedEnabled: &fedpb.Timed{Time: wide(n.Time)}})
		case timing.Retracted:
			f.tell(&fedpb.CallbackRequest_RequestRetraction{
				RequestRetraction: &fedpb.Subject{Subject: wide(n.Retraction)}})
		case timing.Final:
			if m := n.Body.(*message); m.undo != nil {
				f.settleDeletion(m.undo)
			}
		case timing.Overflowed:
			f.overflowed = true
		}
	}
}

func (f *federate) retract(serial timing.Retraction) {
	memo, err := f.clock.Retract(serial)
	check(err)
	m, ok := memo.(*message)
	if !ok {
		return
	}
	for _, d := range m.deliveries {
		d.cancel()
	}
	if m.undo != nil {
		// The request to retract comes before the new discovery.
		f.x.dispatch()
		f.undelete(m.undo)
	}
}

func (f *federate) status() participant.Federate {
	s := participant.Federate{Name: f.name, Type: f.kind, Time: f.x.scale.Format(f.clock.Time()),
		Regulating: f.clock.Regulating(), Constrained: f.clock.Constrained(),
		Request: f.clock.Pending(), WaitsFor: f.clock.WaitsFor()}
	if lookahead, err := f.clock.Lookahead(); err == nil {
		s.Lookahead = f.x.scale.Format(lookahead)
	}
	return s
}
