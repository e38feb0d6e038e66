package node

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/parallel"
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
	m.collect.inOrder = p.IsSequential()
	return m
}

// SetTeam replaces the workers that decode and merge, of which there is one for each processor.
func (m *Merger) SetTeam(team parallel.Team) { m.collect.team = team }

// ObservationFrame is the content of control.Collected.Observations.
type ObservationFrame struct {
	// From is the member that has sent the frame.
	From int
	// Number counts the member's frames from 1.
	Number uint64
	Data   []byte
}

// frameBlock is the part of a frame that holds a time slice of a region.
type frameBlock struct {
	member, region int
	data           []byte
	// start and count locate the observations among those that are waiting for the region.
	start, count int
	err          error
}

// Take adds observation frame n of a member. A member's frames must arrive in order. Take retains
// data.
func (m *Merger) Take(from int, n uint64, data []byte) error {
	return m.TakeAll([]ObservationFrame{{from, n, data}})
}

// TakeAll is Take for several frames, which it decodes in parallel. If a frame is invalid, it adds
// none.
func (m *Merger) TakeAll(frames []ObservationFrame) (err error) {
	var blocks []frameBlock
	for i, f := range frames {
		if blocks, err = m.appendBlocks(blocks, f); err != nil {
			m.forget(frames[:i])
			return err
		}
		m.received[f.From]++
	}
	if err := m.decode(blocks); err != nil {
		m.forget(frames)
		return err
	}
	return m.deliver()
}

// forget undoes the counting of frames.
func (m *Merger) forget(frames []ObservationFrame) {
	for _, f := range frames {
		m.received[f.From]--
	}
}

// appendBlocks checks that f is its member's next frame, and splits it.
func (m *Merger) appendBlocks(blocks []frameBlock, f ObservationFrame) ([]frameBlock, error) {
	if f.From < 0 || f.From >= len(m.received) {
		return nil, fmt.Errorf("observations of member %d of %d", f.From, len(m.received))
	}
	if want := m.received[f.From] + 1; f.Number != want {
		return nil, fmt.Errorf("observation frame %d of member %d, but %d is next: "+
			"a frame was lost or duplicated", f.Number, f.From, want)
	}
	d := newReader(f.Data)
	for d.Len() > 0 && d.Err() == nil {
		b := frameBlock{member: f.From}
		b.region, b.count, b.data = d.observationBlock()
		blocks = append(blocks, b)
	}
	if err := d.done(); err != nil {
		return nil, fmt.Errorf("observations of member %d: %w", f.From, err)
	}
	return blocks, nil
}

// decode adds the observations of all blocks to the collector, or none.
func (m *Merger) decode(blocks []frameBlock) error {
	c, count := &m.collect, 0
	for _, b := range blocks {
		c.makeRoom(listOf(b.region))
		count += b.count
	}
	team := teamFor(c.team, count)
	m.extendLists(blocks, team)
	team.Each(len(blocks), func(i int) {
		b := &blocks[i]
		d := newReader(b.data)
		d.observations(m.prog, c.waitingOf(b.region)[b.start:][:b.count], m.done)
		b.err = d.done()
	})
	if bad := slices.IndexFunc(blocks, func(b frameBlock) bool { return b.err != nil }); bad >= 0 {
		for _, b := range blocks {
			c.retract(b.region, b.count)
		}
		return fmt.Errorf("observations of member %d: %w", blocks[bad].member, blocks[bad].err)
	}
	m.waiting += count
	return nil
}

// extendLists makes room for the blocks in the lists of their regions, and sets their starts.
// Growing a list takes as long as decoding it, so the team does that too.
func (m *Merger) extendLists(blocks []frameBlock, team parallel.Team) {
	c := &m.collect
	added := map[int]int{}
	var regions []int
	for i, b := range blocks {
		if _, isKnown := added[b.region]; !isKnown {
			regions = append(regions, b.region)
		}
		blocks[i].start = len(c.waitingOf(b.region)) + added[b.region]
		added[b.region] += b.count
	}
	team.Each(len(regions), func(i int) { c.extend(regions[i], added[regions[i]]) })
}

// Floor announces that all events before at have run, and that their observations are in the first
// frames[i] frames of each member i. The sink receives them once those frames have arrived. A call
// replaces the previous announcement, unless at is lower, in which case it is ignored.
func (m *Merger) Floor(at sim.Time, frames []uint64) error {
	if len(frames) != len(m.received) {
		return fmt.Errorf("floor for %d members, but there are %d", len(frames), len(m.received))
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
