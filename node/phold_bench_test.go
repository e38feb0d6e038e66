package node_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Since machines are shared and noisy, each iteration of these benchmarks runs both sides of a
// comparison, and the medians of the rates and ratios are reported. Run them with
//
//	go test ./node -run XXX -bench PHOLD -benchtime 7x -timeout 30m

func pholdProgram(t testing.TB, entities int64, end sim.Duration) *sim.Program {
	return pholdWithLookahead(t, entities, 100*sim.Millisecond, end)
}

// runPHOLD returns the outcome and the events per second, excluding setup. Start events are not
// counted, although their time is.
func runPHOLD(t testing.TB, entities int64, end sim.Duration, o node.Options) (*node.Outcome, float64) {
	out, err := node.Run(context.Background(), pholdProgram(t, entities, end), o)
	if err != nil {
		t.Fatal(err)
	}
	return out, float64(out.Events-uint64(entities)) / out.Elapsed.Seconds()
}

// barePHOLD is a hand-written PHOLD without an engine: a 4-ary heap of (time, receiver), the states
// in one slice, and the same random draws. It keeps neither a digest nor the order of simultaneous
// events.
func barePHOLD(entities, end int64) (events int64, rate float64) {
	const lookahead, above = int64(100 * sim.Millisecond), sim.Duration(900 * sim.Millisecond)
	states := make([]bareState, entities)
	heap := make(bareHeap, 0, entities)
	for i := range states {
		states[i].rng = sim.NewRand(1, sim.EntityID(i+1))
		heap = heap.push(bareEvent{int64(states[i].rng.ExpDuration(sim.Second)), int64(i)})
	}
	start := time.Now()
	for heap[0].t < end {
		e := heap[0]
		s := &states[e.to]
		s.count++
		events++
		to := e.to
		if s.rng.Float64() < 0.5 {
			if to = s.rng.IntN(entities - 1); to >= e.to {
				to++
			}
		}
		heap.replaceTop(bareEvent{e.t + lookahead + int64(s.rng.ExpDuration(above)), to})
	}
	return events, float64(events) / time.Since(start).Seconds()
}

type bareState struct {
	rng   sim.Rand
	count int64
}

type bareEvent struct {
	t  int64
	to int64
}

// bareHeap is a 4-ary heap by time.
type bareHeap []bareEvent

func (h bareHeap) push(e bareEvent) bareHeap {
	h = append(h, e)
	i := len(h) - 1
	for i > 0 && h[(i-1)/4].t > e.t {
		h[i] = h[(i-1)/4]
		i = (i - 1) / 4
	}
	h[i] = e
	return h
}

func (h bareHeap) replaceTop(e bareEvent) {
	i := 0
	for {
		c := 4*i + 1
		if c >= len(h) {
			break
		}
		best := c
		for k := c + 1; k < min(c+4, len(h)); k++ {
			if h[k].t < h[best].t {
				best = k
			}
		}
		if h[best].t >= e.t {
			break
		}
		h[i] = h[best]
		i = best
	}
	h[i] = e
}

// pholdEnd returns the end time at which n entities have handled at least twelve million events.
func pholdEnd(n int64) sim.Duration {
	return sim.Duration(max(12e6/float64(n), 12) * float64(sim.Second))
}

func pholdSizes() []int64 {
	if testing.Short() {
		return []int64{16384}
	}
	return []int64{1024, 16384, 262144, 1000000}
}

// BenchmarkPHOLDOneRegion compares one region on one worker with barePHOLD.
//
// The baseline makes the same random draws, but has no digest and breaks no ties. Setup is left
// out; the engine's start events are timed but not counted.
//
// An event takes 615 instructions. That is the difference between runs of 65 s and 5 s, divided by
// the additional events:
//
//	GODEBUG=asyncpreemptoff=1 GOMAXPROCS=1 GOGC=off valgrind --tool=cachegrind --cache-sim=no \
//		simnode run phold --regions 1 --end 65s
func BenchmarkPHOLDOneRegion(b *testing.B) {
	for _, n := range pholdSizes() {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var bares, engines, ratios []float64
			for range b.N {
				_, bare := barePHOLD(n, int64(pholdEnd(n)))
				runtime.GC()
				_, engine := runPHOLD(b, n, pholdEnd(n), node.Options{Regions: 1, Workers: 1})
				runtime.GC()
				bares, engines, ratios = append(bares, bare), append(engines, engine), append(ratios, engine/bare)
			}
			b.ReportMetric(median(bares)/1e6, "bare-Mev/s")
			b.ReportMetric(median(engines)/1e6, "engine-Mev/s")
			b.ReportMetric(median(ratios), "x-bare")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// BenchmarkPHOLDTwoWorkers compares two workers on one run with the machine's ceiling: two
// concurrent, independent runs with one worker each.
//
// On two EPYC cores, two regions reach about the ceiling from 262,144 entities on. With 16,384, the
// case that the time slice and the spin duration are tuned for, runs vary from 0.64 to 1.08 of the
// ceiling. With 1,024 the share is 0.44: a lookahead holds about 5 µs of work per worker, too
// little to share.
func BenchmarkPHOLDTwoWorkers(b *testing.B) {
	for _, n := range pholdSizes() {
		for _, regions := range []int{2, 4, 8} {
			b.Run(fmt.Sprintf("%d/regions=%d", n, regions), func(b *testing.B) {
				var ceilings, engines, ratios []float64
				for range b.N {
					ceiling := sideBySide(b, n)
					runtime.GC()
					_, engine := runPHOLD(b, n, pholdEnd(n), node.Options{Regions: regions, Workers: 2})
					runtime.GC()
					ceilings, engines, ratios = append(ceilings, ceiling), append(engines, engine), append(ratios, engine/ceiling)
				}
				b.ReportMetric(median(ceilings)/1e6, "ceiling-Mev/s")
				b.ReportMetric(median(engines)/1e6, "engine-Mev/s")
				b.ReportMetric(median(ratios), "x-ceiling")
				b.ReportMetric(0, "ns/op")
			})
		}
	}
}

// sideBySide returns the summed rate of two independent runs at once.
func sideBySide(b *testing.B, n int64) float64 {
	programs := [2]*sim.Program{pholdProgram(b, n, pholdEnd(n)), pholdProgram(b, n, pholdEnd(n))}
	var rates [2]float64
	var both sync.WaitGroup
	for i, p := range programs {
		both.Go(func() {
			if out, err := node.Run(context.Background(), p, node.Options{Regions: 1, Workers: 1}); err == nil {
				rates[i] = float64(out.Events-uint64(n)) / out.Elapsed.Seconds()
			}
		})
	}
	both.Wait()
	return rates[0] + rates[1]
}

func median(x []float64) float64 {
	x = slices.Clone(x)
	slices.Sort(x)
	return x[len(x)/2]
}
