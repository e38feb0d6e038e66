package node

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// The maximum numbers of active entities that are sampled in one region and in the whole run. Small
// samples suffice, since each region's totals are exact.
const (
	regionSamples = 384
	runSamples    = 8 << 10
	// leastSamples applies to runs with very many regions.
	leastSamples = 16
	// mostSamples replaces regionSamples for a region with most of the entities.
	mostSamples = 2048
)

// samples returns load samples of each local region, at a cut at time t.
func (w *world) samples(t sim.Time) [][]loadbalance.Sample {
	since := t - max((t-w.sampled)/2, sim.Time(w.lookahead))
	w.sampled = t
	list := make([][]loadbalance.Sample, len(w.local()))
	entities := 1
	for _, r := range w.local() {
		entities += r.ents.len()
	}
	each := min(regionSamples, max(runSamples/w.regions, leastSamples))
	w.eachView(t, func(k int, r *region) {
		share := each * len(list) * r.ents.len() / entities // one region may have to be spread over all
		list[k] = r.samples(t, min(since, r.now), min(max(each, share/2), mostSamples))
	})
	return list
}

// samples picks up to n of the entities that have handled an event at or after since, and up to n/2
// of the others. Sampling them separately keeps a few busy entities from being lost among many idle
// ones.
func (r *region) samples(t, since sim.Time, n int) []loadbalance.Sample {
	active, idle := make([]uint32, 0, r.ents.len()), make([]uint32, 0, r.ents.len())
	r.ents.each(func(slot uint32, e *entity) {
		if (e.last >= since && e.digest != 0) || r.costs.of(slot) > 0 {
			active = append(active, slot)
		} else {
			idle = append(idle, slot)
		}
	})
	list := r.pick(active, t, n)
	for i := range list {
		list[i].Active, list[i].Pairs = true, r.pairs(list[i].Pos, t)
	}
	return append(list, r.pick(idle, t, n/2)...)
}

// pick divides slots into up to n ranges and samples one slot from each, at a pseudo-random offset
// so that a grid of entities causes no aliasing.
func (r *region) pick(slots []uint32, t sim.Time, n int) []loadbalance.Sample {
	list := make([]loadbalance.Sample, min(n, len(slots)))
	for i := range list {
		stretch := slots[i*len(slots)/len(list) : (i+1)*len(slots)/len(list)]
		random := chain(uint64(t), uint64(i))
		slot := stretch[random%uint64(len(stretch))]
		if seconds := r.costs.of(stretch...); seconds > 0 && r.costs.isWorthwhile {
			list[i].Seconds = seconds
			slot = r.costs.draw(stretch, fp.Unfused(seconds*float64(random>>11)/(1<<53)))
		}
		list[i].Entities = float64(len(stretch))
		if r.view != nil {
			e := r.ents.at(slot)
			list[i].Pos = r.world.space.Wrap(r.world.placement.Seat(e.id, e.kind, r.view.position(slot, t)))
		} else {
			list[i].Pos = r.world.placement.OnLine(r.ents.at(slot).id)
		}
	}
	return list
}

// pairs counts the entities around a position, within the radius of the region's latest query or,
// if it has made none, within the range if sends are local. It returns 0 if neither applies.
func (r *region) pairs(at sim.Vec, t sim.Time) int {
	v := r.view
	if v == nil {
		return 0
	}
	radius := min(v.queries.query.Radius, r.world.limits.Range)
	if radius == 0 && r.world.localSends {
		radius = r.world.limits.Range
	}
	if !(radius > 0) {
		return 0
	}
	v.scene.Release()
	return len(v.scene.Near(&spatial.Query{Now: t, Center: at, Radius: radius, Kinds: sim.AnyKind}))
}
