package choice

import (
	"slices"
	"time"

	"github.com/simnode/simnode/sim"
)

// Regions wait for each other once in each window, which is one lookahead long and starts with an
// event. Several regions pay off only if a window holds enough work for each region. The amount of
// work is known only at run time, and may change. So a run starts with the most regions that it may
// have, which costs a dense model nothing, and a Chooser reviews their load.

const (
	// RegionsPerWorker gives a worker another region to run when one must wait.
	RegionsPerWorker = 2
	// manyWorkers is the threshold for using smaller regions. With at least this many workers, a
	// window often waits for its slowest region, so smaller regions pay off.
	manyWorkers = 8
	// leastEntities is the minimum number of entities in one of the smaller regions. With fewer
	// entities, the region's ghosts and time slices cost more than the wait.
	leastEntities = 1024
	// mostSmallRegions limits the number of smaller regions. More regions have shown no gain.
	mostSmallRegions = 128
	// manyLookaheads is a run length, in lookaheads. In a run at least this long, most lookaheads
	// are likely to be almost empty.
	manyLookaheads = 200_000
)

// FirstRegions returns the number of regions with which a program starts, given the number of nodes
// and of workers per node. One process is one node. The caller applies the engine's limit.
func FirstRegions(p *sim.Program, nodes, workers int) int {
	each := RegionsPerWorker
	switch {
	case p.NeedsOneRegion() || nodes*workers == 1:
		return 1
	case workers == 1:
		each = 1 // a second region would give a single worker only more ghosts
	case len(p.Steps.Phases) > 0:
		each = 1 // all regions wait after each phase, so more would only repeat more writes
	case nodes == 1 && workers >= manyWorkers:
		most := min(len(p.EntityKind)/leastEntities, mostSmallRegions)
		if 2*each*workers <= most {
			each *= 2
		}
	}
	return max(each*nodes*workers, len(p.Apart)+1)
}

// SpeculativeRegions returns the usual number of regions for speculation, in which every border counts
// and no worker has to wait for a bound.
func SpeculativeRegions(p *sim.Program, most, workers int) int {
	return min(most, max(workers, len(p.Apart)+1))
}

// SuitsSpeculation reports whether speculation is worth a try. Phases never run speculatively.
func SuitsSpeculation(p *sim.Program) bool { return p.Steps.Every == 0 }

// MaySpeculate reports whether a run may choose to speculate.
func MaySpeculate(p *sim.Program) bool { return p.AllowsSpeculation() && SuitsSpeculation(p) }

// IsLikelySparse reports whether most windows of a program are likely to be almost empty.
func IsLikelySparse(p *sim.Program) bool {
	return SuitsSpeculation(p) && sim.Duration(p.End)/manyLookaheads >= p.Limits.Lookahead
}

// Searches reports whether a model searches for neighbours. Reading them from a grid is no search.
func Searches(p *sim.Program) bool {
	onGrid := func(k *sim.KindInfo) bool { return k.Leave != nil }
	return p.Limits.Range > 0 && !slices.ContainsFunc(p.Kinds, onGrid)
}

// A share is the amount of work in a window that justifies one region in a single process. Wall
// time is considered only when it lets fewer events than usual make up a share, so that timing
// noise rarely affects the choice.
const (
	// ShareTime is the wall time of a share.
	ShareTime = 100 * time.Microsecond
	// shareEvents is the number of plain events in a share.
	shareEvents = 256
	// searchWeight is how many plain events an event counts for if the model searches.
	searchWeight = 8
	// slowEvent is the mean wall time above which events are weighed by that time alone.
	slowEvent = 8 * time.Microsecond
	// leastShareEvents is the minimum number of events in a share, unless the events are slow. With
	// fewer events, the wall time is mostly the overhead of the time slice.
	leastShareEvents = 32
)

// Work is what all regions have done in some simulated time.
type Work struct {
	Events uint64
	// Windows is the largest number of windows that any region had.
	Windows uint64
	// Busy is the sum of the wall times for which the regions ran.
	Busy time.Duration
	// Searches is the result of the function Searches.
	Searches bool
}

func (w Work) hasSlowEvents() bool { return uint64(w.Busy/slowEvent) > w.Events }

// shares returns the number of shares in all windows together.
func (w Work) shares() uint64 {
	timed := uint64(w.Busy / ShareTime)
	if w.hasSlowEvents() {
		return min(timed, w.Events)
	}
	plain := w.Events
	if w.Searches {
		plain *= searchWeight
	}
	return max(plain/shareEvents, min(timed, w.Events/leastShareEvents))
}

// regionsWithShares returns a number of regions that gives each region a share. It starts at most
// and halves the number as needed. A result greater than now requires work to spare, so that a load
// near the threshold does not change the number back and forth.
func (w Work) regionsWithShares(most, now int) int {
	n := most
	shares := w.shares() / max(w.Windows, 1)
	for n > 1 && (uint64(n) > shares || (n > now && uint64(n+n/2) > shares)) {
		n = (n + 1) / 2
	}
	return n
}
