package roads

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// delays holds how much longer the vehicles of an iteration waited than they would on empty roads.
type delays struct {
	// Rows holds the index in Values of each queue's first delay, or 0 if the queue had no delays.
	// The queue at the end of link i has the number 2i, and the link's driveway has 2i + 1.
	Rows   []int32
	Values []int32
	// The rows begin at the time Start. It and Interval are in milliseconds.
	Start, Interval, Intervals int64
}

// onLink returns the delay of a vehicle that enters a link at the time enter. For the first link of
// a trip, it includes the delay in the driveway. alone is the link's travel time without delays.
func (d *delays) onLink(link int32, isFirst bool, enter, alone int64) (delay int64) {
	if isFirst {
		delay = d.inDriveway(link, enter)
	}
	return delay + d.at(2*link, enter+delay+alone)
}

func (d *delays) inDriveway(link int32, depart int64) int64 { return d.at(2*link+1, depart) }

// at returns the delay of a vehicle that reaches a queue at the given time. It interpolates between
// the midpoints of the intervals.
func (d *delays) at(queue int32, reached int64) int64 {
	if d.Rows[queue] == 0 {
		return 0
	}
	// One more statement would make this function too large to inline into the route search.
	row, since := d.Values[d.Rows[queue]:], max(reached-d.Start-d.Interval/2, 0)
	i := since / d.Interval
	if i >= d.Intervals-1 {
		return int64(row[d.Intervals-1])
	}
	return int64(row[i]) + int64(row[i+1]-row[i])*(since-i*d.Interval)/d.Interval
}

// addRows takes the rows of news.
func (d *delays) addRows(rows []int32) {
	for row := range slices.Chunk(rows, int(d.Intervals)+1) {
		d.Rows[row[0]] = int32(len(d.Values)) + 1
		d.Values = append(d.Values, row...)
	}
}

func (ls *linkSet) noDelays(intervals int) delays {
	return delays{
		Rows:      make([]int32, 2*len(ls.links)),
		Interval:  int64(ls.interval / sim.Millisecond),
		Intervals: int64(intervals),
	}
}

// steepestWithin returns the most by which the delay of a queue differs between an interval of a
// window and the one before, in milliseconds.
func (d *delays) steepestWithin(w Window) (most int32) {
	first := max(milliseconds(w.From)/d.Interval, 1)
	last := min(milliseconds(w.Until)/d.Interval, d.Intervals-1)
	for _, start := range d.Rows {
		for i := first; start != 0 && i <= last; i++ {
			row := d.Values[start:]
			most = max(most, row[i]-row[i-1], row[i-1]-row[i])
		}
	}
	return most
}
