package spatial

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/sim"
)

// population describes how entities are placed and move. Each entity queries once a second.
type population struct {
	name string
	kind sim.SpaceKind
	// seen is the number of entities within the radius.
	seen float64
	// towns is the number of small, distant clusters that all entities live in, or 0 for none.
	towns int
	// speed and hop are in radii per second.
	speed, hop float64
	// fast is the share of entities that move at a hundred radii per second.
	fast float64
}

var populations = []population{
	{name: "flock", kind: sim.Torus, seen: 10, speed: 0.2},
	{name: "still", kind: sim.Plane, seen: 10},
	{name: "sparse", kind: sim.Plane, seen: 0.01},
	{name: "towns", kind: sim.Plane, seen: 10, towns: 20, speed: 0.2},
	{name: "hopping", kind: sim.Torus, seen: 10, hop: 3},
	{name: "few-fast", kind: sim.Torus, seen: 10, fast: 0.01},
	{name: "globe", kind: sim.Earth, seen: 10, speed: 0.2},
}

// indexedPopulation is a population in an index.
type indexedPopulation struct {
	population
	space   *Space
	index   *Index
	random  *rand.Rand
	motions []sim.Motion
	radius  float64
	now     sim.Time
	hits    []Hit
	found   int
}

func (p population) buildIndex(t testing.TB, n int) *indexedPopulation {
	side, r := math.Sqrt(float64(n)*math.Pi/p.seen), rand.New(rand.NewPCG(1, 2))
	c := &indexedPopulation{population: p, random: r, radius: 1}
	spec := sim.Space{Kind: p.kind, Dims: 2, Bounds: box(0, 0, 0, side, side, 0), Periodic: [3]bool{p.kind == sim.Torus, p.kind == sim.Torus}}
	if p.kind == sim.Earth {
		spec, c.radius = earthSpec(), 2*EarthRadius*math.Sqrt(p.seen/float64(n))
	}
	c.space = mustSpace(t, spec)
	c.index = NewIndex(c.space)
	for i := range n {
		m := sim.At(vec(side*r.Float64(), side*r.Float64(), 0))
		if p.kind == sim.Earth {
			m.From = vec(360*r.Float64()-180, math.Asin(2*r.Float64()-1)*radian, 0)
		} else if p.towns > 0 {
			east, north := math.Sincos(float64(i % p.towns))
			m.From = vec(100*side*east+m.From.X/math.Sqrt(float64(p.towns)), 100*side*north+m.From.Y/math.Sqrt(float64(p.towns)), 0)
		}
		if m.Vel = c.heading(p.speed); r.Float64() < p.fast {
			m.Vel = c.heading(100)
		}
		c.motions = append(c.motions, m)
		c.index.Put(sim.EntityID(i+1), 0, m, 0)
	}
	c.step(lookAround)
	return c
}

// heading returns a velocity in any direction.
func (c *indexedPopulation) heading(speed float64) sim.Vec {
	course := 360 * c.random.Float64()
	if c.kind == sim.Earth {
		return vec(course, speed*c.radius, 0)
	}
	return vec(speed*math.Sin(course*degree), speed*math.Cos(course*degree), 0)
}

func lookAround(c *indexedPopulation, p sim.Vec) []Hit {
	return c.index.Near(c.now, p, c.radius, c.hits[:0])
}

// step lets one entity look and turn, and returns where it is.
func (c *indexedPopulation) step(look func(*indexedPopulation, sim.Vec) []Hit) sim.Vec {
	c.now += sim.Time(sim.Second) / sim.Time(len(c.motions))
	i := c.random.IntN(len(c.motions))
	p := c.space.Position(c.motions[i], c.now)
	c.hits = look(c, p)
	c.found += len(c.hits)
	if c.speed+c.hop > 0 {
		m := sim.Motion{Start: c.now, Stop: sim.Never, From: p, Vel: c.heading(c.speed)}
		if c.hop > 0 {
			hop := c.heading(c.hop)
			m.From = c.space.Wrap(vec(p.X+hop.X, p.Y+hop.Y, 0))
		}
		c.motions[i] = m
		c.index.Put(sim.EntityID(i+1), 0, m, c.now)
	}
	return p
}
