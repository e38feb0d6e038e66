package lockstep

import (
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// episode is what the client's agents in a run have seen. It is part of a snapshot.
type episode struct {
	agents []agent
	// byEntity gives the index in agents. It is never modified.
	byEntity map[sim.EntityID]int
	// observations holds the last ones of all agents, one after another.
	observations []float64
	// heard is set when an agent asks or ends.
	heard bool
	// reported is set once a step has told the client that no agent is left.
	reported bool
	// steps counts the steps since the last reset.
	steps int
}

// agent is an entity that the client steers.
type agent struct {
	name   string
	entity sim.EntityID
	info   *sim.AgentInfo
	action *sim.InputInfo
	// at is where its observations begin.
	at int
	standing
}

// standing is the part of an agent that changes during an episode.
type standing struct {
	// Reward is what the agent has earned since the client was last told.
	Reward                       float64
	Asked, Terminated, Truncated bool
}

func (a *agent) done() bool { return a.Terminated || a.Truncated }

func newEpisode(p *sim.Program, names []string) (*episode, error) {
	e := &episode{agents: make([]agent, 0, len(names)), byEntity: make(map[sim.EntityID]int, len(names))}
	for i, name := range names {
		e.byEntity[p.Names[name]] = i
		e.agents = append(e.agents, agent{name: name, entity: p.Names[name]})
	}
	for _, info := range p.Agents {
		for _, id := range info.Entities {
			if i, ok := e.byEntity[id]; ok {
				e.agents[i].info = info
			}
		}
	}
	for i := range e.agents {
		a := &e.agents[i]
		if a.info == nil {
			return nil, usage.Errorf("with seed %d, the scenario has no agent %.70q, or it is listed twice", p.Seed, a.name)
		}
		var err error
		if a.action, err = p.Input(a.info.Action); err != nil {
			return nil, err
		}
		a.at = len(e.observations)
		for _, f := range a.info.Observations {
			e.observations = append(e.observations, nearestToZero(&f))
		}
	}
	return e, nil
}

// nearestToZero returns the observation of an agent that has not asked yet.
func nearestToZero(f *sim.InputField) float64 {
	switch {
	case f.Min != nil && *f.Min > 0:
		return *f.Min
	case f.Max != nil && *f.Max < 0:
		return *f.Max
	}
	return 0
}

func (e *episode) clone() *episode {
	if e == nil {
		return nil
	}
	c := *e
	c.agents, c.observations = slices.Clone(e.agents), slices.Clone(e.observations)
	return &c
}

func (e *episode) done() bool {
	for i := range e.agents {
		if !e.agents[i].done() {
			return false
		}
	}
	return true
}

// observe takes the rows by which agents ask and end.
func (e *episode) observe(obs []sim.Observation) {
	for k := range obs {
		o := &obs[k]
		i := 0
		ok := true
		if o.Op != sim.OpRow {
			continue
		} else if len(e.agents) > 1 {
			i, ok = e.byEntity[o.Entity]
		}
		a := &e.agents[i]
		if !ok || a.entity != o.Entity || int(o.Series) != a.info.Series || a.done() {
			continue
		}
		n := len(a.info.Observations)
		for j := range n {
			e.observations[a.at+j] = floatAt(o.Row, j)
		}
		a.Reward += floatAt(o.Row, n)
		a.Terminated = o.Row[8*n+8] != 0
		a.Asked, e.heard = !a.Terminated, true
	}
}

// awaitAgents runs to one tick after the next instant at which an agent asks or ends, or until the
// run is over or has none left. last is set for the last step that the episode may take.
func (m *memory) awaitAgents(last bool) error {
	e := m.episode
	for i := range e.agents {
		e.agents[i].Asked = false
	}
	e.heard = false
	_, over := m.status()
	for first := 0; !e.heard && !over && first < len(e.agents); {
		if _, exists := m.stepper.KindOf(e.agents[first].entity); !exists || e.agents[first].done() {
			first++
		} else if err := m.runTo(m.stepper.Next().Add(1)); err != nil {
			return err
		}
		_, over = m.status()
	}
	stopped := over && m.stepper.End() < m.prog.End
	for i := range e.agents {
		a := &e.agents[i]
		if !a.done() {
			kind, exists := m.stepper.KindOf(a.entity)
			// An agent that asks in the last step has already given its final observations, as
			// under Gymnasium's TimeLimit.
			if exists && (over || (last && !a.Asked)) {
				if err := m.cutOff(a, kind); err != nil {
					return m.fail(fmt.Errorf("OnCutOff of agent %q: %w", a.name, err))
				}
			}
			if !exists {
				m.warnOfRemoval(a)
			}
			a.Terminated = !exists || stopped
			a.Truncated = over && !a.Terminated
		}
		a.Truncated = a.Truncated || last
		a.Asked = a.Asked && !a.done()
	}
	return nil
}

// warnOfRemoval names the first agent that has vanished without ending its episode.
func (m *memory) warnOfRemoval(a *agent) {
	if s := m.server; !s.warnedOfRemoval && s.Notify != nil {
		s.warnedOfRemoval = true
		s.Notify(diagnosis.WarningMark + fmt.Sprintf("the entity of agent %q was removed without Agent.End, so its "+
			"last step has no new observation or reward: call End before Remove", a.name))
	}
}

// cutOff takes the last observations and reward of an agent that has not ended its episode.
func (m *memory) cutOff(a *agent, kind uint16) error {
	handler := a.info.CutOff(kind)
	if handler == nil {
		return nil
	}
	return m.stepper.Visit(a.entity, func(c *sim.Context, state unsafe.Pointer) {
		row, n := handler(c, state, a.Asked), len(a.info.Observations)
		for j := range n {
			if x := floatAt(row, j); !math.IsNaN(x) {
				m.episode.observations[a.at+j] = x
			}
		}
		a.Reward += floatAt(row, n)
	})
}

// input turns an action, which has a number for each field, into an input that has been checked.
func (a *agent) input(numbers []byte, now sim.Time) (sim.Input, error) {
	in := sim.Input{Time: now, Entity: a.entity, Name: a.action.Name, Values: make([]sim.InputValue, len(a.action.Fields))}
	for i := range in.Values {
		var err error
		if in.Values[i], err = valueOf(&a.action.Fields[i], floatAt(numbers, i)); err != nil {
			return in, err
		}
	}
	return in, a.action.Check(in.Values)
}

// valueOf reads a duration as seconds and a text as its index among those allowed. A text without
// such a list has its default.
func valueOf(f *sim.InputField, x float64) (v sim.InputValue, err error) {
	switch whole := x == math.Trunc(x) && math.Abs(x) <= 1<<53; {
	case f.Type == sim.NumberInput:
		v.Number = x
	case f.Type == sim.DurationInput && math.Abs(x) < 9e9:
		v.Whole = int64(math.Round(x * 1e9))
	case f.Type == sim.TextInput && len(f.Enum) == 0 && f.Default != nil:
		v = *f.Default
	case f.Type == sim.TextInput && whole && x >= 0 && x < float64(len(f.Enum)):
		v.Text = f.Enum[int(x)]
	case f.Type == sim.TextInput:
		err = fmt.Errorf("%s: %g is not the index of one of its %d values", f.Name, x, len(f.Enum))
	case f.Type == sim.BoolInput && x != 0 && x != 1:
		err = fmt.Errorf("%s: expected 0 or 1, not %g", f.Name, x)
	case whole && f.Type != sim.DurationInput:
		v.Whole = int64(x)
	default:
		err = fmt.Errorf("%s: wrong type or too large: expected %s, not %g", f.Name, f.Type, x)
	}
	return v, err
}
