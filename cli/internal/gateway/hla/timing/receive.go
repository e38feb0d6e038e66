package timing

import (
	"cmp"
	"container/heap"
	"slices"
)

// inbox holds what waits for a constrained federate.
type inbox struct {
	letters queue[*letter]
	// held is in receive order, and waits for the next advance.
	held       []held
	backlog    int
	overflowed bool
}

// letter is a copy of a message that was sent in time-stamp order.
type letter struct {
	place
	Copy
	of        *message
	delivered bool
}

func (a *letter) Before(b *letter) bool { return a.of.Before(b.of) }

// held is a copy of a message that was sent in receive order.
type held struct {
	body any
	size int
	// after is the last message in time-stamp order that was sent before it.
	after Retraction
}

// instant is a time stamp that queued letters have. Once somebody has received a message with it,
// new ones belong to a later round. So all receivers see one order, and answers follow questions.
type instant struct {
	letters int
	round   uint64
}

// Drop discards the waiting messages whose bodies match, such as those that the federate no longer
// subscribes to.
func (m *Federate) Drop(match func(body any) bool) {
	m.held = slices.DeleteFunc(m.held, func(h held) bool {
		drop := match(h.body)
		if drop {
			m.backlog -= h.size
		}
		return drop
	})
	for _, l := range slices.Clone(m.letters) {
		if match(l.Body) {
			m.dequeue(l)
		}
	}
	m.in.settle()
}

func (b *inbox) firstStamp() Time {
	if len(b.letters) == 0 {
		return never
	}
	return b.letters[0].of.stamp
}

func (m *Federate) take(h held) {
	if !m.constrained || m.asynchronous || m.request != 0 {
		m.notify(Notice{Body: h.body})
		return
	}
	m.held = append(m.held, h)
	m.charge(h.size)
}

func (m *Federate) charge(size int) {
	if m.backlog += size; m.backlog > MaxBacklog && !m.overflowed && !m.Essential {
		m.overflowed = true
		m.notify(Notice{Kind: Overflowed})
	}
}

func (m *Federate) enqueue(l *letter) {
	at := m.in.instants[l.of.stamp]
	if at == nil {
		at = new(instant)
		m.in.instants[l.of.stamp] = at
	}
	at.letters++
	heap.Push(&m.letters, l)
	m.charge(l.of.size)
	if m.Essential {
		l.of.sender.unread += l.of.size
	}
}

func (m *Federate) dequeue(l *letter) {
	at := m.in.instants[l.of.stamp]
	if at.letters--; at.letters == 0 {
		delete(m.in.instants, l.of.stamp)
	}
	m.letters.remove(l)
	m.backlog -= l.of.size
	if m.Essential {
		l.of.sender.unread -= l.of.size
	}
}

func (m *Federate) deliver(l *letter) {
	if l.queued() {
		m.dequeue(l)
	}
	// A federate outside time management can neither see the order nor answer in it.
	if at := m.in.instants[l.of.stamp]; at != nil && (m.constrained || m.regulating) {
		at.round = max(at.round, l.of.round+1)
	}
	m.notify(Notice{Time: l.of.stamp, Body: l.Body, Retraction: l.of.serial, Ordered: m.constrained})
	l.delivered, l.Body = true, nil
}

// deliverBefore delivers the letters before t for good.
func (m *Federate) deliverBefore(t Time) {
	for m.firstStamp() < t {
		l := m.letters[0]
		l.of.certain, m.passed = true, max(m.passed, l.of.stamp)
		m.deliver(l)
	}
}

func (m *Federate) flush() {
	for len(m.letters) > 0 {
		m.deliver(m.letters[0])
	}
}

func (m *Federate) deliverHeld() { m.deliverHeldBefore(m.in.serial + 1) }

// deliverHeldBefore delivers the held messages that were sent before one in time-stamp order.
func (m *Federate) deliverHeldBefore(r Retraction) {
	for ; len(m.held) > 0 && m.held[0].after < r; m.held = m.held[1:] {
		m.notify(Notice{Body: m.held[0].body})
		m.backlog, m.held[0] = m.backlog-m.held[0].size, held{}
	}
}

// deliverAsSent delivers all that waits in the order of its sending, which keeps causality.
func (m *Federate) deliverAsSent() {
	for _, l := range slices.SortedFunc(slices.Values(m.letters), func(a, b *letter) int { return cmp.Compare(a.of.serial, b.of.serial) }) {
		m.deliverHeldBefore(l.of.serial)
		m.deliver(l)
	}
	m.deliverHeld()
}
