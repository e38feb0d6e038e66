package queues

import (
	"github.com/simnode/simnode/models/platforms/internal/basics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file has the order of simultaneous events with lookahead 0, which docs/reference/queues.md
// states. A timer of any platform can then reach a queue within the same instant, so a queue
// decides whom to serve or refuse only after all timers. With a lookahead, everything that reaches
// a queue in an instant has arrived before the first timer.

// judgesLast reports whether queues serve and refuse only after all timers of an instant.
func judgesLast(w *platform.World) bool { return w.Instant() }

// overdue is the Deadline of a job whose patience has run out at this instant. The job may still
// be served, but will not be waiting afterwards, so whoever chooses a queue does not count it.
const overdue sim.Time = -1

type overdueState struct{ Jobs int }

// defineLateEvents defines review and expire for a line that is judged last. expire comes before
// the timers of its instant, and leaves the refusal to a second event after them.
func (l *line[T]) defineLateEvents() {
	l.overdue = new(platform.DefineState[overdueState](l.slot))
	l.review = platform.DefineEvent(l.slot, "review", sim.Statistics,
		func(p *platform.Platform, _ sim.None) { l.serve(p) })
	giveUp := platform.DefineEvent(l.slot, "give_up", sim.Statistics,
		func(p *platform.Platform, arrival int64) {
			if l.state.Of(p).Due { // the review may serve the job
				l.jobOf(p, arrival).Expiry = p.Context().Again(0)
				return
			}
			l.refuseLate(p, arrival)
		})
	l.expire = platform.DefineEvent(l.slot, "expire", sim.State,
		func(p *platform.Platform, arrival int64) {
			j := l.jobOf(p, arrival)
			j.Deadline = overdue
			j.Expiry = giveUp.Schedule(p.Context(), 0, arrival)
			l.overdue.Of(p).Jobs++
		})
}

func (l *line[T]) jobOf(p *platform.Platform, arrival int64) *job[T] {
	return &l.jobs(p)[l.indexOfArrival(p, arrival)]
}

func (l *line[T]) overdueJobs(p *platform.Platform) int {
	if l.overdue == nil {
		return 0
	}
	return l.overdue.Of(p).Jobs
}

// canClose reports whether a part can lose capacity by a step, a failure or a rule. It is for
// Slot.Later.
func canClose(slot *platform.Slot, follows bool) bool {
	return follows || slot.Uses("switch_off") || basics.CanFail(slot)
}

// defineReview makes a buffer that can close serve its errands last. Any other buffer serves them
// at once, since nothing later in the instant could take away the room or the items.
func (b *buffer) defineReview() {
	if canClose(b.slot, b.Capacity.Changes()) && judgesLast(b.slot.World()) {
		b.review = new(platform.DefineEvent(b.slot, "review", sim.Statistics,
			func(p *platform.Platform, _ sim.None) { b.serve(p) }))
	}
}

// changed is called when errands that wait may have become possible.
func (b *buffer) changed(p *platform.Platform) {
	waiting := &b.state.Of(p).Waiting
	switch {
	case b.review == nil:
		b.serve(p)
	case len(waiting[putting])+len(waiting[getting]) > 0 && !p.Removed():
		b.review.Schedule(p.Context(), 0, sim.None{})
	}
}

// expireAgain puts off the refusal of an errand, if it still waits, until all that follows from
// the errands just served has happened.
func (b *buffer) expireAgain(p *platform.Platform, by bufferUser) {
	for direction := range b.state.Of(p).Waiting {
		if at := b.findErrand(p, direction, by); at >= 0 {
			b.expireAfter(p, &b.state.Of(p).Waiting[direction][at], 0)
		}
	}
}
