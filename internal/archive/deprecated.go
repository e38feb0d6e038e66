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
	sizes, err := from.increments(ctx)
	if err != nil {
		return err
	}
	for _, n := range list {
		var unread error
		err := a.putIncrement(ctx, n, sizes[n.id], func(w io.Writer) error {
			unread = from.readIncrement(ctx, m.Number, n, w)
			return unread
		})
		if unread != nil && errors.Is(err, unread) { // a failed write also fails the reading
			return unread
		}
		if err != nil {
			return err
		}
	}
	return nil
}
