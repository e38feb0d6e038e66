package queues

import (
	"math"
	"slices"
	"sort"
	"unsafe"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type dispatcherSettings struct {
	Task *platform.MessageType       `doc:"the message type that describes a task; its first position field is the task's location"`
	Cost platform.Formula[candidate] `unit:"own" default:"it.distance" ahead:"yes" doc:"the cost of each free responder; the lowest cost gets the task, and inf rules a responder out"`
	lineSettings
}

// candidate is the record that the setting cost reads. Distance is measured to the task.
type candidate struct {
	platform.Contact
	Rating float64          `param:"rating" doc:"the responder's rating"`
	Idle   sim.Duration     `param:"idle" doc:"how long it has been free"`
	Task   platform.Message `param:"task" unit:"own" doc:"the task"`
}

// taskNews is the record of the events of a dispatcher.
type taskNews struct {
	Task      platform.Message `param:"task" unit:"own" doc:"the task"`
	Priority  float64          `param:"priority" doc:"its priority"`
	Responder sim.EntityID     `param:"responder" doc:"the platform that the task is assigned to, or nobody if it was refused"`
	Elapsed   sim.Duration     `param:"elapsed" doc:"the time since the task was added"`
	Reason    platform.Text    `param:"reason" enum:"full,patience,gone" doc:"why it was refused: the queue was full, its patience ran out, or the dispatcher is gone"`
}

// member is what a dispatcher knows of a responder.
type member struct {
	Last responderReport
	// Since is when the responder became free.
	Since sim.Time
	// Job is the responder's task, if Busy is set.
	Job job[platform.Message]
	// Order is the number of the order that assigned Job.
	Order int64
	Busy  bool
}

type dispatcherState struct {
	// Members holds the responders that are free or busy, ordered by ID.
	Members []member
	Busy    int
	Orders  int64
}

type birthsState struct {
	// Births holds the birth of each of dispatcherState.Members. With a lookahead, that is the
	// platform.Platform.SenderPlace of the report by which the member became free.
	Births []platform.Birth
}

func (s *dispatcherState) find(id sim.EntityID) (at int, known bool) {
	at = sort.Search(len(s.Members), func(i int) bool { return s.Members[i].Last.Self.ID >= id })
	return at, at < len(s.Members) && s.Members[at].Last.Self.ID == id
}

type dispatcher struct {
	*dispatcherSettings
	slot        *platform.Slot
	state       platform.State[dispatcherState]
	line        *line[platform.Message]
	dispatching *dispatching
	roll        *platform.Roll
	waits       taskWaits
	// births is nil unless a responder can have a platform.Birth that is not zero.
	births *platform.State[birthsState]
	// trends is nil unless the rating of a responder can change steadily.
	trends *platform.State[trendsState]
	// lookout is nil unless the cost can stop being inf without a report or a new task.
	lookout *lookout
	// place is nil if a task has no position.
	place func(*platform.Message) *sim.Vec
	// nearest is set if the cost is the distance to the task, wherever the cost is not inf.
	nearest bool
	// longestIdleFirst is set if the task goes to the able responder that has been free longest.
	longestIdleFirst bool
	// veto is the condition under which the cost is inf, or nil.
	veto *platform.Veto[candidate]
	// vetoReads is zero without a veto.
	vetoReads vetoReads

	assigned, finished, returned, refused platform.Signal[taskNews]
}

func DispatcherPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "dispatcher", Author: builtin.Author, Version: 1,
		Summary: "queues tasks and assigns each to one responder: the nearest free one, or the best according to a formula",
		Doc: "Tasks are assigned by priority and then in order of arrival. A task that no free responder can take is " +
			"skipped until one can. If responders tie, the one that has been free longest is chosen. A task returns to its place in the " +
			"queue if its responder gives it back or is removed. The capacity is the number of responders that are free or " +
			"busy. A dispatcher that is not working has no capacity and assigns no tasks. A dispatcher needs no radio and " +
			"has no range limit.",
		Example: "{is: dispatcher, task: call}",
	}, installDispatcher)
}

func installDispatcher(slot *platform.Slot, set *dispatcherSettings) {
	d := &dispatcher{
		dispatcherSettings: set,
		slot:               slot,
		state:              platform.DefineState[dispatcherState](slot),
		dispatching:        dispatchingOf(slot),
		roll:               slot.Roll(),
		assigned:           platform.DefineSignal[taskNews](slot, "assigned", "it has assigned a task to a responder"),
		finished:           platform.DefineSignal[taskNews](slot, "finished", "a responder has finished a task"),
		returned: platform.DefineSignal[taskNews](slot, "returned",
			"a task has been returned unfinished, and is back in the queue"),
		refused: platform.DefineSignal[taskNews](slot, "refused", "a task has left the queue without being assigned"),
	}
	d.line = newLine[platform.Message](slot, set.lineSettings, d)
	d.veto = set.Cost.Veto()
	slot.Follow("cost", set.Cost, d.line.changed)
	slot.Populate(func() { // the first reports of the responders take a lookahead
		slot.Builder().PostponeGauge(slot.String()+".capacity", sim.Time(slot.World().Lookahead()))
	})
	slot.OnResults(func(f *sim.Final) { d.line.series.warnOfLookahead(f, slot, 1, 1) })
	type addition struct {
		Task platform.Message `param:"task" unit:"own" doc:"the task, created by calling its message type by name"`
		terms
	}
	add := platform.Command(slot, "add", "adds a task; a process can wait until the task is finished or refused", func(p *platform.Platform, a addition) {
		if !p.Removed() {
			d.waits.begin(p, d.line.state.Of(p).Arrivals+1)
			d.line.add(p, a.Task, a.terms)
		}
	}).Adds().OnUse(func(u platform.Use) {
		if u.Message != nil && set.Task != nil && u.Message != set.Task {
			u.Errorf("add a second dispatcher for it", "the tasks of %s have the type %s, not %s", slot, set.Task.Name, u.Message.Name)
		}
	})
	d.declareForks(add)
	d.declareWaits(add)
	if set.Task == nil {
		return
	}
	if places := platform.MessageFields[sim.Vec](slot, set.Task, ""); len(places) > 0 {
		d.place = places[0]
	}
	cost := slot.Setting("cost")
	d.nearest = !cost.Exists() || (cost.IsText() && cost.Text() == "it.distance")
	if d.veto != nil {
		d.vetoReads = readsOf(d.veto, d.place != nil)
		field, ok := d.veto.Otherwise()
		d.nearest = ok && field == unsafe.Offsetof(candidate{}.Distance)
	}
	d.longestIdleFirst = (d.nearest && d.place == nil) || (cost.IsText() && cost.Text() == "-it.idle")
	d.dispatching.addDispatcher(d)
}

func (d *dispatcher) load(p *platform.Platform) (busy, capacity int) {
	state := d.state.Of(p)
	if !d.slot.Working(p) {
		return state.Busy, 0
	}
	return state.Busy, len(state.Members)
}

func (d *dispatcher) spare(p *platform.Platform) int {
	busy, capacity := d.load(p)
	return capacity - busy
}

func (d *dispatcher) paused(*platform.Platform) int { return 0 }

func (d *dispatcher) serve(p *platform.Platform) {
	if !d.slot.Working(p) {
		return
	}
	state := d.state.Of(p)
	if len(d.line.jobs(p)) == 0 || state.Busy == len(state.Members) {
		return
	}
	backlog := d.lastingSieve(p)
	isSifting := false // set once a task has been passed over
	for at := 0; at < len(d.line.jobs(p)) && state.Busy < len(state.Members); {
		j := &d.line.jobs(p)[at]
		if j.IsGapInState() {
			at++
			continue
		}
		place := j.rank()
		var m *member
		if isSifting || !backlog.isFirstVetoed(p, j) {
			m = d.best(p, &j.What)
		}
		switch {
		case m != nil:
			backlog.leave(p, m)
			d.assign(p, at, m)
		case !isSifting && d.veto != nil && len(d.line.jobs(p))-at > shortBacklog:
			backlog = d.beginSifting(p, j)
			isSifting = true
		}
		switch {
		case isSifting:
			at = backlog.next(p, place)
		case m == nil:
			at++
		case at > 0: // the other tasks may have moved
			at = d.line.list.after(d.line.jobs(p), place)
		}
	}
}

// assign gives the task at an index of the line to a free responder.
func (d *dispatcher) assign(p *platform.Platform, at int, m *member) {
	state := d.state.Of(p)
	d.fleet(p).remove(p, m)
	state.Busy++
	state.Orders++
	d.line.take(p, at, &m.Job)
	m.Busy = true
	m.Order = state.Orders
	d.assigned.Raise(p, newsOf(p, &m.Job, m.Last.Self.ID))
	d.dispatching.order.Send(p.Context(), m.Last.Self.ID, p.World().Lookahead(), order{m.Job.What, m.Order})
}

// candidate returns the responder as it is now, without a task.
func (d *dispatcher) candidate(p *platform.Platform, m *member) candidate {
	c := candidate{Contact: m.Last.Self, Rating: d.ratingOf(p, m), Idle: p.Now().Sub(m.Since)}
	c.Time = p.Now()
	c.Position = p.World().Space().Position(c.Motion, p.Now())
	return c
}

// offer sets the candidate's task and its distance to the task.
func (d *dispatcher) offer(p *platform.Platform, c *candidate, task *platform.Message) {
	c.Task = *task
	if d.place != nil {
		c.Distance = p.World().Space().Distance(c.Position, *d.place(task))
	}
}

// best returns the free responder that has the least cost for a task, or nil.
func (d *dispatcher) best(p *platform.Platform, task *platform.Message) *member {
	if fleet := d.fleet(p); fleet != nil {
		return d.bestNear(p, fleet, task)
	}
	return d.bestOfAll(p, task)
}

// bestOfAll implements best for any cost formula, by trying every free responder.
func (d *dispatcher) bestOfAll(p *platform.Platform, task *platform.Message) (best *member) {
	members := d.state.Of(p).Members
	least := math.Inf(1)
	for i := range members {
		m := &members[i]
		if m.Busy {
			continue
		}
		cost := d.costOf(p, m, task)
		if cost < least || (cost == least && best != nil && d.isSenior(p, m, best)) {
			best, least = m, cost
		}
	}
	return best
}

func (d *dispatcher) costOf(p *platform.Platform, m *member, task *platform.Message) float64 {
	c := d.candidate(p, m)
	d.offer(p, &c, task)
	return d.Cost.Of(p, c)
}

func (d *dispatcher) refuse(p *platform.Platform, j *job[platform.Message], reason platform.Text) {
	news := newsOf(p, j, 0)
	news.Reason = reason
	d.refused.Raise(p, news)
	d.waits.end(p, j.Arrival, &news)
}

func newsOf(p *platform.Platform, j *job[platform.Message], responder sim.EntityID) taskNews {
	return taskNews{Task: j.What, Priority: j.Priority, Responder: responder, Elapsed: p.Now().Sub(j.Since)}
}

// receive handles the report of a responder.
func (d *dispatcher) receive(p *platform.Platform, r responderReport, birth platform.Birth) {
	state := d.state.Of(p)
	d.lookout.forget(p, r.Self.ID)
	fleet := d.fleet(p)
	backlog := d.lastingSieve(p)
	at, known := state.find(r.Self.ID)
	if known {
		backlog.leave(p, &state.Members[at])
		fleet.remove(p, &state.Members[at])
	} else {
		d.insertMember(p, at, birth)
	}
	m := &state.Members[at]
	// A report that crossed an order in transit says nothing about the order's task, unless it is
	// the responder's final report.
	m.Last = r
	if m.Busy && (r.Ended == m.Order || r.Gone) {
		if r.Ended == m.Order && r.Finished {
			news := newsOf(p, &m.Job, r.Self.ID)
			d.finished.Raise(p, news)
			d.waits.end(p, m.Job.Arrival, &news)
		} else {
			d.returned.Raise(p, newsOf(p, &m.Job, r.Self.ID))
			d.line.insert(p, &m.Job)
			d.noteReturn(p, &m.Job)
		}
		state.Busy--
		*m = member{Last: r, Since: p.Now()}
	}
	if m.Since == p.Now() && d.births != nil && !p.World().Instant() {
		d.births.Of(p).Births[at] = p.SenderPlace()
	}
	if !m.Busy && !r.Free {
		d.deleteMember(p, at)
	} else {
		fleet.add(p, m)
		backlog.join(p, m)
	}
	if backlog != nil {
		backlog.limitProfiles(p)
		backlog.isLasting = d.canKeepCount(p)
	}
	if fleet != nil && len(state.Members) < largeFleet {
		sim.ForgetMemo(p.Context(), d)
	}
	d.line.changed(p)
}

func (d *dispatcher) insertMember(p *platform.Platform, at int, birth platform.Birth) {
	state := d.state.Of(p)
	state.Members = slices.Insert(state.Members, at, member{Since: p.Now()})
	if d.births != nil {
		own := d.births.Of(p)
		own.Births = slices.Insert(own.Births, at, birth)
	}
}

func (d *dispatcher) deleteMember(p *platform.Platform, at int) {
	state := d.state.Of(p)
	state.Members = sortedlist.DeleteAt(state.Members, at)
	if d.births != nil {
		own := d.births.Of(p)
		own.Births = sortedlist.DeleteAt(own.Births, at)
	}
}
