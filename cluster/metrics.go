package cluster

import ()

// Metrics are numbers of this node.
type Metrics struct {
	// Term of the log; Elections that this node won.
	Term, Elections uint64
	// Last index of the log, index committed and applied; Commands applied.
	Last, Committed, Applied, Commands uint64
	Leads, Founded                     bool
	// Voters and Others in the configuration of the log.
	Voters, Others int
	// Alive and Dead nodes in gossip; Health of gossip, 0 is best.
	Alive, Dead, Health int
	// DiskFull says that the log has no room.
	DiskFull bool
}

// Metrics returns the numbers of now.
func (c *Cluster) Metrics() Metrics {
	var m Metrics
	_, m.Founded, m.Commands = c.machine.facts()
	m.Leads, m.DiskFull = c.leads() != 0, c.isFull()
	c.mu.RLock()
	m.Elections = c.elections
	c.mu.RUnlock()
	if rep := c.replica(); rep != nil {
		m.Term, m.Last, m.Committed, m.Applied = rep.CurrentTerm(), rep.LastIndex(), rep.CommitIndex(), rep.AppliedIndex()
		servers, _, _ := configuration(rep)
		for _, s := range servers {
			if s.voter {
				m.Voters++
			} else {
				m.Others++
			}
		}
	}
	for _, p := range c.gossip.all() {
		if p.alive {
			m.Alive++
		} else {
			m.Dead++
		}
	}
	m.Health = c.gossip.ml.GetHealthScore()
	return m
}
