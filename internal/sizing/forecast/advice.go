package forecast

import (
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
)

// Memory is what was measured of the memory of one process, in bytes.
type Memory struct {
	// Empty is its size before setup, and Peak the largest since.
	Empty, Peak uint64
	// Undivided is what every node holds of all entities during setup.
	Undivided uint64
}

const (
	// clusterBytes is the memory of a node for its log, links and buffers.
	clusterBytes = 24 << 20
	// garbage is the factor by which frames that wait to be collected add to a node's share.
	garbage = 1.5
	// One process collects observations for deliverEvery seconds, up to mostObservations, and needs
	// observationBytes for each with its copies and their garbage. A sample does not collect any.
	deliverEvery     = 0.1
	mostObservations = 1 << 18
	observationBytes = 400
)

// PerNode returns the expected peak memory of a process in a layout. A ghost counts as much as an
// entity, which is too much if states are large.
func (s *Sample) PerNode(l Layout, m Memory) uint64 {
	last := &s.Periods[len(s.Periods)-1]
	model := float64(m.Peak - min(m.Peak, m.Empty+m.Undivided))
	ghosts := last.Divisions[l].Ghosts * float64(last.Published) / float64(max(last.Entities, 1))
	if l.Nodes == 1 {
		return m.Peak + uint64(model*ghosts) + s.waitingObservations()*observationBytes
	}
	return m.Empty + clusterBytes + m.Undivided + uint64(garbage*model*(1+ghosts)/float64(l.Nodes))
}

// waitingObservations returns how many observations one process collects before it records them.
func (s *Sample) waitingObservations() uint64 {
	var all uint64
	var took time.Duration
	for _, p := range s.Periods {
		all, took = all+p.Observations, took+p.Handlers
	}
	return min(uint64(float64(all)/max(took.Seconds()/deliverEvery, 1)), mostObservations)
}

const (
	// worthFactor and worthSeconds are how much slower than the fastest a layout must be, both as
	// a factor and in seconds, for a larger one to be worth its machines.
	worthFactor  = 1.5
	worthSeconds = 10
)

// Recommend returns the index of the first of some times that is nearly as good as the best. They
// are in seconds, for layouts of growing size.
func Recommend(times []float64) int {
	best := slices.Min(times)
	return slices.IndexFunc(times, func(t float64) bool { return t <= worthFactor*best || t <= best+worthSeconds })
}

// BusyNote returns a warning that the machine is busy, if the sample spent much of its wall time
// without a processor. It returns "" otherwise, and for a sample that is too short to judge.
func BusyNote(wall, withProcessor time.Duration) string {
	share, slowed := cputime.Slowed(wall, withProcessor)
	if !slowed {
		return ""
	}
	return fmt.Sprintf("However, the sample had a processor for only %.0f %% of the time. On such a busy machine, "+
		"workers and nodes that often wait for each other can take several times as long.", 100*share)
}
