package node

import (
	"context"
	"math/bits"
	"slices"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/sim"
)

// This file examines single events of a sample, and derives from them how the work would divide.

// probe is an event that a Sampler has examined.
type probe struct {
	// from equals to for an event that has no other entity as its source.
	from, to probedEntity
	// published is set if the receiver has published.
	published bool
	spawns    bool
}

type probedEntity struct {
	id   sim.EntityID
	kind uint16
	at   sim.Vec
}

// eventType is a type of event for one kind of entity.
type eventType struct{ kind, event uint16 }

// expectedEvent names the receiver of an event, and the time of the last one that it has handled.
type expectedEvent struct {
	entity sim.EntityID
	last   sim.Time
}

// withHandlers returns a copy of a region's kinds in which wrap has replaced each handler.
func withHandlers(plain []regionKind, wrap func(eventType, sim.Handler) sim.Handler) []regionKind {
	kinds := slices.Clone(plain)
	for i := range kinds {
		k := &kinds[i]
		k.handlers = slices.Clone(k.handlers)
		if k.start != nil {
			k.start = wrap(eventType{uint16(i), sim.StartEvent}, k.start)
		}
		for event, h := range k.handlers {
			if h != nil {
				k.handlers[event] = wrap(eventType{uint16(i), uint16(event)}, h)
			}
		}
	}
	return kinds
}

// runProbe runs one event as a probe.
func (s *Sampler) runProbe(until sim.Time) error {
	r, next := s.r, s.r.queue.Upcoming()
	s.expected = (expectedEvent{})
	if next != nil {
		if slot := place(next.Dst).slot(); slot < r.ents.used {
			s.expected = expectedEvent{r.ents.at(slot).id, r.ents.at(slot).last}
		}
	}
	r.kinds = s.probing
	defer func() { r.kinds = s.plain }()
	return s.stepper.run(until, r.events+1)
}

// probed returns h with a probe of its event.
func (s *Sampler) probed(t eventType, h sim.Handler) sim.Handler {
	return func(c *sim.Context, state unsafe.Pointer, m *sim.Message) {
		r, e := s.r, s.r.self
		p := probe{to: s.describe(r.slot, m.Time)}
		p.from = p.to
		if m.Source() != 0 {
			if there, slot := r.world.locate(m.Source()); there != nil {
				p.from = s.describe(slot, m.Time)
			}
		}
		own := m.Source() == e.id
		seq := e.seq
		sent := s.publications()
		var gap sim.Duration
		if own && s.expected.entity == e.id {
			gap = m.Time.Sub(s.expected.last)
		}
		s.engine.hasSpawned = false
		h(c, state, m)
		p.spawns = s.engine.hasSpawned
		p.published = r.view != nil && r.view.published(r.slot)
		s.open = append(s.open, p)
		s.learn(t, gap, !own || e.seq > seq+1 || s.publications() > sent || e.flags&flagRemoving != 0)
	}
}

func (s *Sampler) describe(slot uint32, t sim.Time) probedEntity {
	e := s.r.ents.at(slot)
	p := probedEntity{id: e.id, kind: e.kind}
	if s.r.view != nil {
		p.at = s.r.view.position(slot, t)
	}
	return p
}

// Divide adds to each period of the sample how its work divides in a layout.
func (s *Sampler) Divide(ctx context.Context, l forecast.Layout) error {
	divide := s.inSpace
	if s.r.view == nil {
		w, owner, err := partitioned(ctx, &s.prog, Options{Regions: l.Regions}, nil)
		if err != nil {
			return err
		}
		w.apart = w.leastApart(ctx)
		divide = func(_ context.Context, probes []probe, _ int) (*world, []uint16, error) {
			return w, regionsByID(probes, owner, l.Regions), nil
		}
	}
	var locating []time.Duration
	publishers := s.publishersByKind()
	for i, probes := range s.probes {
		w, regions, err := divide(ctx, probes, l.Regions)
		if err != nil {
			return err
		}
		p := &s.sample.Periods[i]
		if p.Divisions == nil {
			p.Divisions = map[forecast.Layout]forecast.Division{}
		}
		p.Divisions[l] = w.division(probes, regions, l, publishers)
		if took := w.timeLocating(probes); took > 0 {
			locating = append(locating, took)
		}
	}
	// The median leaves out the measurements that have lost their processor.
	slices.Sort(locating)
	for i := 0; len(locating) > 0 && i < len(s.probes); i++ {
		d := s.sample.Periods[i].Divisions[l]
		d.Locating = locating[len(locating)/2]
		s.sample.Periods[i].Divisions[l] = d
	}
	return ctx.Err()
}

// timeLocating returns the mean time to find the region and the ghost list of a probe, as a cut
// does for each entity. It returns 0 without a space.
func (w *world) timeLocating(probes []probe) time.Duration {
	if w.space == nil || len(probes) == 0 {
		return 0
	}
	list, began := make(regionSet, (w.regions+63)/64), time.Now()
	for _, p := range probes {
		at := w.space.Wrap(p.to.at)
		w.addGhostRegions(p.to.id, p.to.kind, at, list)
		list.add(w.placement.Map.Region(at))
	}
	return time.Since(began) / time.Duration(len(probes))
}

// inSpace divides the space so that each region receives the same number of probes, which is the
// aim of load balancing. It returns two regions for each probe: that of its receiver, and then that
// of its source.
func (s *Sampler) inSpace(ctx context.Context, probes []probe, regions int) (*world, []uint16, error) {
	few := s.prog
	few.EntityKind, few.EntityWeight = nil, nil
	for _, p := range probes {
		few.EntityKind = append(few.EntityKind, p.to.kind, p.from.kind)
		few.EntityPos = append(few.EntityPos, p.to.at, p.from.at)
		few.EntityWeight = append(few.EntityWeight, 1, 0)
	}
	w, owner, err := partitioned(ctx, &few, Options{Regions: regions}, nil)
	if err == nil {
		w.setMargins(0)
	}
	return w, owner, err
}

// regionsByID is inSpace without a space. Spawned entities are taken to be spread evenly, and to
// exchange events only within their regions.
func regionsByID(probes []probe, owner []uint16, regions int) (list []uint16) {
	for _, p := range probes {
		to := uint16(uint64(p.to.id) % uint64(regions))
		from := to
		if last := sim.EntityID(len(owner)); p.to.id <= last {
			to, from = owner[p.to.id-1], owner[p.to.id-1]
			if p.from.id <= last {
				from = owner[p.from.id-1]
			}
		}
		list = append(list, to, from)
	}
	return list
}

// adjoiningNodes returns Division.Adjoining and Division.IsLocal, as they would be on a regular grid.
func (w *world) adjoiningNodes() (adjoining int, isLocal bool) {
	const inPlane, inSpace = 8, 26
	const onNetwork = 6
	switch {
	case w.space != nil && w.prog.Space.Dims == 3 && w.prog.Space.Kind != sim.Earth:
		adjoining = inSpace
	case w.space != nil:
		adjoining = inPlane
	case w.placement.HasLine():
		adjoining = onNetwork
	}
	isGuessed := w.space != nil && w.declared.NearbySends != nil
	return adjoining, w.hasLocalLookahead() || isGuessed
}

// polledPhases returns Division.PolledPhases. See actingPhase.
func (w *world) polledPhases() float64 {
	phases := float64(len(w.prog.Steps.Phases))
	if phases > 1 && w.declared.AddSums != nil {
		return (phases - 1) / phases
	}
	return min(phases, 1)
}

// publishersByKind counts the entities that have published by the end of the sample.
func (s *Sampler) publishersByKind() []float64 {
	counts := make([]float64, len(s.prog.Kinds))
	if r := s.r; r.view != nil {
		r.ents.each(func(slot uint32, e *entity) {
			if r.view.published(slot) {
				counts[e.kind]++
			}
		})
	}
	return counts
}

// sharesOfPublishers returns, by kind, the share of all publishers that a probe of one stands for.
// Kinds differ in their ghosts, and a few depots may have as many events as all of their vans.
func sharesOfPublishers(probes []probe, publishers []float64) []float64 {
	shares, all := make([]float64, len(publishers)), 0.0
	for _, p := range probes {
		if p.published {
			shares[p.to.kind]++
		}
	}
	for kind, probed := range shares {
		if probed > 0 {
			entities := max(publishers[kind], 1)
			shares[kind], all = entities/probed, all+entities
		}
	}
	for kind := range shares {
		shares[kind] /= max(all, 1)
	}
	return shares
}

// division counts probes by their regions. Each node has a range of regions, as in a cluster.
func (w *world) division(probes []probe, regions []uint16, l forecast.Layout, publishers []float64) forecast.Division {
	d := forecast.Division{Lookahead: w.apart, CutEvery: w.margins.CutEvery, PolledPhases: w.polledPhases()}
	d.Adjoining, d.IsLocal = w.adjoiningNodes()
	d.HasHub = d.IsLocal && w.declared.Hub != nil
	d.Dims = w.prog.Space.Dims
	nodeOf := func(region int) int { return region * l.Nodes / l.Regions }
	inRegion, onNode := make([]float64, l.Regions), make([]float64, l.Nodes)
	list, shares := make(regionSet, (l.Regions+63)/64), sharesOfPublishers(probes, publishers)
	for i, p := range probes {
		to, share := int(regions[2*i]), 1/float64(len(probes))
		inRegion[to] += share
		onNode[nodeOf(to)] += share
		if nodeOf(int(regions[2*i+1])) != nodeOf(to) {
			d.RemoteEvents += share
		}
		if p.spawns && !d.IsLocal {
			d.Announced += share
		}
		if !p.published {
			continue
		}
		clear(list)
		w.addGhostRegions(p.to.id, p.to.kind, w.space.Wrap(p.to.at), list)
		for k, set := range list {
			for ; set != 0; set &= set - 1 {
				region := k<<6 + bits.TrailingZeros64(set)
				if region != to {
					d.Ghosts += shares[p.to.kind]
				}
				if nodeOf(region) != nodeOf(to) {
					d.RemoteGhosts += shares[p.to.kind]
				}
			}
		}
	}
	d.Busiest = max(slices.Max(inRegion), slices.Max(onNode)/float64(l.Workers))
	return d
}
