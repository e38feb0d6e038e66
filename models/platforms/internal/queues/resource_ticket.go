package queues

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type ticketSettings struct {
	For string `names:"part" doc:"the name of the resource part, in this or another template"`
}

type ticketState struct {
	// Loan is the latest request.
	Loan loan
	// Owner is the platform that has the resource, or 0 once the request has ended.
	Owner sim.EntityID
	// Number is 0 until the request is granted, and pausedNumber while it is interrupted.
	Number int
	// Since is the time of the grant or, until then, of the request.
	Since sim.Time
	Check sim.Ref
}

const pausedNumber = -1

// ticketMessage makes a request, or ends it.
type ticketMessage struct {
	Loan  loan
	Terms terms
	Ends  bool
}

// resourceAnswer tells a ticket what has become of a request.
type resourceAnswer struct {
	What int
	Loan loan
	News resourceNews
}

// lending is what the resources and tickets of a scenario share.
type lending struct {
	resources []*resource
	tickets   []*ticket
	ask       platform.Exchange[ticketMessage]
	answer    platform.Exchange[resourceAnswer]
	// askPlainly and wake are defined only with lookahead 0.
	askPlainly platform.Exchange[plainRequest]
	wake       platform.Exchange[holdEnd]
}

// lendingOf returns the scenario's lending. Each resource and ticket must call it before adding
// itself, because the first call defines the events.
func lendingOf(slot *platform.Slot) *lending {
	all := platform.Shared[lending](slot)
	if all.resources == nil && all.tickets == nil {
		all.ask = platform.DefineRequest(slot, "ask", all.receive)
		all.answer = platform.DefineAnswer(slot, "answer",
			func(p *platform.Platform, a resourceAnswer) {
				all.tickets[a.Loan.Ticket].receive(p, a)
			})
		if slot.World().Instant() {
			all.defineShortForms(slot)
		}
	}
	return all
}

func (all *lending) receive(p *platform.Platform, m ticketMessage) {
	for _, r := range all.tickets[m.Loan.Ticket].resources {
		if r.slot.Template() == p.Template() {
			r.receive(p, &m)
		}
	}
}

type ticket struct {
	*ticketSettings
	slot    *platform.Slot
	state   platform.State[ticketState]
	signals resourceSignals
	// withdrawn ends a request that is released before its grant.
	withdrawn platform.Signal[resourceNews]
	lending   *lending
	number    int64
	// resources are the parts that For names.
	resources []*resource
	// work is nil unless a script may work on while the ticket does not hold the resource.
	work *untimedWork
	// change is what a request does to the resource.
	change *platform.LateChange
	// hold and patience are nil unless some request draws that time.
	hold, patience *platform.Redraw
	// check finds out whether a request has reached its resource.
	check sim.Event[sim.None]
	// gone and cancelled are reasons for which a request fails.
	gone, cancelled platform.Text
	// tellsEarlyEnds is set if released has a reason when a hold ends early. A process needs the
	// reason.
	tellsEarlyEnds bool
	// untimed is set if some request has no hold, and hasPriorities if some request has a priority.
	untimed, hasPriorities bool
	// skipsGrant is set if no script could notice a grant. The resource then sends the ticket no
	// event until the request ends.
	skipsGrant bool
	// leastAmount is a lower bound of the amounts of all requests, and leastUntimed of the amounts
	// of the requests without a hold.
	leastAmount, leastUntimed float64
	// firstPriority is a lower bound of the priority numbers of all requests, and lastUntimed an
	// upper bound of those of the requests without a hold.
	firstPriority, lastUntimed float64
}

func TicketPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "ticket", Author: builtin.Author, Version: 1,
		Summary: "requests a resource, waits for it, holds it and releases it",
		Doc: "A ticket has one request at a time; use a second ticket to hold two things. A request, its answer and a " +
			"release each take one lookahead. The resource times the end of a hold, so that time is exact. A platform that " +
			"is removed releases everything that it holds.",
		Example: "{is: ticket, for: berths}",
	}, installTicket)
}

type resourceRequest struct {
	At    sim.EntityID `param:"at" optional:"yes" doc:"the platform that owns the resource; by default this platform if it has the resource, otherwise the only one that does"`
	HasAt bool         `given:"at"`
	terms
	Amount float64      `param:"amount" min:"1" max:"1e9" default:"1" doc:"how much of the capacity it needs"`
	Hold   sim.Duration `param:"hold" min:"0 s" default:"inf" doc:"the time from the grant until it is released automatically"`
}

func installTicket(slot *platform.Slot, set *ticketSettings) {
	t := &ticket{
		ticketSettings: set,
		slot:           slot,
		state:          platform.DefineState[ticketState](slot),
		signals:        defineResourceSignals(slot),
		withdrawn:      platform.NewSignal[resourceNews](),
		lending:        lendingOf(slot),
		gone:           slot.World().Text("gone"),
		cancelled:      slot.World().Text("cancelled"),
		leastAmount:    math.Inf(1),
		leastUntimed:   math.Inf(1),
		firstPriority:  math.Inf(1),
		lastUntimed:    math.Inf(-1),
	}
	t.number = int64(len(t.lending.tickets))
	t.lending.tickets = append(t.lending.tickets, t)
	t.check = platform.DefineEvent(slot, "check", sim.Statistics,
		func(p *platform.Platform, _ sim.None) {
			owner := t.state.Of(p).Owner
			hasOwner := func(r *resource) bool { return r.roll.Has(p, owner) }
			if !slices.ContainsFunc(t.resources, hasOwner) {
				t.miss(p)
			}
		})
	slot.JoinsQueues()
	slot.Later(t.findResources)
	request := platform.Command(slot, "request", "requests the resource", t.request)
	platform.EndsWith(request, t.signals[granted], t.signals[refused], t.withdrawn)
	request.WithdrawWith(t.withdraw)
	platform.EndsLaterWith(request, "hold", t.signals[released], t.signals[refused], t.withdrawn)
	request.WithdrawWith(t.withdrawUnlessHeld)
	t.signals[granted].KeepUntil(t.signals[released])
	t.signals[released].FailsIf(func(news *resourceNews) bool { return news.Reason != 0 })
	slot.Later(func() {
		t.tellsEarlyEnds = request.AwaitedWith("hold")
	})
	request.OnUse(t.noteRequest)
	effects := map[string]float64{"free": -1, "busy": 1, "waiting": 1, "demand": 1}
	t.change = platform.DefineLateChange(set.For, request, effects).Loan()
	slot.UnderWay(func(p *platform.Platform) bool { return t.state.Of(p).Owner != 0 })
	slot.OnResults(t.reviewAbandonedLoans)
	t.declareShortest()
	slot.Later(func() { t.declareForks(request) })
	platform.Command(slot, "release", "releases the resource, or stops waiting for it",
		func(p *platform.Platform, _ sim.None) { t.release(p) })
	t.declareAttributes()
	attention := slot.Attention()
	slot.Later(func() { t.findWork(request, attention) })
	builtin.Removal(slot).Listen(slot, t.leave)
}

// noteRequest takes a call of request in a script.
func (t *ticket) noteRequest(u platform.Use) {
	if !u.Has("at") {
		t.slot.Later(func() { t.checkDefaultOwner(u) })
	}
	amount := max(u.Lowest("amount"), 1)
	first, last := u.Range("priority")
	t.leastAmount = min(t.leastAmount, amount)
	t.firstPriority = min(t.firstPriority, first)
	t.hasPriorities = t.hasPriorities || u.Has("priority")
	if !u.Has("hold") {
		t.untimed = true
		t.leastUntimed = min(t.leastUntimed, amount)
		t.lastUntimed = max(t.lastUntimed, last)
	}
}

func (t *ticket) waits(p *platform.Platform) bool {
	return t.state.Of(p).Owner != 0 && t.state.Of(p).Number <= 0
}

func (t *ticket) declareAttributes() {
	waits := platform.Attribute(t.slot, "waits", "", "whether it is waiting for a grant or waiting to resume",
		t.waits)
	holds := platform.Attribute(t.slot, "holds", "", "whether it holds the resource",
		func(p *platform.Platform) bool { return t.state.Of(p).Number > 0 })
	number := platform.Attribute(t.slot, "number", "", "the number of the unit that it holds, or 0",
		func(p *platform.Platform) int { return max(t.state.Of(p).Number, 0) })
	platform.Attribute(t.slot, "owner", "", "the platform whose resource it is waiting for or holding, or nobody",
		func(p *platform.Platform) sim.EntityID { return t.state.Of(p).Owner })
	t.slot.Later(func() {
		t.skipsGrant = t.canSkipGrant()
		if t.skipsGrant { // the live view would show stale values
			waits.OnDemand()
			holds.OnDemand()
			number.OnDemand()
		}
	})
}

// checkDefaultOwner reports an error if a request that names no owner is ambiguous.
func (t *ticket) checkDefaultOwner(u platform.Use) {
	if len(t.resources) == 0 || t.isOwner() {
		return
	}
	if len(t.resources) > 1 || !t.resources[0].slot.Single() {
		u.Errorf("list one under platforms, or choose one of several, as in request(at=north)",
			"the request does not specify an owner, and the resource %s has no unique owner", t.For)
	}
}

func (t *ticket) findResources() {
	var names []string
	for _, r := range t.lending.resources {
		names = append(names, r.slot.Name())
		if r.slot.Name() == t.For {
			t.resources = append(t.resources, r)
		}
	}
	if node := t.slot.Setting("for"); t.resources == nil && node.Exists() {
		help := "give a platform a part such as \"" + t.For + ": {is: resource, capacity: 3}\""
		if names != nil {
			help = spelling.Help(t.For, "resources",
				slices.Compact(slices.Sorted(slices.Values(names))))
		}
		node.Errorf(help, "no platform has a resource called %q", t.For)
	}
}

// isOwner reports whether the ticket's template has the resource too.
func (t *ticket) isOwner() bool {
	return slices.ContainsFunc(t.resources, func(r *resource) bool {
		return r.slot.Template() == t.slot.Template()
	})
}

func (t *ticket) request(p *platform.Platform, a resourceRequest) {
	state := t.state.Of(p)
	switch {
	case p.Removed():
		return
	case state.Owner != 0:
		p.Decline("%s: %s is already waiting for or holding %s: release it first, or use a second ticket",
			t.slot.Setting("for").Where(), t.slot, t.For)
		return
	case a.Amount != float64(fp.Int64(a.Amount)):
		p.Decline("%s requests %g, which is not a whole number: use ceil(...)", t.slot, a.Amount)
		return
	case a.HasAt:
	case t.isOwner():
		a.At = p.ID()
	case len(t.resources[0].roll.All(p)) > 0:
		a.At = t.resources[0].roll.All(p)[0]
	}
	*state = ticketState{
		Owner: a.At,
		Since: p.Now(),
		Loan: loan{
			User:    p.ID(),
			Ticket:  t.number,
			Request: state.Loan.Request + 1,
			Amount:  int(a.Amount),
			Hold:    a.Hold,
		},
	}
	if a.At == 0 {
		t.miss(p)
		return
	}
	t.lending.request(p, a.At, &state.Loan, a.terms)
	// The request takes one lookahead. If the owner is removed meanwhile, the roll shows that after
	// at most one more lookahead.
	if !slices.ContainsFunc(t.resources, func(r *resource) bool { return r.roll.Reaches(p, a.At) }) {
		state.Check = t.check.Schedule(p.Context(), roundTrip(t.slot), sim.None{})
	}
}

// miss refuses a request that has found no resource.
func (t *ticket) miss(p *platform.Platform) {
	state := t.state.Of(p)
	news := resourceNews{User: p.ID(), Owner: state.Owner, Amount: state.Loan.Amount, Reason: t.gone}
	t.receive(p, resourceAnswer{refused, state.Loan, news})
}

func (t *ticket) receive(p *platform.Platform, a resourceAnswer) {
	state := t.state.Of(p)
	if (state.Owner == 0 && a.News.Owner != 0) || a.Loan.id() != state.Loan.id() {
		return // the request was released while the answer was on its way
	}
	t.cancelCheck(p)
	if t.work != nil {
		t.work.hear(p, a)
	}
	switch a.What {
	case granted, resumed:
		state.Number = a.News.Number
		state.Since = p.Now()
	case interrupted:
		state.Number = pausedNumber
	default:
		state.Owner, state.Number = 0, 0
	}
	t.signals[a.What].Raise(p, a.News)
}

func (t *ticket) release(p *platform.Platform) {
	state := t.state.Of(p)
	if state.Owner == 0 {
		return
	}
	t.cancelCheck(p)
	if t.work != nil && t.work.pausing != nil {
		t.work.pausing.End(p)
	}
	news := resourceNews{User: p.ID(), Owner: state.Owner, Amount: state.Loan.Amount}
	if state.Number > 0 {
		news.Number = state.Number
		news.Held = p.Now().Sub(state.Since)
	}
	if news.Held < state.Loan.Hold {
		news.Reason = t.reasonOfEarlyEnd(t.cancelled)
	}
	if state.Number != 0 {
		t.signals[released].Raise(p, news)
	} else {
		t.withdrawn.Raise(p, news)
	}
	state.Owner, state.Number = 0, 0
	t.lending.ask.Send(p, news.Owner, ticketMessage{Loan: state.Loan, Ends: true})
}

// withdraw ends a request of whose grant, if any, the process has not learnt.
func (t *ticket) withdraw(p *platform.Platform) platform.Withdrawal {
	t.release(p)
	return platform.Withdrawn
}

// withdrawUnlessHeld ends a request that is in the queue. A hold that is under way ends by itself.
func (t *ticket) withdrawUnlessHeld(p *platform.Platform) platform.Withdrawal {
	if !t.waits(p) {
		return platform.NotWithdrawn
	}
	return t.withdraw(p)
}

// reasonOfEarlyEnd returns the reason in the record of a request that ends before its hold is over.
func (t *ticket) reasonOfEarlyEnd(reason platform.Text) platform.Text {
	if !t.tellsEarlyEnds {
		return 0
	}
	return reason
}

func (t *ticket) cancelCheck(p *platform.Platform) {
	if state := t.state.Of(p); state.Check != (sim.Ref{}) {
		p.Context().Cancel(state.Check)
		state.Check = sim.Ref{}
	}
}
