package platform

import (
	"fmt"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// A process has an inbox for the events that it names, and that come while it is at another wait.
// The inbox has a tray for each such event. The part that raises an event says how long it is kept;
// see Signal.Keep.

// maxKept bounds a tray, which would otherwise grow for as long as a process falls behind.
const maxKept = 10_000

// tray keeps the occurrences of one event for one process.
type tray struct {
	event *signal
	// name is how scripts name the event. part is nil if the event is not of a part.
	name string
	part *Slot
	// entries holds the occurrences, oldest first. Each is its number and then its record.
	entries State[trayState]
	// width is the number of words of an entry.
	width   int
	padding []uintptr
	// takers is indexed by processState.Wait. It holds how many occurrences the process can still
	// take from that wait on, or more than maxKept if it takes them in a loop.
	takers []int
}

type trayState struct{ Words []uint64 }

func (t *tray) len(p *Platform) int { return len(t.entries.Of(p).Words) / t.width }

// hasAny returns false if t is nil.
func (t *tray) hasAny(p *Platform) bool { return t != nil && len(t.entries.Of(p).Words) > 0 }

// oldest returns the number of the first entry.
func (t *tray) oldest(p *Platform) uint64 { return t.entries.Of(p).Words[0] }

func (t *tray) clear(p *Platform) {
	state := t.entries.Of(p)
	state.Words = state.Words[:0]
}

// add appends an entry with a blank record, and returns that record.
func (t *tray) add(p *Platform, number uint64) []byte {
	state := t.entries.Of(p)
	state.Words = append(state.Words, make([]uint64, t.width)...)
	entry := state.Words[len(state.Words)-t.width:]
	entry[0] = number
	return unsafe.Slice((*byte)(unsafe.Pointer(&entry[0])), 8*t.width)[8:]
}

// take removes the oldest entry, and makes its record "it".
func (t *tray) take(p *Platform) {
	state := t.entries.Of(p)
	p.frame.It = p.reserve(8 * uintptr(t.width))
	copy(unsafe.Slice((*uint64)(p.frame.It), t.width), state.Words[1:t.width])
	if len(state.Words) == t.width {
		t.clear(p)
		return
	}
	state.Words = state.Words[t.width:]
}

// keep puts the signal that is being heard into a tray, unless no wait can come to take it.
func (pr *process) keep(p *Platform, t *tray) {
	state := pr.state.Of(p)
	if t.event.keeping != keepsAll {
		t.clear(p)
	}
	if t.len(p) >= t.takers[state.Wait] {
		return
	}
	if t.len(p) == maxKept {
		pr.current(p).Fail(&p.frame, "%d events %s have come while the process was at this or other waits, "+
			"and its inbox is full: take them as fast as they come; or, if only the latest matters, "+
			"store it in a variable in a rule on %[2]s, and wait for that variable", maxKept, t.name)
	}
	state.Missed++
	record := t.add(p, uint64(state.Missed))
	copy(record, unsafe.Slice((*byte)(p.frame.It), t.event.layout.Size))
	for _, at := range t.padding {
		record[at] = 0 // it is arbitrary, and states are part of the digest
	}
}

// keepInitialStates lets a process find a state that no event has begun, as of a store that starts
// full. Whether the platform is in that state is tested when a wait looks.
func (pr *process) keepInitialStates(p *Platform) {
	for _, t := range pr.inbox {
		if t.event.keeping == keepsWhile {
			t.add(p, 0)
		}
	}
}

// findsState reports whether the event of a cause has begun a state in which the platform still is.
// The first cause needs an entry, so that a loop takes each occurrence once. A later cause
// interrupts every wait during the state. An event that is still queued ends the wait by itself.
func (w *processWait) findsState(p *Platform, i int) bool {
	c := &w.causes[i]
	if c.event.keeping != keepsWhile || (i == 0 && !c.tray.hasAny(p)) {
		return false
	}
	return c.event.isTrue(p) && !c.event.isAmong(p, p.queue[p.heard+1:])
}

// oldestKept returns the index of the cause whose tray has the oldest entry, or -1. It leaves out
// states, and the events of commands that the process itself has under way.
func (w *processWait) oldestKept(p *Platform) int {
	first := -1
	for _, i := range w.events {
		c := &w.causes[i]
		if !c.tray.hasAny(p) || c.event.keeping == keepsWhile || c.own.stage(p) != noCommand {
			continue
		}
		if first < 0 || c.tray.oldest(p) < w.causes[first].tray.oldest(p) {
			first = i
		}
	}
	return first
}

// lookLater is for a wait that has found an entry which a signal can outdate. What the process has
// just done may yet do that, as when it makes a rule give the mover a new command. So the wait
// takes the entry only when the parts and rules have reacted.
func (pr *process) lookLater(p *Platform) {
	p.AtEnd(func() {
		p.depth = 0 // maxWaits ends a loop of such waits, and can name its line
		p.enqueue(pr.lookAgain, 0)
	})
}

// takeOldest ends the wait that the process is at, if its inbox has an entry for that wait.
func (pr *process) takeOldest(p *Platform) {
	w := pr.current(p)
	if p.removed || w == nil || pr.isWithdrawing(p, w) {
		return
	}
	if i := w.oldestKept(p); i >= 0 {
		w.causes[i].tray.take(p)
		pr.end(p, w, i, false)
	}
}

// dropFailures drops the events that tell why a command of a part has failed, since a wait has
// told the process of that failure.
func (pr *process) dropFailures(p *Platform, part *Slot) {
	for _, t := range pr.inbox {
		if t.part == part && t.event.ends == endsInFailure {
			t.clear(p)
		}
	}
}

// inboxDetails lists what the inbox holds, for people.
func (pr *process) inboxDetails(p *Platform) []sim.Field {
	var kept []string
	for _, t := range pr.inbox {
		if t.hasAny(p) && t.event.keeping != keepsWhile {
			kept = append(kept, fmt.Sprintf("%d %s", t.len(p), t.name))
		}
	}
	if kept == nil {
		return nil
	}
	return []sim.Field{{Name: "inbox", Value: strings.Join(kept, ", ")}}
}
