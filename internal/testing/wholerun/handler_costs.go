package wholerun

import (
	"slices"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/sim"
)

// The members of a job share this process and its caches, so their handlers run slower than on
// nodes of their own. On the virtual clock, each call of a handler is therefore charged the time
// that it took in the run in one region. Nodes with several workers have many regions, which add
// ghosts and time slices. For such nodes, the charges are scaled to the time that the time slices
// took in one process with as many regions.

const (
	// timedEvery says that one in so many calls of a short handler is timed. It is prime, so that
	// the timed calls do not coincide with a period of the model.
	timedEvery = 101
	// longCall is the mean time from which each call of a handler is timed.
	longCall = 20 * time.Microsecond
	// longestUnpaid limits the work that a member collects before it sleeps, which saves real time.
	longestUnpaid = 40 * time.Microsecond
)

// handlerCosts holds the measured times of a program's handlers, which the virtual nodes are
// charged.
type handlerCosts struct {
	// handlers is in the order of wrapHandlers.
	handlers []*handlerTimes
	// scale spreads the engine's own time over the handlers.
	scale float64
}

// handlerTimes holds the times of one handler.
type handlerTimes struct {
	calls int
	timed timedCalls
	// long holds the calls that were timed while the mean was at least longCall.
	long map[call]timedCalls
}

type call struct {
	entity sim.EntityID
	at     sim.Time
}

type timedCalls struct {
	count int
	sum   time.Duration
}

func (t timedCalls) with(took time.Duration) timedCalls { return timedCalls{t.count + 1, t.sum + took} }
func (t timedCalls) mean() time.Duration                { return t.sum / time.Duration(max(t.count, 1)) }

// wrapHandlers replaces each handler of a program, in the same order for all programs of a scenario.
func wrapHandlers(p *sim.Program, wrap func(sim.Handler) sim.Handler) {
	for _, kind := range p.Kinds {
		kind.Handlers = slices.Clone(kind.Handlers)
		for event, handler := range kind.Handlers {
			if handler != nil {
				kind.Handlers[event] = wrap(handler)
			}
		}
		if kind.Start != nil {
			kind.Start = wrap(kind.Start)
		}
	}
}

// measure makes the handlers of a program in one region note their times.
func (t *handlerCosts) measure(p *sim.Program) {
	wrapHandlers(p, func(handler sim.Handler) sim.Handler {
		h := &handlerTimes{long: map[call]timedCalls{}}
		t.handlers = append(t.handlers, h)
		isLong := false
		return func(c *sim.Context, state unsafe.Pointer, m *sim.Message) {
			h.calls++
			if !isLong && h.calls > timedEvery && h.calls%timedEvery != 0 {
				handler(c, state, m)
				return
			}
			key := call{c.Self(), c.Now()}
			took := cputime.Of(func() { handler(c, state, m) })
			h.timed = h.timed.with(took)
			if isLong = h.timed.mean() >= longCall; isLong {
				h.long[key] = h.long[key].with(took)
			}
		}
	})
}

// scaleTo makes the calls of the run in one region take the given time in all.
func (t *handlerCosts) scaleTo(all time.Duration) {
	var sum time.Duration
	for _, h := range t.handlers {
		others := h.calls
		for _, calls := range h.long {
			sum += calls.sum
			others -= calls.count
		}
		sum += h.timed.mean() * time.Duration(others)
	}
	t.scale = ratio(all, max(sum, 1))
}

// charge makes the handlers of a member's program take their time.
func (t *handlerCosts) charge(p *sim.Program, pay harness.Pay) {
	var unpaid atomic.Int64 // the workers share it, so one may pay for a few calls of another
	next := 0
	wrapHandlers(p, func(handler sim.Handler) sim.Handler {
		h := t.handlers[next]
		next++
		return func(c *sim.Context, state unsafe.Pointer, m *sim.Message) {
			calls, isTimed := h.long[call{c.Self(), c.Now()}]
			if !isTimed {
				calls = h.timed
			}
			handler(c, state, m)
			if unpaid.Add(int64(float64(calls.mean())*t.scale)) >= int64(longestUnpaid) {
				pay(c.Now(), time.Duration(unpaid.Swap(0)))
			}
		}
	})
}
