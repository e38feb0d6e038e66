package spatial

import (
	"math"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
)

// cells holds entities in a grid on the chart. A moving entity keeps its cell until the grid is
// rebuilt (rebuild.go). It may therefore be outside the cell by up to the drift, and queries widen
// their search by that distance.
//
// Each cell has a contiguous range of slots, one per entity, and the cells of a row are adjacent
// in memory. Some slots are left vacant for new entities.
type cells struct {
	columns, rows gridAxis
	// start holds the first slot of each cell, followed by the end of the last cell.
	start []uint32
	// cellOf holds the cell of each slot.
	cellOf []uint32
	// blocks holds the slots.
	blocks []block
	// depths holds the third axis of the slots. It is nil if the chart has none.
	depths []depth

	// built is the time of the last rebuild.
	built sim.Time
	// speedLimit is the highest speed that the cells accept, in metres per second. It is negative
	// while they are closed.
	speedLimit float64
	// speed is the highest speed of the entities accepted since the last rebuild.
	speed float64
	// magnitude is the highest chartMotion.magnitude of those entities.
	magnitude float64

	covered []slotRange
}

// gridAxis maps a coordinate to a cell index along one axis. The index wraps after mask+1 cells, a
// power of two, so the grid needs no bounds. Cells that far apart share their slots, which costs
// extra tests but does not change results.
type gridAxis struct {
	perMetre float64
	mask     uint32
}

func (l *gridAxis) cell(x float64) uint32 { return uint32(int64(math.Floor(x*l.perMetre))) & l.mask }

// cover returns the first cell that an interval overlaps and the number of distinct such cells.
func (l *gridAxis) cover(i interval) (first, n uint32) {
	lo := math.Floor(i.lo * l.perMetre)
	if more := i.hi*l.perMetre - lo; more >= 0 && more < float64(l.mask) {
		return uint32(int64(lo)) & l.mask, uint32(more) + 1
	}
	return 0, l.mask + 1
}

// near reports whether x is within d of a cell.
func (l *gridAxis) near(cell uint32, x, d float64) bool {
	first, n := l.cover(interval{x - d, x + d})
	return (cell-first)&l.mask < n
}

// cell returns the cell of a point.
func (g *cells) cell(p vec3) uint32 { return g.rows.cell(p.y)*(g.columns.mask+1) + g.columns.cell(p.x) }

// age returns the seconds from the last rebuild to t, which must not be earlier.
func (g *cells) age(t sim.Time) float64 { return float64(t-g.built) * (1 / float64(sim.Second)) }

// drift returns how far an entity may be outside its cell at time t.
func (g *cells) drift(t sim.Time) float64 { return g.speed * g.age(t) }

// slotRange is the half-open range of slots [from, to).
type slotRange struct{ from, to uint32 }

// cover returns the slots of the cells within margin of a. The result is valid until the next
// call.
func (g *cells) cover(a area, margin float64) []slotRange {
	column, columns := g.columns.cover(a.x.wider(margin))
	row, rows := g.rows.cover(a.y.wider(margin))
	width := g.columns.mask + 1
	end := min(column+columns, width)
	list := g.covered[:0]
	for i := range rows {
		first := ((row + i) & g.rows.mask) * width
		list = append(list, slotRange{g.start[first+column], g.start[first+end]})
		if rest := column + columns - end; rest > 0 {
			list = append(list, slotRange{g.start[first], g.start[first+rest]})
		}
	}
	return list
}

func (g *cells) prefetch(s slotRange) {
	from, to := s.from/lanes, (s.to+lanes-1)/lanes
	prefetch.Slice(g.blocks[from:to])
	if g.depths != nil {
		prefetch.Slice(g.depths[from:to])
	}
}

// closed reports whether the cells accept no entities.
func (g *cells) closed() bool { return g.speedLimit < 0 }

// handle returns the entity in a slot, or 0 if the slot is vacant.
func (g *cells) handle(slot uint32) Handle { return g.blocks[slot/lanes].handle[slot%lanes] }

func (g *cells) vacate(slot uint32) { g.blocks[slot/lanes].handle[slot%lanes] = 0 }

// suitsCells reports whether the cells can take an entity.
func (sc *Scene) suitsCells(r *record, c *chartMotion) bool {
	return c.speed <= sc.cells.speedLimit && c.magnitude < sc.chart.maxMagnitude && (r.start <= sc.now || c.speed == 0)
}

// write puts an entity into a slot.
func (sc *Scene) write(slot uint32, h Handle, r *record, c *chartMotion) {
	g := &sc.cells
	if c.speed > g.speed {
		g.speed = c.speed
	}
	if c.magnitude > g.magnitude {
		g.magnitude = c.magnitude
	}
	p := c.point.minus(sc.chart.middle).minus(c.velocity.times(g.age(sc.now)))
	b, i := &g.blocks[slot/lanes], slot%lanes
	b.x[i] = float32(p.x)
	b.y[i] = float32(p.y)
	b.vx[i] = float32(c.velocity.x)
	b.vy[i] = float32(c.velocity.y)
	b.until[i], b.handle[i] = float32(g.age(max(r.stopTime(), g.built))), h
	if g.depths != nil {
		d := &g.depths[slot/lanes]
		d.z[i], d.vz[i] = float32(p.z), float32(c.velocity.z)
	}
	r.location = inCells | location(slot)
}

// stayInCell updates an entity's slot after its motion has changed. It returns false if the entity
// must leave the cell.
func (sc *Scene) stayInCell(h Handle, r *record) bool {
	var c chartMotion
	sc.chartMotion(h, r, &c)
	g, slot := &sc.cells, r.location.index()
	cell, drift := g.cellOf[slot], g.drift(sc.now)
	if !sc.suitsCells(r, &c) || !g.columns.near(cell, c.point.x, drift) || !g.rows.near(cell/(g.columns.mask+1), c.point.y, drift) {
		return false
	}
	sc.write(slot, h, r, &c)
	return true
}

// enterCell inserts an entity into the cell that contains it. It returns false if the entity does
// not suit the cells or there is no room.
func (sc *Scene) enterCell(h Handle) bool {
	var c chartMotion
	g, r := &sc.cells, sc.at(h)
	if sc.chartMotion(h, r, &c); !sc.suitsCells(r, &c) {
		return false
	}
	// These limit the search from the cell to a vacant slot.
	const maxSlots, maxCells = 256, 1024
	cell := g.cell(c.point)
	end := min(g.start[cell]+maxSlots, uint32(len(g.cellOf)))
	for slot := g.start[cell]; slot < end && g.cellOf[slot]-cell < maxCells; slot++ {
		if g.handle(slot) == 0 {
			sc.write(sc.moveVacancyBack(slot, cell), h, r, &c)
			return true
		}
	}
	return false
}

// moveVacancyBack moves a vacant slot backwards, one cell at a time, until it belongs to cell to.
// It returns the new index of the vacant slot.
func (sc *Scene) moveVacancyBack(vacant, to uint32) uint32 {
	g := &sc.cells
	for cell := g.cellOf[vacant]; cell > to; cell-- {
		if first := g.start[cell]; first != vacant {
			sc.shift(first, vacant)
			vacant = first
		}
		g.start[cell]++
		g.cellOf[vacant] = cell - 1
	}
	return vacant
}

// shift moves an entity to another slot.
func (sc *Scene) shift(from, to uint32) {
	g := &sc.cells
	a := &g.blocks[from/lanes]
	i := from % lanes
	b := &g.blocks[to/lanes]
	j := to % lanes
	b.x[j] = a.x[i]
	b.y[j] = a.y[i]
	b.vx[j] = a.vx[i]
	b.vy[j] = a.vy[i]
	b.until[j] = a.until[i]
	b.handle[j] = a.handle[i]
	if g.depths != nil {
		a, b := &g.depths[from/lanes], &g.depths[to/lanes]
		b.z[j], b.vz[j] = a.z[i], a.vz[i]
	}
	sc.at(b.handle[j]).location = inCells | location(to)
}
