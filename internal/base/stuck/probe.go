package stuck

import (
	"context"
	"runtime/pprof"
	"strconv"
	"sync"
	"sync/atomic"
	"weak"
)

// Region is what a Probe needs of its region. The methods are called on the goroutine that polls.
type Region interface {
	// Preempt makes the worker call Probe.AwaitReader after its current handler, before it changes
	// anything that Describe reads.
	Preempt()
	// Describe returns the call that a stack is in, with Age unset. The stack was taken after
	// Preempt, and belongs to the worker or to a goroutine that a handler has started.
	Describe(Stack) Call
}

// Probe lets a Watch observe the time slices of one region. The zero value is attached to no Watch.
type Probe struct {
	region Region
	label  string
	// inside and outside hold the labels of a worker during a time slice and after it.
	inside, outside context.Context
	// crossings counts the starts and ends of time slices, and so is odd during one.
	crossings atomic.Uint64
	// reading is set, and reader is locked, while the watch may read from the region.
	reading atomic.Bool
	reader  sync.Mutex

	// crossingsBefore is the value of crossings at the last poll. It is guarded by Watch.mu.
	crossingsBefore uint64
	// call holds the age of the current time slice, and the call that Watch.look last found in that
	// slice. It is guarded by Watch.mu.
	call Call
}

// Attach adds a region that has not run yet to the watch of ctx, if there is one.
func (p *Probe) Attach(ctx context.Context, r Region) {
	w, ok := ctx.Value(watchKey{}).(*Watch)
	if !ok {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.attached++
	p.region = r
	p.label = w.label + "/" + strconv.Itoa(w.attached)
	p.inside = withLabel(ctx, p.label)
	p.outside = withLabel(ctx, w.label)
	w.probes = append(w.probes, weak.Make(p))
}

// Enter starts a time slice on the calling goroutine.
func (p *Probe) Enter() {
	if p.region != nil {
		pprof.SetGoroutineLabels(p.inside)
		p.crossings.Add(1)
	}
}

// Leave ends the time slice.
func (p *Probe) Leave() {
	if p.region != nil {
		p.AwaitReader()
		p.crossings.Add(1)
		pprof.SetGoroutineLabels(p.outside)
	}
}

// AwaitReader blocks while the watch reads from the region.
func (p *Probe) AwaitReader() {
	if p.reading.Load() {
		p.awaitRelease()
	}
}

func (p *Probe) awaitRelease() {
	p.reader.Lock()
	defer p.reader.Unlock()
}

// hold keeps the worker from going beyond its current event, until release.
func (p *Probe) hold() {
	p.reader.Lock()
	p.reading.Store(true)
	p.region.Preempt()
}

func (p *Probe) release() {
	p.reading.Store(false)
	p.reader.Unlock()
}

// describe updates the call from stacks that were taken during the current hold.
func (p *Probe) describe(stacks []Stack) {
	var call Call
	for _, stack := range stacks {
		if !call.Found() {
			call = p.region.Describe(stack)
		}
	}
	call.Age = p.call.Age
	p.call = call
}
