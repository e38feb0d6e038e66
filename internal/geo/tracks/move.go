// Package tracks turns the publications of a run into GeoJSON, CZML and KML.
//
// The engine observes each Move. At the end of the run a sorter groups the moves by entity, a
// tracer samples and thins each entity's motions, and a writer for each format prints the parts.
// docs/running/tracks.md states what the files guarantee.
package tracks

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Action is what an entity did. The values are stored in recordings.
type Action uint8

const (
	// Add gives the place of an entity of the scenario. It counts only for a kind that never
	// publishes.
	Add Action = iota
	// Publish starts a motion.
	Publish
	// Leave is a hiding or, in the recordings of earlier releases, a removal.
	Leave
	Remove
)

// withPublic is added to the action in a row that has Public.
const withPublic = 0x80

// Move is one change of an entity's track.
type Move struct {
	Kind   uint16
	Action Action
	Entity sim.EntityID
	Time   sim.Time
	// Seq orders the moves of one entity. The order of observations does not: an event without
	// delay may come before the one that caused it.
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

// PublicFields shows Public. A text that names a category, as a side does, gets its number too.
func (m *Move) PublicFields(p *sim.Program) (fields []sim.Field) {
	r := wire.NewReader(m.Public)
	publicType, body := r.Uvarint(), sim.Body{A: r.Uvarint(), B: r.Uvarint(), C: r.Uvarint(), D: r.Uvarint()}
	if r.Err() == nil && publicType <= uint64(p.PublicTypes()) {
		fields = p.PublicFieldsOf(uint16(publicType), &body)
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

// Number returns that of a field, whose name may be in any case, or NaN.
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

// AppendRow appends the Row of the move's observation, which has its kind, entity and time.
func (m *Move) AppendRow(b []byte) []byte {
	b = binary.AppendUvarint(append(b, byte(m.Action)+withPublic), m.Seq)
	if m.Action >= Leave {
		return b
	}
	// Differences are shorter than times. One that overflows is undone by the same overflow.
	b = binary.AppendVarint(b, int64(m.Motion.Start-m.Time))
	b = binary.AppendVarint(b, int64(m.Motion.Stop-m.Time))
	for _, x := range m.numbers() {
		b = binary.AppendUvarint(b, wire.PackFloat(*x))
	}
	b = append(binary.AppendUvarint(b, uint64(len(m.Public))), m.Public...)
	return append(b, m.Label...)
}

var errInvalid = errors.New("a recorded move is invalid")

// Decode returns the move in an observation with sim.OpMove. Its Public is a part of the row.
func Decode(o *sim.Observation) (Move, error) {
	r := wire.NewReader(o.Row)
	action := Action(r.Uint8())
	m := Move{Kind: o.Kind, Entity: o.Entity, Time: o.Time, Action: action &^ withPublic, Seq: r.Uvarint()}
	if m.Action < Leave {
		m.Motion.Start = m.Time + sim.Time(r.Varint())
		m.Motion.Stop = m.Time + sim.Time(r.Varint())
		for _, x := range m.numbers() {
			if *x = wire.UnpackFloat(r.Uvarint()); math.IsNaN(*x) || math.IsInf(*x, 0) {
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

// OpKept marks the observation of a move that only a Memory takes.
const OpKept sim.Op = 0x7f

// Memory is a sink that keeps the moves of a run for its view, and passes the rest on to Next.
type Memory struct {
	Next sim.Sink
	// Until is the time before which no move is missing.
	Until atomic.Int64
	count atomic.Int64
	// moves holds a []Move by entity, ordered by time.
	moves sync.Map
}

// Wants reports whether there is a memory, and it has room: for about 100 MB of moves.
func (m *Memory) Wants() bool { return m != nil && m.count.Load() < 500_000 }

// Observe implements sim.Sink. It overwrites obs.
func (m *Memory) Observe(obs []sim.Observation) error {
	return m.Next.Observe(slices.DeleteFunc(obs, func(o sim.Observation) bool {
		if o.Op == OpKept {
			move, _ := Decode(&o) // the row has never left the process
			move.Public = nil     // even an empty one would keep the row's buffer
			m.moves.Store(o.Entity, append(m.Of(o.Entity), move))
			m.count.Add(1)
		}
		return o.Op == OpKept
	}))
}

// Of returns the moves of an entity so far, which must not be changed.
func (m *Memory) Of(id sim.EntityID) []Move {
	found, _ := m.moves.Load(id)
	moves, _ := found.([]Move)
	return moves
}

// Drift returns the velocity on the map of an entity that is at a position at time t, and for how
// many seconds it lasts. The frames of a run and of its recording share it, as they do Meets.
func Drift(space *spatial.Space, m sim.Motion, at sim.Vec, t sim.Time) (dx, dy, lasts float32) {
	// A motion that stops exactly at t still gives a heading, since a time-stepped model is about
	// to publish the next one.
	earth, left := space.Spec().Kind == sim.Earth, m.Stop.Sub(t)
	if !m.Moving() || m.Stop < t || m.Stop == t && earth {
		return 0, 0, 0
	}
	if dx, dy = float32(m.Vel.X), float32(m.Vel.Y); earth {
		step := min(sim.Second, left)
		next := space.Position(m, t.Add(step))
		dx, dy = float32(math.Remainder(next.X-at.X, 360)/step.Seconds()), float32((next.Y-at.Y)/step.Seconds())
	}
	return dx, dy, float32(left.Seconds())
}

// Meets reports whether x compares with the number of a filter in one of the allowed ways.
func Meets(x, number float64, less, equal, greater bool) bool {
	if x == number || isShownAs(x, number) {
		return equal
	}
	return less && x < number || greater && x > number
}

// isShownAs reports whether the fraction x reads as the number: as a float32, or to six digits.
func isShownAs(x, number float64) bool {
	if x == math.Trunc(x) || !(math.Abs(x-number) < math.Abs(x)/1e5) {
		return false
	}
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 6, 64), 64)
	return x == float64(float32(number)) || rounded == number && math.Abs(x) < 1e6
}
