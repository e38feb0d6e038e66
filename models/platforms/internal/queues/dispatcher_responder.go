package queues

import (
	"slices"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type responderSettings struct {
	Task   *platform.MessageType `doc:"the message type of the tasks that it accepts, which also determines its dispatcher"`
	Rating platform.Number       `default:"0" read:"trend" doc:"a number for use in the dispatcher's cost, such as a skill or battery.share"`
}

type responderState struct {
	// Desk is the platform of the responder's dispatcher, or 0.
	Desk sim.EntityID
	// Former lists the earlier dispatchers, whose orders may still be on their way.
	Former []sim.EntityID
	// Order is the last order that the responder has taken.
	Order order
	// Client is the platform that sent Order.
	Client sim.EntityID
	Busy   bool
}

// order gives a task to a responder.
type order struct {
	Task platform.Message
	// Number counts the orders of the dispatcher.
	Number int64
}

// responderReport is the state of a responder, as sent to its dispatcher.
type responderReport struct {
	Self   platform.Contact
	Rating float64
	// Task is the type of the responder's tasks.
	Task uint64
	// Ended is the number of an order that the responder has finished or given back, or 0.
	Ended int64
	// Finished is set if the task of the order in Ended is done.
	Finished   bool
	Free, Gone bool
}

// bornReport is a report with the responder's birth.
type bornReport struct {
	Report responderReport
	Birth  platform.Birth
}

// dispatching is what the dispatchers and responders of a scenario share.
type dispatching struct {
	dispatchers map[templateTask]*dispatcher
	responders  map[templateTask]*responder
	// desks lists the dispatchers in the order of the scenario.
	desks  []*dispatcher
	order  sim.Event[order]
	report *platform.Arrival[responderReport]
	// bornReport replaces report if any responder has a birth, and is otherwise nil.
	bornReport *sim.Event[bornReport]
	// trendReport replaces both while a rating changes steadily. It is nil if none can.
	trendReport *platform.Arrival[trendReport]
}

// templateTask is a type of task in a template, which has at most one dispatcher and one responder
// for it.
type templateTask struct {
	template platform.Template
	task     *platform.MessageType
}

func dispatchingOf(slot *platform.Slot) *dispatching {
	all := platform.Shared[dispatching](slot)
	if all.dispatchers != nil {
		return all
	}
	all.dispatchers = map[templateTask]*dispatcher{}
	all.responders = map[templateTask]*responder{}
	all.order = platform.DefineEvent(slot, "order", sim.Interaction, func(p *platform.Platform, o order) {
		task := p.World().Messages()[o.Task.Type]
		all.responders[templateTask{p.Template(), task}].receive(p, o)
	})
	all.report = platform.DefineReport(slot, "report", func(p *platform.Platform, r responderReport) {
		all.receive(p, trendReport{Report: bornReport{Report: r}})
	})
	slot.Later(func() {
		all.defineBirths(slot)
		all.defineTrends(slot)
		for _, d := range all.desks {
			d.defineLookout()
		}
	})
	return all
}

// defineBirths makes reports carry the responder's platform.Birth, if any responder can have one.
// Dispatchers need it to break ties; see seniority. With a lookahead, the order of the reports tells.
func (all *dispatching) defineBirths(slot *platform.Slot) {
	hasBirths := false
	for _, r := range all.responders {
		hasBirths = r.slot.HasBirths() || hasBirths
	}
	for _, d := range all.desks {
		if hasBirths || d.slot.HoldsArrivals() {
			d.births = new(platform.DefineState[birthsState](d.slot))
		}
	}
	if !hasBirths {
		return
	}
	all.bornReport = new(platform.DefineEvent(slot, "born_report", sim.Interaction,
		func(p *platform.Platform, r bornReport) { all.receive(p, trendReport{Report: r}) }))
}

// receive hands a report to the platform's dispatcher.
func (all *dispatching) receive(p *platform.Platform, t trendReport) {
	r := &t.Report
	task := p.World().Messages()[r.Report.Task]
	d := all.dispatchers[templateTask{p.Template(), task}]
	if d == nil {
		p.Fail("a responder of %s has joined this platform, which has no dispatcher for the task %s: call join with a "+
			"platform that has one",
			p.World().TemplateName(r.Report.Self.Template), task.Name)
	}
	d.setTrend(p, r.Report.Self.ID, t.Rate)
	d.receive(p, r.Report, r.Birth)
}

func (all *dispatching) addDispatcher(d *dispatcher) {
	key := templateTask{d.slot.Template(), d.Task}
	if other := all.dispatchers[key]; other != nil {
		d.slot.Errorf("remove one, or use a different task type for it", "%s already dispatches the task %s", other.slot, d.Task.Name)
	}
	all.dispatchers[key] = d
	all.desks = append(all.desks, d)
	d.slot.Later(func() {
		if d.hasResponder(func(*responder) bool { return true }) {
			return
		}
		d.slot.Errorf("add a part to a platform, such as {is: responder, task: "+d.Task.Name+"}",
			"no responder takes the tasks of %s", d.slot)
	})
}

type responder struct {
	*responderSettings
	slot        *platform.Slot
	state       platform.State[responderState]
	dispatching *dispatching
	assigned    platform.Signal[platform.Message]
	// freed tells processes that the task of assigned has ended.
	freed platform.Signal[sim.None]
	// desks are the dispatchers of the task.
	desks []*dispatcher
	// only is the dispatcher if just one platform can dispatch the task, and otherwise nil.
	only *dispatcher
}

func ResponderPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "responder", Author: builtin.Author, Version: 1,
		Summary: "takes tasks from a dispatcher, one at a time",
		Doc: "A responder is free while it is working and has no task. If it is switched off, it keeps its current task " +
			"but receives no new ones. If its task type has exactly one dispatcher, it serves that dispatcher. If there " +
			"can be several, it serves none until it joins one. Orders and reports each take one lookahead to arrive.",
		Example: "{is: responder, task: call}",
	}, installResponder)
}

func installResponder(slot *platform.Slot, set *responderSettings) {
	r := &responder{
		responderSettings: set,
		slot:              slot,
		state:             platform.DefineState[responderState](slot),
		dispatching:       dispatchingOf(slot),
		assigned: platform.DefineSignal[platform.Message](slot, "assigned",
			"it has been assigned a task; \"it\" is the task"),
		freed: platform.NewSignal[sim.None](),
	}
	r.assigned.KeepUntil(r.freed)
	platform.Attribute(slot, "busy", "", "whether it has a task",
		func(p *platform.Platform) bool { return r.state.Of(p).Busy })
	platform.Attribute(slot, "task", "", "its current or most recent task",
		func(p *platform.Platform) platform.Message { return r.state.Of(p).Order.Task })
	platform.Command(slot, "finish", "finishes its task, if it has one",
		func(p *platform.Platform, _ sim.None) { r.end(p, true) })
	platform.Command(slot, "give_back", "returns its task to the queue; switch it off first to avoid getting the same task again",
		func(p *platform.Platform, _ sim.None) { r.end(p, false) })
	join := platform.Command(slot, "join",
		"takes its tasks from the given platform's dispatcher; with nobody, from no dispatcher", r.join)
	if set.Task == nil {
		return
	}
	key := templateTask{slot.Template(), set.Task}
	if other := r.dispatching.responders[key]; other != nil {
		slot.Errorf("remove one, or use a different task type for it", "%s already takes the task %s", other.slot, set.Task.Name)
	}
	r.dispatching.responders[key] = r
	slot.JoinsQueues()
	joins := false
	join.OnUse(func(platform.Use) { joins = true })
	slot.Later(func() { r.findDispatcher(joins) })
	slot.OnStart(func(p *platform.Platform) {
		if r.only != nil && len(r.only.roll.All(p)) > 0 {
			r.state.Of(p).Desk = r.only.roll.All(p)[0]
			r.update(p)
		}
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) { r.update(p) })
	updateIfWorking := func(p *platform.Platform) {
		if slot.Working(p) {
			r.update(p)
		}
	}
	slot.OnChange(updateIfWorking)
	slot.Follow("rating", set.Rating, updateIfWorking)
	builtin.Removal(slot).Listen(slot, func(p *platform.Platform, _ *sim.None) {
		r.end(p, false)
		r.update(p)
		for _, desk := range r.state.Of(p).Former {
			r.report(p, desk, responderReport{})
		}
	})
}

func (r *responder) findDispatcher(joins bool) {
	desks := slices.DeleteFunc(slices.Clone(r.dispatching.desks), func(d *dispatcher) bool { return d.Task != r.Task })
	r.desks = desks
	switch {
	case len(desks) == 0:
		r.slot.Errorf("add a part to a platform, such as {is: dispatcher, task: "+r.Task.Name+"}",
			"there is no dispatcher for the task %s", r.Task.Name)
	case len(desks) == 1 && desks[0].slot.Single():
		r.only = desks[0]
	case !joins:
		r.slot.Errorf("list one under platforms, or choose one of several, as in {on: start, do: "+r.slot.Name()+".join(north)}",
			"there is no unique platform that dispatches the task %s", r.Task.Name)
	}
}

func (r *responder) join(p *platform.Platform, a builtin.Whom) {
	// A rule may name a dispatcher that is new or gone, so only a join that comes from an outside
	// input is checked here.
	isNamed := func(d *dispatcher) bool { return d.roll.Has(p, a.ID) }
	if p.FromOutside() && a.ID != 0 && !slices.ContainsFunc(r.desks, isNamed) {
		p.Decline("platform %d has no dispatcher for the task %s", a.ID, r.Task.Name)
		return
	}
	state := r.state.Of(p)
	old := state.Desk
	if old != 0 && !slices.Contains(state.Former, old) {
		state.Former = append(state.Former, old)
	}
	state.Desk = a.ID
	if old != a.ID && !state.Busy {
		r.report(p, old, responderReport{})
		r.report(p, a.ID, responderReport{})
	}
}

// update tells the dispatcher of a change, unless the responder is busy.
func (r *responder) update(p *platform.Platform) {
	if state := r.state.Of(p); !state.Busy {
		r.report(p, state.Desk, responderReport{})
	}
}

// report completes a report, and sends it to the dispatcher of a platform.
func (r *responder) report(p *platform.Platform, to sim.EntityID, m responderReport) {
	if to == 0 {
		return
	}
	m.Self = p.Self()
	m.Task = r.Task.New(p).Type
	m.Gone = p.Removed()
	m.Free = r.isFree(p, to)
	rate := 0.0
	if m.Free {
		m.Rating, rate = r.Rating.Trend(p)
	}
	if rate != 0 {
		r.dispatching.trendReport.Send(p, to, p.World().Lookahead(), trendReport{bornReport{m, p.Birth()}, rate})
		return
	}
	if born := r.dispatching.bornReport; born != nil {
		born.Send(p.Context(), to, p.World().Lookahead(), bornReport{m, p.Birth()})
		return
	}
	r.dispatching.report.Send(p, to, p.World().Lookahead(), m)
}

func (r *responder) isFree(p *platform.Platform, desk sim.EntityID) bool {
	state := r.state.Of(p)
	return desk == state.Desk && !state.Busy && r.slot.Working(p) && !p.Removed()
}

func (r *responder) receive(p *platform.Platform, o order) {
	state := r.state.Of(p)
	from := p.Context().Source()
	if !r.isFree(p, from) {
		r.report(p, from, responderReport{Ended: o.Number})
		return
	}
	state.Order = o
	state.Client = from
	state.Busy = true
	r.assigned.Raise(p, o.Task)
}

func (r *responder) end(p *platform.Platform, finished bool) {
	state := r.state.Of(p)
	if !state.Busy {
		return
	}
	state.Busy = false
	r.freed.Raise(p, sim.None{})
	r.report(p, state.Client, responderReport{Ended: state.Order.Number, Finished: finished})
	if state.Client != state.Desk {
		r.update(p)
	}
}
