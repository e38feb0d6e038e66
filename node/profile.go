package node

import (
	"sync"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/sim"
)

// This file times the handlers of a program with sim.Program.Profile. A region wraps its handlers
// when it is made, so the loop over events is the same with and without a profile.

// timers holds the timers of all regions that a run has had, also before a rollback or a change of
// regions.
type timers struct {
	mu   sync.Mutex
	list []*profile.Timer
}

// newTimers returns nil unless the program asks for a profile.
func newTimers(p *sim.Program) *timers {
	if !p.Profile {
		return nil
	}
	return new(timers)
}

func (t *timers) add() *profile.Timer {
	t.mu.Lock()
	defer t.mu.Unlock()
	timer := profile.NewTimer()
	t.list = append(t.list, timer)
	return timer
}

// entries adds up the timers, if there are any. No region may be running.
func (t *timers) entries() []profile.Entry {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	var all []profile.Entry
	for _, timer := range t.list {
		all = append(all, timer.Entries()...)
	}
	return profile.Merge(all)
}

// Timer serves sim.Context.Timer.
func (r *region) Timer() *profile.Timer { return r.timer }

// timed returns a handler that runs h, and adds its wall time to the profile and to the trace.
func (r *region) timed(t eventType, h sim.Handler) sim.Handler {
	p := r.world.prog
	entry := r.timer.NewEntry(profile.Label{Kind: p.Kinds[t.kind].Name, Name: p.EventName(t.event)})
	return func(c *sim.Context, state unsafe.Pointer, m *sim.Message) {
		traced := len(r.obs.obs) - 1 // region.trace has just observed the event
		began := r.timer.Begin()
		h(c, state, m)
		took := r.timer.End(entry, began)
		if r.world.trace {
			r.obs.obs[traced].Value = float64(took)
		}
	}
}

const minEntrySize = 3*4 + 1 + 8 + 8

func appendProfile(dst []byte, entries []profile.Entry) []byte {
	dst = le.AppendUint32(dst, uint32(len(entries)))
	for _, e := range entries {
		dst = appendBytes(dst, []byte(e.Kind))
		dst = appendBytes(dst, []byte(e.Name))
		dst = appendBytes(dst, []byte(e.Place))
		dst = append(dst, byte(e.Class))
		dst = le.AppendUint64(dst, e.Calls)
		dst = le.AppendUint64(dst, uint64(e.Time))
	}
	return dst
}

func (d *reader) profile() []profile.Entry {
	entries := make([]profile.Entry, d.count(minEntrySize))
	for i := range entries {
		e := &entries[i]
		e.Kind = string(d.blob())
		e.Name = string(d.blob())
		e.Place = string(d.blob())
		e.Class = profile.Class(d.Uint8())
		e.Calls = d.Uint64()
		e.Time = time.Duration(d.Uint64())
	}
	return entries
}
