package view

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxBreakpoints limits the number of breakpoints that each event of a replay is checked against.
const maxBreakpoints = 64

// breakpoint is a validated Breakpoint. It is immutable.
type breakpoint struct {
	Breakpoint
	// time is negative for a breakpoint that watches events.
	time  sim.Time
	kinds sim.KindSet
	// event is the index of the event to match, or negative to match any.
	event int
	when  *condition
	// searches holds, by kind, the search for the crossings of the condition, or nil. It is nil as a
	// whole if only an event can match.
	searches []node.Crossing
	// log is Log in lower case.
	log string
}

func (b *breakpoint) watches() bool { return b.time < 0 }

// repeats reports whether two breakpoints have the same criteria. Their texts cannot tell, since
// entities may share a name, or change it.
func (b *breakpoint) repeats(other *breakpoint) bool {
	criteria := func(c Breakpoint) Breakpoint {
		c.ID = 0
		c.Text = ""
		c.When = strings.TrimSpace(c.When)
		return c
	}
	return criteria(b.Breakpoint) == criteria(other.Breakpoint)
}

// nextTime returns the earliest time breakpoint after now, or nil.
func nextTime(list []*breakpoint, now sim.Time) (next *breakpoint) {
	for _, b := range list {
		if b.time > now && (next == nil || b.time < next.time) {
			next = b
		}
	}
	return next
}

// changeBreakpoints executes break and unbreak. entity is that of a new breakpoint.
// The caller holds v.mu.
func (v *Viewer) changeBreakpoints(c Command, d *description, entity identity) error {
	if c.Action == "unbreak" {
		n := len(v.breakpoints)
		v.breakpoints = slices.DeleteFunc(v.breakpoints, func(b *breakpoint) bool { return c.ID == 0 || b.ID == c.ID })
		if c.ID != 0 && len(v.breakpoints) == n {
			return errorf(NotFound, "there is no breakpoint %d", c.ID)
		}
		return nil
	}
	if len(v.breakpoints) == maxBreakpoints {
		return errorf(Refused, "there are already %d breakpoints: remove some", maxBreakpoints)
	}
	b, err := d.breakpoint(c.Breakpoint, entity)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(v.breakpoints, b.repeats) {
		return nil
	}
	v.lastID++
	b.ID, v.breakpoints = v.lastID, append(v.breakpoints, b)
	return nil
}

func (d *description) breakpoint(asked *Breakpoint, entity identity) (b *breakpoint, err error) {
	if asked == nil || (asked.Time+asked.Kind+asked.Event+asked.When+asked.Log == "" && asked.Entity == 0) {
		return nil, errorf(Invalid, "a breakpoint needs a time, an entity, a kind, an event, a condition or a log text")
	}
	b = &breakpoint{Breakpoint: *asked, time: -1, kinds: sim.AnyKind, event: -1}
	if b.Time != "" {
		if b.Kind+b.Event+b.When+b.Log != "" || b.Entity != 0 {
			return nil, errorf(Invalid, "a time breakpoint cannot have other criteria: add two breakpoints, or go to the time first")
		}
		if b.time, err = d.timeOf(b.Time); err == nil && b.time == 0 {
			return nil, neverHit("nothing comes before the time 0s", "go to the start instead")
		}
		b.Time, b.Text = b.time.String(), "at "+b.time.String()
		return b, err
	}
	var words []string
	if b.Event != "" {
		if b.event, err = d.eventOf(b.Event); err != nil {
			return nil, err
		}
		b.Event = d.prog.EventName(uint16(b.event))
		words = append(words, "event "+b.Event)
	}
	if b.Kind != "" {
		if b.kinds, err = d.kinds(b.Kind); err != nil {
			return nil, err
		}
		words = append(words, "kind "+b.Kind)
	}
	if b.Entity != 0 {
		if !d.mayExist(b.Entity) {
			return nil, d.noEntity(b.Entity)
		}
		words = append(words, entity.Name)
	}
	subject, err := d.narrowKinds(b, entity)
	if err != nil {
		return nil, err
	}
	if b.When != "" {
		if err = d.setCondition(b, subject); err != nil {
			return nil, err
		}
		words = append(words, "when "+strings.TrimSpace(b.When))
	}
	if b.Log != "" {
		if b.log, err = soughtText(b.Log); err != nil {
			return nil, err
		}
		words = append(words, fmt.Sprintf("logs %q", b.Log))
	}
	b.Text = strings.Join(words, ", ")
	return b, nil
}

// watcher stops a replay at breakpoints.
type watcher struct {
	breakpoints []*breakpoint
	listener    *sim.Listener
	// held[i] is whether the condition of breakpoint i held before the current event.
	held []bool
	// tested is when each entity had its last event, if that was after the time from. An attribute
	// may have changed since. It is nil if no condition is on an attribute.
	tested map[sim.EntityID]sim.Time
	from   sim.Time
	// levels receives observations as soon as they are made, whereas the replay's recorder waits
	// until all events of their time have run. It is nil if no condition is on a series.
	levels *record.Recorder
	// crossings tells when the replay must pause between events, and until is the time to which it
	// is running.
	crossings *crossings
	until     sim.Time
	// hit is the ID of the breakpoint that matched event, or 0.
	hit   int
	event node.Event
}

func newWatcher(r *replay, all []*breakpoint) (w *watcher, err error) {
	w = &watcher{breakpoints: slices.DeleteFunc(slices.Clone(all), func(b *breakpoint) bool { return !b.watches() })}
	w.held, w.listener = make([]bool, len(w.breakpoints)), r.listener
	if w.crossings, err = newCrossings(r, all); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(all, func(b *breakpoint) bool { return b.when != nil && b.when.attribute != nil }) {
		w.tested = map[sim.EntityID]sim.Time{}
		w.from, _ = r.Now()
	}
	if !slices.ContainsFunc(all, func(b *breakpoint) bool { return b.when != nil && b.when.attribute == nil }) {
		return w, nil
	}
	if w.levels, err = r.CopyStatistics(); err != nil {
		return nil, err
	}
	return w, w.levels.Observe(r.Withheld())
}

func (b *breakpoint) concerns(e *node.Handled) bool {
	return (b.Entity == 0 || b.Entity == e.Entity) && b.kinds&(1<<e.Kind) != 0 && (b.event < 0 || b.event == int(e.Message.Event()))
}

// awaits reports whether the breakpoint can be hit between the events of an entity.
func (b *breakpoint) awaits(id sim.EntityID, kind uint16) bool {
	return (b.Entity == 0 || b.Entity == id) && b.searches != nil && b.searches[kind] != nil
}

func (w *watcher) holds(c *condition, e *node.Handled, t sim.Time) bool {
	if c.attribute == nil {
		return c.holds(w.levels.Level(c.series))
	}
	return c.attribute[e.Kind] != nil && c.holds(e.Subject().Read(c.attribute[e.Kind], t))
}

// Before implements node.Watcher. A condition on an attribute is false before its entity starts.
func (w *watcher) Before(e *node.Handled) {
	last := max(w.from, w.tested[e.Entity])
	if w.tested != nil {
		w.tested[e.Entity] = e.Message.Time
	}
	w.listener.On = slices.ContainsFunc(w.breakpoints, func(b *breakpoint) bool { return b.log != "" && b.concerns(e) })
	for i, b := range w.breakpoints {
		if b.when == nil || !b.concerns(e) {
			continue
		}
		since := last
		if b.awaits(e.Entity, e.Kind) { // the crossings have covered the time since the last event
			since = e.Message.Time
		}
		w.held[i] = (b.when.attribute == nil || e.Message.Event() != sim.StartEvent) && w.holds(b.when, e, since)
	}
}

// After implements node.Watcher. It also stops the replay, without a hit, if that would otherwise
// run past a crossing that the event has brought about.
func (w *watcher) After(e *node.Handled) bool {
	if w.levels != nil && len(e.Observations) > 0 {
		_ = w.levels.Observe(e.Observations) // the replay's own recorder reports any error
	}
	for i, b := range w.breakpoints {
		if !b.concerns(e) {
			continue
		}
		becomesTrue := b.when == nil || (!w.held[i] && w.holds(b.when, e, e.Message.Time))
		if becomesTrue && (b.log == "" || mentions(b.log, w.listener.Log()...)) {
			w.hit, w.event = b.ID, e.Event()
			return true
		}
	}
	if e.Removed() {
		w.crossings.forget(e.Entity)
		return false
	}
	return w.crossings.renew(e.Subject(), e.Message.Time) < w.until
}
