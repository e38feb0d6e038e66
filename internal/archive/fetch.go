package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
)

// Fetch copies a checkpoint into a new store in to.Dir, which must be empty or not exist, and
// returns the open store. It copies the manifest, the given parts (all if parts is nil) and every
// increment that they need. A damaged or missing object gives a *DamageError. A failed copy leaves
// nothing behind.
func (a *Archive) Fetch(ctx context.Context, number uint64, parts []int, to checkpoint.Options) (*checkpoint.Store, error) {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return nil, err
	}
	refs := c.Manifest.Parts
	if parts != nil {
		refs = nil
		for _, part := range parts {
			ref, ok := c.Manifest.Part(part)
			if !ok {
				return nil, fmt.Errorf("archive %s: checkpoint %d has no part %d", a.where, number, part)
			}
			refs = append(refs, ref)
		}
	}
	err = atomicfile.CreateDir(to.Dir, ".fetch", func(temp string) error {
		o := to
		o.Dir, o.ReadOnly = temp, false
		s, err := checkpoint.Open(o)
		if err != nil {
			return err
		}
		return errors.Join(a.add(ctx, c.Manifest, refs, s), s.Close())
	})
	if err != nil {
		return nil, err
	}
	if err := stored.SyncDir(filepath.Dir(filepath.Clean(to.Dir))); err != nil {
		return nil, err
	}
	return checkpoint.Open(to)
}

// FetchInto copies a checkpoint into an open store, which may hold older checkpoints of the same
// run. It skips the increments that the store already has.
func (a *Archive) FetchInto(ctx context.Context, number uint64, s *checkpoint.Store) error {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return err
	}
	return a.add(ctx, c.Manifest, c.Manifest.Parts, s)
}

// add imports the increments of the given parts that s lacks, and commits the checkpoint in s.
func (a *Archive) add(ctx context.Context, m *checkpoint.Manifest, refs []checkpoint.PartRef, s *checkpoint.Store) error {
	want, err := a.needs(ctx, m, refs)
	if err != nil {
		return err
	}
	for _, n := range want {
		if p, err := s.Part(n.id.number, n.id.part); err == nil && p.Root == n.root {
			continue
		}
		err := a.withObject(ctx, m.Number, n.id.key(), func(r *objectReader) error {
			p, err := s.ImportIncrement(r, n.id.key(), n.root)
			return n.id.checkImport(p, err)
		})
		if err != nil {
			return err
		}
	}
	return s.Commit(m)
}

// checkImport takes the result of importing increment i into a store, and returns an error if the
// import failed or p is another increment. It marks the store's own errors as unrelated, so that
// they are not reported as damage to the archive.
func (i increment) checkImport(p *checkpoint.Part, err error) error {
	var damage *checkpoint.DamageError
	if err != nil && (!errors.As(err, &damage) || damage.Dir != i.key()) {
		return &unrelatedError{err}
	}
	return i.check(p, err)
}

// needed is an increment and the root that it must have.
type needed struct {
	id   increment
	root string
}

// needs lists the increments that the given parts need, in ascending order. It reads the chain from
// each part's own object.
func (a *Archive) needs(ctx context.Context, m *checkpoint.Manifest, refs []checkpoint.PartRef) (list []needed, err error) {
	for _, ref := range refs {
		id := increment{m.Number, ref.Part}
		p, err := a.readPartHeader(ctx, m.Number, id)
		if err != nil {
			return nil, err
		}
		if p.Root != ref.Root {
			return nil, a.damage(m.Number, id.key(), errors.New("its root is not the one that the manifest names"))
		}
		for _, l := range p.Chain {
			list = append(list, needed{increment{l.Number, ref.Part}, l.Root})
		}
		list = append(list, needed{id, ref.Root})
	}
	slices.SortFunc(list, func(x, y needed) int { return x.id.compare(y.id) })
	return list, nil
}

// FetchFiles writes the recorded files, as they were at a checkpoint, to dir, and creates dir if
// necessary. The files must not exist yet. After an error, it removes those that it created.
func (a *Archive) FetchFiles(ctx context.Context, number uint64, dir string) (err error) {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, resultsMode); err != nil {
		return err
	}
	var made []string
	defer func() {
		if err != nil {
			for _, name := range made {
				_ = os.Remove(name)
			}
		}
	}()
	for _, f := range c.Files {
		name := filepath.Join(dir, f.Name)
		out, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o666)
		if err != nil {
			return fmt.Errorf("fetch file %s of checkpoint %d: %w", f.Name, number, err)
		}
		made = append(made, name)
		err = a.writeFile(ctx, number, f, 0, out)
		if err == nil {
			err = out.Sync()
		}
		if err := errors.Join(err, out.Close()); err != nil {
			return err
		}
	}
	return stored.SyncDir(dir)
}

// ReadFile writes a recorded file, as it was at a checkpoint, to w, starting at byte offset from.
func (a *Archive) ReadFile(ctx context.Context, number uint64, name string, from int64, w io.Writer) error {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(c.Files, func(f File) bool { return f.Name == name })
	if i < 0 {
		return a.damage(number, manifestKey(number), errors.New("it does not list the file "+name))
	}
	return a.writeFile(ctx, number, c.Files[i], from, w)
}

// writeFile writes a checkpoint's file to w, starting at byte offset from.
func (a *Archive) writeFile(ctx context.Context, number uint64, f File, from int64, w io.Writer) error {
	pieces, err := a.piecesOf(ctx, number, f, pieceLists{})
	if err != nil {
		return err
	}
	for _, p := range pieces {
		if p.until <= from {
			continue
		}
		if _, err := a.readPiece(ctx, number, p.pieceHeader, from, p.until, w); err != nil {
			return err
		}
		from = p.until
	}
	return nil
}

// EachObject calls f for the objects that make up an archive with only the given checkpoint. The
// object that marks a location as an archive comes last, so an incomplete copy is not one.
func (a *Archive) EachObject(
	ctx context.Context, number uint64, f func(key string, size int64, content io.Reader) error,
) error {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return err
	}
	increments, err := a.needs(ctx, c.Manifest, c.Manifest.Parts)
	if err != nil {
		return err
	}
	var keys []string
	for _, n := range increments {
		keys = append(keys, n.id.key())
	}
	for _, file := range c.Files {
		pieces, err := a.piecesOf(ctx, number, file, pieceLists{})
		if err != nil {
			return err
		}
		for _, p := range pieces {
			keys = append(keys, p.key())
		}
	}
	for _, subdir := range []string{tablesDir, "segments"} {
		all, err := a.list(ctx, subdir)
		if err != nil {
			return err
		}
		for _, o := range all {
			if o.key == finishedKey(o.key) {
				keys = append(keys, o.key)
			}
		}
	}
	slices.Sort(keys)
	for _, key := range append(slices.Compact(keys), manifestKey(number), bundleObject, runObject) {
		err := a.withObject(ctx, number, key, func(r *objectReader) error {
			if r.size < 0 {
				return &unrelatedError{a.failed("read", key, errors.New("the store gives no size"))}
			}
			if err := f(key, r.size, r); err != nil && r.err == nil {
				return &unrelatedError{err}
			}
			return r.err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
