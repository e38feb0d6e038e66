package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/node/internal/eventqueue"
	"github.com/simnode/simnode/sim"
)

// FoldEvent adds an event to a digest. It is all that the reference engine shares with this one.
func FoldEvent(h uint64, m *sim.Message, b *sim.Body) uint64 {
	return chain(h, mixHead(m, b)^mixRest(b))
}

// Inside lets tests inspect owners and ghosts, at a cut or after a run.
type Inside struct {
	w *world
	// Reshaped is set at a cut at which entities migrate. Others, which the wall clock decides, only
	// serve a checkpoint or a review of the balance.
	Reshaped bool
}

// RunInside is like Run, but calls watch, if not nil, at the end of every cut and once after the
// run.
func RunInside(ctx context.Context, p *sim.Program, o Options, watch func(in Inside, t sim.Time)) (*Outcome, error) {
	c, err := prepare(ctx, p, o)
	if err != nil {
		return nil, err
	}
	if watch != nil {
		c.w.atCut = func(t sim.Time) { watch(Inside{c.w, c.lastReshape == t}, t) }
	}
	out, err := c.runToEnd(ctx, o)
	if watch != nil {
		watch(Inside{w: c.w}, out.End)
	}
	return out, err
}

// RunRestless is like Run, but changes to the number of regions that pick returns at every review.
// o.ChooseRegions must be set.
func RunRestless(ctx context.Context, p *sim.Program, o Options, pick func() int) (*Outcome, error) {
	c, err := prepare(ctx, p, o)
	if err != nil {
		return nil, err
	}
	c.capture.mayOutlastRun, c.chooser.pick = true, pick
	c.chooser.interval = sim.Duration(p.End) / 16
	return c.runToEnd(ctx, o)
}

// LimitRoom lowers the bytes that the sample may take.
func (s *Sampler) LimitRoom(bytes uint64) { s.room = bytes }

// LimitStates lowers the size in bytes of the largest state that the member sends.
func (p *Part) LimitStates(size int) { p.w.members.maxState = size }

// EndErasSoon makes the regions renumber their eras at the second checkpoint.
func (p *Part) EndErasSoon() { p.w.endErasSoon() }

func (w *world) endErasSoon() {
	for _, r := range w.local() {
		r.queue.Era = eventqueue.LastEra - eventqueue.FirstEra
	}
}

// BacklogStep is the size in bytes of the chunks that regions may hold without any free memory.
const BacklogStep = backlogStep

// Held returns the memory of the chunks that the regions hold for the writer.
func (k *Capture) Held() (bytes int) {
	for _, s := range k.regions {
		k.scheduler.reserve(s.r.id)
		for _, chunk := range slices.Concat(s.r.track.sealed, s.r.track.spare) {
			bytes += cap(chunk)
		}
		k.scheduler.release(s.r.id)
	}
	return bytes
}

// RunOutlasted is like Run, but lets every checkpoint that was started finish.
func RunOutlasted(ctx context.Context, p *sim.Program, o Options) (*Outcome, error) {
	c, err := prepare(ctx, p, o)
	if err != nil {
		return nil, err
	}
	c.capture.mayOutlastRun = true
	return c.runToEnd(ctx, o)
}

// RunWithFreeMemory is like RunOutlasted, on a machine that always has so many bytes free.
func RunWithFreeMemory(ctx context.Context, p *sim.Program, o Options, free uint64) (*Outcome, error) {
	c, err := prepare(ctx, p, o)
	if err != nil {
		return nil, err
	}
	c.capture.mayOutlastRun = true
	c.capture.freeMemory = func() uint64 { return free }
	return c.runToEnd(ctx, o)
}

// RunPatient is like RunOutlasted, but polls Due often. With an even number of regions, the workers
// wait for the writer after each chunk.
func RunPatient(ctx context.Context, p *sim.Program, o Options) (*Outcome, error) {
	c, err := prepare(ctx, p, o)
	if err != nil {
		return nil, err
	}
	c.capture.mayOutlastRun = true
	if c.w.regions%2 == 0 {
		c.capture.backlogStep = 1
		c.capture.freeMemory = func() uint64 { return 0 }
	}
	if c.saver != nil {
		c.w.endErasSoon()
	}
	if c.saver != nil && c.saver.Due != nil {
		go func() {
			for {
				select {
				case <-c.finished:
					return
				case <-time.After(20 * time.Microsecond):
					c.pollCheckpoint()
				}
			}
		}()
	}
	return c.runToEnd(ctx, o)
}

// Owners returns the regions that own an entity.
func (in Inside) Owners(id sim.EntityID) (list []int) {
	for _, r := range in.w.rs {
		r.ents.each(func(_ uint32, e *entity) {
			if e.id == id {
				list = append(list, r.id)
			}
		})
	}
	return list
}

// Ghosts returns the regions that show an entity and do not own it.
func (in Inside) Ghosts(id sim.EntityID) (list []int) {
	for _, r := range in.w.rs {
		if _, seen := r.view.seen(id); seen && in.w.dir.find(id).region() != r.id {
			list = append(list, r.id)
		}
	}
	return list
}

// Shown returns how many entities a region shows, ghosts included.
func (in Inside) Shown(region int) int { return in.w.rs[region].view.scene.Len() }

// Region returns the region that holds a position.
func (in Inside) Region(p sim.Vec) int { return in.w.placement.Map.Region(p) }

// Pending returns how many events are queued for an entity, by region.
func (in Inside) Pending(id sim.EntityID) []int {
	counts := make([]int, in.w.regions)
	for _, r := range in.w.rs {
		r.queue.Extract(nil, func(m *sim.Message, _ bool) bool {
			if at := in.w.dir.find(id); at.region() == r.id && at.inRegion() == place(m.Dst).inRegion() {
				counts[r.id]++
			}
			return false
		})
	}
	return counts
}

// Check returns an error if owners, the directory or ghost lists are inconsistent. If cut is set,
// it also checks positions and visible states at time t.
func (in Inside) Check(t sim.Time, cut bool) error {
	w := in.w
	owner := map[sim.EntityID]int{}
	for _, r := range w.rs {
		var err error
		r.ents.each(func(slot uint32, e *entity) {
			at, twice := owner[e.id]
			switch {
			case twice:
				err = fmt.Errorf("entity %d has owners %d and %d", e.id, at, r.id)
			case w.dir.find(e.id) != makePlace(r.id, slot, e.gen):
				err = fmt.Errorf("entity %d is in region %d; the directory says otherwise", e.id, r.id)
			}
			owner[e.id] = r.id
		})
		if err != nil {
			return err
		}
	}
	if w.space == nil {
		return nil
	}
	for _, r := range w.rs {
		if err := in.checkView(r, owner, t, cut); err != nil {
			return err
		}
	}
	return nil
}

func (in Inside) checkView(r *region, owner map[sim.EntityID]int, t sim.Time, cut bool) error {
	published := 0
	for i := range r.view.marks {
		slot := uint32(i)
		if !r.view.published(slot) {
			continue
		}
		published++
		id := r.ents.at(slot).id
		if owner[id] != r.id {
			return fmt.Errorf("region %d publishes for entity %d of region %d", r.id, id, owner[id])
		}
		mine, visible := r.view.seen(id)
		for j, o := range in.w.rs {
			seen, sees := o.view.seen(id)
			listed := in.w.regions == 1 || r.view.ghostList(slot).has(j)
			// At the end of the run a publication may still be on its way.
			if sees && !listed || cut && listed && (sees != visible || seen != mine) {
				return fmt.Errorf("entity %d, visible: %v: boundary list has region %d: %v, it sees it: %v", id, visible, j, listed, sees)
			}
		}
		if at := r.regionFor(slot, r.view.position(slot, t)); cut && at != r.id {
			return fmt.Errorf("after the cut entity %d is in region %d and owned by %d", id, at, r.id)
		}
	}
	if published != r.view.count {
		return fmt.Errorf("region %d counts %d entities that published, of %d", r.id, r.view.count, published)
	}
	return nil
}

// RunCountingTurns is like Run, but also returns the number of time slices.
func RunCountingTurns(p *sim.Program, o Options) (*Outcome, int, error) {
	c, err := prepare(context.Background(), p, o)
	if err != nil {
		return nil, 0, err
	}
	out, err := c.runToEnd(context.Background(), o)
	return out, c.slices.begun, err
}

// Kept returns how many records of publications the regions keep for entities of their own.
func (in Inside) Kept() (n int) {
	for _, r := range in.w.rs {
		n += r.view.count
	}
	return n
}

// Lookahead returns the direct lookahead from one region to another.
func (in Inside) Lookahead(from, to int) sim.Duration {
	return in.w.matrix(context.Background()).At(from, to)
}

// OverlookedRegions counts the ready regions that only a look at all regions finds.
func (p *Part) OverlookedRegions() int {
	if p.ready.rescan {
		return 0
	}
	for _, i := range p.dueRegions(nil) {
		p.enqueueIfReady(i)
	}
	found := p.ready.count
	for _, r := range p.own {
		p.enqueueIfReady(r.id)
	}
	return p.ready.count - found
}

// LatestPromise returns the latest time that a region of the member has promised.
func (p *Part) LatestPromise() sim.Time { return slices.Max(p.promises.made) }
