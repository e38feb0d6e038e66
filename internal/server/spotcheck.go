package server

import (
	"context"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// checkOrigin refuses to resume an archived run that this program would compute differently.
func checkOrigin(ctx context.Context, p *plan.Plan, from *control.Origin, sample *spotcheck.Sample) error {
	if from == nil {
		return nil
	}
	// The job may get any number of members, and they log the note.
	_, err := p.SpotCheckOn(ctx, control.MaxMembers, sample, false)
	if usage.Is(err) {
		return api.Errorf(api.Conflict, "archived run %s: %v: resume with that program", from.Run, err)
	}
	return err
}
