package paging

import (
	"os"
	"slices"
	"unsafe"
)

const (
	// widestGap is the most bytes between two states that count as neighbours in a pass.
	widestGap = 8 << 10
	// aheadStep is the bytes that are requested at once. The system may ignore more.
	aheadStep = 128 << 10
	// mostAhead is how many bytes before their use pages are requested.
	mostAhead = 8 * aheadStep
	// mostRuns is the number of runs that a pass follows in one store.
	mostRuns = 16
)

// Pass reads ahead for a loop that visits many states, for as long as they follow each other in
// memory. A state that is not in memory otherwise costs a wait for each page of the system. It
// follows several runs of states at once, since a restore puts the states of each increment
// together, and spawns and migrations put states in between. A Pass is not safe for concurrent use.
type Pass struct {
	// runs is indexed by the numbers of the stores. The run that was visited last comes first.
	runs [][mostRuns]run
	// request is readAhead, except in tests.
	request func(address, bytes uintptr)
}

// run is a sequence of neighbouring states. Its fields are addresses.
type run struct {
	start, end uintptr
	// requested is the end of what has been read ahead.
	requested uintptr
}

// NewPass returns a pass over states of the file, or nil if f is nil.
func (f *File) NewPass() *Pass {
	if f == nil {
		return nil
	}
	return &Pass{request: readAhead}
}

// Visit announces the next state of a store, which the caller identifies by a small number. The
// state may also be on the heap.
func (p *Pass) Visit(store int, state unsafe.Pointer, size uintptr) {
	for len(p.runs) <= store {
		p.runs = append(p.runs, [mostRuns]run{})
	}
	at := uintptr(state)
	r := runFor(p.runs[store][:], at)
	r.end = at + size
	// What is read in vain after a run ends is at most twice as long as the run.
	length := r.end - r.start
	for length >= aheadStep && r.requested < r.end+min(length, mostAhead) {
		p.request(r.requested, aheadStep)
		r.requested += aheadStep
	}
}

// runFor moves the run that an address continues to the front, and returns it. If there is none, a
// new run replaces the one that was visited least recently.
func runFor(runs []run, at uintptr) *run {
	found := run{start: at, requested: at / aheadStep * aheadStep}
	i := slices.IndexFunc(runs, func(r run) bool { return r.end <= at && at <= r.end+widestGap })
	if i >= 0 {
		found = runs[i]
	} else {
		i = len(runs) - 1
	}
	copy(runs[1:], runs[:i])
	runs[0] = found
	return &runs[0]
}

// prepare has the system zero the first pages of a new piece together. Otherwise each would count
// as a major fault, and so as a wait for the disk.
func prepare(piece, size uintptr) {
	end := piece + min(size, mostAhead)
	for at := piece &^ uintptr(os.Getpagesize()-1); at < end; at += aheadStep {
		readAhead(at, min(aheadStep, end-at))
	}
}
