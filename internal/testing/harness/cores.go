package harness

import (
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/sim"
)

// This file says how the goroutines of a node share its cores.

// goroutine stands for one of a real node's goroutines other than a worker, and tracks when it is
// busy. In the harness, only the message loop really runs. It does the work of the other goroutines
// at once, and books the time that they would have taken.
type goroutine struct {
	// freeAt is the end of the work that is booked.
	freeAt time.Duration
	// serial is the time of all work so far, without the tasks of teams.
	serial time.Duration
}

// book queues work on a goroutine, to start no sooner than earliest. It adds the processor time to
// account, a field of h.spent, and returns the time at which the work ends.
func (h *host) book(g *goroutine, earliest time.Duration, account *time.Duration, took parallel.Took) time.Duration {
	h.takeCores(account, took.Work())
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	g.serial += took.Serial
	g.freeAt = max(g.freeAt, earliest) + took.Wall()
	return g.freeAt
}

// takeCores takes processor time from the handlers, equally from each worker, and adds it to
// account, a field of h.spent.
func (h *host) takeCores(account *time.Duration, work time.Duration) {
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	*account += work
	each := work / time.Duration(h.c.Workers)
	h.taken += each
	h.takenUntil = max(h.takenUntil, h.c.now()) + each
}

// spend books work on a goroutine, and then sleeps until the message loop is free. On a node with a
// single core, all work is booked on the message loop.
func (h *host) spend(g *goroutine, account *time.Duration, took parallel.Took) {
	if h.c.Workers == 1 {
		g = &h.loop
	}
	h.book(g, h.c.now(), account, took)
	h.await(&h.loop)
}

// await lets the message loop wait until a goroutine has done its work.
func (h *host) await(g *goroutine) { time.Sleep(g.freeAt - h.c.now()) }

// charge keeps the message loop busy for the time d, and adds d to account.
func (h *host) charge(account *time.Duration, d time.Duration) {
	h.spend(&h.loop, account, parallel.Took{Serial: d})
}

// perform calls work, which must not block. For a real scenario, it then spends the processor time.
func (h *host) perform(g *goroutine, account *time.Duration, work func()) {
	if h.timer == nil {
		work()
		return
	}
	h.spend(g, account, h.timer.Time(work))
}

// pay sleeps for the time of a handler's work, and for the time that other goroutines take from its
// worker meanwhile.
func (h *host) pay(now sim.Time, work time.Duration) {
	c := h.c
	c.mu.Lock()
	defer c.mu.Unlock()
	h.notePassing(now)
	h.spent.Handlers += work
	if now >= c.From && now < c.To {
		c.work += work
	}
	h.unslept += work
	if h.unslept < c.Grain {
		return
	}
	left := h.unslept + max(h.takenUntil-c.now(), 0)
	h.unslept = 0
	for left > 0 {
		before := h.taken
		c.mu.Unlock()
		time.Sleep(left)
		c.mu.Lock()
		left = h.taken - before
	}
}
