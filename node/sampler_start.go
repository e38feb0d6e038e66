package node

import (
	"cmp"
	"context"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/sim"
)

// This file limits a sample's time and memory, and counts the population that its handlers create.

const (
	// leastStartTime is the wall time that the start events get even in a shorter sample.
	leastStartTime = time.Second
	// handlerWait is how long a sample waits for a start handler that runs beyond a limit.
	handlerWait = time.Second
)

// limited returns a context that ends after a wall time, or when the memory runs out. That also
// ends the time slice, and a handler that spawns. stop returns the error of a lack of memory.
func (s *Sampler) limited(ctx context.Context, wall time.Duration) (_ context.Context, stop func() error) {
	ctx, cancel := context.WithTimeout(ctx, wall)
	ctx, stopWatching := footprint.Watch(ctx, s.guard)
	s.r.world.abandoned = footprint.Abandoned(ctx)
	stopPreempting := context.AfterFunc(ctx, s.stepper.Preempt)
	return ctx, func() error {
		defer cancel()
		stopPreempting()
		return stopWatching()
	}
}

// runStart runs the start events of the scenario's entities.
func (s *Sampler) runStart(ctx context.Context, wall time.Duration) error {
	limited, stop := s.limited(ctx, wall)
	var err error
	done := wait.Go(func() { // a handler may exit its goroutine
		err = s.runPeriod(limited, 0, func() sim.Time {
			if s.r.events < s.starts {
				return 1
			}
			return 0
		})
	})
	wait.For(limited, done)
	isCut := limited.Err() != nil
	reason := cmp.Or(stop(), ErrSampleTooShort)
	switch {
	case !isCut:
		return cmp.Or(s.stepper.Failure(), err)
	case !wait.Within(ctx, handlerWait, done):
		return &forecast.Unstarted{Reason: reason, InStart: true, Share: 1}
	}
	u := s.unstarted(reason)
	u.InStart = true
	if s.r.events <= s.starts {
		u.Share = s.startedShare()
	}
	return u
}

func (s *Sampler) unstarted(reason error) *forecast.Unstarted {
	spawned := max(s.r.ents.len()-len(s.prog.EntityKind), 0)
	return &forecast.Unstarted{Reason: reason, Share: 1, Spawned: spawned}
}

// startedShare returns forecast.Unstarted.Share. Start events run in the order of IDs.
func (s *Sampler) startedShare() float64 {
	e, kinds := s.r.self, s.prog.EntityKind
	if e == nil || e.id == 0 || e.id > sim.EntityID(len(kinds)) {
		return 1
	}
	var started, all float64
	for i, kind := range kinds {
		if kind == e.kind {
			all++
			if i < int(e.id) {
				started++
			}
		}
	}
	return started / all
}

// population counts what exists now.
func (s *Sampler) population() forecast.Population {
	r := s.r
	p := forecast.Population{StateKilobytes: r.world.stateKilobytes()}
	for kind, table := range r.world.declared.Agents {
		if table == nil {
			continue
		}
		r.ents.each(func(_ uint32, e *entity) {
			if int(e.kind) == kind {
				p.Holders++
				p.Agents += table.Len(r.kinds[kind].store.At(e.state))
			}
		})
	}
	return p
}
