package spatial

// lanes is the number of slots in a block: as many as one vector instruction computes.
const lanes = 8

// block holds a group of slots, with the data needed to reject distant entities. At t seconds
// after the last rebuild, an entity is at about x + vx*min(t, until), relative to the middle of the
// chart. A vacant slot has handle 0.
type block struct {
	x, y, vx, vy, until [lanes]float32
	handle              [lanes]Handle
}

// depth is the third axis of a block.
type depth struct{ z, vz [lanes]float32 }

// sieve is a filter that passes the entities within a ball. It uses the coordinates of a block.
type sieve struct {
	x, y, z, t float32
	// squared is the squared radius.
	squared float32
	// squaredX and squaredY are the squares of the largest distance along each axis.
	squaredX, squaredY float32
	period             [3]float32
	// self is the entity to exclude.
	self Handle
	// hasZ is set if distances include the third axis.
	hasZ bool
}

// siftPortable writes the entities in ranges that pass s to handles, and their squared distances to
// squares, and returns their number. Both slices need room for all slots plus one block. The
// assembly version gives bit-identical results.
func siftPortable(s *sieve, g *cells, ranges []slotRange, handles []Handle, squares []float32) (n int) {
	for _, st := range ranges {
		for slot := st.from; slot < st.to; slot++ {
			b, i := &g.blocks[slot/lanes], slot%lanes
			t := s.t
			if b.until[i] < t {
				t = b.until[i]
			}
			x, y := squareOf(b.x[i]+float32(b.vx[i]*t)-s.x, s.period[0]), squareOf(b.y[i]+float32(b.vy[i]*t)-s.y, s.period[1])
			sum := x + y
			if s.hasZ {
				d := &g.depths[slot/lanes]
				sum += squareOf(d.z[i]+float32(d.vz[i]*t)-s.z, s.period[2])
			}
			if h := b.handle[i]; h != 0 && h != s.self {
				handles[n], squares[n] = h, sum
				if sum <= s.squared && x <= s.squaredX && y <= s.squaredY {
					n++
				}
			}
		}
	}
	return n
}

// squareOf returns the square of a difference of up to one and a half periods, the short way round.
func squareOf(d, period float32) float32 {
	if d+d > period {
		d -= period
	} else if d+d < -period {
		d += period
	}
	return float32(d * d)
}
