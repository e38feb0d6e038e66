package roads

import (
	"strings"

	"github.com/simnode/simnode/sim"
)

// recording holds the series and tables that a Traffic records.
type recording struct {
	driving  sim.Gauge
	tripTime sim.Sample
	unrouted sim.Counter
	// These series have a label for each iteration.
	iterationTime, saving sim.LabeledSample
	gridlocks             sim.LabeledCounter

	writeTrip    tripWriter
	linkRows     sim.Table[linkRow]
	gridlockRows sim.Table[gridlockRow]
	report       sim.Event[sim.None]
	// names holds the name of each junction, as it appears in tables.
	names []name
}

// name is the name of a junction, truncated to fit a column.
type name [24]byte

type linkRow struct {
	Link     int32   `col:"link"`
	From     name    `col:"from"`
	To       name    `col:"to"`
	Start    float64 `col:"start" unit:"s"`
	Vehicles int32   `col:"vehicles"`
	Time     float64 `col:"travel_time" unit:"s"`
	Queue    int32   `col:"queue"`
}

type gridlockRow struct {
	Iteration int32   `col:"iteration"`
	Junction  name    `col:"junction"`
	Link      int32   `col:"link"`
	Links     int32   `col:"links"`
	Waited    float64 `col:"waited" unit:"s"`
}

// tally is what has happened at a queue in one interval.
type tally struct {
	// Left counts the vehicles that have left, and LeftWait sums their waits.
	Left int32
	// Came counts the vehicles that arrived in the interval and have left since. CameWait sums
	// their waits.
	Came               int32
	LeftWait, CameWait sim.Duration
	// Longest is the greatest length of the queue.
	Longest int32
}

// addPassed moves n vehicles from a port's count to the tally.
func (y *tally) addPassed(p *port, n uint16) {
	y.Left += int32(n)
	y.Came += int32(n)
	p.Passed -= n
}

func (t *Traffic) defineRecording() {
	b, prefix := t.builder, t.Name+"."
	iterations := iterationLabels(t.Iterations)
	t.driving = sim.DefineGauge(b, prefix+"driving", "",
		"vehicles that are under way or waiting to start", 0)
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
			"time that a trip would have saved on the fastest route, by iteration; "+
				"of a random sample of the trips in all but the last",
			iterations[:t.Iterations-1])
	}
	t.writeTrip = t.defineTripRows()
	t.linkRows = sim.DefineTable[linkRow](b, t.Name+"_links",
		"the traffic of the last iteration, by link and interval")
	t.gridlockRows = sim.DefineTable[gridlockRow](b, t.Name+"_gridlocks",
		"the gridlocks (rings of full links) that had to be released")
	t.report = defineEvent(t, t.junctions, "report", sim.Statistics, t.endInterval)
	t.names = make([]name, len(t.Network.Junctions))
	for j, at := range t.Network.Junctions {
		truncated := at.Name[:min(len(at.Name), len(name{}))]
		copy(t.names[j][:], strings.ToValidUTF8(truncated, ""))
	}
}

func (q *queue) tally(interval int) *tally {
	for len(q.Tallies) <= interval {
		q.Tallies = append(q.Tallies, tally{})
	}
	return &q.Tallies[interval]
}

// current returns a queue's tally for the current interval, and makes sure that endInterval is
// scheduled.
func (t *Traffic) current(c *sim.Context, s *junction, q *queue) *tally {
	interval := t.intervalAt(s.Iteration, c.Now())
	if !s.Reporting {
		t.reportAfter(c, s, interval)
	}
	return q.tally(interval)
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

func (t *Traffic) noteQueue(c *sim.Context, s *junction, q *queue) {
	now := t.current(c, s, q)
	now.Longest = max(now.Longest, int32(len(q.Waiting)))
}

// notePassage counts a vehicle that leaves a queue.
func (t *Traffic) notePassage(c *sim.Context, s *junction, k int32, w *waiter) {
	q := &s.Queues[k]
	if !t.isLast(s.Iteration) || t.converges() {
		t.noteWait(s.Iteration, q, w.Arrived, c.Now())
	}
	if !t.isLast(s.Iteration) {
		// Only the view reads this count.
		q.tally(t.intervalAt(s.Iteration, c.Now())).Left++
	} else if k < s.Entries {
		now := t.current(c, s, q)
		now.Left++
		now.LeftWait = now.LeftWait.Add(c.Now().Sub(w.Arrived))
	}
}

// noteWait counts a vehicle's wait for the routes of the next iteration.
func (t *Traffic) noteWait(iteration int32, q *queue, arrived, now sim.Time) {
	then := q.tally(t.intervalAt(iteration, arrived))
	then.Came++
	then.CameWait = then.CameWait.Add(now.Sub(arrived))
}

// tallyPassed moves the counts of all ports to the tallies of the interval that contains a time.
func (t *Traffic) tallyPassed(s *junction, at sim.Time) {
	for k := range s.Entries {
		if p := s.port(k); p.Passed > 0 {
			s.Queues[k].tally(t.intervalAt(s.Iteration, at)).addPassed(p, p.Passed)
		}
	}
}

// endInterval completes the tallies of an interval. In the last iteration, it writes a row for each
// link to the junction that has had traffic.
func (t *Traffic) endInterval(c *sim.Context, s *junction, _ sim.None) {
	here := t.junctionOf(c.Self())
	interval := t.intervalAt(s.Iteration, c.Now())
	s.Reporting = false
	if c.Now() < t.startOf(s.Iteration) { // the interval's iteration was closed
		if c.Now() < t.end-1 {
			t.reportAfter(c, s, 0)
		}
		return
	}
	t.tallyPassed(s, c.Now())
	if !t.isLast(s.Iteration) {
		return
	}
	continues := c.Now() < t.end-1 && len(s.Busy) > 0
	for k, i := range t.router.entries[here] {
		q, l := &s.Queues[k], &t.links[i]
		if interval < len(q.Tallies) && q.Tallies[interval] != (tally{}) {
			was := q.Tallies[interval]
			t.linkRows.Write(c, linkRow{
				Link:     i + 1,
				From:     t.names[l.from],
				To:       t.names[here],
				Start:    t.Interval.Mul(int64(interval)).Seconds(),
				Vehicles: was.Left,
				Time:     t.meanTime(l, was, t.windowOf(interval)),
				Queue:    was.Longest,
			})
		}
		if continues && len(q.Waiting) > 0 {
			q.tally(interval + 1).Longest = int32(len(q.Waiting))
		}
	}
	if continues {
		t.reportAfter(c, s, interval+1)
	}
}

func (t *Traffic) noteGridlock(c *sim.Context, s *junction, w *waiter, links int32) {
	t.gridlocks.Add(c, int(s.Iteration), 1)
	t.gridlockRows.Write(c, gridlockRow{
		Iteration: s.Iteration + 1, Junction: t.names[t.junctionOf(c.Self())],
		Link: w.Journey.Vehicle.Link + 1, Links: links, Waited: c.Now().Sub(w.Arrived).Seconds(),
	})
}

func sum(tallies []tally) (all tally) {
	for _, one := range tallies {
		all.Left += one.Left
		all.LeftWait = all.LeftWait.Add(one.LeftWait)
		all.Longest = max(all.Longest, one.Longest)
	}
	return all
}
