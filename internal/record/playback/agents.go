package playback

import (
	"errors"
	"maps"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// This file records and plays swarms. A chunk holds their snapshots as moves, and the agents of the
// latest are shown like entities whose IDs are their addresses.

// heldAgents describes the agents that a kind of entities holds.
type heldAgents struct {
	Kinds, Attributes []string
}

// describeAgents completes the description of a kind that holds agents.
func (k *kind) describeAgents(t *agents.Table, recorded []crowd.Attribute) {
	k.Agents = &heldAgents{Kinds: t.Kinds}
	k.Style.Colour, k.Style.Ring = t.ColumnOf(k.Style.Colour), 0
	k.Units = map[string]string{"id": "", "kind": ""}
	for _, a := range recorded {
		k.Agents.Attributes = append(k.Agents.Attributes, a.Name)
		k.Units[strings.ToLower(a.Name)] = a.Unit
	}
}

// defineHolder declares a kind that holds agents, of which the program itself never has any.
func (k *kind) defineHolder(holder sim.Kind[sim.None]) {
	type agent struct {
		Position sim.Vec
		State    struct{}
	}
	held := sim.Agents[sim.None, agent]{
		Kinds:      k.Agents.Kinds,
		Initial:    make([]int, len(k.Agents.Kinds)),
		Rows:       func(*sim.None) []agent { return nil },
		Identify:   func(*agent) (uint64, int) { return 0, 0 },
		Attributes: map[string]func(agent) float64{},
	}
	for _, name := range k.Agents.Attributes {
		held.Attributes[name] = func(agent) float64 { return 0 }
	}
	sim.HoldAgents(holder, held)
	sim.Draw(holder, sim.Style[sim.None]{Colour: k.Style.Colour, Hidden: k.Style.Hidden, Internal: k.Internal})
}

// describeAgentUnits gives the attributes of agents the units with which they were recorded.
func describeAgentUnits(b *sim.Builder, kinds []kind) {
	described := map[string]bool{}
	for _, k := range kinds {
		if k.Agents == nil {
			continue
		}
		for _, name := range k.Agents.Attributes {
			key := strings.ToLower(name)
			if k.Units[key] != "" && !described[key] {
				described[key] = true
				b.DescribeAttribute(name, k.Units[key], "")
			}
		}
	}
}

// showAgents replaces the agents of a swarm with those of a snapshot.
func (f *File) showAgents(m tracks.Move) error {
	if f.agents[m.Kind] == nil {
		return errors.New("it has agents of a kind that holds none")
	}
	s, err := crowd.Decode(m.Public)
	if err != nil {
		return err
	}
	maps.DeleteFunc(f.shown, func(_ sim.EntityID, e *entity) bool { return e.Kind == m.Kind })
	first := f.agents.FirstKind(int(m.Kind))
	counts := f.counts[first:][:len(f.agents[m.Kind].Kinds)]
	clear(counts)
	copy(counts, s.Counts)
	for _, a := range s.Agents {
		e := &entity{Move: tracks.Move{Kind: m.Kind, Action: tracks.Publish, Time: m.Time, Motion: sim.At(a.At)}}
		e.Entity = sim.EntityID(f.agents.Address(int(m.Kind), a.ID))
		id := strconv.FormatUint(a.ID, 10)
		e.Label = s.Kinds[a.Kind] + " " + id
		e.fields = append(make([]sim.Field, 0, 2+len(a.Values)),
			sim.Field{Name: "id", Value: id, Number: new(float64(a.ID))},
			sim.Field{Name: "kind", Value: s.Kinds[a.Kind], Number: new(float64(a.Kind))})
		for i, v := range a.Values {
			e.fields = append(e.fields, sim.NumberField(s.Attributes[i].Name, float64(v), s.Attributes[i].Unit))
		}
		f.shown[e.Entity] = e
	}
	return nil
}
