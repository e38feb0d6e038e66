package control

import (
	"testing"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// idlePromiser asks for windows, but runs only on grants.
type idlePromiser struct {
	*toyExecutor
	width sim.Duration
	end   sim.Time
}

func (p *idlePromiser) WindowWidth() sim.Duration { return p.width }

func (p *idlePromiser) Open(end sim.Time, _ []lbts.Need) error {
	p.end = end
	return nil
}

func TestNoGrantsWithinAWindowUntilMembersAskForThem(t *testing.T) {
	m := &toyModel{seed: 5, entities: 4, ahead: 2, end: 100, cutEvery: sim.Forever, stopper: -1}
	for e := range m.entities {
		m.first = append(m.first, toyEvent{sim.Time(1 + 3*e), e, e, uint64(e), 12})
	}
	c := newToyCluster(m, []string{"a", "b"}, []Role{Both, Both}, patient())
	var promisers []*idlePromiser
	for _, n := range c.nodes {
		p := &idlePromiser{toyExecutor: n.exec, width: 40}
		n.agent, promisers = NewAgent(n.name, n.boot, c.cfg, p), append(promisers, p)
	}
	c.submit(Spec{Regions: 2, Nodes: 2}, nil)
	c.lead(0)
	s := &script{t: t, c: c}
	s.run(5000)

	// Each member gets one Grants at the start, which lets it run.
	if c.tally["Grants"] != len(c.nodes) || c.tally["Report"] == 0 {
		t.Errorf("%d Grants for %d reports, want only the first %d", c.tally["Grants"], c.tally["Report"], len(c.nodes))
	}
	for _, p := range promisers {
		if p.end < 40 {
			t.Errorf("a member has a window up to %d, want at least 40", p.end)
		}
		p.width, p.changes = 0, true
		p.input(Progress{p.epoch})
	}
	s.run(5000)
	if wrong := c.wrong + c.verdict(m); wrong != "" {
		t.Error(wrong)
	}
}
