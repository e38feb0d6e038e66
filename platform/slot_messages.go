package platform

import (
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// DefineMessage declares a type of message that parts exchange through any Radio, and that scripts
// do not know. The parts may fill a message's Words as they like. Parts that declare the same name
// get the same type.
func DefineMessage(s *Slot, name string) *MessageType {
	w := s.compiler.world
	i := slices.IndexFunc(w.messages, func(t *MessageType) bool { return t.ofParts && t.Name == name })
	if i >= 0 {
		return w.messages[i]
	}
	t := &MessageType{
		Name:    name,
		index:   len(w.messages),
		layout:  &script.Layout{Name: name},
		at:      s.at.Key(),
		ofParts: true,
	}
	w.messages = append(w.messages, t)
	for _, in := range s.compiler.messages.inboxes {
		in.add(t)
	}
	return t
}

// Sends declares that the part makes messages of a type.
func (s *Slot) Sends(t *MessageType) { s.compiler.messages.noteSentByPart(t) }

// MessageField returns an accessor for the named field in messages of type t, if the field exists
// and holds a T. T is bool, float64 in a base unit, sim.Vec or a handle.
func MessageField[T any](s *Slot, t *MessageType, name, unit string) (func(m *Message) *T, bool) {
	place, ok := messageField[T](s, t, name, unit)
	if ok {
		s.compiler.refs.fieldOfPart(s, t, name)
	}
	return place, ok
}

// MessageFields is MessageField for all declared fields that hold a T, whatever their names.
func MessageFields[T any](s *Slot, t *MessageType, unit string) (places []func(m *Message) *T) {
	for _, name := range t.Fields() {
		if place, ok := messageField[T](s, t, name, unit); ok {
			places = append(places, place)
		}
	}
	return places
}

func messageField[T any](s *Slot, t *MessageType, name, unit string) (func(m *Message) *T, bool) {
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
	name := s.compiler.source.resolved(node).Text()
	declared := slices.DeleteFunc(slices.Clone(s.compiler.world.messages), func(t *MessageType) bool {
		return t.ofParts
	})
	s.message = firstWith(declared, func(t *MessageType) bool { return t.Name == name })
	if s.message == nil {
		names := namesOf(declared, func(t *MessageType) string { return t.Name })
		node.Errorf("declare it, as in \"messages: {call: {at: position}}\"; "+spelling.Help(name,
			"messages", names), "%q is not a message type", name)
		return nil
	}
	s.message.heard = true
	s.compiler.refs.value(node, analysis.MessageKind.Named(name))
	return s.message
}

// ShareMessage gives the part the type of message that a setting of another part has chosen: the
// first of a kind and a name in any template. It returns nil if there is no such type. Call it before
// declaring anything that has a Message.
func (s *Slot) ShareMessage(kind, name string) *MessageType {
	for _, t := range s.compiler.world.templates {
		if o := t.slot(name); o != nil && o.part.Name == kind && o.install(s.at) {
			s.message = o.message
			break
		}
	}
	return s.message
}

// Inbox declares the part's signals for arriving messages, one for each type of message.
func (s *Slot) Inbox() *Inbox {
	in := &Inbox{slot: s}
	for _, t := range s.compiler.world.messages {
		in.add(t)
	}
	s.compiler.messages.inboxes = append(s.compiler.messages.inboxes, in)
	return in
}

func (in *Inbox) add(t *MessageType) {
	arrived := &signal{}
	if !t.ofParts {
		arrived = in.slot.addSignal(t.Name, "this message has arrived", t.layout)
		arrived.keeping = keepsAll
	}
	in.signals = append(in.signals, Signal[Message]{arrived})
}
