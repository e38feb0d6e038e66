package spatial

// lanes is how many places a block has: as many as one vector instruction computes.
const lanes = 8

// block is places of the cells, with what it takes to pass over an entity that is too far away. When the cells are t seconds
// old it is at about x + vx*min(t, until), counted from the middle of the chart. A vacant place has handle 0.
type block struct {
	x, y, vx, vy, until [lanes]float32
	handle              [lanes]Handle
}

// depth is the third axis of a block.
type depth struct{ z, vz [lanes]float32 }

// sieve lets the entities within a ball pass, in the terms of a block.
type sieve struct {
	x, y, z, t float32
	// squared is the square of the radius; the others are those of the greatest distance along an axis.
	squared, squaredX, squaredY float32
	period                      [3]float32
	// self does not pass.
	self Handle
	// deep says that the third axis counts.
	deep bool
}

// siftPlain writes the entities of some stretches that pass a sieve to handles, with their squared distances, and returns how
// many they are. There must be room for all and one block more. Assembly that stands in for it gives the same bits.
func siftPlain(s *sieve, g *cells, stretches []stretch, handles []Handle, squares []float32) (n int) {
	for _, st := range stretches {
		for place := st.from; place < st.to; place++ {
			b, i := &g.blocks[place/lanes], place%lanes
			t := s.t
			if b.until[i] < t {
				t = b.until[i]
			}
			x, y := squareOf(b.x[i]+float32(b.vx[i]*t)-s.x, s.period[0]), squareOf(b.y[i]+float32(b.vy[i]*t)-s.y, s.period[1])
			sum := x + y
			if s.deep {
				d := &g.depths[place/lanes]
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
