package hla

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
	"github.com/simnode/simnode/internal/base/wait"
)

// The bytes that one federate, and all together, can send to the run for one step. A message counts
// as its values and messageSize, and each value as valueSize more.
const (
	maxFromOne  = 64 << 20
	maxFromAll  = 256 << 20
	messageSize = 256
	valueSize   = 128
)

// maxUrgent bounds the orders that pass those limits, which a long pause may have used up.
const maxUrgent = 64

// message is an interaction, or an update or the removal of a guest.
type message struct {
	// subject is the class of an interaction.
	subject, sender uint32
	guest           *guest
	removes         bool
	values          []*fedpb.Value
	// stamp is, unless isOrdered is set, that of the message before it, which may be its cause.
	stamp     timing.Time
	isOrdered bool
	arrived   time.Time
	// from is the sender's name, once the message has been collected.
	from string
}

// mailbox takes the run's callbacks as they come. A queue of them would grow without bound while
// the run is paused or busy; this keeps only what the next step needs.
type mailbox struct {
	// granted has room for the answer to the one request about time that can be pending.
	granted chan struct{}
	// announced is signalled when labels has grown.
	announced chan struct{}
	// questioned is signalled when objects or unanswered has grown.
	questioned chan struct{}
	// urgent is signalled when orders, askedOfRPR or discovered has grown.
	urgent chan struct{}

	mu       sync.Mutex
	messages []message
	latest   timing.Time
	dropped  int64
	sizes    map[uint32]int
	size     int
	guests   map[uint32]*guest
	// objects and interactions hold the classes that have subscribers.
	objects, interactions map[uint32]bool
	// asked holds the objects whose whole state must be sent at the next step. unanswered holds the
	// objects that must be sent sooner, since a federate may wait for them without advancing.
	asked, unanswered map[uint32]bool
	// askedOfRPR is unanswered for the objects of the RPR FOM. discovered holds the class of each new guest.
	askedOfRPR map[uint32]bool
	discovered map[uint32]uint32
	// orders holds the interactions of orderClasses, which do not wait for a step.
	orders       []message
	orderClasses []uint32
	// labels holds the synchronization points that the run has yet to achieve.
	labels []string
}

func newMailbox() *mailbox {
	return &mailbox{granted: make(chan struct{}, 1), announced: make(chan struct{}, 1), sizes: map[uint32]int{},
		questioned: make(chan struct{}, 1), unanswered: map[uint32]bool{},
		urgent: make(chan struct{}, 1), askedOfRPR: map[uint32]bool{}, discovered: map[uint32]uint32{},
		guests: map[uint32]*guest{}, objects: map[uint32]bool{}, interactions: map[uint32]bool{}, asked: map[uint32]bool{}}
}

// redirection is a service for one session, whose callbacks go to a mailbox.
type redirection struct {
	fedpro.Outlet
	rti fedpro.Service
	box *mailbox
}

func (r *redirection) Open(out fedpro.Outlet) fedpro.Ambassador {
	r.Outlet = out
	return r.rti.Open(r)
}

func (r *redirection) Callback(c *fedpb.CallbackRequest) { r.box.put(c) }

// put is called under the RTI's lock, so it makes no call.
func (b *mailbox) put(c *fedpb.CallbackRequest) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch x := c.Callback.(type) {
	case *fedpb.CallbackRequest_TimeAdvanceGrant, *fedpb.CallbackRequest_TimeRegulationEnabled, *fedpb.CallbackRequest_TimeConstrainedEnabled:
		wait.Signal(b.granted)
	case *fedpb.CallbackRequest_AnnounceSynchronizationPoint:
		b.labels = append(b.labels, x.AnnounceSynchronizationPoint.Label)
		wait.Signal(b.announced)
	case *fedpb.CallbackRequest_StartRegistrationForObjectClass:
		b.objects[x.StartRegistrationForObjectClass.Subject.ID()] = true
		wait.Signal(b.questioned)
	case *fedpb.CallbackRequest_StopRegistrationForObjectClass:
		delete(b.objects, x.StopRegistrationForObjectClass.Subject.ID())
	case *fedpb.CallbackRequest_TurnInteractionsOn:
		b.interactions[x.TurnInteractionsOn.Subject.ID()] = true
	case *fedpb.CallbackRequest_TurnInteractionsOff:
		delete(b.interactions, x.TurnInteractionsOff.Subject.ID())
	case *fedpb.CallbackRequest_ProvideAttributeValueUpdate:
		id := x.ProvideAttributeValueUpdate.Subject.ID()
		b.asked[id], b.unanswered[id] = true, true
		b.askedOfRPR[id] = true
		wait.Signal(b.urgent)
		wait.Signal(b.questioned)
	case *fedpb.CallbackRequest_DiscoverObjectInstance:
		d := x.DiscoverObjectInstance
		b.guests[d.Subject.ID()] = &guest{class: d.Class.ID(), name: d.Name}
		b.discovered[d.Subject.ID()] = d.Class.ID()
		wait.Signal(b.urgent)
	case *fedpb.CallbackRequest_ReceiveInteraction, *fedpb.CallbackRequest_ReceiveInteractionWithTime:
		b.receive(cmp.Or(c.GetReceiveInteraction(), c.GetReceiveInteractionWithTime()), nil)
	case *fedpb.CallbackRequest_ReflectAttributeValues, *fedpb.CallbackRequest_ReflectAttributeValuesWithTime:
		r := cmp.Or(c.GetReflectAttributeValues(), c.GetReflectAttributeValuesWithTime())
		if g := b.guests[r.Subject.ID()]; g != nil && b.receive(r, g) {
			g.isUpdated = true
		}
	case *fedpb.CallbackRequest_RemoveObjectInstance, *fedpb.CallbackRequest_RemoveObjectInstanceWithTime:
		r := cmp.Or(c.GetRemoveObjectInstance(), c.GetRemoveObjectInstanceWithTime())
		// A removal is never dropped. Each follows an update that was kept, which bounds them.
		if g := b.guests[r.Subject.ID()]; g != nil && g.isUpdated {
			b.add(message{sender: r.Producer.ID(), guest: g, removes: true}, r.ReceivedOrder, r.Time)
		}
		delete(b.guests, r.Subject.ID())
		delete(b.discovered, r.Subject.ID())
	}
}

// receive reports whether there was room.
func (b *mailbox) receive(r *fedpb.Receive, g *guest) bool {
	m := message{subject: r.Subject.ID(), sender: r.Producer.ID(), guest: g, values: r.Values.GetValues()}
	m.arrived = time.Now()
	if g == nil && slices.Contains(b.orderClasses, m.subject) && len(b.orders) < maxUrgent {
		b.orders = append(b.orders, m)
		wait.Signal(b.urgent)
		return true
	}
	size := messageSize
	for _, v := range m.values {
		size += valueSize + len(v.Value)
	}
	if b.sizes[m.sender]+size > maxFromOne || b.size+size > maxFromAll {
		b.dropped++
		return false
	}
	b.sizes[m.sender] += size
	b.size += size
	b.add(m, r.ReceivedOrder, r.Time)
	return true
}

func (b *mailbox) add(m message, order fedpb.OrderType, time *fedpb.Handle) {
	if bits, ok := time.Uint64(); ok && order == fedpb.OrderType_TIMESTAMP {
		b.latest, m.isOrdered = timing.Time(bits), true
	}
	m.stamp = b.latest
	b.messages = append(b.messages, m)
}

func (b *mailbox) takeMessages() (messages []message, dropped int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	messages, dropped = b.messages, b.dropped
	b.messages = nil
	b.dropped = 0
	b.size = 0
	clear(b.sizes)
	return messages, dropped
}

func (b *mailbox) treatAsOrders(class uint32) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.orderClasses = append(b.orderClasses, class)
}

func (b *mailbox) takeOrders() (orders []message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	orders, b.orders = b.orders, nil
	return orders
}

func (b *mailbox) takeDiscovered() (classes map[uint32]uint32) {
	b.mu.Lock()
	defer b.mu.Unlock()
	classes, b.discovered = b.discovered, map[uint32]uint32{}
	return classes
}

// take empties one of the sets of objects that were asked for.
func (b *mailbox) take(set *map[uint32]bool) (taken map[uint32]bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken, *set = *set, map[uint32]bool{}
	return taken
}

func (b *mailbox) takeLabels() (labels []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	labels, b.labels = b.labels, nil
	return labels
}

// wanted returns the classes of the run that have subscribers.
func (b *mailbox) wanted(m *model) (kinds, tables []*class) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, c := range m.kinds {
		if b.objects[c.handle] {
			kinds = append(kinds, c)
		}
	}
	for _, c := range m.tables {
		if b.interactions[c.handle] {
			tables = append(tables, c)
		}
	}
	return kinds, tables
}
