package footprint

import (
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim"
)

// Pageable says how much of a program paging could take out of memory.
type Pageable struct {
	// Bytes is the size of the scenario's states that have no pointers. It is a part of Of.
	Bytes uint64
	// Others names the kinds whose states stay in memory, since they have strings, slices or other
	// pointers. The blocks of swarms are among them.
	Others []string
}

// PageableOf describes a program, which need not page. It may be partial, and may have run. The
// tiles of grids and fields are left out.
func PageableOf(p *sim.Program) (all Pageable) {
	d := p.Declared()
	for kind, state := range d.States {
		if paging.CanHold(state) {
			all.Bytes += d.Entities[kind].Count * uint64(state.Size())
		} else if !p.Kinds[kind].Tiles {
			all.Others = append(all.Others, p.Kinds[kind].Name)
		}
	}
	return all
}

// Pages reports whether a program keeps its states without pointers in a file.
func Pages(p *sim.Program) bool { return p.Declared().Paging != nil }
