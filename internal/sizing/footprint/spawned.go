package footprint

import (
	"fmt"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim"
)

// Setup does not show how many entities the handlers will spawn. So this file names the kind with
// which a model could outgrow its memory, and words its advice as a condition.

// Growing is a kind of which paging would keep at least a third of each further entity on disk.
type Growing struct {
	// Kind is "" if the model has no such kind.
	Kind string `json:"kind"`
	// Bytes is the size of one state.
	Bytes uint64 `json:"state_bytes"`
}

// GrowingOf returns the growing kind with the largest state. A kind counts if setup adds none of
// its entities, or if they make up a third of the program.
func GrowingOf(p *sim.Program) (largest Growing) {
	if !paging.Supported || Pages(p) {
		return largest
	}
	d, whole := p.Declared(), Of(p)
	for kind, state := range d.States {
		size, count := uint64(state.Size()), d.Entities[kind].Count
		isLikely := count == 0 || count*size >= whole/3
		isLarge := size >= entityBytes/2 && size > largest.Bytes
		if isLikely && isLarge && paging.CanHold(state) && !p.Kinds[kind].Tiles {
			largest = Growing{p.Kinds[kind].Name, size}
		}
	}
	return largest
}

// GrowthAdvice is like PagingAdvice, for the Kind of a Growing.
func GrowthAdvice(kind string) string {
	if kind == "" {
		return ""
	}
	return fmt.Sprintf("; if spawned entities of kind %s take the memory, --paging would keep their states "+
		"in a file on disk", kind)
}
