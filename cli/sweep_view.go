package cli

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/sweep"
)

// viewReplication implements "sweep --only --view".
func (e *env) viewReplication(ctx context.Context, s *sweep.Sweep, f *sweepFlags, point, replication int) error {
	v, err := e.openView(f.view, e.notify)
	if err != nil {
		return err
	}
	defer v.Close()
	e.notify(fmt.Sprintf("running replication %d of point %d", replication, point))
	if err := v.ShowReplication(ctx, s, point, replication, f.regions.n, e.notify); err != nil {
		return err
	}
	e.notify("the view stays open until Ctrl-C")
	<-ctx.Done()
	return nil
}
