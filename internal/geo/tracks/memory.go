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

	// mu guards moves. A sync.Map is generic inside, so each importer would compile it again.
	mu sync.RWMutex
	// moves holds the moves of each entity, ordered by time.
	moves map[sim.EntityID][]Move
}

// Wants reports whether m is not nil and has room for more. The limit is about 100 MB of moves.
func (m *Memory) Wants() bool { return m != nil && m.count.Load() < 500_000 }

// Observe implements sim.Sink. It overwrites obs.
func (m *Memory) Observe(obs []sim.Observation) error {
	return m.Next.Observe(slices.DeleteFunc(obs, func(o sim.Observation) bool {
		if o.Op == OpKept {
			move, _ := Decode(&o) // the row has never left the process
			move.Public = nil     // even an empty slice would keep the row's buffer alive
			m.keep(o.Entity, move)
		}
		return o.Op == OpKept
	}))
}

func (m *Memory) keep(id sim.EntityID, move Move) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.moves == nil {
		m.moves = map[sim.EntityID][]Move{}
	}
	m.moves[id] = append(m.moves[id], move)
	m.count.Add(1)
}

// Of returns the moves of an entity so far, which must not be changed.
func (m *Memory) Of(id sim.EntityID) []Move {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.moves[id]
}
