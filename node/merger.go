package node

import (
	"fmt"

	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/sim"
)

// Merger merges the observations of all members into event order and passes them to a sink. It is
// not safe for concurrent use.
type Merger struct {
	prog    *sim.Program
	sink    sim.Sink
	collect collector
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
	m := &Merger{prog: p, sink: sink, received: make([]uint64, members)}
	m.collect.team.Workers = limits.Processors()
	return m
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
		region, n := d.region(MaxRegions), d.count(minObservationSize)
		obs := m.collect.extend(region, n)
		if d.observations(m.prog, obs, m.done); d.Err() != nil {
			m.collect.retract(region, n)
			break
		}
		m.waiting += n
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
