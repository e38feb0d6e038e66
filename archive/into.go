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

// CopyIncrements stores all increments that a checkpoint needs and that are not here yet, from another archive.
func (a *Archive) CopyIncrements(ctx context.Context, from *Archive, m *checkpoint.Manifest) error {
	list, err := from.needs(ctx, m, m.Parts)
	if err != nil {
		return err
	}
	for _, n := range list {
		if err := a.copyIncrement(ctx, from, m.Number, n); err != nil {
			return err
		}
	}
	return nil
}

func (a *Archive) copyIncrement(ctx context.Context, from *Archive, number uint64, n needed) error {
	root, err := a.root(ctx, n.id)
	if err != nil {
		return err
	}
	if root != "" {
		return a.sameRoot(n.id, root, n.root)
	}
	return from.use(ctx, number, n.id.key(), func(r *objectReader) error {
		var bad error // with what is read
		_, err := a.put(ctx, n.id.key(), r.size, false, func(w io.Writer) error {
			if _, err := r.Seek(0, io.SeekStart); err != nil {
				return err
			}
			p, err := checkpoint.CheckIncrement(io.TeeReader(r, w), n.id.key())
			if bad = n.id.check(p, err); bad == nil && p.Root != n.root {
				bad = errors.New("its root is not the one that the checkpoint needs")
			}
			return bad
		})
		switch {
		case bad != nil && errors.Is(err, bad):
			return bad
		case err != nil:
			return &unrelatedError{err}
		}
		a.know(n.id, n.root)
		return nil
	})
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
