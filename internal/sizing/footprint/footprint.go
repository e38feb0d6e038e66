// Package footprint tells from an outline whether a whole program would fit into this process, so
// that what needs one can be refused or skipped before the system kills the process. A Guard stops
// such a run on the side if it grows beyond what its outline shows, and a Watcher stops the run
// itself near the limit.
package footprint

import (
	"fmt"
	"math"
	"os"
	"runtime/debug"
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/sim"
)

const (
	// entityBytes is the engine's memory for an entity and one pending event.
	entityBytes = 136
	// negligible is the size in bytes that a process allocates in many places without asking.
	negligible = 8 << 20
	// mostBytes is more than any machine has. Small multiples of it do not overflow.
	mostBytes = 1 << 56
)

// Population returns the number of a program's entities, and of the agents that they will create at
// the start.
func Population(p *sim.Program) int { return len(p.EntityKind) + Agents(p) }

// Agents returns the number of agents that a program expects to create at the start.
func Agents(p *sim.Program) int { return int(min(p.Declared().Expected.Agents, mostBytes)) }

// OfAgents returns the bytes that the agents which Agents counts will take.
func OfAgents(p *sim.Program) uint64 { return uint64(min(p.Declared().Expected.Bytes, mostBytes)) }

// Of returns the bytes that the Population of a program takes in one process, without the contents
// of other strings and slices. The program may be partial, and must not have run.
func Of(p *sim.Program) uint64 {
	bytes := OfAgents(p)
	for _, kind := range p.EntityKind {
		bytes += uint64(p.Kinds[kind].InitialStore().Size()) + entityBytes
	}
	return bytes
}

// InMemory is Of without the states that a program pages.
func InMemory(p *sim.Program) uint64 {
	if Pages(p) {
		return Of(p) - PageableOf(p).Bytes
	}
	return Of(p)
}

// Rest is InMemory without the states of a program that holds them all already.
func Rest(p *sim.Program) uint64 {
	if p.IsPartial() {
		return InMemory(p)
	}
	return uint64(len(p.EntityKind))*entityBytes + OfAgents(p)
}

// Check returns an error unless this process has room for further entities of the given size, and
// for a third more, since a run also has indexes and garbage.
func Check(bytes uint64) error {
	need := bytes + bytes/3
	if bytes <= negligible || need <= Free() {
		return nil
	}
	debug.FreeOSMemory() // garbage counts as used until it is returned
	if free := Free(); need > free {
		return fmt.Errorf("the whole model needs about %s in one process, and %s is free",
			bytesize.Format(need), bytesize.Format(free))
	}
	return nil
}

// Free returns the bytes that the machine, the process's cgroup and its limit of data have left, or
// the largest number if that is not known. Swap space counts, since a process that uses it is slow
// but is not killed.
func Free() uint64 {
	_, released := heap()
	free := belowDataLimit(readProc("self/limits"), readProc("self/status"), released)
	if used, limit := limits.MemoryGauge()(); limit > 0 {
		free = min(free, uint64(max(limit-used, 0)))
	}
	return free
}

// readProc returns the text of a file that only Linux has, or "".
func readProc(name string) string {
	text, _ := os.ReadFile("/proc/" + name)
	return string(text)
}

// belowDataLimit reads what ulimit -d leaves from the texts of a process's limits and status. The
// released bytes count as data, but can be used again.
func belowDataLimit(limits, status string, released uint64) uint64 {
	_, limits, _ = strings.Cut(limits, "Max data size")
	_, status, _ = strings.Cut(status, "VmData:")
	var most, kilobytes uint64
	if _, err := fmt.Sscan(limits, &most); err != nil { // it is "unlimited"
		return math.MaxUint64
	}
	_, _ = fmt.Sscan(status, &kilobytes) // 0 if unknown
	return most - min(kilobytes<<10, most) + released
}
