package cluster

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/cluster/transport"
)

// received is given messages of other nodes.
func (c *Cluster) received(from, boot string, message []byte) {
	if g := c.gossiping(); g != nil {
		g.hear(from)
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

// Send puts a message on the link to a node, or to this one. It does not wait; it returns an error, and the
// message is not sent, if the node is not known or too much waits for it. The message must not be changed
// afterwards.
func (c *Cluster) Send(to string, payload []byte) error {
	if to == c.c.Name {
		return c.sendSelf(payload)
	}
	if _, ok := c.resolve(to); !ok {
		return unknown(to)
	}
	return c.net.Send(to, payload)
}

// SendWait does as Send but waits, until ctx is done, while too much waits for the node.
func (c *Cluster) SendWait(ctx context.Context, to string, payload []byte) error {
	if to == c.c.Name {
		return c.sendSelf(payload)
	}
	if _, ok := c.resolve(to); !ok {
		return unknown(to)
	}
	return c.net.SendWait(ctx, to, payload)
}

// unknown is the error for a node that nobody has heard of.
func unknown(name string) error { return fmt.Errorf("node %q is not known", name) }

func (c *Cluster) sendSelf(payload []byte) error {
	c.loop.push(func() { c.received(c.c.Name, c.c.Boot, payload) })
	return nil
}

// Backlog returns how many bytes wait on the link to a node.
func (c *Cluster) Backlog(to string) int { return c.net.Backlog(to) }

// Boot returns the boot id of the process that the link to a node leads to, "" while none is known.
func (c *Cluster) Boot(of string) string {
	if _, ok := c.resolve(of); !ok {
		return ""
	}
	return c.net.Boot(of)
}

// Drain waits until all nodes have acknowledged what was sent to them.
func (c *Cluster) Drain(ctx context.Context) error { return c.net.Drain(ctx) }

// LinkStats returns counts of the links with other nodes.
func (c *Cluster) LinkStats() []transport.PeerStats {
	if w, ok := c.net.(*wire); ok {
		return w.mesh.Stats()
	}
	return nil
}

// PortCounts returns counts of connections to the node's port.
func (c *Cluster) PortCounts() transport.Counts {
	if w, ok := c.net.(*wire); ok {
		return w.Counts()
	}
	return transport.Counts{}
}
