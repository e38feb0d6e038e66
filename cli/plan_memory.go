package cli

import (
	"fmt"
	"math"
	"os"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/bytesize"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// leastEntityBytes is the engine's memory for an entity and one pending event.
const leastEntityBytes = 136

// machineMemory returns the bytes that this process may use, or the largest number if that is not
// known.
func machineMemory() uint64 {
	room := uint64(math.MaxUint64)
	text, _ := os.ReadFile("/proc/meminfo")
	_, total, _ := strings.Cut(string(text), "MemTotal:")
	var kilobytes uint64
	if _, err := fmt.Sscan(total, &kilobytes); err == nil {
		room = kilobytes << 10
	}
	if limit := limits.Memory(); limit > 0 {
		room = min(room, uint64(limit))
	}
	return room
}

// keepWithin drops the states of a model that cannot fit, so that its setup still ends. It keeps
// them up to three quarters of the room.
func keepWithin(room uint64) sim.Keep {
	kept, last := uint64(0), sim.EntityID(0)
	return func(id sim.EntityID, size uintptr) bool {
		if id < last {
			kept = 0 // setup has begun again
		}
		kept, last = kept+uint64(size)+leastEntityBytes, id
		return kept <= room/4*3
	}
}

// checkFits refuses a program from which keepWithin has dropped states.
func checkFits(plan *session.Plan, room uint64) error {
	p := plan.Program
	if !p.IsPartial() {
		return nil
	}
	need := uint64(0)
	for _, kind := range p.EntityKind {
		need += uint64(p.Kinds[kind].InitialStore().Size()) + leastEntityBytes
	}
	return usage.Errorf("%s: its %s entities need at least %s, which nodes would share, and plan samples them in one process with %s here: "+
		"plan a smaller model with --set, or use a larger machine",
		plan.Name, summary.Group(uint64(len(p.EntityKind))), bytesize.Format(need), bytesize.Format(room))
}

// undividedBytes returns the size of the lists of all entities that each node makes during setup.
func undividedBytes(p *sim.Program) uint64 {
	return bytesOf(p.EntityKind) + bytesOf(p.EntityState) + bytesOf(p.EntityPos) + bytesOf(p.EntityWeight) + bytesOf(p.Initial)
}

func bytesOf[T any](list []T) uint64 { return uint64(len(list)) * uint64(unsafe.Sizeof(list[0])) }
