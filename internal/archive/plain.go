package archive

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stray"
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

// Dirs returns the sorted names of the directories directly below dir, which is "" for the top.
func (a *Archive) Dirs(ctx context.Context, dir string) ([]string, error) {
	if dir != "" {
		dir += "/"
	}
	names, err := a.bucket.subdirs(ctx, a.prefix+dir)
	if err != nil {
		return nil, a.failed("list", "subdirectories", err)
	}
	names = slices.DeleteFunc(names, stray.Is)
	slices.Sort(names)
	return names, nil
}

// Has reports whether an object exists.
func (a *Archive) Has(ctx context.Context, key string) (bool, error) { return a.exists(ctx, key) }

// Get copies an object to w. If there is no such object, IsMissing holds for the error.
func (a *Archive) Get(ctx context.Context, key string, w io.Writer) error {
	return a.withObject(ctx, 0, key, func(r *objectReader) error { return r.copyTo(w) })
}

// Put creates or replaces an object atomically.
func (a *Archive) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	_, err := a.put(ctx, key, size, true, func(w io.Writer) error {
		_, err := io.Copy(w, io.NewSectionReader(content, 0, size))
		return err
	})
	return err
}

// Create stores an object unless it exists, and reports whether it has done so. Only one of several
// concurrent callers succeeds, unless the store ignores conditional writes, or its file system has
// neither hard links nor locks. A call whose answer was lost may report false for its own object.
func (a *Archive) Create(ctx context.Context, key string, content []byte) (bool, error) {
	size := int64(len(content))
	exists, err := a.put(ctx, key, size, false, writeBytes(content))
	if errors.Is(err, errNotExclusive) {
		if exists, err = a.exists(ctx, key); err == nil && !exists {
			_, err = a.put(ctx, key, size, true, writeBytes(content))
		}
	}
	return err == nil && !exists, err
}

// Delete removes an object. A missing object is not an error.
func (a *Archive) Delete(ctx context.Context, key string) error {
	if err := a.bucket.remove(ctx, a.prefix+key); err != nil {
		return a.failed("remove", key, err)
	}
	return nil
}

// RemoveEmptyDirs removes the empty directories in and below the given subdirectories, and then the
// location itself if it is empty. Directories exist on a disk and in Azure's hierarchical namespace.
// One that cannot be removed does no harm, so errors are ignored.
func (a *Archive) RemoveEmptyDirs(ctx context.Context, subdirs []string) {
	a.bucket.removeEmptyDirs(ctx, a.prefix, subdirs)
}
