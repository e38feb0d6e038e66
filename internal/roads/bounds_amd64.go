//go:build !purego

package roads

import "golang.org/x/sys/cpu"

// setBounds is setBoundsPortably. It also prefetches the arcs of the entries' states.
func setBounds(entries []entry, goal *bearing, bearings []bearing, over *graph) {
	if cpu.X86.HasAVX2 {
		setBoundsAVX2(entries, goal, bearings, over)
	} else {
		setBoundsPortably(entries, goal, bearings)
	}
}

//go:noescape
func setBoundsAVX2(entries []entry, goal *bearing, bearings []bearing, over *graph)
