package cluster

import "time"

// Gossip takes seconds to declare a node dead, because it must not mistake a busy node for a dead
// one. A process that has exited is detected immediately: its machine refuses connections to its
// port, which never happens for a slow or suspended process. A firewall may refuse connections too.
// In that case either traffic from the node arrives by another path and revives it, or the node
// really is cut off.

const (
	// stragglerWindow is how long after a process has exited its messages may still be delivered.
	stragglerWindow = 500 * time.Millisecond
	// deathGrace is how long Events.Members still lists a node as alive after gossip has declared
	// it dead, since it may only be slow. Together with gossip's own detection time, this amounts
	// to three seconds of silence.
	deathGrace = 1500 * time.Millisecond
)

// processExited marks a node's process as exited because its machine refuses connections to it.
func (g *gossip) processExited(name string) {
	if p := g.peer(name); p != nil && !p.exited {
		g.enqueue(peerEvent{name: p.name, addr: p.addr, meta: p.meta, link: true})
	}
}

// stale reports whether e is a link event about a process that is no longer the known one.
func (e *peerEvent) stale(known *peer) bool {
	return e.link && (known == nil || known.meta.boot != e.meta.boot)
}

// hasExited reports whether the process counts as exited after e. Gossip keeps spreading news of an
// exited process for a while, which must not revive it.
func (e *peerEvent) hasExited(known *peer) bool {
	if e.link {
		return !e.alive
	}
	return known != nil && known.exited && known.meta.boot == e.meta.boot
}

// graceLeft returns how much longer a node that gossip has declared dead may turn out to be slow.
func (p *peer) graceLeft(now time.Time) time.Duration {
	if p.alive || p.exited {
		return 0
	}
	return max(deathGrace-now.Sub(p.since), 0)
}
