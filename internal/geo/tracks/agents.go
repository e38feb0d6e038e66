package tracks

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/sim"
)

// This file makes the tracks of agents from the snapshots of their swarm.

// AppendAgents appends the row of a move with the action Agents.
func AppendAgents(b, data []byte) []byte { return append(append(b, byte(Agents)), data...) }

// AgentsOf returns the data of a move with the action Agents, or false for another move.
func AgentsOf(o *sim.Observation) (data []byte, ok bool) {
	if len(o.Row) == 0 || Action(o.Row[0]) != Agents {
		return nil, false
	}
	return o.Row[1:], true
}

// Coverage finds what the snapshots of a run leave out.
type Coverage struct {
	declared declared.Program
	// swarms is by kind of entities.
	swarms []covered
}

type covered struct {
	// sample is what all snapshots hold, so a track in it ends only when its agent does.
	sample agents.Sample
	// peak is the most agents of the tracked kinds at once.
	peak int
	// since is the time of the first snapshot, or Never.
	since sim.Time
	// hasBlocks is set if a release that tracked the blocks has started the run.
	hasBlocks bool
}

func newCoverage(p *sim.Program) *Coverage {
	return &Coverage{p.Declared(), slices.Repeat([]covered{{since: sim.Never}}, len(p.Kinds))}
}

func (c *Coverage) isSwarm(kind uint16) bool {
	return int(kind) < len(c.swarms) && c.declared.Agents[kind] != nil
}

// HasSwarms reports whether the program has any.
func (c *Coverage) HasSwarms() bool { return c.declared.Agents.Any() }

// Add takes an observation with sim.OpMove.
func (c *Coverage) Add(o *sim.Observation) error {
	if !c.isSwarm(o.Kind) {
		return nil
	}
	s := &c.swarms[o.Kind]
	data, ok := AgentsOf(o)
	if !ok {
		s.hasBlocks = true
		return nil
	}
	head, err := crowd.DecodeHead(data)
	if err != nil {
		return err
	}
	s.sample = crowd.Smaller(s.sample, head.Sample)
	if chosen := c.declared.Tracked.Kinds[o.Kind]; chosen != 0 {
		for kind := range head.Counts {
			head.Counts[kind] *= int(chosen >> kind & 1)
		}
	}
	s.peak = max(s.peak, head.Total())
	s.since = min(s.since, o.Time)
	return nil
}

// Warnings says which agents have no tracks.
func (c *Coverage) Warnings(t *sim.Tracks) (list []string) {
	whole := func(x float64) string { return numeral.Group(strconv.FormatFloat(x, 'f', 0, 64)) }
	for kind, s := range c.swarms {
		if !c.isSwarm(uint16(kind)) || !t.Kinds[kind] {
			continue
		}
		name := c.declared.Agents[kind].Name
		if s.peak == 0 {
			list = append(list, fmt.Sprintf("record.tracks: there are no tracks of swarm %s, "+
				"because it had no agents of the tracked kinds", name))
		} else if s.hasBlocks {
			list = append(list, fmt.Sprintf("record.tracks: the tracks of swarm %s begin at %v, because "+
				"the release that started the run recorded no agents: for whole tracks, start a new run",
				name, s.since))
		}
		if s.sample == 0 {
			continue
		}
		advice := "raise record.track_agents"
		if len(c.declared.Agents[kind].Kinds) > 1 {
			advice += ", or list some kinds of agents in record.track_kinds"
		}
		list = append(list, fmt.Sprintf("record.tracks: swarm %s had up to %s agents at once, and only a "+
			"stable sample of %.2g%% has tracks: %s", name, whole(float64(s.peak)),
			min(99, 100*float64(s.sample)/(1<<64)), advice))
	}
	return list
}

// addAgents adds the moves by which a snapshot differs from the last one of its swarm.
func (s *Set) addAgents(o *sim.Observation, data []byte) error {
	now, err := crowd.Decode(data)
	if err != nil {
		return err
	}
	sample := s.Coverage.swarms[o.Kind].sample
	now.Agents = slices.DeleteFunc(now.Agents, func(a crowd.Agent) bool { return !sample.Has(a.ID) })
	before := s.snapshots[o.Kind]
	s.snapshots[o.Kind] = *now
	var row, public []byte
	add := func(id uint64, m Move) {
		m.Time, m.Seq = o.Time, uint64(o.Time)
		row = m.AppendRow(row[:0])
		if err == nil {
			err = s.add(&sim.Observation{Kind: o.Kind, Entity: sim.EntityID(id), Time: o.Time, Row: row})
		}
	}
	rest := before.Agents
	for _, a := range now.Agents {
		for ; len(rest) > 0 && rest[0].ID < a.ID; rest = rest[1:] {
			add(rest[0].ID, Move{Action: Remove})
		}
		kind, isSame := now.Kinds[a.Kind], false
		if len(rest) > 0 && rest[0].ID == a.ID {
			isSame = rest[0].At == a.At && before.Kinds[rest[0].Kind] == kind
			rest = rest[1:]
		}
		if !isSame {
			public = append(append(public[:0], a.Kind), kind...)
			add(a.ID, Move{Action: Publish, Motion: sim.At(a.At), Public: public})
		}
	}
	for _, a := range rest {
		add(a.ID, Move{Action: Remove})
	}
	return err
}

// kindOfAgent returns the number and name of the kind in a move that addAgents has made.
func kindOfAgent(m *Move) sim.Category {
	if len(m.Public) == 0 {
		return sim.Category{}
	}
	return sim.Category{Value: float64(m.Public[0]), Name: string(m.Public[1:])}
}
