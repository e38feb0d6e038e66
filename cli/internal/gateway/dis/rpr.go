package dis

import (
	"cmp"
	"context"
	"errors"
	"math"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// Options holds the options that --hla shares with --dis.
type Options struct{ spec *spec }

// ReadOptions leaves its problems in o.
func ReadOptions(o *feed.Options) *Options {
	s := readShared(o)
	s.timeout, s.standingTimeout = math.MaxInt64, math.MaxInt64 // an object stays until it is deleted
	return &Options{s}
}

// Federation is what a Bridge needs of an RTI. Objects go by their names, as in the RPR FOM.
type Federation interface {
	// Register adds an object of the first of the classes that exists. It returns "" if it cannot.
	Register(classes []string) (object string)
	Update(object string, attributes Values, tag []byte)
	Delete(object string, tag []byte)
	Interact(class string, parameters Values, tag []byte)
	// NewKey returns the key for another entity that stands for an object.
	NewKey() int64
}

// Message is an interaction, or an update or the deletion of an object.
type Message struct {
	Class, Federate string
	// Object is empty for an interaction.
	Object  string
	Deletes bool
	Values  Values
	// Time is the run's time for the message. Arrived is its wall time, or zero if it came in
	// time-stamp order.
	Time    sim.Time
	Arrived time.Time
}

// ErrUnused is the answer to a message that is valid, but has no effect on the run.
var ErrUnused = errors.New("the run does not use it")

// Bridge lets an HLA gateway speak RPR FOM 2, with the sender and the receiver that serve DIS. Only
// Steer and HoldForStart may be called while another method runs.
type Bridge struct {
	// Unplaced says why the run has no place on the earth, if so. Only orders pass then.
	Unplaced error
	// RealTime is set if federates reckon by the wall clock. Without a pace they reckon by logical
	// time, and the wall times of moments are derived from that.
	RealTime bool

	*spec
	host       *feed.Host
	federation Federation
	names      map[string]sim.EntityID
	receiver   *receiver
	sender     *sender
	gunner     *gunner
	now        scene
	// shown is the wall time of the last scene, and sent that of the last updates.
	shown, sent time.Time

	// own holds the run's objects by their entity numbers, and theirs the others by their keys.
	own     map[uint16]*object
	theirs  map[int64]*object
	objects map[string]*object
}

// object is an object of the run if its party has an ID, and otherwise that of a federate.
type object struct {
	name string
	party
	// state and placed are for a federate's object. placed is the wall time of the last Spatial.
	state  entityState
	placed time.Time
}

// NewBridge returns an error if the options do not fit the run.
func NewBridge(
	o *Options, h *feed.Host, d *participant.Description, inlets []*exchange.Inlet, f Federation,
) (*Bridge, error) {
	m, err := o.mappingFor(d, inlets)
	b := &Bridge{
		Unplaced: o.spec.checkPlace(d), RealTime: h.Pace() > 0,
		spec: o.spec, host: h, federation: f, names: d.Names,
		receiver: newReceiver(m, h.Notify), sender: newSender(m, h.Notify), gunner: newGunner(m, h.Notify),
		own: map[uint16]*object{}, theirs: map[int64]*object{}, objects: map[string]*object{},
	}
	b.now.pace = 1
	b.receiver.steering = newSteering(o.spec, h)
	b.sender.isTheirs = func(key int64) bool { return key < d.LeastKey }
	return b, err
}

// SayAssumptions tells the user the forces and the entity types of a run.
func (b *Bridge) SayAssumptions(d *participant.Description) { b.receiver.sayAssumptions(b.host, d) }

// Steers reports whether the exercise may pause the run.
func (b *Bridge) Steers() bool { return b.steers }

// Steer carries out the exercise's orders until ctx is done.
func (b *Bridge) Steer(ctx context.Context) { b.receiver.steering.serve(ctx) }

// HoldForStart is called after each step. It pauses a run that is to wait for the exercise.
func (b *Bridge) HoldForStart(ctx context.Context) error {
	return b.receiver.steering.holdForStart(ctx)
}

// See takes the run's entities at a time, and the length of the next step.
func (b *Bridge) See(t sim.Time, step sim.Duration, entities []exchange.Entity) {
	if b.RealTime {
		b.shown = time.Now()
		b.now.moment = b.now.next(t, b.shown)
		b.now.pace = cmp.Or(b.host.Pace(), b.now.pace)
	} else {
		b.now.moment = moment{time: t, wall: time.Unix(0, int64(t)), pace: 1}
	}
	b.now.step = step
	b.now.entities = entities
}

// Send sends what has changed in the last step, and its shots.
func (b *Bridge) Send(log *exchange.ShotLog) { b.send(b.now, b.gunner.take(log, b.now)) }

// SendStill is called between steps. It sends the entities of a run that stands still: as frozen in
// real time, and otherwise only those that are new to the federation.
func (b *Bridge) SendStill() {
	switch now := b.now; {
	case !b.RealTime && len(b.sender.ghosts) == 0:
		b.send(now, nil)
	case b.RealTime && time.Since(b.shown) >= now.patience():
		now.pace, now.wall = 0, time.Now()
		b.send(now, nil)
	}
}

// Withdraw deletes the run's objects, which federates would otherwise reckon on for ever.
func (b *Bridge) Withdraw() {
	b.now.entities = nil
	b.send(b.now, nil)
}

func (b *Bridge) send(now scene, shots []shot) {
	now.wall = later(now.wall, b.sent)
	b.sent = now.wall
	for _, s := range b.sender.refresh(now) {
		if o := b.objectFor(&s); o != nil {
			b.federation.Update(o.name, s.attributes(), tag(now.wall))
		}
	}
	for _, s := range shots {
		class, parameters := s.parameters(b.nameOf(s.by), b.nameOf(s.target))
		b.federation.Interact(class, parameters, tag(now.wall))
	}
	for _, s := range b.sender.retire(now.wall) {
		if o := b.own[s.ID.Number]; o != nil {
			b.federation.Delete(o.name, tag(now.wall))
			delete(b.own, s.ID.Number)
			delete(b.objects, o.name)
		}
	}
}

// objectFor finds or registers the object of an entity. It returns nil if that fails.
func (b *Bridge) objectFor(s *entityState) *object {
	n := s.ID.Number
	if b.own[n] != nil {
		return b.own[n]
	}
	if name := b.federation.Register(classesFor(s.Type)); name != "" {
		b.own[n] = &object{name: name, party: party{id: b.sender.numbers.entity(n)}}
		b.objects[name] = b.own[n]
	}
	return b.own[n]
}

// Attributes returns the present values of one of the run's objects, for a federate that has asked,
// and the tag for their update.
func (b *Bridge) Attributes(object string) (Values, []byte) {
	g := b.sender.byID[b.objects[object].id]
	now := b.now.wall
	if b.RealTime {
		// Timestamps must not go back, or federates would take an update for an old one.
		now = later(time.Now(), b.sent)
		b.sent = now
	}
	s := g.last
	s.Location, _ = s.reckon(now.Sub(g.sent).Seconds())
	return s.attributes(), tag(now)
}

func (b *Bridge) nameOf(p party) string {
	o := b.theirs[p.key]
	if g := b.sender.byID[p.id]; g != nil {
		o = b.own[g.last.ID.Number]
	}
	if o == nil {
		return ""
	}
	return o.name
}

// partyOf also knows an entity by the name that the scenario gives it.
func (b *Bridge) partyOf(name string) party {
	if o := b.objects[name]; o != nil {
		return o.party
	}
	return party{id: b.names[name]}
}

// Take takes a message of one of the Classes. Any error other than ErrUnused says why it is invalid.
func (b *Bridge) Take(m Message) error {
	take := b.takeUpdate
	switch m.Class {
	case startClass, stopClass, reliableStartClass, reliableStopClass:
		take = b.takeOrder
	case fireClass, detonationClass:
		take = b.takeShot
	}
	count, err := take(&m, source{federate: cmp.Or(m.Federate, "?")})
	if err == nil && count != &b.receiver.counts.Used {
		b.receiver.unused.Add(m.Class)
		return ErrUnused
	}
	return err
}

func (b *Bridge) takeOrder(m *Message, from source) (*int64, error) {
	o, err := orderOf(m.Class, m.Values)
	if err != nil {
		return nil, err
	}
	answer := acknowledgeClass
	if m.Class == reliableStartClass || m.Class == reliableStopClass {
		answer = reliableAcknowledgeClass
	}
	now := time.Now()
	return b.receiver.keepOrder(o, from, now, func() {
		b.federation.Interact(answer, b.acknowledgementOf(o), tag(now))
	}), nil
}

func (b *Bridge) takeShot(m *Message, from source) (*int64, error) {
	s, err := shotOf(m.Class, m.Values)
	if err != nil || !b.receiver.takesShots(from) {
		return nil, err
	}
	s.by = b.partyOf(m.Values.objectName("FiringObjectIdentifier"))
	s.target = b.partyOf(m.Values.objectName("TargetObjectIdentifier"))
	heard := heardShot{s, m.Class, m.Time, m.identity(s.event)}
	return b.receiver.keepShot(heard, from, b.wallTimeOf(m)), nil
}

// wallTimeOf returns when a message holds, by the clock by which federates reckon.
func (b *Bridge) wallTimeOf(m *Message) time.Time {
	if b.RealTime && !m.Arrived.IsZero() {
		return m.Arrived
	}
	return b.now.notBefore(m.Time).wall
}

func (b *Bridge) takeUpdate(m *Message, from source) (*int64, error) {
	r := b.receiver
	o := b.objects[m.Object]
	if o == nil {
		o = &object{name: m.Object, party: party{key: b.federation.NewKey()}}
		b.objects[o.name], b.theirs[o.key] = o, o
	}
	state, err := o.state.withAttributes(m.Values)
	if err != nil {
		return nil, err
	}
	o.state = state
	if state.Type.Kind == 0 || state.Type.Kind > lastKind {
		state.Type = cmp.Or(typeOfClass(m.Class), state.Type)
	}
	switch isPlaced := len(m.Values["Spatial"]) > 0; {
	case m.Deletes:
		state.Appearance |= deactivated
		delete(b.objects, o.name)
		delete(b.theirs, o.key)
	case isPlaced:
		o.placed = b.wallTimeOf(m)
	case o.placed.IsZero():
		return &r.counts.Used, nil
	}
	count := r.screen(r.exercise, state.ID, from)
	if count == nil {
		count = r.keep(o.key, &state, from, o.placed)
	}
	if t := r.tracks[o.key]; t != nil {
		t.from = m.Time
		if count != &r.counts.Used { // no timeout would remove it
			t.last.Appearance |= deactivated
		}
	}
	return count, nil
}

// Inputs returns those of the next step. missed counts the shots that Take has accepted, but that
// concern no entity.
func (b *Bridge) Inputs() (inputs []participant.Input, missed int64) {
	b.receiver.compare(b.now)
	inputs = b.receiver.step(b.now.moment)
	shots, missed := b.receiver.deliverShots(b.now)
	return append(inputs, shots...), missed
}

// NoteRefused takes those of the Inputs that the run has refused.
func (b *Bridge) NoteRefused(list []participant.Refused) { b.receiver.noteRefused(list) }

// Unused returns the counts of the messages that had no effect, by class.
func (b *Bridge) Unused() exchange.ByType { return b.receiver.unused }
