package spatial

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

func vertices(xy ...float64) (vs []sim.Vec) {
	for i := 0; i < len(xy); i += 2 {
		vs = append(vs, vec(xy[i], xy[i+1], 0))
	}
	return vs
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func forever(from, vel sim.Vec) sim.Motion { return sim.Motion{Stop: sim.Never, From: from, Vel: vel} }

// sketch draws shapes and motions in one space.
type sketch struct {
	*sim.Rand
	s     *Space
	earth bool
	// size is the largest radius of a polygon, in metres.
	size float64
}

func forSketches(t *testing.T, n int, check func(t *testing.T, k sketch)) {
	for i, name := range slices.Sorted(maps.Keys(specs())) {
		t.Run(name, func(t *testing.T) {
			k := sketch{Rand: new(sim.NewRand(26, sim.EntityID(i))), s: mustSpace(t, specs()[name]), earth: name == "earth"}
			cases := n
			if k.earth {
				cases *= 2
			}
			for range cases {
				b := k.s.spec.Bounds
				if k.size = 0.49 * min(b.Max.X-b.Min.X, b.Max.Y-b.Min.Y); k.earth {
					k.size = k.oneOf(30, 1e4, 1e6, 8e6)
				}
				check(t, k)
			}
		})
	}
}

func (k sketch) oneOf(xs ...float64) float64 { return xs[k.IntN(int64(len(xs)))] }

func (k sketch) position() (p sim.Vec) {
	for i := range 3 {
		lo, hi := at(k.s.spec.Bounds.Min, i), at(k.s.spec.Bounds.Max, i)
		set(&p, i, k.oneOf(lo, hi, k.Uniform(lo, hi), k.Uniform(lo, hi), k.Uniform(lo, hi)))
	}
	return p
}

// away returns the position at a course and a distance from p. It is not wrapped on a torus.
func (k sketch) away(p sim.Vec, course, distance float64) sim.Vec {
	if k.earth {
		return k.s.Position(forever(p, vec(course, distance, 0)), sim.Time(sim.Second))
	}
	return vec(p.X+distance*math.Sin(course*degree), p.Y+distance*math.Cos(course*degree), p.Z)
}

func (k sketch) near(p sim.Vec) sim.Vec {
	return k.away(p, k.Uniform(0, 360), k.Uniform(0, 1.3*k.size))
}

// star returns the vertices of a polygon around p, which is mostly concave.
func (k sketch) star(p sim.Vec) (vs []sim.Vec) {
	n := 4 + int(k.IntN(9))
	for i := range n {
		vs = append(vs, k.away(p, (float64(i)+k.Uniform(0, 0.9))*360/float64(n), k.size*k.Uniform(0.1, 1)))
	}
	if k.Bernoulli(0.5) {
		slices.Reverse(vs)
	}
	return vs
}

// motion returns a motion from one position through another, which takes about span to cover
// several times the size. It may start late, stop early, or stand.
func (k sketch) motion(from, through sim.Vec, span sim.Duration) sim.Motion {
	start := sim.Time(float64(span) * k.oneOf(0, 0, k.Uniform(-0.2, 0.3)))
	m := k.s.Toward(from, through, k.size*k.oneOf(4, k.Uniform(1, 15))/span.Seconds(), start)
	switch k.IntN(10) {
	case 0:
		m.Stop = m.Start
	case 1, 2:
	case 3, 4:
		m.Stop = m.Start.Add(sim.Duration(k.Uniform(0, float64(span))))
	default:
		m.Stop = sim.Never
	}
	if k.earth && k.Bernoulli(0.2) {
		m.Vel.X, m.Vel.Y = m.Vel.X+180, -m.Vel.Y
	}
	return m
}

// encounter is a motion and something that it can be inside of.
type encounter struct {
	what         string
	inside       func(t sim.Time) bool
	enter, leave func(from sim.Time) sim.Time
	// marginal reports whether rounding decides on inside. It is nil for a polygon, whose border is
	// wider than that.
	marginal func(t sim.Time) bool
}

func meet(h *Shape, m sim.Motion, what any) encounter {
	return encounter{
		what:   fmt.Sprintf("%v, %#v", what, m),
		inside: func(t sim.Time) bool { return h.Contains(h.space.Position(m, t)) },
		enter:  func(t sim.Time) sim.Time { return h.NextEnter(m, t) },
		leave:  func(t sim.Time) sim.Time { return h.NextLeave(m, t) },
	}
}

func (k sketch) encounter(span sim.Duration) encounter {
	s, centre := k.s, k.position()
	from, through := k.near(centre), k.near(centre)
	if k.Bernoulli(0.5) {
		vs := k.star(centre)
		i := int(k.IntN(int64(len(vs))))
		switch k.IntN(5) {
		case 0:
			from, through = vs[i], vs[(i+1)%len(vs)]
		case 1:
			from = vs[i]
		case 2:
			through = vs[i]
		}
		return meet(must(s.Polygon(vs)), k.motion(from, through, span), vs)
	}
	radius := k.size * k.oneOf(k.Uniform(0, 0.2), k.Uniform(0, 1), k.Uniform(0, 2.4))
	switch course := k.Uniform(0, 360); k.IntN(5) {
	case 0:
		from = k.away(centre, course, radius)
	case 1: // a graze, or nearly one
		through = k.away(centre, 0, radius*k.oneOf(1, 0.999, 1.001))
		from = k.away(through, 270, k.size/2)
	case 2:
		from.Z += k.Uniform(-1, 1) * k.size
	}
	m, other := k.motion(from, through, span), sim.At(centre)
	e := meet(must(s.Circle(centre, radius)), m, fmt.Sprint(centre, radius))
	distance := func(t sim.Time) float64 { return s.Distance(s.Position(m, t), s.Position(other, t)) }
	if k.Bernoulli(0.6) {
		if other = k.motion(centre, k.near(centre), span); k.Bernoulli(0.2) {
			other.Vel = m.Vel // in formation
		}
		if k.earth {
			other.Stop = min(other.Stop, sim.Time(50*span)) // or many searches take thousands of laps
		}
		e = encounter{
			what:   fmt.Sprintf("%#v within %v of %#v", m, radius, other),
			inside: func(t sim.Time) bool { return distance(t) <= radius },
			enter:  func(t sim.Time) sim.Time { return s.NextWithin(m, other, radius, t) },
			leave:  func(t sim.Time) sim.Time { return s.NextBeyond(m, other, radius, t) },
		}
	}
	rounding := 1e-12
	if k.earth {
		rounding = 2e-7
	}
	e.marginal = func(t sim.Time) bool { return math.Abs(distance(t)-radius) < rounding }
	return e
}

// follow asks for entries and exits in turn, as a model does, and compares the state that they
// imply with the one at every step from tick from to end. It returns the number of crossings.
func (e encounter) follow(t *testing.T, from, end, step sim.Time) (crossings int) {
	t.Helper()
	for now, sample := from, from; now < end; crossings++ {
		inside, same, other := e.inside(now), e.leave, e.enter
		if inside {
			same, other = other, same
		}
		next := other(now)
		if same(now) != now || next <= now || next != sim.Never && (e.inside(next) == inside || e.inside(next-1) != inside) {
			t.Fatalf("%s: inside is %t at %d, and said to change at %d", e.what, inside, now, next)
		}
		for ; sample < min(next, end); sample += step {
			if e.inside(sample) != inside && (e.marginal == nil || !e.marginal(sample)) {
				t.Fatalf("%s: inside is %t at %d, and said to change at %d, but has changed at %d", e.what, inside, now, next, sample)
			}
		}
		if now = next; crossings > 200 {
			t.Fatalf("%s: crosses again and again, at %d", e.what, now)
		}
	}
	return crossings - 1
}

func TestShapeCrossingsEqualAScan(t *testing.T) {
	// The shortest span is scanned tick by tick. In the longest, many ticks have the same position.
	for _, span := range []sim.Duration{300, 10 * sim.Second, 1e7 * sim.Second} {
		t.Run(span.String(), func(t *testing.T) {
			cases, crossings := 0, 0
			forSketches(t, tier.Pick(40, 200), func(t *testing.T, k sketch) {
				from := sim.Time(float64(span) * k.oneOf(0, k.Uniform(-0.3, 0.5), k.Uniform(0, 3)))
				crossings += k.encounter(span).follow(t, from, from.Add(span), sim.Time(span/300))
				cases++
			})
			if t.Log(crossings, "crossings in", cases, "cases"); crossings < cases/2 {
				t.Error("too few cases cross a border")
			}
		})
	}
}

// On a lattice, motions often hit vertices and run along sides.
func TestPolygonCrossingsOnALatticeEqualAScan(t *testing.T) {
	r, simple := sim.NewRand(26, 1), 0
	whole := func(n int64) float64 { return float64(r.IntN(2*n+1) - n) }
	bounds := box(-8, -7, 0, 8, 6, 0)
	for _, spec := range []sim.Space{
		{Kind: sim.Plane, Dims: 2, Bounds: bounds},
		{Kind: sim.Torus, Dims: 2, Bounds: bounds, Periodic: [3]bool{true, true}},
		{Kind: sim.Torus, Dims: 2, Bounds: bounds, Periodic: [3]bool{false, true}},
	} {
		s := mustSpace(t, spec)
		for range tier.Pick(800, 4000) {
			vs := make([]sim.Vec, 3+r.IntN(5))
			for i := range vs {
				vs[i] = vec(6+whole(3), whole(3)-5, 0)
			}
			h, err := s.Polygon(vs)
			if want := isSimple(vs); (err == nil) != want {
				t.Fatalf("%v: simple is %t, but the error is %v", vs, want, err)
			} else if !want {
				continue
			}
			simple++
			m := forever(vec(6+whole(5), whole(5)-5, 0), vec(whole(2)*5e8, whole(2)*5e8, 0))
			meet(h, m, vs).follow(t, 0, 100, 1)
		}
	}
	if simple < tier.Pick(400, 2000) {
		t.Errorf("only %d polygons are simple", simple)
	}
}

// isSimple is exact for whole coordinates.
func isSimple(vs []sim.Vec) bool {
	if vs[0] == vs[len(vs)-1] {
		vs = vs[1:]
	}
	n := len(vs)
	turn := func(a, b, p sim.Vec) float64 { return (b.X-a.X)*(p.Y-a.Y) - (b.Y-a.Y)*(p.X-a.X) }
	for i, a := range vs {
		b := vs[(i+1)%n]
		for j, c := range vs {
			d := vs[(j+1)%n]
			touches := j != i && j != (i+1)%n && turn(a, b, c) == 0 && (c.X-a.X)*(c.X-b.X)+(c.Y-a.Y)*(c.Y-b.Y) <= 0
			if touches || turn(a, b, c)*turn(a, b, d) < 0 && turn(c, d, a)*turn(c, d, b) < 0 {
				return false
			}
		}
	}
	return n >= 3
}

// Seen from inside, the vertices go once around the compass.
func TestPolygonContainsWhatItWindsAround(t *testing.T) {
	forSketches(t, 100, func(t *testing.T, k sketch) {
		centre := k.position()
		vs := k.star(centre)
		h := must(k.s.Polygon(vs))
		for range 30 {
			p := k.away(centre, k.Uniform(0, 360), k.Uniform(0, k.size))
			course := func(v sim.Vec) float64 {
				if k.earth {
					return courseTo(p, v)
				}
				return bearing(v.X-p.X, v.Y-p.Y)
			}
			sum := 0.0
			for i, v := range vs {
				sum += math.Remainder(course(vs[(i+1)%len(vs)])-course(v), 360)
			}
			if p.Z = 1e4; h.Contains(p) != (math.Abs(sum) > 180) {
				t.Fatalf("%v winds %v degrees around %v, but Contains is %t", vs, sum, p, h.Contains(p))
			}
			if k.earth && h.Contains(vec(p.X+180, -p.Y, 0)) {
				t.Fatalf("%v contains the antipode of %v", vs, p)
			}
		}
	})
}

func TestAMotionAlongASideStaysInside(t *testing.T) {
	forSketches(t, 100, func(t *testing.T, k sketch) {
		vs := k.star(k.position())
		h, m := must(k.s.Polygon(vs)), k.s.Toward(vs[0], vs[1], k.size/100, 0)
		if k.s.spec.Kind == sim.Torus { // Toward might take the other way round
			m = sim.Motion{Stop: sim.Time(100 * sim.Second), From: vs[0], Vel: vec((vs[1].X-vs[0].X)/100, (vs[1].Y-vs[0].Y)/100, 0)}
		}
		for i := range sim.Time(20) {
			if at := m.Stop / 20 * i; !h.Contains(k.s.Position(m, at)) || h.NextLeave(m, at) < m.Stop-100 {
				t.Fatalf("%v: %v is outside at %d, or leaves at %d", vs, m, at, h.NextLeave(m, at))
			}
		}
	})
}

// At a walking pace, rounding moves a position on the earth back and forth by several ticks' way.
func TestASlowMotionCrossesOnce(t *testing.T) {
	k := sketch{Rand: new(sim.NewRand(26, 2)), s: mustSpace(t, earthSpec()), earth: true}
	for range 200 {
		centre, course := k.position(), k.Uniform(0, 360)
		m := k.s.Toward(k.away(centre, course, 100), k.away(centre, course+170, 100), 0.05, 0)
		other := k.s.Toward(centre, k.away(centre, course+90, 10), 0.001, 0)
		triangle := []sim.Vec{k.away(centre, 0, 70), k.away(centre, 120, 70), k.away(centre, 240, 70)}
		for _, e := range []encounter{
			meet(must(k.s.Circle(centre, 50)), m, centre),
			meet(must(k.s.Polygon(triangle)), m, triangle),
			{
				what:   fmt.Sprint(m, other),
				inside: func(t sim.Time) bool { return k.s.Distance(k.s.Position(m, t), k.s.Position(other, t)) <= 50 },
				enter:  func(t sim.Time) sim.Time { return k.s.NextWithin(m, other, 50, t) },
				leave:  func(t sim.Time) sim.Time { return k.s.NextBeyond(m, other, 50, t) },
			},
		} {
			if n := e.follow(t, 0, m.Stop, m.Stop/10); n != 2 {
				t.Fatalf("%s: %d crossings", e.what, n)
			}
		}
	}
}

func TestATinyShapeIsFoundAfterManyLaps(t *testing.T) {
	s, r, most := mustSpace(t, specs()["tinyring"]), sim.NewRand(26, 3), 0
	for i := range 20 {
		const radius = 2e-6
		slope, y := r.Uniform(-1, 1), r.Uniform(0.1, 0.9)
		// The diamond is hit by the lines that pass its middle within the radius along y.
		h, reach := must(s.Polygon(vertices(radius, 0, 0, radius, -radius, 0, 0, -radius))), radius
		if i%2 == 0 {
			h, reach = must(s.Circle(sim.Vec{}, radius)), radius*math.Hypot(1, slope)
		}
		lap := 0
		for x := y; math.Abs(x-math.Round(x)) > reach; x = y + slope*float64(lap) {
			lap++
		}
		got := h.NextEnter(forever(vec(0, y, 0), vec(float64(1-i/10*2), slope, 0)), 0)
		if most = max(most, lap); math.Abs(got.Seconds()-float64(lap)) > 2*radius {
			t.Errorf("slope %v from %v: enters after %v s, want %d", slope, y, got.Seconds(), lap)
		}
	}
	if most < 4*maxLaps {
		t.Errorf("at most %d laps were needed", most)
	}
}

func TestStepsOnCircleEqualCounting(t *testing.T) {
	const period = 30.0
	for i := range int(period * period * 6) {
		x, step, width := float64(i%period), float64(i/period%period), float64(i/period/period)
		want := inf
		for n := period; n >= 0; n-- {
			if math.Mod(x+n*step, period) <= width {
				want = n
			}
		}
		if got := stepsOnCircle(x, step, width, period); got != want {
			t.Fatalf("from %v by %v into [0, %v]: %v steps, want %v", x, step, width, got, want)
		}
	}
}

func TestShapeCrossingsKnown(t *testing.T) {
	earth, torus := mustSpace(t, earthSpec()), mustSpace(t, specs()["torus2"])
	plane, room := mustSpace(t, specs()["plane2"]), mustSpace(t, specs()["plane3"])
	const perDegree, never = degree * EarthRadius, -1
	disc, ball := must(plane.Circle(vec(0, 0, 9), 5)), must(room.Circle(vec(0, 0, 0), 5))
	u := vertices(0, 0, 6, 0, 6, 4, 4, 4, 4, 1, 2, 1, 2, 4, 0, 4, 0, 0)
	east := vec(1, 0, 0)
	for _, c := range []struct {
		name string
		h    *Shape
		m    sim.Motion
		// want lists the seconds of entry, exit, entry and so on.
		want []float64
	}{
		{"chord", disc, forever(vec(-10, 3, 0), east), []float64{6, 14, never}},
		{"tangent", disc, forever(vec(-10, 5, 0), vec(1e3, 0, 0)), []float64{0.01, 0.01, never}},
		{"from the border inwards", disc, forever(vec(-5, 0, 0), east), []float64{0, 10, never}},
		{"from the border outwards", disc, forever(vec(5, 0, 0), east), []float64{0, 0, never}},
		{"stops on the border", disc, sim.Motion{Stop: 5e9, From: vec(-10, 0, 0), Vel: east}, []float64{5, never}},
		{"stops a tick short", disc, sim.Motion{Stop: 5e9 - 1, From: vec(-10, 0, 0), Vel: east}, []float64{never}},
		{"height counts in a ball", ball, forever(vec(-10, 0, 4), east), []float64{7, 13, never}},
		{"but not in a polygon", must(room.Polygon(u)), forever(vec(-1, 2, 99), vec(1, 0, 7)), []float64{1, 3, 5, 7, never}},
		{"climbs in a polygon", must(room.Polygon(u)), forever(vec(1, 2, 0), vec(0, 0, 7)), []float64{0, never}},
		{"along two sides", must(plane.Polygon(u)), forever(vec(-1, 4, 0), east), []float64{1, 3, 5, 7, never}},
		{"touches a vertex", must(plane.Polygon(u)), forever(vec(-1, 1, 0), vec(1, -1, 0)), []float64{1, 1, never}},
		{"circle on the seam", must(torus.Circle(vec(49, 10, 0), 3)), forever(vec(0, 10, 0), east), []float64{46, 52, 146, 152}},
		{"polygon on the seam", must(torus.Polygon(vertices(45, 0, 55, 0, 50, 10))), forever(vec(0, 82, 0), east), []float64{46, 54, 146}},
		{"closed path", must(torus.Circle(vec(25, 3, 0), 1)), forever(vec(0, 3, 0), vec(10, 8, 0)), []float64{never}},
		{"covers the torus", must(torus.Circle(vec(0, 0, 0), 65)), forever(vec(0, 3, 0), vec(3, 1, 0)), []float64{0, never}},
		{"circle on the antimeridian", must(earth.Circle(vec(180, 0, 0), 2*perDegree)), forever(vec(170, 0, 9e3), vec(90, perDegree, 5)), []float64{8, 12, 368}},
		{"polygon on the antimeridian", must(earth.Polygon(vertices(175, -5, -175, -5, -175, 5, 175, 5))), forever(vec(-170, 0, 0), vec(270, perDegree, 0)), []float64{5, 15, 365}},
		{"polygon on the pole", must(earth.Polygon(vertices(0, 80, 90, 80, 180, 80, -90, 80))), forever(vec(0, 70, 0), vec(0, perDegree, 0)), []float64{10, 30, 370}},
		{"around the polygon", must(earth.Polygon(vertices(0, 80, 90, 80, 180, 80, -90, 80))), forever(vec(0, 0, 0), vec(90, perDegree, 0)), []float64{never}},
		{"most of the earth", must(earth.Circle(vec(0, 0, 0), 170*perDegree)), forever(vec(0, 0, 0), vec(30, perDegree, 0)), []float64{0, 170, 190}},
	} {
		now, next, then := sim.Time(0), c.h.NextEnter, c.h.NextLeave
		for i, want := range c.want {
			now = next(c.m, now)
			if (now == sim.Never) != (want == never) || want != never && math.Abs(now.Seconds()-want) > 2.5e-9 {
				t.Errorf("%s: crossing %d is at %v, want %v s", c.name, i, now, want)
			}
			next, then = then, next
		}
	}
}

func TestOneAircraftCatchesUpWithAnotherAfterManyLaps(t *testing.T) {
	s := mustSpace(t, earthSpec())
	a, b := forever(vec(0, 0, 0), vec(90, 250.01, 0)), forever(vec(90, 0, 0), vec(90, 250, 0))
	const gap = math.Pi / 2 * EarthRadius
	within := s.NextWithin(a, b, 5000, 0)
	beyond := s.NextBeyond(a, b, 5000, within)
	if math.Abs(within.Seconds()-(gap-5000)/0.01) > 0.1 || math.Abs(beyond.Seconds()-(gap+5000)/0.01) > 0.1 {
		t.Errorf("within 5 km from %v s to %v s", within.Seconds(), beyond.Seconds())
	}
	if b.Vel = a.Vel; s.NextWithin(a, b, 5000, 0) != sim.Never {
		t.Error("at the same speed, one catches up")
	}
}

func TestBadShapesAreRefused(t *testing.T) {
	earth, torus, plane := mustSpace(t, earthSpec()), mustSpace(t, specs()["torus2"]), mustSpace(t, specs()["plane2"])
	refusal := func(_ *Shape, err error) error { return err }
	for want, err := range map[string]error{
		"radius: -1 m":                   refusal(plane.Circle(sim.Vec{}, -1)),
		"radius: NaN m":                  refusal(plane.Circle(sim.Vec{}, math.NaN())),
		"centre: latitude: 91":           refusal(earth.Circle(vec(0, 91, 0), 1)),
		"vertices: 0 given":              refusal(plane.Polygon(nil)),
		"vertices: 2 given":              refusal(plane.Polygon(vertices(0, 0, 1, 1, 0, 0))),
		"vertex 2 (+Inf, 0): x: +Inf":    refusal(plane.Polygon(vertices(0, 0, inf, 0, 1, 1))),
		"vertex 3 (190, 1): longitude":   refusal(earth.Polygon(vertices(170, 0, 175, 0, 190, 1))),
		"vertex 2 (100, 0): is 100 m":    refusal(torus.Polygon(vertices(0, 0, 100, 0, 1, 1))),
		"more than 85 degrees":           refusal(earth.Polygon(vertices(0, 0, 120, 0, -120, 1))),
		"vertex 3 (1, 0): is at the sam": refusal(plane.Polygon(vertices(0, 0, 1, 0, 1, 0, 1, 1))),
		"same place as vertex 2 (0, 90)": refusal(earth.Polygon(vertices(0, 80, 0, 90, 50, 90, 50, 80))),
		"vertex 2 (1, 1): lies on the s": refusal(plane.Polygon(vertices(0, 0, 1, 1, 2, 2))),
		"vertex 4 (2, 0): lies on the s": refusal(plane.Polygon(vertices(0, 0, 4, 0, 4, 4, 2, 0, 0, 4))),
		"vertex 1 (179, 0): the side to vertex 2 (-179, 1) crosses the side from vertex 3 (-179, 0) to vertex 4 (179, 1)": refusal(
			earth.Polygon(vertices(179, 0, -179, 1, -179, 0, 179, 1))),
	} {
		if _, ok := errors.AsType[*Error](err); !ok || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// FuzzShapes checks that no floats make a shape panic, hang or contradict itself.
func FuzzShapes(f *testing.F) {
	names := slices.Sorted(maps.Keys(specs()))
	for kind := range uint8(len(names)) {
		f.Add(kind, 0.5, 0.25, math.NaN(), inf, 1.0, 1.0, int64(math.MinInt64), int64(math.MaxInt64))
		f.Add(kind, 0.5, 0.25, 0.1, 1e308, -1e308, 1e-308, int64(math.MinInt64), int64(-5))
		f.Add(kind, 0.5, 0.25, 0.0, 1e-200, 1e-310, 0.0, int64(0), int64(1)<<62)
	}
	f.Fuzz(func(t *testing.T, kind uint8, a, b, c, d, e, g float64, start, now int64) {
		s, from := mustSpace(t, specs()[names[int(kind)%len(names)]]), sim.Time(now)
		m := sim.Motion{Start: sim.Time(start), Stop: sim.Never, From: vec(b, c, a), Vel: vec(d, e, g)}
		s.NextWithin(m, forever(vec(a, b, c), vec(g, a, d)), c, from)
		s.NextBeyond(m, forever(vec(a, b, c), vec(g, a, d)), c, from)
		circle, _ := s.Circle(vec(a, b, 0), c)
		polygon, _ := s.Polygon(vertices(0, 0, a, 0, b, a))
		for _, h := range []*Shape{circle, polygon} {
			if h == nil {
				continue
			}
			for inside, at := range map[bool]sim.Time{true: h.NextEnter(m, from), false: h.NextLeave(m, from)} {
				is := func(t sim.Time) bool { return h.Contains(s.Position(m, t)) == inside }
				if at < from || at != sim.Never && (!is(at) || at > from && is(at-1)) {
					t.Errorf("inside is said to become %t at %d", inside, at)
				}
			}
		}
	})
}

func BenchmarkShapeCrossing(b *testing.B) {
	for _, name := range []string{"plane2", "torus2", "earth"} {
		k := sketch{Rand: new(sim.NewRand(26, 4)), s: mustSpace(b, specs()[name]), earth: name == "earth", size: 30}
		centre := vec(10, 40, 0)
		m, other := k.s.Toward(k.away(centre, 20, 35), centre, 1, 0), k.s.Toward(centre, k.away(centre, 50, 10), 0.2, 0)
		circle, polygon := must(k.s.Circle(centre, 20)), must(k.s.Polygon(k.star(centre)))
		for i, search := range []func() sim.Time{
			func() sim.Time { return circle.NextEnter(m, 0) },
			func() sim.Time { return polygon.NextEnter(m, 0) },
			func() sim.Time { return k.s.NextWithin(m, other, 20, 0) },
		} {
			b.Run(name+"/"+[]string{"circle", "polygon", "pair"}[i], func(b *testing.B) {
				for b.Loop() {
					search()
				}
			})
		}
	}
}
