package view

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file serves the agents that entities hold, such as those of a swarm. In all calls, an agent
// has its agents.Set.Address in place of an entity's ID, and the kind of the entity that holds it.

// aboutAgents is the answer to "about", with the kinds of agents and the units of answers.
type aboutAgents struct {
	About
	Kinds  []holderKind     `json:"kinds"`
	Series []answeredSeries `json:"series"`
}

type holderKind struct {
	Kind
	// AgentKinds names the kinds of the agents that its entities hold, if they hold any. Attributes
	// and Units are then those of the agents.
	AgentKinds []string `json:"agent_kinds,omitempty"`
}

// withAgents returns the answer to "about".
func (d *description) withAgents(about About) any {
	answer := aboutAgents{About: about, Kinds: []holderKind{}, Series: list(d.series)}
	for i, k := range about.Kinds {
		answer.Kinds = append(answer.Kinds, holderKind{Kind: k})
		if d.agents.Any() && d.agents[i] != nil {
			answer.Kinds[i].AgentKinds = d.agents[i].Kinds
		}
	}
	return answer
}

// agentsHeader is the header of a frame.
type agentsHeader struct {
	FrameHeader
	// Agents holds, by the number of a kind that holds agents, their counts by their own kinds.
	Agents map[int][]int `json:"agents,omitempty"`
}

// countAgents moves the counts of agents out of the header's Kinds, where the engine has put them.
func (d *description) countAgents(h FrameHeader) agentsHeader {
	counts := map[int][]int{}
	for kind, t := range d.agents {
		if t != nil {
			counts[kind] = h.Kinds[d.agents.FirstKind(kind):][:len(t.Kinds)]
		}
	}
	h.Kinds = h.Kinds[:min(len(h.Kinds), len(d.agents))]
	return agentsHeader{h, counts}
}

// hasAttribute reports whether a kind, or else the agents that it holds, can be drawn by a name.
func (d *description) hasAttribute(kind int, name string) bool {
	if d.agents[kind] == nil {
		return node.NewGauge(d.prog, uint16(kind), name) != nil
	}
	read, _ := (&node.Condition{Attribute: name}).Gauge(d.prog, uint16(kind))
	return read != nil
}

// ofAgentKind narrows a condition such as "kind = wolf" to the swarm that has this kind of agents,
// and sets its number. It returns false for any other condition.
func (d *description) ofAgentKind(c *condition, value string) bool {
	for kind, t := range d.agents {
		if t == nil || c.attribute[kind] == nil {
			continue
		}
		name := strings.TrimPrefix(strings.ToLower(c.Attribute), strings.ToLower(t.Name)+".")
		number, err := find("kind", value, t.Kinds)
		if name == "kind" && err == nil {
			c.Attribute, c.Number = t.Name+".kind", float64(number)
			read := c.attribute[kind]
			clear(c.attribute)
			c.attribute[kind] = read
			return true
		}
	}
	return false
}

func (d *description) isAgent(id sim.EntityID) bool {
	_, _, ok := d.agents.Split(uint64(id))
	return ok
}

// agentName names the agent with an address, as in "agent 17 of birds".
func (d *description) agentName(address sim.EntityID) string {
	kind, id, _ := d.agents.Split(uint64(address))
	return "agent " + strconv.FormatUint(id, 10) + " of " + d.agents[kind].Name
}

// distinctLabel names the swarm in a label such as "fish 17" if another swarm has that kind too.
func (d *description) distinctLabel(kind int, label string) string {
	end := strings.LastIndex(label, " ")
	for other, t := range d.agents {
		if other != kind && t != nil && end > 0 && slices.Contains(t.Kinds, label[:end]) {
			return d.agents[kind].Name + label[end:]
		}
	}
	return label
}

// entityOrAgentOf is entityOf, but also accepts the address of an agent.
func (d *description) entityOrAgentOf(text string) (sim.EntityID, error) {
	id, err := strconv.ParseUint(strings.TrimSpace(text), 10, 64)
	if err == nil && d.isAgent(sim.EntityID(id)) {
		return sim.EntityID(id), nil
	}
	return d.entityOf(text)
}

// lookFor asks for an entity or an agent. While the run goes on, it asks again for a missing agent,
// which one block may have given up before another has taken it.
func (v *Viewer) lookFor(ctx context.Context, d *description, id sim.EntityID) (*node.Answer, error) {
	const attempts = 3
	for attempt := 1; ; attempt++ {
		a, err := v.settledLook(ctx, node.Question{Entity: id})
		if err != nil || a.Entity != nil || !d.isAgent(id) || attempt == attempts {
			return a, err
		}
		if s, err := v.State(ctx); err != nil || s.Phase != Running {
			return a, err
		}
	}
}

// numbered returns what a number may stand for: an entity, an address, and an agent of each swarm.
func (d *description) numbered(text string) (ids []sim.EntityID) {
	if id, err := d.entityOrAgentOf(text); err == nil {
		ids = append(ids, id)
	}
	number, err := strconv.ParseUint(strings.TrimSpace(text), 10, 64)
	for kind, t := range d.agents {
		if address := sim.EntityID(d.agents.Address(kind, number)); t != nil && err == nil && d.isAgent(address) {
			ids = append(ids, address)
		}
	}
	return ids
}

// meant returns what a user means by a number: the entity, unless that holds agents or does not
// exist, and otherwise the agent with this ID.
func (v *Viewer) meant(ctx context.Context, d *description, text string) (sim.EntityID, error) {
	ids := d.numbered(text)
	if !slices.ContainsFunc(ids, d.isAgent) {
		return d.entityOf(text)
	}
	a, err := v.settledLook(ctx, node.Question{Name: ids})
	if err != nil {
		return 0, err
	}
	found := slices.DeleteFunc(a.Briefs, func(b node.Brief) bool { return d.agents[b.Kind] != nil && !d.isAgent(b.ID) })
	slices.SortFunc(found, func(x, y node.Brief) int { return cmp.Compare(x.ID, y.ID) })
	switch {
	case len(found) == 0:
		return ids[len(ids)-1], nil
	case len(found) > 1 && d.isAgent(found[0].ID):
		return 0, errorf(Invalid, "several swarms have an agent %[1]s: name one, as in \"%[2]s %[1]s\"",
			strings.TrimSpace(text), d.agents[found[0].Kind].Name)
	}
	return found[0].ID, nil
}
