package node

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/sim"
)

// This file finds single agents. Nothing indexes them, so each call reads all IDs of a swarm.

// inspectAgent returns nil unless this process has an agent with the address.
func (c *scheduler) inspectAgent(address sim.EntityID) (x *Inspection) {
	kind, id, ok := c.w.declared.Agents.Split(uint64(address))
	if !ok {
		return nil
	}
	for _, r := range c.own {
		r.swarms.eachBatch(uint16(kind), agents.Selection{ID: id}, func(holder sim.EntityID, b *agents.Batch) {
			x = &Inspection{Brief: c.agentBriefs(nil, kind, b)[0], Region: r.id}
			heldBy := sim.EntityField("held by", holder)
			heldBy.Label = inspector{r}.label(r.ents.at(c.w.dir.find(holder).slot()))
			x.State = append(agentFields(b), heldBy)
		})
	}
	return x
}

// agentFields shows the columns of the only agent in a batch, without its position.
func agentFields(b *agents.Batch) (list []sim.Field) {
	for i, c := range b.Table.Columns() {
		if i >= agents.X && i < agents.X+b.Table.Dims {
			continue
		}
		f := sim.NumberField(c.Name, agents.Append[float64](nil, b, i)[0], c.Unit)
		f.Value = b.Text(0, i)
		if c.IsEntity {
			f = sim.EntityField(c.Name, sim.EntityID(agents.Append[uint64](nil, b, i)[0]))
		}
		list = append(list, f)
	}
	return list
}

// agentBriefs appends a Brief for each agent of a batch.
func (c *scheduler) agentBriefs(list []Brief, kind int, b *agents.Batch) []Brief {
	at := [3][]float64{2: make([]float64, b.Len())}
	for axis := range b.Table.Dims {
		at[axis] = agents.Append[float64](nil, b, agents.X+axis)
	}
	for i, id := range b.IDs {
		address := sim.EntityID(c.w.declared.Agents.Address(kind, id))
		position := sim.Vec{X: at[0][i], Y: at[1][i], Z: at[2][i]}
		list = append(list, Brief{address, uint16(kind), b.Label(i), position})
	}
	return list
}

// nameAgents returns the Briefs of the agents whose addresses are in a list.
func (c *scheduler) nameAgents(addresses []sim.EntityID) (list []Brief) {
	wanted := map[int][]uint64{}
	for _, address := range addresses {
		if kind, id, ok := c.w.declared.Agents.Split(uint64(address)); ok {
			wanted[kind] = append(wanted[kind], id)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(wanted)) {
		ids := slices.Sorted(slices.Values(wanted[kind]))
		for _, r := range c.own {
			r.swarms.eachBatch(uint16(kind), agents.Selection{}, func(_ sim.EntityID, b *agents.Batch) {
				b.Keep(func(i int) bool {
					_, isWanted := slices.BinarySearch(ids, b.IDs[i])
					return isWanted
				})
				list = c.agentBriefs(list, kind, b)
			})
		}
	}
	return list
}

// searchAgents counts the agents that a text in lower case names, and lists those with the lowest
// IDs.
func (c *scheduler) searchAgents(kind int, text string, a *Answer) {
	chosen := soughtAgents(c.w.declared.Agents[kind], text)
	if chosen.Kinds == 0 {
		return
	}
	base := c.w.declared.Agents.Address(kind, 0)
	var lowest []Brief
	for _, r := range c.own {
		r.swarms.eachBatch(uint16(kind), chosen, func(_ sim.EntityID, b *agents.Batch) {
			a.Found += b.Len()
			if len(lowest) == maxFound {
				b.Keep(func(i int) bool { return base|b.IDs[i] < uint64(lowest[maxFound-1].ID) })
			}
			lowest = c.agentBriefs(lowest, kind, b)
			slices.SortFunc(lowest, func(x, y Brief) int { return cmp.Compare(x.ID, y.ID) })
			lowest = lowest[:min(len(lowest), maxFound)]
		})
	}
	a.Briefs = append(a.Briefs, lowest...)
}

// soughtAgents reads a part of the name of a table or of a kind of agents, which an ID may follow,
// as in "wolf 17". The selection has no Kinds if the text names none. A whole name of a kind does not
// also stand for the table, whose name is often its plural.
func soughtAgents(t *agents.Table, text string) (s agents.Selection) {
	named := func(part string) (kinds uint64) {
		isKind := slices.ContainsFunc(t.Kinds, func(name string) bool { return strings.EqualFold(name, part) })
		isTable := !isKind && strings.Contains(strings.ToLower(t.Name), part)
		for i, name := range t.Kinds {
			if isTable || strings.Contains(strings.ToLower(name), part) {
				kinds |= 1 << i
			}
		}
		return kinds
	}
	if s.Kinds = named(text); s.Kinds != 0 {
		return s
	}
	if i := strings.LastIndex(text, " "); i > 0 {
		if id, err := strconv.ParseUint(text[i+1:], 10, 64); err == nil && id != 0 {
			return agents.Selection{Kinds: named(strings.TrimSpace(text[:i])), ID: id}
		}
	}
	return s
}
