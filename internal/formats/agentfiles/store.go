package agentfiles

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// Store is an archived run, or results in an object store. *archive.Archive implements it.
type Store interface {
	List(ctx context.Context, dir string) (map[string]int64, error)
	Get(ctx context.Context, key string, w io.Writer) error
	Put(ctx context.Context, key string, content io.ReaderAt, size int64) error
	Delete(ctx context.Context, key string) error
}

// InStore returns the files that a store has.
func InStore(ctx context.Context, s Store) (Sizes, error) {
	listed, err := s.List(ctx, Root)
	sizes := Sizes{}
	for name, size := range listed {
		if key := Root + "/" + name; IsKey(key) {
			sizes[key] = size
		}
	}
	return sizes, err
}

// PruneStore removes the files that are not among keep from a store. It returns what was there.
func PruneStore(ctx context.Context, s Store, keep []File) (Sizes, error) {
	sizes, err := InStore(ctx, s)
	for _, key := range sizes.unlisted(keep) {
		if err == nil {
			err = s.Delete(ctx, key)
		}
	}
	return sizes, err
}

// Upload gives a store those of the files that it lacks and the output directory has.
func Upload(ctx context.Context, out string, to Store, files []File) error {
	here := In(out)
	if len(here) == 0 {
		return nil
	}
	there, err := InStore(ctx, to)
	if err != nil {
		return err
	}
	return eachLacking(files, here, there, func(f File) error { return upload(ctx, out, to, f) })
}

// UploadNew is Upload for files that the store cannot have yet. It lists neither place, so its
// cost does not depend on the earlier files.
func UploadNew(ctx context.Context, out string, to Store, files []File) error {
	for _, f := range files {
		if err := upload(ctx, out, to, f); err != nil {
			return err
		}
	}
	return nil
}

// upload does nothing unless the output directory has the file in full.
func upload(ctx context.Context, out string, to Store, f File) error {
	file, err := os.Open(filepath.Join(out, f.Key))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || info.Size() != f.Bytes {
		return err
	}
	return to.Put(ctx, f.Key, file, f.Bytes)
}

// Download gives an output directory those of the files that it lacks and the store has.
func Download(ctx context.Context, from Store, out string, files []File) error {
	there, err := InStore(ctx, from)
	if err != nil {
		return err
	}
	return eachLacking(files, there, In(out), func(f File) error {
		return Save(out, f, func(w io.Writer) error { return from.Get(ctx, f.Key, w) })
	})
}

// Transfer gives a store those of the files that it lacks and another has. Each passes through the
// directory scratch.
func Transfer(ctx context.Context, from, to Store, scratch string, files []File) error {
	source, err := InStore(ctx, from)
	if err != nil {
		return err
	}
	target, err := InStore(ctx, to)
	if err != nil {
		return err
	}
	return eachLacking(files, source, target, func(f File) error {
		d, err := NewDraft(scratch)
		if err != nil {
			return err
		}
		defer d.Discard()
		if err := from.Get(ctx, f.Key, d); err != nil {
			return err
		}
		return to.Put(ctx, f.Key, d, d.Size())
	})
}

// eachLacking calls transfer for the files that source has and target lacks. The summary warns of
// those that both lack.
func eachLacking(files []File, source, target Sizes, transfer func(File) error) error {
	for _, f := range files {
		if source.Has(f) && !target.Has(f) {
			if err := transfer(f); err != nil {
				return err
			}
		}
	}
	return nil
}
