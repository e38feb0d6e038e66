package gatekeeper

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
)

// watchEvery is the wall time between two checks for silent participants.
const watchEvery = 50 * time.Millisecond

// Watch enforces the terms of participants that stay silent for too long, until ctx is done.
// Silence counts only while the run waits for a participant and has no call from it. Watch calls
// notify for each participant that it releases. It also rolls the journal over.
func (k *Keeper) Watch(ctx context.Context, notify func(message string)) {
	defer wait.Beside(ctx, func(ctx context.Context) { k.tend(ctx, notify) })()
	if !limitsSilence(k.owner.Gate()) { // the terms of participants never change
		<-ctx.Done()
		return
	}
	for tick := time.Tick(watchEvery); wait.For(ctx, tick); {
		var holding []gate.Participant
		at, err := k.run.Await(ctx, 0, 0)
		if err == nil {
			holding = k.owner.Gate().Holding(at.Now, at.Ending)
		}
		for _, p := range k.overdue(holding, time.Now()) {
			what := fmt.Sprintf("was silent for %v at %v", p.Silence, at.Now)
			// After an error, the next check tries again.
			if k.lose(ctx, p, at.Ending, what) == nil && (p.Release || at.Ending) {
				notify(fmt.Sprintf("participant %s %s; the run continues without it", p.Name, what))
			}
		}
	}
}

// limitsSilence reports whether any participant can be lost through silence.
func limitsSilence(s *gate.State) bool {
	return s != nil && slices.ContainsFunc(s.Participants, func(p gate.Participant) bool {
		return p.Silence > 0
	})
}

// overdue returns those of the participants that hold the run whose silence has passed their limit.
func (k *Keeper) overdue(holding []gate.Participant, now time.Time) (list []gate.Participant) {
	k.mu.Lock()
	defer k.mu.Unlock()
	since := map[string]time.Time{}
	for _, p := range holding {
		c := k.caller(p.Name)
		if c.calls > 0 || p.Silence == 0 {
			continue
		}
		since[p.Name] = c.silentSince
		if c.silentSince.IsZero() {
			since[p.Name] = now
		}
		if now.Sub(since[p.Name]) >= p.Silence {
			list = append(list, p)
		}
	}
	for name, c := range k.callers {
		c.silentSince = since[name]
	}
	return list
}

// lose releases a participant, or stops the run. A run that is complete is never stopped.
func (k *Keeper) lose(ctx context.Context, p gate.Participant, complete bool, what string) error {
	if p.Release || complete {
		return k.owner.Commit(ctx, gate.Change{Participant: p.Name, Gone: "it " + what + ", and was released"})
	}
	return k.owner.Stop(ctx, "participant "+p.Name+" "+what)
}
