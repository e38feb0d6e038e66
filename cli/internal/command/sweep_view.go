package command

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/sweep"
)

// viewReplication implements "sweep --only --view".
func (e *Env) viewReplication(ctx context.Context, s *sweep.Sweep, f *SweepFlags, point, replication int) error {
	v, closeView, err := e.openView(f.view, e.Notify)
	if err != nil {
		return err
	}
	defer closeView()
	e.Notify(fmt.Sprintf("running replication %d of point %d", replication, point))
	if err := v.ShowReplication(ctx, s, point, replication, f.regions.N, e.Notify); err != nil {
		return err
	}
	e.Notify("the view stays open until Ctrl-C")
	<-ctx.Done()
	return nil
}
