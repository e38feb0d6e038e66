package node

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// minObservationSize is the minimum size of an encoded observation, in bytes. An observation frame
// is a sequence of blocks, each with a region number, a count and that many observations.
const minObservationSize = 5*8 + 4 + 2 + 2 + 1 + 4

func appendObservations(dst []byte, pending []pendingObs) []byte {
	size := 0
	for _, p := range pending {
		size += 2 + 4 + len(p.obs)*minObservationSize
		for i := range p.obs {
			size += len(p.obs[i].Row)
		}
	}
	dst = slices.Grow(dst, size)
	for _, p := range pending {
		dst = le.AppendUint16(dst, uint16(p.region))
		dst = le.AppendUint32(dst, uint32(len(p.obs)))
		for i := range p.obs {
			dst = appendObservation(dst, &p.obs[i])
		}
	}
	return dst
}

func appendObservation(dst []byte, o *sim.Observation) []byte {
	dst = le.AppendUint64(dst, uint64(o.Time))
	dst = le.AppendUint64(dst, o.Key)
	dst = le.AppendUint64(dst, o.Seq)
	dst = le.AppendUint64(dst, uint64(o.Entity))
	dst = le.AppendUint64(dst, math.Float64bits(o.Value))
	dst = le.AppendUint32(dst, o.Index)
	dst = le.AppendUint16(dst, o.Series)
	dst = le.AppendUint16(dst, o.Kind)
	dst = append(dst, byte(o.Op))
	return appendBytes(dst, o.Row)
}

// observation decodes an observation of program p. Its Row aliases the frame.
func (d *reader) observation(p *sim.Program) sim.Observation {
	o := sim.Observation{Time: d.time(), Key: d.Uint64(), Seq: d.Uint64(), Entity: sim.EntityID(d.Uint64()), Value: d.float(),
		Index: d.Uint32(), Series: d.Uint16(), Kind: d.kind(len(p.Kinds)), Op: sim.Op(d.Uint8())}
	if o.Row = d.blob(); len(o.Row) == 0 {
		o.Row = nil
	}
	valid := int(o.Series) < len(p.Series) && o.Op <= sim.OpRow || o.Series == sim.TraceSeries && o.Op <= sim.OpMove
	if d.Err() == nil && !valid {
		d.fail("observation of series %d (of %d) with operation %d", o.Series, len(p.Series), o.Op)
	}
	return o
}

// Merger merges the observations of all members into event order and passes them to a sink. It is
// not safe for concurrent use.
type Merger struct {
	prog    *sim.Program
	sink    sim.Sink
	collect collector
	// block is the buffer into which Take decodes.
	block []sim.Observation
	// received counts the frames that have arrived from each member.
	received []uint64
	waiting  int
	// floor is the highest time that Floor has announced.
	floor sim.Time
	// frames is the number of frames from each member that must arrive before floor applies.
	frames []uint64
	// done is the time before which the sink has received all observations.
	done sim.Time
}

// NewMerger returns a Merger for the given number of members.
func NewMerger(p *sim.Program, members int, sink sim.Sink) *Merger {
	return &Merger{prog: p, sink: sink, received: make([]uint64, members)}
}

// Take adds observation frame n of a member. A member's frames must arrive in order. Take retains
// data.
func (m *Merger) Take(from int, n uint64, data []byte) error {
	if from < 0 || from >= len(m.received) {
		return fmt.Errorf("observations of member %d of %d", from, len(m.received))
	}
	if want := m.received[from] + 1; n != want {
		return fmt.Errorf("observation frame %d of member %d, but %d is next: a frame was lost or came twice", n, from, want)
	}
	d := newReader(data)
	for d.Len() > 0 {
		region := d.region(MaxRegions)
		obs := m.block[:0]
		for range d.count(minObservationSize) {
			o := d.observation(m.prog)
			if d.Err() != nil {
				break
			}
			if o.Time < m.done {
				d.fail("observation at %v, but all below %v has been handed on", o.Time, m.done)
			}
			obs = append(obs, o)
		}
		m.collect.add(region, obs)
		m.block, m.waiting = obs, m.waiting+len(obs)
	}
	if err := d.done(); err != nil {
		return fmt.Errorf("observations of member %d: %w", from, err)
	}
	m.received[from] = n
	return m.deliver()
}

// Floor announces that all events before at have run, and that their observations are in the first
// frames[i] frames of each member i. The sink receives them once those frames have arrived. A call
// replaces the previous announcement, unless at is lower, in which case it is ignored.
func (m *Merger) Floor(at sim.Time, frames []uint64) error {
	if len(frames) != len(m.received) {
		return fmt.Errorf("floor of %d members, %d are there", len(frames), len(m.received))
	}
	if at < m.floor {
		return nil
	}
	m.floor, m.frames = at, append(m.frames[:0], frames...)
	return m.deliver()
}

// Waiting returns the number of observations that the sink has not received yet.
func (m *Merger) Waiting() int { return m.waiting }

// Done returns the time before which the sink has received all observations.
func (m *Merger) Done() sim.Time { return m.done }

// deliver passes the observations before the floor to the sink, if all their frames have arrived.
func (m *Merger) deliver() error {
	if m.frames == nil || m.floor <= m.done {
		return nil
	}
	for i, n := range m.frames {
		if m.received[i] < n {
			return nil
		}
	}
	m.done = m.floor
	n, err := m.collect.take(m.floor, m.sink)
	m.waiting -= n
	return err
}
