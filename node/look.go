package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/latest"
	"github.com/simnode/simnode/sim"
)

// A look reads the local regions between their time slices. It may apply writes to tiles that are
// due, which changes no result. It changes no other simulation state.

// Question says what to look at. Like its Answer, it can be sent as JSON.
type Question struct {
	// At is a time that the run is known to have reached. Positions are computed for it, or for a
	// later time that all local regions have reached. The inspected entity uses its own region's
	// time if that is later.
	At sim.Time
	// Frame asks for the positions of entities.
	Frame *FrameQuestion
	// Entity asks for an Inspection of this entity.
	Entity sim.EntityID
	// Name asks for the Briefs of these entities.
	Name []sim.EntityID
	// Search asks for the Briefs of the entities that this text finds; see Sought.
	Search string
	// Regions asks for a RegionView of each region.
	Regions bool
	// Read asks for Readings.
	Read *ReadQuestion `json:",omitempty"`
	// Arcs asks for the details of these arcs.
	Arcs []ArcNumber `json:",omitempty"`
}

// Answer is the result of a look.
type Answer struct {
	At     sim.Time
	Frame  *Frame
	Entity *Inspection
	// Briefs holds the named entities and the first matches of the search.
	Briefs []Brief
	// Found counts all matches of the search, including those that Briefs omits.
	Found   int
	Regions []RegionView
	Read    *Readings `json:",omitempty"`
	// Arcs is in no particular order, and omits the arcs that have no details.
	Arcs []ArcDetails `json:",omitempty"`
}

// Brief identifies an entity to the user.
type Brief struct {
	ID       sim.EntityID
	Kind     uint16
	Label    string
	Position sim.Vec
}

// RegionView holds a region's statistics and extent.
type RegionView struct {
	RegionStats
	// Node names the node that runs the region. Answer.Merge fills it in.
	Node string
	// Box is nil without a space.
	Box *sim.Box
}

// maxFound is the maximum number of search results that one process returns for each Match.Rank.
const maxFound = 50

// Merge adds the answer b of one node to a. The zero Answer is a valid starting point.
func (a *Answer) Merge(node string, b *Answer) {
	a.At = max(a.At, b.At)
	if b.Frame != nil {
		a.Frame = a.Frame.merge(b.Frame)
	}
	if b.Read != nil {
		a.Read = a.Read.merge(b.Read)
	}
	a.Arcs = append(a.Arcs, b.Arcs...)
	if b.Entity != nil {
		a.Entity, b.Entity.Node = b.Entity, node
	}
	a.Briefs, a.Found = append(a.Briefs, b.Briefs...), a.Found+b.Found
	slices.SortFunc(a.Briefs, func(x, y Brief) int { return cmp.Compare(x.ID, y.ID) })
	for _, r := range b.Regions {
		r.Node = node
		a.Regions = append(a.Regions, r)
	}
	slices.SortFunc(a.Regions, func(x, y RegionView) int { return cmp.Compare(x.Region, y.Region) })
}

// ErrNotRunning is returned by a look at a run that is not set up yet, or at a Part that was
// stopped in the middle of a cut.
var ErrNotRunning = errors.New("the run is not in progress")

// ErrStyle is returned by a look during which a function of the model panicked.
var ErrStyle = errors.New("a label, derived attribute, figure or detail of the model panicked")

// Lens lets other goroutines look at a single-process run once it is set up. It keeps the run's
// final state in memory.
type Lens struct {
	run   atomic.Pointer[shownRun]
	state latest.Value[lensState]
	// using is read-locked while a localRun is in use, and locked to detach it.
	using sync.RWMutex
}

// shownRun keeps localRun out of a type argument, for which each importer would compile all
// methods of the embedded scheduler again.
type shownRun struct {
	// local is nil during a change of regions.
	local *localRun
	// progress is that from before the change, and changed is closed after it.
	progress Progress
	changed  chan struct{}
}

// detach takes a run away from the lens, whose looks wait until done is called. They then see the
// run that has been attached meanwhile, if any.
func (l *Lens) detach(c *localRun) (done func()) {
	l.using.Lock()
	defer l.using.Unlock()
	changing := &shownRun{progress: c.progress(), changed: make(chan struct{})}
	l.run.Store(changing)
	return func() {
		l.run.CompareAndSwap(changing, nil)
		close(changing.changed)
	}
}

// use waits for the end of a change of regions, and returns the run, which is nil if there is none.
// The run is not detached before the caller has called release.
func (l *Lens) use() (run *shownRun, release func()) {
	for {
		l.using.RLock()
		run = l.run.Load()
		if run == nil || run.local != nil {
			return run, l.using.RUnlock
		}
		l.using.RUnlock()
		<-run.changed
	}
}

// Look answers a question.
func (l *Lens) Look(q Question) (*Answer, error) {
	run, release := l.use()
	defer release()
	if run == nil {
		return nil, ErrNotRunning
	}
	return run.local.Look(q)
}

// Progress returns the run's current progress, or false if it is not set up yet.
func (l *Lens) Progress() (Progress, bool) {
	l.using.RLock()
	defer l.using.RUnlock()
	run := l.run.Load()
	switch {
	case run == nil:
		return Progress{}, false
	case run.local == nil:
		return run.progress, true
	}
	return run.local.progress(), true
}

// Look answers a question about the regions of this process, as soon as none of them runs. It may
// be called from any goroutine.
func (c *scheduler) Look(q Question) (a *Answer, err error) {
	if q.Frame != nil || q.Entity != 0 || len(q.Name) > 0 || q.Search != "" {
		c.w.layout() // The first call can take a second, for which the regions need not stop.
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ready.looking++
	c.preempt()
	defer func() {
		c.ready.looking--
		c.changed()
		if v := recover(); v != nil {
			a, err = nil, fmt.Errorf("%w: %v", ErrStyle, v)
		}
	}()
	for c.slices.running+c.capture.reserved > 0 || (c.capture.blocked && !c.over) {
		c.sleep()
	}
	if c.capture.blocked {
		return nil, ErrNotRunning
	}
	return c.answer(q), nil
}

func (c *scheduler) answer(q Question) *Answer {
	if len(c.w.prog.Tiles) > 0 && !c.over {
		c.showWrites(q.At)
	}
	a := &Answer{At: sim.Never}
	for _, r := range c.own {
		a.At = min(a.At, max(r.now, q.At))
	}
	if q.Frame != nil {
		a.Frame = c.frame(q.Frame, a.At)
	}
	if r, slot := c.w.locate(q.Entity); r != nil {
		a.Entity = inspector{r}.inspect(slot, max(a.At, r.now), c.mail.inbox[r.id])
	} else {
		a.Entity = c.inspectAgent(q.Entity)
	}
	a.Briefs = c.nameAgents(q.Name)
	for _, id := range q.Name {
		if r, slot := c.w.locate(id); r != nil {
			a.Briefs = append(a.Briefs, inspector{r}.brief(slot, a.At))
		}
	}
	if q.Search != "" {
		c.search(strings.ToLower(q.Search), a)
	}
	if q.Read != nil {
		a.Read = c.read(q.Read, a.At)
	}
	a.Arcs = c.w.arcDetails(q.Arcs, a.At)
	if q.Regions {
		a.Regions = c.regionViews()
	}
	return a
}

// locate returns the region and slot of an entity, or nil if this process does not own it.
func (w *world) locate(id sim.EntityID) (*region, uint32) {
	at := w.dir.find(id)
	if id == 0 || at == nowhere || w.rs[at.region()] == nil {
		return nil, 0
	}
	r := w.rs[at.region()]
	if at.slot() >= r.ents.used || r.ents.at(at.slot()).id != id {
		return nil, 0
	}
	return r, at.slot()
}

// inspector describes a region's entities and events, for looks and for the stepper. The region
// must not be running on another goroutine.
type inspector struct{ *region }

func (r inspector) brief(slot uint32, t sim.Time) Brief {
	e := r.ents.at(slot)
	return Brief{e.id, e.kind, r.label(e), r.drawnAt(slot, t)}
}

func (r inspector) label(e *entity) string {
	return r.world.prog.Kinds[e.kind].Label(e.id, r.kinds[e.kind].store.At(e.state))
}

func (c *scheduler) search(text string, a *Answer) {
	kinds := make([]string, len(c.w.prog.Kinds))
	for i, k := range c.w.prog.Kinds {
		if c.w.declared.Agents[i] != nil { // The name of such a kind stands for its agents.
			c.searchAgents(i, text, a)
		} else {
			kinds[i] = k.Name
		}
	}
	sought := Seek(text)
	var found [searchRanks][]Brief
	for _, r := range c.own {
		r.ents.each(func(slot uint32, e *entity) {
			match := sought.Match(kinds[e.kind], e.id, inspector{r}.label(e))
			if match == NoMatch {
				return
			}
			a.Found++
			if rank := match.Rank(c.w.prog.Kinds[e.kind]); len(found[rank]) < maxFound {
				found[rank] = append(found[rank], inspector{r}.brief(slot, a.At))
			}
		})
	}
	a.Briefs = append(a.Briefs, slices.Concat(found[:]...)...)
}

func (c *scheduler) regionViews() (list []RegionView) {
	for _, r := range c.own {
		v := RegionView{RegionStats: r.stats()}
		v.Next = c.grants.effective(r.id)
		if c.w.space != nil && c.w.placement.Map.SheetOf(r.id) == 0 { // the boxes of other sheets would hide these
			v.Box = new(c.w.drawnBox(r.id))
		}
		list = append(list, v)
	}
	return list
}

// eachPending yields the region's pending events, including those in its inbox, in no particular
// order until yield returns false. It skips cancelled events and those for removed entities. blobs
// holds the event's payload if that is large.
func (r inspector) eachPending(inbox []*outbox, yield func(m *sim.Message, blobs [][]byte) bool) {
	visit := func(m *sim.Message, blobs [][]byte) (more bool) {
		return r.queue.IsCancelled(m) || !r.awaits(place(m.Dst)) || yield(m, blobs)
	}
	for m := range r.queue.All {
		if !visit(m, r.blobs.data) {
			return
		}
	}
	tied := r.births.waiting()
	for i := range tied {
		if !visit(&tied[i].Message, r.blobs.data) {
			return
		}
	}
	for _, o := range inbox {
		for i := range o.msgs {
			if !visit(&o.msgs[i], o.blobs) {
				return
			}
		}
	}
}

// awaits reports whether the receiver at a place exists. An entity that has failed counts as
// existing: its events will be dropped, but the user wants to see them.
func (r inspector) awaits(at place) bool {
	if at.slot() >= r.ents.used {
		return false
	}
	e := r.ents.at(at.slot())
	return e.gen == at.gen() || (r.failure != nil && r.failure.Entity == e.id && e.gen == (at.gen()+1)&genMask)
}
