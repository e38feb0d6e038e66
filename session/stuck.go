package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stuck"
)

// leastBlamed is the shortest grace period whose expiry is blamed on a call of the model.
const leastBlamed = time.Second

// modelWatch watches a local run for a call of the model that does not return.
type modelWatch struct {
	// grace is the run's grace period as a time.Duration, or 0 until the run is open.
	grace atomic.Int64
	// here is the stuck call in this process, or nil.
	here atomic.Pointer[stuck.Call]
	// onNodes is a node's warning about a stuck call, or nil.
	onNodes atomic.Pointer[string]
}

// watchModel watches the calling goroutine and those that it starts, until end is called. Once ctx
// is done and a call has outlasted the grace period, overdue delivers the error of the run.
func (w *workspace) watchModel(ctx context.Context) (_ context.Context, overdue <-chan error, end func()) {
	watch := stuck.NewWatch()
	ctx, leave := watch.Include(ctx)
	expired := make(chan error, 1)
	o := w.Options
	warn := func(warning string) { o.Notify(diagnosis.WarningMark + warning) }
	endFollowing := watch.Follow(ctx, warn, func(t *stuck.Timer) {
		if !t.Call.Found() {
			w.model.here.Store(nil)
			return
		}
		w.model.here.Store(new(t.Call))
		// The backend's own deadline for the final checkpoint expires first, and gives a more
		// informative error.
		grace := w.model.gracePeriod()
		if t.Overdue(grace+leastBlamed) && len(expired) == 0 {
			expired <- o.overdueError(t.Call, grace)
		}
	})
	return ctx, expired, func() {
		endFollowing()
		leave()
	}
}

func (m *modelWatch) gracePeriod() time.Duration {
	return cmp.Or(time.Duration(m.grace.Load()), stuck.DefaultGrace)
}

func (o *Options) overdueError(call stuck.Call, grace time.Duration) error {
	text := fmt.Sprintf("the run did not stop within %v: %v", grace, call)
	if o.Data == "" {
		return errors.New(text)
	}
	return &StoppedError{text + "; the run's checkpoints are kept", o.resumeCommand()}
}

// explain names the stuck call, if there is one, in the error of a run that did not stop in time.
func (m *modelWatch) explain(err error) error {
	if m.gracePeriod() < leastBlamed {
		return err
	}
	if call := m.here.Load(); call != nil {
		return fmt.Errorf("%w: %v", err, call)
	}
	if warning := m.onNodes.Load(); warning != nil {
		return fmt.Errorf("%w: %s", err, *warning)
	}
	return err
}

// reportStuck passes on a warning of the nodes about a call of the model.
func (n *nodes) reportStuck(p Progress) {
	if p.Cause != diagnosis.StuckCall {
		n.w.model.onNodes.Store(nil)
		return
	}
	if before := n.w.model.onNodes.Swap(&p.Reason); before == nil || *before != p.Reason {
		n.w.Notify(diagnosis.WarningMark + p.Reason)
	}
}
