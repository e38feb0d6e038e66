package node

import (
	"cmp"
	"context"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// Where entities look often and publish seldom, a run may deal them out to its regions like cards.
// The regions then have no borders, and each has a ghost of every entity. This file counts for a
// choice.Dealer, and follows its verdicts at cuts.

// newDealer returns the dealer of a run, or nil if its entities keep their places.
func (w *world) newDealer(o Options) *choice.Dealer {
	d := &choice.Dealer{Dealing: w.freedom.Dealing, Nodes: 1, Workers: w.team.Size()}
	if w.members != nil {
		d.Nodes = w.members.n
	} else if d.Dealing == choice.NeverDeal && o.Balance.Mode == loadbalance.Auto {
		d.Dealing = choice.DealByCounts
	}
	p := w.prog
	hasBorders := w.regions > 1 && w.space != nil && p.Limits.Speed > 0
	// Tiles and sheets tie entities to their places. In a model with steps, all entities publish in
	// each step.
	isFree := len(p.Tiles) == 0 && !w.placement.HasSheets() && p.Steps.Every == 0
	if d.Dealing == choice.NeverDeal || !hasBorders || !isFree || d.Nodes > choice.MostDealingNodes {
		return nil
	}
	if o.dealer != nil {
		d = o.dealer
		d.Restart()
	}
	d.CutEvery = w.margins.BorderedCutEvery()
	return d
}

func (r *region) activity() choice.Activity {
	return choice.Activity{
		Events: r.events, Publications: r.view.announced, Sends: r.sends, Published: uint64(r.view.count),
	}
}

// followDeal applies the dealer's last verdict, and reports whether there was one. The caller must
// call reshape before any event runs.
func (w *world) followDeal() bool {
	if w.deal == choice.KeepPlaces {
		return false
	}
	w.placement.IsDealt = w.deal == choice.DealOut
	w.margins.SetDealt(w.placement.IsDealt)
	w.deal = choice.KeepPlaces
	w.remap(w.placement.Map)
	return true
}

// lastMap returns Balanced.Map.
func (w *world) lastMap() *partition.Map {
	if w.placement.IsDealt {
		return w.placement.First
	}
	return w.placement.Map
}

func (w *world) entityCount() (n int) {
	for _, r := range w.rs {
		n += r.ents.len()
	}
	return n
}

// reviewDealing asks the dealer at the cut at time t. Regions without borders are evenly busy, so a
// run that chooses its regions wants no more than it has workers.
func (c *localRun) reviewDealing(t sim.Time) {
	w, ch := c.w, c.chooser
	if w.dealer == nil {
		return
	}
	regions := make([]choice.Activity, w.regions)
	for i, r := range w.rs {
		regions[i] = r.activity()
	}
	w.dealer.Movable = ch != nil && !ch.fixedRegions
	w.deal = w.dealer.Review(t, regions)
	if !w.dealer.Movable || !w.dealer.IsDealt {
		return
	}
	ch.wanted = min(cmp.Or(ch.wanted, w.regions), ch.Workers)
	if ch.wanted == w.regions {
		ch.wanted = 0
	}
}

// redeal performs the cut at time t if the dealer has a verdict, and reports whether it had.
func (c *localRun) redeal(t sim.Time) bool {
	if !c.w.followDeal() {
		return false
	}
	began := time.Now()
	moved := c.reshape(t)
	c.balanced.add(moved, time.Since(began))
	c.check(c.resetSolver(context.Background(), t))
	c.balancer = c.newBalancer(c.balance, t)
	return true
}

// census is what the members of a job that may deal tell each other at a cut. Their verdict takes
// effect at the next one.
type census struct {
	// regions holds the counts of all regions, as far as they are known.
	regions []choice.Activity
	workers int
}

// takeCensus starts the census of a cut, and adds the member's counts to its parcels.
func (p *Part) takeCensus(parcels []*parcel) {
	if p.w.dealer == nil {
		return
	}
	all := &p.w.members.census
	*all = census{make([]choice.Activity, p.w.regions), p.workers}
	own := le.AppendUint32(nil, uint32(p.workers))
	for _, r := range p.own {
		a := r.activity()
		all.regions[r.id] = a
		for _, n := range [...]uint64{a.Events, a.Publications, a.Sends, a.Published} {
			own = le.AppendUint64(own, n)
		}
	}
	for _, parcel := range parcels {
		parcel.census = own
	}
}

// readCensus decodes the counts of another member.
func (w *world) readCensus(d *reader, from int) {
	all := &w.members.census
	all.workers += int(d.Uint32())
	for region, owner := range w.members.owner {
		if owner == from {
			all.regions[region] = choice.Activity{Events: d.Uint64(), Publications: d.Uint64(), Sends: d.Uint64(), Published: d.Uint64()}
		}
	}
}

// reviewCensus asks the dealer, once all parcels of the cut at time t have been applied.
func (w *world) reviewCensus(t sim.Time) {
	if w.dealer != nil {
		w.dealer.Workers = w.members.census.workers
		w.deal = w.dealer.Review(t, w.members.census.regions)
	}
}
