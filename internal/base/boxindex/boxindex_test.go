package boxindex

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestSearchesEqualAScanAndVisitLittleElse(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	whole := func(n int) float64 { return float64(r.IntN(n)) } // so that boxes touch, and values tie
	for _, count := range []int{0, 1, Few, Few + 1, 100, 5000} {
		boxes := make([]Box, count)
		for i := range boxes {
			x, y := whole(200), whole(200)
			boxes[i] = At(x, y).With(x+whole(4), y-whole(4))
		}
		index := New(count, func(i int) Box { return boxes[i] })
		check := func(search string, visited map[int]bool, wanted func(Box) bool) {
			for i, box := range boxes {
				if wanted(box) != visited[i] && (wanted(box) || count > Few) {
					t.Fatalf("%s of %d: the visit to %v is %t", search, count, box, visited[i])
				}
			}
		}
		for range 50 {
			q := At(whole(200), whole(200)).With(whole(200), whole(200))
			visited := map[int]bool{}
			index.Overlapping(q, func(i int) bool {
				visited[i] = true
				return true
			})
			check("Overlapping", visited, func(b Box) bool {
				return b.Min[0] <= q.Max[0] && q.Min[0] <= b.Max[0] && b.Min[1] <= q.Max[1] && q.Min[1] <= b.Max[1]
			})

			dx, dy := whole(7)-3, whole(7)-3
			f := Slope(func(x, y float64) float64 { return dx*x + dy*y })
			low := f(whole(200), whole(200))
			clear(visited)
			index.Between(f, low, low+2, func(i int) { visited[i] = true })
			check("Between", visited, func(b Box) bool {
				least, most := f.within(b.Min, b.Max)
				return least <= low+2 && most >= low
			})

			// An item is the diagonal of its box, so the box often promises more than the item has.
			rangeOf := func(i int) (least, most float64) {
				a, b := f(boxes[i].Min[0], boxes[i].Min[1]), f(boxes[i].Max[0], boxes[i].Max[1])
				return min(a, b), max(a, b)
			}
			wantLeast, wantMost := math.Inf(1), math.Inf(-1)
			for i := range boxes {
				least, most := rangeOf(i)
				wantLeast, wantMost = min(wantLeast, least), max(wantMost, most)
			}
			visits := 0
			least, most := index.Range(f, func(i int) (float64, float64) {
				visits++
				return rangeOf(i)
			})
			if least != wantLeast || most != wantMost || visits > 30 {
				t.Fatalf("Range of %d is %v to %v after %d visits, not %v to %v", count, least, most, visits, wantLeast, wantMost)
			}
		}
	}
}
