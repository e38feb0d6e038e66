package queues

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/basics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file warns, at the end of a run, of work that restarts for ever. Neither states nor series
// hold the history of a piece of work, and they cannot be extended, since they are part of released
// digests and samples. So the uninterrupted times that the work can get are computed from the
// settings.

const (
	// leastOutlook is how far beyond the end of a run the shifts are searched, at least.
	leastOutlook = 366 * 24 * sim.Hour
	// mostSteps limits that search.
	mostSteps = 1_000_000
	// manyRestarts is the number of restarts from which a request may be taken for stuck.
	manyRestarts = 5
)

// restarter is a tool or a resource.
type restarter struct {
	slot *platform.Slot
	// shifts is the setting whose steps restart work. It is nil if none do.
	shifts   *platform.Number
	failures *basics.Failures
	// onFailure is set if a failure restarts work.
	onFailure bool
}

// obstacle says why work that takes a time can never finish, and what to do, or returns "".
// isEnough reports whether a value of r.shifts lets the work go on.
func (r restarter) obstacle(
	f *sim.Final, p *platform.Platform, takes sim.Duration, isEnough func(float64) bool,
) string {
	if r.shifts != nil {
		if longest := longestShift(f, p, *r.shifts, takes, isEnough); 0 < longest && longest < takes {
			return fmt.Sprintf("the longest shift lasts %v, so it restarts for ever: "+
				"use shift_end: resume or finish, or limit the time of the work", longest)
		}
	}
	if r.onFailure {
		if longest, tooShort := r.failures.LongestUptime(r.slot, p, f.End, takes); tooShort {
			return fmt.Sprintf("the longest stretch between failures that it can expect is about %v, so it "+
				"keeps restarting: use on_failure: resume, or limit the time of the work", rounded(longest))
		}
	}
	return ""
}

// longestShift returns the longest time, from the second half of the run on, for which a setting
// stays high enough for the work. It stops at the first such time that lasts as long as wanted.
func longestShift(
	f *sim.Final, p *platform.Platform, setting platform.Number, wanted sim.Duration,
	isEnough func(float64) bool,
) (longest sim.Duration) {
	half := f.End / 2
	horizon := f.End.Add(max(sim.Duration(f.End), leastOutlook))
	now := max(half-sim.Time(wanted), 0)
	start := now
	for step := 0; step < mostSteps && now < horizon && longest < wanted; step++ {
		value, next := setting.At(p, now)
		if !isEnough(value) {
			start = next
		} else if next > half {
			longest = max(longest, next.Sub(start))
		}
		now = next
	}
	return longest
}

// rounded leaves out the fractions of a second of all but short times.
func rounded(d sim.Duration) sim.Duration {
	if d < sim.Minute {
		return d
	}
	return d - d%sim.Second
}

func (r restarter) warn(f *sim.Final, p *platform.Platform, what string, takes sim.Duration, why string) {
	f.Warn(warning.EndlessRestart, r.slot.String(), "%s: %s needs %v without interruption, but %s",
		partOf(f, r.slot, p.ID()), what, rounded(takes), why)
}

// partOf names a part for a warning, with its platform if there can be several.
func partOf(f *sim.Final, slot *platform.Slot, owner sim.EntityID) string {
	if slot.Single() {
		return slot.String()
	}
	return slot.String() + " of " + slot.World().Describe(f, owner)
}

// watchRestarts warns of the first tool whose piece cannot finish. It is for Slot.Later.
func (t *tool) watchRestarts() {
	r := restarter{
		slot:      t.slot,
		failures:  platform.Shared[basics.Failures](t.slot),
		onFailure: t.OnFailure == restartHold,
	}
	if t.Open.Changes() && t.ShiftEnd == restartHold {
		r.shifts = &t.Open
	}
	mayScrap := t.interrupted.Heard(t.slot.Template()) && (t.slot.Uses("cancel") || t.slot.Spawned())
	if mayScrap || (r.shifts == nil && !r.onFailure) {
		return
	}
	t.slot.OnResults(func(f *sim.Final) {
		why := ""
		t.slot.Each(f, func(p *platform.Platform) {
			state := t.state.Of(p)
			if why != "" || !state.Loaded {
				return
			}
			why = r.obstacle(f, p, state.Whole, func(open float64) bool { return open > 0 })
			if why != "" {
				r.warn(f, p, "its piece", state.Whole, why)
			}
		})
	})
}

// watchRestarts warns of the first request that cannot finish. It is for Slot.Later.
func (in *interrupter) watchRestarts() {
	r := restarter{
		slot:      in.slot,
		failures:  in.failures,
		onFailure: in.OnFailure == restartHold,
	}
	if in.Capacity.Changes() && in.ShiftEnd == restartHold && !in.resizing.Used() {
		r.shifts = &in.Capacity
	}
	if !slices.Contains([]string{in.Preemption, in.ShiftEnd, in.OnFailure}, restartHold) {
		return
	}
	in.slot.OnResults(func(f *sim.Final) {
		waits := in.line.series.wait.byPlatform(f)
		pauses := in.pauseLengths.byPlatform(f)
		why := ""
		in.slot.Each(f, func(p *platform.Platform) {
			for _, b := range in.own.Of(p).Begun {
				if why != "" || b.IsGapInState() || b.Job.What.Hold == sim.Forever {
					continue
				}
				why = in.obstacle(f, p, r, &b, waits.of(p.ID()), pauses.of(p.ID()))
				if why != "" {
					what := "the request of " + in.slot.World().Describe(f, b.Job.What.User)
					r.warn(f, p, what, b.Job.What.Hold, why)
				}
			}
		})
	})
}

// longestOf returns the longest of a sample of durations, or 0 if the sample has none.
func longestOf(seconds sim.Stats) float64 {
	if seconds.Count == 0 {
		return 0
	}
	return seconds.Max
}

// obstacle is restarter.obstacle for a request. No setting tells when rules and urgent requests
// will interrupt. But if a request is much older than its hold and all pauses together, it must
// have restarted often.
func (in *interrupter) obstacle(
	f *sim.Final, p *platform.Platform, r restarter, b *begun, waits, pauses sim.Stats,
) string {
	request := b.Job.What
	latestGrant := max(b.Job.Since.Add(sim.FromSeconds(longestOf(waits))), f.WarmUp())
	underWay := in.lastChange(p, b).Sub(latestGrant)
	ticket := in.lending.tickets[request.Ticket]
	mayLeave := ticket.signals[interrupted].Heard(ticket.slot.Template())
	if mayLeave && b.Number != 0 && underWay <= 0 {
		return ""
	}
	fits := func(capacity float64) bool { return capacity >= float64(request.Amount) }
	if why := r.obstacle(f, p, request.Hold, fits); why != "" {
		return why
	}
	restarts := int64(underWay.Seconds() / (request.Hold.Seconds() + longestOf(pauses) + 1e-9))
	isLasting := underWay.Seconds() >= notableLeftOut*f.Period().Seconds()
	if restarts < manyRestarts || !isLasting {
		return ""
	}
	return fmt.Sprintf("no stretch since %v has been that long, and it has been interrupted at least %d "+
		"times: let interrupted work resume, or limit its time", b.Job.Since, restarts)
}

// lastChange returns when a request was last granted, interrupted or resumed.
func (in *interrupter) lastChange(p *platform.Platform, b *begun) sim.Time {
	if b.Number != 0 {
		return in.holdingOf(p, b.Number).Since
	}
	jobs := in.line.jobs(p)
	return jobs[in.line.list.indexOf(jobs, b.rank())].Since
}
