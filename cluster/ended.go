package cluster

import "time"

// Gossip takes seconds to declare a node dead, because it must not mistake a busy node for a dead
// one. A process that has exited is detected immediately: its machine refuses connections to its
// port, which never happens for a slow or suspended process. A firewall may refuse connections too.
// In that case either traffic from the node arrives by another path and revives it, or the node
// really is cut off.

const (
	// stragglers is how long after a process has exited its messages may still be delivered.
	stragglers = 500 * time.Millisecond
	// doubtFor is how long Events.Members still lists a node as alive after gossip has declared it
	// dead, since it may only be slow. Together with gossip's own detection time, this amounts to
	// three seconds of silence.
	doubtFor = 1500 * time.Millisecond
)

// processEnded marks a node's process as exited because its machine refuses connections to it.
func (g *gossip) processEnded(name string) {
	if p := g.peer(name); p != nil && !p.ended {
		g.queued(gossiped{name: p.name, addr: p.addr, meta: p.meta, link: true})
	}
}

// late reports whether e is a link event about a process that is no longer the known one.
func (e *gossiped) late(known *peer) bool {
	return e.link && (known == nil || known.meta.boot != e.meta.boot)
}

// ends reports whether the process counts as exited after e. Gossip keeps spreading news of an
// exited process for a while, which must not revive it.
func (e *gossiped) ends(known *peer) bool {
	if e.link {
		return !e.alive
	}
	return known != nil && known.ended && known.meta.boot == e.meta.boot
}

// doubted returns how much longer a node that gossip has declared dead may turn out to be slow.
func (p *peer) doubted(now time.Time) time.Duration {
	if p.alive || p.ended {
		return 0
	}
	return max(doubtFor-now.Sub(p.since), 0)
}
