package command

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// This file tells a long run of platforms with lookahead 0 what a short lookahead would gain.

const (
	// longRun is the least length of such a run, in samples. The second sample then costs little.
	longRun = 6
	// lookaheadShare is the most that the lookahead takes of the time between an entity's events.
	lookaheadShare = 0.001
)

// adviceOnLookahead samples the scenario again with a lookahead, and returns the sentences to add to
// the advice of p. They are empty if the run is short, or cannot have a lookahead.
func (e *Env) adviceOnLookahead(ctx context.Context, f planFlags, p *planJSON) string {
	r := p.run
	isPlainRun := r.sample != nil && !p.isFull && r.sweep == "" && r.plan.Pace == 0
	if !isPlainRun || !r.plan.Program.IsSequential() || p.Layouts[0].Wall < longRun*f.sample.Seconds() {
		return ""
	}
	lookahead := shortLookahead(p.EndTime * float64(p.Entities) / p.Events)
	flags := *f.RunFlags
	flags.Set = append(slices.Clip(flags.Set), "lookahead="+lookahead.String())
	f.RunFlags = &flags
	other, err := e.plan(ctx, f)
	if err != nil || other.run.sample == nil {
		return "" // a Go model lacks the key, and a radio without a least delay needs 0
	}
	best, now := other.Layouts[other.Recommended], p.Layouts[0].Wall
	if best.Wall >= now || best.Regions == 1 {
		return fmt.Sprintf(` With "lookahead: %v" it could use more, but would be no faster.`, lookahead)
	}
	return fmt.Sprintf(` With "lookahead: %v", which delays each request and each answer by that time, `+
		"%s would take %s instead of %s.", lookahead, best.name(), roughly(best.Wall), roughly(now))
}

// shortLookahead returns a power of ten from 1 ns to 1 s that is short beside the mean time between
// the events of an entity, in seconds.
func shortLookahead(betweenEvents float64) sim.Duration {
	d := sim.Second
	for d > 1 && d.Seconds() > lookaheadShare*betweenEvents {
		d /= 10
	}
	return d
}
