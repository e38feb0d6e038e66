// Package streamed lets a fork take, piece by piece, what the engine would otherwise collect in
// memory: the chunks of a checkpoint, and the first events of a run.
package streamed

import "github.com/simnode/simnode/sim"

// Region is a node.RegionChunks. It can be read more than once.
type Region = func(yield func(number uint64, kind byte, data []byte) error) error

// Checkpoint takes the regions of a large checkpoint from saved.Choice.StreamImage, which then
// returns an image without regions. Image is saved.Image, which this package cannot import.
type Checkpoint[Image any] struct {
	// Above is the size of all chunks, in bytes, above which a checkpoint is large.
	Above int
	// Take is given the image without its regions, while the store is open. If it returns
	// false, the image gets the regions after all. It is called again if the reading is repeated.
	Take func(image *Image, regions []Region) bool
}

// Events takes the events that setup and the start handlers schedule or send.
type Events func(sim.InitialEvent)
