package saved

import (
	"cmp"
	"context"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/usage"
)

// CheckArchive refuses an archive that a new run cannot write to. It accepts "".
func CheckArchive(ctx context.Context, where string) error {
	if where == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	a, err := archive.Open(ctx, where)
	if err != nil {
		return usage.Wrap(err)
	}
	return usage.Wrap(cmp.Or(a.CheckWrites(ctx), a.Close()))
}
