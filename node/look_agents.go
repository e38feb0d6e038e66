package node

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// In questions and answers, an agent has its agents.Set.Address in place of an entity's ID, and the
// kind of the entity that holds it. Only Readings hold the ID and the kind of the agent itself.

// Attributes of agents that are no columns.
const (
	noColumn     = -1
	regionColumn = -2
)

// columnOf finds an attribute of agents, which the table's name may precede as in "birds.heading".
func columnOf(t *agents.Table, name string) int {
	if column := t.Find(name); column >= 0 {
		return column
	}
	if prefix, rest, ok := strings.Cut(name, "."); ok && strings.EqualFold(prefix, t.Name) {
		return columnOf(t, rest)
	}
	if strings.EqualFold(name, "region") {
		return regionColumn
	}
	return noColumn
}

// agentAttributes is Attributes for a kind that holds agents.
func agentAttributes(t *agents.Table) (names []string) {
	for _, c := range t.Columns()[agents.Kind:] {
		names = append(names, c.Name)
	}
	if t.Find("region") < 0 {
		names = append(names, "region")
	}
	return names
}

// agentGauge is Condition.Gauge for a kind that holds agents. The gauge gives the value of an agent
// that meets the condition, or NaN if the entity holds none.
func (c *Condition) agentGauge(t *agents.Table) (Gauge, sim.Attribute) {
	column, a := columnOf(t, c.Attribute), sim.Attribute{Name: "region"}
	if column == noColumn {
		return nil, sim.Attribute{}
	}
	if column >= 0 {
		a = sim.Attribute{Name: t.Columns()[column].Name, Unit: t.Columns()[column].Unit,
			Read: func(unsafe.Pointer) float64 { return math.NaN() }}
	}
	return func(r *region, slot uint32, _ sim.Time) float64 {
		var b agents.Batch
		e := r.ents.at(slot)
		b.Select(t, r.kinds[e.kind].store.At(e.state), agents.Selection{})
		for _, x := range r.swarms.appendColumn(nil, &b, column) {
			if (c.Less && x < c.Number) || (c.Equal && x == c.Number) || (c.Greater && x > c.Number) {
				return x
			}
		}
		return math.NaN()
	}, a
}

// agentPainter adds the agents that one kind of entities holds to a frame.
type agentPainter struct {
	f    *Frame
	q    *FrameQuestion
	kind uint16
	// base is the address of the ID 0.
	base uint64
	// columns has those of z, the colour and the size, and tested one for each condition.
	columns [3]int
	tested  []int

	xs, ys []float64
	values [3][]float64
}

// addAgents counts and draws the agents that a kind of entities holds. Without an attribute for
// their colour, they get that of their kind.
func (f *Frame) addAgents(c *scheduler, kind uint16, q *FrameQuestion) {
	set := c.w.declared.Agents
	t := set[kind]
	p := agentPainter{f: f, q: q, kind: kind, base: set.Address(int(kind), 0)}
	colour := cmp.Or(nameFor(kind, q.Colour), "kind")
	p.columns = [3]int{noColumn, columnOf(t, colour), columnOf(t, nameFor(kind, q.Size))}
	if t.Dims == 3 {
		p.columns[0] = agents.Z
	}
	for _, condition := range q.Where {
		p.tested = append(p.tested, columnOf(t, condition.Attribute))
	}
	counts := f.Kinds[set.FirstKind(int(kind)):]
	for _, r := range c.own {
		r.swarms.eachBatch(kind, agents.Selection{}, func(_ sim.EntityID, b *agents.Batch) {
			if b.Count(counts); q.Kinds&(1<<kind) != 0 {
				p.filter(&r.swarms, b)
				p.draw(&r.swarms, b)
			}
		})
	}
}

// nameFor returns a kind's entry in FrameQuestion.Colour or Size.
func nameFor(kind uint16, names []string) string {
	if int(kind) < len(names) {
		return names[kind]
	}
	return ""
}

// filter drops the agents that fail a condition.
func (p *agentPainter) filter(s *swarms, b *agents.Batch) {
	if len(p.tested) == 0 {
		return
	}
	p.f.Tested += b.Len()
	for i, c := range p.q.Where {
		p.xs = s.appendColumn(p.xs[:0], b, p.tested[i])
		b.Keep(func(i int) bool {
			meets := tracks.Meets(p.xs[i], c.Number, c.Less, c.Equal, c.Greater)
			if address := sim.EntityID(p.base | b.IDs[i]); !meets && slices.Contains(p.q.Selected, address) {
				p.f.Failed = append(p.f.Failed, address)
			}
			return meets
		})
	}
	p.f.Passed += b.Len()
}

func (p *agentPainter) draw(s *swarms, b *agents.Batch) {
	f := p.f
	p.xs, p.ys = agents.Append(p.xs[:0], b, agents.X), agents.Append(p.ys[:0], b, agents.Y)
	if f.Density != nil {
		for i, x := range p.xs {
			if cell, inside := f.cell(x, p.ys[i]); inside {
				f.Density[cell]++
			}
		}
		return
	}
	if p.q.Box != nil {
		b.Keep(func(i int) bool {
			_, inside := f.cell(p.xs[i], p.ys[i])
			return inside
		})
		p.xs, p.ys = agents.Append(p.xs[:0], b, agents.X), agents.Append(p.ys[:0], b, agents.Y)
	}
	for i, column := range p.columns {
		p.values[i] = s.appendColumn(p.values[i][:0], b, column)
	}
	if b.Table.Dims == 2 {
		clear(p.values[0])
	}
	for i, id := range b.IDs {
		f.add(Dot{ID: sim.EntityID(p.base | id), Kind: uint32(p.kind),
			X: p.xs[i], Y: p.ys[i], Z: p.values[0][i],
			Colour: float32(p.values[1][i]), Size: float32(p.values[2][i])})
	}
}

// addAgents reads a region's agents in the entities of one kind, as far as they are asked for.
func (g *reading) addAgents(r *region, kind uint16, q *ReadQuestion) {
	set, x := r.world.declared.Agents, &g.found
	t, first := set[kind], set.FirstKind(int(kind))
	var chosen agents.Selection
	if q.Kinds&(1<<kind) == 0 {
		if chosen.Kinds = uint64(q.Kinds) >> first & (1<<len(t.Kinds) - 1); chosen.Kinds == 0 {
			return
		}
	}
	var columns []int
	for _, name := range q.Attributes {
		columns = append(columns, columnOf(t, name))
	}
	if q.Published { // agents have no velocity
		columns = append(columns, agents.X, agents.Y, t.Find("z"), noColumn, noColumn, noColumn)
	}
	r.swarms.eachBatch(kind, chosen, func(_ sim.EntityID, b *agents.Batch) {
		for i, id := range b.IDs {
			x.IDs = append(x.IDs, sim.EntityID(id))
			x.Kinds = append(x.Kinds, uint16(first)+uint16(b.Kinds[i]))
			if q.Published {
				x.Labels = append(x.Labels, b.Label(i))
			}
		}
		for j, column := range columns {
			x.Values[j] = r.swarms.appendColumn(x.Values[j], b, column)
		}
	})
}
