package plan

import (
	"context"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/run/resultstore"
)

// CheckObjects is CheckDownload for a place with a URL. It does nothing for a path.
func (p *Plan) CheckObjects(ctx context.Context, where string) error {
	if !archive.IsURL(where) {
		return nil
	}
	a, err := archive.OpenResults(ctx, where)
	if err != nil {
		return err
	}
	defer a.Close()
	_, err = resultstore.Check(ctx, a, where, append(p.resultNames(), asrun.Scenario, asrun.Inputs))
	return err
}
