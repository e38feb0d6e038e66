package spatial

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/sim"
)

// This file decides when the cells are rebuilt, and in what shape. Nothing here affects results.

// The approximate costs of operations, in nanoseconds.
const (
	slotCost      = 1    // to sift a slot
	rangeCost     = 10   // to begin a slot range
	candidateCost = 30   // to test a candidate exactly
	searchCost    = 100  // to search a few boxes, and to look at one that is found
	treeCost      = 3000 // to search the boxes of all entities
	enterCost     = 150  // to insert an entity into existing cells
	boxCost       = 1000 // to insert an entity into the tree
	buildCost     = 80   // to build the cells, for each entity
)

const (
	// targetOccupancy is the target number of other entities in an entity's cell.
	targetOccupancy = 3
	// cellAspect is the ratio of a cell's height to its width. An extra row costs a query one more
	// slot range, while an extra column costs nothing.
	cellAspect = 4
	// samples is the approximate number of entities whose speeds and positions are sampled.
	samples = 256
)

// tuning holds a scene's statistics about its entities and queries.
type tuning struct {
	// rebuildSavings is the cost that a rebuild would have saved so far. The cells are rebuilt when
	// it exceeds rebuildCost. That is the best moment if queries grow steadily more expensive, and
	// it never costs more than it saves.
	rebuildSavings float64
	// rebuildCost is the estimated cost of the next rebuild.
	rebuildCost float64
	// treeSavings is the cost that using only the tree would have saved recently, as happens where
	// densities and radii differ by orders of magnitude. Once it would have paid for the switch,
	// the cells are closed until the next rebuild.
	treeSavings int
	// height is the height of a cell in metres.
	height float64
	// meanRadius is the mean query radius before the last rebuild, in metres.
	meanRadius float64
	// boxed is the number of entities that the cells did not accept at the last rebuild.
	boxed int
	// entered counts the entities inserted since the last rebuild.
	entered int
	// queries counts the queries since the last rebuild.
	queries int
	// radiusSum is the sum of the radii of those queries.
	radiusSum float64

	sample []Handle
	speeds []float64
	points []vec3
}

// advance brings the cells and boxes up to date for a query at now with radius reach.
func (sc *Scene) advance(now sim.Time, reach float64) {
	sc.now = now
	t := &sc.tuning
	if reach < sc.chart.maxMagnitude {
		t.queries++
		t.radiusSum += reach
	}
	if t.rebuildSavings+enterCost*float64(len(sc.waiting)) > t.rebuildCost || sc.treeIsBetter() {
		sc.rebuild()
	}
	if len(sc.waiting) > 0 || sc.cells.drift(now) > sc.chart.maxDrift {
		sc.insertWaiting()
	}
	if len(sc.boxes.due) > 0 {
		sc.renewBoxes()
	}
}

func (sc *Scene) treeIsBetter() bool { return sc.tuning.treeSavings > 2*boxCost*sc.count }

// insertWaiting inserts the waiting entities into the cells or the tree.
func (sc *Scene) insertWaiting() {
	t := &sc.tuning
	for _, h := range sc.waiting {
		t.entered++
		if sc.enterCell(h) {
			continue
		}
		if sc.cells.closed() {
			t.spend(boxCost, 0)
		} else if t.rebuildSavings += boxCost; t.rebuildSavings > t.rebuildCost {
			break
		}
		sc.enterBox(h)
	}
	sc.waiting = sc.waiting[:0]
	if t.rebuildSavings > t.rebuildCost || sc.cells.drift(sc.now) > sc.chart.maxDrift {
		sc.rebuild()
	}
}

// spend records the cost of a query and the share of it that a rebuild would have saved. It adds a
// small constant share, since another cell shape may always save a little.
func (t *tuning) spend(cost, share float64) { t.rebuildSavings += cost * (share + 1.0/64) }

// found records n entities that the tree would also have had to find, at its own cost.
func (t *tuning) found(n int) { t.treeSavings -= searchCost * n }

// rebuild rebuilds the cells and the tree.
func (sc *Scene) rebuild() {
	g, t := &sc.cells, &sc.tuning
	g.built = sc.now
	g.speed = 0
	g.magnitude = 0
	sc.speeds.known = false
	reach := t.meanRadius
	if t.queries > 0 {
		t.meanRadius = t.radiusSum / float64(t.queries)
	}
	extent := sc.sampleEntities()
	if sc.treeIsBetter() {
		t.treeSavings = 0
		// If the radii have changed more than this, the cells get another chance.
		if t.meanRadius >= reach/2 && t.meanRadius <= 2*reach {
			g.speedLimit, extent = -1, area{}
		}
	}
	// Thinner rows would only make each query visit more rows, however many entities share a point.
	least := min(max(t.meanRadius/4, 1e-11*sc.chart.size), sc.chart.maxMagnitude)
	most := max(least, extent.x.length(), extent.y.length())
	if t.height == 0 {
		t.height = most * math.Sqrt(cellAspect*targetOccupancy/float64(sc.count+1))
	}
	t.height = min(max(t.height, least), most)
	var taken int
	for range 8 {
		g.layOut(&sc.chart, t.height, extent, sc.count)
		taken = sc.assign()
		before := t.height
		t.height = min(max(before*math.Sqrt(targetOccupancy/g.occupancy(taken)), least), most)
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
	t.rebuildSavings = 0
	t.entered = 0
	t.queries = 0
	t.radiusSum = 0
	t.rebuildCost = buildCost*float64(sc.last+2*min(sc.last, samples)+16) + boxCost*float64(t.boxed)
}

// sampleEntities samples the entities. It rotates the chart towards them, sets the speed limit of
// the cells and returns the area that the sample covers.
func (sc *Scene) sampleEntities() (extent area) {
	t := &sc.tuning
	t.sample = t.sample[:0]
	t.speeds = t.speeds[:0]
	t.points = t.points[:0]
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
		sc.chart.orient(sum)
	}
	var c chartMotion
	for _, h := range t.sample {
		if sc.chartMotion(h, sc.at(h), &c); !(c.magnitude+c.speed < sc.chart.maxMagnitude) {
			continue
		}
		if len(t.speeds) == 0 {
			extent = around(c.point, 0)
		}
		extent = area{extent.x.including(c.point.x, sc.chart.period[0]), extent.y.including(c.point.y, sc.chart.period[1])}
		t.speeds, t.points = append(t.speeds, c.speed), append(t.points, c.point)
	}
	// The fastest entity sets the drift of all, so a few that are much faster are better off in
	// boxes.
	slices.Sort(t.speeds)
	sc.cells.speedLimit = 0
	if n := len(t.speeds); n > 0 {
		sc.cells.speedLimit = 3 * t.speeds[n-1-n/32]
		few := t.points[:0]
		for i := 0; i < n; i += n/16 + 1 {
			few = append(few, t.points[i])
		}
		slices.SortFunc(few, func(a, b vec3) int { return cmp.Compare(a.x, b.x) })
		sc.chart.middle = few[len(few)/2]
	}
	return extent
}

// including extends i to x, or to its copy a period away if that is nearer. A region at the seam of
// a torus would otherwise seem to span all of it.
func (i interval) including(x, period float64) interval {
	if d := x - (i.lo+i.hi)/2; math.Abs(d) > period/2 {
		x -= math.Copysign(period, d)
	}
	return interval{min(i.lo, x), max(i.hi, x)}
}

// layOut makes a grid for n entities in an area, of no more than 2n cells.
func (g *cells) layOut(c *chart, height float64, extent area, n int) {
	g.rows = newGridAxis(height, extent.y.length(), c.period[1])
	g.columns = newGridAxis(height*height*g.rows.perMetre/cellAspect, extent.x.length(), c.period[0])
	for (uint64(g.columns.mask)+1)*(uint64(g.rows.mask)+1) > uint64(max(2*n, 1)) {
		if g.columns.mask/cellAspect >= g.rows.mask {
			g.columns.mask /= 2
		} else {
			g.rows.mask /= 2
		}
	}
	g.start = hugepages.Resize(g.start, int((g.columns.mask+1)*(g.rows.mask+1)+1))
	g.covered = slices.Grow(g.covered[:0], 2*int(g.rows.mask+1))
}

// newGridAxis divides a length into cells of about the given width. A period is divided into a
// power of two of cells, so that the axis wraps where the circle does.
func newGridAxis(width, length, period float64) gridAxis {
	l, most := gridAxis{perMetre: 1 / width}, float64(1<<28)
	if period < maxLength && period > minLength {
		cells := math.Exp2(math.Round(math.Log2(max(1, period/width))))
		l.perMetre, most = cells/period, min(most, cells)
	} else if !math.IsInf(period, 1) {
		most = 1
	}
	l.mask = 1<<bits.Len32(uint32(min(length*l.perMetre+2, most))-1) - 1
	return l
}

// assign stores each entity's cell in its location, counts the entities per cell in start, and
// returns the total. Entities that do not suit the cells go on the waiting list.
func (sc *Scene) assign() (taken int) {
	g := &sc.cells
	sc.waiting = sc.waiting[:0]
	var c chartMotion
	for h := Handle(1); h <= sc.last; h++ {
		r := sc.at(h)
		if r.location == nowhere {
			continue
		}
		if sc.chartMotion(h, r, &c); !sc.suitsCells(r, &c) {
			sc.addWaiting(h, r)
			continue
		}
		cell := g.cell(c.point)
		r.location = inCells | location(cell)
		g.start[cell]++
		taken++
	}
	return taken
}

// occupancy returns the mean number of other entities in an entity's cell, or a small positive
// minimum. It is called after assign.
func (g *cells) occupancy(taken int) float64 {
	pairs := uint64(0)
	for _, n := range g.start {
		pairs += uint64(n) * uint64(n-1)
	}
	return max(float64(pairs)/float64(taken+1), targetOccupancy/16.0)
}

// fill writes the entities to their slots after assign, with about the given number of vacant
// slots spread between them.
func (sc *Scene) fill(taken, vacant int) {
	g := &sc.cells
	share := uint64(vacant) << 16 / uint64(taken+1)
	slots := (taken + vacant + 2*lanes) / lanes * lanes
	g.cellOf = hugepages.Resize(g.cellOf, slots)
	g.blocks = hugepages.Resize(g.blocks, slots/lanes)
	if sc.chart.hasZ {
		g.depths = hugepages.Resize(g.depths, slots/lanes)
	}

	// Sort the handles by counting, with cellOf as scratch space: writing blocks in order is much
	// faster than writing them at random.
	before := uint64(0)
	for cell, n := range g.start {
		g.start[cell] = uint32(before+before*share>>16) + n
		before += uint64(n)
	}
	g.start[len(g.start)-1] = uint32(slots)
	for h := sc.last; h > 0; h-- {
		if s := sc.at(h).location; s.structure() == inCells {
			g.start[s.index()]--
			g.cellOf[g.start[s.index()]] = uint32(h)
		}
	}
	const ahead = 16
	var c chartMotion
	for slot, h := range g.cellOf {
		if slot+ahead < slots && sc.Large() {
			sc.Expect(Handle(g.cellOf[slot+ahead]))
		}
		if h := Handle(h); h != 0 {
			r := sc.at(h)
			sc.chartMotion(h, r, &c)
			sc.write(uint32(slot), h, r, &c)
		}
	}
	for cell, end := range g.start[1:] {
		for slot := g.start[cell]; slot < end; slot++ {
			g.cellOf[slot] = uint32(cell)
		}
	}
}
