package timing

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// trial is a federation whose federates make random calls.
type trial struct {
	oracle
	f *Federation
	r *rand.Rand
	// tick is the unit of its intervals. A tenth has rounding errors.
	tick float64
}

func TestRandomFederationsAgreeWithTheOracle(t *testing.T) {
	usual := uint64(500)
	if tier.IsSlow() {
		usual = 10_000
	}
	first, end := tier.Seeds(usual)
	seeds := int(end - first)
	sure := 0
	retracted := 0
	for seed := first; seed < end; seed++ {
		x := &trial{r: rand.New(rand.NewPCG(seed, 0)), tick: []float64{0.1, 1}[seed%2]}
		x.scale = Scale(seed % 2)
		if err := x.run(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, a := range x.all {
			sure += len(a.sure)
		}
		retracted += len(slices.DeleteFunc(x.mail, func(m *mail) bool { return !m.retracted }))
	}
	t.Logf("%d deliveries in time-stamp order, %d retractions", sure, retracted)
	if sure < 20*seeds || retracted < seeds {
		t.Error("the federations have done too little to show anything")
	}
}

func (x *trial) run() (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v", p)
		}
	}()
	x.f = New(x.scale)
	for range 200 {
		for len(x.joined) < 10 && x.r.IntN(4) > 0 || len(x.joined) == 0 {
			x.join()
		}
		a := x.joined[x.r.IntN(len(x.joined))]
		for tries := 0; a.request != 0 && tries < 4; tries++ {
			a = x.joined[x.r.IntN(len(x.joined))]
		}
		x.act(a)
		x.check(x.f.Notices())
		x.query()
	}
	x.finish()
	return nil
}

// query now and then tells a federate its GALT or LITS, also while the federate advances.
func (x *trial) query() {
	if len(x.joined) == 0 || x.r.IntN(3) > 0 {
		return
	}
	a := x.joined[x.r.IntN(len(x.joined))]
	if t, ok := []func() (Time, bool){a.real.GALT, a.real.LITS}[x.r.IntN(2)](); ok {
		a.told = max(a.told, x.number(t))
	}
}

func (x *trial) interval() float64 { return x.tick * []float64{0, 0, 1, 1, 2, 3, 7}[x.r.IntN(7)] }

func (x *trial) join() {
	a := new(actor)
	a.real = x.f.Join(strconv.Itoa(x.r.IntN(10))+"."+strconv.Itoa(len(x.all)), a)
	x.joined, x.all = append(x.joined, a), append(x.all, a)
	for _, i := range x.r.Perm(2) {
		if x.r.IntN(5) > 0 {
			[]func(*actor){x.switchRegulation, x.switchConstraint}[i](a)
			x.check(x.f.Notices())
		}
	}
}

// allowed checks that a call has succeeded if and only if it may.
func allowed(a *actor, may bool, err error) bool {
	if may != (err == nil) {
		must(false, a, fmt.Sprintf("a call that is allowed: %v, gives %v", may, err))
	}
	return may
}

func (x *trial) act(a *actor) {
	switch n := x.r.IntN(100); {
	case n < 45:
		x.ask(a, Request(1+x.r.IntN(5)), a.time+x.interval())
	case n < 48:
		x.ask(a, Next+Request(x.r.IntN(3)), a.time+30*x.tick)
	case n < 78:
		x.send(a)
	case n < 86:
		x.retract()
	case n < 90:
		if d := x.interval(); allowed(a, a.regulating && a.request == 0, a.real.ModifyLookahead(x.time(d))) {
			a.lookahead, a.floors = d, append(a.floors, a.time+d)
			actual, _ := a.real.Lookahead()
			must(x.number(actual) >= d && x.time(a.time+x.number(actual))+1 >= x.time(slices.Max(a.floors)), a, "a wrong lookahead")
		}
	case n < 93:
		x.switchRegulation(a)
	case n < 96:
		x.switchConstraint(a)
	case n < 97:
		a.asynchronous = !a.asynchronous
		allowed(a, true, a.real.SetAsynchronous(a.asynchronous))
	case n < 98:
		even := func(m *mail) bool { return m.number%2 == 0 }
		a.owed = slices.DeleteFunc(a.owed, even)
		a.real.Drop(func(body any) bool { return even(body.(*mail)) })
	default:
		x.crash(x.joined[x.r.IntN(len(x.joined))])
	}
}

func (x *trial) crash(a *actor) {
	x.joined = slices.DeleteFunc(x.joined, func(b *actor) bool { return b == a })
	a.real.Resign()
}

func (x *trial) switchRegulation(a *actor) {
	if a.regulating {
		a.regulating = !allowed(a, !a.enabling, a.real.DisableRegulation())
	} else if d := x.interval(); allowed(a, a.request == 0, a.real.EnableRegulation(x.time(d))) {
		a.lookahead = d
		if a.real.enabling {
			a.regulating = true
			a.enabling = true
			a.request = AdvanceAvailable
			a.time, a.target = x.number(a.real.time), x.number(a.real.target)
			a.floors = []float64{a.target + d}
		}
	}
}

func (x *trial) switchConstraint(a *actor) {
	if a.constrained {
		a.constrained = !allowed(a, true, a.real.DisableConstrained())
	} else if allowed(a, a.request == 0 && !a.constraining, a.real.EnableConstrained()) {
		a.constraining = true
	}
}

func (x *trial) ask(a *actor, r Request, t float64) {
	if allowed(a, a.request == 0 && !a.constraining, a.real.Request(r, x.time(t))) {
		a.request, a.target = r, t
	}
}

// send often takes the earliest time stamp that is allowed, and always tries the one before that.
func (x *trial) send(a *actor) {
	if a.enabling {
		return
	}
	m := &mail{number: len(x.mail) + 1, from: a}
	msg := Message{Ordered: x.r.IntN(5) > 0, Memo: m}
	for _, b := range x.joined {
		if b != a && x.r.IntN(3) > 0 {
			msg.Copies, b.owed = append(msg.Copies, Copy{b.real, m}), append(b.owed, m)
		}
	}
	if a.regulating {
		m.stamp = x.earliest(a, a.target)
		if m.stamp > 0 {
			_, err := a.real.Send(Message{Ordered: true, Stamp: x.time(m.stamp) - 1, Copies: msg.Copies})
			allowed(a, false, err)
		}
		m.stamp += x.interval()
	}
	msg.Stamp = x.time(m.stamp)
	handle, err := a.real.Send(msg)
	must(allowed(a, true, err) && (handle != 0) == (msg.Ordered && a.regulating), a, "a message is sent in the wrong order")
	m.handle, x.mail = handle, append(x.mail, m)
}

func (x *trial) retract() {
	if len(x.mail) == 0 {
		return
	}
	m := x.mail[max(0, len(x.mail)-1-x.r.IntN(6))]
	a := m.from
	if !slices.Contains(x.joined, a) {
		return
	}
	open := m.handle != 0 && !m.final && !m.retracted
	memo, err := a.real.Retract(m.handle)
	if err != nil {
		must(!open || m.stamp <= x.earliest(a, a.target), a, "a retraction is refused")
		return
	}
	must(open && memo == m && m.stamp > a.target+a.lookahead, a, "a retraction too late")
	m.retracted = true
	for _, b := range x.all {
		must(!slices.Contains(b.sure, m), b, "it has seen a message that is retracted")
		b.owed = slices.DeleteFunc(b.owed, func(o *mail) bool { return o == m })
		if slices.Contains(b.risked, m) {
			b.undo = append(b.undo, m)
		}
	}
}

// finish takes all federates beyond all messages, and then lets them resign.
func (x *trial) finish() {
	const end = 1e6
	for {
		i := slices.IndexFunc(x.joined, func(a *actor) bool { return a.request == 0 && !a.constraining && a.time < end })
		if i < 0 {
			break
		}
		x.ask(x.joined[i], []Request{Advance, Next}[x.r.IntN(2)], end)
		x.check(x.f.Notices())
	}
	for _, a := range slices.Clone(x.joined) {
		must(a.time == end && len(a.owed) == 0, a, "it is stuck, or a message is lost")
		x.crash(a)
		x.check(x.f.Notices())
	}
	x.checkOneOrder()
	for _, a := range x.all {
		must(a.real.backlog == 0 && a.real.ahead == 0 && len(x.f.instants) == 0, a, "memory is left")
	}
	for _, m := range x.mail {
		must(m.handle == 0 || m.final != m.retracted, m.from, "a memo is lost")
	}
}
