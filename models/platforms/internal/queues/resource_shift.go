package queues

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/models/platforms/internal/basics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file has what the end of a shift and a failure mean for the holders of a resource.

// overlapShifts is the value of shift_end with which each shift has a crew of its own.
const overlapShifts = "overlap"

// crewState is the state of a resource whose shifts overlap.
type crewState struct {
	// Since is when the present crew started. Holdings from before belong to earlier crews.
	Since sim.Time
	// Overtime is the amount of those holdings.
	Overtime int
}

func (r *resource) overlaps() bool { return r.ShiftEnd == overlapShifts }

// step follows the capacity setting. A capacity that uses the weekday also has a step at each
// midnight, which by itself is no new shift.
func (r *resource) step(p *platform.Platform) {
	capacity := r.Capacity.Of(p)
	if r.overlaps() && (capacity != float64(r.state.Of(p).Capacity) || r.Capacity.BeginsRow(p)) {
		r.changeCrew(p)
	}
	r.resize(p, capacity)
	if r.line.state.Of(p).Due {
		r.resized.Begin(p)
	}
}

// changeCrew leaves the work under way to the crew that goes off duty.
func (r *resource) changeCrew(p *platform.Platform) {
	crew := r.crew.Of(p)
	*crew = crewState{Since: p.Now()}
	for h := range r.holdings(p) {
		if r.isOvertime(p, h) {
			crew.Overtime += h.Loan.Amount
		}
	}
}

func (r *resource) isOvertime(p *platform.Platform, h *holding) bool {
	return r.overlaps() && h.Since < r.crew.Of(p).Since
}

func (r *resource) spare(p *platform.Platform) int {
	busy, capacity := r.load(p)
	if r.overlaps() {
		busy -= r.crew.Of(p).Overtime
	}
	return capacity - busy
}

// excess returns the amount that a failure or a lack of capacity interrupts now, how, and why.
func (in *interrupter) excess(p *platform.Platform) (amount int, manner string, why platform.Text) {
	busy, capacity := in.load(p)
	if in.onFailure != "" && in.slot.Failed(p) {
		if interrupts(in.onFailure) {
			return busy, in.onFailure, in.byFailure
		}
		if in.slot.On(p) {
			capacity = in.state.Of(p).Capacity
		}
	}
	if !interrupts(in.ShiftEnd) {
		return 0, "", 0
	}
	return busy - capacity, in.ShiftEnd, in.byCapacity
}

// settleFailures lets a failure interrupt the holders, unless on_failure says otherwise. It is for
// Slot.Later, since only then is it known whether the resource can fail.
func (r *resource) settleFailures() {
	r.onFailure = r.OnFailure
	if r.onFailure == "" && !basics.CanFail(r.slot) {
		r.slot.OnSwitch(func(p *platform.Platform, _ bool) { r.capacityChanged(p) })
		return
	}
	r.onFailure = cmp.Or(r.OnFailure, resumeHold)
	r.slot.OnOffOrFailed(r.capacityChanged)
	if r.interrupter == nil && interrupts(r.onFailure) {
		r.interrupter = newInterrupter(r)
	}
}

// interruption says what can interrupt a holder whose priority number is at most the given one, and
// which setting would prevent that. Both are empty if nothing can. isSure is false if that
// rests on a priority without bounds. interruption is for Slot.Later.
func (r *resource) interruption(priority float64) (cause, setting string, isSure bool) {
	outranks := func(t *ticket) bool { return t.For == r.slot.Name() && t.firstPriority < priority }
	canShrink := r.Capacity.Changes() || r.resizing.Used() || r.slot.Uses("switch_off")
	switch {
	case interrupts(cmp.Or(r.OnFailure, resumeHold)) && basics.CanFail(r.slot):
		return "when it fails", "on_failure: finish", true
	case interrupts(r.ShiftEnd) && canShrink:
		return "when its capacity falls", "shift_end: finish", true
	case interrupts(r.Preemption) && slices.ContainsFunc(r.lending.tickets, outranks):
		isKnownToOutrank := func(t *ticket) bool { return outranks(t) && !math.IsInf(t.firstPriority, 0) }
		isSure = !math.IsInf(priority, 0) && slices.ContainsFunc(r.lending.tickets, isKnownToOutrank)
		return "for a more urgent one", "preemption: none", isSure
	}
	return "", "", false
}
