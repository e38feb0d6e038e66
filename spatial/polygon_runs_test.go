package spatial

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/sim"
)

// jagged returns the vertices of a polygon around p with enough sides for a tree.
func (k sketch) jagged(p sim.Vec) (vs []sim.Vec) {
	n := runLength*boxindex.Few + 1 + int(k.IntN(300))
	least := k.oneOf(0.3, 0.95)
	for i := range n {
		vs = append(vs, k.away(p, float64(i)*360/float64(n), k.size*k.Uniform(least, 1)))
	}
	return vs
}

// withoutIndex returns a copy of a polygon that looks at every side for every question.
func withoutIndex(h *Shape) *Shape {
	plain, o := *h, *h.outline
	plain.outline = &o
	o.runs = boxindex.New((len(o.vertices)+runLength-1)/runLength, func(int) boxindex.Box {
		return boxindex.At(-1e100, -1e100).With(1e100, 1e100)
	})
	return &plain
}

func TestTheIndexOfSidesChangesNoAnswer(t *testing.T) {
	crossings := 0
	forSketches(t, 10, func(t *testing.T, k sketch) {
		centre := k.position()
		vs := k.jagged(centre)
		h := must(k.s.Polygon(vs))
		if onMap, err := k.s.MapPolygon(vs); err == nil && k.Bernoulli(0.5) {
			h = onMap
		}
		plain := withoutIndex(h)
		corner := func() sim.Vec { return vs[k.IntN(int64(len(vs)))] }
		for range 5 {
			for _, p := range []sim.Vec{corner(), k.near(centre), vec(k.near(centre).X, corner().Y, 0)} {
				if h.Contains(p) != plain.Contains(p) {
					t.Fatalf("%v: Contains(%v) is %t with the index", vs, p, h.Contains(p))
				}
			}
			m := k.motion(k.near(centre), corner(), sim.Hour)
			for from, n := sim.Time(0), 0; from != sim.Never && n < 6; n++ {
				enter, leave := h.NextEnter(m, from), h.NextLeave(m, from)
				if enter != plain.NextEnter(m, from) || leave != plain.NextLeave(m, from) {
					t.Fatalf("%v: %#v enters at %v and leaves at %v only with the index", vs, m, enter, leave)
				}
				from = max(enter, leave)
				crossings++
			}
		}
	})
	if crossings < 500 {
		t.Errorf("only %d crossings were compared", crossings)
	}
}

func TestALargePolygonIsRefusedForItsLeftmostFault(t *testing.T) {
	forSketches(t, 3, func(t *testing.T, k sketch) {
		vs := k.jagged(k.position())
		o := must(k.s.Polygon(vs)).outline
		for range 2 {
			i, j := k.IntN(int64(len(vs))), k.IntN(int64(len(vs)))
			o.vertices[i], o.vertices[j] = o.vertices[j], o.vertices[i]
		}
		o.indexRuns()
		order := make([]int, len(vs))
		for i := range order {
			order[i] = i
		}
		slices.SortStableFunc(order, func(i, j int) int {
			a, b := o.side(i)
			c, d := o.side(j)
			if min(a.x, b.x) == min(c.x, d.x) {
				return 0
			}
			return int(math.Copysign(1, min(a.x, b.x)-min(c.x, d.x)))
		})
		var want error
		for n, i := range order {
			for _, j := range order[n+1:] {
				if want == nil {
					want = o.checkSides(vs, min(i, j), max(i, j))
				}
			}
		}
		if got := o.checkSimple(vs); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}

func TestBoundsHoldTheShape(t *testing.T) {
	forSketches(t, 100, func(t *testing.T, k sketch) {
		centre := k.position()
		vs := k.star(centre)
		shapes := []*Shape{must(k.s.Polygon(vs)), must(k.s.Circle(centre, k.size))}
		if onMap, err := k.s.MapPolygon(vs); err == nil {
			shapes = append(shapes, onMap)
		}
		for range 30 {
			vs = append(vs, k.near(centre), k.away(centre, k.Uniform(0, 360), k.size))
		}
		for _, h := range shapes {
			parts := k.s.Pieces(h.Bounds(), nil)
			for _, p := range vs {
				p = k.s.Wrap(p)
				holds := func(b sim.Box) bool { return b.Min.X <= p.X && p.X <= b.Max.X && b.Min.Y <= p.Y && p.Y <= b.Max.Y }
				if h.Contains(p) && !slices.ContainsFunc(parts, holds) {
					t.Fatalf("%v is in the shape around %v, but not in %v", p, centre, parts)
				}
			}
		}
	})
}
