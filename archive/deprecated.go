package archive

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/simnode/simnode/checkpoint"
)

// IsS3 reports whether where is an s3:// URL.
//
// Deprecated: Use [IsObjectStore], which knows the other object stores too.
func IsS3(where string) bool { return strings.HasPrefix(where, "s3://") }

// PutIncrements copies every increment that checkpoint m needs, of all its parts, from a store. It
// skips those that the archive has. The caller must keep the store from pruning m meanwhile.
//
// Deprecated: Call [Archive.PutPart] for each part, with each number in its Chain and then with the
// checkpoint's own.
func (a *Archive) PutIncrements(ctx context.Context, from *checkpoint.Store, m *checkpoint.Manifest) error {
	for _, ref := range m.Parts {
		p, err := from.Part(m.Number, ref.Part)
		if err != nil {
			return err
		}
		for _, l := range p.Chain {
			if err := a.PutPart(ctx, from, l.Number, ref.Part); err != nil {
				return err
			}
		}
		if err := a.PutPart(ctx, from, m.Number, ref.Part); err != nil {
			return err
		}
	}
	return nil
}

// CopyIncrements copies every increment that checkpoint m needs from another archive. It skips
// those that this archive has, and refuses one that is damaged.
//
// Deprecated: Copy the checkpoint to a store with [Archive.Fetch], and from there with
// [Archive.PutPart].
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

// copyIncrement verifies an increment while it copies it. Damage is attributed to checkpoint
// number.
func (a *Archive) copyIncrement(ctx context.Context, from *Archive, number uint64, n needed) error {
	root, err := a.root(ctx, n.id)
	if err != nil {
		return err
	}
	if root != "" {
		return a.sameRoot(n.id, root, n.root)
	}
	return from.withObject(ctx, number, n.id.key(), func(r *objectReader) error {
		var invalid error
		_, err := a.put(ctx, n.id.key(), r.size, false, func(w io.Writer) error {
			if _, err := r.Seek(0, io.SeekStart); err != nil { // put may retry
				return err
			}
			p, err := checkpoint.CheckIncrement(io.TeeReader(r, w), n.id.key())
			if invalid = n.id.check(p, err); invalid == nil && p.Root != n.root {
				invalid = errors.New("its root is not the one that the checkpoint needs")
			}
			return invalid
		})
		switch {
		case invalid != nil && errors.Is(err, invalid): // a failed write also fails the check
			return invalid
		case err != nil:
			return &unrelatedError{err}
		}
		a.cacheRoot(n.id, n.root)
		return nil
	})
}
