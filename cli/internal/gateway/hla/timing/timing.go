// Package timing is the time management of one HLA federation: it holds every message until it is
// due, and grants advances. It is pure: each call leaves Notices, which the caller turns into
// callbacks. docs/reference/hla-services.md has the rules, and testdata shows them as scripts.
//
// One invariant makes it safe: no regulating federate's bound, the earliest time stamp that it may
// yet send, lies before what another, constrained federate has passed. Bounds follow the rule of
// package lbts, next event plus lookahead. Its solver does not serve here, since it needs a fixed
// set of regions, whole ticks, and no cycle of zero lookahead.
package timing

import (
	"fmt"
	"slices"
)

// Federation is the time management of a federation. It is not safe for concurrent use.
type Federation struct {
	scale Scale
	// federates is in the order of joining.
	federates []*Federate
	// instants has an entry for each time stamp in a queue.
	instants map[Time]*instant
	// serial is the number of the last message in time-stamp order.
	serial  Retraction
	notices []Notice
}

// New returns a federation without federates.
func New(scale Scale) *Federation {
	return &Federation{scale: scale, instants: map[Time]*instant{}}
}

// Kind says what a Notice is about.
type Kind uint8

// The kinds of notices.
const (
	// Delivered hands over a message.
	Delivered Kind = iota
	// Granted ends an advance at Time, and Flushed ends a Flush.
	Granted
	Flushed
	// Regulating and Constrained say that the federate is so from Time on.
	Regulating
	Constrained
	// Retracted asks the federate to undo the message with that Retraction.
	Retracted
	// Final says that a message with a Memo, which is the Body, can no longer be retracted. To is
	// its sender, which may have resigned.
	Final
	// Overflowed says that more than MaxBacklog waits for the federate, which must be resigned.
	Overflowed
)

// Notice is something that has become due.
type Notice struct {
	To   *Federate
	Kind Kind
	// Time is the federate's new time, or the stamp of a message that was sent in time-stamp order.
	Time Time
	// Optimistic is where a Flush would have ended if no more messages could come.
	Optimistic Time
	Body       any
	// Retraction is 0 unless the message was sent in time-stamp order. Ordered is set if it is also
	// received so.
	Retraction Retraction
	Ordered    bool
}

// Notices returns what has become due since its last call, in order.
func (f *Federation) Notices() []Notice {
	list := f.notices
	f.notices = nil
	return list
}

// Error is the refusal of a call, which has then changed nothing.
type Error struct {
	// Name is that of the standard's exception.
	Name, Details string
}

func (e *Error) Error() string { return e.Name + ": " + e.Details }

func refuse(name, format string, args ...any) error {
	return &Error{name, fmt.Sprintf(format, args...)}
}

// Federate is the time management of one federate. Its methods take times that Scale.Decode accepts.
type Federate struct {
	// Name decides between messages with the same time stamp.
	Name string
	// Owner is the caller's to use.
	Owner any
	// Essential keeps the federate from overflowing: those who send it too much are refused instead.
	// It is set before the first message, for a federate with asynchronous delivery.
	Essential bool

	in   *Federation
	time Time
	// request is the advance that it waits for, to target, or 0.
	request Request
	target  Time
	// passed is the earliest time stamp that is not in its past, while it is constrained.
	passed Time

	// enabling is set while its request is the advance with which it becomes regulating.
	regulating, enabling bool
	lookahead            Time
	// promised is the greatest sum of its time and lookahead so far. earliest, the least stamp that
	// it may send, is just after that if an inclusive advance without lookahead has led there.
	promised, earliest Time
	// bound and galt are the results of the last call of solve.
	bound, galt Time
	// told is the greatest GALT or LITS that the federate has been told. galt never falls below
	// told.
	told Time

	// constraining is set while it waits to become constrained.
	constrained, constraining bool
	asynchronous              bool
	resigned                  bool

	inbox
	outbox
}

// Join adds a federate at time 0 that is neither regulating nor constrained.
func (f *Federation) Join(name string, owner any) *Federate {
	m := &Federate{Name: name, Owner: owner, in: f, outbox: outbox{bySerial: map[Retraction]*message{}}}
	f.federates = append(f.federates, m)
	f.solve()
	return m
}

// Resign removes the federate, which takes no more calls. What it has sent is still delivered.
func (m *Federate) Resign() {
	m.resigned = true
	m.in.federates = slices.DeleteFunc(m.in.federates, func(o *Federate) bool { return o == m })
	m.closeBefore(never)
	m.Drop(func(any) bool { return true })
}

// EnableRegulation makes the federate regulating. If it could otherwise send into the past of a
// constrained federate, it is moved to the time of the constrained federate that is furthest ahead.
// If it would still lower a promised GALT, it advances until the promise holds. A federate that is
// itself constrained may have to wait for this advance.
func (m *Federate) EnableRegulation(lookahead Time) error {
	if m.Regulating() {
		return refuse("TimeRegulationAlreadyEnabled", "the federate is already regulating: "+
			"use modifyLookahead to change its lookahead")
	}
	if err := m.checkGranted(); err != nil {
		return err
	}
	scale := m.in.scale
	var passed, ahead Time
	for _, o := range m.in.federates {
		if o.constrained && o != m {
			passed, ahead = max(passed, o.passed), max(ahead, o.time)
		}
	}
	if scale.add(m.time, lookahead) < passed {
		if scale.add(ahead, lookahead) < passed {
			ahead = min(passed, scale.Final())
		}
		m.deliverHeld()
		m.deliverBefore(ahead)
		m.time, m.passed = ahead, ahead
	}
	m.regulating = true
	m.lookahead = lookahead
	m.promised = 0
	m.earliest = max(passed, m.passed)
	m.promise(m.time)
	if told := m.in.brokenPromise(); told > 0 {
		m.enabling = true
		m.request = AdvanceAvailable
		m.target = scale.between(lookahead, told)
		m.promise(m.target)
		m.deliverHeld()
	} else {
		m.notify(Notice{Kind: Regulating, Time: m.time})
	}
	m.in.settle()
	return nil
}

// brokenPromise returns the greatest promised GALT that no longer holds, or 0. A federate can lower
// its own GALT by waking another federate that waits for its next message.
func (f *Federation) brokenPromise() (told Time) {
	f.solve()
	for _, m := range f.federates {
		if m.galt < m.told {
			told = max(told, m.told)
		}
	}
	return told
}

// DisableRegulation lets the others go on without the federate. Its messages become final.
func (m *Federate) DisableRegulation() error {
	if err := m.checkRegulating(); err != nil {
		return err
	}
	m.regulating = false
	m.closeBefore(never)
	m.in.settle()
	return nil
}

// ModifyLookahead raises the lookahead at once, or lowers it as the federate's time advances.
func (m *Federate) ModifyLookahead(lookahead Time) error {
	if err := m.checkRegulating(); err != nil {
		return err
	}
	if err := m.checkGranted(); err != nil {
		return err
	}
	m.lookahead = lookahead
	m.promise(m.time)
	m.in.settle()
	return nil
}

// EnableConstrained makes the federate constrained as soon as nobody can send into its past.
func (m *Federate) EnableConstrained() error {
	if m.constrained {
		return refuse("TimeConstrainedAlreadyEnabled", "the federate is already constrained")
	}
	if err := m.checkIdle(); err != nil {
		return err
	}
	m.constraining = true
	m.in.settle()
	return nil
}

// DisableConstrained delivers all that waits for the federate, in receive order.
func (m *Federate) DisableConstrained() error {
	if !m.constrained {
		return refuse("TimeConstrainedIsNotEnabled", "the federate is not constrained")
	}
	m.constrained = false
	m.deliverAsSent()
	m.in.settle()
	return nil
}

// SetAsynchronous says whether a constrained federate gets messages in receive order also between
// its advances.
func (m *Federate) SetAsynchronous(on bool) error {
	switch {
	case on && m.asynchronous:
		return refuse("AsynchronousDeliveryAlreadyEnabled", "asynchronous delivery is already enabled")
	case !on && !m.asynchronous:
		return refuse("AsynchronousDeliveryAlreadyDisabled", "asynchronous delivery is not enabled")
	}
	m.asynchronous = on
	m.deliverHeld()
	return nil
}

func (m *Federate) checkRegulating() error {
	if !m.Regulating() {
		return refuse("TimeRegulationIsNotEnabled", "the federate is not regulating: call enableTimeRegulation first")
	}
	return nil
}

func (m *Federate) checkGranted() error {
	if m.enabling {
		return refuse("RequestForTimeRegulationPending", "a regulating federate is still behind: wait for timeRegulationEnabled")
	}
	if m.request != 0 {
		return refuse("InTimeAdvancingState", "%v(%s) is pending: wait for its grant", m.request, m.in.scale.Format(m.target))
	}
	return nil
}

func (m *Federate) checkIdle() error {
	if m.constraining {
		return refuse("RequestForTimeConstrainedPending", "a regulating federate is still behind: wait for timeConstrainedEnabled")
	}
	return m.checkGranted()
}

func (m *Federate) notify(n Notice) {
	n.To = m
	m.in.notices = append(m.in.notices, n)
}
