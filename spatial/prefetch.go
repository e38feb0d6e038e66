package spatial

import (
	"unsafe"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
)

type prefetchState struct {
	addresses [128]uintptr
	// area is the area of the next query.
	area area
}

// Large reports whether the scene is too large for the processor's cache, so that prefetching with
// the Expect methods pays off.
func (sc *Scene) Large() bool { return int(sc.count)+sc.cacheTaken > largeScene }

// largeScene is the number of entities that fill the cache of one processor.
const largeScene = 4096

// ShareCache says that one processor serves n such scenes in turn, so that each is Large sooner. A few
// hundred entities are never Large, since their queries are too short to repay prefetches.
func (sc *Scene) ShareCache(n int) { sc.cacheTaken = largeScene - largeScene/min(max(n, 1), 8) }

// Expect prefetches the records of entities that will be used soon. It affects only speed, as do
// ExpectShow and ExpectNear, which are best called a little later.
func (sc *Scene) Expect(handles ...Handle) {
	handles = handles[:min(len(handles), len(sc.prefetched.addresses))]
	addresses := sc.prefetched.addresses[:len(handles)]
	for i, h := range handles {
		addresses[i] = uintptr(unsafe.Pointer(sc.at(h)))
	}
	prefetch.Lines(addresses)
	if sc.chart.earth {
		for _, h := range handles {
			prefetch.Value(sc.circles.make(h))
		}
	} else if pages := len(sc.publics.pages); pages > 0 {
		for i, h := range handles {
			if int(h/pageSize) < pages && sc.publics.pages[h/pageSize] != nil {
				addresses[i] = uintptr(unsafe.Pointer(sc.publics.at(h)))
			}
		}
		prefetch.Lines(addresses)
	}
}

// ExpectFind announces the IDs of the next call of Find or Enter, and of the call after that.
func (sc *Scene) ExpectFind(next, later sim.EntityID) {
	if sc.count > 0 {
		i := int(sc.home(next))
		sc.Expect(sc.table[i:min(i+2, len(sc.table))]...)
		prefetch.Value(&sc.table[sc.home(later)])
	}
}

// ExpectShow prefetches the cell data of an entity that will be passed to Show soon.
func (sc *Scene) ExpectShow(h Handle) {
	if s := sc.at(h).location; s.structure() == inCells {
		sc.cells.prefetch(slotRange{s.index(), s.index() + 1})
		prefetch.Value(&sc.cells.cellOf[s.index()])
	}
}

// ExpectNear announces that the query after the next will be centred on an entity. It prefetches
// the offsets of that query's cells now, and their contents at the next call.
func (sc *Scene) ExpectNear(h Handle, radius float64) {
	g, r := &sc.cells, sc.at(h)
	if r.location.structure() != inCells {
		return
	}
	room := uint32(256) // The processor prefetches longer ranges by itself.
	for _, s := range g.cover(sc.prefetched.area, 0) {
		if s.to-s.from > room {
			break
		}
		room -= s.to - s.from
		g.prefetch(s)
	}
	a := around(sc.point(h, r, sc.now), radius+g.drift(sc.now))
	sc.prefetched.area = a
	row := g.rows.cell(a.y.lo)
	left := g.columns.cell(a.x.lo)
	right := g.columns.cell(a.x.hi) + 1
	addresses := sc.prefetched.addresses[:6]
	for i := range uint32(3) {
		first := ((row + i) & g.rows.mask) * (g.columns.mask + 1)
		addresses[2*i], addresses[2*i+1] = uintptr(unsafe.Pointer(&g.start[first+left])), uintptr(unsafe.Pointer(&g.start[first+right]))
	}
	prefetch.Lines(addresses)
}
