// Package streamed lets a fork take, piece by piece, what the engine would otherwise collect in
// memory: the chunks of a checkpoint, and the first events of a run. The request travels in a
// context.
package streamed

import (
	"context"

	"github.com/simnode/simnode/sim"
)

// Region is a node.RegionChunks. It can be read more than once.
type Region = func(yield func(number uint64, kind byte, data []byte) error) error

// Checkpoint takes the regions of a large checkpoint from saved.ReadImage, which then returns an
// image without regions.
type Checkpoint struct {
	// Above is the size of all chunks, in bytes, above which a checkpoint is large.
	Above int
	// Take is given the *saved.Image without its regions, while the store is open. If it returns
	// false, the image gets the regions after all. It is called again if the reading is repeated.
	Take func(image any, regions []Region) bool
}

type (
	checkpointKey struct{}
	eventsKey     struct{}
)

// WithCheckpoint returns a context for saved.ReadImage.
func WithCheckpoint(ctx context.Context, c *Checkpoint) context.Context {
	return context.WithValue(ctx, checkpointKey{}, c)
}

// CheckpointOf returns what WithCheckpoint was given, or nil.
func CheckpointOf(ctx context.Context) *Checkpoint {
	c, _ := ctx.Value(checkpointKey{}).(*Checkpoint)
	return c
}

// WithEvents returns a context in which node.BeginningOf passes each event to take, and leaves
// Beginning.Events empty.
func WithEvents(ctx context.Context, take func(sim.InitialEvent)) context.Context {
	return context.WithValue(ctx, eventsKey{}, take)
}

// EventsOf returns what WithEvents was given, or nil.
func EventsOf(ctx context.Context) func(sim.InitialEvent) {
	take, _ := ctx.Value(eventsKey{}).(func(sim.InitialEvent))
	return take
}
