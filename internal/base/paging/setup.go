package paging

import "context"

// Observer follows the growth of a setup's states, whether or not the run pages.
type Observer interface {
	// Adding announces entities with states of the given size in bytes.
	Adding(entities int, size uintptr, canBePaged bool)
	// HasRoom reports whether setup may take so many bytes at once, without calls of Adding.
	HasRoom(bytes uint64) bool
}

type dirKey struct{}

// WithDir returns a context in which the node processes that are started page to a directory.
func WithDir(ctx context.Context, dir string) context.Context {
	return context.WithValue(ctx, dirKey{}, dir)
}

// DirIn returns the directory of WithDir, or "".
func DirIn(ctx context.Context) string {
	dir, _ := ctx.Value(dirKey{}).(string)
	return dir
}
