package spatial

import (
	"math"

	"github.com/simnode/simnode/prefetch"
	"github.com/simnode/simnode/sim"
)

// cells hold entities in a grid on the chart. An entity stays in its cell while it moves: it may be outside by the drift,
// which queries look farther, until the cells are built anew (rebuild.go).
//
// Each cell has a stretch of places, and the cells of a row stand side by side. Some places are vacant, for those to come.
type cells struct {
	columns, rows ruler
	// start is where the places of each cell begin, and of the one after the last; cellOf is the cell of each place.
	start, cellOf []uint32
	// blocks hold the places, depths their third axis if the chart has one.
	blocks []block
	depths []depth

	built sim.Time
	// limit is the speed up to which entities are taken; speed and bulk are the greatest of the courses of those that were.
	limit, speed, bulk float64

	covered []stretch
}

// ruler tells cells along one axis. It begins anew after mask+1 of them, a power of two, so that it needs no bounds: cells
// that far apart share their places, which costs a look and changes nothing.
type ruler struct {
	perMetre float64
	mask     uint32
}

func (l *ruler) cell(x float64) uint32 { return uint32(int64(math.Floor(x*l.perMetre))) & l.mask }

// cover returns the first cell of an interval and how many it meets, none of them twice.
func (l *ruler) cover(i interval) (first, n uint32) {
	lo := math.Floor(i.lo * l.perMetre)
	if more := i.hi*l.perMetre - lo; more >= 0 && more < float64(l.mask) {
		return uint32(int64(lo)) & l.mask, uint32(more) + 1
	}
	return 0, l.mask + 1
}

// near reports whether x is within d of a cell.
func (l *ruler) near(cell uint32, x, d float64) bool {
	first, n := l.cover(interval{x - d, x + d})
	return (cell-first)&l.mask < n
}

// cell returns the cell of a point.
func (g *cells) cell(p vec3) uint32 { return g.rows.cell(p.y)*(g.columns.mask+1) + g.columns.cell(p.x) }

// age returns the seconds from when the cells were built to t, which is no earlier.
func (g *cells) age(t sim.Time) float64 { return float64(t-g.built) * (1 / float64(sim.Second)) }

// drift returns how far an entity may be outside its cell at time t.
func (g *cells) drift(t sim.Time) float64 { return g.speed * g.age(t) }

// stretch is the places from one up to another.
type stretch struct{ from, to uint32 }

// cover returns the places of the cells within a margin of an area; valid until the next call.
func (g *cells) cover(a area, margin float64) []stretch {
	column, columns := g.columns.cover(a.x.wider(margin))
	row, rows := g.rows.cover(a.y.wider(margin))
	width := g.columns.mask + 1
	end := min(column+columns, width)
	list := g.covered[:0]
	for i := range rows {
		first := ((row + i) & g.rows.mask) * width
		list = append(list, stretch{g.start[first+column], g.start[first+end]})
		if rest := column + columns - end; rest > 0 {
			list = append(list, stretch{g.start[first], g.start[first+rest]})
		}
	}
	return list
}

func (g *cells) prefetch(s stretch) {
	from, to := s.from/lanes, (s.to+lanes-1)/lanes
	prefetch.Slice(g.blocks[from:to])
	if g.depths != nil {
		prefetch.Slice(g.depths[from:to])
	}
}

// closed reports whether the cells take nobody.
func (g *cells) closed() bool { return g.limit < 0 }

// handle returns who is in a place, 0 if it is vacant.
func (g *cells) handle(place uint32) Handle { return g.blocks[place/lanes].handle[place%lanes] }

func (g *cells) vacate(place uint32) { g.blocks[place/lanes].handle[place%lanes] = 0 }

// suitsCells reports whether the cells can take an entity.
func (sc *Scene) suitsCells(r *record, c *course) bool {
	return c.speed <= sc.cells.limit && c.bulk < sc.chart.far && (r.start <= sc.now || c.speed == 0)
}

// write puts an entity into a place.
func (sc *Scene) write(place uint32, h Handle, r *record, c *course) {
	g := &sc.cells
	if c.speed > g.speed {
		g.speed = c.speed
	}
	if c.bulk > g.bulk {
		g.bulk = c.bulk
	}
	p := c.point.minus(sc.chart.middle).minus(c.velocity.times(g.age(sc.now)))
	b, i := &g.blocks[place/lanes], place%lanes
	b.x[i], b.y[i], b.vx[i], b.vy[i] = float32(p.x), float32(p.y), float32(c.velocity.x), float32(c.velocity.y)
	b.until[i], b.handle[i] = float32(g.age(max(r.rests(), g.built))), h
	if g.depths != nil {
		d := &g.depths[place/lanes]
		d.z[i], d.vz[i] = float32(p.z), float32(c.velocity.z)
	}
	r.spot = inCells | spot(place)
}

// stayInCell brings the place of an entity up to date with its motion; false if it must leave it.
func (sc *Scene) stayInCell(h Handle, r *record) bool {
	var c course
	sc.course(h, r, &c)
	g, place := &sc.cells, r.spot.place()
	cell, drift := g.cellOf[place], g.drift(sc.now)
	if !sc.suitsCells(r, &c) || !g.columns.near(cell, c.point.x, drift) || !g.rows.near(cell/(g.columns.mask+1), c.point.y, drift) {
		return false
	}
	sc.write(place, h, r, &c)
	return true
}

// enterCell puts an entity into the cell that it is in; false if it does not suit or there is no room.
func (sc *Scene) enterCell(h Handle) bool {
	var c course
	g, r := &sc.cells, sc.at(h)
	if sc.course(h, r, &c); !sc.suitsCells(r, &c) {
		return false
	}
	const mostPlaces, mostCells = 256, 1024 // between the cell and the vacant place that it gets
	cell := g.cell(c.point)
	end := min(g.start[cell]+mostPlaces, uint32(len(g.cellOf)))
	for place := g.start[cell]; place < end && g.cellOf[place]-cell < mostCells; place++ {
		if g.handle(place) == 0 {
			sc.write(sc.passBack(place, cell), h, r, &c)
			return true
		}
	}
	return false
}

// passBack hands a vacant place on from cell to cell until an earlier one has it, and returns where it is then.
func (sc *Scene) passBack(vacant, to uint32) uint32 {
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

// shift moves an entity to another place.
func (sc *Scene) shift(from, to uint32) {
	g := &sc.cells
	a, i, b, j := &g.blocks[from/lanes], from%lanes, &g.blocks[to/lanes], to%lanes
	b.x[j], b.y[j], b.vx[j], b.vy[j], b.until[j], b.handle[j] = a.x[i], a.y[i], a.vx[i], a.vy[i], a.until[i], a.handle[i]
	if g.depths != nil {
		a, b := &g.depths[from/lanes], &g.depths[to/lanes]
		b.z[j], b.vz[j] = a.z[i], a.vz[i]
	}
	sc.at(b.handle[j]).spot = inCells | spot(to)
}
