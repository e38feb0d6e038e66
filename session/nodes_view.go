package session

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/view"
)

// phaseWait is the timeout for asking the nodes whether their job is paused. After it, the last
// progress is used.
const phaseWait = 2 * time.Second

// view forwards a call to the job's view. If the nodes cannot answer because the job has ended, it
// waits until ctx is done.
func (n *nodes) view(ctx context.Context, c view.Call) ([]byte, error) {
	if n.final.Load() == nil {
		if data, err := n.askView(ctx, c); err == nil || n.final.Load() == nil {
			return data, err
		}
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

// askView calls the job's view without retries, since a step must not be taken twice.
func (n *nodes) askView(ctx context.Context, c view.Call) (data []byte, err error) {
	lost := n.ask(ctx, func(client *api.Client) error {
		data, err = client.View(ctx, n.ID, c)
		return nil
	})
	if err = cmp.Or(lost, err); err != nil && !errors.As(err, new(*api.Error)) {
		err = api.Errorf(api.Unavailable, "the nodes are not responding: %v", err)
	}
	return data, err
}

// viewProgress implements backend.
func (n *nodes) viewProgress(ctx context.Context, _ *viewJob, p Progress) Progress {
	ctx, cancel := context.WithTimeout(ctx, phaseWait)
	defer cancel()
	if n.final.Load() != nil {
		return p
	}
	if s, _ := n.Status(ctx); s.Phase == control.Running || s.Phase == control.Paused {
		p.Phase = s.Phase
	}
	if p.Phase == control.Paused {
		if s, err := api.ViewAnswer[view.State](n.askView(ctx, view.Call{Name: "state"})); err == nil && !isPausedOrEnded(s) {
			p.Phase = control.Running
		}
	}
	return p
}
