package archive

import (
	"context"
	"errors"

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
	v := &verifier{a: a, seen: make(map[string]error)}
	for _, n := range numbers {
		c, err := v.checkpoint(ctx, n)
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
	v := &verifier{a: a, seen: make(map[string]error)}
	_, err := v.checkpoint(ctx, number)
	return err
}

func isDamage(err error) bool {
	var damage *DamageError
	return errors.As(err, &damage)
}

// verifier caches results, so that an object shared by several checkpoints is verified once.
type verifier struct {
	a    *Archive
	seen map[string]error
}

// checkpoint reads a manifest and verifies the objects that it needs.
func (v *verifier) checkpoint(ctx context.Context, number uint64) (*Checkpoint, error) {
	c, err := v.a.Checkpoint(ctx, number)
	if err != nil {
		return nil, err
	}
	return c, v.objects(ctx, c)
}

// objects verifies the increments and file pieces of c, and returns the first error.
func (v *verifier) objects(ctx context.Context, c *Checkpoint) error {
	number := c.Manifest.Number
	list, err := v.a.needs(ctx, c.Manifest, c.Manifest.Parts)
	if err != nil {
		return err
	}
	for _, n := range list {
		if err := v.once(n.id.key()+" "+n.root, func() error { return v.increment(ctx, number, n) }); err != nil {
			return err
		}
	}
	for _, f := range c.Files {
		for _, p := range f.Pieces {
			h := pieceHeader{f.Name, p.Epoch, p.From, p.To}
			if err := v.once(h.key(), func() error { return v.piece(ctx, number, h) }); err != nil {
				return err
			}
		}
	}
	return nil
}

func (v *verifier) once(what string, f func() error) error {
	if err, ok := v.seen[what]; ok {
		return err
	}
	err := f()
	v.seen[what] = err
	return err
}

func (v *verifier) increment(ctx context.Context, number uint64, n needed) error {
	return v.a.withObject(ctx, number, n.id.key(), func(r *objectReader) error {
		p, err := checkpoint.CheckIncrement(r, n.id.key())
		if err := n.id.check(p, err); err != nil {
			return err
		}
		if p.Root != n.root {
			return errors.New("its root is not the one that the checkpoint needs")
		}
		return nil
	})
}

func (v *verifier) piece(ctx context.Context, number uint64, h pieceHeader) error {
	return v.a.withObject(ctx, number, h.key(), func(r *objectReader) error {
		_, err := h.read(r, r.size, func(int64, []byte) error { return nil })
		return err
	})
}
