package spatial

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// candidates holds the entities that a query tests exactly: all within its radius, and a few more.
type candidates struct {
	handles []Handle
	// squares holds the candidates' squared chart distances. A distance may be off by up to blur.
	squares []float32
	blur    float64

	// The remaining fields are scratch space for sorting.
	order  []Handle
	keys   []uint64
	counts []uint32
	least  []float32
	named  []namedHandle
}

type namedHandle struct {
	id     sim.EntityID
	handle Handle
}

func (c *candidates) add(h Handle, squared float64) {
	c.handles, c.squares = append(c.handles, h), append(c.squares, float32(squared))
}

// probe is the part of the chart to search for candidates: the intersection of a ball and an area.
type probe struct {
	centre vec3
	radius float64
	// halfX and halfY are the largest distances from the centre along each axis.
	halfX, halfY float64
	area         area
	// deep is set if distances include the third axis.
	deep bool
}

// propose collects the candidates within radius. If box is not nil, entities outside it may be
// omitted, and the candidates' squares are meaningless.
func (sc *Scene) propose(q *Query, radius float64, box *sim.Box) {
	c := &sc.candidates
	c.handles, c.squares = c.handles[:0], c.squares[:0]
	if !(radius >= 0) {
		return
	}
	if q.Now < sc.now {
		sc.proposeAll(q)
		return
	}
	var p probe
	var off float64
	if box == nil {
		sc.advance(q.Now, radius)
		var centre vec3
		centre, off = sc.roughCentre(q, radius)
		sc.aim(&p, centre, radius+off)
	} else if !sc.aimAtBox(&p, q, box) {
		return
	}
	sc.proposeCells(q, &p)
	c.blur += off
	if sc.boxes.Len() > 0 {
		sc.proposeBoxes(q, &p)
	}
}

// centre returns the chart point of a query's centre. The point is valid until the next advance,
// which may rotate the chart.
func (sc *Scene) centre(q *Query) vec3 {
	if q.FromSelf {
		return sc.point(q.Self, sc.at(q.Self), q.Now)
	}
	return sc.chart.point(sc.space.Wrap(q.Center))
}

// roughCentre approximates centre and returns a bound on the error. On the earth it reads the point
// from the cells where it can, which avoids trigonometry.
func (sc *Scene) roughCentre(q *Query, radius float64) (centre vec3, off float64) {
	if !q.FromSelf || !sc.chart.earth || sc.at(q.Self).spot.holder() != inCells {
		return sc.centre(q), 0
	}
	g, place := &sc.cells, sc.at(q.Self).spot.place()
	drift := g.drift(q.Now)
	if off = single*sc.chart.size + double*g.bulk + sc.chart.bend*drift*drift; off > radius/4 {
		return sc.centre(q), 0
	}
	b, d, i, t := &g.blocks[place/lanes], &g.depths[place/lanes], place%lanes, float32(g.age(q.Now))
	if b.until[i] < t {
		t = b.until[i]
	}
	return vec3{float64(b.x[i] + b.vx[i]*t), float64(b.y[i] + b.vy[i]*t), float64(d.z[i] + d.vz[i]*t)}.plus(sc.chart.middle), off
}

// aim sets p to a ball, enlarged to allow for rounding.
func (sc *Scene) aim(p *probe, centre vec3, radius float64) {
	p.centre, p.deep = centre, sc.chart.deep
	p.radius = radius + double*(radius+sc.chart.size+centre.sum()) + smallest
	p.area, p.halfX, p.halfY = around(centre, p.radius), p.radius, p.radius
}

// aimAtBox advances the scene and sets p to cover the intersection of box and the query's radius.
// It returns false if the box is empty.
func (sc *Scene) aimAtBox(p *probe, q *Query, box *sim.Box) bool {
	a := sc.space.sides(box)
	if !(a.x.lo <= a.x.hi && a.y.lo <= a.y.hi) {
		return false
	}
	// Any point can be reached along the middle's parallel and then along a meridian.
	if sc.chart.earth {
		middle := a.middle()
		radius := (a.x.length()*cosLatitude(middle.Y) + a.y.length()) / 2 * degree * EarthRadius
		sc.advance(q.Now, min(radius, q.Radius))
		if radius < q.Radius {
			sc.aim(p, sc.chart.point(middle), radius)
		} else {
			sc.aim(p, sc.centre(q), q.Radius)
		}
		return true
	}
	sc.advance(q.Now, min(a.y.length()/2, q.Radius))
	sc.aim(p, sc.centre(q), q.Radius)
	rounding := double * sc.chart.size
	a = area{shorter(p.area.x, a.x.wider(rounding)), shorter(p.area.y, a.y.wider(rounding))}
	if radius := fp.Norm(a.x.length(), a.y.length()) / 2; a != p.area && radius < largest {
		sc.aim(p, sc.chart.point(sc.space.Wrap(a.middle())), radius)
		p.deep, p.halfX, p.halfY = false, a.x.length()/2, a.y.length()/2
	}
	p.area = a
	return true
}

func shorter(a, b interval) interval {
	if b.length() < a.length() {
		return b
	}
	return a
}

// proposeAll proposes every visible entity.
func (sc *Scene) proposeAll(q *Query) {
	for h := Handle(1); h <= sc.last; h++ {
		if h != q.Self && sc.Visible(h) {
			sc.candidates.add(h, 0)
		}
	}
	sc.candidates.blur = math.Inf(1)
}

// proposeCells adds the entities in the cells that may lie within p to the candidates.
func (sc *Scene) proposeCells(q *Query, p *probe) {
	g, c, ch := &sc.cells, &sc.candidates, &sc.chart
	drift := g.drift(q.Now)
	rounding := double * (g.bulk + drift)
	stretches := g.cover(p.area, drift+rounding)
	places := 0
	for _, s := range stretches {
		places += int(s.to - s.from)
	}
	if needed := p.area.y.length() + sc.tuning.height/2; needed > 0 {
		cost := placeCost*places + stretchCost*len(stretches)
		sc.tuning.spend(float64(cost), 4*drift/(needed+4*drift))
		sc.tuning.regret = max(0, sc.tuning.regret+cost-treeCost)
	}

	at := p.centre.minus(ch.middle)
	bulk := at.sum() + p.radius + ch.turn + 3*drift
	c.blur = single*bulk + rounding + double*ch.size + smallest + ch.bend*drift*drift
	if !(bulk < largest) {
		at, c.blur = vec3{}, math.Inf(1)
	}
	s := &sc.sieve
	s.x, s.y, s.z, s.t = float32(at.x), float32(at.y), float32(at.z), float32(g.age(q.Now))
	s.squared, s.deep, s.self = c.bound(p.radius), p.deep, q.Self
	s.squaredX, s.squaredY = c.bound(p.halfX), c.bound(p.halfY)
	room := places + lanes
	if room > min(cap(c.handles), cap(c.squares)) {
		c.handles, c.squares = make([]Handle, 2*room), make([]float32, 2*room)
	}
	n := sift(s, g, stretches, c.handles[:room], c.squares[:room])
	sc.tuning.regret += candidateCost * n
	c.handles, c.squares = c.handles[:n], c.squares[:n]
}

// proposeBoxes adds the entities in the tree that may lie within p to the candidates.
func (sc *Scene) proposeBoxes(q *Query, p *probe) {
	looks := 1
	sc.boxes.search(&sc.chart, p.area, func(h Handle) {
		looks++
		at := sc.point(h, sc.at(h), q.Now)
		if !p.deep {
			at.z = p.centre.z
		}
		if squared := sc.chart.squared(p.centre, at); h != q.Self && squared <= p.radius*p.radius {
			sc.candidates.add(h, squared)
		}
	})
	// Entities boxed since the last rebuild may have found no room in the cells.
	late := max(0, sc.boxes.Len()-sc.tuning.boxed)
	if sc.cells.closed() {
		late = 0
	}
	sc.tuning.spend(float64(searchCost*looks), float64(late)/float64(sc.boxes.Len()))
}

// bound returns the largest squared distance that a candidate within radius can have.
func (c *candidates) bound(radius float64) float32 {
	return float32((radius + c.blur) * (radius + c.blur))
}

// radiusOf returns a radius on the chart within which there are k of the candidates.
func (c *candidates) radiusOf(k int) float64 {
	least, bound := c.least[:0], float32(math.Inf(1))
	for _, s := range c.squares {
		if s > bound {
			continue
		}
		if least = append(least, s); len(least) > 2*k+8 {
			slices.Sort(least)
			least, bound = least[:k], least[k-1]
		}
	}
	slices.Sort(least)
	c.least = least
	return math.Sqrt(float64(least[k-1])) + c.blur
}

// narrow drops the candidates that cannot be within a smaller radius, and returns how many.
func (c *candidates) narrow(radius float64) (dropped int) {
	n, bound := 0, c.bound(radius)
	for i, s := range c.squares {
		c.handles[n], c.squares[n] = c.handles[i], s
		if s <= bound {
			n++
		}
	}
	dropped = len(c.handles) - n
	c.handles, c.squares = c.handles[:n], c.squares[:n]
	return dropped
}

// sorted returns the candidates, ordered approximately by squared distance.
func (c *candidates) sorted() []Handle {
	n := len(c.handles)
	if n < 2 {
		return c.handles
	}
	c.order = slices.Grow(c.order[:0], n)[:n]
	if !rank(c.handles, c.squares, c.order) {
		c.sortByBuckets()
	}
	return c.order
}

// sortByBuckets fills c.order. The squared distances of entities spread over a surface are
// uniformly distributed, so one counting pass leaves them nearly sorted.
func (c *candidates) sortByBuckets() {
	n := len(c.handles)
	c.keys, c.counts = slices.Grow(c.keys[:0], n)[:n], slices.Grow(c.counts[:0], n+1)[:n+1]
	keys, counts := c.keys, c.counts
	clear(counts)
	most := uint32(0)
	for _, s := range c.squares {
		most = max(most, math.Float32bits(s))
	}
	scale := float32(n) / math.Float32frombits(most)
	bucket := func(s float32) uint32 { return min(uint32(s*scale), uint32(n)) }
	for _, s := range c.squares {
		counts[bucket(s)]++
	}
	sum, fullest := uint32(0), uint32(0)
	for i, k := range counts {
		counts[i], sum, fullest = sum, sum+k, max(fullest, k)
	}
	for i, s := range c.squares {
		next := &counts[bucket(s)]
		keys[*next] = uint64(math.Float32bits(s))<<32 | uint64(c.handles[i])
		*next++
	}
	if fullest > 32 || !(scale > 0 && scale <= math.MaxFloat32) {
		slices.Sort(keys)
	}
	for i, key := range keys {
		for ; i > 0 && key < keys[i-1]; i-- {
			keys[i] = keys[i-1]
		}
		keys[i] = key
	}
	for i, key := range keys {
		c.order[i] = Handle(key)
	}
}
