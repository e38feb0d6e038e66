package spatial

import (
	"cmp"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// sceneOracle pairs a scene with the data needed to answer its queries by brute force.
type sceneOracle struct {
	*Scene
	*rand.Rand
	t *testing.T
	// shown is indexed by ID minus 1. An invisible entity has no motion.
	shown []sim.Seen
	time  sim.Time
	// Entities stay within a share of the bounds around a home, on a lattice if it has steps.
	// Metres is about that length.
	home          sim.Vec
	share, metres float64
	steps         float64
	// pace is the usual speed.
	pace float64
	// odd is the share of entities that are unlike the others.
	odd float64
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func newSceneOracle(t *testing.T, spec sim.Space, seed uint64) *sceneOracle {
	r, b := rand.New(rand.NewPCG(seed, 7)), spec.Bounds
	s := &sceneOracle{Scene: NewScene(mustSpace(t, spec)), Rand: r, t: t, shown: make([]sim.Seen, pick(r, 1, 30, 400, 400, 1500, 5000))}
	for i := range spec.Dims { // seams, poles and the antimeridian as often as not
		set(&s.home, i, at(b.Min, i)+pick(r, 0, 1, r.Float64(), r.Float64())*(at(b.Max, i)-at(b.Min, i)))
	}
	s.share, s.steps = pick(r, 1, 1, 0.125, 0x1p-10, 0x1p-22), pick(r, 0.0, 0, 0, 1, 16)
	if s.metres = s.share * (b.Max.X - b.Min.X); spec.Kind == sim.Earth {
		s.metres *= degree * EarthRadius
	}
	s.pace, s.odd = s.metres*pick(r, 0, 1e-4, 1e-3, 1e-2, 0.3), pick(r, 0, 0.01, 0.3)
	s.time = pick(r, 0, 0, sim.Time(36500*sim.Day))
	return s
}

func (s *sceneOracle) somewhere() (p sim.Vec) {
	b := s.space.spec.Bounds
	for i := range s.space.spec.Dims {
		u := s.Float64() - 0.5
		if s.steps > 0 { // equally far and coincident
			u = math.Round(u*s.steps) / s.steps
		}
		set(&p, i, at(s.home, i)+u*s.share*(at(b.Max, i)-at(b.Min, i)))
	}
	if g, c := &s.cells, &s.chart; g.start != nil && s.IntN(8) == 0 { // on the corner of a cell
		at := c.point(s.space.Wrap(p))
		x, y := math.Round(at.x*g.columns.perMetre)/g.columns.perMetre, math.Round(at.y*g.rows.perMetre)/g.rows.perMetre
		if p.X, p.Y = x, y; c.earth {
			z := math.Copysign(math.Sqrt(max(0, EarthRadius*EarthRadius-x*x-y*y)), at.z)
			p.X, p.Y = lonLat(c.east.times(x).plus(c.north.times(y)).plus(c.up.times(z)))
		}
	}
	return p
}

// change adds, turns, moves, hides or removes an entity.
func (s *sceneOracle) change(i int) {
	id, e := sim.EntityID(i+1), &s.shown[i]
	m := sim.Motion{Start: s.time, Stop: pick(s.Rand, sim.Never, s.time+sim.Time(s.Int64N(4e9))), From: s.somewhere()}
	if e.Motion != nil {
		switch s.IntN(8) {
		case 0:
			s.Remove(s.Find(id))
			e.Motion = nil
			return
		case 1:
			s.Hide(s.Find(id))
			e.Motion = nil
			return
		case 2, 3, 4, 5:
			m.From = s.space.Position(*e.Motion, s.time)
		}
	}
	speed := s.pace
	if s.Float64() < s.odd {
		speed = pick(s.Rand, 0, 2*speed, s.metres, 1e9*s.metres)
		m.Start += sim.Time(pick(s.Rand, 0, 1e9, -1e9, -1e17))
		m.From.X += s.metres * pick(s.Rand, 0, 0, 5, 1e5, 1e30)
		m.From.Z += pick(s.Rand, 0, s.metres/9)
	}
	course := pick(s.Rand, 0, 90, 180, 360*s.Float64())
	east, north := sincosDegrees(course)
	if m.Vel = vec(speed*east, speed*north, 0); s.chart.earth {
		m.Vel = vec(course, speed, 1)
	} else if s.chart.hasZ {
		m.Vel.Z = pick(s.Rand, 0, speed)
	}
	*e = sim.Seen{ID: id, Motion: &m, Kind: pick[uint16](s.Rand, 0, 0, 0, 1, 63), Public: sim.Body{D: pick(s.Rand, 0, s.Uint64())}}
	s.Show(s.Enter(id), &m, e.Kind, &e.Public, s.time)
}

// ask compares one query of each sort with brute force.
func (s *sceneOracle) ask() {
	q := Query{Now: s.time, Center: s.somewhere(), Kinds: pick(s.Rand, sim.AnyKind, sim.AnyKind, 1, 1<<63, 4)}
	centre, self := q.Center, pick(s.Rand, s.shown...)
	if self.Motion != nil {
		if q.Self, q.FromSelf = s.Find(self.ID), s.IntN(2) == 0; q.FromSelf {
			centre = s.space.Position(*self.Motion, s.time)
		}
		s.Expect(q.Self)
		s.ExpectShow(q.Self)
		s.ExpectNear(q.Self, pick(s.Rand, 0, s.metres, inf))
	}
	var want []sim.Seen
	for _, e := range s.shown {
		if e.Motion != nil && e.ID != self.ID && q.Kinds>>e.Kind&1 != 0 {
			e.Position = s.space.Position(*e.Motion, s.time)
			e.Distance = s.space.Distance(centre, e.Position)
			want = append(want, e)
		}
	}
	slices.SortFunc(want, func(a, b sim.Seen) int { return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.ID, b.ID)) })
	corner := s.somewhere()
	if len(want) > 0 { // Put an entity exactly on the edge, or just beyond it.
		edge := want[s.IntN(min(len(want), pick(s.Rand, 3, 10, 10, 200)))]
		q.Radius, corner = pick(s.Rand, edge.Distance, edge.Distance, math.Nextafter(edge.Distance, 0)), edge.Position
	}
	near := slices.DeleteFunc(slices.Clone(want), func(e sim.Seen) bool { return e.Distance > q.Radius })
	first := s.Near(&q)
	s.gather(q, centre, near) // which must leave that list alone
	first = slices.Clone(first)
	if s.IntN(2) == 0 {
		q.Radius = inf
	} else {
		want = slices.Clone(near)
	}
	k := s.IntN(12)
	s.equal("Nearest", q, s.Nearest(&q, k), want[:min(k, len(want))])
	side := s.share * (s.space.spec.Bounds.Max.Y - s.space.spec.Bounds.Min.Y) * pick(s.Rand, 0.001, 0.03, 0.3)
	b := box(corner.X, corner.Y, -inf, corner.X+side, corner.Y+side*s.Float64(), inf)
	want = slices.DeleteFunc(want, func(e sim.Seen) bool { return !s.space.Contains(b, e.Position) })
	slices.SortFunc(want, func(a, b sim.Seen) int { return cmp.Compare(a.ID, b.ID) })
	s.equal("Within", q, s.Within(&q, b), want)
	s.equal("Near", q, first, near) // its motions have outlived two queries
	s.Release()
}

// gather compares the terms of a query with the entities that it must find.
func (s *sceneOracle) gather(q Query, centre sim.Vec, want []sim.Seen) {
	c, excess := sim.NewContext(nil), map[exactsum.Term]int{}
	c.Bind(&sim.Program{Space: s.space.spec})
	for _, term := range s.Gather(&q, 0) {
		excess[term]++
	}
	for _, e := range want {
		excess[exactsum.Term{Offset: c.Offset(s.space.Wrap(centre), e.Position), Distance: e.Distance, Public: e.Public}]--
	}
	for term, n := range excess {
		if n != 0 {
			s.t.Errorf("Gather %+v: %+v comes %d times too often", q, term, n)
			return
		}
	}
}

// locate compares the positions of some entities, computed together, with those of their motions.
func (s *sceneOracle) locate() {
	var handles []Handle
	var want []sim.Vec
	for _, e := range s.shown[:min(len(s.shown), 100)] {
		if e.Motion != nil {
			handles, want = append(handles, s.Find(e.ID)), append(want, s.space.Position(*e.Motion, s.time))
		}
	}
	got := make([]sim.Vec, len(handles))
	if s.Positions(handles, s.time, got); !slices.Equal(got, want) {
		s.t.Errorf("positions %v, want %v", got, want)
	}
}

func (s *sceneOracle) equal(what string, q Query, got, want []sim.Seen) {
	bits := func(e sim.Seen) [4]uint64 {
		return [4]uint64{math.Float64bits(e.Distance), math.Float64bits(e.Position.X), math.Float64bits(e.Position.Y), math.Float64bits(e.Position.Z)}
	}
	for i := range min(len(got), len(want)) {
		if g, w := got[i], want[i]; g.ID != w.ID || bits(g) != bits(w) || *g.Motion != *w.Motion || g.Kind != w.Kind || g.Public != w.Public {
			s.t.Errorf("%s %+v: number %d is %+v, want %+v with %+v", what, q, i, g, w, *w.Motion)
			return
		}
	}
	if len(got) != len(want) {
		s.t.Errorf("%s %+v: found %d, want %d", what, q, len(got), len(want))
	}
}

func TestSceneEqualsBruteForce(t *testing.T) {
	seeds := tier.Sizes[uint64](1, 3, 12)
	if os.Getenv("SIMNODE_LONG_TESTS") != "" {
		seeds = 300
	}
	spaces := specs()
	spaces["far"] = sim.Space{Kind: sim.Torus, Dims: 2, Bounds: box(1e9, -5e6, 0, 1e9+70, -5e6+90, 0), Periodic: [3]bool{true, true}}
	spaces["atoms"] = sim.Space{Kind: sim.Torus, Dims: 3, Bounds: box(0, 0, 0, 1e-15, 1e-15, 1e-15), Periodic: [3]bool{true, true, true}}
	spaces["stars"] = sim.Space{Kind: sim.Plane, Dims: 3, Bounds: box(0, 0, 0, 1e21, 1e21, 1e19)}
	spaces["earth again"], spaces["earth once more"] = earthSpec(), earthSpec()
	for i, name := range slices.Sorted(maps.Keys(spaces)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range seeds {
				s := newSceneOracle(t, spaces[name], seed<<8|uint64(i))
				for i := range s.shown {
					s.change(i)
				}
				for range tier.Pick(20, 40) {
					s.time += sim.Time(pick(s.Rand, 0, 1, s.Int64N(1e8), s.Int64N(2e9)))
					if s.IntN(4) == 0 { // as after events were undone
						s.time = max(0, s.time-sim.Time(pick(s.Rand, 2, s.Int64N(1e8), s.Int64N(3e9))))
					}
					for range s.IntN(2 + len(s.shown)/20) {
						s.change(s.IntN(len(s.shown)))
					}
					if s.IntN(60) == 0 {
						s.tuning.treeSavings, s.tuning.queries = math.MaxInt, 0
						s.rebuild() // all go into the tree
					}
					s.ask()
					s.locate()
					if err := s.check(); err != nil || t.Failed() {
						t.Fatalf("seed %d: %v", seed, err)
					}
				}
			}
		})
	}
}

func TestMillionInOneCell(t *testing.T) {
	n := 1_000_000
	if !tier.IsSlow() {
		n /= 50
	}
	for _, name := range []string{"plane2", "torus3", "earth"} {
		s := mustSpace(t, specs()[name])
		ix, centre := NewIndex(s), vec(10, 20, 0)
		ix.Near(0, centre, 5, nil) // build the cells before the entities arrive
		var want []Hit
		for i := range n {
			id, p := sim.EntityID(i*7919%n+1), vec(10+float64(i%1000)*1e-9, 20, 0)
			ix.Put(id, 0, sim.At(p), 0)
			want = append(want, Hit{ID: id, Dist: s.Distance(centre, p), Pos: p})
		}
		slices.SortFunc(want, byDistance)
		if !sameHits(ix.Near(1, centre, 5, nil), want) || len(ix.Near(1, vec(30, 40, 0), 5, nil)) > 0 {
			t.Errorf("%s: not what brute force finds", name)
		}
	}
}

// The work of a query does not grow with the number of entities, and the tree gets only the
// entities that do not suit the cells.
func TestCellsFitThePopulation(t *testing.T) {
	for _, p := range populations {
		c := p.buildIndex(t, 20_000)
		slots, g := 0, &c.index.scene.cells
		const queries = 40_000
		for range queries {
			a := around(c.index.scene.chart.point(c.step(lookAround)), c.radius)
			for _, s := range g.cover(a, g.drift(c.now)) {
				slots += int(s.to - s.from)
			}
		}
		boxed := float64(c.index.scene.boxes.Len()) / float64(c.index.Len())
		t.Logf("%s: %d slots for %d hits, %.3f in boxes", p.name, slots/queries, c.found/queries, boxed)
		if slots > 150*queries+10*c.found || boxed < p.fast/2 || boxed > p.fast+0.02 {
			t.Errorf("%s: the cells do not fit", p.name)
		}
	}
}

// Around a star, each query's radius follows the local density, so no single cell size fits. When
// all radii are equal, one does.
func TestTreeServesWhereItIsBetter(t *testing.T) {
	tier.Full(t)
	ix, r := NewIndex(mustSpace(t, specs()["plane2"])), rand.New(rand.NewPCG(1, 2))
	var places []sim.Vec
	for i := range 50_000 {
		far := math.Pow(10, 7*r.Float64())
		places = append(places, vec(far*math.Sin(float64(i)), far*math.Cos(float64(i)), 0))
		ix.Put(sim.EntityID(i+1), 0, sim.At(places[i]), 0)
	}
	for _, p := range slices.Repeat(places, 2) {
		ix.Near(0, p, fp.Norm(p.X, p.Y)/50, nil)
	}
	if n := ix.scene.boxes.Len(); n != len(places) {
		t.Errorf("%d of %d are in the tree", n, len(places))
	}
	for range 3 {
		ix.scene.tuning.rebuildSavings = inf // much later
		for _, p := range places {
			ix.Near(0, p, 0.01, nil)
		}
	}
	if n := ix.scene.boxes.Len(); n != 0 {
		t.Errorf("%d are still in the tree", n)
	}
}

// Neither bounds far wider than the population nor a long, thin box cause many false candidates.
func TestFewFalseCandidates(t *testing.T) {
	for _, periodic := range []bool{false, true} {
		spec := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: box(0, 0, 0, 1e8, 1e8, 0)}
		if periodic {
			spec.Kind, spec.Periodic = sim.Torus, [3]bool{true, true}
		}
		ix, r := NewIndex(mustSpace(t, spec)), rand.New(rand.NewPCG(1, 2))
		for i := range 10_000 {
			ix.Put(sim.EntityID(i+1), 0, sim.At(vec(r.Float64(), r.Float64(), 0)), 0)
		}
		check := func(what string, hits []Hit) {
			most := len(hits) + 3
			if periodic { // single precision cannot tell them apart: all of the cells pass
				most *= 10
			}
			if n := len(ix.scene.candidates.handles); len(hits) == 0 || n > most {
				t.Errorf("%s, periodic %v: %d candidates for %d hits", what, periodic, n, len(hits))
			}
		}
		for range 10_000 {
			ix.Near(0, vec(r.Float64(), r.Float64(), 0), 0.02, nil)
		}
		check("near", ix.Near(0, vec(0.5, 0.5, 0), 0.02, nil))
		check("strip", ix.Box(0, box(0.5, 0, 0, 0.501, 1, 0), nil))
	}
}
