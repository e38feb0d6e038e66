package timing

import (
	"cmp"
	"container/heap"
)

// Limits in bytes. A message counts with its Size and an overhead.
const (
	// MaxAhead bounds what a federate has sent for times at which it could still send.
	MaxAhead = 128 << 20
	// MaxBacklog bounds what waits for a federate. It exceeds MaxAhead, so that a federate which
	// floods the future is refused before its receivers overflow.
	MaxBacklog = 256 << 20

	overhead = 512
)

// Retraction identifies a message that was sent in time-stamp order. It counts from 1.
type Retraction uint64

// Message is an update, an interaction or a removal.
type Message struct {
	// Ordered asks for time-stamp order at Stamp. It has no effect unless the sender is regulating.
	Ordered bool
	Stamp   Time
	Size    int
	// Copies has an entry for each receiver, which the sender is not.
	Copies []Copy
	// Memo, unless nil, comes back once from a message in time-stamp order: in a Final notice, or
	// from Retract.
	Memo any
}

// Copy is what one federate gets of a message.
type Copy struct {
	To   *Federate
	Body any
}

// message is a Message that was sent in time-stamp order.
type message struct {
	place
	stamp  Time
	round  uint64
	sender *Federate
	serial Retraction
	size   int
	memo   any
	copies []letter
	// certain is set once a constrained federate has got it other than by a Flush.
	certain bool
}

// Before is the total order of messages. Within a round it does not depend on their arrival.
func (a *message) Before(b *message) bool {
	if a.stamp != b.stamp {
		return a.stamp < b.stamp
	}
	return cmp.Or(cmp.Compare(a.round, b.round), cmp.Compare(a.sender.Name, b.sender.Name), cmp.Compare(a.serial, b.serial)) < 0
}

// outbox holds a federate's messages for the times at which it could still send.
type outbox struct {
	open     queue[*message]
	bySerial map[Retraction]*message
	ahead    int
	// unread is the size of all its messages that wait for essential federates.
	unread int
}

func (m *Federate) checkSend(msg Message) error {
	switch scale, earliest := m.in.scale, m.earliestAt(m.asked()); {
	case !msg.Ordered || !m.regulating:
	case earliest > scale.Final():
		return refuse("InvalidLogicalTime", "the time stamp is %s, but the federate has asked for the end of time", scale.Format(msg.Stamp))
	case msg.Stamp < earliest:
		return refuse("InvalidLogicalTime", "the time stamp is %s, but the federate's time or request, %s, "+
			"and its lookahead allow no time stamp before %s",
			scale.Format(msg.Stamp), scale.Format(m.asked()), scale.Format(earliest))
	case m.ahead+msg.Size+overhead > MaxAhead:
		return refuse("RTIinternalError", "the federate has sent %d MiB ahead of its time, which is the limit: advance or retract first", MaxAhead>>20)
	default:
		for _, c := range msg.Copies {
			if c.To.Essential && (m.unread+msg.Size > MaxAhead || c.To.backlog+msg.Size > MaxBacklog) {
				return refuse("RTIinternalError", "%d MiB are queued for federate %q, which is at %s: "+
					"send later, or call enableTimeConstrained to stay in step with it",
					c.To.backlog>>20, c.To.Name, scale.Format(c.To.time))
			}
		}
	}
	return nil
}

// Send passes a message on. It returns 0 if that is sent in receive order.
func (m *Federate) Send(msg Message) (Retraction, error) {
	if err := m.checkSend(msg); err != nil {
		return 0, err
	}
	f, size := m.in, msg.Size+overhead
	if !msg.Ordered || !m.regulating {
		for _, c := range msg.Copies {
			c.To.take(held{c.Body, size, f.serial})
		}
		return 0, nil
	}
	f.serial++
	sent := &message{stamp: msg.Stamp, sender: m, serial: f.serial, size: size, memo: msg.Memo, copies: make([]letter, len(msg.Copies))}
	if at := f.instants[sent.stamp]; at != nil {
		sent.round = at.round
	}
	heap.Push(&m.open, sent)
	m.bySerial[sent.serial], m.ahead = sent, m.ahead+size
	for i, c := range msg.Copies {
		sent.copies[i] = letter{Copy: c, of: sent}
		if c.To.constrained {
			c.To.enqueue(&sent.copies[i])
		}
	}
	for i, c := range msg.Copies { // after all are queued, since a delivery can end their round
		if !c.To.constrained {
			c.To.deliver(&sent.copies[i])
		}
	}
	f.settle()
	return sent.serial, nil
}

// Retract takes a message out of the queues, and tells those that have it already. It returns the
// message's Memo.
func (m *Federate) Retract(r Retraction) (any, error) {
	if err := m.checkRegulating(); err != nil {
		return nil, err
	}
	sent, scale := m.bySerial[r], m.in.scale
	switch limit := max(m.promised, scale.add(m.asked(), m.lookahead)); {
	case sent == nil && !m.mayHaveSent(r):
		return nil, refuse("InvalidMessageRetractionHandle", "the federate has sent no message with the handle %d", r)
	case sent == nil:
		return nil, refuse("MessageCanNoLongerBeRetracted", "message %d has been retracted, or its time has passed", r)
	case sent.stamp <= limit || sent.certain:
		return nil, refuse("MessageCanNoLongerBeRetracted", "message %d is for %s, up to which the federate has let others advance", r, scale.Format(sent.stamp))
	}
	m.close(sent)
	for i := range sent.copies {
		if l := &sent.copies[i]; l.queued() {
			l.To.dequeue(l)
		} else if l.delivered && !l.To.resigned {
			l.To.notify(Notice{Kind: Retracted, Retraction: r})
		}
	}
	m.in.settle()
	return sent.memo, nil
}

// mayHaveSent errs towards true, since the senders of final messages are forgotten.
func (m *Federate) mayHaveSent(r Retraction) bool {
	for _, o := range m.in.federates {
		if o.bySerial[r] != nil {
			return o == m
		}
	}
	return r > 0 && r <= m.in.serial
}

// closeBefore makes the federate's messages before t final.
func (m *Federate) closeBefore(t Time) {
	for len(m.open) > 0 && m.open[0].stamp < t {
		sent := m.open[0]
		m.close(sent)
		if sent.memo != nil {
			m.notify(Notice{Kind: Final, Time: sent.stamp, Body: sent.memo, Retraction: sent.serial})
		}
	}
}

func (o *outbox) close(sent *message) {
	o.open.remove(sent)
	delete(o.bySerial, sent.serial)
	o.ahead -= sent.size
}
