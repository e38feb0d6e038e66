package queues

import (
	"github.com/simnode/simnode/internal/warning"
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
		r.resized.Postpone(p)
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
	if in.OnFailure != "" && in.slot.Failed(p) {
		if interrupts(in.OnFailure) {
			return busy, in.OnFailure, in.byFailure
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

// warnOfUnclearFailure is for a part without on_failure, which then acts in the given manner.
func warnOfUnclearFailure(slot *platform.Slot, manner string) {
	if !basics.CanFail(slot) {
		return
	}
	effect := "goes on while it is broken"
	if interrupts(manner) {
		effect = "is interrupted and later " + manner + "s"
	}
	slot.Setting("is").Warn(warning.AssumedValue, "give it on_failure: resume, restart or finish",
		"%s can fail, and without on_failure, work under way %s", slot, effect)
}
