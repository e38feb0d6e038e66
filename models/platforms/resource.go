package platforms

import (
	"slices"
	"sort"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type resourceSettings struct {
	Capacity platform.Number `min:"0" max:"1e9" default:"1" doc:"how many berths, beds or the like it has at the start"`
	lineSettings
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

// is reports whether two loans stem from one request. A fork may have changed the Hold of either.
func (l loan) is(other loan) bool {
	return l.User == other.User && l.Ticket == other.Ticket && l.Request == other.Request
}

// holding is a loan that has been granted.
type holding struct {
	Loan   loan
	Number int
	Since  sim.Time
	End    sim.Ref
}

type resourceState struct {
	Capacity, Busy int
	// Holdings is ordered by Number.
	Holdings []holding
}

// resourceNews is the record of the events of a resource and of a ticket.
type resourceNews struct {
	User   sim.EntityID  `param:"user" doc:"the platform that has asked"`
	Owner  sim.EntityID  `param:"owner" doc:"the platform that has the resource"`
	Amount int           `param:"amount" doc:"how much was asked for"`
	Number int           `param:"number" doc:"of what is held, such as a berth: the lowest from 1 that was free"`
	Waited sim.Duration  `param:"waited" doc:"how long it waited, if granted or refused"`
	Held   sim.Duration  `param:"held" doc:"how long it was held, if released"`
	Reason platform.Text `param:"reason" enum:"full,patience,gone" doc:"why it was refused: the queue was full, its patience ran out, or the owner is gone"`
}

// resourceSignals holds the signals of a resource or a ticket, indexed by the outcome of a request.
type resourceSignals [3]platform.Signal[resourceNews]

const (
	granted = iota
	refused
	released
)

func defineResourceSignals(slot *platform.Slot) resourceSignals {
	return resourceSignals{
		granted: platform.DefineSignal[resourceNews](slot, "granted", "a request has been granted"),
		refused: platform.DefineSignal[resourceNews](slot, "refused",
			"a request has ended without being granted"),
		released: platform.DefineSignal[resourceNews](slot, "released",
			"what was granted has been released"),
	}
}

type resource struct {
	slot    *platform.Slot
	state   platform.State[resourceState]
	line    *line[loan]
	signals resourceSignals
	lending *lending
	roll    *platform.Roll
	end     sim.Event[int]
}

func resourcePart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "resource", Author: author, Version: 1,
		Summary: "has berths, beds or crews that tickets request, wait for and release",
		Doc: "Requests are granted by priority and then in order of arrival; a small one does not pass a large one, and none is " +
			"taken back. A resource that is not working grants nothing. If its capacity falls, those who hold it keep it.",
		Example: "{is: resource, capacity: 3}",
	}, installResource)
}

func installResource(slot *platform.Slot, set *resourceSettings) {
	r := &resource{
		slot:    slot,
		state:   platform.DefineState[resourceState](slot),
		signals: defineResourceSignals(slot),
		lending: lendingOf(slot),
		roll:    slot.Roll(),
	}
	r.line = newLine[loan](slot, set.lineSettings, r)
	r.lending.resources = append(r.lending.resources, r)
	resize := func(p *platform.Platform, capacity float64) {
		if float64(fp.Int64(capacity)) != capacity {
			p.Decline("%s is given a capacity of %g, which is not a whole number: use round(...)",
				slot, capacity)
			return
		}
		r.state.Of(p).Capacity = int(capacity)
		r.line.changed(p)
	}
	r.end = platform.DefineEvent(slot, "end", sim.State, func(p *platform.Platform, number int) {
		if number == noHolding {
			resize(p, set.Capacity.Of(p))
			return
		}
		held := r.state.Of(p).Holdings
		at := sort.Search(len(held), func(i int) bool { return held[i].Number >= number })
		r.release(p, at)
	})
	if n, fixed := set.Capacity.Fixed(); fixed && float64(fp.Int64(n)) != n {
		slot.Setting("capacity").Errorf("use round(...)", "%g is not a whole number", n)
	}
	slot.OnStart(func(p *platform.Platform) { resize(p, set.Capacity.Of(p)) })
	type size struct {
		Capacity float64 `param:"capacity" min:"0" max:"1e9"`
	}
	command := platform.Command(slot, "resize", "changes the capacity, as for a shift",
		func(p *platform.Platform, a size) { resize(p, a.Capacity) })
	r.declareForks(set.Capacity, command)
	removal(slot).Listen(slot, func(p *platform.Platform, _ *sim.None) {
		for len(r.state.Of(p).Holdings) > 0 {
			r.release(p, 0)
		}
	})
	slot.Later(func() {
		isFor := func(t *ticket) bool { return t.For == slot.Name() }
		if !slices.ContainsFunc(r.lending.tickets, isFor) {
			help := "give its users a part such as {is: ticket, for: " + slot.Name() + "}"
			slot.Setting("is").Warnf(help, "no ticket is for %s", slot)
		}
	})
}

// receive handles a request, or the end of one.
func (r *resource) receive(p *platform.Platform, m ticketMessage) {
	if !m.Ends {
		r.line.add(p, m.Loan, m.Terms)
		return
	}
	isHeld := func(h holding) bool { return h.Loan.is(m.Loan) }
	if at := slices.IndexFunc(r.state.Of(p).Holdings, isHeld); at >= 0 {
		r.release(p, at)
		return
	}
	isWaiting := func(j job[loan]) bool { return j.What.is(m.Loan) }
	if at := slices.IndexFunc(r.line.jobs(p), isWaiting); at >= 0 {
		r.line.remove(p, at)
		r.line.changed(p)
	}
}

func (r *resource) load(p *platform.Platform) (busy, capacity int) {
	state := r.state.Of(p)
	return state.Busy, state.Capacity
}

func (r *resource) serve(p *platform.Platform) {
	state := r.state.Of(p)
	for len(r.line.jobs(p)) > 0 && state.Busy+r.line.jobs(p)[0].What.Amount <= state.Capacity {
		j, waited := r.line.take(p, 0)
		gap := sort.Search(len(state.Holdings), func(i int) bool {
			return state.Holdings[i].Number > i+1
		})
		h := holding{Loan: j.What, Number: gap + 1, Since: p.Now()}
		r.endAfter(p, &h, h.Loan.Hold)
		state.Holdings = slices.Insert(state.Holdings, h.Number-1, h)
		state.Busy += h.Loan.Amount
		r.tell(p, granted, h.Loan, resourceNews{Number: h.Number, Waited: waited})
	}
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
	r.tell(p, refused, j.What, resourceNews{Waited: p.Now().Sub(j.Since), Reason: reason})
}

func (r *resource) release(p *platform.Platform, at int) {
	state := r.state.Of(p)
	h := state.Holdings[at]
	r.endAfter(p, &h, sim.Forever)
	state.Holdings = slices.Delete(state.Holdings, at, at+1)
	state.Busy -= h.Loan.Amount
	r.tell(p, released, h.Loan, resourceNews{Number: h.Number, Held: p.Now().Sub(h.Since)})
	r.line.changed(p)
}

// tell raises a signal, and sends it to the ticket.
func (r *resource) tell(p *platform.Platform, what int, l loan, news resourceNews) {
	news.User = l.User
	news.Owner = p.ID()
	news.Amount = l.Amount
	r.signals[what].Raise(p, news)
	r.lending.answer.Send(p.Context(), l.User, p.World().Lookahead(), resourceAnswer{what, l, news})
}
