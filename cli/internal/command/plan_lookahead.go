package command

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// This file finds the shortest lookahead that pays for a long run of platforms in one region.

const (
	// longRun is the least length of such a run, in samples. Further samples then cost little.
	longRun = 6
	// mostLookaheads is the number of lookaheads that are sampled at most.
	mostLookaheads = 3
)

// lookaheadJSON describes a lookahead with which a run would be faster.
type lookaheadJSON struct {
	Lookahead float64 `json:"lookahead_s"`
	Workers   int     `json:"workers"`
	Wall      float64 `json:"wall_s"`
	// Answers come from runs with so many Seeds, up to the simulated time Until.
	Until   float64     `json:"until_s"`
	Seeds   int         `json:"seeds"`
	Answers []shiftJSON `json:"answers"`

	lookahead sim.Duration
	// failure says why the answers could not be compared.
	failure error
}

// adviseOnLookahead samples the scenario again with lookaheads, and adds what it finds to p.
func (e *Env) adviseOnLookahead(ctx context.Context, f planFlags, p *planJSON) {
	r := p.run
	isPlainRun := r.sample != nil && !p.isFull && r.sweep == "" && r.plan.Pace == 0
	if !isPlainRun || !r.plan.Program.IsSequential() {
		return
	}
	now := p.Layouts[0].Wall
	switch {
	case now < longRun*f.sample.Seconds():
		p.Advice += fmt.Sprintf(" No lookahead was tried, because the run is shorter than %d samples.", longRun)
		return
	case f.workerCount() == 1:
		p.Advice += " To see whether a lookahead would pay on more cores, pass --workers."
		return
	}
	best, err := e.fastestLookahead(ctx, f, p)
	switch {
	case best == nil && err != nil: // a Go model lacks the key, and a radio without a least delay needs 0
		problem, _, _ := strings.Cut(err.Error(), "\n")
		p.Advice += " A lookahead could not be tried: " + summary.OneLine(problem)
	case best == nil:
		p.Advice += " A lookahead would not pay, because only a very long one would hold enough events."
	case now < forecast.PayingGain(best.Workers)*best.Wall:
		p.Advice += fmt.Sprintf(` A lookahead would hardly pay: at best, with "lookahead: %v", %d workers would take %s.`,
			asInScenario(best.lookahead), best.Workers, roughly(best.Wall))
	default:
		p.Advice += fmt.Sprintf(` The shortest lookahead that pays is "lookahead: %v": %d workers would take %s instead of %s. `+
			"It delays each request and each answer by that time.",
			asInScenario(best.lookahead), best.Workers, roughly(best.Wall), roughly(now))
		best.compareAnswers(ctx, f, r)
		p.WithLookahead = best
	}
}

// fastestLookahead samples rising lookaheads until one pays, and returns the fastest so far.
func (e *Env) fastestLookahead(ctx context.Context, f planFlags, p *planJSON) (best *lookaheadJSON, _ error) {
	workers, now := f.workerCount(), p.Layouts[0].Wall
	hopeful := p.run.sample.HopefulLookaheads(workers)
	for _, d := range hopeful[:min(len(hopeful), mostLookaheads)] {
		flags := f.withLookahead(d)
		flags.Nodes = 1
		other, err := e.plan(ctx, flags)
		if err == nil && other.run.sample == nil {
			err = other.run.tooLarge
		} else if err == nil {
			err = other.run.sample.Full
		}
		if err != nil {
			return best, fmt.Errorf("with %v: %w", asInScenario(d), err)
		}
		alone := now * p.run.sample.Overhead(other.run.sample)
		wall := alone * other.Layouts[len(other.Layouts)-1].Wall / other.Layouts[0].Wall
		if wall > 0 && (best == nil || wall < best.Wall) {
			best = &lookaheadJSON{Lookahead: d.Seconds(), Workers: workers, Wall: wall, lookahead: d}
		}
		if now >= forecast.PayingGain(workers)*wall {
			break
		}
	}
	return best, nil
}

func (f planFlags) withLookahead(d sim.Duration) planFlags {
	f.RunFlags = new(*f.RunFlags)
	f.Set = append(slices.Clip(f.Set), "lookahead="+asInScenario(d))
	return f
}

// asInScenario writes a duration for a scenario, in which m means metres.
func asInScenario(d sim.Duration) string {
	if d%sim.Minute == 0 {
		return fmt.Sprintf("%d min", d/sim.Minute)
	}
	return d.String()
}
