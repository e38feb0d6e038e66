package sim

// Body is the payload of an event, in place.
type Body struct{ A, B, C, D uint64 }

// InlinePayload is the size of a Body: larger payloads are kept elsewhere.
const InlinePayload = 32

// StartEvent is the event type of OnStart.
const StartEvent = 1<<16 - 1

// TraceSeries is the series of the raw record of events.
const TraceSeries = 1<<16 - 1

// Message is a pending event: 64 bytes without a pointer. Events are ordered by (Time, Key, Seq),
// compared as integers: time, priority, source entity, source sequence.
type Message struct {
	Time Time
	// Key is the priority in the top three bits and the source entity below.
	Key uint64
	// Seq is the source's sequence in the upper 48 bits and the type of event below.
	Seq uint64
	// Dst is the receiving entity, in a form that the engine chooses.
	Dst  uint64
	Body Body
}

// keyBits is how many bits of Message.Key hold the source.
const keyBits = 61

// MakeKey packs priority and source.
func MakeKey(p Priority, source EntityID) uint64 { return uint64(p)<<keyBits | uint64(source) }

// Source returns the entity that sent m. It is 0 for an input, and for a phase and a claim, whose
// keys hold a lot instead.
func (m *Message) Source() EntityID {
	if p := m.Priority(); p == claimClass || p == phaseClass {
		return 0
	}
	return EntityID(m.Key & (1<<keyBits - 1))
}

// Priority returns the class of m.
func (m *Message) Priority() Priority { return Priority(m.Key >> keyBits) }

// Class returns the name of the priority of m, which may be one that package sim reserves.
func (m *Message) Class() string {
	if p := m.Priority(); p > Statistics {
		return [...]string{"claim", "answer", "phase"}[p-claimClass]
	}
	return m.Priority().String()
}

// Event returns the type of m.
func (m *Message) Event() uint16 { return uint16(m.Seq) }

// Before reports whether m precedes o in the order of events.
func (m *Message) Before(o *Message) bool {
	if m.Time != o.Time {
		return m.Time < o.Time
	}
	if m.Key != o.Key {
		return m.Key < o.Key
	}
	return m.Seq < o.Seq
}

// ChildID returns the id of the entity that parent spawns with its sequence seq: 60 hashed bits,
// with the top bit of an id set, which no entity of the scenario has.
func ChildID(parent EntityID, seq uint64) EntityID {
	return EntityID(mix64(uint64(parent)*0x9e3779b97f4a7c15^mix64(seq))>>4 | 1<<(keyBits-1))
}
