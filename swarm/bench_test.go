package swarm_test

import (
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// flock is a load for both a swarm and a plain loop. Birds see 1 m, have about ten neighbours, and
// fly as in the model vicsek.
type flock struct {
	birds, hawks, steps int
	// share is that of the space in which the birds start.
	share float64
	// If breeds is set, a bird with fewer than ten neighbours has a chick in every second step.
	breeds bool
}

const (
	hawkSight  = 30
	birdSpeed  = 0.2
	birdNoise  = math.Pi / 2
	birdsPerM2 = 10 / math.Pi
)

var flocks = map[string]flock{
	"even":   {birds: 100_000, share: 1, steps: 40},
	"crowd":  {birds: 1_000_000, share: 0.01, steps: 20},
	"hawks":  {birds: 100_000, hawks: 10, share: 1, steps: 40},
	"growth": {birds: 1, share: 1e-6, steps: 400, breeds: true},
}

// home returns the corner and the side of the square in which the birds start, and the side of the
// space.
func (f flock) home() (corner, side, space float64) {
	side = math.Sqrt(float64(f.birds) / birdsPerM2)
	space = side / math.Sqrt(f.share)
	return 0.43 * (space - side), side, space
}

type heading struct{ East, North float64 }

// asSwarm runs the flock, and returns the number of turns.
func (f flock) asSwarm(b *testing.B, workers int) float64 {
	corner, side, space := f.home()
	var turns *sim.Total
	start := func(t *swarm.Turn[heading], a *swarm.Agent[heading]) {
		a.Position = a.Position.Times(side / space).Plus(sim.Vec{X: corner, Y: corner})
		a.State.East, a.State.North = sim.Sincos(t.Rand().Uniform(0, 2*math.Pi))
	}
	fly := func(t *swarm.Turn[heading], a *swarm.Agent[heading]) {
		sums, count := t.SumNear()
		mean := sim.Atan2(a.State.East+sums[0], a.State.North+sums[1])
		east, north := sim.Sincos(mean + t.Rand().Normal(0, birdNoise))
		a.State = heading{east, north}
		a.Position = a.Position.Plus(sim.Vec{X: east, Y: north}.Times(birdSpeed))
		if f.breeds && count < 10 && t.Rand().Bernoulli(0.5) {
			t.Spawn(0, a.Position.Plus(sim.Vec{X: -north, Y: east}), heading{-north, east})
		}
		turns.Add(t.Context(), 1)
	}
	spec := swarm.Spec[heading]{
		Name: "birds", Sight: 1, Blocks: swarm.Dividing,
		Kinds: []swarm.Kind[heading]{{Name: "bird", Count: f.birds, Start: start, Step: fly}},
		Terms: []func(swarm.Agent[heading]) float64{
			func(a swarm.Agent[heading]) float64 { return a.State.East },
			func(a swarm.Agent[heading]) float64 { return a.State.North },
		},
	}
	if f.hawks > 0 {
		hawks := swarm.Kind[heading]{Name: "hawk", Count: f.hawks, Sight: hawkSight, Start: start, Step: fly}
		spec.Kinds = append(spec.Kinds, hawks)
	}
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: space, Y: space}}}
	_, p, err := program(plane, int64(f.steps), spec, func(b *sim.Builder, _ *swarm.Swarm[heading]) {
		turns = sim.DefineTotal(b, "turns", "1", "")
	})
	if err != nil {
		b.Fatal(err)
	}
	out, err := node.Run(b.Context(), p, node.Options{Regions: workers, Workers: workers})
	if err != nil {
		b.Fatal(err)
	}
	return turns.Of(out.Final(nil)).Sum
}

type flier struct{ x, y, east, north, sight float64 }

// asLoop is asSwarm for a plain loop with one random stream. In each step, it sorts the birds into
// cells as wide as their sight, which cover only the flock.
func (f flock) asLoop() (turns float64) {
	corner, side, _ := f.home()
	r := rand.New(rand.NewPCG(1, 2))
	var birds, sorted []flier
	for i := range f.birds + f.hawks {
		east, north := math.Sincos(2 * math.Pi * r.Float64())
		birds = append(birds, flier{corner + side*r.Float64(), corner + side*r.Float64(), east, north, 1})
		if i >= f.birds {
			birds[i].sight = hawkSight
		}
	}
	var starts []int32
	for range f.steps {
		low, high := birds[0].x, birds[0].x
		for i := range birds {
			if b := &birds[i]; b.x < low || b.y < low || b.x > high || b.y > high {
				low, high = min(low, b.x, b.y), max(high, b.x, b.y)
			}
		}
		n := int(high-low) + 1
		starts = slices.Grow(starts[:0], n*n+1)[:n*n+1]
		sorted = slices.Grow(sorted[:0], len(birds))[:len(birds)]
		clear(starts)
		for _, b := range birds {
			starts[int(b.y-low)*n+int(b.x-low)]++
		}
		for cell := range n * n {
			starts[cell+1] += starts[cell]
		}
		for _, b := range birds {
			cell := int(b.y-low)*n + int(b.x-low)
			starts[cell]--
			sorted[starts[cell]] = b
		}
		for i, b := range sorted {
			column, row, cells := int(b.x-low), int(b.y-low), int(b.sight)
			east, north, count := 0.0, 0.0, -1
			for y := max(row-cells, 0); y <= min(row+cells, n-1); y++ {
				for _, o := range sorted[starts[y*n+max(column-cells, 0)]:starts[y*n+min(column+cells+1, n)]] {
					if dx, dy := o.x-b.x, o.y-b.y; dx*dx+dy*dy <= b.sight*b.sight {
						east, north = east+o.east, north+o.north
						count++
					}
				}
			}
			east, north = math.Sincos(math.Atan2(east, north) + birdNoise*r.NormFloat64())
			b = flier{b.x + birdSpeed*east, b.y + birdSpeed*north, east, north, b.sight}
			birds[i] = b
			if f.breeds && count < 10 && r.Float64() < 0.5 {
				birds = append(birds, flier{b.x - north, b.y + east, -north, east, 1})
			}
		}
		turns += float64(len(sorted))
	}
	return turns
}

// reportMedian reports the median of a ratio whose sides run in turns.
func reportMedian(b *testing.B, ratio func() float64) {
	var ratios []float64
	for b.Loop() {
		ratios = append(ratios, ratio())
	}
	slices.Sort(ratios)
	b.ReportMetric(ratios[len(ratios)/2], "speedup")
	b.ReportMetric(0, "ns/op")
}

func (f flock) forThisTier() flock {
	if testing.Short() {
		f.birds, f.steps = (f.birds+19)/20, f.steps/4
	}
	return f
}

// BenchmarkAgainstLoop compares turns in a second of processor time, with setup, on one worker.
//
// The birds have about ten neighbours, and use SumNear and Dividing. The plain loop has one random
// stream, and sorts the birds into cells that cover only the flock. On a Xeon, the swarm has 0.97
// of its speed with evenly spread birds. It has 0.84 with a million birds in 1% of the space, or
// with ten hawks that see 30 times as far, and 1.3 while it grows from one bird.
func BenchmarkAgainstLoop(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	rate := func(run func() float64) float64 {
		runtime.GC()
		before := cputime.Now()
		turns := run()
		_, alone := cputime.Since(before)
		return turns / alone.Seconds()
	}
	for _, name := range []string{"even", "crowd", "hawks", "growth"} {
		b.Run(name, func(b *testing.B) {
			f := flocks[name].forThisTier()
			reportMedian(b, func() float64 { return rate(func() float64 { return f.asSwarm(b, 1) }) / rate(f.asLoop) })
		})
	}
}

// BenchmarkTwoWorkers compares two workers with one, in wall time.
func BenchmarkTwoWorkers(b *testing.B) {
	for _, name := range []string{"crowd", "growth"} {
		b.Run(name, func(b *testing.B) {
			seconds := func(workers int) float64 {
				defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(workers))
				started := time.Now()
				flocks[name].forThisTier().asSwarm(b, workers)
				return time.Since(started).Seconds()
			}
			reportMedian(b, func() float64 { return seconds(1) / seconds(2) })
		})
	}
}
