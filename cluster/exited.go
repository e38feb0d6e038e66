package cluster

import "time"

// Gossip takes seconds to declare a node dead, because it must not mistake a busy node for a dead
// one. A process that has exited is detected immediately: its machine refuses connections to its
// port, which never happens for a slow or suspended process. A firewall may refuse connections too.
// A node behind such a firewall counts as alive again if its traffic arrives by another path;
// otherwise it really is cut off.

const (
	// stragglerWindow is how long after a node is marked as exited its messages are taken for late
	// ones, and so do not mark it as alive again.
	stragglerWindow = 500 * time.Millisecond
	// deathGrace is how long Events.Members still lists a node as alive after gossip has declared
	// it dead, since it may only be slow. Together with gossip's own detection time, this amounts
	// to three seconds of silence.
	deathGrace = 1500 * time.Millisecond
)

// processExited queues an event that marks a node's process as exited. It is called when the node's
// machine refuses connections to it.
func (g *gossip) processExited(name string) {
	if p := g.peer(name); p != nil && !p.exited {
		g.enqueue(peerEvent{name: p.name, addr: p.addr, meta: p.meta, link: true})
	}
}

// stale reports whether e comes from a link and is about a process other than known, the node's
// entry in the gossip table (nil if it has none).
func (e *peerEvent) stale(known *peer) bool {
	return e.link && (known == nil || known.meta.boot != e.meta.boot)
}

// hasExited reports whether a node's process counts as exited once e is applied to known, its entry
// in the gossip table. Gossip keeps spreading news of an exited process for a while, which must not
// revive it.
func (e *peerEvent) hasExited(known *peer) bool {
	if e.link {
		return !e.alive
	}
	return known != nil && known.exited && known.meta.boot == e.meta.boot
}

// graceLeft returns how much longer a node that gossip has declared dead is still listed as alive,
// in case it is only slow. It returns 0 for a node that is alive or has exited.
func (p *peer) graceLeft(now time.Time) time.Duration {
	if p.alive || p.exited {
		return 0
	}
	return max(deathGrace-now.Sub(p.since), 0)
}
