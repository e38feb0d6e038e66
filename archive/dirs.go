package archive

import (
	"context"
	"slices"
)

// Dirs returns the sorted names of the directories directly below dir, which is "" for the top.
func (a *Archive) Dirs(ctx context.Context, dir string) ([]string, error) {
	if dir != "" {
		dir += "/"
	}
	names, err := a.bucket.subdirs(ctx, a.prefix+dir)
	if err != nil {
		return nil, a.failed("list", "subdirectories", err)
	}
	slices.Sort(names)
	return names, nil
}
