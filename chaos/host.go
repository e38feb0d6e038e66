package chaos

import "github.com/simnode/simnode/control"

// host is a machine: processes of one node come and go on it.
type host struct {
	w       *world
	i       int
	name    string
	role    control.Role
	workers int
	rate    float64
	// boots counts its processes; p is the one that runs, nil if none does.
	boots int
	p     *process
	// deaths counts the processes that died.
	deaths int
	// pauses counts what stops it; slow and diskSlow are how many times as slow it is.
	pauses         int
	slow, diskSlow float64
	// jolts counts how often its clock jumped or stood.
	jolts int
	// lag counts what keeps the log from it.
	lag int
	// durable is how many commands its disk holds; disk holds its checkpoints.
	durable int
	disk    *disk
}

// running reports whether the host has a process that is not stopped.
func (h *host) running() bool { return h.p != nil && h.pauses == 0 }

// start starts a process.
func (h *host) start() {
	h.boots++
	p := newProcess(h)
	h.p = p
	h.w.note("%s starts", p.boot)
	h.w.changed()
	if h.boots > 1 {
		h.w.truth.moved(&h.w.truth.joined)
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

// halt stops the process as SIGSTOP does; wake lets it go on.
func (h *host) halt() {
	h.pauses++
	h.w.changed()
}

func (h *host) wake() {
	if h.pauses--; h.pauses > 0 {
		return
	}
	h.w.changed()
	if p := h.p; p != nil {
		list := p.stopped
		p.stopped = nil
		for _, do := range list {
			h.w.after(0, func() { p.unlessOver(do) })
		}
		p.schedule()
	}
}

func (h *host) input(in control.Input) {
	if h.p != nil {
		h.p.put(in)
	}
}
