package main

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The benchmarks alternate between the two sides of a ratio and report medians, because machines
// are shared and noisy.
//
//	go test ./examples/flock -run XXX -bench . -benchtime 5x -timeout 30m

// flockOf returns a flock in which a bird sees about seen others. It is too noisy to gather.
func flockOf(birds, seen int) params {
	const area = 1000 // for each bird, in square metres
	return params{Birds: birds, Side: math.Sqrt(area * float64(birds)), Sight: math.Sqrt(area * float64(seen) / math.Pi), Noise: 90}
}

// measuredSeconds returns the simulated time over which a flock is measured.
func measuredSeconds(p params) int {
	if testing.Short() {
		return 6
	}
	return max(6, 2_000_000/p.Birds)
}

// discardSink drops observations. Having a sink makes the engine collect and order them.
type discardSink struct{}

func (discardSink) Observe([]sim.Observation) error { return nil }

// engineRate returns the engine's updates per second, with one processor per worker. It subtracts a
// run of the first three simulated seconds, in which the birds set off.
func engineRate(b *testing.B, p params, regions, workers int) float64 {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(workers))
	until := func(seconds int) (events, took float64) {
		runtime.GC()
		prog, err := sim.NewProgram(model(), &p, sim.Space{}, 1, sim.Time(seconds)*sim.Time(sim.Second))
		if err != nil {
			b.Fatal(err)
		}
		out, err := node.Run(context.Background(), prog, node.Options{Regions: regions, Workers: workers, Sink: discardSink{}})
		if err != nil {
			b.Fatal(err)
		}
		return float64(out.Events), out.Elapsed.Seconds()
	}
	first, early := until(3)
	all, took := until(3 + measuredSeconds(p))
	return (all - first) / (took - early)
}

// loopRate returns the updates per second of a hand-written loop. All birds turn at the same
// moment, share one random stream, and find their neighbours unordered in a grid of cells as wide
// as their sight.
func loopRate(p params) float64 {
	type flier struct{ x, y, vx, vy float64 }
	random := rand.New(rand.NewPCG(1, 2))
	birds, sorted := make([]flier, p.Birds), make([]flier, p.Birds)
	for i := range birds {
		east, north := math.Sincos(2 * math.Pi * random.Float64())
		birds[i] = flier{p.Side * random.Float64(), p.Side * random.Float64(), speed * east, speed * north}
	}
	side, sight, n := p.Side, p.Sight, int(p.Side/p.Sight)
	perMetre := float64(n) / side
	cell := func(x float64) int { return min(int(x*perMetre), n-1) }
	// beside wraps a cell index around the torus. It also returns the offset that moves the cell's
	// birds next to the others.
	beside := func(c int) (int, float64) {
		switch c {
		case -1:
			return n - 1, -side
		case n:
			return 0, side
		}
		return c, 0
	}
	start := make([]int32, n*n+1)
	begun := time.Now()
	for range measuredSeconds(p) {
		clear(start)
		for _, f := range birds {
			start[cell(f.y)*n+cell(f.x)]++
		}
		for c := range n * n {
			start[c+1] += start[c]
		}
		for _, f := range birds {
			c := cell(f.y)*n + cell(f.x)
			start[c]--
			sorted[start[c]] = f
		}
		for i, f := range sorted {
			east, north, cx, cy := 0.0, 0.0, cell(f.x), cell(f.y)
			for y := cy - 1; y <= cy+1; y++ {
				row, up := beside(y)
				for x := cx - 1; x <= cx+1; x++ {
					column, right := beside(x)
					for _, o := range sorted[start[row*n+column]:start[row*n+column+1]] {
						if dx, dy := o.x+right-f.x, o.y+up-f.y; dx*dx+dy*dy <= sight*sight {
							east, north = east+o.vx, north+o.vy
						}
					}
				}
			}
			east, north = math.Sincos(math.Atan2(east, north) + p.Noise*math.Pi/180*random.NormFloat64())
			x, y := f.x+speed*east, f.y+speed*north
			birds[i] = flier{x - side*math.Floor(x/side), y - side*math.Floor(y/side), speed * east, speed * north}
		}
	}
	return float64(p.Birds*measuredSeconds(p)) / time.Since(begun).Seconds()
}

// compare reports two rates, in thousands of updates per second, and the ratio of the second to the
// first.
func compare(b *testing.B, firstName, secondName string, first, second func() float64) {
	figures := map[string][]float64{}
	for b.Loop() {
		x, y := first(), second()
		for unit, figure := range map[string]float64{firstName + "-k/s": x / 1e3, secondName + "-k/s": y / 1e3, "ratio": y / x} {
			figures[unit] = append(figures[unit], figure)
		}
	}
	for unit, list := range figures {
		slices.Sort(list)
		b.ReportMetric(list[len(list)/2], unit)
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkAgainstLoop compares the engine on one processor with the hand-written loop.
//
// The loop has unordered neighbours, one random stream and no digest. The engine collects and
// orders observations, but writes no files. On an EPYC core, the engine has 0.39 of the loop's
// speed with 1,000 birds, 0.29 with 10,000, and 0.27 to 0.29 with 100,000 or a million. With 50
// birds in sight in place of 10, the ratio for 10,000 is 0.38.
func BenchmarkAgainstLoop(b *testing.B) {
	for _, c := range []struct{ birds, seen int }{{1000, 10}, {10_000, 10}, {100_000, 10}, {1_000_000, 10}, {10_000, 50}} {
		if testing.Short() && c.birds > 10_000 {
			continue
		}
		b.Run(fmt.Sprintf("birds=%d,seen=%d", c.birds, c.seen), func(b *testing.B) {
			p := flockOf(c.birds, c.seen)
			compare(b, "loop", "engine", func() float64 { return loopRate(p) }, func() float64 { return engineRate(b, p, 1, 1) })
		})
	}
}

// BenchmarkTwoWorkers compares two workers with one.
//
// On two EPYC cores, 100,000 birds in two or four regions gain 1.4 to 1.8; each region must also
// update its ghosts. The ratio varies by a fifth with contention for the shared cache.
func BenchmarkTwoWorkers(b *testing.B) {
	p := flockOf(100_000, 10)
	for _, regions := range []int{2, 4} {
		b.Run(fmt.Sprintf("regions=%d", regions), func(b *testing.B) {
			compare(b, "one", "two", func() float64 { return engineRate(b, p, 1, 1) }, func() float64 { return engineRate(b, p, regions, 2) })
		})
	}
}

// BenchmarkGrowth measures how the cost of an update grows with ten times the birds.
//
// On an EPYC core, the factors up to 10,000, 100,000 and a million birds are 1.34, 1.11 and 1.22.
func BenchmarkGrowth(b *testing.B) {
	for birds := 1000; birds <= 100_000 && (birds == 1000 || !testing.Short()); birds *= 10 {
		b.Run(fmt.Sprintf("birds=%d", birds), func(b *testing.B) {
			few, many := flockOf(birds, 10), flockOf(10*birds, 10)
			compare(b, "many", "few", func() float64 { return engineRate(b, many, 1, 1) }, func() float64 { return engineRate(b, few, 1, 1) })
		})
	}
}
