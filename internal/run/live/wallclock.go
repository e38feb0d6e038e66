package live

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// lagEvery is the interval at which the lag is measured between wall-clock events, so that a pause
// between two events is not mistaken for lag.
const lagEvery = 100 * time.Millisecond

// wallClock calls the functions that a model has given to sim.Builder.OnWallClock.
type wallClock struct {
	ctx   context.Context
	began time.Time

	// mu is held during calls of progress and warn, so that neither is called after the stop.
	mu       sync.Mutex
	progress func() api.Progress
	warn     func(string)
	lag      lbts.Lag
}

// StartWallClock starts a model's wall-clock events. progress must set Phase, Now and Pace. stop
// does not wait for a call into the model that is in progress.
func StartWallClock(
	events []sim.WallClockEvent, progress func() api.Progress, warn func(string),
) (stop func()) {
	if len(events) == 0 {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	w := &wallClock{ctx: ctx, began: time.Now(), progress: progress, warn: warn}
	go w.repeat(sim.WallClockEvent{Every: lagEvery, Call: func(sim.Clock) {}})
	for _, e := range events {
		go w.repeat(e)
	}
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		cancel()
	}
}

func (w *wallClock) repeat(e sim.WallClockEvent) {
	defer func() { w.ended(e, recover()) }()
	for tick := time.Tick(e.Every); ; wait.For(w.ctx, tick) {
		clock, running := w.read()
		if !running {
			return
		}
		e.Call(clock)
	}
}

func (w *wallClock) read() (clock sim.Clock, running bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx.Err() != nil {
		return clock, false
	}
	p := w.progress()
	due := p.Pace
	if p.Phase != control.Running {
		due = 0
	}
	return sim.Clock{Now: p.Now, Paused: p.Phase == control.Paused, Pace: p.Pace, Behind: w.lag.Move(time.Since(w.began), p.Now, due)}, true
}

// ended warns if the goroutine that calls e has ended before the run.
func (w *wallClock) ended(e sim.WallClockEvent, panicked any) {
	what := "exited its goroutine"
	if panicked != nil {
		what = fmt.Sprintf("panicked with %.200q", fmt.Sprint(panicked))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx.Err() == nil {
		w.warn(fmt.Sprintf("the model's wall-clock event (every %v) %s and will not be called again; the run continues", e.Every, what))
	}
}
