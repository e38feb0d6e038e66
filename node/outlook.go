package node

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

// If a model does not allow speculation, its handlers must never run too early, so the run cannot
// try rounds to see whether they pay off. Instead, each region counts the rounds that its events
// would have ended.

const (
	// sparseEvents is the number of events between two waits below which a region mostly waits.
	sparseEvents = 32
	// waitsPerRound is the number of waits that a round must replace to be clearly faster.
	waitsPerRound = 8
	// roundEvents is the number of plain events that a round must hold to beat a single region.
	roundEvents = 100
)

// outlook holds the counts from which a conservative run estimates the gain of speculation.
type outlook struct {
	events uint64
	// waits counts the time slices that ran up to their bound.
	waits uint64
	// rounds counts the rounds that the events would have ended.
	rounds uint64
	// busy is the wall time that the events took.
	busy time.Duration
}

func (o *outlook) add(other outlook) {
	o.events += other.events
	o.waits += other.waits
	o.rounds += other.rounds
	o.busy += other.busy
}

// isPromising reports whether rounds would probably be faster than the conservative run. regions is
// the number of regions that the run ended up with.
func (o outlook) isPromising(regions int) bool {
	if o.events < choice.LeastEvidence/2 || o.events >= sparseEvents*o.waits || o.waits < waitsPerRound*o.rounds {
		return false
	}
	return regions > 1 || o.events >= roundEvents*o.rounds || o.busy >= choice.ShareTime*time.Duration(o.rounds)
}

func (o outlook) append(dst []byte) []byte {
	for _, n := range [...]uint64{o.events, o.waits, o.rounds, uint64(o.busy)} {
		dst = le.AppendUint64(dst, n)
	}
	return dst
}

func (d *reader) outlook() outlook {
	return outlook{events: d.Uint64(), waits: d.Uint64(), rounds: d.Uint64(), busy: time.Duration(d.Uint64())}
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
		sum.add(r.roundCounter.outlook)
	}
	work := choice.Work{Events: sum.events, Busy: sum.busy}
	if sum.events > 0 && !choice.Usual(0).SavesCheaply(work, w.usualStateBytes()) {
		return outlook{}
	}
	return sum
}

// roundCounter collects the outlook of one region.
type roundCounter struct {
	outlook
	// edge is the time at which the round that was counted last would end.
	edge sim.Time
}

// count adds a time slice that r has just run, before its outboxes are passed on.
func (c *roundCounter) count(r *region, bound sim.Time, events uint64, busy time.Duration) {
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
	effect = min(effect, r.out.earliest())
	if r.now < c.edge {
		c.edge = min(c.edge, effect)
	} else if effect != sim.Never {
		c.edge = effect
		c.rounds++
	}
}

func hasOwnCodec(k *sim.KindInfo) bool { return !k.Tiles && k.HasStateCodec() }
