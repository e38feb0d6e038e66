package queues

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/basics"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type resourceSettings struct {
	Capacity platform.Number `min:"0" max:"1e9" inf:"max" default:"1" read:"steps" command:"resize" doc:"the number of units, such as berths or beds; inf counts as 1e9"`
	lineSettings
	Preemption string `enum:"none,resume,restart" default:"none" doc:"whether a request interrupts holders with a higher priority number, which later resume or restart their hold"`
	ShiftEnd   string `param:"shift_end" enum:"finish,overlap,resume,restart" default:"finish" doc:"whether holders finish when the capacity falls, finish while a whole new crew starts, or are interrupted and later resume or restart their hold"`
	OnFailure  string `param:"on_failure" enum:"finish,resume,restart" optional:"yes" doc:"whether holders finish when the resource fails, or are interrupted and later resume or restart their hold; resume by default"`
}

// loan is what a ticket has asked for.
type loan struct {
	User sim.EntityID
	// Ticket is the index of the user's ticket in lending.tickets.
	// Request is the sequence number of the request among that ticket's requests.
	Ticket, Request int64
	Amount          int
	Hold            sim.Duration
}

// id leaves out the Hold, which a fork or an interruption may change.
func (l *loan) id() requestID { return requestID{l.User, l.Ticket, l.Request} }

// holding is a loan that has been granted.
type holding struct {
	Loan   loan
	Number int
	Since  sim.Time
	End    sim.Ref
}

type resourceState struct {
	Capacity, Busy int
	// Holdings is ordered by Number, and may have gaps; see resource_holdings.go.
	Holdings []holding
}

// resourceNews is the record of the events of a resource and of a ticket.
type resourceNews struct {
	User   sim.EntityID  `param:"user" doc:"the platform that made the request"`
	Owner  sim.EntityID  `param:"owner" doc:"the platform that owns the resource"`
	Amount int           `param:"amount" doc:"the amount requested"`
	Number int           `param:"number" doc:"the number of the unit held, such as a berth: the lowest that was free, starting at 1"`
	Waited sim.Duration  `param:"waited" doc:"how long it waited, if granted, resumed or refused"`
	Held   sim.Duration  `param:"held" doc:"how long it was held without interruption, if released or interrupted"`
	Reason platform.Text `param:"reason" enum:"full,patience,gone,amount,priority,capacity,failure,cancelled" doc:"why it was refused: the queue was full, its patience ran out, the owner is gone, or the amount can never fit; or why it was interrupted: by priority, because the capacity fell, or by a failure; or why a wait for a hold has failed: it was cancelled by release, or the owner is gone"`
}

// resourceSignals holds the signals of a resource or a ticket, indexed by the outcome of a request.
type resourceSignals [5]platform.Signal[resourceNews]

const (
	granted = iota
	refused
	released
	interrupted
	resumed
)

func defineResourceSignals(slot *platform.Slot) resourceSignals {
	return resourceSignals{
		granted: platform.DefineSignal[resourceNews](slot, "granted", "a request has been granted"),
		refused: platform.DefineSignal[resourceNews](slot, "refused",
			"a request has ended without being granted"),
		released: platform.DefineSignal[resourceNews](slot, "released",
			"a granted request has been released"),
		interrupted: platform.DefineSignal[resourceNews](slot, "interrupted",
			"a granted request has been interrupted, and is waiting to resume"),
		resumed: platform.DefineSignal[resourceNews](slot, "resumed",
			"an interrupted request holds the resource again"),
	}
}

type resource struct {
	*resourceSettings
	slot    *platform.Slot
	state   platform.State[resourceState]
	line    *line[loan]
	signals resourceSignals
	lending *lending
	roll    *platform.Roll
	end     sim.Event[int]
	// interrupter is nil unless the resource can interrupt.
	interrupter *interrupter
	// onFailure is the setting or its default. It is empty without a setting or a failure.
	onFailure string
	// postedLoad holds the posting of the capacity, and the postings whose sum is the demand.
	postedLoad []*platform.Posting
	resizing   *platform.Member
	// resized is the serving of the queue that follows a resize.
	resized *platform.LateChange
	// tooMuch is the reason given to a request whose amount can never fit.
	tooMuch platform.Text
	// crew is defined only if shifts overlap.
	crew     platform.State[crewState]
	failures *basics.Failures
	// steady is set if requests have no priorities, and the capacity never falls.
	steady bool
}

func ResourcePart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "resource", Author: builtin.Author, Version: 1,
		Summary: "provides berths, beds or crews that tickets request, wait for and release",
		Doc: "Requests are granted by priority and then in order of arrival; a small request does not overtake a large " +
			"one. A resource that is not working has no capacity. A granted request is interrupted only by a failure, " +
			"or if the preemption or shift_end setting allows it.",
		Example: "{is: resource, capacity: 3}",
	}, installResource)
}

func installResource(slot *platform.Slot, set *resourceSettings) {
	r := &resource{
		resourceSettings: set,
		slot:             slot,
		state:            platform.DefineState[resourceState](slot),
		signals:          defineResourceSignals(slot),
		lending:          lendingOf(slot),
		roll:             slot.Roll(),
		tooMuch:          slot.World().Text("amount"),
	}
	if interrupts(set.Preemption) || interrupts(set.ShiftEnd) || interrupts(set.OnFailure) {
		r.interrupter = newInterrupter(r)
	}
	// This comes before newLine, so that paused requests end before the line refuses others.
	builtin.Removal(slot).Listen(slot, func(p *platform.Platform, _ *sim.None) {
		if r.interrupter != nil {
			r.interrupter.releaseAllPaused(p)
		}
	})
	if r.overlaps() {
		r.crew = platform.DefineState[crewState](slot)
	}
	r.line = newLine[loan](slot, set.lineSettings, r)
	r.line.list.requestOf = func(j *job[loan]) requestID { return j.What.id() }
	r.declarePostings()
	r.lending.resources = append(r.lending.resources, r)
	r.end = platform.DefineEvent(slot, "end", sim.State, func(p *platform.Platform, number int) {
		if number == noHolding {
			r.applyCapacity(p)
		} else {
			r.holdingOf(p, number).End = sim.Ref{}
			r.release(p, number)
		}
	})
	checkWhole(slot, "capacity", set.Capacity)
	slot.OnStart(r.applyCapacity)
	slot.Follow("capacity", set.Capacity, r.step)
	slot.Later(r.settleFailures)
	type size struct {
		Capacity float64 `param:"capacity" min:"0" max:"1e9"`
	}
	r.resizing = platform.Command(slot, "resize", "changes the capacity until the capacity setting next changes",
		func(p *platform.Platform, a size) {
			if r.overlaps() {
				r.changeCrew(p)
			}
			r.resize(p, a.Capacity)
			if r.line.state.Of(p).Due {
				r.resized.Begin(p)
			}
		}).Sets()
	r.resized = platform.DefineLateChange(slot.Name(), r.resizing, nil).Own()
	slot.UnderWay(func(p *platform.Platform) bool { return r.line.state.Of(p).Due })
	r.resized.AlsoBy(set.Capacity)
	r.declareForks()
	builtin.Removal(slot).Listen(slot, r.releaseAll)
	slot.Later(func() {
		isFor := func(t *ticket) bool { return t.For == slot.Name() }
		if !slices.ContainsFunc(r.lending.tickets, isFor) {
			help := "give its users a part such as {is: ticket, for: " + slot.Name() + "}"
			slot.Setting("is").Warn(warning.UnusedInput, help, "no ticket requests %s", slot)
		}
	})
	slot.Later(r.allowReviewAtOnce)
	slot.OnResults(r.warnOfLookahead)
	slot.OnResults(r.warnOfBlockage)
	r.failures = platform.Shared[basics.Failures](slot)
	watchForDeadlocks(slot, r.addWaits)
}

// checkWhole reports a setting that is fixed, and is no whole number.
func checkWhole(slot *platform.Slot, setting string, value platform.Number) {
	if n, fixed := value.Fixed(); fixed && float64(fp.Int64(n)) != n {
		slot.Setting(setting).Errorf("use round(...)", "%g is not a whole number", n)
	}
}

func (r *resource) applyCapacity(p *platform.Platform) { r.resize(p, r.Capacity.Of(p)) }

func (r *resource) resize(p *platform.Platform, capacity float64) {
	if float64(fp.Int64(capacity)) != capacity {
		p.Decline("the capacity of %s is set to %g, which is not a whole number: use round(...)",
			r.slot, capacity)
		return
	}
	r.state.Of(p).Capacity = int(capacity)
	r.capacityChanged(p)
}

// capacityChanged is called when the capacity may have changed. It interrupts nobody itself, but
// leaves that to the review, so that a hold which ends at this instant can finish.
func (r *resource) capacityChanged(p *platform.Platform) {
	if r.interrupter != nil {
		if amount, _, _ := r.interrupter.excess(p); amount > 0 {
			r.line.scheduleReview(p)
		}
	}
	r.line.changed(p)
}

// canFit reports whether there may ever be room for an amount. It is also true for a resource that
// never has any capacity: that one is simply closed, and a request that waits there blocks no other
// that could be granted.
func (r *resource) canFit(p *platform.Platform, amount int) bool {
	most := float64(r.state.Of(p).Capacity)
	if r.Capacity.Changes() {
		_, most = r.Capacity.Range()
	}
	return r.resizing.Used() || most < 1 || float64(amount) <= most
}

// receive handles a request, or the end of one.
func (r *resource) receive(p *platform.Platform, m *ticketMessage) {
	switch {
	case m.Ends:
		r.withdraw(p, m.Loan)
	case r.canFit(p, m.Loan.Amount):
		t := r.lending.tickets[m.Loan.Ticket]
		m.Loan.Hold = t.hold.Received(p, m.Loan.User, m.Loan.Hold)
		m.Terms.Patience = t.patience.Received(p, m.Loan.User, m.Terms.Patience)
		r.line.add(p, m.Loan, m.Terms)
		t.change.Made(p, m.Loan.User)
	default:
		r.line.series.refused.write(p, 1)
		r.tell(p, refused, &m.Loan, resourceNews{Reason: r.tooMuch})
	}
}

// withdraw ends a request for its ticket, unless the request has ended already.
func (r *resource) withdraw(p *platform.Platform, l loan) {
	if number := r.numberOf(p, l.id()); number != noHolding {
		r.release(p, number)
		return
	}
	at := r.line.list.find(p, r.line.jobs(p), l.id())
	if at < 0 {
		return
	}
	if r.line.jobs(p)[at].Served {
		r.interrupter.releasePaused(p, at)
	} else {
		r.line.drop(p, at, false)
	}
	r.line.changed(p)
}

func (r *resource) load(p *platform.Platform) (busy, capacity int) {
	state := r.state.Of(p)
	if !r.slot.Working(p) {
		return state.Busy, 0
	}
	return state.Busy, state.Capacity
}

func (r *resource) paused(p *platform.Platform) int {
	if r.interrupter == nil {
		return 0
	}
	return r.interrupter.own.Of(p).Paused
}

func (r *resource) serve(p *platform.Platform) {
	if r.interrupter != nil {
		r.interrupter.shed(p)
	}
	hasGranted := false
	for len(r.line.jobs(p)) > 0 && r.makeRoom(p, &r.line.jobs(p)[0]) {
		r.grantFirst(p)
		hasGranted = true
	}
	r.resized.End(p, hasGranted)
}

// makeRoom reports whether a request fits, if need be by pre-emption.
func (r *resource) makeRoom(p *platform.Platform, j *job[loan]) bool {
	lacking := j.What.Amount - r.spare(p)
	return lacking <= 0 || (r.interrupter != nil && r.interrupter.preempt(p, j.Priority, lacking))
}

// grantFirst gives the resource to the first request in the line.
func (r *resource) grantFirst(p *platform.Platform) {
	state := r.state.Of(p)
	outcome := granted
	if r.line.jobs(p)[0].Served {
		outcome = resumed
	}
	var j job[loan]
	waited := r.line.take(p, 0, &j)
	h := r.addHolding(p, &j.What)
	r.endAfter(p, h, h.Loan.Hold)
	state.Busy += h.Loan.Amount
	if r.interrupter != nil {
		r.interrupter.started(p, j, h.Number)
	}
	r.tell(p, outcome, &j.What, resourceNews{Number: h.Number, Waited: waited})
}

// endAfter schedules the end of a holding, and cancels any end that was scheduled before.
func (r *resource) endAfter(p *platform.Platform, h *holding, left sim.Duration) {
	if h.End != (sim.Ref{}) {
		p.Context().Cancel(h.End)
		h.End = sim.Ref{}
	}
	if p.Now().Add(left) != sim.Never {
		h.End = r.end.Schedule(p.Context(), left, h.Number)
	}
}

func (r *resource) refuse(p *platform.Platform, j *job[loan], reason platform.Text) {
	r.tell(p, refused, &j.What, resourceNews{Waited: p.Now().Sub(j.Since), Reason: reason})
}

// vacate moves a holding out of the list into h. Returning a holding would copy it several times.
func (r *resource) vacate(p *platform.Platform, number int, h *holding) {
	held := r.holdingOf(p, number)
	h.Loan = held.Loan // by fields, since End may just have been written
	h.Number = held.Number
	h.Since = held.Since
	h.End = held.End
	r.endAfter(p, held, sim.Forever)
	r.deleteHolding(p, number)
	r.state.Of(p).Busy -= h.Loan.Amount
	if r.isOvertime(p, h) {
		r.crew.Of(p).Overtime -= h.Loan.Amount
	}
}

// releaseAll is called when the platform is removed.
func (r *resource) releaseAll(p *platform.Platform, _ *sim.None) {
	var numbers []int
	for h := range r.holdings(p) {
		numbers = append(numbers, h.Number)
	}
	for _, number := range numbers {
		r.release(p, number)
	}
}

func (r *resource) release(p *platform.Platform, number int) {
	var h holding
	r.vacate(p, number, &h)
	if r.interrupter != nil {
		r.interrupter.ended(p, h.Loan)
	}
	news := resourceNews{Number: h.Number, Held: p.Now().Sub(h.Since)}
	if h.End == (sim.Ref{}) || h.End.At > p.Now() {
		news.Reason = r.reasonOfEarlyEnd(p, &h.Loan)
	}
	r.tell(p, released, &h.Loan, news)
	r.line.changed(p)
}

// reasonOfEarlyEnd returns resourceNews.Reason for a request that ends before its hold is over. It
// is 0 unless the owner is being removed, since otherwise the ticket has ended the request itself
// and knows why.
func (r *resource) reasonOfEarlyEnd(p *platform.Platform, l *loan) platform.Text {
	if !p.Removed() {
		return 0
	}
	t := r.lending.tickets[l.Ticket]
	return t.reasonOfEarlyEnd(t.gone)
}

// tell raises a signal, and sends it to the ticket.
func (r *resource) tell(p *platform.Platform, what int, l *loan, news resourceNews) {
	news.User = l.User
	news.Owner = p.ID()
	news.Amount = l.Amount
	r.signals[what].Raise(p, news)
	fails := what == refused || (what == released && news.Reason != 0)
	switch {
	case fails || !r.lending.tickets[l.Ticket].skipsGrant:
		r.lending.answer.Send(p, l.User, resourceAnswer{what, *l, news})
	case what == released:
		r.lending.wake.Send(p, l.User, holdEnd{l.Ticket, news.Number, news.Held})
	}
}

// warnOfBlockage warns of a request that waits for more capacity than there has ever been. Such a
// request is accepted if the greatest capacity is not known before the run.
func (r *resource) warnOfBlockage(f *sim.Final) {
	if r.line.series.waiting.stats(f).Last == 0 {
		return
	}
	warned := false
	capacities := r.line.series.capacity.byPlatform(f)
	r.slot.Each(f, func(p *platform.Platform) {
		jobs := r.line.jobs(p)
		if warned || len(jobs) == 0 || jobs[0].What.Amount == 1 {
			return
		}
		amount := jobs[0].What.Amount
		if most := capacities.of(p.ID()).Max; float64(amount) > most {
			warned = true
			f.Warn(warning.Deadlock, r.slot.String(),
				"%s: a request for %d has waited since %v and blocks the queue, although the capacity has never "+
					"exceeded %.0f: request less, or set a patience",
				r.slot, amount, jobs[0].Since, most)
		}
	})
}
