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
	// squares holds the candidates' squared chart distances.
	squares []float32
	// maxError bounds the error of those distances before they are squared, in metres.
	maxError float64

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
	// hasZ is set if distances include the third axis.
	hasZ bool
}

// findCandidates is the broad phase. It collects the candidates within radius. If box is not nil,
// entities outside it may be omitted, and the candidates' squares are meaningless.
func (sc *Scene) findCandidates(q *Query, radius float64, box *sim.Box) {
	c := &sc.candidates
	c.handles, c.squares = c.handles[:0], c.squares[:0]
	if !(radius >= 0) {
		return
	}
	if q.Now < sc.now {
		sc.findPastCandidates(q, radius)
		return
	}
	var p probe
	var off float64
	if box == nil {
		sc.advance(q.Now, radius)
		var centre vec3
		centre, off = sc.roughCentre(q, radius)
		sc.probeBall(&p, centre, radius+off)
	} else if !sc.probeBox(&p, q, box) {
		return
	}
	sc.searchCells(q, &p)
	c.maxError += off
	if sc.boxes.Len() > 0 {
		sc.searchBoxes(q, &p)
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
	if !q.FromSelf || !sc.chart.earth || sc.at(q.Self).location.structure() != inCells {
		return sc.centre(q), 0
	}
	g, slot := &sc.cells, sc.at(q.Self).location.index()
	drift := g.drift(q.Now)
	if off = float32Error*sc.chart.size + float64Error*g.magnitude + sc.chart.sag*drift*drift; off > radius/4 {
		return sc.centre(q), 0
	}
	b := &g.blocks[slot/lanes]
	d := &g.depths[slot/lanes]
	i := slot % lanes
	t := float32(g.age(q.Now))
	if b.until[i] < t {
		t = b.until[i]
	}
	return vec3{float64(b.x[i] + b.vx[i]*t), float64(b.y[i] + b.vy[i]*t), float64(d.z[i] + d.vz[i]*t)}.plus(sc.chart.middle), off
}

// probeBall sets p to a ball, enlarged to allow for rounding.
func (sc *Scene) probeBall(p *probe, centre vec3, radius float64) {
	p.centre, p.hasZ = centre, sc.chart.hasZ
	p.radius = radius + float64Error*(radius+sc.chart.size+centre.l1Norm()) + minLength
	p.area = around(centre, p.radius)
	p.halfX = p.radius
	p.halfY = p.radius
}

// probeBox advances the scene and sets p to cover the intersection of box and the query's radius.
// It returns false if the box is empty.
func (sc *Scene) probeBox(p *probe, q *Query, box *sim.Box) bool {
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
			sc.probeBall(p, sc.chart.point(middle), radius)
		} else {
			sc.probeBall(p, sc.centre(q), q.Radius)
		}
		return true
	}
	sc.advance(q.Now, min(a.y.length()/2, q.Radius))
	sc.probeBall(p, sc.centre(q), q.Radius)
	rounding := float64Error * sc.chart.size
	a = area{shorter(p.area.x, a.x.wider(rounding)), shorter(p.area.y, a.y.wider(rounding))}
	if radius := fp.Norm(a.x.length(), a.y.length()) / 2; a != p.area && radius < maxLength {
		sc.probeBall(p, sc.chart.point(sc.space.Wrap(a.middle())), radius)
		p.hasZ = false
		p.halfX = a.x.length() / 2
		p.halfY = a.y.length() / 2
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

// addAllCandidates makes every visible entity a candidate.
func (sc *Scene) addAllCandidates(q *Query) {
	for h := Handle(1); h <= sc.last; h++ {
		if h != q.Self && sc.Visible(h) {
			sc.candidates.add(h, 0)
		}
	}
	sc.candidates.maxError = math.Inf(1)
}

// searchCells adds the entities in the cells that may lie within p to the candidates.
func (sc *Scene) searchCells(q *Query, p *probe) {
	g := &sc.cells
	c := &sc.candidates
	ch := &sc.chart
	drift := g.drift(q.Now)
	rounding := float64Error * (g.magnitude + drift)
	ranges := g.cover(p.area, drift+rounding)
	slots := 0
	for _, s := range ranges {
		slots += int(s.to - s.from)
	}
	if needed := p.area.y.length() + sc.tuning.height/2; needed > 0 {
		cost := slotCost*slots + rangeCost*len(ranges)
		sc.tuning.spend(float64(cost), 4*drift/(needed+4*drift))
		sc.tuning.treeSavings = max(0, sc.tuning.treeSavings+cost-treeCost)
	}

	at := p.centre.minus(ch.middle)
	magnitude := at.l1Norm() + p.radius + ch.periodSum + 3*drift
	c.maxError = float32Error*magnitude + rounding + float64Error*ch.size + minLength + ch.sag*drift*drift
	if !(magnitude < maxLength) {
		at, c.maxError = vec3{}, math.Inf(1)
	}
	s := &sc.sieve
	s.x = float32(at.x)
	s.y = float32(at.y)
	s.z = float32(at.z)
	s.t = float32(g.age(q.Now))
	s.squared = c.bound(p.radius)
	s.hasZ = p.hasZ
	s.self = q.Self
	s.squaredX, s.squaredY = c.bound(p.halfX), c.bound(p.halfY)
	room := slots + lanes
	if room > min(cap(c.handles), cap(c.squares)) {
		c.handles, c.squares = make([]Handle, 2*room), make([]float32, 2*room)
	}
	n := sift(s, g, ranges, c.handles[:room], c.squares[:room])
	sc.tuning.treeSavings += candidateCost * n
	c.handles, c.squares = c.handles[:n], c.squares[:n]
}

// searchBoxes adds the entities in the tree that may lie within p to the candidates.
func (sc *Scene) searchBoxes(q *Query, p *probe) {
	visited := 1
	sc.boxes.search(&sc.chart, p.area, func(h Handle) {
		visited++
		at := sc.point(h, sc.at(h), q.Now)
		if !p.hasZ {
			at.z = p.centre.z
		}
		if squared := sc.chart.squared(p.centre, at); h != q.Self && squared <= p.radius*p.radius {
			sc.candidates.add(h, squared)
		}
	})
	// Entities put into the tree since the last rebuild may have found no room in the cells.
	late := max(0, sc.boxes.Len()-sc.tuning.boxed)
	if sc.cells.closed() {
		late = 0
	}
	sc.tuning.spend(float64(searchCost*visited), float64(late)/float64(sc.boxes.Len()))
}

// bound returns the largest squared distance that a candidate within radius can have.
func (c *candidates) bound(radius float64) float32 {
	return float32((radius + c.maxError) * (radius + c.maxError))
}

// certainlyWithin returns a squared distance below which a candidate must be within radius.
func (sc *Scene) certainlyWithin(radius float64) float32 {
	inner := fp.Unfused(radius*(1-float32Error)) - sc.candidates.maxError
	if sc.chart.earth { // a chord is shorter than its arc
		inner -= radius * radius * radius / (24 * EarthRadius * EarthRadius)
	}
	if !(inner > 0 && inner < maxLength) {
		return 0
	}
	return float32(inner * inner)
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
	return math.Sqrt(float64(least[k-1])) + c.maxError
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
	if !sortByRank(c.handles, c.squares, c.order) {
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
		counts[i] = sum
		sum += k
		fullest = max(fullest, k)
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
