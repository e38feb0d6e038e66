package queues

import (
	"cmp"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// A free responder changes between its reports: it moves, grows idle, and its rating may rise or
// fall steadily. The dispatcher computes all that from the last report, and wakes at the time when
// a responder may become able to take a waiting task. So waiting costs no events.

// trendReport is a report of a rating that changes by Rate in a second.
type trendReport struct {
	Report bornReport
	Rate   float64
}

// trend is the change per second of a responder's rating.
type trend struct {
	ID   sim.EntityID
	Rate float64
}

type trendsState struct {
	// Trends holds those that are not 0, ordered by ID.
	Trends []trend
}

func (s *trendsState) find(id sim.EntityID) (at int, known bool) {
	return slices.BinarySearchFunc(s.Trends, id, func(t trend, id sim.EntityID) int { return cmp.Compare(t.ID, id) })
}

// defineTrends lets reports carry the rate of a rating, if any rating has one.
func (all *dispatching) defineTrends(slot *platform.Slot) {
	for _, d := range all.desks {
		if !d.hasResponder(func(r *responder) bool { return r.Rating.Linear() }) {
			continue
		}
		d.trends = new(platform.DefineState[trendsState](d.slot))
		if all.trendReport == nil {
			all.trendReport = platform.DefineReport(slot, "trend_report", all.receive)
		}
	}
}

func (d *dispatcher) hasResponder(test func(*responder) bool) bool {
	for key, r := range d.dispatching.responders {
		if key.task == d.Task && test(r) {
			return true
		}
	}
	return false
}

func (d *dispatcher) setTrend(p *platform.Platform, id sim.EntityID, rate float64) {
	if d.trends == nil {
		return
	}
	state := d.trends.Of(p)
	switch at, known := state.find(id); {
	case known && rate == 0:
		state.Trends = slices.Delete(state.Trends, at, at+1)
	case known:
		state.Trends[at].Rate = rate
	case rate != 0:
		state.Trends = slices.Insert(state.Trends, at, trend{id, rate})
	}
}

func (d *dispatcher) trendOf(p *platform.Platform, m *member) float64 {
	if d.trends == nil {
		return 0
	}
	state := d.trends.Of(p)
	if at, known := state.find(m.Last.Self.ID); known {
		return state.Trends[at].Rate
	}
	return 0
}

// ratingOf returns the rating of a responder now.
func (d *dispatcher) ratingOf(p *platform.Platform, m *member) float64 {
	rate := d.trendOf(p, m)
	if rate == 0 {
		return m.Last.Rating
	}
	return m.Last.Rating + fp.Unfused(rate*p.Now().Sub(m.Last.Self.Time).Seconds())
}

// turn is the first time at which a free responder may be able to take a waiting task.
type turn struct {
	ID sim.EntityID
	At sim.Time
}

type lookoutState struct {
	// Turns is ordered by ID. A responder that is not listed has yet to be examined.
	Turns []turn
	// Turns allows for the tasks up to Arrivals, and for the Inputs of the cost.
	Arrivals int64
	Inputs   uint64
	// Wake is the event at the first of Turns.
	Wake sim.Ref
	// Urged is one tick after the last instant at which the lookout asked for a review, and Orders
	// is the number of orders at that time.
	Urged  sim.Time
	Orders int64
}

func (s *lookoutState) find(id sim.EntityID) (at int, known bool) {
	return slices.BinarySearchFunc(s.Turns, id, func(t turn, id sim.EntityID) int { return cmp.Compare(t.ID, id) })
}

// lookout wakes a dispatcher whose cost may stop being inf without a report or a new task.
type lookout struct {
	*dispatcher
	own  platform.State[lookoutState]
	wake sim.Event[sim.None]
	// byTime, byMotion and byRating tell through what the cost may turn between events.
	byTime, byMotion, byRating bool
	// byState is set if the events of the dispatcher's platform may change the cost.
	byState bool
}

// defineLookout gives the dispatcher a lookout, if it needs one.
func (d *dispatcher) defineLookout() {
	var c candidate
	byDistance := d.place != nil && d.Cost.Decides(unsafe.Offsetof(c.Distance))
	byPlace := byDistance || d.Cost.Decides(unsafe.Offsetof(c.Position))
	l := &lookout{
		dispatcher: d,
		byTime:     d.Cost.Drifts() || d.Cost.Decides(unsafe.Offsetof(c.Idle)) || d.Cost.Decides(unsafe.Offsetof(c.Time)),
		byMotion:   byPlace && d.hasResponder(func(r *responder) bool { return r.slot.CanMove() }),
		byRating:   d.trends != nil && d.Cost.Decides(unsafe.Offsetof(c.Rating)),
		byState:    d.Cost.ReadsState(),
	}
	if !l.byTime && !l.byMotion && !l.byRating && !l.byState {
		return
	}
	l.own = platform.DefineState[lookoutState](d.slot)
	l.wake = platform.DefineEvent(d.slot, "turn", sim.State,
		func(p *platform.Platform, _ sim.None) { l.own.Of(p).Wake = sim.Ref{} })
	d.slot.OnFork(func(p *platform.Platform) { l.own.Of(p).Turns = nil }) // the cost may be another
	d.slot.AfterEvents(l.await)
	d.lookout = l
}

// forget is called when a responder has reported. l may be nil.
func (l *lookout) forget(p *platform.Platform, id sim.EntityID) {
	if l == nil {
		return
	}
	own := l.own.Of(p)
	if at, known := own.find(id); known {
		own.Turns = slices.Delete(own.Turns, at, at+1)
	}
}

// await asks for a review if a free responder can take a waiting task, and otherwise schedules the
// next time at which one may.
func (l *lookout) await(p *platform.Platform) {
	own := l.own.Of(p)
	state := l.state.Of(p)
	if !l.slot.Working(p) || len(l.line.jobs(p)) == 0 || state.Busy == len(state.Members) {
		own.Turns = nil
		platform.Reschedule(p, l.wake, &own.Wake, sim.Never)
		return
	}
	if l.line.state.Of(p).Due {
		return
	}
	if l.byState {
		inputs, complete := l.Cost.Inputs(p)
		if !complete || inputs != own.Inputs {
			own.Turns = nil
		}
		own.Inputs = inputs
	}
	next, isAble := l.updateTurns(p, own)
	platform.Reschedule(p, l.wake, &own.Wake, next)
	// A cost that is inf by chance must not be drawn again and again until it is not.
	wasInVain := own.Urged == p.Now()+1 && own.Orders == state.Orders
	if isAble && !wasInVain {
		own.Urged = p.Now() + 1
		own.Orders = state.Orders
		l.line.scheduleReview(p)
	}
}

// updateTurns examines the free responders with the new tasks, and with all tasks if they have no
// turn ahead. It returns the first turn that is ahead, and whether one can take a task now.
func (l *lookout) updateTurns(p *platform.Platform, own *lookoutState) (next sim.Time, isAble bool) {
	var all []*job[platform.Message] // nil until it is needed
	fresh := l.line.joinedAfter(p, own.Arrivals)
	own.Arrivals = l.line.state.Of(p).Arrivals
	next = sim.Never
	members := l.state.Of(p).Members
	for i := range members {
		m := &members[i]
		horizon := l.horizon(p, m)
		if m.Busy || horizon <= p.Now() {
			continue
		}
		at, known := own.find(m.Last.Self.ID)
		if !known {
			own.Turns = slices.Insert(own.Turns, at, turn{m.Last.Self.ID, p.Now()})
		}
		t := &own.Turns[at]
		tasks := fresh
		if t.At <= p.Now() {
			if all == nil {
				all = slices.Collect(l.line.each(p))
			}
			tasks = all
			t.At = sim.Never
		}
		for _, j := range tasks {
			limit := min(t.At, horizon, max(j.Deadline, p.Now()).Add(1))
			t.At = min(t.At, l.turnOf(p, m, &j.What, limit))
		}
		if t.At == p.Now() {
			isAble = true
		} else {
			next = min(next, t.At)
		}
	}
	return next, isAble
}

func (l *lookout) turnOf(p *platform.Platform, m *member, task *platform.Message, limit sim.Time) sim.Time {
	return l.Cost.NextTurn(p, limit, m.Last.Self.Motion, func() candidate {
		c := l.candidate(p, m)
		l.offer(p, &c, task)
		return c
	})
}

// horizon returns the time before which the costs of a free responder must be examined.
func (l *lookout) horizon(p *platform.Platform, m *member) sim.Time {
	horizon := p.Now()
	if l.byTime || (l.byRating && l.trendOf(p, m) != 0) {
		return sim.Never
	}
	if l.byState {
		horizon++
	}
	if motion := m.Last.Self.Motion; l.byMotion && motion.Moving() {
		horizon = max(horizon, motion.Stop.Add(1))
	}
	return horizon
}
