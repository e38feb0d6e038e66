package spatial

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/hugepages"
	"github.com/simnode/simnode/sim"
)

// This file decides when the cells are rebuilt, and in what shape. Nothing here affects results.

// The approximate costs of operations, in nanoseconds.
const (
	placeCost     = 1    // to sift a place
	stretchCost   = 10   // to begin a stretch
	candidateCost = 30   // to test a candidate exactly
	searchCost    = 100  // to search a few boxes, and to look at one that is found
	treeCost      = 3000 // to search the boxes of all entities
	enterCost     = 150  // to insert an entity into existing cells
	boxCost       = 1000 // to insert an entity into the tree
	buildCost     = 80   // to build the cells, for each entity
)

const (
	// company is the target number of other entities in an entity's cell.
	company = 3
	// slim is the ratio of a cell's height to its width. An extra row costs a query one more
	// stretch, while an extra column costs nothing.
	slim = 4
	// samples is the approximate number of entities whose speeds and positions are sampled.
	samples = 256
)

// tuning holds a scene's statistics about its entities and queries.
type tuning struct {
	// waste is the cost that a rebuild would have saved so far, and price is the cost of a rebuild.
	// The cells are rebuilt when waste exceeds price. That is the best moment if queries grow
	// steadily more expensive, and it never costs more than it saves.
	waste, price float64
	// regret is the cost that using only the tree would have saved recently, as happens where
	// densities and radii differ by orders of magnitude. Once regret would have paid for the
	// switch, the cells are closed until the next rebuild.
	regret int
	// height is the height of a cell, and reach is the mean query radius, both in metres.
	height, reach float64
	// boxed is the number of entities that the cells did not accept at the last rebuild.
	boxed int
	// These count the entities inserted, the queries and the sum of their radii since the last
	// rebuild.
	entered, queries int
	radii            float64

	sample []Handle
	speeds []float64
	points []vec3
}

// advance brings the cells and boxes up to date for a query at now with radius reach.
func (sc *Scene) advance(now sim.Time, reach float64) {
	sc.now = now
	t := &sc.tuning
	if reach < sc.chart.far {
		t.queries++
		t.radii += reach
	}
	if t.waste+enterCost*float64(len(sc.waiting)) > t.price || sc.treeIsBetter() {
		sc.rebuild()
	}
	if len(sc.waiting) > 0 || sc.cells.drift(now) > sc.chart.leash {
		sc.admit()
	}
	if len(sc.boxes.due) > 0 {
		sc.renewBoxes()
	}
}

func (sc *Scene) treeIsBetter() bool { return sc.tuning.regret > 2*boxCost*sc.count }

// admit inserts the waiting entities into the cells or the tree.
func (sc *Scene) admit() {
	t := &sc.tuning
	for _, h := range sc.waiting {
		if t.entered++; sc.enterCell(h) {
			continue
		}
		if sc.cells.closed() {
			t.spend(boxCost, 0)
		} else if t.waste += boxCost; t.waste > t.price {
			break
		}
		sc.enterBox(h)
	}
	sc.waiting = sc.waiting[:0]
	if t.waste > t.price || sc.cells.drift(sc.now) > sc.chart.leash {
		sc.rebuild()
	}
}

// spend records the cost of a query and the share of it that a rebuild would have saved. It adds a
// small constant share, since another cell shape may always save a little.
func (t *tuning) spend(cost, share float64) { t.waste += cost * (share + 1.0/64) }

// found records n entities that the tree would also have had to find, at its own cost.
func (t *tuning) found(n int) { t.regret -= searchCost * n }

// rebuild rebuilds the cells and the tree.
func (sc *Scene) rebuild() {
	g, t := &sc.cells, &sc.tuning
	g.built, g.speed, g.bulk = sc.now, 0, 0
	reach := t.reach
	if t.queries > 0 {
		t.reach = t.radii / float64(t.queries)
	}
	extent := sc.survey()
	if sc.treeIsBetter() {
		t.regret = 0
		// If the radii have changed more than this, the cells get another chance.
		if t.reach >= reach/2 && t.reach <= 2*reach {
			g.limit, extent = -1, area{}
		}
	}
	// Thinner rows would only make each query visit more rows, however many entities share a point.
	least := min(max(t.reach/4, 1e-11*sc.chart.size), sc.chart.far)
	most := max(least, extent.x.length(), extent.y.length())
	if t.height == 0 {
		t.height = most * math.Sqrt(slim*company/float64(sc.count+1))
	}
	t.height = min(max(t.height, least), most)
	var taken int
	for range 8 {
		g.layOut(&sc.chart, t.height, extent, sc.count)
		taken = sc.assign()
		before := t.height
		t.height = min(max(before*math.Sqrt(company/g.company(taken)), least), most)
		if t.height < 2*before && t.height > before/2 {
			break
		}
	}
	sc.fill(taken, min(max(taken/16, 2*t.entered), taken/3))

	sc.boxes.reset()
	for _, h := range sc.waiting {
		sc.enterBox(h)
	}
	t.boxed, sc.waiting = len(sc.waiting), nil
	t.waste, t.entered, t.queries, t.radii = 0, 0, 0, 0
	t.price = buildCost*float64(sc.last+2*min(sc.last, samples)+16) + boxCost*float64(t.boxed)
}

// survey samples the entities. It rotates the chart towards them, sets the speed limit of the cells
// and returns the area that the sample covers.
func (sc *Scene) survey() (extent area) {
	t := &sc.tuning
	t.sample, t.speeds, t.points = t.sample[:0], t.speeds[:0], t.points[:0]
	for h := Handle(1); h <= sc.last; h++ {
		if sc.Visible(h) {
			t.sample = append(t.sample, h)
			// The steps are uneven because kinds may alternate.
			h += Handle(sc.home(sim.EntityID(h))) % (2*sc.last/samples + 1)
		}
	}
	if sc.chart.earth {
		var sum vec3
		for _, h := range t.sample {
			sum = sum.plus(sc.circles.at(h).p0)
		}
		sc.chart.face(sum)
	}
	var c course
	for _, h := range t.sample {
		if sc.course(h, sc.at(h), &c); !(c.bulk+c.speed < sc.chart.far) {
			continue
		}
		if len(t.speeds) == 0 {
			extent = around(c.point, 0)
		}
		extent.x = interval{min(extent.x.lo, c.point.x), max(extent.x.hi, c.point.x)}
		extent.y = interval{min(extent.y.lo, c.point.y), max(extent.y.hi, c.point.y)}
		t.speeds, t.points = append(t.speeds, c.speed), append(t.points, c.point)
	}
	// The fastest entity sets the drift of all, so a few that are much faster are better off in
	// boxes.
	slices.Sort(t.speeds)
	sc.cells.limit = 0
	if n := len(t.speeds); n > 0 {
		sc.cells.limit = 3 * t.speeds[n-1-n/32]
		few := t.points[:0]
		for i := 0; i < n; i += n/16 + 1 {
			few = append(few, t.points[i])
		}
		slices.SortFunc(few, func(a, b vec3) int { return cmp.Compare(a.x, b.x) })
		sc.chart.middle = few[len(few)/2]
	}
	return extent
}

// layOut makes a grid for n entities in an area, of no more than 2n cells.
func (g *cells) layOut(c *chart, height float64, extent area, n int) {
	g.rows = newRuler(height, extent.y.length(), c.period[1])
	g.columns = newRuler(height*height*g.rows.perMetre/slim, extent.x.length(), c.period[0])
	for (uint64(g.columns.mask)+1)*(uint64(g.rows.mask)+1) > uint64(max(2*n, 1)) {
		if g.columns.mask/slim >= g.rows.mask {
			g.columns.mask /= 2
		} else {
			g.rows.mask /= 2
		}
	}
	g.start = hugepages.Resize(g.start, int((g.columns.mask+1)*(g.rows.mask+1)+1))
	g.covered = slices.Grow(g.covered[:0], 2*int(g.rows.mask+1))
}

// newRuler divides a length into cells of about the given width. A period is divided into a power
// of two of cells, so that the ruler wraps where the circle does.
func newRuler(width, length, period float64) ruler {
	l, most := ruler{perMetre: 1 / width}, float64(1<<28)
	if period < largest && period > smallest {
		cells := math.Exp2(math.Round(math.Log2(max(1, period/width))))
		l.perMetre, most = cells/period, min(most, cells)
	} else if !math.IsInf(period, 1) {
		most = 1
	}
	l.mask = 1<<bits.Len32(uint32(min(length*l.perMetre+2, most))-1) - 1
	return l
}

// assign stores each entity's cell in its spot, counts the entities per cell in start, and returns
// the total. Entities that do not suit the cells go on the waiting list.
func (sc *Scene) assign() (taken int) {
	g := &sc.cells
	sc.waiting = sc.waiting[:0]
	var c course
	for h := Handle(1); h <= sc.last; h++ {
		r := sc.at(h)
		if r.spot == nowhere {
			continue
		}
		if sc.course(h, r, &c); !sc.suitsCells(r, &c) {
			sc.await(h, r)
			continue
		}
		cell := g.cell(c.point)
		r.spot = inCells | spot(cell)
		g.start[cell]++
		taken++
	}
	return taken
}

// company returns the mean number of other entities in an entity's cell, or a small positive
// minimum. It is called after assign.
func (g *cells) company(taken int) float64 {
	pairs := uint64(0)
	for _, n := range g.start {
		pairs += uint64(n) * uint64(n-1)
	}
	return max(float64(pairs)/float64(taken+1), company/16.0)
}

// fill writes the entities to their places after assign, with about the given number of vacant
// places spread between them.
func (sc *Scene) fill(taken, vacant int) {
	g := &sc.cells
	share := uint64(vacant) << 16 / uint64(taken+1)
	places := (taken + vacant + 2*lanes) / lanes * lanes
	g.cellOf = hugepages.Resize(g.cellOf, places)
	g.blocks = hugepages.Resize(g.blocks, places/lanes)
	if sc.chart.deep {
		g.depths = hugepages.Resize(g.depths, places/lanes)
	}

	// Sort the handles by counting, with cellOf as scratch space: writing blocks in order is much
	// faster than writing them at random.
	before := uint64(0)
	for cell, n := range g.start {
		g.start[cell] = uint32(before+before*share>>16) + n
		before += uint64(n)
	}
	g.start[len(g.start)-1] = uint32(places)
	for h := sc.last; h > 0; h-- {
		if s := sc.at(h).spot; s.holder() == inCells {
			g.start[s.place()]--
			g.cellOf[g.start[s.place()]] = uint32(h)
		}
	}
	const ahead = 16
	var c course
	for place, h := range g.cellOf {
		if place+ahead < places && sc.Large() {
			sc.Expect(Handle(g.cellOf[place+ahead]))
		}
		if h := Handle(h); h != 0 {
			r := sc.at(h)
			sc.course(h, r, &c)
			sc.write(uint32(place), h, r, &c)
		}
	}
	for cell, end := range g.start[1:] {
		for place := g.start[cell]; place < end; place++ {
			g.cellOf[place] = uint32(cell)
		}
	}
}
