package chaos

import (
	"errors"
	"time"

	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// clusterName is the cluster name of every node.
const clusterName = "chaos"

// peer is a process's end of the link to another node. This file stands in for package transport.
type peer struct {
	session *link.Session
	// dirty is set when the session may have frames to transmit.
	dirty bool
	// armed is the time at which the link's timer fires, or 0 if it is not set.
	armed time.Duration
	// seen maps a frame's checksum to its messages, for the mutant that delivers duplicates.
	seen map[uint32][][]byte // looked up, never iterated
}

// use returns the session and marks it dirty, so that process.transmit sends any frames that the
// caller's use of it produces.
func (l *peer) use() *link.Session {
	l.dirty = true
	return l.session
}

func (p *process) openLinks() {
	self := link.Identity{Cluster: clusterName, Name: p.name, Boot: p.boot, Session: 1, Version: 1}
	cfg := p.w.settings.link
	cfg.Memory = &p.frames
	p.peers = make([]*peer, len(p.w.hosts))
	for j, other := range p.w.hosts {
		if j == p.i {
			continue
		}
		s, err := link.New(self, other.name, cfg)
		if err != nil {
			p.w.fail("link of %s to %s: %v", p.name, other.name, err)
		}
		p.peers[j] = &peer{session: s, dirty: true}
	}
}

// Send implements nodeloop.Host.
func (p *process) Send(to string, payload []byte) error {
	return p.peers[p.w.byName(to)].use().Send(payload)
}

// Boot implements nodeloop.Host.
func (p *process) Boot(of string) string { return p.peers[p.w.byName(of)].session.Peer() }

// SendFailed implements nodeloop.Host.
func (p *process) SendFailed(to string, err error) {
	p.w.fail("%s cannot send to %s: %v", p.boot, to, err)
}

// arrive accepts a frame from the network. A stopped process receives it when it continues.
func (h *host) arrive(from int, frame []byte, damaged bool) {
	if p := h.p; p != nil {
		p.nextIteration(func() { p.receive(from, frame, damaged) })
	}
}

func (h *host) reconnected(from int) {
	if p := h.p; p != nil {
		p.nextIteration(func() { p.peers[from].use().Reconnected(p.steady()) })
	}
}

// receive passes a frame to its link, and checks that the link rejects a damaged frame.
func (p *process) receive(from int, frame []byte, damaged bool) {
	l, name := p.peers[from], p.w.hosts[from].name
	arrival, err := l.use().Receive(p.steady(), frame)
	switch {
	case damaged && err == nil:
		p.w.fail("%s took a damaged frame of %s", p.boot, name)
	case err != nil && !damaged && !errors.Is(err, link.ErrStale):
		p.w.fail("%s refused a frame of %s: %v", p.boot, name, err)
	}
	if err != nil {
		return
	}
	boot := l.session.Peer()
	if arrival.Replaced {
		p.w.note("%s learns of %s", p.boot, boot)
	}
	for _, data := range p.w.mutant.received(l, frame, arrival.Messages) {
		switch payload, err := nodeloop.Decode(name, boot, data); {
		case err != nil:
			p.w.fail("%s got a message of %s that cannot be read: %v", p.boot, name, err)
		case payload.Kind == nodeloop.KindControl:
			p.w.inspectEnvelope(payload.Input)
			p.inbox.Add(payload.Input)
		default:
			p.receiveCopy(from, boot, payload.Data)
		}
	}
}

// transmit passes the links' outgoing frames to the network.
func (p *process) transmit() {
	for j, l := range p.peers {
		if l == nil || !l.dirty {
			continue
		}
		l.dirty = false
		for {
			f, ok := l.session.Next(p.steady())
			if !ok {
				break
			}
			p.w.net.transmit(p.i, j, f.AppendTo(make([]byte, 0, f.Len())))
		}
		p.arm(l)
	}
}

// arm schedules a Tick for the link's next deadline, unless a timer already fires by then.
func (p *process) arm(l *peer) {
	due, ok := l.session.Deadline()
	if !ok {
		return
	}
	at := p.w.now + max(time.Duration(float64(due-p.steady())/p.rate), 0) + time.Microsecond
	if l.armed > p.w.now && l.armed <= at {
		return
	}
	l.armed = at
	p.later(at-p.w.now, func() {
		if l.armed == at {
			l.armed = 0
			p.nextIteration(func() { l.use().Tick(p.steady()) })
		}
	})
}
