package cluster

import (
	"slices"
	"time"
)

// Disposable configures a node whose cluster holds nothing that has to last. Such a cluster may be
// bootstrapped with fewer nodes than expected, so two of them can exist at once. Their owner must
// find that out by other means, and start the nodes of one afresh.
type Disposable struct {
	// Permit returns with which nodes a cluster may be bootstrapped now. It must not block.
	Permit func() Permit
	// Abandoned lists the formations whose invitations the node declines.
	Abandoned []uint64
}

// Permit says with which nodes a cluster may be bootstrapped.
type Permit int

const (
	// WithAll requires Config.Expected nodes.
	WithAll Permit = iota
	// WithAny accepts the nodes that are there, down to one.
	WithAny
	// WithNone forbids a bootstrap. The node can still be invited.
	WithNone
)

func (d *Disposable) permit() Permit {
	if d == nil {
		return WithAll
	}
	return d.Permit()
}

func (d *Disposable) declines(formation uint64) bool {
	return d != nil && slices.Contains(d.Abandoned, formation)
}

// Formation returns the random ID of this node's cluster, or 0 if the node has not joined one.
func (c *Cluster) Formation() uint64 { return c.currentFormation() }

// Seek makes the node try to join addr (host:port) as well as Config.Join, until the next call.
func (c *Cluster) Seek(addr string) { c.gossip.sought.Store(&addr) }

// staggerSettles staggers the bootstraps of nodes with the permit WithAny. Such a node waits
// staggerSettles times Timing.Settle for each node with a lower name, whose own permit may come
// much later.
const staggerSettles = 5

// mayBootstrap reports whether this node should bootstrap the cluster now.
func (t *reconciler) mayBootstrap(peers []*peer) bool {
	c := t.c
	permit := c.c.Disposable.permit()
	if permit != WithAny {
		t.permitted = time.Time{}
	} else if t.permitted.IsZero() {
		t.permitted = time.Now()
	}
	since, contacted := c.gossip.settled()
	switch {
	case permit == WithNone, c.isLeaving(), !mayVote(c.c.Role), time.Since(since) < c.c.Timing.Settle:
		return false
	case permit == WithAll:
		return contacted && shouldBootstrap(c.c.Name, c.c.Expected, peers)
	}
	// The node at the join address may be among those that did not come, so no contact is needed.
	lowerNames := slices.IndexFunc(founders(peers), func(p *peer) bool { return p.name == c.c.Name })
	return lowerNames >= 0 && !slices.ContainsFunc(peers, inCluster) &&
		time.Since(t.permitted) >= time.Duration(lowerNames)*staggerSettles*c.c.Timing.Settle
}

// founding returns the number of nodes of which more than half must vote before a new cluster
// accepts commands.
func (c *Cluster) founding(formation uint64) int {
	if c.c.Disposable.permit() != WithAny {
		return c.c.Expected
	}
	own := slices.DeleteFunc(founders(c.gossip.all()), func(p *peer) bool { return foreign(formation, p) })
	return min(len(own), c.c.Expected)
}

// outsider reports whether p must get no work from the cluster of the node that announces own. A
// disposable cluster must reckon with another one that competes for new nodes, so it waits until a
// node can no longer yield.
func (c *Cluster) outsider(own meta, p *peer) bool {
	return own.bootstrapped && (foreign(own.formation, p) || (c.c.Disposable != nil && !p.meta.bootstrapped))
}
