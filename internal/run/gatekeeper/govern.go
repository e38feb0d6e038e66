package gatekeeper

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/sim"
)

// The lead is the wall time for which a run can continue without its governor. A change of the stretch
// takes effect after that much of the run's former work.
const (
	// LeadInProcess is the least lead in one process, and LeadOnNodes where each bound is in a log.
	LeadInProcess, LeadOnNodes = 200 * time.Millisecond, 400 * time.Millisecond
	// longestLead bounds the lead that slow commits ask for.
	longestLead = 2 * time.Second
	// retryAfter is the wait after a failed reading or commit.
	retryAfter = 20 * time.Millisecond
)

// Governing says how a keeper changes the stretch of its run.
type Governing struct {
	Gauge  live.Gauge
	Limits governor.Limits
	// Lead is the least lead.
	Lead time.Duration
	// Notify is called once when the run stretches, and once when that is not enough.
	Notify func(message string)
}

// Govern applies the decisions of the run's governor, until the run may go to its end or ctx is
// done. It returns at once if the run has no governor. All that it must remember is in the gate, so
// another keeper can take over at any time.
func (k *Keeper) Govern(ctx context.Context, how Governing) {
	if !k.owner.Gate().IsGoverned() {
		return
	}
	g := governing{Governing: how, keeper: k, governor: governor.New(how.Limits), began: time.Now()}
	for !k.owner.Gate().Governor.Done && ctx.Err() == nil {
		if err := g.turn(ctx); err != nil { // The run is being recovered, or is ending.
			_ = wait.Sleep(ctx, retryAfter) // the loop sees the end of ctx
		}
	}
}

// governing is the state of Govern.
type governing struct {
	Governing
	keeper   *Keeper
	governor *governor.Governor
	began    time.Time
	// wake is the time that the run must reach for the next turn.
	wake sim.Time
	// slowest is the duration of the slowest recent commit.
	slowest time.Duration

	toldStretch, toldBehind, toldFailure bool
}

// turn waits for the run, and commits one decision.
func (g *governing) turn(ctx context.Context) error {
	r, err := g.Gauge.Gauge(ctx, g.wake, time.Second)
	if err != nil {
		return err
	}
	if r.Now < g.wake { // After a rollback, the run counts as arrived while it repeats its past.
		_ = wait.Sleep(ctx, time.Millisecond) // the commit sees the end of ctx
	}
	was := g.keeper.owner.Gate().Governor
	lead := max(g.Lead, min(4*g.slowest, longestLead))
	d := g.governor.Decide(time.Since(g.began), r, was.State, lead)
	if r.Ending {
		d = governor.Decision{Factor: was.Factor, Bound: g.Limits.End}
	}
	g.wake = 0
	change := was.Change(d, g.Limits.End)
	if !change.IsMereBound() || change.Bound > was.Bound {
		if err := g.commit(ctx, change); err != nil {
			return err
		}
	}
	g.wake = d.Wake
	g.tell(d, g.keeper.owner.Gate().Governor)
	return nil
}

// commit makes a change. If the journal does not take another factor, the run keeps the old one.
func (g *governing) commit(ctx context.Context, c gate.Change) error {
	owner := g.keeper.owner
	if len(c.Inputs) > 0 {
		_, _ = g.keeper.checkRoom(owner.Gate(), c.Inputs) // it only has to ask for a roll-over
		defer wait.Signal(g.keeper.offered)
	}
	began := time.Now()
	err := owner.Commit(ctx, c)
	if err == nil {
		g.slowest = max(g.slowest-g.slowest/16, time.Since(began))
		return nil
	}
	if len(c.Inputs) == 0 || owner.Gate().Governor.Next == c.Next {
		return err
	}
	c.Inputs = nil
	if owner.Commit(ctx, c) != nil {
		return err
	}
	if !g.toldFailure {
		g.Notify(fmt.Sprintf("the stretch stays as it is for now, because %v", err))
	}
	g.toldFailure = true
	return nil
}

func (g *governing) tell(d governor.Decision, now *gate.Governor) {
	if now.Factor > 1 && !g.toldStretch {
		g.toldStretch = true
		g.Notify(fmt.Sprintf("the run has fallen behind its pace, and gives up detail to catch up: from %v, periods "+
			"stretch up to %d times until the overload is over; --stretch off prevents that", wording.SpokenTime(now.Since), now.Factor))
	}
	if d.Overwhelmed && !g.toldBehind && g.Limits.Most > 1 {
		g.toldBehind = true
		g.Notify(fmt.Sprintf("the run still falls behind its pace at its largest stretch, %d: "+
			"lower the pace, use more workers, or let the model stretch further", g.Limits.Most))
	}
}
