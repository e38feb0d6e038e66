package footprint

import (
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/sim"
)

// FitsAlone reports whether a whole program would fit into a process like this one that runs nothing
// else. The program may be partial.
func FitsAlone(p *sim.Program, pages bool) bool {
	need := InMemory(p)
	if pages && !Pages(p) {
		need -= PageableOf(p).Bytes
	}
	_, limit := limits.MemoryGauge()()
	return limit <= 0 || need+need/3 <= uint64(limit)
}
