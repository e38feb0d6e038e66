package spatial

import (
	"math"
	"math/bits"
	"unsafe"

	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/sim"
)

// record is an entity of a scene. It fills one 64-byte cache line; data that only some entities
// have is stored in separate columns.
type record struct {
	x, y, vx, vy float64 // the motion, as passed to Show
	start, stop  sim.Time
	id           sim.EntityID
	location     location
	kind         uint16
	has          uint16
}

// The bits of record.has.
const (
	hasHeight = 1 << iota // records.heights has a value; otherwise the height is zero
	hasPublic             // records.publics has a value; otherwise the attributes are zero
	needsWrap             // the motion starts at a position that is not canonical
)

// location encodes the structure that holds an entity and the entity's index in it.
type location uint32

const (
	nowhere location = iota << 30 // not visible
	inWaiting
	inBoxes
	inCells

	indexMask = 1<<30 - 1
)

func (s location) structure() location { return s &^ indexMask }
func (s location) index() uint32       { return uint32(s) & indexMask }

// height is the third coordinate of a motion.
type height struct{ z, vz float64 }

// greatCircle is the path of a motion on the earth: the unit vector of From and the tangent of the
// course.
type greatCircle struct{ p0, d0 vec3 }

const pageSize = 256

// column holds a value for each handle, in pages that are allocated on demand.
type column[T any] struct {
	pages  []*[pageSize]T
	memory hugepages.Arena
}

// at returns a pointer to the value of h. It computes the address itself, because the nil check of
// indexing would read the start of the page and cause a cache miss.
func (c *column[T]) at(h Handle) (p *T) {
	return (*T)(unsafe.Add(unsafe.Pointer(c.pages[h/pageSize]), uintptr(h%pageSize)*unsafe.Sizeof(*p)))
}

// make is like at, but allocates the page if it is missing.
func (c *column[T]) make(h Handle) *T {
	for int(h/pageSize) >= len(c.pages) {
		c.pages = append(c.pages, nil)
	}
	if page := &c.pages[h/pageSize]; *page == nil {
		*page = (*[pageSize]T)(c.memory.Next(unsafe.Sizeof(**page), func(n int) unsafe.Pointer {
			return unsafe.Pointer(unsafe.SliceData(make([][pageSize]T, n)))
		}))
	}
	return c.at(h)
}

// records holds entities by handle and finds them by ID.
type records struct {
	all     column[record]
	heights column[height]
	publics column[sim.Body]
	circles column[greatCircle]
	// last is the highest handle so far.
	last Handle
	free []Handle
	// count is the number of handles in use.
	count int
	// table is a hash table from ID to handle with linear probing. It takes a fifth of the memory
	// of a map. The hash is a product shifted right by shift.
	table []Handle
	shift uint
}

func (rs *records) at(h Handle) *record { return rs.all.at(h) }

// home returns the table index at which the lookup of an ID starts.
func (rs *records) home(id sim.EntityID) uint32 {
	return uint32(uint64(id) * 0x9e3779b97f4a7c15 >> (rs.shift & 63))
}

func (rs *records) find(id sim.EntityID) Handle {
	if rs.count == 0 {
		return 0
	}
	mask := uint32(len(rs.table) - 1)
	for i := rs.home(id); ; i = (i + 1) & mask {
		if h := rs.table[i]; h == 0 || rs.at(h).id == id {
			return h
		}
	}
}

// add returns the handle of a new entity.
func (rs *records) add(id sim.EntityID) (h Handle) {
	if 8*(rs.count+1) > 5*len(rs.table) {
		rs.grow()
	}
	if n := len(rs.free); n > 0 {
		h, rs.free = rs.free[n-1], rs.free[:n-1]
	} else {
		rs.last++
		h = rs.last
	}
	rs.all.make(h).id = id
	rs.insertInTable(h)
	rs.count++
	return h
}

// grow doubles the table. The entity count is then at its highest so far, so no handle is free.
func (rs *records) grow() {
	rs.table = hugepages.Resize([]Handle(nil), max(16, 2*len(rs.table)))
	rs.shift = 65 - uint(bits.Len(uint(len(rs.table))))
	for h := Handle(1); h <= rs.last; h++ {
		rs.insertInTable(h)
	}
}

// insertInTable puts a handle into the table.
func (rs *records) insertInTable(h Handle) {
	mask := uint32(len(rs.table) - 1)
	i := rs.home(rs.at(h).id)
	for rs.table[i] != 0 {
		i = (i + 1) & mask
	}
	rs.table[i] = h
}

// remove frees the record of an entity.
func (rs *records) remove(h Handle) {
	mask := uint32(len(rs.table) - 1)
	i := rs.home(rs.at(h).id)
	for rs.table[i] != h {
		i = (i + 1) & mask
	}
	// Move later entries up into the gap, unless that would put one before its home index.
	for next := (i + 1) & mask; rs.table[next] != 0; next = (next + 1) & mask {
		if home := rs.home(rs.at(rs.table[next]).id); (next-home)&mask >= (next-i)&mask {
			rs.table[i], i = rs.table[next], next
		}
	}
	rs.table[i] = 0
	*rs.at(h) = record{}
	rs.free = append(rs.free, h)
	rs.count--
}

// set stores an entity's motion, kind and attributes.
func (sc *Scene) set(h Handle, r *record, m *sim.Motion, kind uint16, public *sim.Body) {
	r.x = m.From.X
	r.y = m.From.Y
	r.vx = m.Vel.X
	r.vy = m.Vel.Y
	r.start = m.Start
	r.stop = m.Stop
	r.kind = kind
	r.has = 0
	if math.Float64bits(m.From.Z)|math.Float64bits(m.Vel.Z) != 0 { // -0 is not 0
		r.has |= hasHeight
		*sc.heights.make(h) = height{m.From.Z, m.Vel.Z}
	}
	if public.A|public.B|public.C|public.D != 0 {
		r.has |= hasPublic
		*sc.publics.make(h) = *public
	}
	if !sc.space.canonical(m.From) {
		r.has |= needsWrap
	}
	if sc.chart.earth {
		k := sc.space.track(*m)
		*sc.circles.make(h) = greatCircle{k.p0, k.d0}
	}
}

// read copies the values that set stored into s and m.
func (rs *records) read(h Handle, r *record, s *sim.Seen, m *sim.Motion) {
	s.ID = r.id
	s.Kind = r.kind
	s.Public = sim.Body{}
	m.Start = r.start
	m.Stop = r.stop
	m.From = sim.Vec{X: r.x, Y: r.y}
	m.Vel = sim.Vec{X: r.vx, Y: r.vy}
	if r.has&hasHeight != 0 {
		height := rs.heights.at(h)
		m.From.Z, m.Vel.Z = height.z, height.vz
	}
	if r.has&hasPublic != 0 {
		s.Public = *rs.publics.at(h)
	}
}

// direction returns the unit vector of where an entity is after dt seconds of its motion, on the
// earth.
func (rs *records) direction(h Handle, r *record, dt float64) vec3 {
	c := rs.circles.at(h)
	return c.p0.along(&c.d0, r.vy/EarthRadius, dt)
}
