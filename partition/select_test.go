package partition

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
	"pgregory.net/rapid"
)

// sortedSplit finds, by sorting, the split across an axis whose lower side is nearest to its share
// of the weight.
func sortedSplit(points []Point, box sim.Box, axis int, share float64) (best candidate, ok bool) {
	slices.SortFunc(points, func(p, q Point) int { return cmp.Compare(coordinate(p.Pos, axis), coordinate(q.Pos, axis)) })
	total := 0.0
	for _, p := range points {
		total += p.Weight
	}
	equal := total == 0
	if equal {
		total = float64(len(points))
	}
	below := 0.0
	for i := 1; i < len(points); i++ {
		if below += points[i-1].Weight; equal {
			below = float64(i)
		}
		from, to := coordinate(points[i-1].Pos, axis), coordinate(points[i].Pos, axis)
		if from == to {
			continue
		}
		x := between(from, to)
		if !(coordinate(box.Min, axis) < x && x < coordinate(box.Max, axis)) {
			continue // between a point at the north pole and one a rounding error away
		}
		if off := math.Abs(below/total - share); !ok || off < best.off {
			best, ok = candidate{axis, x, off}, true
		}
	}
	return best, ok
}

// sortedBoxes is the oracle. It sorts the points and tries every split.
func sortedBoxes(b *builder, points []Point, box sim.Box, regions int) []sim.Box {
	if regions == 1 {
		return []sim.Box{box}
	}
	share := float64(regions/2) / float64(regions)
	best := candidate{off: inf}
	if len(points) > 0 {
		low, high, _ := extent(points)
		for _, axis := range b.longestFirst(low, high) {
			if c, ok := sortedSplit(points, box, axis, share); ok && best.off > shareTolerance && c.off < best.off {
				best = c
			}
		}
	}
	if best.off == inf {
		best, _ = b.splitSpace(points, box, share)
	}
	var lower, upper []Point
	for _, p := range points {
		if coordinate(p.Pos, best.axis) < best.at {
			lower = append(lower, p)
		} else {
			upper = append(upper, p)
		}
	}
	low, high := splitBox(box, &node{axis: int8(best.axis), at: best.at})
	return append(sortedBoxes(b, lower, low, regions/2), sortedBoxes(b, upper, high, regions-regions/2)...)
}

func TestBuildEqualsSorting(t *testing.T) {
	everywhere(t, func(t *rapid.T, s *spatial.Space) {
		b := &builder{space: s, axes: s.Spec().Dims}
		points := drawPoints(t, s)
		for i := range points {
			points[i].Weight = math.Round(points[i].Weight*1024) / 1024 // keeps sums exact
		}
		if s.Spec().Kind == sim.Earth {
			b.axes = 2
			if rapid.Bool().Draw(t, "pole") {
				points = append(points, Point{vec(0, 90, 0), 50}, Point{vec(0, math.Nextafter(90, 0), 0), 1})
			}
		}
		regions := rapid.IntRange(1, 20).Draw(t, "regions")
		got := mustBuild(t, s, points, regions).boxes
		if want := sortedBoxes(b, points, s.Everywhere(), regions); !slices.Equal(got, want) {
			t.Fatalf("regions %v, by sorting %v", got, want)
		}
	})
}

func TestLumpingDistantPointsChangesNoSplit(t *testing.T) {
	box, lumped := space(t, "plane2").Everywhere(), 0
	for seed := range uint64(600) {
		r := rand.New(rand.NewPCG(seed, 2))
		places := []int{2, 40, 300, 1 << 30}[r.IntN(4)]
		weightless := []float64{0, 0.5, 0.98}[r.IntN(3)]
		points := make([]Point, 256+r.IntN(500))
		for i := range points {
			points[i].Pos.X = math.Pow(float64(r.IntN(places)), float64(1+seed%3))
			if i == 0 || r.Float64() >= weightless {
				points[i].Weight = float64(1 + r.IntN(3))
			}
		}
		share := []float64{0.5, 1.0 / 3, 0.001}[r.IntN(3)]
		low, high, total := extent(points)
		near := lumpDistant(slices.Clone(points), 0, low.X, high.X, total, share)
		if len(near) < len(points) {
			lumped++
		}
		got, _ := splitAlong(near, box, 0, total, share)
		if want, _ := sortedSplit(points, box, 0, share); got != want {
			t.Fatalf("seed %d: the split is %v, and by sorting %v", seed, got, want)
		}
	}
	if lumped < 200 {
		t.Errorf("only %d cases were lumped", lumped)
	}
}

func TestQuantileIsLinear(t *testing.T) {
	const n = 1 << 17
	r := rand.New(rand.NewPCG(1, 2))
	for name, x := range map[string]func(i int) int{
		"rising":      func(i int) int { return i },
		"falling":     func(i int) int { return -i },
		"up and down": func(i int) int { return min(i, n-i) },
		"rows":        func(i int) int { return i / 512 },
		"columns":     func(i int) int { return i % 512 },
		"two places":  func(i int) int { return i % 2 },
		"one place":   func(int) int { return 7 },
		"scattered":   func(int) int { return r.IntN(n) },
	} {
		points := make([]Point, n)
		for i := range points {
			points[i] = Point{vec(float64(x(i)), 0, 0), 1}
		}
		if _, looks := quantile(points, 0, n, 0.5); looks > 6*n {
			t.Errorf("%s: %d looks at each point", name, looks/n)
		}
	}
}

// doneAfter is a context that is cancelled after a given number of calls to Err.
type doneAfter struct {
	context.Context
	left int
}

func (c *doneAfter) Err() error {
	if c.left--; c.left < 0 {
		return context.Canceled
	}
	return nil
}

func TestCutStopsOnCancellation(t *testing.T) {
	for cuts := range 7 {
		if m, err := Cut(&doneAfter{t.Context(), cuts}, space(t, "plane2"), nil, 8); m != nil || !errors.Is(err, context.Canceled) {
			t.Errorf("after %d cuts: %v", cuts, err)
		}
	}
}

// BenchmarkBuild partitions a million entities. On two EPYC cores, that takes 0.16 s for 4 regions
// and 0.4 s for 1,024.
func BenchmarkBuild(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2))
	points := make([]Point, 1_000_000)
	for i := range points {
		points[i] = Point{vec(r.Float64(), r.Float64(), 0), 1}
	}
	for _, regions := range []int{4, 1024} {
		b.Run(fmt.Sprint(regions), func(b *testing.B) {
			for b.Loop() {
				mustBuild(b, space(b, "plane2"), points, regions)
			}
		})
	}
}
