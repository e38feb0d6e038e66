package lockstep

import (
	"encoding/json"
	"slices"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// savedRun is an environment in a form from which any process can repeat it.
type savedRun struct {
	Seed, Sent, Digest uint64
	Now                sim.Time
	Inputs             []sim.Input
	// Names is nil unless an episode has begun.
	Names        []string
	Agents       []standing
	Observations node.Packed[float64]
	Steps        int
	Reported     bool
}

// save returns nil for a run that has not started.
func (m *memory) save() (_ *savedRun, err error) {
	if m.stepper == nil || m.failed != nil {
		return nil, m.failed
	}
	s := &savedRun{Seed: m.seed, Sent: m.sent, Inputs: m.prog.Journal.Sent()}
	s.Now, _ = m.status()
	if e := m.episode; e != nil {
		s.Observations = slices.Clone(e.observations)
		s.Steps = e.steps
		s.Reported = e.reported
		for _, a := range e.agents {
			s.Names = append(s.Names, a.name)
			s.Agents = append(s.Agents, a.standing)
		}
	}
	s.Digest, err = m.stepper.Digest()
	return s, err
}

// load repeats a saved run. It does nothing if s is nil.
func (m *memory) load(s *savedRun) error {
	if s == nil {
		return nil
	}
	p, err := m.source.Program(s.Seed, false)
	if err == nil {
		err = m.start(p)
	}
	if err != nil {
		return err
	}
	p.Journal.Extend(s.Inputs, 0)
	if err := m.runTo(s.Now); err != nil {
		return err
	}
	if digest, err := m.stepper.Digest(); err != nil || digest != s.Digest {
		return usage.Errorf("cannot replay the episode to copy it: " +
			"the scenario or the program has changed, or it was restored from a fork with a seed")
	}
	m.sent = s.Sent
	if s.Names == nil {
		return nil
	}
	e, err := newEpisode(p, s.Names)
	if err != nil {
		return err
	}
	for i := range min(len(e.agents), len(s.Agents)) {
		e.agents[i].standing = s.Agents[i]
	}
	copy(e.observations, s.Observations)
	m.episode = e
	e.steps = s.Steps
	e.reported = s.Reported
	return nil
}

// become makes m an exact copy of another run. A run that has ended has no snapshot, so m repeats
// it instead.
func (m *memory) become(other *memory) error {
	if other.stepper == nil {
		return nil
	}
	if _, over := other.status(); over {
		saved, err := other.save()
		if err != nil {
			return err
		}
		return m.load(saved)
	}
	from, err := other.snapshot()
	if err != nil {
		return err
	}
	return m.restore(from, nil)
}

func (s *server) copyRun(c *call) (run, error) {
	from, err := find[*memory](s, c.From)
	if err != nil {
		return nil, err
	}
	m := &memory{server: s, source: from.source, accept: from.accept}
	return m, m.become(from)
}

func (s *server) saveGroup(c *call, a *answer) error {
	g, err := find[*group](s, c.From)
	if err != nil {
		return err
	}
	saved := make([]*savedRun, len(g.runs))
	err = g.each(func(i int, m *memory) (err error) {
		saved[i], err = m.save()
		return err
	})
	if err != nil {
		return err
	}
	text, err := json.Marshal(saved)
	a.follow(text)
	return err
}

// continueFrom fills a new group with the environments in c.Saved or c.From, if either is set. With
// c.From, the group's first environment has been copied already.
func (g *group) continueFrom(c *call) error {
	if c.Saved != "" {
		var saved []*savedRun
		if err := json.Unmarshal([]byte(c.Saved), &saved); err != nil || len(saved) != len(g.runs) {
			return usage.Errorf("the saved environments are damaged")
		}
		return g.each(func(i int, m *memory) error { return m.load(saved[i]) })
	}
	if c.From == 0 {
		return nil
	}
	from, err := find[*group](g.runs[0].server, c.From)
	for i := 1; err == nil && i < min(len(g.runs), len(from.runs)); i++ {
		err = g.runs[i].become(from.runs[i])
	}
	return err
}
