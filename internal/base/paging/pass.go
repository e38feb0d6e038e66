package paging

import (
	"os"
	"unsafe"
)

const (
	// widestGap is the most bytes between two states that count as neighbours in a pass.
	widestGap = 8 << 10
	// aheadStep is the bytes that are requested at once. The system may ignore more.
	aheadStep = 128 << 10
	// mostAhead is how many bytes before their use pages are requested.
	mostAhead = 8 * aheadStep
)

// Pass reads ahead for a loop that visits many states, for as long as they follow each other in
// memory. A state that is not in memory otherwise costs a wait for each page of the system. A Pass
// is not safe for concurrent use.
type Pass struct {
	// runs is indexed by the numbers of the stores.
	runs []run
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
		p.runs = append(p.runs, run{})
	}
	r, at := &p.runs[store], uintptr(state)
	if at < r.end || at > r.end+widestGap {
		*r = run{start: at, requested: at / aheadStep * aheadStep}
	}
	r.end = at + size
	// What is read in vain after a run ends is at most twice as long as the run.
	length := r.end - r.start
	for length >= aheadStep && r.requested < r.end+min(length, mostAhead) {
		p.request(r.requested, aheadStep)
		r.requested += aheadStep
	}
}

// prepare has the system zero the first pages of a new piece together. Otherwise each would count
// as a major fault, and so as a wait for the disk.
func prepare(piece, size uintptr) {
	end := piece + min(size, mostAhead)
	for at := piece &^ uintptr(os.Getpagesize()-1); at < end; at += aheadStep {
		readAhead(at, min(aheadStep, end-at))
	}
}
