package node

import (
	"slices"
	"time"

	"github.com/simnode/simnode/sim"
)

// This file tells the scheduler which of a Part's regions may have become ready, so that a time
// slice need not look at the others.

// boundWait is how long workers wait for a higher bound when no grant covers a whole bucket.
const boundWait = 300 * time.Microsecond

// fewRegions is the largest number of local regions for which checking every region is cheaper than
// tracking what each region waits for.
const fewRegions = 8

func (p *Part) hasFewRegions() bool { return len(p.own) <= fewRegions }

// setNext sets the times of a local region's next event, and of its next effect on others.
func (p *Part) setNext(i int, next, effect sim.Time) {
	p.next[i] = next
	p.earliest.set(i, next)
	p.effects.set(i, effect)
	p.touched.add(i)
	if p.near != nil {
		p.near.SetTime(i, effect)
	}
}

// expect notes that a local region has received events from time least on.
func (p *Part) expect(i int, least sim.Time) {
	p.setNext(i, min(p.next[i], least), min(p.effects.at(i), least))
}

// reportedNext returns the next event time of a local region for the coordinator; see Part.floor.
func (p *Part) reportedNext(i int) sim.Time { return min(p.next[i], p.polls.phase) }

// slowest returns the earliest next event time of the member's regions.
func (p *Part) slowest() sim.Time { return p.earliest.least() }

// await implements grantSource. The wait is recorded only for bounds that come from promises, since
// a grant already names its region.
func (p *Part) await(i int, bound sim.Time) {
	if p.near != nil && !p.hasFewRegions() {
		p.near.Await(i, bound-1)
	}
}

// dueRegions implements grantSource.
func (p *Part) dueRegions(list []int) []int {
	if p.hasFewRegions() {
		return p.appendOwn(list)
	}
	if p.near != nil {
		list = slices.DeleteFunc(p.near.Due(list), func(i int) bool { return !p.w.isLocal(i) })
	}
	return p.touched.moveTo(list)
}

// isPatient implements grantSource. The patience has an end, since a cap such as the horizon holds
// all bounds inside their buckets. One worker would then run all regions.
func (p *Part) isPatient() bool {
	return p.slices.running > 0 && !p.hasFewRegions() && p.awaitsBound()
}

// SetOnPace implements control.Executor.
func (p *Part) SetOnPace(on bool) {
	p.onPace.Store(on)
	if on {
		p.capture.wasOnPace.Store(true)
	}
}

// eager implements grantSource. Adding an event to a bucket costs more once the bucket is open, and
// a higher bound is usually on its way, so a Part waits briefly for the higher bound. If buckets
// are small compared with the lookahead, some region of the run always has a whole bucket before
// its bound, unless the pace or the horizon caps the bound.
func (p *Part) eager(r *region) bool {
	if !p.workersStarted || p.onPace.Load() {
		return true
	}
	if p.slices.running == 0 && p.holdsFrames() && (p.near == nil || p.promises.exchanges < mostExchanges) {
		return true // the next bound may well wait for this member's promise or vote
	}
	return (p.slices.running == 0 && r.queue.Width() > p.w.apart/2) || !p.awaitsBound()
}

// awaitsBound reports whether the last bound came less than boundWait ago. If so, a worker is woken
// after that time.
func (p *Part) awaitsBound() bool {
	if time.Since(p.granted) >= boundWait {
		return false
	}
	if p.boundTimer == nil {
		p.boundTimer = time.AfterFunc(boundWait, func() {
			p.mu.Lock()
			p.boundTimer = nil
			p.changed()
			p.mu.Unlock()
		})
	}
	return true
}

// regionList lists regions, each at most once.
type regionList struct {
	list []int
	has  []bool
}

func (s *regionList) add(region int) {
	if !s.has[region] {
		s.has[region] = true
		s.list = append(s.list, region)
	}
}

// moveTo appends the regions to a list, and forgets them.
func (s *regionList) moveTo(list []int) []int {
	for _, region := range s.list {
		s.has[region] = false
	}
	list = append(list, s.list...)
	s.list = s.list[:0]
	return list
}

// timeTree finds the least of the regions' times. The second half of the slice holds the times.
// Element k of the first half holds the minimum of elements 2k and 2k+1.
type timeTree []sim.Time

func newTimeTree(regions int) timeTree { return slices.Repeat(timeTree{sim.Never}, 2*regions) }

func (tree timeTree) set(region int, t sim.Time) {
	for k := len(tree)/2 + region; k > 0 && tree[k] != t; k /= 2 {
		tree[k] = t
		t = min(t, tree[k^1])
	}
}

func (tree timeTree) at(region int) sim.Time { return tree[len(tree)/2+region] }

func (tree timeTree) least() sim.Time { return tree[1] }
