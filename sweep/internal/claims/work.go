package claims

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// A part with an idle lane looks again after a share of the time that it has waited, and at least
	// shortestPause. All wait for the leader, which therefore looks more often.
	shortestPause  = 25 * time.Millisecond
	followersShare = 3
	leadersShare   = 8
	// retryPause follows a request that has failed.
	retryPause = 2 * time.Second
	// standbys is the number of machines on which a part without work stays until the end.
	standbys = 2
)

// work claims and computes batches until there is an outcome.
func (c *Crew) work(ctx context.Context, w Worker) (Outcome, error) {
	h := newHand(ctx, w, c.Workers)
	defer c.stop(ctx, h)
	var trouble trouble
	for {
		outcome, err := c.step(ctx, h)
		c.noteProgress(h)
		if ended := cmp.Or(h.failure(), ctx.Err()); ended != nil {
			return working, ended
		}
		next := h.nextDue(c.nextLook(h))
		switch {
		case err == nil && outcome != working:
			return outcome, nil
		case err == nil:
			trouble.since = time.Time{}
		case c.goesOn(&trouble, err, h.idleLanes() < c.Workers):
			next = time.Now().Add(retryPause)
		default:
			return working, err
		}
		wait.Within(ctx, time.Until(next), h.wake)
	}
}

// step does all that is due. A new batch comes before the settling of the last, so that the lanes
// do not wait for uploads.
func (c *Crew) step(ctx context.Context, h *hand) (Outcome, error) {
	now := time.Now()
	h.giveBack(func(b *batch) bool { return !b.due.After(now) })
	if h.ctx.Err() != nil {
		return working, nil
	}
	if h.idleLanes() > 0 || now.Sub(c.looked) >= c.LostAfter {
		if err := c.lookAndTake(ctx, h); err != nil {
			return working, err
		}
	}
	if err := c.settle(ctx, h, now.Add(-lastSlices)); err != nil || len(h.held()) > 0 {
		c.setWaiting(false)
		return working, err
	}
	return c.whenIdle(ctx)
}

func (c *Crew) lookAndTake(ctx context.Context, h *hand) error {
	before := c.line
	if err := c.look(ctx); err != nil {
		return err
	}
	if c.line != before {
		c.idleSince = time.Now()
	}
	if c.hasEnded() {
		c.line = nil
	}
	h.giveBack(func(b *batch) bool {
		_, isClaimed := c.board.claims[c.claimFile(b.line, b.stretch)]
		return !isClaimed || b.line != c.line
	})
	h.abandon(func(l *line, runs stretch) bool { return l == c.line && !l.ran.covers(runs) })
	if c.hasEnded() || c.isDeposed() {
		return nil
	}
	if err := c.freeLost(ctx, h); err != nil {
		return err
	}
	if len(h.held()) == 0 && len(c.offers()) == 0 {
		if err := c.freeOverdue(ctx); err != nil {
			return err
		}
	}
	return c.take(ctx, h)
}

func (c *Crew) isDeposed() bool { return c.isLeader && (c.line == nil || c.line.id != c.led) }

// whenIdle decides what a part does that holds no batch.
func (c *Crew) whenIdle(ctx context.Context) (Outcome, error) {
	isOver := c.line == nil || c.line.isFinished()
	switch {
	case c.isDeposed():
		c.isLeader = false
		return working, ErrDeposed
	case c.hasEnded():
		return Ended, nil
	case isOver && c.isLeader:
		return roundIsOver, nil
	case isOver && !c.isListed(c.leadFile()):
		return c.takeLead(ctx)
	case len(c.offers()) > 0:
		return working, nil
	}
	c.setWaiting(time.Since(c.idleSince) >= beatPeriod(c.LostAfter))
	if c.isLeader || c.standby != "" || c.line == nil || !c.line.IsLast {
		return working, nil
	}
	return c.standByOrLeave(ctx)
}

func (c *Crew) takeLead(ctx context.Context) (Outcome, error) {
	isCreated, err := c.Store.Create(ctx, c.leadFile(), claimContent(c.name, 0))
	if err != nil || !isCreated {
		return working, err
	}
	c.isLeader = true
	c.setWaiting(false)
	// Parts that start from now on must not work on an abandoned round. Lead tries again.
	_ = c.remove(ctx, c.listed("", roundSuffix)...)
	return Leads, nil
}

// standByOrLeave lets a part leave once it has seen others stand by: one on its own machine, or
// those on two machines.
func (c *Crew) standByOrLeave(ctx context.Context) (Outcome, error) {
	own, others := c.file(standbyPrefix+c.Machine, claimSuffix), c.listed(standbyPrefix, claimSuffix)
	if c.isListed(own) {
		others = []string{own}
	} else if len(others) < standbys {
		isCreated, err := c.Store.Create(ctx, own, claimContent(c.name, 0))
		if isCreated {
			c.standby = own
		}
		return working, err
	}
	if time.Since(c.joined) < beatPeriod(c.LostAfter) { // It cannot have seen all others beat.
		return working, nil
	}
	for _, name := range others[:min(len(others), standbys)] {
		claim, err := c.Store.Get(ctx, name)
		if p := c.pulses[holderOf(claim)]; err != nil || !p.hasBeaten || p.silent >= c.LostAfter/2 {
			return working, err
		}
	}
	return Leaves, nil
}

func (c *Crew) setWaiting(is bool) {
	if is == c.isWaiting {
		return
	}
	c.isWaiting = is
	c.OnWaiting(is)
}

// nextLook returns when the part lists the store again, unless a lane becomes idle before.
func (c *Crew) nextLook(h *hand) time.Time {
	if h.idleLanes() == 0 {
		return c.looked.Add(c.LostAfter)
	}
	pause := time.Since(c.idleSince) / followersShare
	if c.isLeader {
		pause = time.Since(c.idleSince) / leadersShare
	}
	pause = min(max(pause, shortestPause), beatPeriod(c.LostAfter))
	// The jitter keeps the parts from competing for each claim.
	return time.Now().Add(pause - rand.N(pause/4+1))
}

// stop ends the runs in progress, and settles all batches. The finished runs do not wait for those
// that store checkpoints, since the machine may go first.
func (c *Crew) stop(ctx context.Context, h *hand) {
	h.cancel()
	h.giveBack(func(*batch) bool { return true })
	settle := func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWrites)
		defer cancel()
		_ = c.settle(ctx, h, time.Now().Add(3*longestBatch)) // Leave sees what is left.
	}
	ended := wait.Go(h.ended.Wait)
	if !wait.Within(context.WithoutCancel(ctx), lastSlices, ended) {
		settle()
		<-ended
	}
	settle()
	c.noteProgress(h)
}

// trouble is a series of failed requests.
type trouble struct {
	// since is when it began, or when the last run ended, and zero if there is none.
	since time.Time
}

// goesOn reports whether to try again after an error, and tells the user when trouble begins.
func (c *Crew) goesOn(t *trouble, err error, isBusy bool) bool {
	isNew := t.since.IsZero()
	if isNew || isBusy {
		t.since = time.Now()
	}
	failingFor := max(time.Since(t.since), 1)
	if isBusy {
		failingFor = 0
	}
	goesOn := c.Retries(err, failingFor)
	if goesOn && isNew {
		c.Notify(fmt.Sprintf("%v; the sweep continues and will retry", err))
	}
	return goesOn
}

// persist calls request until it succeeds, or its error is not worth retrying.
func (c *Crew) persist(ctx context.Context, request func() error) error {
	var t trouble
	for {
		err := request()
		if err == nil || ctx.Err() != nil || !c.goesOn(&t, err, false) || wait.Sleep(ctx, retryPause) != nil {
			return err
		}
	}
}
