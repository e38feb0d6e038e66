package sweep

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

const (
	defaultLostAfter = time.Minute
	// A waiting part pauses between two looks for at least minLookPause, and for lookPausePerFile
	// more for each heartbeat that it has to list.
	minLookPause     = 50 * time.Millisecond
	lookPausePerFile = 5 * time.Millisecond
)

// crew is a part's view of the parts that share its output store and merge by themselves.
//
// A share has a heartbeat from its start until it is finished and, if it was the last, merged. To
// take over a share that has gone silent is to do what a restart of its part would do. Nothing here
// needs to be exclusive: a run that is done twice has the same row, and a merge the same bytes.
type crew struct {
	*Sweep
	Options
	store   *outputStore
	machine string
	// pulses holds the heartbeats of the last listing, by file.
	pulses map[string]pulse
	// observed is the time of that listing.
	observed time.Time
	// progress is the sum over the shares that this process has run.
	progress Progress
	// replaced is execution.replaced for all those shares.
	replaced []string
}

// runInCrew runs a part, and then sees to it that the sweep gets merged.
func (s *Sweep) runInCrew(ctx context.Context, o Options) (*Summary, error) {
	store, err := openForWriting(ctx, o.Out)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	c := &crew{Sweep: s, Options: o, store: store, machine: thisMachine()}
	for share := &o.Part; share != nil; {
		result, allStarted, err := c.complete(ctx, *share)
		// A part that has not started may be waiting for this part's machine, so this part does not
		// wait.
		if result != nil || err != nil || !allStarted {
			return result, err
		}
		if share, err = c.watch(ctx); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// complete runs a share, and merges if no other is unfinished. Every share is marked as finished
// before the others are checked, so the last one sees that all are.
func (c *crew) complete(ctx context.Context, share Part) (result *Summary, allStarted bool, err error) {
	attempts.FromContext(ctx).SetWaiting(false)
	endBeat, err := c.beat(ctx, c.beatName(share))
	if err != nil {
		return nil, false, err
	}
	// After a signal or a failure of the store, others can do what is left. They would only repeat
	// any other error.
	defer func() {
		endBeat(err == nil || errors.As(err, new(*Failure)) || usage.Is(err) || errors.As(err, new(scenario.Problems)))
	}()
	o, before := c.Options, c.progress
	o.Part, o.Progress = share, func(p Progress) {
		p.Done += before.Done
		p.Reused += before.Reused
		p.Failed += before.Failed
		c.progress, p.Events = p, p.Events+before.Events
		c.Progress(p)
	}
	e := c.newExecution(o)
	if _, err := e.run(ctx, nil, false); err != nil {
		return nil, false, err
	}
	// In this order, a share that finishes meanwhile is in at least one of the listings.
	alive, err := c.store.List(ctx, aliveDir)
	if err == nil {
		c.store.sizes, err = c.store.List(ctx, ledgerDir)
	}
	if err != nil {
		return nil, false, err
	}
	c.replaced = append(c.replaced, e.replaced...)
	left := unfinished([]*outputStore{c.store}, c.rule, share.Of, c.acceptsFinisher)
	if len(left) == 0 {
		result, err = c.merge(ctx, share)
		return result, true, err
	}
	absent := slices.DeleteFunc(left, func(p Part) bool {
		_, has := alive[c.beatName(p)]
		return has
	})
	c.warnOfOtherSweep(ctx, absent)
	return nil, len(absent) == 0, nil
}

// acceptsFinisher reports whether a part counts as finished if the given build has finished it. A
// build whose rows this program has replaced in its own share is not accepted, since the other
// parts of this program are about to replace that build's rows too.
func (c *crew) acceptsFinisher(build string) bool {
	return len(c.replaced) == 0 || (build != "" && !slices.Contains(c.replaced, build))
}

// warnOfOtherSweep says so if one of the given parts has last worked on another sweep. That is no
// error, because a scheduler may be about to start the part again.
func (c *crew) warnOfOtherSweep(ctx context.Context, parts []Part) {
	for _, part := range parts {
		if _, started := c.store.sizes[markerName(part)]; !started {
			continue
		}
		var last marker
		if err := c.store.read(ctx, markerName(part), &last); err != nil {
			c.Notify(diagnosis.WarningMark + fmt.Sprintf("cannot tell which sweep part %v has run: %v", part, err))
			return
		}
		if last.Rule != c.rule {
			c.Notify(diagnosis.WarningMark + fmt.Sprintf("part %v ran with a different scenario, input file, seed, "+
				"sweep setting or default of the model than this part, so nothing is merged: run all parts with the same ones, "+
				"or finish the sweep of the part that started last with %s sweep merge %s --complete",
				part, c.Program, usage.Quote(c.Out)))
			return
		}
	}
}

// merge writes the results. In a directory, parts use its lock to merge one at a time. The lock
// only saves work and is not required, since a lost machine may hold it for ever.
func (c *crew) merge(ctx context.Context, share Part) (*Summary, error) {
	const lockRetry = 100 * time.Millisecond
	c.Notify(fmt.Sprintf("part %v is done, and no others remain: merging", share))
	o := c.Options
	o.Part = Part{}
	sayWaiting := sync.OnceFunc(func() {
		c.Notify(fmt.Sprintf("waiting up to %v for another process that is writing to %s", c.LostAfter, c.store))
	})
	for began := time.Now(); ; {
		result, err := c.newExecution(o).run(ctx, []*outputStore{c.store}, share == c.Part && time.Since(began) < c.LostAfter)
		if !errors.Is(err, saved.ErrOutputLocked) {
			return result, err
		}
		if sayWaiting(); wait.Sleep(ctx, lockRetry) != nil {
			return nil, ctx.Err()
		}
	}
}

// watch waits until a share is lost, and returns it. It returns nil once no share is left, or once
// all are alive and enough other parts watch them.
func (c *crew) watch(ctx context.Context) (lost *Part, err error) {
	attempts.FromContext(ctx).SetWaiting(true)
	endBeat, err := c.beat(ctx, c.watchName())
	if err != nil {
		return nil, err
	}
	defer func() { endBeat(!isStoreFailure(err) || ctx.Err() != nil) }()
	var saidAt time.Time
	began := time.Now()
	said := 0
	wasEmpty := false
	for {
		if err := c.look(ctx); err != nil {
			return nil, err
		}
		shares := c.shares()
		silent := slices.DeleteFunc(slices.Clone(shares), func(p pulse) bool { return p.silent < c.LostAfter })
		switch {
		case len(silent) > 0:
			// At random, so that several waiting parts spread over the shares of a lost machine.
			p := silent[rand.N(len(silent))].part
			c.Notify(fmt.Sprintf("part %v has been silent for %v: taking over its share", p, c.LostAfter))
			return &p, nil
		case len(shares) == 0 && wasEmpty: // one listing can miss a file that is being replaced
			return nil, nil
		case len(shares) == 0:
		case c.watchedByOthers() && !slices.ContainsFunc(shares, func(p pulse) bool { return !c.beating(p) }):
			return nil, nil
		case len(shares) != said && time.Since(saidAt) >= c.LostAfter:
			said, saidAt = len(shares), time.Now()
			c.sayWaiting(shares)
		}
		wasEmpty = len(shares) == 0
		pause := minLookPause
		if !wasEmpty {
			pause = min(max(time.Since(began)/8, pause+time.Duration(len(c.pulses))*lookPausePerFile), c.beatEvery()/2)
		}
		// The jitter lets one of several waiting parts be the first to take a share.
		if wait.Sleep(ctx, pause-rand.N(pause/2)) != nil {
			return nil, ctx.Err()
		}
	}
}

// look observes the heartbeats.
func (c *crew) look(ctx context.Context) error {
	return persist(ctx, c.Notify, func() error {
		sizes, err := c.store.List(ctx, aliveDir)
		if err == nil {
			c.observe(sizes)
		}
		return err
	})
}

// shares returns the pulses of the shares, by index.
func (c *crew) shares() (list []pulse) {
	for _, p := range c.pulses {
		if p.machine == "" {
			list = append(list, p)
		}
	}
	slices.SortFunc(list, func(a, b pulse) int { return a.part.Index - b.part.Index })
	return list
}

// watchedByOthers reports whether this part may stop waiting: two other live parts are waiting, and
// this part would not add a second machine to theirs. Only parts with lower indexes count, so that
// two parts never both leave because each relies on the other.
func (c *crew) watchedByOthers() bool {
	n, machines := 0, map[string]bool{}
	for _, p := range c.pulses {
		if p.machine != "" && p.part.Index < c.Part.Index && c.beating(p) {
			n, machines[p.machine] = n+1, true
		}
	}
	return n >= 2 && (len(machines) >= 2 || machines[c.machine])
}

func (c *crew) sayWaiting(shares []pulse) {
	which := fmt.Sprint("part ", shares[0].part)
	if len(shares) > 1 {
		which = fmt.Sprintf("%d parts, such as %v", len(shares), shares[0].part)
	}
	c.Notify(fmt.Sprintf("part %v is done and is waiting for %s, to take over from any that is silent for %v",
		c.Part, which, c.LostAfter))
}
