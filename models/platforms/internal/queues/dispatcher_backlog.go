package queues

import (
	"bytes"
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"sort"

	"github.com/simnode/simnode/models/platforms/internal/sortedlist"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Tasks that no free responder can take pile up, and each review would examine them again. If the
// cost has a veto, a sieve remembers how far the line has been examined for each profile of
// responders, so that the veto is tested about once for each pair of a task and a profile.

// shortBacklog is the number of tasks that cost about as much to check without a sieve as with one.
const shortBacklog = 4

// mostOpen limits the tasks that a profile remembers from one review to the next.
const mostOpen = 128

// vetoReads tells what a veto reads of a candidate, of that which can change between two reports.
type vetoReads struct {
	distance, rating bool
	// timeOrPlace is also set if distance is.
	timeOrPlace bool
}

func readsOf(veto *platform.Veto[candidate], tasksHavePlaces bool) vetoReads {
	reads := func(c candidate) bool {
		return !bytes.Equal(veto.AppendKey(nil, &c), veto.AppendKey(nil, &candidate{}))
	}
	distance := tasksHavePlaces && reads(candidate{Contact: platform.Contact{Distance: 1}})
	later := candidate{Idle: 1, Contact: platform.Contact{Time: 1, Position: sim.Vec{X: 1, Y: 1, Z: 1}}}
	return vetoReads{distance: distance, rating: reads(candidate{Rating: 1}), timeOrPlace: distance || reads(later)}
}

// profile stands for all responders that are equal in what the veto reads. The veto holds for each
// task in the line whose rank is up to through and whose arrival is up to arrivals, unless the task
// is in open.
type profile struct {
	example  candidate
	through  rank
	arrivals int64
	// open is sorted. It may hold tasks that have left the line.
	open []rank
	// free counts the free responders, and isListed is set if the profile is in sieve.free.
	free     int
	isListed bool
}

// search returns the index in open of the first rank after r.
func (f *profile) search(r rank) int {
	return sort.Search(len(f.open), func(i int) bool { return f.open[i].compare(r) > 0 })
}

func (f *profile) addOpen(r rank) {
	if at := f.search(r); at == 0 || f.open[at-1].arrival != r.arrival {
		f.open = sortedlist.InsertAt(f.open, at, r)
	}
}

// sieve is the sim.Memo by which a review skips the tasks that no free responder can take.
type sieve struct {
	*dispatcher
	// profiles is indexed by what the veto reads.
	profiles map[string]*profile
	// free holds the profiles that have free responders, and some that no longer have any.
	free []*profile
	// isLasting is set if every report and order keeps free up to date. Otherwise each review
	// counts the free responders anew.
	isLasting bool
	// firstPassed is the Arrival of the task at which the last sifting began.
	firstPassed int64
	// blank is a candidate in which only Task is set.
	blank candidate
	key   []byte
}

func (d *dispatcher) sieve(p *platform.Platform) *sieve {
	s := sim.Memo[sieve](p.Context(), d.veto)
	if s.dispatcher == nil {
		s.dispatcher = d
		s.profiles = map[string]*profile{}
	}
	return s
}

// canKeepCount reports whether the fleet is large, and its profiles change only by reports.
func (d *dispatcher) canKeepCount(p *platform.Platform) bool {
	drifts := d.vetoReads.timeOrPlace || (d.vetoReads.rating && d.trends != nil)
	return d.veto != nil && !drifts && len(d.state.Of(p).Members) >= largeFleet
}

// lastingSieve returns the sieve if it has isLasting set, and otherwise nil.
func (d *dispatcher) lastingSieve(p *platform.Platform) *sieve {
	if d.veto == nil || !d.canKeepCount(p) {
		return nil
	}
	if s := d.sieve(p); s.isLasting {
		return s
	}
	return nil
}

// isFirstVetoed reports whether the last sifting began at a task, and the veto still holds for it
// with every free responder. That saves trying a large fleet one by one. s may be nil.
func (s *sieve) isFirstVetoed(p *platform.Platform, j *job[platform.Message]) bool {
	return s != nil && s.firstPassed == j.Arrival &&
		!slices.ContainsFunc(s.free, func(f *profile) bool { return f.free > 0 && s.allows(p, f, &j.What) })
}

// beginSifting prepares the sieve for next, when a review passes over its first task.
func (d *dispatcher) beginSifting(p *platform.Platform, passed *job[platform.Message]) *sieve {
	s := d.sieve(p)
	s.firstPassed = passed.Arrival
	if !s.isLasting {
		for _, f := range s.free {
			f.free = 0
		}
		members := d.state.Of(p).Members
		for i := range members {
			s.join(p, &members[i])
		}
		s.isLasting = d.canKeepCount(p)
	}
	s.limitProfiles(p)
	s.dropBusy()
	arrivals := d.line.state.Of(p).Arrivals
	oldest := arrivals
	for _, f := range s.free {
		oldest = min(oldest, f.arrivals)
	}
	if oldest < arrivals {
		for _, j := range d.line.joinedAfter(p, oldest) {
			s.catchUp(p, j)
		}
	}
	for _, f := range s.free {
		f.arrivals = arrivals
		s.shortenOpen(p, f)
	}
	return s
}

// catchUp examines a task for the free profiles that had passed its place before it arrived.
func (s *sieve) catchUp(p *platform.Platform, j *job[platform.Message]) {
	for _, f := range s.free {
		if j.Arrival > f.arrivals && j.rank().compare(f.through) < 0 && s.allows(p, f, &j.What) {
			f.addOpen(j.rank())
		}
	}
}

func (s *sieve) shortenOpen(p *platform.Platform, f *profile) {
	if len(f.open) <= 2*mostOpen {
		return
	}
	f.open = slices.DeleteFunc(f.open, func(r rank) bool { return s.line.list.indexOf(s.line.jobs(p), r) < 0 })
	if len(f.open) > mostOpen {
		f.open = f.open[:mostOpen]
		f.through = f.open[mostOpen-1]
	}
}

// noteReturn is called when a task has come back to its old place in the line.
func (d *dispatcher) noteReturn(p *platform.Platform, j *job[platform.Message]) {
	if d.veto == nil {
		return
	}
	s := d.sieve(p)
	for _, f := range s.profiles { // the order does not matter
		if j.rank().compare(f.through) <= 0 && s.allows(p, f, &j.What) {
			f.addOpen(j.rank())
			s.shortenOpen(p, f)
		}
	}
}

// profileOf returns the profile of a responder as it is now.
func (s *sieve) profileOf(p *platform.Platform, m *member) *profile {
	c := s.candidate(p, m)
	s.key = s.veto.AppendKey(s.key[:0], &c)
	if s.vetoReads.distance {
		for _, x := range [...]float64{c.Position.X, c.Position.Y, c.Position.Z} {
			s.key = binary.LittleEndian.AppendUint64(s.key, math.Float64bits(x))
		}
	}
	if f := s.profiles[string(s.key)]; f != nil {
		return f
	}
	// NaN comes before every priority.
	f := &profile{example: c, through: rank{priority: math.NaN()}, arrivals: s.line.state.Of(p).Arrivals}
	s.profiles[string(s.key)] = f
	return f
}

// join counts a member, unless the member is busy or s is nil.
func (s *sieve) join(p *platform.Platform, m *member) {
	if s == nil || m.Busy {
		return
	}
	f := s.profileOf(p, m)
	f.free++
	if !f.isListed {
		f.isListed = true
		s.free = append(s.free, f)
	}
}

// limitProfiles forgets the profiles without free responders, once there are many. Ever new ones
// appear if the veto reads the time, for example.
func (s *sieve) limitProfiles(p *platform.Platform) {
	if len(s.profiles) > 2*len(s.state.Of(p).Members)+16 {
		s.dropBusy()
		maps.DeleteFunc(s.profiles, func(_ string, f *profile) bool { return !f.isListed })
	}
}

// leave undoes join, and is called before the member changes.
func (s *sieve) leave(p *platform.Platform, m *member) {
	if s != nil && !m.Busy {
		s.profileOf(p, m).free--
	}
}

// dropBusy leaves in free only the profiles that have free responders.
func (s *sieve) dropBusy() {
	s.free = slices.DeleteFunc(s.free, func(f *profile) bool {
		f.isListed = f.free > 0
		return !f.isListed
	})
}

func (s *sieve) allows(p *platform.Platform, f *profile, task *platform.Message) bool {
	f.example.Task = *task
	if s.vetoReads.distance {
		s.offer(p, &f.example, task)
	}
	return !s.veto.Holds(p, &f.example)
}

// next returns the index of the first task after a rank for which the veto does not hold with some
// free responder, or the length of the line.
func (s *sieve) next(p *platform.Platform, after rank) int {
	jobs := s.line.jobs(p)
	end := len(jobs)
	s.dropBusy()
	if len(s.free) == 0 {
		return end
	}
	for _, f := range s.free {
		end = min(end, s.firstOpen(jobs, f, after))
	}
	slices.SortFunc(s.free, func(a, b *profile) int { return a.through.compare(b.through) })
	w := sifting{sieve: s}
	var last rank
	for at := s.line.list.after(jobs, s.free[0].through); at < end; at++ {
		j := &jobs[at]
		if j.IsGapInState() {
			continue
		}
		last = j.rank()
		if w.examine(p, j) && last.compare(after) > 0 {
			end = at
		}
	}
	for _, f := range s.free[:w.behind] {
		f.through = last
	}
	return end
}

// firstOpen returns the index of a profile's first open task after a rank, or the length of the line.
func (s *sieve) firstOpen(jobs []job[platform.Message], f *profile, after rank) int {
	for i := f.search(after); i < len(f.open); {
		if at := s.line.list.indexOf(jobs, f.open[i]); at >= 0 {
			return at
		}
		f.open = sortedlist.DeleteAt(f.open, i)
	}
	return len(jobs)
}

// sifting is one pass along the line, during which sieve.free is sorted by through.
type sifting struct {
	*sieve
	// behind counts the profiles for which the pass has reached tasks that are not yet examined.
	behind   int
	examined int
	// vetoed holds, by what the veto reads of a task, for how many profiles the veto is known to
	// hold. It is nil unless there are many pairs to test.
	vetoed map[string]int
}

// examine tests a task for the profiles that are behind, and reports whether it is open to any.
func (w *sifting) examine(p *platform.Platform, j *job[platform.Message]) (isOpen bool) {
	for w.behind < len(w.free) && w.free[w.behind].through.compare(j.rank()) < 0 {
		w.behind++
	}
	w.examined++
	if w.vetoed == nil && w.examined > shortBacklog && w.behind > 1 && !w.vetoReads.distance {
		w.vetoed = map[string]int{}
	}
	known := 0
	if w.vetoed != nil {
		w.blank.Task = j.What
		w.key = w.veto.AppendKey(w.key[:0], &w.blank)
		known = w.vetoed[string(w.key)]
	}
	for _, f := range w.free[known:w.behind] {
		if w.allows(p, f, &j.What) {
			f.addOpen(j.rank())
			isOpen = true
		}
	}
	if w.vetoed != nil && !isOpen && known < w.behind {
		w.vetoed[string(w.key)] = w.behind
	}
	return isOpen
}
