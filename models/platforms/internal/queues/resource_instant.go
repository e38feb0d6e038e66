package queues

import (
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file has the shortcuts by which resources and tickets need fewer events with lookahead 0.

// allowReviewAtOnce lets the resource skip review events if the lookahead is 0. With any other
// lookahead those events must stay, since they are part of released digests.
func (r *resource) allowReviewAtOnce() {
	if !r.slot.World().Instant() {
		return
	}
	hasPriorities := func(t *ticket) bool { return t.For == r.slot.Name() && t.hasPriorities }
	canFall := r.resizing.Used() || canClose(r.slot, r.Capacity.Changes())
	r.steady = !canFall && !slices.ContainsFunc(r.lending.tickets, hasPriorities)
	r.line.reviewAtOnce = r.reviewAtOnce
}

// reviewAtOnce implements line.hurry.
func (r *resource) reviewAtOnce(p *platform.Platform) bool {
	for len(r.line.jobs(p)) > 0 {
		if r.line.jobs(p)[0].What.Amount > r.spare(p) {
			return r.Queue.Word() != "" && !interrupts(r.Preemption)
		}
		if !r.steady {
			return false
		}
		r.grantFirst(p)
	}
	return true
}

// canSkipGrant reports whether nothing in the platform could notice a grant or an interruption.
func (t *ticket) canSkipGrant() bool {
	watchesGrant := func(o *ticket) bool {
		return o.slot.Template() == t.slot.Template() &&
			slices.ContainsFunc([]string{"release", "waits", "holds", "number"}, o.slot.Uses)
	}
	return t.slot.World().Instant() && !slices.ContainsFunc(t.lending.tickets, watchesGrant) &&
		t.slot.SleepsAfter("request", "released", "refused")
}

// holdEnd is a short form of the answer released, for a ticket with skipsGrant. It names no
// request, since such a ticket cannot have made another meanwhile. Unlike a resourceAnswer, it fits
// into an event.
type holdEnd struct {
	Ticket int64
	Number int
	Held   sim.Duration
}

// plainRequest is a loan without a priority or a patience. Unlike a ticketMessage, it fits into an
// event.
type plainRequest struct {
	User           sim.EntityID
	Request        int64
	Hold           sim.Duration
	Ticket, Amount int32
}

func plainTerms() terms { return terms{Patience: sim.Forever} }

func (all *lending) defineShortForms(slot *platform.Slot) {
	all.askPlainly = platform.DefineRequest(slot, "request", func(p *platform.Platform, r plainRequest) {
		l := loan{r.User, int64(r.Ticket), r.Request, int(r.Amount), r.Hold}
		all.receive(p, ticketMessage{Loan: l, Terms: plainTerms()})
	})
	all.wake = platform.DefineAnswer(slot, "wake", func(p *platform.Platform, end holdEnd) {
		all.tickets[end.Ticket].wake(p, end)
	})
}

// request sends a request in its shortest form.
func (all *lending) request(p *platform.Platform, to sim.EntityID, l *loan, t terms) {
	if !p.World().Instant() || t != plainTerms() {
		all.ask.Send(p, to, ticketMessage{Loan: *l, Terms: t})
		return
	}
	all.askPlainly.Send(p, to, plainRequest{l.User, l.Request, l.Hold, int32(l.Ticket), int32(l.Amount)})
}

func (t *ticket) wake(p *platform.Platform, end holdEnd) {
	state := t.state.Of(p)
	t.cancelCheck(p)
	t.signals[released].Raise(p, resourceNews{
		User: p.ID(), Owner: state.Owner, Amount: state.Loan.Amount, Number: end.Number, Held: end.Held,
	})
	state.Owner, state.Number = 0, 0
}
