package lbts

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

// Sent describes the batches that a region has sent on one channel since its last report, up to and
// including Batch.
type Sent struct {
	To    int
	Batch uint64
	// Least is the earliest time stamp in those batches.
	Least sim.Time
}

// Received names the last batch received on the channel from a region. All earlier batches have
// arrived too. Batch 0 means none.
type Received struct {
	From  int
	Batch uint64
}

// Report is the state of a region at one moment.
type Report struct {
	Region int
	// Next is the time of the region's next event, including those in all received batches, or
	// Never.
	Next sim.Time
	// Sent and Received list each channel at most once, in any order. A channel without activity
	// may be omitted. The Solver retains neither slice.
	Sent     []Sent
	Received []Received
}

// Need is the batch that must have arrived on the channel from a region.
type Need struct {
	From  int
	Batch uint64
}

// Grant allows a region to run every event strictly below Bound once all Needs have arrived.
type Grant struct {
	Region int
	Bound  sim.Time
	Needs  []Need
}

// Solver turns reports into grants.
type Solver struct {
	n      int
	closed *Matrix

	// channel holds the channels that reports have named since the last restart, and slot gives
	// their indexes by to*n+from. Up to denseRegions slot is nil, and that number is the index.
	channel []channel
	slot    map[int]int32
	busy    int // channels with batches in flight

	next     []sim.Time // next event time, as reported or delivered
	inFlight []sim.Time // earliest time stamp in flight to the region
	pending  [][]int32  // indexes of the channels with batches in flight to the region, by sender
	eff      []sim.Time // effective time: the minimum of next and inFlight
	safe     []sim.Time // last bound computed; the current one is no lower
	by       []int32    // region that determined safe, or -1
	granted  []sim.Time // largest bound granted
	highest  sim.Time   // largest of granted and of the ends of windows
	limit    sim.Time   // set by Cap

	low tree // over eff
	// near holds a tree over the lookaheads to each region in turn, unless uniform or sparse.
	near  []sim.Duration
	waits *waits // nil until Await or Due is called

	// uniform is set if all pairs of regions have the same lookahead. Bounds then depend only on
	// the two lowest effective times.
	uniform bool
	// lookahead is that common lookahead, or that of the far pairs of a sparse matrix.
	lookahead sim.Duration
	// lead is the region with the lowest effective time.
	lead int
	// second is the lowest effective time of the other regions.
	second sim.Time
	// stale is set when lead and second must be recomputed.
	stale bool

	lastReport []reportStamp
	reports    uint64 // accepted so far
	tag        uint64

	stamp []uint64 // detects channels named twice in a report
	check uint64
	named []uint64 // detects regions named twice in a ReportAll
	frame uint64
}

// New returns a Solver with a copy of the given Matrix, which must be closed. Until a region
// reports, it counts as having an event at time 0.
func New(closed *Matrix) (*Solver, error) {
	if err := usable(closed); err != nil {
		return nil, err
	}
	s := &Solver{limit: sim.Never}
	s.adopt(closed)
	return s, nil
}

func usable(m *Matrix) error {
	if m.err != nil {
		return m.err
	}
	if !m.closed {
		return fmt.Errorf("lookahead of %d regions is not closed: call Close on it and check the error first", m.n)
	}
	return nil
}

// adopt resets the solver for the regions of m, all at time 0.
func (s *Solver) adopt(m *Matrix) {
	n := m.n
	s.n = n
	s.closed = new(Matrix)
	s.closed.copyOf(m)
	s.channel = nil
	s.slot = nil
	s.waits = nil
	if n > denseRegions {
		s.slot = map[int]int32{}
	}
	s.next = make([]sim.Time, n)
	s.inFlight = make([]sim.Time, n)
	s.pending = make([][]int32, n)
	s.eff = make([]sim.Time, n)
	s.safe = make([]sim.Time, n)
	s.granted = make([]sim.Time, n)
	s.by = make([]int32, n)
	s.lastReport = make([]reportStamp, n)
	s.stamp = make([]uint64, n)
	s.named = make([]uint64, n)
	for i := range s.inFlight {
		s.inFlight[i], s.by[i] = sim.Never, -1
	}
	s.low = make(tree, treeSize(n))
	build(s.low, s.eff)
	s.near = nil
	s.indexLookahead()
}

// indexLookahead determines whether all pairs of regions have the same lookahead, and builds near
// if they do not.
func (s *Solver) indexLookahead() {
	s.lookahead, s.uniform = s.closed.uniform()
	s.stale = true
	size := len(s.low)
	if s.uniform || size == 0 || s.closed.sparse != nil {
		return
	}
	if s.near == nil {
		s.near = make([]sim.Duration, s.n*size)
	}
	for i := range s.n {
		build(s.near[i*size:(i+1)*size], s.closed.d[i*s.n:(i+1)*s.n])
	}
}

// setEffective sets the effective time of region i.
func (s *Solver) setEffective(i int, t sim.Time) {
	old := s.eff[i]
	if old == t {
		return
	}
	s.eff[i], s.stale = t, true
	if len(s.low) > 0 {
		s.low.update(s.eff, i, old)
	}
	if s.waits != nil {
		s.waits.moved.add(i)
	}
}

// Regions returns the number of regions.
func (s *Solver) Regions() int { return s.n }

// Lookahead returns the shortest lookahead from any other region to region i, or sim.Forever.
func (s *Solver) Lookahead(i int) sim.Duration { return s.closed.Least(i) }

// Grant returns a grant for region i. It appends the batches that the grant needs to needs; callers
// can pass needs[:0] to avoid allocation.
func (s *Solver) Grant(i int, needs []Need) Grant {
	bound := s.Offer(i)
	s.granted[i], s.highest = bound, max(s.highest, bound)
	return Grant{i, bound, s.Needs(i, bound, needs)}
}

// Offer returns the bound that Grant would give region i, without granting it.
func (s *Solver) Offer(i int) sim.Time { return max(s.granted[i], min(s.bound(i), s.limit)) }

// Given returns the largest bound granted to region i.
func (s *Solver) Given(i int) sim.Time { return s.granted[i] }

// MaxGiven returns the largest bound granted to any region, or the end of a Window if that is later.
func (s *Solver) MaxGiven() sim.Time { return s.highest }

// bound returns the earliest time stamp of any event that can still be sent to region i. It never
// decreases, because only validated reports are applied. The previous result therefore stays valid
// while the effective time of the region that determined it is unchanged.
func (s *Solver) bound(i int) sim.Time {
	if s.uniform {
		s.safe[i] = s.boundUniform(i)
		return s.safe[i]
	}
	if j := s.by[i]; j >= 0 && s.eff[j].Add(s.closed.At(int(j), i)) == s.safe[i] {
		return s.safe[i]
	}
	t, by := s.searchBound(i)
	s.safe[i], s.by[i] = t, int32(by)
	return t
}

// searchBound is boundOf for the current effective times and a lookahead that is not uniform.
func (s *Solver) searchBound(i int) (sim.Time, int) {
	if s.closed.sparse != nil {
		return s.boundSparse(i)
	}
	size := len(s.low)
	if size == 0 {
		return boundOf(s.closed, s.eff, i)
	}
	q := search{eff: s.eff, low: s.low, reach: s.closed.d[i*s.n : (i+1)*s.n], near: s.near[i*size : (i+1)*size], least: uint64(sim.Never), by: -1}
	q.visit(1)
	return sim.Time(q.least), q.by
}

// boundOf computes the bound of region i from effective times, and returns the region that
// determines it.
func boundOf(closed *Matrix, eff []sim.Time, i int) (sim.Time, int) {
	return leastSum(eff, closed.d[i*closed.n:(i+1)*closed.n])
}

// boundUniform is the fast path of bound for a uniform lookahead.
func (s *Solver) boundUniform(i int) sim.Time {
	s.rank()
	if i != s.lead {
		return s.eff[s.lead].Add(s.lookahead)
	}
	return min(s.second.Add(s.lookahead), s.eff[i].Add(s.lookahead).Add(s.lookahead))
}

// rank finds the region with the lowest effective time, and the lowest time of the others.
func (s *Solver) rank() {
	if s.stale {
		s.lead, s.second = s.low.rank(s.eff)
		s.stale = false
	}
}

// earliest returns the earliest time at which region i can have acted since its last report.
func (s *Solver) earliest(i int) sim.Time {
	if s.eff[i] > s.safe[i] {
		s.bound(i)
	}
	return min(s.eff[i], s.safe[i])
}

// Cap sets the time that no new bound may exceed: the next cut, a pause or the end. The cap starts
// at Never and may be raised at any time. Lowering it revokes nothing: a granted bound beyond t
// stays valid, but does not grow. Cap returns the earliest time at which all regions can now be
// stopped, which is the maximum of t and all granted bounds.
func (s *Solver) Cap(t sim.Time) sim.Time {
	s.limit = t
	return max(t, s.highest)
}

// Effective returns the earliest time among the next event of region i and the batches in flight to
// it. It is 0 until the region has reported, and Never if the region is idle.
func (s *Solver) Effective(i int) sim.Time { return s.eff[i] }

// Floor returns the global virtual time: all earlier events have run, in every region. It is Never
// when no event is left.
func (s *Solver) Floor() sim.Time { return s.low.least(s.eff) }

// Reached reports whether all events before t have run, and none is in flight.
func (s *Solver) Reached(t sim.Time) bool { return s.Floor() >= t }

// Drained reports whether every batch reported as sent has been reported as received.
func (s *Solver) Drained() bool { return s.busy == 0 }

// Resume restarts the solver at a takeover, from reports of all regions that were taken while no
// region was running and no batch was in flight. next[i] is the next event time of region i, and
// held[i] is the largest bound that it was ever granted. Bounds never decrease, so if the reports
// imply a bound below a held one, Resume returns a *Refused and changes nothing. The cap is kept.
//
// Batch numbers may continue or restart from 1.
func (s *Solver) Resume(held, next []sim.Time) error {
	if len(held) != s.n || len(next) != s.n {
		return fmt.Errorf("full reports with %d bounds and %d next events for %d regions: expected one of each per region",
			len(held), len(next), s.n)
	}
	boundOf := s.closed.bounds(next)
	for i, t := range held {
		if next[i] < 0 || t < 0 {
			return refuse(i, "next event at %v, bound of %v: times must not be negative", next[i], t)
		}
		if bound, by := boundOf(i); t > bound {
			return refuse(i,
				"it was given a bound of %v, but region %d at %v can still reach it at %v: a report is wrong or a batch was omitted",
				t, by, next[by], bound)
		}
	}
	s.restart(next, func(i int) sim.Time { return held[i] })
	return nil
}

// restart empties all channels, and sets each region's next event time and granted bound.
func (s *Solver) restart(next []sim.Time, given func(i int) sim.Time) {
	for i := range s.channel {
		s.channel[i].restart()
	}
	if s.slot != nil {
		s.channel = s.channel[:0]
		clear(s.slot)
	}
	s.reports++
	s.stale = true
	s.busy = 0
	s.highest = given(0)
	for i, t := range next {
		s.next[i] = t
		s.eff[i] = t
		s.inFlight[i] = sim.Never
		s.pending[i] = s.pending[i][:0]
		s.safe[i] = given(i)
		s.granted[i] = given(i)
		s.by[i] = -1
		s.lastReport[i] = reportStamp{report: s.reports, tag: s.tag}
		s.highest = max(s.highest, given(i))
	}
	build(s.low, s.eff)
	if s.waits != nil {
		s.waits.restart()
	}
}

// Reopen continues after a cut, at which entities may have migrated and the map or the number of
// regions may have changed. closed is the new lookahead, or nil to keep the current one, and
// next[i] is the next event time of region i. Batch numbers restart from 1. Afterwards every
// region's granted bound is cut. The cap is kept.
//
// The cut must be reached, the channels must be drained, and no bound beyond the cut may have been
// granted, so that no new event can be in any region's past. Otherwise Reopen returns an error and
// changes nothing.
//
// Reopen does not allocate if the number of regions is unchanged, except for their first lookahead
// that is not uniform, and for a sparse one.
func (s *Solver) Reopen(cut sim.Time, closed *Matrix, next []sim.Time) error {
	if err := s.reopenable(cut, closed, next); err != nil {
		return err
	}
	if closed != nil && closed.n == s.n {
		s.closed.copyOf(closed)
		s.indexLookahead()
	} else if closed != nil {
		s.adopt(closed)
	}
	s.restart(next, func(int) sim.Time { return cut })
	return nil
}

func (s *Solver) reopenable(cut sim.Time, closed *Matrix, next []sim.Time) error {
	n := s.n
	if closed != nil {
		if err := usable(closed); err != nil {
			return err
		}
		n = closed.n
	}
	if len(next) != n {
		return fmt.Errorf("cut at %v: %d next events for %d regions: expected one per region", cut, len(next), n)
	}
	for i, t := range next {
		if t < cut {
			return fmt.Errorf("cut at %v: next event of region %d is at %v, before the cut: it would be in the past for other regions",
				cut, i, t)
		}
	}
	for i := range s.n {
		switch {
		case s.granted[i] > cut:
			return fmt.Errorf("cut at %v: region %d may already run up to %v: cap the bounds at a later cut and wait for it",
				cut, i, s.granted[i])
		case s.eff[i] < cut:
			return fmt.Errorf("cut at %v is not reached: region %d is at %v", cut, i, s.eff[i])
		case len(s.pending[i]) > 0:
			return fmt.Errorf("cut at %v: batches from %d regions are in flight to region %d: wait for them",
				cut, len(s.pending[i]), i)
		}
	}
	if s.highest > cut {
		return fmt.Errorf("cut at %v: a window already extends to %v: cap the bounds at a later cut and wait for it", cut, s.highest)
	}
	return nil
}
