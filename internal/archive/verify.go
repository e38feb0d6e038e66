package archive

import (
	"context"
	"errors"
	"io"

	"github.com/simnode/simnode/checkpoint"
)

// Verdict is the result of verifying one checkpoint or, if Number is 0, the run object, the bundle
// and its tables.
type Verdict struct {
	Number uint64
	// Checkpoint is nil if Number is 0 or the manifest cannot be read.
	Checkpoint *Checkpoint
	// Damage is the first *DamageError found, or nil.
	Damage error
}

// Verify reads every object that the checkpoints need, and returns the joined *DamageErrors. Any
// other error stops it. If progress is not nil, it receives the verdict with Number 0 and then that
// of each checkpoint, oldest first.
func (a *Archive) Verify(ctx context.Context, progress func(Verdict)) error {
	if progress == nil {
		progress = func(Verdict) {}
	}
	_, err := a.Bundle(ctx)
	if err == nil {
		err = a.verifyTables(ctx)
	}
	if err != nil && !isDamage(err) {
		return err
	}
	progress(Verdict{Damage: err})
	bad := []error{err}
	numbers, err := a.Numbers(ctx)
	if err != nil {
		return err
	}
	seen := verified{}
	lists := pieceLists{}
	for _, n := range numbers {
		c, err := a.verify(ctx, n, seen, lists)
		if errors.Is(err, ErrUnknown) {
			continue // pruned since the listing
		}
		if err != nil && !isDamage(err) {
			return err
		}
		progress(Verdict{n, c, err})
		bad = append(bad, err)
	}
	return errors.Join(bad...)
}

// Check reads one checkpoint's manifest and the increments and file pieces that it needs, and
// returns the first error. Unlike Verify, it does not read the run object and the bundle.
func (a *Archive) Check(ctx context.Context, number uint64) error {
	_, err := a.verify(ctx, number, verified{}, pieceLists{})
	return err
}

func isDamage(err error) bool { return errors.As(err, new(*DamageError)) }

// verified caches the result for each object, so that one shared by several checkpoints is read once.
type verified map[string]error

func (v verified) once(what string, f func() error) error {
	if _, ok := v[what]; !ok {
		v[what] = f()
	}
	return v[what]
}

// verify reads a manifest and the increments and file pieces that it needs, and returns the first error.
func (a *Archive) verify(ctx context.Context, number uint64, seen verified, lists pieceLists) (*Checkpoint, error) {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return nil, err
	}
	list, err := a.needs(ctx, c.Manifest, c.Manifest.Parts)
	if err != nil {
		return c, err
	}
	for _, n := range list {
		if err := seen.once(n.id.key()+" "+n.root, func() error { return a.readIncrement(ctx, number, n, io.Discard) }); err != nil {
			return c, err
		}
	}
	for _, f := range c.Files {
		pieces, err := a.piecesOf(ctx, number, f, lists)
		if err != nil {
			return c, err
		}
		for _, p := range pieces {
			h := p.pieceHeader
			if err := seen.once(h.key(), func() error {
				_, err := a.readPiece(ctx, number, h, 0, 0, io.Discard)
				return err
			}); err != nil {
				return c, err
			}
		}
	}
	return c, nil
}

// readIncrement verifies an increment while copying it to w. Damage is attributed to checkpoint number.
func (a *Archive) readIncrement(ctx context.Context, number uint64, n needed, w io.Writer) error {
	return a.withObject(ctx, number, n.id.key(), func(r *objectReader) error {
		p, err := checkpoint.CheckIncrement(io.TeeReader(r, w), n.id.key())
		if err = n.id.check(p, err); err == nil && p.Root != n.root {
			return errors.New("its root is not the one that the checkpoint needs")
		}
		return err
	})
}
