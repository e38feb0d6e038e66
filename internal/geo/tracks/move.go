// Package tracks turns the publications of a run into GeoJSON, CZML and KML.
//
// The engine observes each Move. At the end of the run a sorter groups the moves by entity, a
// tracer samples and thins each entity's motions, and a writer for each format prints the parts.
// docs/reference/tracks.md states what the files guarantee.
package tracks

import (
	"encoding/binary"
	"errors"
	"math"
	"strings"

	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/sim"
)

// Action is what an entity did. The values are stored in recordings.
type Action uint8

const (
	// Add gives the place of an entity of the scenario. It counts only for a kind that never
	// publishes.
	Add Action = iota
	// Publish starts a motion.
	Publish
	// Leave means that the entity was hidden. In recordings from earlier releases, it can also mean
	// that the entity was removed.
	Leave
	Remove
	// Agents is no move of one entity: Move.Public holds a crowd.Snapshot of the agents that the
	// entities of the kind hold. The engine observes parts of it, which the recorder merges.
	Agents
)

// withPublic is added to the action in a row that has Public.
const withPublic = 0x80

// Move is one change of an entity's track.
type Move struct {
	Kind   uint16
	Action Action
	Entity sim.EntityID
	Time   sim.Time
	// Seq orders the moves of one entity. The order of observations cannot be used instead, because
	// an event without delay may come before the event that caused it.
	Seq    uint64
	Motion sim.Motion
	// Label is set for Add, and for an entity's first Publish.
	Label string
	// Public holds the published attributes, from AppendPublic. Earlier releases recorded none.
	Public []byte
}

// AppendPublic appends published attributes and their type.
func AppendPublic(b []byte, publicType uint16, public sim.Body) []byte {
	for _, word := range [...]uint64{uint64(publicType), public.A, public.B, public.C, public.D} {
		b = binary.AppendUvarint(b, word)
	}
	return b
}

// Published decodes Public. ok is false if the move has no valid attributes.
func (m *Move) Published() (publicType uint16, public sim.Body, ok bool) {
	if m.Action == Agents {
		return 0, public, false
	}
	r := wire.NewReader(m.Public)
	number := r.Uvarint()
	public = sim.Body{A: r.Uvarint(), B: r.Uvarint(), C: r.Uvarint(), D: r.Uvarint()}
	return uint16(number), public, r.Err() == nil && number <= math.MaxUint16
}

// PublicFields decodes Public into fields. If a field's text names a category, such as a side, the
// field also gets the category's number.
func (m *Move) PublicFields(p *sim.Program) (fields []sim.Field) {
	if publicType, body, ok := m.Published(); ok && int(publicType) <= p.PublicTypes() {
		fields = p.PublicFieldsOf(publicType, &body)
	}
	for i, f := range fields {
		for _, c := range categories(p, f.Name) {
			if f.Number == nil && c.Name == f.Value {
				fields[i].Number = &c.Value
			}
		}
	}
	return fields
}

// categories returns the named values of a published field.
func categories(p *sim.Program, field string) []sim.Category {
	for _, a := range p.NamedAttributes() {
		if strings.EqualFold(strings.TrimPrefix(a.Attribute, "public."), field) {
			return a.Categories
		}
	}
	return nil
}

// Number returns the number in the field with a name, ignoring case, or NaN.
func Number(fields []sim.Field, name string) float64 {
	for _, f := range fields {
		if f.Number != nil && strings.EqualFold(f.Name, name) {
			return *f.Number
		}
	}
	return math.NaN()
}

func (m *Move) numbers() [6]*float64 {
	from, vel := &m.Motion.From, &m.Motion.Vel
	return [...]*float64{&from.X, &from.Y, &from.Z, &vel.X, &vel.Y, &vel.Z}
}

// AppendRow appends the Row of the move's observation. The row omits the kind, entity and time,
// which the observation itself holds.
func (m *Move) AppendRow(b []byte) []byte {
	if m.Action == Agents {
		return AppendAgents(b, m.Public)
	}
	b = append(b, byte(m.Action)+withPublic)
	b = binary.AppendUvarint(b, m.Seq)
	if m.Action >= Leave {
		return b
	}
	// Differences take fewer bytes than times. If a difference overflows, Decode's sum wraps back.
	b = binary.AppendVarint(b, int64(m.Motion.Start-m.Time))
	b = binary.AppendVarint(b, int64(m.Motion.Stop-m.Time))
	for _, x := range m.numbers() {
		b = binary.AppendUvarint(b, wire.PackFloat(*x))
	}
	b = binary.AppendUvarint(b, uint64(len(m.Public)))
	b = append(b, m.Public...)
	return append(b, m.Label...)
}

var errInvalid = errors.New("a recorded move is invalid")

// Decode returns the move in an observation with sim.OpMove. Its Public is a part of the row.
func Decode(o *sim.Observation) (Move, error) {
	if data, ok := AgentsOf(o); ok {
		return Move{Kind: o.Kind, Entity: o.Entity, Time: o.Time, Action: Agents, Public: data}, nil
	}
	r := wire.NewReader(o.Row)
	action := Action(r.Uint8())
	m := Move{Kind: o.Kind, Entity: o.Entity, Time: o.Time, Action: action &^ withPublic, Seq: r.Uvarint()}
	if m.Action < Leave {
		m.Motion.Start = m.Time + sim.Time(r.Varint())
		m.Motion.Stop = m.Time + sim.Time(r.Varint())
		for _, x := range m.numbers() {
			*x = wire.UnpackFloat(r.Uvarint())
			if math.IsNaN(*x) || math.IsInf(*x, 0) {
				return m, errInvalid
			}
		}
		if action&withPublic != 0 {
			m.Public = r.Bytes(int(r.Uvarint()))
		}
		m.Label = string(r.Rest())
	}
	if r.Err() != nil || m.Action > Remove {
		return m, errInvalid
	}
	return m, nil
}
