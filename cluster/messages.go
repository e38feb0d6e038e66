package cluster

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/cluster/transport"
)

// received handles a message from a link or from this node itself.
func (c *Cluster) received(from, boot string, message []byte) {
	if g := c.currentGossip(); g != nil {
		g.markHeard(from)
	}
	if c.c.Events.Received != nil {
		c.c.Events.Received(from, boot, message)
	}
}

func (c *Cluster) replaced(peer, boot string) {
	if c.c.Events.Replaced != nil {
		c.c.Events.Replaced(peer, boot)
	}
}

// Send queues a message for a node, which may be this one. It does not block. If the node is
// unknown or the link's backlog is full, it returns an error and does not send the message. The
// caller must not modify payload afterwards.
func (c *Cluster) Send(to string, payload []byte) error {
	if to == c.c.Name {
		return c.sendSelf(payload)
	}
	if _, ok := c.resolve(to); !ok {
		return unknown(to)
	}
	return c.net.Send(to, payload)
}

// SendWait is like Send, but blocks while the link's backlog is full, until ctx is done.
func (c *Cluster) SendWait(ctx context.Context, to string, payload []byte) error {
	if to == c.c.Name {
		return c.sendSelf(payload)
	}
	if _, ok := c.resolve(to); !ok {
		return unknown(to)
	}
	return c.net.SendWait(ctx, to, payload)
}

// unknown returns the error for a node that gossip does not know.
func unknown(name string) error { return fmt.Errorf("unknown node %q", name) }

func (c *Cluster) sendSelf(payload []byte) error {
	c.loop.push(func() { c.received(c.c.Name, c.c.Boot, payload) })
	return nil
}

// Backlog returns the number of unacknowledged bytes on the link to a node.
func (c *Cluster) Backlog(to string) int { return c.net.Backlog(to) }

// Boot returns the boot ID of the process at the other end of the link to a node, or "" if it is
// not known.
func (c *Cluster) Boot(of string) string {
	if _, ok := c.resolve(of); !ok {
		return ""
	}
	return c.net.Boot(of)
}

// Drain waits until all nodes have acknowledged the messages sent to them.
func (c *Cluster) Drain(ctx context.Context) error { return c.net.Drain(ctx) }

// LinkStats returns the counters of the links to other nodes.
func (c *Cluster) LinkStats() []transport.PeerStats {
	if w, ok := c.net.(*realNetwork); ok {
		return w.mesh.Stats()
	}
	return nil
}

// PortCounts returns the counters of connections to the node's port.
func (c *Cluster) PortCounts() transport.Counts {
	if w, ok := c.net.(*realNetwork); ok {
		return w.Counts()
	}
	return transport.Counts{}
}
