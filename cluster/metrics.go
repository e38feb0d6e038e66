package cluster

// Metrics holds this node's gauges and counters.
type Metrics struct {
	// Term is the current Raft term. Elections is the number of elections that this node has won.
	Term, Elections uint64
	// Last, Committed and Applied are the indexes of the last stored, committed and applied log
	// entries. Commands is the number of commands applied.
	Last, Committed, Applied, Commands uint64
	Leads, Founded                     bool
	// Voters and Others are the numbers of voters and non-voters in the Raft configuration.
	Voters, Others int
	// Alive and Dead count the nodes in gossip. Health is memberlist's health score; 0 is best.
	Alive, Dead, Health int
	// DiskFull is set while the log's disk is full.
	DiskFull bool
}

// Metrics returns the current metrics.
func (c *Cluster) Metrics() Metrics {
	var m Metrics
	_, m.Founded, m.Commands = c.machine.facts()
	m.Leads, m.DiskFull = c.leads() != 0, c.isFull()
	c.mu.RLock()
	m.Elections = c.elections
	c.mu.RUnlock()
	if rep := c.replica(); rep != nil {
		m.Term = rep.CurrentTerm()
		m.Last = rep.LastIndex()
		m.Committed = rep.CommitIndex()
		m.Applied = rep.AppliedIndex()
		servers, _ := configuration(rep)
		m.Voters = len(voterNames(servers))
		m.Others = len(servers) - m.Voters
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
