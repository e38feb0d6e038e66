package chaos

import (
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// host is a machine on which the successive processes of one node run.
type host struct {
	w       *world
	i       int
	name    string
	role    control.Role
	workers int
	rate    float64
	// boots counts the processes that were started.
	boots int
	// p is the current process, or nil.
	p *process
	// deaths counts the processes that died.
	deaths int
	// pauses counts the active faults that keep the process stopped.
	pauses int
	// slow and diskSlow are the factors by which computation and disk are slowed down.
	slow, diskSlow float64
	// clockJumps counts the clock jumps and pauses so far. For each, truth.checkNote lets this host
	// declare a node lost somewhat earlier.
	clockJumps int
	// backAt is when its process last restarted or continued, and ledAt when it last led the log.
	backAt, ledAt time.Duration
	// lag counts the active faults that withhold log entries from the host.
	lag int
	// durable is the number of log commands on the host's disk.
	durable int
	// disk holds the host's checkpoints.
	disk *disk
}

// running reports whether the host has a process that is not stopped.
func (h *host) running() bool { return h.p != nil && h.pauses == 0 }

// wallTime returns the host's wall clock in Unix milliseconds. A day ends soon after the start of
// the cluster, so that the owners' use fades once.
func (h *host) wallTime() int64 {
	const start = 20_000*24*time.Hour - 8*time.Second
	now := start + h.w.now
	if h.p != nil {
		now += h.p.shift
	}
	return now.Milliseconds()
}

// start starts a process.
func (h *host) start() {
	h.boots++
	p := newProcess(h)
	h.p = p
	h.w.note("%s starts", p.boot)
	h.w.changed()
	if h.boots > 1 {
		h.backAt = h.w.now
		h.w.truth.moved(h, &h.w.truth.joined)
	}
	h.w.log.started(p, h.durable)
	for j := range h.w.hosts {
		if h.boots > 1 {
			h.w.net.reset(h.i, j)
		}
	}
	p.tick()
}

// kill ends the process at once.
func (h *host) kill() {
	p := h.p
	if p == nil {
		return
	}
	h.w.note("%s dies", p.boot)
	p.over, h.p = true, nil
	h.deaths++
	h.durable = p.applied
	h.disk.crash(h.w.shots)
	h.w.log.died(h.i)
	h.w.gossip.forget(h.i)
	h.w.truth.died(p)
	h.w.changed()
}

// halt stops the process as SIGSTOP does, until wake is called.
func (h *host) halt() {
	h.pauses++
	h.w.changed()
}

func (h *host) wake() {
	if h.pauses--; h.pauses > 0 {
		return
	}
	h.backAt = h.w.now
	h.w.changed()
	if p := h.p; p != nil {
		list := p.stopped
		p.stopped = nil
		for _, do := range list {
			h.w.after(0, func() { p.runIfAlive(do) })
		}
		p.schedule()
	}
}

func (h *host) input(in control.Input) {
	if h.p != nil {
		h.p.put(in)
	}
}
