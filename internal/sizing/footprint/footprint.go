// Package footprint tells from an outline whether a whole program would fit into this process, so
// that what needs one can be refused or skipped before the system kills the process.
package footprint

import (
	"fmt"
	"math"
	"os"
	"runtime/debug"
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/sim"
)

const (
	// entityBytes is the engine's memory for an entity and one pending event.
	entityBytes = 136
	// negligible is the size in bytes that a process allocates in many places without asking.
	negligible = 8 << 20
)

// Of returns the bytes that the entities of a program take in one process, without the contents of
// their strings and slices. The program may be partial, and must not have run.
func Of(p *sim.Program) (bytes uint64) {
	for _, kind := range p.EntityKind {
		bytes += uint64(p.Kinds[kind].InitialStore().Size()) + entityBytes
	}
	return bytes
}

// Rest is Of without the states of a program that holds them all already.
func Rest(p *sim.Program) uint64 {
	if p.IsPartial() {
		return Of(p)
	}
	return uint64(len(p.EntityKind)) * entityBytes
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

// Free returns the bytes that both the machine and the process's cgroup have left, or the largest
// number if that is not known.
func Free() uint64 {
	text, _ := os.ReadFile("/proc/meminfo") // only Linux has it
	free := available(string(text))
	once := make(chan struct{})
	close(once)
	limits.WatchPressure(once, 1, func(p limits.Pressure) {
		free = min(free, uint64(max(p.Limit-p.Used, 0)))
	})
	return free
}

// available reads the free memory from the text of /proc/meminfo. Swap space counts, since a
// process that uses it is slow but is not killed.
func available(meminfo string) (bytes uint64) {
	for _, name := range []string{"MemAvailable:", "SwapFree:"} {
		_, rest, _ := strings.Cut(meminfo, name)
		var kilobytes uint64
		if _, err := fmt.Sscan(rest, &kilobytes); err != nil {
			return math.MaxUint64
		}
		bytes += kilobytes << 10
	}
	return bytes
}
