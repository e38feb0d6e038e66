package lbts

import (
	"fmt"
	"slices"
	"sort"

	"github.com/simnode/simnode/sim"
)

// Refused is the error for a report or delivery that contradicts the solver's state, because the
// sender violated the protocol or its lookahead. The call that returns it has no effect.
type Refused struct {
	// Region is the region that reported.
	Region int
	// Reason says what is wrong and what was expected.
	Reason string
}

func (e *Refused) Error() string {
	return fmt.Sprintf("report of region %d refused: %s", e.Region, e.Reason)
}

func refuse(region int, format string, args ...any) error {
	return &Refused{region, fmt.Sprintf(format, args...)}
}

// Report applies a region's report. It returns a *Refused if a region is out of range, a batch
// number decreases, a channel is named twice, or a time is too early. Next must not be before the
// minimum of the region's effective time and its bound, and sent events must be at least one
// lookahead after that.
func (s *Solver) Report(r Report) error {
	if err := s.checkReport(r); err != nil {
		return err
	}
	s.apply(r)
	return nil
}

// ReportAll applies the reports that a process took of several regions at the same moment. Events
// that those regions passed to one another in memory count in the receiver's Next, and in no
// channel. Each report is checked against the state before the call, because one region's event may
// have come from another's. If any report is refused, none is applied. Two reports of the same
// region are refused.
func (s *Solver) ReportAll(reports []Report) error {
	s.frame++
	for k := range reports {
		if err := s.checkReport(reports[k]); err != nil {
			return err
		}
		if i := reports[k].Region; s.named[i] == s.frame {
			return refuse(i, "it appears twice in one frame: combine both into one report")
		} else {
			s.named[i] = s.frame
		}
	}
	for k := range reports {
		s.apply(reports[k])
	}
	return nil
}

func (s *Solver) apply(r Report) {
	i := r.Region
	for _, m := range r.Sent {
		s.send(i, m)
	}
	for _, m := range r.Received {
		s.receive(i, m)
	}
	if len(r.Received) > 0 {
		s.updateInFlight(i)
	}
	s.next[i] = r.Next
	s.setEffective(i, min(r.Next, s.inFlight[i]))
	s.reports++
	s.lastReport[i] = reportStamp{report: s.reports, tag: s.tag}
}

// Deliver records that region from has put events, none before least, directly into the inbox of
// region to. They count as sent and received at once. Deliver must be called before the sender's
// Report that covers them, with no Grant in between.
func (s *Solver) Deliver(from, to int, least sim.Time) error {
	if from < 0 || from >= s.n {
		return refuse(from, "no such region: regions are 0 to %d", s.n-1)
	}
	if err := s.checkSent(from, s.earliest(from), to, least); err != nil {
		return err
	}
	s.next[to] = min(s.next[to], least)
	s.setEffective(to, min(s.eff[to], least))
	return nil
}

// open returns the index of a channel, which it adds if no report has named it yet.
func (s *Solver) open(from, to int) int32 {
	key := to*s.n + from
	if s.slot == nil {
		if s.channel == nil {
			s.channel = make([]channel, s.n*s.n)
		}
		s.channel[key].from = from
		return int32(key)
	}
	k, ok := s.slot[key]
	if !ok {
		// Growing within the capacity brings back an empty channel with its ring.
		k = int32(len(s.channel))
		s.channel = slices.Grow(s.channel, 1)[:k+1]
		s.channel[k].from, s.slot[key] = from, k
	}
	return k
}

// placeOf returns where the channel from a region is, or belongs, in a list of pending channels.
func (s *Solver) placeOf(pending []int32, from int) int {
	return sort.Search(len(pending), func(k int) bool { return s.channel[pending[k]].from >= from })
}

func (s *Solver) send(from int, m Sent) {
	k := s.open(from, m.To)
	c := &s.channel[k]
	before := c.n
	c.send(m.Batch, m.Least)
	if c.n == 0 {
		return
	}
	if before == 0 {
		p := s.pending[m.To]
		s.pending[m.To] = slices.Insert(p, s.placeOf(p, from), k)
		s.busy++
	}
	s.inFlight[m.To] = min(s.inFlight[m.To], c.least())
	s.setEffective(m.To, min(s.eff[m.To], s.inFlight[m.To]))
}

func (s *Solver) receive(to int, m Received) {
	k := s.open(m.From, to)
	c := &s.channel[k]
	before := c.n
	c.receive(m.Batch)
	if before > 0 && c.n == 0 {
		p := s.pending[to]
		at := s.placeOf(p, m.From)
		s.pending[to] = slices.Delete(p, at, at+1)
		s.busy--
	}
}

// updateInFlight recomputes the earliest time stamp in flight to a region.
func (s *Solver) updateInFlight(to int) {
	s.inFlight[to] = sim.Never
	for _, k := range s.pending[to] {
		s.inFlight[to] = min(s.inFlight[to], s.channel[k].least())
	}
}

func (s *Solver) checkReport(r Report) error {
	i := r.Region
	if i < 0 || i >= s.n {
		return refuse(i, "no such region: regions are 0 to %d", s.n-1)
	}
	earliest := s.earliest(i)
	if r.Next < earliest {
		return refuse(i, "next event at %v, but it cannot have an event before %v: other regions may already have run further",
			r.Next, earliest)
	}
	s.check++
	for _, m := range r.Sent {
		if err := s.checkSent(i, earliest, m.To, m.Least); err != nil {
			return err
		}
		if last, _ := s.batches(i, m.To); m.Batch <= last {
			return refuse(i,
				"batch %d to region %d, but batch %d was already reported: batch numbers must increase, and each is reported once",
				m.Batch, m.To, last)
		}
		if !s.first(m.To) {
			return refuse(i, "batches to region %d listed twice: list them once, with the latest batch and the earliest time", m.To)
		}
	}
	s.check++
	for _, m := range r.Received {
		if err := s.checkReceived(i, m); err != nil {
			return err
		}
	}
	return nil
}

// checkSent refuses a send that region i cannot have made, given that it did nothing before
// earliest.
func (s *Solver) checkSent(i int, earliest sim.Time, to int, least sim.Time) error {
	if to < 0 || to >= s.n {
		return refuse(i, "sent to region %d: regions are 0 to %d", to, s.n-1)
	}
	if to == i {
		return refuse(i, "sent to itself: events inside a region are counted in its next event")
	}
	ahead := s.closed.At(i, to)
	if allowed := earliest.Add(ahead); least < allowed {
		return refuse(i, "sent an event for %v to region %d, but starting at %v with a lookahead of %v, nothing before %v is allowed",
			least, to, earliest, ahead, allowed)
	}
	return nil
}

func (s *Solver) checkReceived(i int, m Received) error {
	if m.From < 0 || m.From >= s.n {
		return refuse(i, "received from region %d: regions are 0 to %d", m.From, s.n-1)
	}
	if m.From == i {
		return refuse(i, "received from itself: events inside a region are counted in its next event")
	}
	if _, last := s.batches(m.From, i); m.Batch < last {
		return refuse(i, "received batch %d from region %d as the last, but batch %d was already received", m.Batch, m.From, last)
	}
	if !s.first(m.From) {
		return refuse(i, "batches from region %d listed twice: list only the last one received", m.From)
	}
	return nil
}

// batches returns the latest batches of a channel that were reported as sent and as received.
func (s *Solver) batches(from, to int) (sent, got uint64) {
	k, ok := int32(to*s.n+from), s.channel != nil
	if s.slot != nil {
		k, ok = s.slot[to*s.n+from]
	}
	if !ok {
		return 0, 0
	}
	c := &s.channel[k]
	return c.sent, c.received
}

// first reports whether region j is named for the first time in this check.
func (s *Solver) first(j int) bool {
	if s.stamp[j] == s.check {
		return false
	}
	s.stamp[j] = s.check
	return true
}
