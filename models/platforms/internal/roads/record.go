package roads

import (
	"strings"

	"github.com/simnode/simnode/sim"
)

// recording holds the series and tables that a Traffic records.
type recording struct {
	driving  sim.SummedGauge
	tripTime sim.Sample
	unrouted sim.Counter
	// These series have a label for each iteration.
	iterationTime, saving sim.LabeledSample
	gridlocks             sim.LabeledCounter

	writeTrip    tripWriter
	linkRows     sim.FinalTable[linkRow]
	gridlockRows sim.Table[gridlockRow]
	report       sim.Event[sim.None]
	// names holds the name of each junction, as it appears in tables.
	names []name
}

// name is the name of a junction, truncated to fit a column.
type name [24]byte

type gridlockRow struct {
	Iteration int32   `col:"iteration"`
	Junction  name    `col:"junction"`
	Link      int32   `col:"link"`
	Links     int32   `col:"links"`
	Waited    float64 `col:"waited" unit:"s"`
}

func (t *Traffic) defineRecording() {
	b, prefix := t.builder, t.Name+"."
	iterations := iterationLabels(t.Iterations)
	t.driving = sim.DefineSummedGauge(b, prefix+"driving", "",
		"vehicles that are under way or waiting to start", Reaction)
	t.tripTime = sim.DefineSample(b, prefix+"trip_time", "s",
		"time from the planned departure to the arrival, in the last iteration")
	t.unrouted = sim.DefineCounter(b, prefix+"without_route", "",
		"trips to a junction that no route leads to")
	t.gridlocks = sim.DefineLabeledCounter(b, prefix+"gridlocks", "",
		"gridlocks (rings of full links) that had to be released, by iteration", iterations)
	if t.Iterations > 1 {
		t.iterationTime = sim.DefineLabeledSample(b, prefix+"time_by_iteration", "s",
			"time of a trip", iterations)
		t.saving = sim.DefineLabeledSample(b, prefix+"saving", "s",
			"time that a trip would have saved on the fastest route, by iteration, for a sample of the trips",
			iterations[:t.Iterations-1])
	}
	t.writeTrip = t.defineTripRows()
	t.linkRows = sim.DefineFinalTable(b, t.Name+"_links",
		"the traffic of the last iteration, by link and interval", t.finalLinkRows)
	t.gridlockRows = sim.DefineTable[gridlockRow](b, t.Name+"_gridlocks",
		"the gridlocks (rings of full links) that had to be released")
	t.report = defineEvent(t, t.junctions, "report", sim.Statistics, t.endInterval)
	t.names = make([]name, len(t.Network.Junctions))
	for j, at := range t.Network.Junctions {
		truncated := at.Name[:min(len(at.Name), len(name{}))]
		copy(t.names[j][:], strings.ToValidUTF8(truncated, ""))
	}
}

// currentInterval returns the interval in which a junction counts now, and makes sure that
// endInterval is scheduled.
func (t *Traffic) currentInterval(c *sim.Context, s *junction) int {
	interval := t.intervalAt(s.Iteration, c.Now())
	if !s.Reporting {
		t.reportAfter(c, s, interval)
	}
	return interval
}

// reportAfter schedules endInterval for the last instant of an interval, unless that instant has
// passed.
func (t *Traffic) reportAfter(c *sim.Context, s *junction, interval int) {
	end := t.end
	if !t.isLast(s.Iteration) {
		end = t.startOf(s.Iteration + 1)
	}
	intervalEnd := t.startOf(s.Iteration).Add(t.Interval.Mul(int64(interval) + 1))
	if at := min(intervalEnd, end) - 1; at >= c.Now() {
		s.Reporting = true
		t.report.ScheduleAt(c, at, sim.None{})
	}
}

// noteQueue counts the length of a queue that a vehicle has joined.
func (t *Traffic) noteQueue(c *sim.Context, s *junction, q *queue) {
	now := s.History.open(q.Index, t.currentInterval(c, s))
	now.Longest = max(now.Longest, int32(len(q.Waiting)))
}

// countsArrivals reports whether the tallies of an iteration have Came and CameWait, from which
// planners learn the delays.
func (t *Traffic) countsArrivals(iteration int32) bool {
	return !t.isLast(iteration) || t.converges()
}

// notePassage counts a vehicle that leaves queue k.
func (t *Traffic) notePassage(c *sim.Context, s *junction, k int32, w *waiter) {
	if t.countsArrivals(s.Iteration) {
		t.currentInterval(c, s)
		t.noteWait(s, k, w.Arrived, c.Now())
	}
	if k >= s.Entries {
		return
	}
	now := s.History.open(k, t.currentInterval(c, s))
	now.Left++
	if t.isLast(s.Iteration) { // in other iterations, only the view reads Left
		now.LeftWait = now.LeftWait.Add(c.Now().Sub(w.Arrived))
	}
}

// noteWait counts a vehicle's wait in queue k for the routes of the next iteration.
func (t *Traffic) noteWait(s *junction, k int32, arrived, now sim.Time) {
	s.History.open(k, t.intervalAt(s.Iteration, arrived)).addArrival(now.Sub(arrived))
}

// notePassed follows the first vehicle of an interval that entry k has counted in port.Passed, and
// the last for which that count has room.
func (t *Traffic) notePassed(c *sim.Context, s *junction, k int32) {
	interval := t.currentInterval(c, s)
	if p := s.port(k); p.Passed > 1 {
		s.History.add(new(t.noteOfPassed(s.Iteration, k, interval, p.Passed)))
		p.Passed = 0
	}
}

// noteOfPassed returns the note of vehicles that have left entry k without a wait.
func (t *Traffic) noteOfPassed(iteration, k int32, interval int, passed uint16) note {
	n := note{Queue: k, Interval: int32(interval), Tally: tally{Left: int32(passed)}}
	if t.countsArrivals(iteration) {
		n.Tally.Came = n.Tally.Left
	}
	return n
}

// packInterval packs all that a junction has counted, with the ports' counts as those of an
// interval.
func (t *Traffic) packInterval(s *junction, interval int) {
	for k := range s.Entries {
		if p := s.port(k); p.Passed > 0 {
			s.History.add(new(t.noteOfPassed(s.Iteration, k, interval, p.Passed)))
			p.Passed = 0
		}
	}
	s.History.pack()
}

// endInterval completes the tallies of an interval.
func (t *Traffic) endInterval(c *sim.Context, s *junction, _ sim.None) {
	s.Reporting = false
	if c.Now() < t.startOf(s.Iteration) { // the interval's iteration was closed
		if c.Now() < t.end-1 {
			t.reportAfter(c, s, 0)
		}
		return
	}
	interval := t.intervalAt(s.Iteration, c.Now())
	earlier := len(s.History.Packed)
	t.packInterval(s, interval)
	if !t.isLast(s.Iteration) {
		return
	}
	t.announceLinks(c, s.History.Packed[earlier:], interval)
	if c.Now() >= t.end-1 || s.Busy == 0 {
		return
	}
	// A run that is resumed with a later end is still within the interval.
	if c.Now()+1-t.startOf(s.Iteration) >= t.windowOf(interval).Until {
		interval++
	}
	for _, q := range s.busy() {
		if q.Index < s.Entries {
			s.History.open(q.Index, interval).Longest = int32(len(q.Waiting))
		}
	}
	t.reportAfter(c, s, interval)
}

func (t *Traffic) noteGridlock(c *sim.Context, s *junction, w *waiter, links int32) {
	t.gridlocks.Add(c, int(s.Iteration), 1)
	t.gridlockRows.Write(c, gridlockRow{
		Iteration: s.Iteration + 1, Junction: t.names[t.junctionOf(c.Self())],
		Link: w.Journey.Vehicle.Link + 1, Links: links, Waited: c.Now().Sub(w.Arrived).Seconds(),
	})
}
