package tracks

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/sim"
)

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

// Wants reports whether m is not nil and has room for more. The limit is about 100 MB of moves.
func (m *Memory) Wants() bool { return m != nil && m.count.Load() < 500_000 }

// Observe implements sim.Sink. It overwrites obs.
func (m *Memory) Observe(obs []sim.Observation) error {
	return m.Next.Observe(slices.DeleteFunc(obs, func(o sim.Observation) bool {
		if o.Op == OpKept {
			move, _ := Decode(&o) // the row has never left the process
			move.Public = nil     // even an empty slice would keep the row's buffer alive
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
