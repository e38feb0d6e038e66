package rti

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
)

// A board is the brute-force model of regions: each is a set of the cells of an 8 by 8 grid.
type board struct {
	*stage
	rng   *rand.Rand
	cells [9]uint64
}

// creator gives r1 to r4 to the publisher, and r5 to r8 to the subscriber.
func creator(r int) string { return string("ab"[(r-1)/4]) }

// move gives a region new ranges. Every fourth lacks the dimension Y.
func (b *board) move(r int) {
	x, y := b.rng.IntN(6), b.rng.IntN(6)
	right, top := x+1+b.rng.IntN(3), y+1+b.rng.IntN(3)
	b.do("%s setRangeBounds r%d X %d:%d", creator(r), r, x, right)
	if r%4 != 0 {
		b.do("%s setRangeBounds r%d Y %d:%d", creator(r), r, y, top)
	}
	b.cells[r] = 0
	for i := range 64 {
		if x <= i%8 && i%8 < right && (r%4 == 0 || y <= i/8 && i/8 < top) {
			b.cells[r] |= 1 << i
		}
	}
	b.do("%s commitRegionModifications r%d", creator(r), r)
}

func (b *board) union(used [9]bool) (cells uint64) {
	for r, in := range used {
		if in {
			cells |= b.cells[r]
		}
	}
	return cells
}

func TestRegionsAgreeWithBruteForce(t *testing.T) {
	for seed := range uint64(30) {
		b := &board{stage: newStage(t), rng: rand.New(rand.NewPCG(seed, 0))}
		for r := 1; r <= 8; r++ {
			b.do("%s createRegion %s", creator(r), []string{"X", "X,Y"}[min(r%4, 1)])
			b.move(r)
		}
		// used has the regions of two attributes: for the subscription, and then for each object.
		var used [4][2][9]bool
		var known [4]bool
		names := []string{"place", "colour"}
		prefix := map[bool]string{true: "un"}
		b.do("a publishObjectClassAttributes Bus place,colour")
		for o := 1; o <= 3; o++ {
			b.do("a registerObjectInstanceWithRegions Bus place,colour/r%d", o)
			used[o][0][o], used[o][1][o] = true, true
		}
		for range 80 {
			r := 1 + b.rng.IntN(8)
			o := 1 + b.rng.IntN(3)
			a := b.rng.IntN(2)
			switch {
			case b.rng.IntN(3) > 0:
				b.move(r)
			case r <= 4:
				b.do("a %sassociateRegionsForUpdates o%d %s/r%d", prefix[used[o][a][r]], o, names[a], r)
				used[o][a][r] = !used[o][a][r]
			default:
				b.do("b %ssubscribeObjectClassAttributesWithRegions Vehicle %s/r%d", prefix[used[0][a][r]], names[a], r)
				used[0][a][r] = !used[0][a][r]
			}
			discoveries, updates := "", ""
			for i := range 6 {
				o, a := 1+i/2, i%2
				updates += fmt.Sprintf("a updateAttributeValues o%d %s:v\n", o, names[a])
				if cmp.Or(b.union(used[o][a]), math.MaxUint64)&b.union(used[0][a]) == 0 {
					continue
				}
				updates += fmt.Sprintf(" b reflectAttributeValues o%d %s:v\n", o, names[a])
				if !known[o] {
					discoveries += fmt.Sprintf(" b discoverObjectInstance o%d Vehicle\n", o)
				}
				known[o] = true
			}
			b.run(discoveries + updates)
		}
	}
}

// BenchmarkManyObjects moves one region and updates one object, among many with a region each.
func BenchmarkManyObjects(b *testing.B) {
	for _, n := range []int{1000, 100_000} {
		s := newStage(b)
		s.do("a publishObjectClassAttributes Bus place")
		for r := 1; r <= n; r++ {
			s.do("a createRegion X")
			s.do("a setRangeBounds r%d X %d:%d", r, r%1000, r%1000+1)
			s.do("a commitRegionModifications r%d", r)
			s.do("a registerObjectInstanceWithRegions Bus place/r%d", r)
		}
		s.run(fmt.Sprintf("b createRegion X\nb setRangeBounds r%d X 0:9\nb commitRegionModifications r%[1]d", n+1))
		s.do("b subscribeObjectClassAttributesWithRegions Bus place/r%d true", n+1)
		for i, mover := range []string{"publisher", "subscriber"} {
			b.Run(fmt.Sprintf("%s/%d", mover, n), func(b *testing.B) {
				for step := 0; b.Loop(); step++ {
					s.do("%c setRangeBounds r%d X %d:9", 'a'+i, 1+i*n, step%2)
					s.do("%c commitRegionModifications r%d", 'a'+i, 1+i*n)
					s.do("a updateAttributeValues o1 place:v")
					for s.poll("b") != nil {
					}
				}
			})
		}
	}
}
