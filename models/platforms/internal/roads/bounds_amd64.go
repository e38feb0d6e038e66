//go:build !purego

package roads

import "golang.org/x/sys/cpu"

// setBounds is setBoundsPortably. It also prefetches the arcs of the entries' states.
func setBounds(entries []entry, goal []int32, b *bearings, over *graph) {
	if cpu.X86.HasAVX2 {
		setBoundsAVX2(entries, goal, b, over)
	} else {
		setBoundsPortably(entries, goal, b)
	}
}

//go:noescape
func setBoundsAVX2(entries []entry, goal []int32, b *bearings, over *graph)
