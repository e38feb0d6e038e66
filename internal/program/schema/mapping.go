package schema

import (
	"encoding/binary"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// Mapping converts the contents of a checkpoint for the running program. It is not safe for
// concurrent use.
type Mapping struct {
	stored, now *Description
	// changes names the edits that Match has accepted, and reasons those that it has refused.
	changes, reasons []string
	// reordered names the lists of declarations that have another order.
	reordered []string
	// edits is what the author has said about the edits that the stored run has yet to follow.
	edits declared.Edits
	// setup is the argument of UseSetup, or nil.
	setup *sim.Program
	// inPlace holds those of all conversions.
	inPlace []*inPlace

	// open and sources collect those of a conversion.
	open    []openPart
	sources map[string]string
	// function names the conversion that gets the converted values, if there is one.
	function string
	// isReading is set if those are its old values.
	isReading bool
	// unread holds the stored paths that the old type of the function lacks.
	unread []string

	// These lists are indexed by stored numbers.
	kinds, events, publics, series numbering
	states, payloads, attributes   []conversion
	tiles                          []tileMapping

	// lastKept is the last of the entities that both setups add.
	lastKept                   sim.EntityID
	storedFirstTile, firstTile sim.EntityID
	// isNewTile is indexed by the program's numbers of tiles.
	isNewTile []bool
	// newInitial holds the new types of event that setup schedules.
	newInitial map[uint16]bool
	// differsUndigested is set if a field that digests leave out is missing or new.
	differsUndigested bool
}

// Kind converts the number of a kind.
func (m *Mapping) Kind(stored uint16) uint16 { return uint16(m.kinds.of(uint64(stored))) }

// Entity converts an ID. Only those of tiles can change, and those that setup gave to a dropped kind.
// Since others may take these, they become IDs that no entity has.
func (m *Mapping) Entity(stored sim.EntityID) sim.EntityID {
	if m.isGone(stored) {
		return sim.ChildID(stored, 0)
	}
	if tile := m.tileOf(stored); tile != nil {
		return m.firstTile + sim.EntityID(tile.number)
	}
	return stored
}

func (m *Mapping) tileOf(stored sim.EntityID) *tileMapping {
	if i := uint64(stored - m.storedFirstTile); i < uint64(len(m.tiles)) {
		return &m.tiles[i]
	}
	return nil
}

// IsNewEntity reports whether an entity of the program's setup was absent from the stored setup.
func (m *Mapping) IsNewEntity(id sim.EntityID) bool {
	if i := uint64(id - m.firstTile); i < uint64(len(m.isNewTile)) {
		return m.isNewTile[i]
	}
	return id > m.lastKept
}

// HasNewEntities reports whether IsNewEntity holds for any entity.
func (m *Mapping) HasNewEntities() bool {
	return m.firstTile > m.lastKept+1 || slices.Contains(m.isNewTile, true)
}

// IsNewInitial reports whether an event of the program's setup was absent from the stored setup.
func (m *Mapping) IsNewInitial(e sim.InitialEvent) bool {
	return m.newInitial[e.Event] || m.IsNewEntity(e.Entity)
}

// State converts the encoded state of an entity, given its stored ID and kind; see DroppedKind.
func (m *Mapping) State(id sim.EntityID, kind uint16, state []byte) ([]byte, error) {
	if tile := m.tileOf(id); tile != nil {
		return m.tileState(tile, state)
	}
	converted, err := m.convertEncoded(m.states[kind], state)
	if err != nil {
		return nil, err
	}
	return m.fill(m.states[kind], id, converted)
}

// Event converts a pending event, whose Dst is the ID of its receiver. large is the payload if that
// is not in the Body, and the result is the same for the converted event; see DroppedEvent.
func (m *Mapping) Event(e *sim.Message, large []byte) ([]byte, error) {
	stored := e.Event()
	e.Seq = m.sequence(e.Seq)
	e.Dst = uint64(m.Entity(sim.EntityID(e.Dst)))
	if source := e.Source(); source != 0 {
		e.Key = sim.MakeKey(e.Priority(), m.Entity(source))
	}
	switch {
	case stored == sim.StartEvent:
		return large, nil
	case int(stored) >= len(m.payloads):
		return nil, errMisfit
	case e.Class() == "answer":
		e.Body.D ^= uint64(stored^e.Event()) << declared.RenumberedShift
		return large, nil
	}
	c := m.payloads[stored]
	payload := large
	if payload == nil {
		payload = bodyBytes(e.Body)
	}
	payload, err := m.convertMemory(c, payload)
	if m.now.Types.isPlain(c.to, sim.InlinePayload) {
		e.Body = bodyOf(payload)
		return nil, err
	}
	e.Body = sim.Body{}
	return payload, err
}

// Publication converts published attributes and their sim.Seen.PublicType.
func (m *Mapping) Publication(publicType uint16, attributes sim.Body) (uint16, sim.Body, error) {
	// A program with one type does not mark its publications.
	isUnmarked := len(m.publics) == 1
	if isUnmarked {
		publicType = 1
	}
	if publicType == 0 {
		return 0, attributes, nil
	}
	if m.publics[publicType-1] == missing {
		return 0, sim.Body{}, nil
	}
	converted, err := m.convertBody(m.attributes[publicType-1], attributes)
	// Zero attributes need no mark, since they read as zero in every type.
	if len(m.now.Publics) == 1 || (isUnmarked && converted == sim.Body{}) {
		return 0, converted, err
	}
	return uint16(m.publics[publicType-1] + 1), converted, err
}

func (m *Mapping) convertEncoded(c conversion, encoded []byte) ([]byte, error) {
	if c.convert == nil {
		return encoded, nil
	}
	value, rest, err := m.stored.Types.cut(c.from, encoded)
	if err != nil || len(rest) > 0 {
		return nil, errMisfit
	}
	return c.convert(make([]byte, 0, max(len(value), m.now.Types[c.to].encoded)), value)
}

// convertMemory converts a value in the form that payloads have: its memory with zeroed padding
// or, if it has strings or slices, its encoding.
func (m *Mapping) convertMemory(c conversion, stored []byte) ([]byte, error) {
	was, now := &m.stored.Types[c.from], &m.now.Types[c.to]
	encoded := stored
	if was.encoded != variable {
		if len(stored) < was.Size {
			return nil, errMisfit
		}
		encoded = make([]byte, 0, was.encoded)
		m.stored.Types.eachRange(c.from, stored, func(part []byte) { encoded = append(encoded, part...) })
	}
	encoded, err := m.convertEncoded(c, encoded)
	if err != nil || now.encoded == variable {
		return encoded, err
	}
	memory := make([]byte, now.Size)
	m.now.Types.eachRange(c.to, memory, func(part []byte) { encoded = encoded[copy(part, encoded):] })
	return memory, nil
}

func (m *Mapping) convertBody(c conversion, b sim.Body) (sim.Body, error) {
	memory, err := m.convertMemory(c, bodyBytes(b))
	return bodyOf(memory), err
}

func bodyBytes(b sim.Body) []byte {
	memory := make([]byte, 0, sim.InlinePayload)
	for _, word := range [...]uint64{b.A, b.B, b.C, b.D} {
		memory = binary.LittleEndian.AppendUint64(memory, word)
	}
	return memory
}

func bodyOf(memory []byte) sim.Body {
	var b [sim.InlinePayload]byte
	copy(b[:], memory)
	return sim.Body{A: readUint(b[0:]), B: readUint(b[8:]), C: readUint(b[16:]), D: readUint(b[24:])}
}
