package gatekeeper

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// A journal first rolls over when it is full, so that a small run keeps all its inputs. From then
// on it rolls over whenever past inputs take a quarter of the limit, which keeps each roll-over
// short.

const noCheckpoints = "it rolls over only at checkpoints: use run --data DIR, or submit without --checkpoint-every none"

// checkRoom returns a reason for refusal if the inputs do not all fit into the journal. If a
// roll-over can make room, checkRoom requests one and returns a temporary error instead.
func (k *Keeper) checkRoom(s *gate.State, inputs []sim.Input) (reason string, err error) {
	size := s.Size
	for i := range inputs {
		size += gate.SizeOf(&inputs[i])
	}
	if size <= k.Limit || len(inputs) == 0 {
		return "", nil
	}
	full := fmt.Sprintf("the journal is full: it holds %d MiB", k.Limit>>20)
	if _, saves := k.owner.Kept(); !saves {
		return full + ", and " + noCheckpoints, nil
	}
	if size-s.SizeBefore(s.Fence()) > k.Limit {
		return full + " for times that the run has not reached: let time pass before sending more", nil
	}
	k.full.Store(true)
	text := full + ", and is waiting for a checkpoint to roll over"
	if failure := k.rollFailure.Load(); failure != nil {
		text = fmt.Sprintf("%s, and cannot roll over: %v", full, *failure)
	}
	return "", &participant.Error{Text: text, Temporary: true}
}

// tend rolls the journal over whenever that is due, until ctx is done.
func (k *Keeper) tend(ctx context.Context, notify func(message string)) {
	told := ""
	tell := func(message string) {
		if message != told && ctx.Err() == nil {
			notify(message)
		}
		told = message
	}
	for tick := time.Tick(watchEvery); wait.For(ctx, tick); {
		s := k.owner.Gate()
		if s.Size < k.Limit/4 && !k.full.Load() {
			wait.For(ctx, k.offered) // only inputs fill the journal
			continue
		}
		if _, saves := k.owner.Kept(); !saves {
			if s.Size > k.Limit/4*3 {
				tell(fmt.Sprintf("the journal will refuse inputs once it holds %d MiB, and is nearly full; %s",
					k.Limit>>20, noCheckpoints))
			}
			continue
		}
		at, err := k.rollIfDue(ctx, s)
		if err == nil {
			k.rollFailure.Store(nil)
		}
		switch {
		case err != nil:
			k.rollFailure.Store(&err)
			tell(fmt.Sprintf("the journal cannot roll over: %v; inputs wait while it is full", err))
			_ = wait.Sleep(ctx, time.Second) // before the next attempt; the loop sees the end of ctx
		case at > 0 && s.Forgotten.Before == 0:
			tell(fmt.Sprintf("the journal was full and has rolled over at %v: from now on, "+
				"the run can be repeated from its checkpoints, but not from its start", at))
		}
	}
}

// rollIfDue rolls the journal over if that is due. It returns the time before which inputs were
// forgotten, or 0.
func (k *Keeper) rollIfDue(ctx context.Context, s *gate.State) (sim.Time, error) {
	full := k.full.Load()
	if (!full && s.Forgotten.Before == 0) || s.Fence() == sim.Never {
		return 0, nil
	}
	at, err := k.run.Await(ctx, 0, 0)
	if err != nil || at.Ending {
		return 0, nil // a run that is recovering or over takes no checkpoint
	}
	passed := s.SizeBefore(at.Now)
	stuck := full && passed > 0 && at.Now >= s.Fence()
	if passed < k.Limit/4 && !stuck {
		return 0, nil
	}
	t := k.oldestThatFrees(s, (passed+1)/2)
	if t == 0 {
		if err := k.owner.Save(ctx); err != nil {
			return 0, err
		}
		t = k.oldestThatFrees(s, (passed+1)/2)
		if t == 0 {
			return 0, nil // the checkpoint had been begun earlier
		}
	}
	defer k.full.Store(false)
	return t, k.owner.Commit(ctx, gate.Change{Forget: t})
}

// oldestThatFrees returns the time of the oldest checkpoint at which a roll-over would free at
// least size bytes, or 0.
func (k *Keeper) oldestThatFrees(s *gate.State, size int) sim.Time {
	times, _ := k.owner.Kept()
	for _, t := range times {
		if t > s.Forgotten.Before && s.SizeBefore(t) >= size {
			return t
		}
	}
	return 0
}
