package geodata

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// A lake with two islands, a pond on one of them, and a second lake that touches the first.
const lakes = `{"type":"MultiPolygon","coordinates":[
[[[0,0],[6,0],[6,6],[0,6]], [[1,1],[4,1],[4,4],[1,4]], [[4.5,4.5],[5.5,4.5],[5,5.5]]],
[[[2,2],[3,2],[3,3],[2,3]]],
[[[6,0],[9,3],[6,6]]]]}`

func TestCrossingsOfAnAreaEqualBruteForce(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, earth := range []bool{false, true} {
		space, crossings := mustSpace(t, earth), 0
		area, err := unite(space, mustRead(t, lakes, earth))
		if err != nil {
			t.Fatal(err)
		}
		place := func() sim.Vec { return sim.Vec{X: 11*r.Float64() - 1, Y: 8*r.Float64() - 1} }
		for range 40 {
			from, to := place(), place()
			m := space.Toward(from, to, space.Distance(from, to)/100, 0)
			in := func(at sim.Time) bool { return area.Contains(space.Position(m, at)) }
			for now := sim.Time(0); now != sim.Never; crossings++ {
				inside, next := in(now), area.NextEnter(m, now)
				if inside {
					next = area.NextLeave(m, now)
				}
				for at := now; at < min(next, m.Stop); at += sim.Time(sim.Second / 4) {
					if in(at) != inside {
						t.Fatalf("%+v: the crossing before %v is missed", m, at)
					}
				}
				if next != sim.Never && (in(next) == inside || in(next-1) != inside) {
					t.Fatalf("%+v: there is no crossing at %v", m, next)
				}
				now = next
			}
		}
		if crossings < 100 {
			t.Errorf("only %d crossings", crossings)
		}
	}
}

func TestAPolygonThatCrossesItselfIsNamed(t *testing.T) {
	f := mustRead(t, collection(feature(`"name":"bow"`, `{"type":"Polygon","coordinates":[[[0,0],[1,1],[1,0],[0,1]]]}`)), false)
	if _, err := unite(mustSpace(t, false), f); err == nil || !strings.Contains(err.Error(), `line 2: feature 1 ("bow"): ring 1 of polygon 1: `) {
		t.Error(err)
	}
}
