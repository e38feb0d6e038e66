package node_test

import (
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// threadedCluster runs the Parts of a testCluster with real workers. Each member and the
// coordinator has a goroutine, and they communicate through queues. Only the network is missing.
type threadedCluster struct {
	*testCluster
	members     []*mailbox
	coordinator *mailbox
	atCap       chan sim.Time
	frames      atomic.Int64
	grants      int
	// capSignalled is set once the floor has been sent on atCap.
	capSignalled bool
}

// must panics on an error, since a goroutine that exited alone would leave the others waiting.
func (e *threadedCluster) must(err error) {
	if err != nil {
		panic(err)
	}
}

// mailbox is an unbounded queue of functions for one goroutine to run.
type mailbox struct {
	mu   sync.Mutex
	todo []func()
	bell chan struct{}
	wake atomic.Bool
}

func newMailbox() *mailbox { return &mailbox{bell: make(chan struct{}, 1)} }

func (b *mailbox) put(f func()) {
	b.mu.Lock()
	b.todo = append(b.todo, f)
	b.mu.Unlock()
	b.ring()
}

func (b *mailbox) ring() {
	select {
	case b.bell <- struct{}{}:
	default:
	}
}

func (b *mailbox) take() []func() {
	b.mu.Lock()
	defer b.mu.Unlock()
	todo := b.todo
	b.todo = nil
	return todo
}

func newThreadedCluster(t testing.TB, members, each int, program func() *sim.Program, sink sim.Sink, observe bool) *threadedCluster {
	e := &threadedCluster{coordinator: newMailbox(), atCap: make(chan sim.Time, 1)}
	for range members {
		e.members = append(e.members, newMailbox())
	}
	e.testCluster = newTestClusterWith(t, 1, members, each, program, sink, func(m int, o *node.PartOptions) {
		o.Wake = func() {
			e.members[m].wake.Store(true)
			e.members[m].ring()
		}
		o.Observe, o.Trace = observe, observe
	})
	return e
}

// run runs to the end and returns the outcome and how long the events took.
func (e *threadedCluster) run() (*node.Outcome, time.Duration) {
	var group sync.WaitGroup
	quit := make(chan struct{})
	loop := func(b *mailbox, after func()) {
		for {
			select {
			case <-quit:
				return
			case <-b.bell:
				for _, f := range b.take() {
					f()
				}
				after()
			}
		}
	}
	start := time.Now()
	for m, b := range e.members {
		e.parts[m].Start()
		group.Go(func() {
			loop(b, func() {
				if b.wake.Swap(false) {
					e.send(m)
				}
			})
		})
	}
	group.Go(func() { loop(e.coordinator, e.solve) })
	e.late = nil
	e.coordinator.put(func() {})
	for {
		floor := <-e.atCap
		if min(e.cap, floor) >= e.shape.End {
			break
		}
		done := make(chan struct{})
		e.coordinator.put(func() {
			e.cut(floor)
			e.capSignalled = false
			close(done)
		})
		<-done
	}
	elapsed := time.Since(start)
	close(quit)
	group.Wait()
	for m, p := range e.parts {
		p.Stop()
		e.sendNow(m)
	}
	return e.finish(e.shape.End, control.EndReached), elapsed
}

func (e *threadedCluster) send(m int) {
	got := e.parts[m].Collect()
	e.must(got.Fault)
	for _, b := range got.Batches {
		e.frames.Add(1)
		e.members[b.To].put(func() { e.must(e.parts[b.To].Receive(m, b.Number, b.Data)) })
	}
	if got.Observations != nil {
		e.coordinator.put(func() {
			e.nextObs[m]++
			e.must(e.merger.Take(m, e.nextObs[m], got.Observations))
		})
	}
	if got.Changed {
		e.coordinator.put(func() { e.must(e.solver.ReportAll(got.Reports)) })
	}
}

func (e *threadedCluster) sendNow(m int) {
	if got := e.parts[m].Collect(); got.Observations != nil {
		e.nextObs[m]++
		e.must(e.merger.Take(m, e.nextObs[m], got.Observations))
	}
}

// solve sends the grants that let a region advance.
func (e *threadedCluster) solve() {
	e.late = nil
	if floor := e.solver.Floor(); floor >= e.cap && e.solver.Drained() {
		if !e.capSignalled {
			e.capSignalled = true
			e.atCap <- floor
		}
		return
	}
	for m := range e.parts {
		var list []lbts.Grant
		for i, owner := range e.owner {
			if owner != m {
				continue
			}
			if g := e.solver.Grant(i, nil); g.Bound > e.given(i) && g.Bound > e.solver.Effective(i) {
				e.last[i] = g.Bound
				list = append(list, g)
			}
		}
		if len(list) > 0 {
			e.grants++
			e.members[m].put(func() { e.must(e.parts[m].Grant(list)) })
		}
	}
}

func (c *testCluster) given(i int) sim.Time {
	if c.last == nil {
		c.last = make([]sim.Time, len(c.owner))
	}
	return c.last[i]
}

// TestPartsWithWorkers runs random models on several Parts, each with its own workers and
// goroutine.
//
//simnode:race
func TestPartsWithWorkers(t *testing.T) {
	seeds := uint64(20)
	if tier.IsReduced() {
		seeds = 6
	}
	for seed := range seeds {
		want := runReference(tameProgram(t, seed))
		got := &tape{}
		e := newThreadedCluster(t, 3, 2, func() *sim.Program { return tameProgram(t, seed) }, got, true)
		out, _ := e.run()
		if out.Digest != want.digest || out.Events != want.events {
			t.Errorf("seed %d: digest %x after %d events; reference %x, %d", seed, out.Digest, out.Events, want.digest, want.events)
		}
		if i := firstDifference(got.lines, want.tape.lines); i >= 0 {
			t.Fatalf("seed %d: observation %d: %s\nreference: %s", seed, i, lineAt(got.lines, i), lineAt(want.tape.lines, i))
		}
	}
}

// BenchmarkPHOLDParts compares four members in one process, without a network, with a plain run on
// two workers. It measures the overhead of dividing a run among members.
func BenchmarkPHOLDParts(b *testing.B) {
	for _, n := range []int64{16384, 262144} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var ones, parts, ratios, frames []float64
			for range b.N {
				_, one := runPHOLD(b, n, pholdEnd(n), node.Options{Regions: 4, Workers: 2})
				runtime.GC()
				e := newThreadedCluster(b, 4, 1, func() *sim.Program { return pholdProgram(b, n, pholdEnd(n)) }, nil, false)
				runtime.GC()
				out, elapsed := e.run()
				rate := float64(out.Events-uint64(n)) / elapsed.Seconds()
				ones, parts, ratios = append(ones, one), append(parts, rate), append(ratios, rate/one)
				frames = append(frames, float64(out.Events)/float64(e.frames.Load()))
			}
			b.ReportMetric(median(ones)/1e6, "one-Mev/s")
			b.ReportMetric(median(parts)/1e6, "parts-Mev/s")
			b.ReportMetric(median(ratios), "x-one")
			b.ReportMetric(median(frames), "events/frame")
			b.ReportMetric(0, "ns/op")
		})
	}
}
