package timing

import (
	"fmt"
	"math"
	"slices"
)

// oracle knows all that has happened in a federation, in plain numbers and lists, and checks each
// notice against that. It panics at a fault.
type oracle struct {
	scale Scale
	// joined lacks those of all that have resigned.
	joined, all []*actor
	mail        []*mail
}

// actor is a federate as the oracle sees it.
type actor struct {
	real                                                *Federate
	regulating, constrained, constraining, asynchronous bool
	time, target, lookahead                             float64
	request                                             Request
	// floors holds a least time stamp for each promise that it has made.
	floors []float64
	// past is the time before which it must get nothing in time-stamp order.
	past float64
	// owed holds what it has yet to get, and sure what it has got in time-stamp order for good.
	owed, sure []*mail
	// risked holds what it has got in another way, and undo those that it must be told to undo.
	risked, undo []*mail
	lastPlain    int
	// goal and galt hold from a call until its notices.
	goal, galt float64
	// told is the greatest GALT or LITS that it has queried.
	told float64
	// enabling is set if the pending request is the advance that makes the federate regulating.
	enabling bool
}

type mail struct {
	number           int
	from             *actor
	stamp            float64
	handle           Retraction
	retracted, final bool
}

func must(ok bool, a *actor, what string) {
	if !ok {
		panic(fmt.Sprintf("federate %s at %v, %v(%v): %s", a.real.Name, a.time, a.request, a.target, what))
	}
}

func (o *oracle) time(x float64) Time {
	if o.scale == Integer {
		return Time(x)
	}
	return Time(math.Float64bits(x))
}

func (o *oracle) number(t Time) float64 {
	if o.scale == Integer {
		return float64(t)
	}
	return math.Float64frombits(uint64(t))
}

// closes returns the first time that is still open after the actor's request is granted at t.
func (o *oracle) closes(a *actor, t float64) float64 {
	switch {
	case a.request != Advance && a.request != Next:
		return t
	case o.scale == Integer:
		return t + 1
	}
	return math.Nextafter(t, math.Inf(1))
}

func (o *oracle) earliest(a *actor, at float64) float64 {
	return max(slices.Max(a.floors), at+a.lookahead, o.closes(a, at))
}

func (a *actor) wakes() bool {
	return a.constrained && (a.request == Next || a.request == NextAvailable || a.request == Flush)
}

func (a *actor) firstOwed() float64 {
	first := math.Inf(1)
	for _, m := range a.owed {
		if m.handle != 0 {
			first = min(first, m.stamp)
		}
	}
	return first
}

// foresee lets everybody send to everybody as early as it may, until nobody is woken any earlier.
func (o *oracle) foresee() {
	for _, a := range o.joined {
		a.goal, a.galt = a.target, math.Inf(1)
		if a.wakes() {
			a.goal = min(a.target, a.firstOwed())
		}
	}
	for changed := true; changed; {
		changed = false
		for _, a := range o.joined {
			if !a.regulating {
				continue
			}
			at := a.goal
			if a.wakes() {
				at = min(at, a.galt)
			}
			stamp := o.earliest(a, at)
			for _, b := range o.joined {
				if b != a && stamp < b.galt {
					b.galt, changed = stamp, true
				}
			}
		}
	}
}

func (o *oracle) due(a *actor) bool {
	return !a.constrained || a.request == Flush || o.closes(a, a.goal) <= a.galt
}

// check takes the notices of one call, and then looks for what they lack.
func (o *oracle) check(notices []Notice) {
	o.foresee()
	for _, n := range notices {
		a, t := n.To.Owner.(*actor), o.number(n.Time)
		must(n.Kind == Final || slices.Contains(o.joined, a), a, "a notice after its resignation")
		switch n.Kind {
		case Delivered:
			o.delivered(a, n)
		case Granted, Flushed:
			must(!a.enabling, a, "a grant for which it has not asked")
			o.granted(a, n)
		case Regulating:
			if a.enabling {
				o.granted(a, n)
				a.enabling = false
				break
			}
			must(t >= a.time && a.firstOwed() >= t, a, "it is moved back, or past a message")
			a.regulating = true
			a.time = t
			a.target = t
			a.past = max(a.past, t)
			a.floors = []float64{t + a.lookahead, a.past}
			o.foresee()
		case Constrained:
			must(a.constraining && t == a.time && a.galt >= t, a, "constrained too early")
			a.constraining = false
			a.constrained = true
			a.past = t
		case Retracted:
			must(len(a.undo) == 1 && a.undo[0].handle == n.Retraction, a, "a retraction of what it never had")
			a.undo = nil
		case Final:
			m := n.Body.(*mail)
			must(!m.final && !m.retracted, a, "a memo comes back twice")
			m.final = true
		}
	}
	if len(notices) > 0 {
		o.foresee()
	}
	for _, a := range o.joined {
		o.checkAtRest(a)
	}
}

func (o *oracle) delivered(a *actor, n Notice) {
	m := n.Body.(*mail)
	i := slices.Index(a.owed, m)
	must(i >= 0, a, "a message that is retracted, repeated or not for it")
	must(n.Retraction == m.handle && n.Ordered == (a.constrained && m.handle != 0), a, "a message in the wrong kind of order")
	if n.Ordered {
		must(m.stamp >= a.past, a, "a message in its past")
		must(m.stamp == a.firstOwed() && m.stamp == o.number(n.Time), a, "a message out of time-stamp order")
	} else if m.handle == 0 {
		must(m.number > a.lastPlain, a, "an effect before its cause")
		a.lastPlain = m.number
	}
	must(a.constrained || i == 0, a, "an effect before its cause")
	a.owed = slices.Delete(a.owed, i, i+1)
	if !n.Ordered || a.request == Flush {
		a.risked = append(a.risked, m)
		return
	}
	must(m.stamp <= a.galt && (a.request == 0 || m.stamp <= a.goal), a, "a message too early")
	a.sure, a.past = append(a.sure, m), m.stamp
}

func (o *oracle) granted(a *actor, n Notice) {
	t, want := o.number(n.Time), a.goal
	if a.request == Flush && a.constrained {
		want = min(want, a.galt)
		must(len(a.owed) == 0 && o.number(n.Optimistic) == a.goal, a, "an incomplete flush")
	}
	must(a.request != 0 && o.due(a), a, "a grant too early")
	must(t == want && t >= a.time && (n.Kind == Flushed) == (a.request == Flush), a, "a wrong grant")
	must(a.firstOwed() > t, a, "a grant before a message of its time")
	if a.regulating {
		a.floors = append(a.floors, o.earliest(a, t))
	}
	a.time = t
	a.target = t
	a.past = max(a.past, o.closes(a, t))
	a.request = 0
}

func (o *oracle) checkAtRest(a *actor) {
	must(a.request == 0 || !o.due(a), a, "a grant is withheld")
	must(!a.constraining || a.galt < a.time, a, "it could be constrained")
	must(!a.constrained || a.galt >= a.past, a, "somebody may send into its past")
	must(a.galt >= a.told, a, "a GALT that it was told has fallen")
	must(len(a.undo) == 0, a, "a retraction is lost")
	must((a.request != 0 || a.constraining) == (len(a.real.WaitsFor()) > 0), a, "a deadlock")
	for _, m := range a.owed {
		must(a.constrained && (m.handle != 0 || a.request == 0 && !a.asynchronous), a, "a message is withheld")
	}
	same := func(want float64, query func() (Time, bool)) bool {
		t, ok := query()
		return ok && o.number(t) == want || !ok && math.IsInf(want, 1)
	}
	must(same(a.galt, a.real.PeekGALT), a, "a wrong GALT")
	must(same(min(a.galt, a.firstOwed()), a.real.PeekLITS), a, "a wrong LITS")
}

// checkOneOrder checks that any two receivers have got the messages of both in the same order.
func (o *oracle) checkOneOrder() {
	for _, a := range o.all {
		for _, b := range o.all {
			last := -1
			for _, m := range a.sure {
				if i := slices.Index(b.sure, m); i >= 0 {
					must(i > last, a, "another order than federate "+b.real.Name)
					last = i
				}
			}
		}
	}
}
