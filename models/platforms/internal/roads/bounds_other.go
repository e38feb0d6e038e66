//go:build !amd64 || purego

package roads

func setBounds(entries []entry, goal []int32, b *bearings, _ *graph) {
	setBoundsPortably(entries, goal, b)
}
