package platform

import (
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// messageWords is the room for the fields of a message. A position takes three, all else one.
const messageWords = 13

// Message is a message of a type that the scenario or a part declares. It is plain data.
type Message struct {
	// Type is the index of its type in World.Messages.
	Type uint64
	// Sender is the platform that has made it, and Sent the time.
	Sender sim.EntityID
	Sent   sim.Time
	Words  [messageWords]uint64
}

// MessageType is a type of message.
type MessageType struct {
	Name   string
	index  int
	layout *script.Layout
	// bounded holds copies of the layout, with the bounds within which templates accept it.
	bounded []*script.Layout
	at      scenario.Node
	// made holds the calls that make one, and heard is set if a rule or part listens to it.
	made  []script.Place
	heard bool
	// ofParts is set if DefineMessage has declared it.
	ofParts bool
}

// standardFields is the number of fields that every message has: sender and sent.
const standardFields = 2

// Messages lists the types of messages. Those of parts come last, and are all known in Slot.Later.
func (w *World) Messages() []*MessageType { return w.messages }

// DefineMessage declares a type of message that parts exchange through any Radio, and that scripts
// do not know. Its Words are theirs to fill. Parts that declare the same name get the same type.
func DefineMessage(s *Slot, name string) *MessageType {
	w := s.world
	if i := slices.IndexFunc(w.messages, func(t *MessageType) bool { return t.ofParts && t.Name == name }); i >= 0 {
		return w.messages[i]
	}
	t := &MessageType{Name: name, index: len(w.messages), layout: &script.Layout{Name: name}, at: s.at.Key(), ofParts: true}
	w.messages = append(w.messages, t)
	for _, in := range w.inboxes {
		in.add(t)
	}
	return t
}

// Heard reports whether any part or rule listens to a type of message. It is for Slot.Later.
func (w *World) Heard(t *MessageType) bool {
	return slices.ContainsFunc(w.inboxes, func(in *Inbox) bool { return in.Heard(t) })
}

// New returns a message of the type whose fields are zero. A part that sends any calls Sends.
func (t *MessageType) New(p *Platform) Message {
	return Message{Type: uint64(t.index), Sender: p.ID(), Sent: p.Now()}
}

// Fields returns the names of the fields that the scenario has declared.
func (t *MessageType) Fields() (names []string) {
	return namesOf(t.layout.Fields[standardFields:], func(f script.Field) string { return f.Name })
}

// Sends declares that the part makes messages of a type.
func (s *Slot) Sends(t *MessageType) { s.world.sentByParts[t] = true }

// MessageField returns the place of a field in the messages of a type, if they have one of that
// name that holds a T. T is bool, float64 in a base unit, sim.Vec or a handle.
func MessageField[T any](s *Slot, t *MessageType, name, unit string) (func(m *Message) *T, bool) {
	want := s.fieldOf(reflect.TypeFor[T](), unit)
	f, ok := t.layout.Field(name)
	if !ok || f.Type != want.Type || f.Held != want.Held {
		return nil, false
	}
	return func(m *Message) *T { return (*T)(unsafe.Add(unsafe.Pointer(m), f.Offset)) }, true
}

// chooseMessage reads a setting that names a type of message, which counts as received. It returns
// nil after a problem.
func (s *Slot) chooseMessage(node scenario.Node) *MessageType {
	name := s.world.resolved(node).Text()
	declared := slices.DeleteFunc(slices.Clone(s.world.messages), func(t *MessageType) bool { return t.ofParts })
	if s.message = firstWith(declared, func(t *MessageType) bool { return t.Name == name }); s.message == nil {
		names := namesOf(declared, func(t *MessageType) string { return t.Name })
		node.Errorf("declare it, as in \"messages: {call: {at: position}}\"; "+spelling.Help(name, "messages", names), "%q is no type of message", name)
		return nil
	}
	s.message.heard = true
	return s.message
}

func (w *World) readMessages() {
	for _, e := range w.entries("messages") {
		ValidName(e.Key, e.Value.Key())
		l := &script.Layout{Name: e.Key, Size: unsafe.Offsetof(Message{}.Words), Fields: []script.Field{
			{Name: "sender", Doc: "the platform that has made it", Type: platformType(), Offset: unsafe.Offsetof(Message{}.Sender)},
			{Name: "sent", Doc: "when it was made", Type: secondsType(), Offset: unsafe.Offsetof(Message{}.Sent), Held: script.AsTicks},
		}}
		for _, f := range e.Value.Entries() {
			t := fieldType(f.Value)
			if _, taken := l.Field(f.Key); taken {
				f.Value.Key().Errorf("remove it", "every message has the field %s", f.Key)
			} else if l.Size+8*uintptr(t.Words()) > unsafe.Sizeof(Message{}) {
				f.Value.Key().Errorf("split it", "a message holds at most %d values, of which a position takes 3", messageWords)
			} else if ValidName(f.Key, f.Value.Key()) {
				l.Add(f.Key, t)
			}
		}
		l.Size = unsafe.Sizeof(Message{})
		t := &MessageType{Name: e.Key, index: len(w.messages), layout: l, at: e.Value.Key()}
		w.messages = append(w.messages, t)
		w.declare(e.Key, t.at, script.NewFunction(t.compile))
	}
}

// fieldType reads the type of a field of a message. Further names are only for suggestions.
func fieldType(node scenario.Node, further ...string) script.Type {
	handles := []string{platformName, script.Text, sideName, relationName, groupName, templateName, areaName, routeName}
	names, word := append([]string{"number", "bool", "position", "time"}, handles...), node.Text()
	for _, q := range units.Quantities() {
		if names = append(names, q.Name); word == q.Name {
			return script.Type{Kind: script.Number, Dim: q.Dim}
		}
	}
	_, dim, isUnit := units.Parse(word)
	switch {
	case word == "id":
		return platformType()
	case word == "bool":
		return boolType()
	case word == "position":
		return positionType()
	case word == "time":
		return secondsType()
	case slices.Contains(handles, word):
		return script.HandleOf(word)
	case word != "number" && (!isUnit || word == ""):
		node.Errorf(spelling.Help(word, "", append(further, names...))+", or a unit", "unknown type %q", word)
		return script.Type{}
	}
	return script.Type{Kind: script.Number, Dim: dim}
}

// compile compiles the call that makes a message.
func (t *MessageType) compile(c *script.Call) *script.Expr {
	fields := t.layout.Fields[standardFields:]
	c.Takes(t.Fields()...)
	t.made = append(t.made, c.Place)
	memory := c.Reserve(int(t.layout.Size / 8))
	var stores []func(*script.Frame)
	for _, f := range fields {
		if value := c.Arg(f.Name, f.Type); value.OK() && value.Type == f.Type {
			stores = append(stores, f.Store(memory, value))
		}
	}
	return &script.Expr{Type: script.Type{Kind: script.Record, Layout: t.layout}, Record: func(f *script.Frame) unsafe.Pointer {
		m := (*Message)(memory(f))
		m.Type, m.Sender, m.Sent = uint64(t.index), platformOf(f).ID(), f.Now
		for _, store := range stores {
			store(f)
		}
		return unsafe.Pointer(m)
	}}
}

func (w *World) messageOf(t script.Type) *MessageType {
	return firstWith(w.messages, func(m *MessageType) bool {
		return t.Kind == script.Record && (t.Layout == m.layout || slices.Contains(m.bounded, t.Layout))
	})
}

// checkMessages reports the messages that nobody receives, and warns of those that nobody sends.
func (w *World) checkMessages() {
	for _, t := range w.messages {
		switch t.heard = t.heard || w.Heard(t); {
		case t.ofParts:
		case t.made != nil && !t.heard:
			t.made[0].Report("give the receiver a radio and a rule such as \"on: radio."+t.Name+"\"", "nobody receives the message %s", t.Name)
		case t.made == nil && !w.sentByParts[t] && (t.heard || !t.at.Included()):
			t.at.Warnf("send it in a rule, or remove it", "nobody sends this message")
		}
	}
}

// Inbox gives a part a signal for each type of message, for rules such as "on: vhf.sighting".
type Inbox struct {
	slot    *Slot
	signals []Signal[Message]
}

// Inbox declares those signals.
func (s *Slot) Inbox() *Inbox {
	in := &Inbox{slot: s}
	for _, t := range s.world.messages {
		in.add(t)
	}
	s.world.inboxes = append(s.world.inboxes, in)
	return in
}

func (in *Inbox) add(t *MessageType) {
	arrived := &signal{}
	if !t.ofParts {
		arrived = in.slot.addSignal(t.Name, "this message has arrived", t.layout)
	}
	in.signals = append(in.signals, Signal[Message]{arrived})
}

// Deliver raises the signal of a message.
func (in *Inbox) Deliver(p *Platform, m Message) { in.signals[m.Type].Raise(p, m) }

// Signal returns the signal of a type of message.
func (in *Inbox) Signal(t *MessageType) Signal[Message] { return in.signals[t.index] }

// Heard reports whether a part or rule listens to a type. It is for handlers and Slot.Later.
func (in *Inbox) Heard(t *MessageType) bool { return in.Signal(t).Heard(in.slot.Template()) }
