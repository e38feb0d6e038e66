package node

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

// If a model does not allow speculation, its handlers must never run too early, so the run cannot
// try windows to see whether they pay off. Instead, each region counts the obstacles to them: writes
// to tiles and, unless events are slow enough to pay for the passes, effects on other regions.

const (
	// sparseEvents is the number of events between two waits below which a region mostly waits.
	sparseEvents = 32
	// waitsPerObstacle is the number of waits from which windows are clearly faster.
	waitsPerObstacle = 8
	// eventsPerObstacle is the number of plain events from which they beat a single region.
	eventsPerObstacle = 100
	// An event is slow if it takes slowEvent, beyond the waitTime of its time slice.
	slowEvent, waitTime = 500 * time.Nanosecond, time.Microsecond
)

// outlook holds the counts from which a conservative run estimates the gain of speculation.
type outlook struct {
	events uint64
	// waits counts the time slices that ran up to their bound.
	waits uint64
	// obstacles counts as one those that come before the first of them takes effect.
	obstacles uint64
	// busy is the wall time that the events took.
	busy time.Duration
}

func (o *outlook) add(other outlook) {
	o.events += other.events
	o.waits += other.waits
	o.obstacles += other.obstacles
	o.busy += other.busy
}

// isPromising reports whether windows would probably be faster than the conservative run. regions is
// the number of regions that the run ended up with.
func (o outlook) isPromising(regions int) bool {
	if o.events < choice.LeastEvidence/2 || o.events >= sparseEvents*o.waits || o.waits < waitsPerObstacle*o.obstacles {
		return false
	}
	return regions > 1 || o.events >= eventsPerObstacle*o.obstacles || o.busy >= choice.ShareTime*time.Duration(o.obstacles)
}

func (o outlook) append(dst []byte) []byte {
	for _, n := range [...]uint64{o.events, o.waits, o.obstacles, uint64(o.busy)} {
		dst = le.AppendUint64(dst, n)
	}
	return dst
}

func (d *reader) outlook() outlook {
	return outlook{events: d.Uint64(), waits: d.Uint64(), obstacles: d.Uint64(), busy: time.Duration(d.Uint64())}
}

// needsOutlook reports whether the run would try to speculate if only the model declared that it
// allows speculation.
func (w *world) needsOutlook() bool {
	p := w.prog
	return w.regions > 1 && !p.AllowsSpeculation() && choice.SuitsSpeculation(p) && !slices.ContainsFunc(p.Kinds, hasOwnCodec)
}

// outlook adds up the outlooks of the local regions, and of the regions that they have replaced.
func (w *world) outlook() outlook {
	sum := w.earlierOutlook
	for _, r := range w.local() {
		sum.add(r.outlookCounter.outlook)
	}
	work := choice.Work{Events: sum.events, Busy: sum.busy}
	if sum.events > 0 && !choice.Usual(0).SavesCheaply(work, w.usualStateBytes()) {
		return outlook{}
	}
	return sum
}

// outlookCounter collects the outlook of one region.
type outlookCounter struct {
	outlook
	// edge is the time at which the obstacle that was counted last takes effect.
	edge sim.Time
}

// count adds a time slice that r has just run, before its outboxes are passed on.
func (c *outlookCounter) count(r *region, bound sim.Time, events uint64, busy time.Duration) {
	effect := sim.Never
	if r.tiles.due != sim.Never { // a write to a tile cannot be undone
		effect = r.now
	}
	if r.now == 0 {
		return // the start events say nothing about the rest
	}
	c.events += events
	c.busy += busy
	if r.next() >= bound {
		c.waits++
	}
	if c.busy <= time.Duration(c.events)*slowEvent+time.Duration(c.waits)*waitTime {
		effect = min(effect, r.out.earliest())
	}
	if r.now < c.edge {
		c.edge = min(c.edge, effect)
	} else if effect != sim.Never {
		c.edge = effect
		c.obstacles++
	}
}

func hasOwnCodec(k *sim.KindInfo) bool { return !k.Tiles && k.HasStateCodec() }
