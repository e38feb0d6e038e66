package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// delayMeter turns tallies into delays.
type delayMeter struct {
	interval  sim.Duration
	intervals int
	// ignoresLuck leaves out waits at lights that may be chance. They give even empty roads a gap.
	ignoresLuck bool
}

// appendRow appends a queue's row of news to rows, unless the queue had no delays.
func (m delayMeter) appendRow(rows []int32, number int32, tallies []tally, from *link) []int32 {
	if len(tallies) == 0 {
		return rows
	}
	start := len(rows)
	var usual, delay, longest sim.Duration
	if from != nil {
		usual = sim.FromSeconds(from.signal.meanWait())
	}
	rows = append(rows, number)
	for i := range m.intervals {
		// An interval may have no arrivals because the link was full. A vehicle would then have
		// left just after the vehicles of the previous interval.
		delay = max(delay-m.interval, 0)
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
	intervals := 1
	junctions := t.finalJunctions(f)
	for _, s := range junctions {
		for k := range s.Queues {
			intervals = max(intervals, len(s.Queues[k].Tallies)+1)
		}
	}
	d := t.noDelays(intervals)
	meter := delayMeter{interval: t.Interval, intervals: intervals, ignoresLuck: true}
	var row []int32
	var arrivals queue
	for here, s := range junctions {
		for k, i := range slices.Concat(t.router.entries[here], t.router.exits[here]) {
			q := &s.Queues[k]
			isDriveway := int32(k) >= s.Entries
			arrivals.Tallies = append(arrivals.Tallies[:0], q.Tallies...)
			switch {
			case t.converges(): // the tallies have the arrivals
			case isDriveway:
				estimateStarts(arrivals.Tallies, &t.links[i])
			default:
				meter.estimateArrivals(arrivals.Tallies)
			}
			for _, arrived := range q.Arrivals {
				t.noteWait(s.Iteration, &arrivals, arrived, f.End)
			}
			if isDriveway {
				row = meter.appendRow(row[:0], 2*i+1, arrivals.Tallies, nil)
			} else {
				row = meter.appendRow(row[:0], 2*i, arrivals.Tallies, &t.links[i])
			}
			d.addRows(row)
		}
	}
	return d
}

// estimateArrivals sets Came and CameWait from the vehicles that have left, since the last iteration
// counts only those. Counting both would change the digests of runs.
func (m delayMeter) estimateArrivals(tallies []tally) {
	for i, one := range tallies {
		tallies[i].Came = 0
		if one.Left > 0 {
			wait := one.LeftWait / sim.Duration(one.Left)
			then := &tallies[max(i-int((wait+m.interval/2)/m.interval), 0)]
			then.Came += one.Left
			then.CameWait = then.CameWait.Add(one.LeftWait)
		}
	}
}

// estimateStarts is estimateArrivals for the driveway of a link, of which only the longest queue is
// known. It assumes that half of that queue is ahead of a vehicle, and leaves at full capacity.
func estimateStarts(tallies []tally, l *link) {
	for i, one := range tallies {
		if one.Longest > 0 {
			tallies[i] = tally{Came: 1, CameWait: l.headway.Mul(int64(one.Longest / 2))}
		}
	}
}
