package archive

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/simnode/simnode/checkpoint"
)

// FetchInto copies a checkpoint into an open store, which may hold older checkpoints of the same
// run. It skips the increments that the store already has.
func (a *Archive) FetchInto(ctx context.Context, number uint64, s *checkpoint.Store) error {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return err
	}
	return a.add(ctx, c.Manifest, c.Manifest.Parts, s)
}

// ReadFile writes a recorded file, as it was at a checkpoint, to w, starting at byte offset from.
func (a *Archive) ReadFile(ctx context.Context, number uint64, name string, from int64, w io.Writer) error {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(c.Files, func(f File) bool { return f.Name == name })
	if i < 0 {
		return a.damage(number, manifestKey(number), errors.New("it names no file "+name))
	}
	return a.writeFile(ctx, number, c.Files[i], from, w)
}
