package node

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// This file decides how often cuts are needed, and which regions need a ghost of an entity.
//
// The margin allows for Limits.Range. A region gets a wider one if the scenario has put a watcher
// there: an entity whose kind has a longer range. That is a guess. If a watcher looks far from any
// other region, the run rolls back, and then all margins allow for the longest range.

// watcher is where an entity with a range beyond Limits.Range starts, and that range.
type watcher struct {
	at     sim.Vec
	sheet  int
	metres float64
}

// listWatchers sets w.watchers. The scenario's entities must still be present.
func (w *world) listWatchers() {
	p := w.prog
	if p.LongestRange() == p.Limits.Range {
		return
	}
	for i, kind := range p.EntityKind {
		if metres := p.Range(kind); metres > p.Limits.Range {
			w.watchers = append(w.watchers, watcher{w.space.Wrap(p.EntityPos[i]), w.sheets.of(sim.EntityID(i+1), kind), metres})
		}
	}
}

// findWideRegions sets w.wide and w.sight for the current map and margin.
func (w *world) findWideRegions() {
	w.wide = nil
	for i := range w.sight {
		w.sight[i] = w.usualSight
	}
	for _, x := range w.watchers {
		if i := w.pmap.RegionIn(x.sheet, x.at); x.metres > w.sight[i] {
			if w.sight[i] == w.usualSight {
				w.wide = append(w.wide, i)
			}
			w.sight[i] = x.metres
		}
	}
}

// needSight aborts the handler if the region may lack ghosts within radius of the entity.
func (r *region) needSight(radius float64) {
	w := r.world
	if radius <= w.usualSight || radius <= w.sight[r.id] {
		return
	}
	reason := fmt.Sprintf("an entity queries a radius of %.3g m at %v, in a region where no entity with that range started",
		radius, r.now)
	// Record the failure first, in case the model recovers the panic.
	r.fail(&Failure{Time: r.now, Reason: reason, hop: wider(max(w.hop, w.tolerance))})
	r.breach("%s", reason)
}

// declaredHop returns the length in metres of a jump that the model has declared, including that
// from a parent to its child.
func (w *world) declaredHop() float64 { return w.limits.Hop + w.limits.SpawnRadius }

// usualCutEvery returns the time between cuts where no speed limit sets it.
func (w *world) usualCutEvery() sim.Duration {
	if step := w.prog.Steps.Every; step > 0 {
		// An entity that moves a cell in each step stays among the tiles that its region holds.
		return step.Mul(16)
	}
	return max(sim.Duration(w.prog.End)/128, w.lookahead, 1)
}

// computeMargins computes the tolerance, the slack, the margin and the time between cuts.
func (w *world) computeMargins() {
	l := w.limits
	// The tolerance follows from the space and the limits alone. It must not depend on the number
	// of regions, since it decides what is rejected.
	w.tolerance = 1e-6 * (l.Range + l.Speed)
	if w.space.Spec().Kind == sim.Earth {
		w.tolerance = 2
	}
	if w.usualSight = l.Range; w.regions == 1 || l.Speed <= 0 || w.hop > w.declaredHop() {
		w.usualSight = w.prog.LongestRange()
	}
	w.findWideRegions()
	if w.regions == 1 {
		return
	}
	if l.Speed <= 0 {
		w.slack, w.margin = math.Inf(1), math.Inf(1)
		w.cutEvery = w.usualCutEvery()
		return
	}
	aged := fp.Unfused(l.Speed * w.visibility.Seconds())
	w.slack = max(w.usualSight/4, w.width()/64, 8*aged)
	w.cutEvery = max(sim.FromSeconds(w.slack/l.Speed), 1)
	// Between cuts, both the observer and the observed entity can move by up to slack + maxLead.
	// The visible state was published one lookahead earlier and is no farther off, since the slack
	// is several times the distance covered in a lookahead. The margin is slightly larger than
	// necessary.
	w.maxLead = w.hop + w.freeHop()
	w.margin = w.usualSight + 2*w.slack + 2*aged + fp.Unfused(0.1*w.slack) + fp.Unfused(100*w.tolerance) + 2*w.hop
}

// freeHop returns the length in metres of a jump that every margin covers, and that a model need
// not declare.
func (w *world) freeHop() float64 {
	l := w.limits
	return fp.Unfused(l.Speed*w.visibility.Seconds()) + l.Range/100 + fp.Unfused(40*w.tolerance)
}

// width is the mean side of a region in metres.
func (w *world) width() float64 {
	sum := 0.0
	for i := range w.regions {
		b := w.firstMap.DrawBox(i)
		sum += w.space.Distance(b.Min, sim.Vec{X: b.Max.X, Y: b.Min.Y, Z: b.Min.Z}) +
			w.space.Distance(b.Min, sim.Vec{X: b.Min.X, Y: b.Max.Y, Z: b.Min.Z})
	}
	return sum / float64(2*w.regions)
}

// addGhostRegions adds to set the regions that need a ghost of an entity at p.
func (w *world) addGhostRegions(p sim.Vec, set regionSet) {
	if w.regions == 1 || math.IsInf(w.margin, 1) {
		for i := range w.regions {
			set.add(i)
		}
		return
	}
	var room [16]int
	for _, i := range w.pmap.Near(p, w.margin, room[:0]) {
		set.add(i)
	}
	for _, i := range w.wide {
		if w.space.BoxDistance(p, w.pmap.Box(i)) <= w.margin+w.sight[i]-w.usualSight {
			set.add(i)
		}
	}
}
