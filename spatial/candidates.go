package spatial

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// candidates are the entities that a query looks at closely: all that are within its radius, and a few more.
type candidates struct {
	handles []Handle
	// squares are their squared distances on the chart. A distance may be wrong by blur.
	squares []float32
	blur    float64

	// Room for sorting.
	order  []Handle
	keys   []uint64
	counts []uint32
	least  []float32
}

func (c *candidates) add(h Handle, squared float64) {
	c.handles, c.squares = append(c.handles, h), append(c.squares, float32(squared))
}

// propose makes the candidates for a radius. If there is a box, those outside it may be missing.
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
	reach := radius
	if box != nil {
		a := sc.areaOf(box)
		if a.x.length() < 0 || a.y.length() < 0 {
			return
		}
		reach = min(reach, a.y.length()/2)
	}
	sc.advance(q.Now, reach) // it may turn the chart

	var centre vec3
	if q.FromSelf {
		centre = sc.point(q.Self, sc.at(q.Self), q.Now)
	} else {
		centre = sc.chart.point(sc.space.Wrap(q.Center))
	}
	rounding := double*(sc.chart.size+centre.sum()) + smallest
	radius = radius*(1+double) + rounding
	a := around(centre, radius)
	if box != nil {
		b := sc.areaOf(box)
		a = area{shorter(a.x, b.x.wider(rounding)), shorter(a.y, b.y.wider(rounding))}
	}
	sc.proposeCells(q, centre, radius, a)
	c.blur += rounding
	if sc.boxes.Len() > 0 {
		sc.proposeBoxes(q, centre, radius, a)
	}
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

// proposeCells proposes the entities of the cells that may be both in a ball and in an area.
func (sc *Scene) proposeCells(q *Query, centre vec3, radius float64, a area) {
	g, c, ch := &sc.cells, &sc.candidates, &sc.chart
	drift := g.drift(q.Now)
	rounding := double * (g.bulk + drift)
	stretches := g.cover(a, drift+rounding)
	places := 0
	for _, s := range stretches {
		places += int(s.to - s.from)
	}
	if needed := a.y.length() + sc.tuning.height/2; needed > 0 {
		sc.tuning.spend(float64(placeCost*places+stretchCost*len(stretches)), 4*drift/(needed+4*drift))
	}

	p := centre.minus(ch.middle)
	bulk := p.sum() + radius + ch.turn + 3*drift
	c.blur = single*bulk + rounding + ch.bend*drift*drift
	if !(bulk < largest) {
		p, c.blur = vec3{}, math.Inf(1)
	}
	s := sieve{
		x: float32(p.x), y: float32(p.y), z: float32(p.z), t: float32(g.age(q.Now)), squared: c.bound(radius),
		period: [3]float32{float32(ch.period[0]), float32(ch.period[1]), float32(ch.period[2])}, self: q.Self,
	}
	room := places + lanes
	if room > min(cap(c.handles), cap(c.squares)) {
		c.handles, c.squares = make([]Handle, 2*room), make([]float32, 2*room)
	}
	n := sift(&s, g, stretches, c.handles[:room], c.squares[:room])
	c.handles, c.squares = c.handles[:n], c.squares[:n]
}

// proposeBoxes does the same for the boxes.
func (sc *Scene) proposeBoxes(q *Query, centre vec3, radius float64, a area) {
	looks := 1
	sc.boxes.search(&sc.chart, a, func(h Handle) {
		looks++
		if squared := sc.chart.squared(centre, sc.point(h, sc.at(h), q.Now)); h != q.Self && squared <= radius*radius {
			sc.candidates.add(h, squared)
		}
	})
	late := max(0, sc.boxes.Len()-sc.tuning.boxed) // they may have found no room in the cells
	sc.tuning.spend(float64(searchCost*looks), float64(late)/float64(sc.boxes.Len()))
}

// bound returns the greatest square that a candidate within a radius may have.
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

// narrow drops the candidates that cannot be within a smaller radius.
func (c *candidates) narrow(radius float64) {
	n, bound := 0, c.bound(radius)
	for i, s := range c.squares {
		c.handles[n], c.squares[n] = c.handles[i], s
		if s <= bound {
			n++
		}
	}
	c.handles, c.squares = c.handles[:n], c.squares[:n]
}

// sorted returns the candidates in about the order of their squares.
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

// sortByBuckets fills order. Squared distances of entities that are spread over a surface are spread evenly, so that one
// counting pass leaves little to do.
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
