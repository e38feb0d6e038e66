package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
)

// Verify reads all that a resume would read from a run directory, an archive or an exported file,
// and returns a verdict on each checkpoint. Damage that concerns the whole run is returned as an
// error for which saved.IsDamage holds. notify receives messages for the user.
func Verify(ctx context.Context, where string, models []sim.Model, notify func(string)) ([]saved.Verdict, error) {
	if saved.IsArchive(where) {
		return saved.VerifyArchive(ctx, where)
	}
	verifyDir := func(dir string) (list []saved.Verdict, err error) {
		d, err := saved.Inspect(ctx, dir, false, notify)
		if errors.Is(err, checkpoint.ErrInUse) {
			return nil, fmt.Errorf("%w: stop the run, or verify its archive or a file from checkpoint export", err)
		}
		if err != nil {
			return nil, err
		}
		defer func() { err = cmp.Or(err, d.Close()) }()
		p, err := outlines(models).Load(ctx, d)
		if err != nil {
			return nil, err
		}
		list, err = d.Verify(ctx, p.Program)
		if err == nil && !d.Finished() && p.Level >= record.Summary {
			err = d.VerifyOutput()
		}
		return list, err
	}
	if info, err := os.Stat(where); err == nil && info.Mode().IsRegular() {
		return saved.VerifyExport(where, verifyDir)
	}
	return verifyDir(where)
}
