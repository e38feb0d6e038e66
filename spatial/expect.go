package spatial

import (
	"unsafe"

	"github.com/simnode/simnode/prefetch"
)

// expected is what a scene has been told will come.
type expected struct {
	addresses [128]uintptr
	// area is that of the next query.
	area area
}

// Large reports whether the scene is too large for the processor's cache, so that it pays to tell what to expect.
func (sc *Scene) Large() bool { return sc.count > 4096 }

// Expect tells that entities will be used soon, so that they are in the processor's cache by then. It affects speed only, as
// do ExpectShow and ExpectNear, which best come a little later.
func (sc *Scene) Expect(handles ...Handle) {
	handles = handles[:min(len(handles), len(sc.expected.addresses))]
	addresses := sc.expected.addresses[:len(handles)]
	for i, h := range handles {
		addresses[i] = uintptr(unsafe.Pointer(sc.at(h)))
	}
	prefetch.Lines(addresses)
	if sc.chart.earth {
		for _, h := range handles {
			prefetch.Value(sc.circles.make(h))
		}
	}
}

// ExpectShow tells that an entity will be shown soon.
func (sc *Scene) ExpectShow(h Handle) {
	if s := sc.at(h).spot; s.holder() == inCells {
		sc.cells.prefetch(stretch{s.place(), s.place() + 1})
		prefetch.Value(&sc.cells.cellOf[s.place()])
	}
}

// ExpectNear tells that an entity will look around itself in the query after the next. Where its cells begin is fetched now,
// what they hold at the next call.
func (sc *Scene) ExpectNear(h Handle, radius float64) {
	g, r := &sc.cells, sc.at(h)
	if r.spot.holder() != inCells {
		return
	}
	room := uint32(256) // in longer stretches the processor sees by itself what comes next
	for _, s := range g.cover(sc.expected.area, 0) {
		if s.to-s.from > room {
			break
		}
		room -= s.to - s.from
		g.prefetch(s)
	}
	a := around(sc.point(h, r, sc.now), radius+g.drift(sc.now))
	sc.expected.area = a
	row, left, right := g.rows.cell(a.y.lo), g.columns.cell(a.x.lo), g.columns.cell(a.x.hi)+1
	addresses := sc.expected.addresses[:6]
	for i := range uint32(3) {
		first := ((row + i) & g.rows.mask) * (g.columns.mask + 1)
		addresses[2*i], addresses[2*i+1] = uintptr(unsafe.Pointer(&g.start[first+left])), uintptr(unsafe.Pointer(&g.start[first+right]))
	}
	prefetch.Lines(addresses)
}
