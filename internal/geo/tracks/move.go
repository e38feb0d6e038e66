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
	"sync"
	"sync/atomic"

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
	// Leave is a hiding or a removal.
	Leave
)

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
}

func (m *Move) numbers() [6]*float64 {
	from, vel := &m.Motion.From, &m.Motion.Vel
	return [...]*float64{&from.X, &from.Y, &from.Z, &vel.X, &vel.Y, &vel.Z}
}

// AppendRow appends the Row of the move's observation, which has its kind, entity and time.
func (m *Move) AppendRow(b []byte) []byte {
	b = binary.AppendUvarint(append(b, byte(m.Action)), m.Seq)
	if m.Action == Leave {
		return b
	}
	// Differences are shorter than times. One that overflows is undone by the same overflow.
	b = binary.AppendVarint(b, int64(m.Motion.Start-m.Time))
	b = binary.AppendVarint(b, int64(m.Motion.Stop-m.Time))
	for _, x := range m.numbers() {
		b = binary.AppendUvarint(b, wire.PackFloat(*x))
	}
	return append(b, m.Label...)
}

var errInvalid = errors.New("a recorded move is invalid")

// Decode returns the move in an observation with sim.OpMove.
func Decode(o *sim.Observation) (Move, error) {
	r := wire.NewReader(o.Row)
	m := Move{Kind: o.Kind, Entity: o.Entity, Time: o.Time, Action: Action(r.Uint8()), Seq: r.Uvarint()}
	if m.Action != Leave {
		m.Motion.Start = m.Time + sim.Time(r.Varint())
		m.Motion.Stop = m.Time + sim.Time(r.Varint())
		for _, x := range m.numbers() {
			if *x = wire.UnpackFloat(r.Uvarint()); math.IsNaN(*x) {
				return m, errInvalid
			}
		}
		m.Label = string(r.Rest())
	}
	if r.Err() != nil || m.Action > Leave {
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
