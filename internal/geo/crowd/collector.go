package crowd

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/sim"
)

const (
	// Drawn is the size of the sample that a picture draws.
	Drawn = 10_000
	// solidSample is the size of the sample in three dimensions, where a slice needs many agents too.
	solidSample = 4 * Drawn
	// Few is the number of agents up to which a picture draws all of a kind.
	Few = 100
	// partSize is the most agents in a part. The engine limits waiting observations by their number,
	// so none may be large.
	partSize = 16
)

// Collector makes a snapshot. Its memory is proportional to the size of the sample.
type Collector struct {
	table *agents.Table
	// kinds is as in agents.Selection.
	kinds uint64
	// few is the number of agents up to which a kind is kept whole, beside the sample.
	few int
	// columns holds the column of each attribute.
	columns []int

	snapshot Snapshot
	quota    agents.Quota
	batch    agents.Batch
}

// ForTracks returns a collector for the tracked agents that a kind of entities holds. It keeps the
// model's attributes, and the field by which the live view colours the agents at first.
func ForTracks(p *sim.Program, d *declared.Program, kind uint16) *Collector {
	t := d.Agents[kind]
	colour := t.Find(t.ColumnOf(p.Kinds[kind].Style.Colour))
	c := newCollector(t, d.Tracked.Most, func(i int) bool {
		return t.Columns()[i].IsAttribute || (i == colour && i >= agents.X+t.Dims)
	})
	c.kinds = d.Tracked.Kinds[kind]
	return c
}

// ForPicture returns a collector whose only attribute is that by which the live view colours the
// agents at first. It has none if that is their kind.
func ForPicture(p *sim.Program, d *declared.Program, kind uint16) *Collector {
	t, most := d.Agents[kind], Drawn
	if t.Dims == 3 {
		most = solidSample
	}
	colour := t.Find(t.ColumnOf(p.Kinds[kind].Style.Colour))
	c := newCollector(t, most, func(i int) bool { return i == colour })
	c.few = Few
	return c
}

func newCollector(t *agents.Table, most int, isWanted func(column int) bool) *Collector {
	c := &Collector{table: t, quota: agents.Quota{Most: most}}
	c.snapshot = Snapshot{Kinds: t.Kinds, Counts: make([]int, len(t.Kinds))}
	for i, column := range t.Columns() {
		if i != agents.Kind && isWanted(i) {
			c.columns = append(c.columns, i)
			c.snapshot.Attributes = append(c.snapshot.Attributes, Attribute{column.Name, column.Unit})
		}
	}
	return c
}

func (c *Collector) keeps(id uint64, kind uint8) bool {
	isChosen := c.kinds == 0 || c.kinds>>kind&1 != 0
	return isChosen && (c.snapshot.Sample.Has(id) || c.snapshot.Counts[kind] <= c.few)
}

// Read adds the agents in the state of an entity.
func (c *Collector) Read(state unsafe.Pointer) {
	b, s := &c.batch, &c.snapshot
	b.Select(c.table, state, agents.Selection{})
	b.Count(s.Counts)
	isKept := func(i int) bool { return c.keeps(b.IDs[i], b.Kinds[i]) }
	b.Keep(isKept)
	if c.quota.Add(b.IDs...); c.isFull(b.Len()) {
		c.thin()
		b.Keep(isKept)
	}
	var axes [3][]float64
	for axis := range c.table.Dims {
		axes[axis] = agents.Append(axes[axis], b, agents.X+axis)
	}
	n := len(c.columns)
	values := make([]float32, n*b.Len())
	for k, column := range c.columns {
		for i, v := range c.values(state, column) {
			if math.IsNaN(float64(v)) {
				v = float32(math.NaN()) // the bits of a computed one depend on the processor
			}
			values[i*n+k] = v
		}
	}
	for i, id := range b.IDs {
		at := sim.Vec{X: axes[0][i], Y: axes[1][i]}
		if c.table.Dims == 3 {
			at.Z = axes[2][i]
		}
		if isFinite(at) {
			s.Agents = append(s.Agents, Agent{id, b.Kinds[i], at, values[i*n:][:n]})
		}
	}
}

// values returns a column of the batch. It has NaN where an attribute panics, since what is
// recorded must not decide whether a run succeeds.
func (c *Collector) values(state unsafe.Pointer, column int) []float32 {
	list := valuesOrNil(&c.batch, column)
	if list != nil {
		return list
	}
	var one agents.Batch
	for _, id := range c.batch.IDs {
		one.Select(c.table, state, agents.Selection{ID: id})
		list = append(list, append(valuesOrNil(&one, column), float32(math.NaN()))[0])
	}
	return list
}

func valuesOrNil(b *agents.Batch, column int) (list []float32) {
	defer func() { _ = recover() }()
	return agents.Append(list, b, column)
}

// isFull reports whether thinning pays before more agents are added.
func (c *Collector) isFull(more int) bool {
	return len(c.snapshot.Agents)+more > 2*c.quota.Most+c.few*len(c.snapshot.Kinds)
}

func (c *Collector) thin() {
	s := &c.snapshot
	s.Sample = Smaller(s.Sample, c.quota.Sample())
	s.Agents = slices.DeleteFunc(s.Agents, func(a Agent) bool { return !c.keeps(a.ID, a.Kind) })
}

// Smaller returns the agents that two samples have in common.
func Smaller(a, b agents.Sample) agents.Sample { return min(a-1, b-1) + 1 } // 0 is the largest

// Snapshot returns the snapshot of all that has been added. The collector cannot be used further.
func (c *Collector) Snapshot() *Snapshot {
	c.thin()
	slices.SortFunc(c.snapshot.Agents, func(a, b Agent) int { return cmp.Compare(a.ID, b.ID) })
	return &c.snapshot
}

// Parts yields the snapshot in small parts for Merge. Each is valid only during the call.
func (c *Collector) Parts(yield func(part []byte) bool) {
	s := c.Snapshot()
	part := binary.AppendUvarint([]byte{1}, uint64(s.Sample))
	for _, n := range s.Counts {
		part = binary.AppendUvarint(part, uint64(n))
	}
	if !yield(part) {
		return
	}
	for some := range slices.Chunk(s.Agents, partSize) {
		if part = appendAgents(append(part[:0], 0), some); !yield(part) {
			return
		}
	}
}

// Merge adds a part from another collector with the same settings, which has read other entities.
func (c *Collector) Merge(part []byte) error {
	r, s := wire.NewReader(part), &c.snapshot
	if hasCounts := r.Uint8() == 1; hasCounts {
		s.Sample = Smaller(s.Sample, agents.Sample(r.Uvarint()))
		for kind := range s.Counts {
			s.Counts[kind] += int(r.Uvarint())
		}
	}
	list := s.readAgents(make([]Agent, 0, partSize), &r)
	if r.Err() != nil {
		return errInvalid
	}
	for _, a := range list {
		if c.keeps(a.ID, a.Kind) {
			c.quota.Add(a.ID)
			s.Agents = append(s.Agents, a)
		}
	}
	if c.isFull(0) {
		c.thin()
	}
	return nil
}

// Request asks for the swarms at the end of a run. node.Outcome.Final fills in a *Request that it
// is given as the measurements.
type Request struct {
	sim.Measured
	// Snapshots holds, by kind of entities, what ForPicture collects, or nil.
	Snapshots []*Snapshot
}
