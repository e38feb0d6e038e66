package platform

import (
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
	made []script.Place
	// makers holds the rules and processes that make it.
	makers []*rule
	heard  bool
	// ofParts is set if DefineMessage has declared it.
	ofParts bool
}

// standardFields is the number of fields that every message has: sender and sent.
const standardFields = 2

// Messages lists the types of messages. Those of parts come last, and are all known in Slot.Later.
func (w *World) Messages() []*MessageType { return w.messages }

// New returns a message of the type whose fields are zero. A part that sends any calls Sends.
func (t *MessageType) New(p *Platform) Message {
	return Message{Type: uint64(t.index), Sender: p.ID(), Sent: p.Now()}
}

// Fields returns the names of the fields that the scenario has declared.
func (t *MessageType) Fields() (names []string) {
	return namesOf(t.layout.Fields[standardFields:], func(f script.Field) string { return f.Name })
}

// Inbox gives a part a signal for each type of message, for rules such as "on: vhf.sighting".
type Inbox struct {
	slot    *Slot
	signals []Signal[Message]
}

// Deliver raises the signal of a message.
func (in *Inbox) Deliver(p *Platform, m Message) { in.signals[m.Type].Raise(p, m) }

// Signal returns the signal of a type of message.
func (in *Inbox) Signal(t *MessageType) Signal[Message] { return in.signals[t.index] }

// Heard reports whether a part or rule listens to a type. It is for handlers and Slot.Later.
func (in *Inbox) Heard(t *MessageType) bool { return in.Signal(t).Heard(in.slot.Template()) }
