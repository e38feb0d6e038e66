package hla

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
)

// link makes the run's calls to the RTI.
type link struct {
	ctx    context.Context
	client *fedpro.Client
	box    *mailbox
	// err is the first error of a call that the run cannot do without.
	err error
	// answer serves the questions of federates while a request waits. None come before they join.
	answer func() error
}

// try makes a call that the RTI may refuse. Only this method is safe for concurrent use.
func (l *link) try(call fedpb.Call) (*fedpb.CallResponse, error) {
	return l.client.Call(l.ctx, &fedpb.CallRequest{Call: call})
}

// call does nothing, and returns nil, once l.err is set.
func (l *link) call(call fedpb.Call) *fedpb.CallResponse {
	if l.err != nil {
		return nil
	}
	r, err := l.try(call)
	if err != nil {
		l.err = fmt.Errorf("%s: %w", (&fedpb.CallRequest{Call: call}).Name(), err)
	}
	return r
}

// request makes a call about time, and waits until it is granted.
func (l *link) request(call fedpb.Call) {
	for l.call(call); l.err == nil; {
		select {
		case <-l.box.granted:
			return
		case <-l.box.questioned:
			l.err = l.answer()
		case <-l.ctx.Done():
			l.err = l.ctx.Err()
		}
	}
}

// advance uses the form after which a federate without lookahead may still send for its new time.
func (l *link) advance(to *fedpb.Handle) {
	l.request(&fedpb.CallRequest_TimeAdvanceRequestAvailable{TimeAdvanceRequestAvailable: &fedpb.Timed{Time: to}})
}

func subject(handle uint32) *fedpb.Subject { return &fedpb.Subject{Subject: fedpb.NewHandle(handle)} }

func (l *link) findObjectClass(c *class) {
	h := l.call(&fedpb.CallRequest_GetObjectClassHandle{GetObjectClassHandle: &fedpb.Name{Name: c.name}}).GetHandle()
	c.handle = h.ID()
	for _, name := range c.members {
		r := l.call(&fedpb.CallRequest_GetAttributeHandle{GetAttributeHandle: &fedpb.Named{Subject: h, Name: name}})
		c.handles = append(c.handles, r.GetHandle().ID())
	}
}

func (l *link) findInteractionClass(c *class) {
	h := l.call(&fedpb.CallRequest_GetInteractionClassHandle{GetInteractionClassHandle: &fedpb.Name{Name: c.name}}).GetHandle()
	c.handle = h.ID()
	for _, name := range c.members {
		r := l.call(&fedpb.CallRequest_GetParameterHandle{GetParameterHandle: &fedpb.Named{Subject: h, Name: name}})
		c.handles = append(c.handles, r.GetHandle().ID())
	}
}

// valueMap pairs values with the members of a class, and leaves those out that are nil.
func (c *class) valueMap(values [][]byte) *fedpb.ValueMap {
	m := new(fedpb.ValueMap)
	for i, v := range values {
		if v != nil {
			m.Values = append(m.Values, &fedpb.Value{Handle: fedpb.NewHandle(c.handles[i]), Value: v})
		}
	}
	return m
}

func (l *link) interact(c *class, stamp *fedpb.Handle, values ...[]byte) error {
	_, err := l.try(&fedpb.CallRequest_SendInteractionWithTime{SendInteractionWithTime: &fedpb.Send{
		Subject: fedpb.NewHandle(c.handle), Values: c.valueMap(values), Time: stamp}})
	return err
}

// federateName is empty for a federate that the RTI has forgotten.
func (l *link) federateName(handle uint32) string {
	answer, _ := l.try(&fedpb.CallRequest_GetFederateName{GetFederateName: subject(handle)})
	return answer.GetName()
}

// className returns the full name of a class, or "". It also works after a stop, for the counts.
func (l *link) className(p publication) string {
	var call fedpb.Call = &fedpb.CallRequest_GetInteractionClassName{GetInteractionClassName: subject(p.class)}
	if p.isObject {
		call = &fedpb.CallRequest_GetObjectClassName{GetObjectClassName: subject(p.class)}
	}
	answer, _ := l.client.Call(context.WithoutCancel(l.ctx), &fedpb.CallRequest{Call: call})
	return answer.GetName()
}
