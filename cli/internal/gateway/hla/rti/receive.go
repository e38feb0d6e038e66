package rti

import (
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
)

// A delivery is a message on its way to one federate.
type delivery struct {
	*message
	to *federate
	// view is nil for an interaction that is not directed.
	view *view
	// class is that to which an interaction was promoted.
	class class
	// scope is that of the view when an update was sent.
	scope []uint32
	// counted says that it is part of view.queued.
	counted bool
}

// wanted reports whether the receiver still knows the object and subscribes to the message.
func (d *delivery) wanted() bool {
	switch {
	case d.kind == interaction:
		return d.received().id != 0
	case d.view.forgotten:
		return false
	case d.kind == directed:
		found, _ := d.to.x.declared(d.to.heeds, d.view.class, d.class)
		return found
	case d.kind == update:
		return slices.ContainsFunc(d.parts, func(p *part) bool { return slices.ContainsFunc(p.values, d.takes) })
	}
	return true
}

// received promotes an interaction further if its class has been unsubscribed meanwhile.
func (d *delivery) received() class {
	k := d.class
	for k.id != 0 && d.to.subscribed[k] == nil {
		k = d.to.x.parent(k)
	}
	return k
}

func (d *delivery) takes(v *fedpb.Value) bool {
	id := v.Handle.ID()
	if d.kind == update {
		return has(d.scope, id) && d.to.subscribed[d.view.class][id] != nil
	}
	return d.to.x.memberName(d.class, id) != ""
}

// arrive takes a delivery that is due.
func (d *delivery) arrive(n timing.Notice) {
	switch {
	case !d.wanted():
	case d.kind != removal:
		if d.kind == interaction {
			d.class = d.received()
		}
		for _, p := range d.parts {
			d.handOver(p, n)
		}
	case !d.ordered && d.view.queued > 0:
		// It has overtaken messages in time-stamp order, which would be lost behind it.
		d.view.removal = d
	default:
		d.remove(n)
	}
	if waiting := d.uncount(); waiting != nil {
		waiting.remove(timing.Notice{})
	}
}

// uncount returns the removal that waited only for this delivery, if there is one.
func (d *delivery) uncount() *delivery {
	if !d.counted {
		return nil
	}
	d.counted = false
	if d.view.queued--; d.view.queued > 0 {
		return nil
	}
	return d.view.removal
}

// cancel takes a delivery that has left its queue without arriving. A removal that waited for it
// is queued again, since the receiver may be between advances.
func (d *delivery) cancel() {
	if waiting := d.uncount(); waiting != nil {
		// Receive order is never refused.
		_, _ = d.to.clock.Send(timing.Message{Size: len(waiting.tag),
			Copies: []timing.Copy{{To: d.to.clock, Body: waiting}}})
	}
}

func (f *federate) dropUnwanted() {
	f.stale = false
	var dropped []*delivery
	f.clock.Drop(func(body any) bool {
		d := body.(*delivery)
		if d.wanted() {
			return false
		}
		dropped = append(dropped, d)
		return true
	})
	for _, d := range dropped {
		d.cancel()
	}
}

// stamps returns the arguments that the callbacks with a time add.
func (d *delivery) stamps(n timing.Notice) (at, retraction *fedpb.Handle, sent, received fedpb.OrderType) {
	if d.timed {
		at = wide(d.stamp)
	}
	if d.ordered {
		retraction = d.to.shownRetraction(wide(n.Retraction))
	}
	return at, retraction, orderType(d.ordered), orderType(n.Ordered)
}

func (d *delivery) remove(n timing.Notice) {
	r := &fedpb.Remove{Subject: d.view.object.handle, Tag: d.tag,
		Producer: d.to.shownProducer(d.producer)}
	r.Time, r.Retraction, r.SentOrder, r.ReceivedOrder = d.stamps(n)
	if d.timed {
		d.to.tell(&fedpb.CallbackRequest_RemoveObjectInstanceWithTime{RemoveObjectInstanceWithTime: r})
	} else {
		d.to.tell(&fedpb.CallbackRequest_RemoveObjectInstance{RemoveObjectInstance: r})
	}
	d.to.forget(d.view)
}

func (d *delivery) handOver(p *part, n timing.Notice) {
	f, values := d.to, &fedpb.ValueMap{Values: filter(p.values, d.takes)}
	transportation := fedpb.NewHandle(p.transportation)
	producer := f.shownProducer(d.producer)
	if d.kind == directed {
		r := &fedpb.ReceiveDirected{Subject: fedpb.NewHandle(d.class.id), Object: d.view.object.handle,
			Values: values, Tag: d.tag, Transportation: transportation, Producer: producer}
		r.Time, r.Retraction, r.SentOrder, r.ReceivedOrder = d.stamps(n)
		if d.timed {
			f.tell(&fedpb.CallbackRequest_ReceiveDirectedInteractionWithTime{
				ReceiveDirectedInteractionWithTime: r})
		} else {
			f.tell(&fedpb.CallbackRequest_ReceiveDirectedInteraction{ReceiveDirectedInteraction: r})
		}
		return
	}
	r := &fedpb.Receive{Values: values, Tag: d.tag, Transportation: transportation, Producer: producer}
	r.Time, r.Retraction, r.SentOrder, r.ReceivedOrder = d.stamps(n)
	if f.conveyRegions {
		r.Regions = p.conveyed
	}
	if d.kind == update {
		r.Subject = d.view.object.handle
	} else {
		r.Subject = fedpb.NewHandle(d.class.id)
	}
	switch {
	case d.kind == interaction && d.timed:
		f.tell(&fedpb.CallbackRequest_ReceiveInteractionWithTime{ReceiveInteractionWithTime: r})
	case d.kind == interaction:
		f.tell(&fedpb.CallbackRequest_ReceiveInteraction{ReceiveInteraction: r})
	case len(values.Values) == 0:
	case d.timed:
		f.tell(&fedpb.CallbackRequest_ReflectAttributeValuesWithTime{ReflectAttributeValuesWithTime: r})
	default:
		f.tell(&fedpb.CallbackRequest_ReflectAttributeValues{ReflectAttributeValues: r})
	}
}
