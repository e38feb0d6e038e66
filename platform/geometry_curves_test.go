package platform

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// randomPair returns two motions from metres to half the earth apart, often near a pole or the date
// line, and often with nearly the same velocity.
func randomPair(r *rand.Rand, g *geometry) (a, b sim.Motion) {
	size := func(low, high float64) float64 { return low * math.Pow(high/low, r.Float64()) }
	from := sim.Vec{X: size(1, 4e3), Y: size(1, 4e3)}
	if g.earth {
		from = sim.Vec{X: 180 - size(1e-3, 360), Y: 90 - size(1e-2, 180)}
	}
	a = g.Heading(from, 360*r.Float64(), float64(r.IntN(3))*size(0.1, 4e3), 0)
	b = g.Heading(g.Ahead(from, 360*r.Float64(), size(1, 2e7)), 360*r.Float64(), size(0.1, 4e3), 0)
	if r.IntN(3) == 0 {
		b.Vel = a.Vel.Times(1 + size(1e-6, 1e-2))
		if g.earth { // where this is the course
			b.Vel.X = math.Mod(b.Vel.X, 360)
		}
	}
	if r.IntN(2) == 0 {
		a.From.Z, b.From.Z = size(1, 1e4), size(1, 4e7)
		a.Vel.Z, b.Vel.Z = size(0.01, 100), size(0.01, 100)
	}
	return a, b
}

func TestCurvesHoldAllValuesOfTheirMeasures(t *testing.T) {
	box := sim.Box{Max: sim.Vec{X: 5e3, Y: 5e3, Z: 5e3}}
	spaces := []sim.Space{
		{Kind: sim.Plane, Dims: 3, Bounds: box},
		{Kind: sim.Torus, Dims: 3, Bounds: box, Periodic: [3]bool{true, true}},
		{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}},
	}
	for seed := range tier.Pick(3000, 100_000) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		spec := spaces[min(seed%5, 2)]
		space, err := spatial.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		w := &World{geometry: geometry{space: space, earth: spec.Kind == sim.Earth, slant: seed%5 == 4}}
		a, b := randomPair(r, &w.geometry)
		from := sim.Time(r.Int64N(int64(sim.Minute)))
		motions, until := w.pairOf(a, b, from)
		motions.reported = b
		to := min(from.Add(sim.FromSeconds(math.Pow(10, 7*r.Float64()-3))), max(from, until-2))
		p := &Platform{world: w, core: &core{Motion: a}}
		of := func(get contactMeasure) measure {
			return func(at sim.Time) float64 {
				p.frame.Now = at
				return get(p, &Contact{Motion: b, Time: at, Position: space.Position(b, at)})
			}
		}
		check := func(name string, curve func(measure) script.Curve, get contactMeasure) {
			bounds := curve(of(get))(from, to)
			for i := range sim.Time(17) {
				x := of(get)(from + (to-from)/16*i)
				if rounding := 1e-6 + 1e-10*math.Abs(x); !(bounds.Low-rounding <= x && x <= bounds.High+rounding) {
					t.Fatalf("seed %d: the %s %v is outside %+v from %v to %v\n%+v\n%+v", seed, name, x, bounds, from, to, a, b)
				}
			}
		}
		fixed := func(c script.Curve) func(measure) script.Curve { return func(measure) script.Curve { return c } }
		check("distance", fixed(motions.sensedDistance()),
			func(p *Platform, c *Contact) float64 { return w.Range(p.Position(), c.Position) })
		check("bearing", motions.bearing, (*Platform).bearingOf)
		check("elevation", motions.elevation, (*Platform).elevationOf)
		check("range rate", motions.rangeRate, (*Platform).rangeRate)
		check("aspect", motions.aspect, (*Platform).aspect)
		for axis := range 3 {
			check("coordinate", fixed(w.coordinateCurve(b, axis)),
				func(_ *Platform, c *Contact) float64 { return coordinate(c.Position, axis) })
		}
		if w.earth {
			check("course", fixed(w.courseCurve(b)), func(_ *Platform, c *Contact) float64 { return w.Course(b, c.Time) })
		}
	}
}
