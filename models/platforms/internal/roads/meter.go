package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// delayMeter turns tallies into delays.
type delayMeter struct {
	traffic   *Traffic
	intervals int
	// ignoresLuck leaves out waits at lights that may be chance. They give even empty roads a gap.
	ignoresLuck bool
	// estimates is set if the tallies lack the arrivals.
	estimates bool
	// end is the time until which the vehicles have waited that are still in their queues.
	end sim.Time

	// totals and tallies are scratch space.
	totals  []total
	tallies []tally
}

// appendRows appends a row of news for each queue of a junction that has had delays. waiting holds
// the vehicles of the last iteration that the notes lack.
func (m *delayMeter) appendRows(rows []int32, here int32, notes packedNotes, waiting []queueEnd) []int32 {
	t := m.traffic
	entries, exits := t.router.entries[here], t.router.exits[here]
	m.totals = notes.totals(m.totals, len(entries)+len(exits))
	for k := range m.totals {
		var arrivals []sim.Time
		if i := slices.IndexFunc(waiting, func(q queueEnd) bool { return int(q.Queue) == k }); i >= 0 {
			arrivals = waiting[i].Arrivals
		}
		if !m.totals[k].hasWaits() && len(arrivals) == 0 {
			continue
		}
		m.tallies = notes.tallies(m.tallies, int32(k))
		if k < len(entries) {
			m.estimateArrivals()
			m.addWaiting(arrivals)
			rows = m.appendRow(rows, 2*entries[k], &t.links[entries[k]])
		} else {
			link := exits[k-len(entries)]
			m.estimateStarts(&t.links[link])
			m.addWaiting(arrivals)
			rows = m.appendRow(rows, 2*link+1, nil)
		}
	}
	return rows
}

func (m *delayMeter) addWaiting(arrivals []sim.Time) {
	t := m.traffic
	for _, arrived := range arrivals {
		interval := t.intervalAt(int32(t.Iterations-1), arrived)
		m.tallies = reaching(m.tallies, interval)
		m.tallies[interval].addArrival(m.end.Sub(arrived))
	}
}

// appendRow appends the row of news of m.tallies to rows, unless they have no delays. from is nil
// for a driveway.
func (m *delayMeter) appendRow(rows []int32, number int32, from *link) []int32 {
	tallies := m.tallies
	start := len(rows)
	var usual, delay, longest sim.Duration
	if from != nil {
		usual = sim.FromSeconds(from.signal.meanWait())
	}
	rows = append(rows, number)
	for i := range m.intervals {
		// An interval may have no arrivals because the link was full. A vehicle would then have
		// left just after the vehicles of the previous interval.
		delay = max(delay-m.traffic.Interval, 0)
		if i < len(tallies) && tallies[i].Came > 0 {
			delay = max(tallies[i].CameWait/sim.Duration(tallies[i].Came)-usual, 0)
			if m.ignoresLuck && from != nil {
				delay = max(delay-from.signal.badLuck(tallies[i].Came), 0)
			}
		}
		rows = append(rows, int32(min(delay/sim.Millisecond, unreachable)))
		longest = max(longest, delay)
	}
	if longest == 0 {
		return rows[:start]
	}
	return rows
}

// lastDelays returns the delays of the last iteration, which the run must have reached.
func (t *Traffic) lastDelays(f *sim.Final) delays {
	all := t.tallies(f)
	d := t.noDelays(all.queueIntervals + 1)
	// Growing the largest list of the results step by step would hold it twice.
	d.Values = slices.Grow(d.Values, all.delayed*(all.queueIntervals+2))
	meters := make([]delayMeter, 4*f.Team.Size())
	for i := range meters {
		meters[i] = delayMeter{
			traffic:     t,
			intervals:   all.queueIntervals + 1,
			ignoresLuck: true,
			estimates:   !t.countsArrivals(int32(t.Iterations - 1)),
			end:         f.End,
		}
	}
	rows := make([][]int32, len(meters))
	for first := 0; first < len(all.notes); first += len(meters) * junctionsPerTask {
		count := min(len(meters)*junctionsPerTask, len(all.notes)-first)
		f.Team.Ranges(count, junctionsPerTask, func(from, to int) {
			task := from / junctionsPerTask
			for here := int32(first + from); here < int32(first+to); here++ {
				rows[task] = meters[task].appendRows(rows[task], here, all.notes[here], all.waiting[here])
			}
		})
		for task := range rows {
			d.addRows(rows[task])
			rows[task] = rows[task][:0]
		}
	}
	return d
}

// estimateArrivals sets Came and CameWait from the vehicles that have left, if the tallies count
// only those.
func (m *delayMeter) estimateArrivals() {
	if !m.estimates {
		return
	}
	interval := m.traffic.Interval
	for i, one := range m.tallies {
		if one.Left > 0 {
			wait := one.LeftWait / sim.Duration(one.Left)
			then := &m.tallies[max(i-int((wait+interval/2)/interval), 0)]
			then.Came += one.Left
			then.CameWait = then.CameWait.Add(one.LeftWait)
		}
	}
}

// estimateStarts is estimateArrivals for the driveway of a link, of which only the longest queue is
// known. It assumes that half of that queue is ahead of a vehicle, and leaves at full capacity.
func (m *delayMeter) estimateStarts(l *link) {
	if !m.estimates {
		return
	}
	for i, one := range m.tallies {
		if one.Longest > 0 {
			m.tallies[i] = tally{Came: 1, CameWait: l.headway.Mul(int64(one.Longest / 2))}
		}
	}
}
