package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// begin schedules the start and the end of a fault.
func (w *world) begin(f *fault) {
	w.after(f.at, func() {
		a := f.a
		if a == leaderNode {
			if a = w.log.leader; a < 0 {
				a = 0
			}
		}
		w.note("FAULT: %s (%s)", f, nodeName(a))
		w.disturb(f, 1)
		if f.lasting {
			w.after(noticedAfter, func() { w.disturb(f, -1) })
			w.beginLasting(f)
			return
		}
		end := w.cause(f, a)
		if end == nil {
			w.disturb(f, -1)
			return
		}
		w.after(f.lasts, func() {
			w.note("END of fault: %s (%s)", f, nodeName(a))
			end()
			w.disturb(f, -1)
		})
	})
}

// disturb notes that a fault begins (1) or ends (-1). What users do is no disturbance.
func (w *world) disturb(f *fault, by int) {
	if !slices.Contains([]kind{brake, steer, stop, save, suspend}, f.kind) {
		w.begunFaults += max(by, 0)
		w.activeFaults += by
		w.disturbedAt = w.now
	}
}

// cause starts a fault on node a. It returns a function that ends the fault, or nil if none is
// needed.
func (w *world) cause(f *fault, a int) (end func()) {
	h := w.hosts[a]
	switch f.kind {
	case crash:
		return w.crash(h, f)
	case pause:
		h.halt()
		h.clockJumps++
		return h.wake
	case partition:
		return w.separate(func(i, j int) bool { return f.group>>i&1 != f.group>>j&1 })
	case isolate:
		return w.separate(func(i, j int) bool { return i == a || j == a })
	case apart:
		return w.separate(func(i, j int) bool { return (i == a && j == f.b) || (i == f.b && j == a) })
	case oneWay:
		return w.separate(func(i, j int) bool { return i == a && j == f.b })
	case flap:
		return w.flap(a, f)
	case reset:
		w.net.reset(a, f.b)
	case elect:
		w.log.elect()
	case ambush:
		w.ambushes = 5
		return func() { w.ambushes = 0 }
	case jump:
		if h.p != nil {
			h.p.shift += f.by
			h.clockJumps++
		}
	case slow:
		h.slow *= f.times
		return func() { h.slow /= f.times }
	case slowDisk:
		h.diskSlow *= f.times
		return func() { h.diskSlow /= f.times }
	case lag:
		h.lag++
		return func() { h.lag-- }
	case brake:
		return w.user.brake()
	case steer:
		return w.user.steer(f.by)
	case stop:
		w.user.move(w.user.aim(), control.Stopping)
	case snipe:
		s := &sniper{role: f.role, phase: f.phase, fault: f}
		w.snipers = append(w.snipers, s)
		w.after(f.by, func() { w.snipers = slices.DeleteFunc(w.snipers, func(x *sniper) bool { return x == s }) })
	case leave:
		return w.leave(h, f)
	case wipe, flip, stale, foreign, full:
		return w.harmDisk(h, f)
	case save:
		w.user.save(w.user.aim())
	case suspend:
		w.user.move(w.user.aim(), control.Suspending)
	default:
		return w.move(h, f)
	}
	return nil
}

// harmDisk implements cause for the faults that affect what a disk stores.
func (w *world) harmDisk(h *host, f *fault) func() {
	switch f.kind {
	case wipe:
		// The disk is lost together with the process.
		end := w.crash(h, f)
		if h.p == nil {
			h.disk.wipe()
		}
		return end
	case flip:
		h.disk.flip(w.shots)
	case stale:
		old := h.disk.copy()
		return func() { w.putBack(h, old) }
	case foreign:
		other := w.hosts[f.b].disk
		end := w.crash(h, f)
		if h.p == nil {
			h.disk = other.copy()
		}
		return end
	case full:
		h.disk.full++
		disk := h.disk
		return func() { disk.full = max(disk.full-1, 0) }
	}
	return nil
}

func (w *world) crash(h *host, f *fault) func() {
	if h.p == nil {
		return nil
	}
	w.killed(h)
	h.kill()
	if f.lasts == 0 {
		return nil
	}
	return h.revive
}

// leave requests a checkpoint and announces that h's process is shutting down. It kills the process
// in phase f.phase, or after f.by at the latest, whether or not the checkpoint is stored by then.
// The returned function waits in the same way and starts a new process.
func (w *world) leave(h *host, f *fault) func() {
	p := h.p
	if p == nil {
		return nil
	}
	if job := w.log.last().JobOn(h.name); job != nil {
		w.user.save(w.user.of(job))
	} else {
		w.user.save(w.user.aim())
	}
	p.leaving = true
	join := func() {}
	w.await(f.phase, f.by, func() {
		if h.p == p {
			w.truth.moved(h, &w.truth.left)
			join = w.crash(h, f)
		}
	})
	return func() { w.await(f.phase, f.by, func() { join() }) }
}

// putBack kills a host's process, replaces its disk with old, and starts a new process a second
// later.
func (w *world) putBack(h *host, old *disk) {
	h.kill()
	h.disk = old
	w.after(time.Second, h.revive)
}

// triggerAmbush is called when the members start a cut or the end of the run. It schedules an
// election if an ambush fault has any left in w.ambushes.
func (w *world) triggerAmbush() {
	if w.ambushes > 0 {
		w.ambushes--
		w.after(w.log.r.exp(2*w.settings.net.delay+w.settings.step), w.log.elect)
	}
}

// separate blocks traffic from i to j wherever apart(i, j) holds. It returns a function that
// unblocks it.
func (w *world) separate(apart func(i, j int) bool) func() {
	var ways [][2]int
	for i := range w.hosts {
		for j := range w.hosts {
			if i != j && apart(i, j) {
				ways = append(ways, [2]int{i, j})
				w.net.sever(i, j)
			}
		}
	}
	return func() {
		for _, x := range ways {
			w.net.heal(x[0], x[1])
		}
	}
}

// flap repeatedly disconnects and reconnects two nodes.
func (w *world) flap(a int, f *fault) func() {
	heal := func() {}
	over := false
	var change func()
	change = func() {
		if over {
			return
		}
		if heal != nil {
			heal()
			heal = nil
		} else {
			heal = w.separate(func(i, j int) bool { return (i == a && j == f.b) || (i == f.b && j == a) })
		}
		w.after(f.by, change)
	}
	change()
	return func() {
		over = true
		if heal != nil {
			heal()
		}
	}
}
