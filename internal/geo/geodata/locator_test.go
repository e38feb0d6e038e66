package geodata

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// site is where the pieces of a random area lie: up to size from a centre, in coordinates.
type site struct {
	name   string
	space  sim.Space
	centre sim.Vec
	size   float64
}

func sites() []site {
	bounds := sim.Box{Max: sim.Vec{X: 1000, Y: 800}}
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: bounds}
	torus := sim.Space{Kind: sim.Torus, Dims: 2, Bounds: bounds, Periodic: [3]bool{true, true}}
	earth := sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}}
	return []site{
		{"plane", plane, sim.Vec{}, 500},
		{"far on a plane", plane, sim.Vec{X: 1e10, Y: -1e9}, 50},
		{"seams of a torus", torus, sim.Vec{}, 400},
		{"town", earth, sim.Vec{X: 25, Y: 60}, 0.02},
		{"antimeridian", earth, sim.Vec{X: 180, Y: -20}, 3},
		{"pole", earth, sim.Vec{X: 0, Y: 89}, 4},
		{"continents", earth, sim.Vec{}, 120},
	}
}

func (s site) near(r *sim.Rand, centre sim.Vec, distance float64) sim.Vec {
	return s.clamped(centre.Plus(sim.Vec{X: r.Uniform(-distance, distance), Y: r.Uniform(-distance, distance)}))
}

func (s site) clamped(at sim.Vec) sim.Vec {
	if s.space.Kind == sim.Earth {
		at.Y = max(-90, min(at.Y, 90))
	}
	return at
}

// shapes returns pieces that may overlap, of very different sizes and of both kinds of polygon.
func (s site) shapes(r *sim.Rand, space *spatial.Space, count int, centre sim.Vec, spread float64) (all []*spatial.Shape, centres []sim.Vec) {
	for len(all) < count {
		middle := s.near(r, centre, spread)
		radius := spread * math.Pow(0.02, r.Float64()) / 2
		var ring []sim.Vec
		for i := range 5 {
			sin, cos := math.Sincos(float64(i) * 2 * math.Pi / 5)
			ring = append(ring, s.clamped(middle.Plus(sim.Vec{X: sin, Y: cos}.Times(radius*r.Uniform(0.5, 1)))))
		}
		shape, err := space.Polygon(ring)
		if err != nil || r.Bernoulli(0.5) {
			shape, err = space.MapPolygon(ring)
		}
		if err == nil {
			all = append(all, shape)
			centres = append(centres, middle)
		}
	}
	return all, centres
}

func withoutLocators(a Area) Area {
	plain := Area{locator: Locator{count: len(a.pieces)}}
	for _, p := range a.pieces {
		plain.pieces = append(plain.pieces, piece{p.outline, p.holes, Locator{count: len(p.holes)}})
	}
	return plain
}

func TestAnAreaAnswersAsIfItAskedEveryPiece(t *testing.T) {
	for n, s := range sites() {
		t.Run(s.name, func(t *testing.T) {
			space, err := spatial.New(s.space)
			if err != nil {
				t.Fatal(err)
			}
			r := new(sim.NewRand(7, sim.EntityID(n)))
			crossings := 0
			for range tier.Pick(5, 50) {
				outlines, centres := s.shapes(r, space, 3+int(r.IntN(60)), s.centre, s.size)
				var polygons [][]*spatial.Shape
				for i, outline := range outlines {
					holes, _ := s.shapes(r, space, int(r.IntN(2)*r.IntN(12)), centres[i], s.size/8)
					polygons = append(polygons, append([]*spatial.Shape{outline}, holes...))
				}
				area := newArea(space, polygons)
				for range 20 {
					m := space.Toward(s.near(r, s.centre, 1.5*s.size), centres[r.IntN(int64(len(centres)))],
						math.Pow(1e4, r.Float64()), sim.Time(r.IntN(2)*int64(sim.Minute)))
					m.Stop = [...]sim.Time{m.Start, m.Stop, m.Stop, sim.Never}[r.IntN(4)]
					crossings += compareCrossings(t, space, area, m)
				}
			}
			if crossings < 100 {
				t.Errorf("only %d crossings were compared", crossings)
			}
		})
	}
}

func compareCrossings(t *testing.T, space *spatial.Space, area Area, m sim.Motion) (crossings int) {
	plain := withoutLocators(area)
	for from := sim.Time(0); crossings < 12; crossings++ {
		at := space.Position(m, from)
		got := [...]any{area.Contains(at), area.NextEnter(m, from), area.NextLeave(m, from)}
		enter, leave := plain.NextEnter(m, from), plain.NextLeave(m, from)
		if want := [...]any{plain.Contains(at), enter, leave}; got != want {
			t.Fatalf("%#v from %v: inside, entry and exit are %v, not %v", m, from, got, want)
		}
		if from = max(enter, leave); from == sim.Never {
			break
		}
	}
	return crossings
}

func TestASearchAsksOnlyTheThingsNearThePath(t *testing.T) {
	const side = 100
	space := mustSpace(t, true)
	locator := NewLocator(space, side*side, func(i int) sim.Box {
		at := sim.Vec{X: float64(i%side) / 100, Y: float64(i/side) / 100}
		return space.Around(sim.Box{Min: at, Max: at}, 100)
	})
	diagonal := space.Toward(sim.Vec{X: -5, Y: -5}, sim.Vec{X: 1, Y: 1}, 10, 0)
	diagonal.Stop = sim.Never
	asked := 0
	locator.earliest(diagonal, 0, sim.Never, func(int) sim.Time {
		asked++
		return sim.Never
	})
	if asked == 0 || asked > 2*side {
		t.Errorf("a path through %d by %d things asked %d", side, side, asked)
	}
}
