package timing

// Request is a way to advance.
type Request uint8

// The requests. After one that is "available" or a Flush, more messages may come for the time that
// is granted.
const (
	Advance Request = iota + 1
	AdvanceAvailable
	Next
	NextAvailable
	Flush
)

// String returns the standard's name of the service.
func (r Request) String() string {
	return [...]string{"", "timeAdvanceRequest", "timeAdvanceRequestAvailable", "nextMessageRequest",
		"nextMessageRequestAvailable", "flushQueueRequest"}[r]
}

// passes returns the earliest time stamp that may follow a grant at t.
func (r Request) passes(t Time) Time {
	if r == Advance || r == Next {
		return t + 1
	}
	return t
}

// Request asks for an advance to t.
func (m *Federate) Request(r Request, t Time) error {
	if err := m.checkIdle(); err != nil {
		return err
	}
	scale := m.in.scale
	if t < m.time {
		return refuse("LogicalTimeAlreadyPassed", "%v(%s), but the federate is at %s", r, scale.Format(t), scale.Format(m.time))
	}
	m.request, m.target = r, t
	if !m.stopsAtMessage() {
		m.promise(t)
	}
	m.deliverHeld()
	m.in.settle()
	return nil
}

// stopsAtMessage reports whether a message can end the federate's advance before its target.
func (m *Federate) stopsAtMessage() bool { return m.constrained && m.request >= Next }

// goal returns the time that the federate will be at if no more messages come.
func (m *Federate) goal() Time {
	if m.stopsAtMessage() {
		return min(m.target, m.firstStamp())
	}
	return m.asked()
}

// asked returns the target of the federate's advance, or else its time.
func (m *Federate) asked() Time {
	if m.request != 0 {
		return m.target
	}
	return m.time
}

// earliestAt returns the earliest time stamp that the federate may send once it has come to t.
func (m *Federate) earliestAt(t Time) Time {
	return max(m.earliest, m.in.scale.add(t, m.lookahead), m.request.passes(t))
}

// promise notes that the federate is certain to come to t.
func (m *Federate) promise(t Time) {
	if m.regulating {
		m.promised = max(m.promised, m.in.scale.add(t, m.lookahead))
		m.earliest = m.earliestAt(t)
		m.closeBefore(m.earliest)
	}
}

// solve computes every bound and GALT. A federate that stops at a message can be woken by another,
// and then wake a third. But anybody can send to anybody, and no answer precedes its cause, so the
// earliest waking is that by the least bound of all. One round therefore reaches the fixed point,
// and federates that wait for each other jump to the next message instead of creeping there.
func (f *Federation) solve() {
	least, second := never, never
	var holder *Federate
	for _, m := range f.federates {
		m.bound = never
		if m.regulating {
			m.bound = m.earliestAt(m.goal())
		}
		if m.bound < least {
			least, holder = m.bound, m
		}
	}
	for _, m := range f.federates {
		if m == holder {
			continue
		}
		if m.regulating && m.stopsAtMessage() {
			m.bound = m.earliestAt(min(m.goal(), least))
		}
		m.galt, second = least, min(second, m.bound)
	}
	if holder != nil {
		holder.galt = second
	}
}

// settle delivers and grants all that is due. A grant leaves the federate's bound as it is, so it
// makes nothing else due.
func (f *Federation) settle() {
	f.solve()
	for _, m := range f.federates {
		switch goal := m.goal(); {
		case m.constraining && m.galt >= m.time:
			m.constraining = false
			m.constrained = true
			m.passed = m.time
			m.notify(Notice{Kind: Constrained, Time: m.time})
		case m.request == 0:
		case !m.constrained:
			m.grant(goal, goal)
		case m.request == Flush:
			m.flush()
			m.grant(min(goal, m.galt), goal)
		case m.request.passes(goal) <= m.galt:
			m.deliverBefore(goal + 1)
			m.grant(goal, goal)
		case !m.stopsAtMessage():
			m.deliverBefore(m.galt)
		}
	}
}

func (m *Federate) grant(t, optimistic Time) {
	m.promise(t)
	n := Notice{Kind: Granted, Time: t}
	if m.request == Flush {
		n.Kind, n.Optimistic = Flushed, optimistic
	}
	if m.enabling {
		n.Kind, m.enabling = Regulating, false
	}
	m.time = t
	m.passed = max(m.passed, m.request.passes(t))
	m.request = 0
	m.notify(n)
}
