package node

import (
	"cmp"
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
	// blocks holds what has arrived and is still encoded, in which form it needs a seventh of the
	// memory.
	blocks []frameBlock
	// arrived counts the blocks so far.
	arrived int
	// waiting counts the observations in blocks and in collect.
	waiting int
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
	m.collect.lastMember = members - 1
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
	count          int
	// first is the time of the first observation.
	first sim.Time
	// arrival orders the blocks of a region that begin at one time.
	arrival int
	data    []byte
}

// Take adds observation frame n of a member. A member's frames must arrive in order. Take retains
// data.
func (m *Merger) Take(from int, n uint64, data []byte) error {
	return m.TakeAll([]ObservationFrame{{from, n, data}})
}

// TakeAll is Take for several frames. An invalid observation is an error only once it is due. After
// an error, the Merger is of no further use.
func (m *Merger) TakeAll(frames []ObservationFrame) error {
	had := len(m.blocks)
	for _, f := range frames {
		if err := m.addBlocks(f); err != nil {
			return err
		}
	}
	// Only decoding shows when a block without order is due, and reports a block that is late.
	urgent := m.takeBlocks(had, func(b *frameBlock) bool { return b.region == unordered || b.first < m.done })
	if err := m.decode(urgent); err != nil {
		return err
	}
	return m.deliver()
}

// addBlocks checks that f is its member's next frame, and splits it.
func (m *Merger) addBlocks(f ObservationFrame) error {
	if f.From < 0 || f.From >= len(m.received) {
		return fmt.Errorf("observations of member %d of %d", f.From, len(m.received))
	}
	if want := m.received[f.From] + 1; f.Number != want {
		return fmt.Errorf("observation frame %d of member %d, but %d is next: "+
			"a frame was lost or duplicated", f.Number, f.From, want)
	}
	m.received[f.From]++
	d := newReader(f.Data)
	for d.Len() > 0 && d.Err() == nil {
		b := frameBlock{member: f.From, arrival: m.arrived}
		b.region, b.count, b.data = d.observationBlock()
		b.first = firstTimeIn(b.data)
		if len(m.blocks) == cap(m.blocks) { // Doubling touches less new memory than append would.
			m.blocks = slices.Grow(m.blocks, len(m.blocks))
		}
		m.blocks = append(m.blocks, b)
		m.arrived++
		m.waiting += b.count
	}
	if err := d.done(); err != nil {
		return fmt.Errorf("observations of member %d: %w", f.From, err)
	}
	return nil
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
	// Steps keep the decoded observations few enough for the caches, however far the floor has moved.
	due := m.takeBlocks(0, func(b *frameBlock) bool { return b.first < m.floor })
	for m.done < m.floor {
		n := m.blocksOfStep(due)
		if err := m.decode(due[:n]); err != nil {
			return err
		}
		due = due[n:]
		if len(due) > 0 {
			m.done = due[0].first
		} else {
			m.done = m.floor
		}
		taken, err := m.collect.take(m.done, m.sink)
		m.waiting -= taken
		if err != nil {
			return err
		}
	}
	return nil
}

// takeBlocks removes the blocks from an index on that are wanted, and returns them in the order of
// their first times. The result is valid until a block is added.
func (m *Merger) takeBlocks(from int, isWanted func(*frameBlock) bool) []frameBlock {
	all, kept := m.blocks, from
	for i := from; i < len(all); i++ {
		if !isWanted(&all[i]) {
			all[kept], all[i] = all[i], all[kept]
			kept++
		}
	}
	m.blocks = all[:kept]
	taken := all[kept:]
	slices.SortFunc(taken, func(a, b frameBlock) int {
		return cmp.Or(cmp.Compare(a.first, b.first), a.arrival-b.arrival)
	})
	return taken
}

// blocksOfStep returns how many of the blocks the next step decodes.
func (m *Merger) blocksOfStep(blocks []frameBlock) int {
	room := m.collect.roundSize() * m.collect.batchSize()
	for i, b := range blocks {
		if room <= 0 {
			return i
		}
		room -= b.count
	}
	return len(blocks)
}

// decode moves the observations of blocks to the collector, with a task for each of its lists.
func (m *Merger) decode(blocks []frameBlock) error {
	c, count := &m.collect, 0
	var lists []int
	ofList := map[int][]*frameBlock{}
	for i, b := range blocks {
		list := c.listOf(b.member, b.region)
		if ofList[list] == nil {
			lists = append(lists, list)
			c.makeRoom(list)
		}
		ofList[list] = append(ofList[list], &blocks[i])
		c.hasUnsorted = c.hasUnsorted || b.region == unordered
		count += b.count
	}
	errs := make([]error, len(lists))
	teamFor(c.team, count).Each(len(lists), func(i int) {
		for _, b := range ofList[lists[i]] {
			d := newReader(b.data)
			d.observations(m.prog, c.extend(lists[i], b.count), m.done)
			if err := d.done(); err != nil {
				errs[i] = fmt.Errorf("observations of member %d: %w", b.member, err)
				return
			}
		}
	})
	clear(blocks) // Their frames can go once the observations have.
	return cmp.Or(errs...)
}
