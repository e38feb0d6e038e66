// Package stuck finds calls of a model's code that do not return: handlers, the setup, and the
// functions that make results. Go cannot interrupt such a call, so the owner of a run warns of the
// call, and leaves it behind when a stop is overdue.
//
// Watching adds no work to an event. A Watch inspects the stacks of the model's goroutines instead,
// and distinguishes them from the goroutines of other runs by a profiler label.
package stuck

import (
	"context"
	"crypto/rand"
	"fmt"
	"runtime/pprof"
	"slices"
	"sync"
	"time"
	"weak"
)

const (
	// PollEvery is the interval at which a Watch is to be polled. Ages are counted in polls, so
	// that no call ages while its process is suspended.
	PollEvery = 500 * time.Millisecond
	// DefaultGrace is how long a call may hold up a stop if no grace period is set.
	DefaultGrace = 30 * time.Second

	// When a run makes no progress, the watch takes its stacks after firstLook, and then at every
	// multiple of lookEvery.
	firstLook = 2 * time.Second
	lookEvery = 10 * time.Second
	// FoundWithin is the longest that it takes to find a call without urgent polls.
	FoundWithin = lookEvery + 2*PollEvery
)

// Call is a call of a model's code that has not returned. The zero value means that there is none.
type Call struct {
	// What names the function and, for a handler, its entity and event.
	What string
	// Stack lists the frames on one line, innermost first.
	Stack string
	// Age is a lower bound on how long the call has been running.
	Age       time.Duration
	IsHandler bool
}

// Found reports whether there is a call.
func (c Call) Found() bool { return c.What != "" }

func (c Call) String() string { return fmt.Sprintf("%s %s; stack: %s", c.What, notReturned, c.Stack) }

// Watch watches the model's code in one run. It is safe for concurrent use.
type Watch struct {
	// Eager makes all polls of Follow urgent, for a process that may be killed without notice.
	Eager bool
	label string
	// Excluded returns the watch of the work that was excluded from this one.
	Excluded func() *Watch

	mu sync.Mutex
	// probes is weak, so that the watch does not keep the regions of an earlier rollback in memory.
	probes []weak.Pointer[Probe]
	// attached counts the probes attached so far, and attachedBefore is its value at the last poll.
	attached, attachedBefore int
	// outside is the call that look last found outside of any region.
	outside Call
	// standstill is the time since any region was last set up or made progress.
	standstill time.Duration
}

// NewWatch returns a Watch that includes no goroutines yet; see Watch.Include.
func NewWatch() *Watch { return &Watch{label: rand.Text(), Excluded: sync.OnceValue(NewWatch)} }

type watchKey struct{}

// Include adds the calling goroutine to the watch until leave is called. Goroutines that it starts
// meanwhile stay in the watch. The regions of a run are watched if it is set up with the returned
// context.
func (w *Watch) Include(ctx context.Context) (_ context.Context, leave func()) {
	inner := withLabel(context.WithValue(ctx, watchKey{}, w), w.label)
	pprof.SetGoroutineLabels(inner)
	return inner, func() { pprof.SetGoroutineLabels(ctx) }
}

// Exclude is the opposite of Watch.Include, for work that no run waits for.
func Exclude(ctx context.Context) (_ context.Context, leave func()) {
	if w, ok := ctx.Value(watchKey{}).(*Watch); ok {
		return w.Excluded().Include(ctx)
	}
	return NewWatch().Include(ctx)
}

// Poll returns the oldest call that has lasted since the previous poll. Unless urgent is set, Poll
// takes stacks only every few seconds, because that is costly and most idle runs are merely
// waiting. It may then be late in noticing a call, or the return of a call other than a handler.
func (w *Watch) Poll(urgent bool) (oldest Call) {
	w.mu.Lock()
	defer w.mu.Unlock()
	standing, advanced := w.survey()
	w.standstill += PollEvery
	if advanced {
		w.standstill = 0
		w.outside = Call{}
	}
	if w.outside.Found() {
		w.outside.Age += PollEvery
	}
	longest := w.standstill
	for _, p := range standing {
		longest = max(longest, p.call.Age)
	}
	if longest > 0 && (urgent || longest == firstLook || longest%lookEvery == 0) {
		w.look(standing)
	}
	if w.outside.Age > 0 {
		oldest = w.outside
	}
	for _, p := range standing {
		if p.call.Found() && p.call.Age > oldest.Age {
			oldest = p.call
		}
	}
	return oldest
}

// look updates the calls from the stacks of the process.
func (w *Watch) look(standing []*Probe) {
	for _, p := range standing {
		p.hold()
	}
	stacks := stacksByLabel()
	for _, p := range standing {
		p.describe(stacks[p.label])
		p.release()
	}
	outside := outsideCall(stacks[w.label])
	if outside.What == w.outside.What {
		outside.Age = w.outside.Age
	}
	w.outside = outside
}

// survey returns the probes that are in the same time slice as at the last poll, and reports
// whether any region was set up or has run since.
func (w *Watch) survey() (standing []*Probe, advanced bool) {
	advanced = w.attached != w.attachedBefore
	w.attachedBefore = w.attached
	w.probes = slices.DeleteFunc(w.probes, func(p weak.Pointer[Probe]) bool {
		return p.Value() == nil
	})
	for _, pointer := range w.probes {
		p := pointer.Value()
		if p == nil {
			continue
		}
		switch crossings := p.crossings.Load(); {
		case crossings != p.crossingsBefore:
			p.crossingsBefore = crossings
			p.call = Call{}
			advanced = true
		case crossings%2 == 1:
			p.call.Age += PollEvery
			standing = append(standing, p)
		}
	}
	return standing, advanced
}
