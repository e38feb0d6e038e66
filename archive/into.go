package archive

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/simnode/simnode/checkpoint"
)

// FetchInto makes a checkpoint that is here one of a store that is open and may have older ones of the same run. What
// of its increments the store has already is not read again.
func (a *Archive) FetchInto(ctx context.Context, number uint64, s *checkpoint.Store) error {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return err
	}
	return a.add(ctx, c.Manifest, c.Manifest.Parts, s)
}

// ReadFile writes to w what of a recorded file belongs to a checkpoint, from a place in it on.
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
