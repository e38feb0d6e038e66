package roads

import (
	"encoding/binary"
	"slices"

	"github.com/simnode/simnode/sim"
)

// tally is what has happened at a queue in one interval.
type tally struct {
	// LeftWait sums the waits of the vehicles of Left, and CameWait those of Came.
	LeftWait, CameWait sim.Duration
	// Left counts the vehicles that have left.
	Left int32
	// Came counts the vehicles that arrived in the interval and have left since.
	Came int32
	// Longest is the greatest length of the queue.
	Longest int32
}

func (y *tally) add(more *tally) {
	y.LeftWait = y.LeftWait.Add(more.LeftWait)
	y.CameWait = y.CameWait.Add(more.CameWait)
	y.Left += more.Left
	y.Came += more.Came
	y.Longest = max(y.Longest, more.Longest)
}

func (y *tally) addArrival(wait sim.Duration) {
	y.Came++
	y.CameWait = y.CameWait.Add(wait)
}

func (y *tally) hasWaits() bool { return y.Longest > 0 || y.LeftWait > 0 || y.CameWait > 0 }

func sum(tallies []tally) (all tally) {
	for i := range tallies {
		all.add(&tallies[i])
	}
	return all
}

// reaching returns a list with as many zero values added as it needs to include an index.
func reaching[T any](list []T, index int) []T {
	return append(list, make([]T, max(index+1-len(list), 0))...)
}

// note is a part of a tally. The tally of a queue and an interval is the sum of their notes, so a
// vehicle that leaves can be added to the interval of its arrival when that is long packed.
type note struct {
	Queue, Interval int32
	Tally           tally
}

// history holds the tallies of all queues of a junction in an iteration.
type history struct {
	// Open holds the notes since the last call of pack, at most one for a queue and an interval.
	Open   []note
	Packed packedNotes
}

// find returns the tally of an open note, or nil.
func (h *history) find(queue int32, interval int) *tally {
	for i := len(h.Open) - 1; i >= 0; i-- {
		if n := &h.Open[i]; n.Queue == queue && int(n.Interval) == interval {
			return &n.Tally
		}
	}
	return nil
}

// open returns the tally of an open note, which it adds if necessary.
func (h *history) open(queue int32, interval int) *tally {
	if y := h.find(queue, interval); y != nil {
		return y
	}
	h.Open = append(h.Open, note{Queue: queue, Interval: int32(interval)})
	return &h.Open[len(h.Open)-1].Tally
}

// add counts a note without opening it, so that a junction without waits needs no open notes.
func (h *history) add(n *note) {
	if y := h.find(n.Queue, int(n.Interval)); y != nil {
		y.add(&n.Tally)
		return
	}
	h.Packed = h.Packed.with(n)
}

// pack moves the open notes to the packed ones.
func (h *history) pack() {
	for i := range h.Open {
		h.Packed = h.Packed.with(&h.Open[i])
	}
	h.Open = h.Open[:0]
}

// copyToChange returns a history that can be changed without an effect on h.
func (h *history) copyToChange() history {
	return history{Open: slices.Clone(h.Open), Packed: slices.Clip(h.Packed)}
}

// packedNotes holds notes as varints: the interval, the queue with a flag for each field that is
// not 0, and those fields. A note without waits usually takes three bytes.
type packedNotes []byte

const (
	hasLeft = 1 << iota
	hasLongest
	hasLeftWait
	hasCame
	hasCameWait
	flagBits = iota
)

// with appends a note.
func (p packedNotes) with(n *note) packedNotes {
	y := &n.Tally
	fields := [flagBits]uint64{
		uint64(y.Left), uint64(y.Longest), uint64(y.LeftWait), uint64(y.Came), uint64(y.CameWait),
	}
	head := uint64(n.Queue) << flagBits
	for flag, x := range fields {
		if x != 0 {
			head |= 1 << flag
		}
	}
	p = binary.AppendUvarint(p, uint64(n.Interval))
	p = binary.AppendUvarint(p, head)
	for _, x := range fields {
		if x != 0 {
			p = binary.AppendUvarint(p, x)
		}
	}
	return p
}

// number removes the first varint. Unlike binary.Uvarint, it is inlined.
func (p *packedNotes) number() (x uint64) {
	for i := 0; ; i++ {
		b := (*p)[i]
		x |= uint64(b&0x7f) << (7 * i & 63)
		if b < 0x80 {
			*p = (*p)[i+1:]
			return x
		}
	}
}

// cut reads the first note into n, and returns the others.
func (p packedNotes) cut(n *note) packedNotes {
	n.Interval = int32(p.number())
	head := p.number()
	n.Queue = int32(head >> flagBits)
	n.Tally = tally{}
	if head&hasLeft != 0 {
		n.Tally.Left = int32(p.number())
	}
	if head&hasLongest != 0 {
		n.Tally.Longest = int32(p.number())
	}
	if head&hasLeftWait != 0 {
		n.Tally.LeftWait = sim.Duration(p.number())
	}
	if head&hasCame != 0 {
		n.Tally.Came = int32(p.number())
	}
	if head&hasCameWait != 0 {
		n.Tally.CameWait = sim.Duration(p.number())
	}
	return p
}

// startsBy reports whether there is a first note, and it is of no later interval than the given.
func (p packedNotes) startsBy(interval int) bool {
	return len(p) > 0 && p.number() <= uint64(interval)
}

// tallies returns a queue's tally for each interval, up to the last with a note. It reuses the
// memory of scratch.
func (p packedNotes) tallies(scratch []tally, queue int32) []tally {
	tallies := scratch[:0]
	var n note
	for len(p) > 0 {
		p = p.cut(&n)
		if n.Queue == queue {
			tallies = reaching(tallies, int(n.Interval))
			tallies[n.Interval].add(&n.Tally)
		}
	}
	return tallies
}

// total is the sum of all tallies of a queue.
type total struct {
	tally
	// intervals is the number of intervals up to the last with a note.
	intervals int
}

// totals returns the total of each of so many queues. It reuses the memory of scratch.
func (p packedNotes) totals(scratch []total, queues int) []total {
	totals := append(scratch[:0], make([]total, queues)...)
	var n note
	for len(p) > 0 {
		p = p.cut(&n)
		all := &totals[n.Queue]
		all.add(&n.Tally)
		all.intervals = max(all.intervals, int(n.Interval)+1)
	}
	return totals
}
