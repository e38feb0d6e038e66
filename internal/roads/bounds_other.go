//go:build !amd64 || purego

package roads

func setBounds(entries []entry, goal *bearing, bearings []bearing, _ *graph) {
	setBoundsPortably(entries, goal, bearings)
}
