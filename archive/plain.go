package archive

import (
	"context"
	"io"
	"strings"
)

// Plain objects have no checksum and belong to no run. They let other data, such as that of a
// sweep, use the same locations.

// List returns the size of each object in a directory, by name.
func (a *Archive) List(ctx context.Context, dir string) (map[string]int64, error) {
	all, err := a.list(ctx, dir)
	sizes := map[string]int64{}
	for _, o := range all {
		sizes[strings.TrimPrefix(o.key, dir+"/")] = o.size
	}
	return sizes, err
}

// Get copies an object to w.
func (a *Archive) Get(ctx context.Context, key string, w io.Writer) error {
	return a.withObject(ctx, 0, key, func(r *objectReader) error {
		var content io.Reader = r
		if r.size >= 0 {
			content = io.LimitReader(r, r.size)
		}
		if _, err := io.Copy(w, content); err != nil && r.err == nil {
			return &unrelatedError{err}
		}
		return r.err
	})
}

// Put creates or replaces an object atomically.
func (a *Archive) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	_, err := a.put(ctx, key, size, true, func(w io.Writer) error {
		_, err := io.Copy(w, io.NewSectionReader(content, 0, size))
		return err
	})
	return err
}

// Delete removes an object.
func (a *Archive) Delete(ctx context.Context, key string) error { return a.remove(ctx, key) }
