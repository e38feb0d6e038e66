package hla

import (
	"errors"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/dis"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
)

// rprCalls implements dis.Federation. The federates supply the RPR modules, often only a part of
// them, so any class or member may be missing. The lock of rpr guards it.
type rprCalls struct {
	link     *link
	tally    *tally
	counts   *Counts
	receiver *receiver

	classes    map[string]*class
	subscribed map[publication]*class
	// taken holds the full names of the classes in subscribed.
	taken []string
	// hasEntities is set once the federation has a class of platforms or shots.
	hasEntities bool

	objects map[string]*object
	names   map[uint32]string
	// stamp is nil unless messages are sent with a time.
	stamp *fedpb.Handle
}

func newRPRCalls(f *federate, counts *Counts) *rprCalls {
	return &rprCalls{
		link: f.link, tally: f.tally, counts: counts, receiver: f.receiver,
		classes: map[string]*class{}, subscribed: map[publication]*class{},
		objects: map[string]*object{}, names: map[uint32]string{},
	}
}

// find returns a class with those of its members that the federation has, or nil if it has none.
func (r *rprCalls) find(wanted dis.Class) *class {
	name := &fedpb.Name{Name: wanted.Name}
	var call fedpb.Call = &fedpb.CallRequest_GetInteractionClassHandle{GetInteractionClassHandle: name}
	if wanted.IsObject {
		call = &fedpb.CallRequest_GetObjectClassHandle{GetObjectClassHandle: name}
	}
	found, err := r.link.try(call)
	if err != nil {
		return nil
	}
	c := &class{name: wanted.Name, handle: found.GetHandle().ID()}
	for _, member := range slices.Concat(wanted.Reads, wanted.Writes) {
		named := &fedpb.Named{Subject: found.GetHandle(), Name: member}
		call = &fedpb.CallRequest_GetParameterHandle{GetParameterHandle: named}
		if wanted.IsObject {
			call = &fedpb.CallRequest_GetAttributeHandle{GetAttributeHandle: named}
		}
		if answer, err := r.link.try(call); err == nil && !slices.Contains(c.members, member) {
			c.members = append(c.members, member)
			c.handles = append(c.handles, answer.GetHandle().ID())
		}
	}
	// The objects of RPR FOM 1 have the same classes, but no Spatial.
	if len(c.members) == 0 || (wanted.IsObject && !slices.Contains(c.members, "Spatial")) {
		return nil
	}
	return c
}

// declare publishes and subscribes to a class, if it is new. The RPR FOM prescribes receive order,
// which inOrder changes to time-stamp order.
func (r *rprCalls) declare(wanted dis.Class, inOrder bool) {
	if r.classes[wanted.Name] != nil {
		return
	}
	c := r.find(wanted)
	if c == nil {
		return
	}
	r.classes[c.name] = c
	if wanted.IsOrder {
		r.link.box.treatAsOrders(c.handle)
	}
	if wanted.Reads != nil {
		r.subscribe(c, wanted)
		r.hasEntities = r.hasEntities || !wanted.IsOrder
	}
	if wanted.Writes != nil {
		r.publish(c, wanted.IsObject, inOrder)
	}
}

func (r *rprCalls) subscribe(c *class, wanted dis.Class) {
	r.subscribed[publication{c.handle, wanted.IsObject}] = c
	if !wanted.IsObject {
		r.taken = append(r.taken, fom.InteractionRoot+"."+c.name)
		r.do(c, &fedpb.CallRequest_SubscribeInteractionClass{SubscribeInteractionClass: subject(c.handle)})
		return
	}
	var read []uint32
	for i, member := range c.members {
		if slices.Contains(wanted.Reads, member) {
			read = append(read, c.handles[i])
		}
	}
	r.taken = append(r.taken, fom.ObjectRoot+"."+c.name)
	r.do(c, &fedpb.CallRequest_SubscribeObjectClassAttributes{SubscribeObjectClassAttributes: &fedpb.Subscribe{
		Subject: fedpb.NewHandle(c.handle), Members: fedpb.NewHandleSet(read...)}})
}

func (r *rprCalls) publish(c *class, isObject, inOrder bool) {
	h := fedpb.NewHandle(c.handle)
	order := fedpb.OrderType_RECEIVE
	if inOrder {
		order = fedpb.OrderType_TIMESTAMP
	}
	if isObject {
		// The order of the privilege is that of deletions.
		members := fedpb.NewHandleSet(append([]uint32{fom.PrivilegeHandle}, c.handles...)...)
		r.do(c, &fedpb.CallRequest_ChangeDefaultAttributeOrderType{
			ChangeDefaultAttributeOrderType: &fedpb.AttributeOrder{Subject: h, Members: members, Order: order}})
		r.do(c, &fedpb.CallRequest_PublishObjectClassAttributes{
			PublishObjectClassAttributes: &fedpb.Members{Subject: h, Members: members}})
		return
	}
	r.do(c, &fedpb.CallRequest_PublishInteractionClass{PublishInteractionClass: subject(c.handle)})
	r.do(c, &fedpb.CallRequest_ChangeInteractionOrderType{
		ChangeInteractionOrderType: &fedpb.InteractionOrder{Subject: h, Order: order}})
}

// do makes a call about a class. It returns nil if that fails.
func (r *rprCalls) do(c *class, call fedpb.Call) *fedpb.CallResponse {
	answer, err := r.link.try(call)
	if errors.As(err, new(*fedpro.Exception)) { // any other error ends the gateway
		r.counts.Unsent++
		r.tally.name("unsent messages", "a message of class %s was not sent: %v", c.name, err)
	}
	if err != nil {
		return nil
	}
	return answer
}

// lacks counts a message whose class the federation does not have.
func (r *rprCalls) lacks(class string) {
	r.counts.Unsent++
	r.tally.name("unsent messages", "a message was not sent, because the federation has no class %s: "+
		"add its RPR module with fom=FILE", class)
}

func (r *rprCalls) requestUpdate(object uint32, c *class) {
	// It fails only for an object that is gone.
	_, _ = r.link.try(&fedpb.CallRequest_RequestInstanceAttributeValueUpdate{
		RequestInstanceAttributeValueUpdate: &fedpb.Members{
			Subject: fedpb.NewHandle(object), Members: fedpb.NewHandleSet(c.handles...)}})
}

func (r *rprCalls) NewKey() int64 {
	r.receiver.lastKey--
	return r.receiver.lastKey
}

func (r *rprCalls) Register(classes []string) string {
	i := slices.IndexFunc(classes, func(name string) bool { return r.classes[name] != nil })
	if i < 0 {
		r.lacks(classes[0])
		return ""
	}
	c := r.classes[classes[i]]
	answer := r.do(c, &fedpb.CallRequest_RegisterObjectInstance{
		RegisterObjectInstance: &fedpb.Named{Subject: fedpb.NewHandle(c.handle)}})
	if answer == nil {
		return ""
	}
	handle := answer.GetHandle().ID()
	name := r.do(c, &fedpb.CallRequest_GetObjectInstanceName{GetObjectInstanceName: subject(handle)}).GetName()
	if name != "" {
		r.objects[name] = &object{class: c, handle: handle}
		r.names[handle] = name
	}
	return name
}

func (r *rprCalls) message(subject uint32, c *class, values dis.Values, tag []byte) *fedpb.Send {
	list := make([][]byte, len(c.members))
	for i, member := range c.members {
		list[i] = values[member]
	}
	return &fedpb.Send{Subject: fedpb.NewHandle(subject), Values: c.valueMap(list), Tag: tag, Time: r.stamp}
}

func (r *rprCalls) Update(name string, attributes dis.Values, tag []byte) {
	if r.sendUpdate(name, attributes, tag) {
		r.counts.Updates++
	}
}

// sendUpdate reports whether it has succeeded. It counts nothing, as suits the answers to federates
// that have asked, whose number depends on the wall clock.
func (r *rprCalls) sendUpdate(name string, attributes dis.Values, tag []byte) bool {
	o := r.objects[name]
	m := r.message(o.handle, o.class, attributes, tag)
	var call fedpb.Call = &fedpb.CallRequest_UpdateAttributeValues{UpdateAttributeValues: m}
	if r.stamp != nil {
		call = &fedpb.CallRequest_UpdateAttributeValuesWithTime{UpdateAttributeValuesWithTime: m}
	}
	return r.do(o.class, call) != nil
}

func (r *rprCalls) Delete(name string, tag []byte) {
	o := r.objects[name]
	delete(r.objects, name)
	delete(r.names, o.handle)
	m := &fedpb.Delete{Subject: fedpb.NewHandle(o.handle), Tag: tag, Time: r.stamp}
	var call fedpb.Call = &fedpb.CallRequest_DeleteObjectInstance{DeleteObjectInstance: m}
	if r.stamp != nil {
		call = &fedpb.CallRequest_DeleteObjectInstanceWithTime{DeleteObjectInstanceWithTime: m}
	}
	if r.do(o.class, call) != nil {
		r.counts.Updates++
	}
}

func (r *rprCalls) Interact(class string, parameters dis.Values, tag []byte) {
	c := r.classes[class]
	if c == nil {
		r.lacks(class)
		return
	}
	m := r.message(c.handle, c, parameters, tag)
	var call fedpb.Call = &fedpb.CallRequest_SendInteraction{SendInteraction: m}
	if r.stamp != nil {
		call = &fedpb.CallRequest_SendInteractionWithTime{SendInteractionWithTime: m}
	}
	if r.do(c, call) != nil {
		r.counts.Interactions++
	}
}
