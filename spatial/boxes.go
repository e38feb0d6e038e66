package spatial

import (
	"container/heap"
	"math"

	"github.com/simnode/simnode/sim"
	"github.com/tidwall/rtree"
)

// boxes holds the entities that do not suit the cells in an R-tree (A. Guttman, "R-trees: a dynamic
// index structure for spatial searching", 1984). Each entity is stored with a chart area that
// contains it until an expiry time, and is reinserted only when that time has passed.
type boxes struct {
	// tree is read through treeOf.
	tree any
	list []treeEntry
	free []uint32
	// due is a heap of indexes into list, ordered by until.
	due []uint32
	// searches is the number of searches so far.
	searches uint64
}

// treeOf returns the R-tree. No field or method names its generic type, or each importer would
// compile that type again. Behind an interface, the callbacks of each search would be allocated.
func treeOf(b *boxes) *rtree.RTreeG[uint32] {
	if b.tree == nil {
		b.tree = new(rtree.RTreeG[uint32])
	}
	return b.tree.(*rtree.RTreeG[uint32])
}

// treeEntry is an entity in the tree.
type treeEntry struct {
	min, max  [2]float64
	until     sim.Time
	search    uint64 // the number of the last search that found the entity
	handle    Handle
	heapIndex int32 // the entity's index in boxes.due
}

// corners converts an area to the tree's form. It clamps coordinates that are too large for sizes
// to be compared, which preserves every overlap. A side that is NaN becomes unbounded.
func (a area) corners() (lo, hi [2]float64) {
	const farthest = 1e100
	for i, side := range [2]interval{a.x, a.y} {
		lo[i], hi[i] = -farthest, farthest
		if side.lo > -farthest {
			lo[i] = min(side.lo, farthest)
		}
		if side.hi < farthest {
			hi[i] = max(side.hi, -farthest)
		}
	}
	return lo, hi
}

// sweptArea returns an area that contains an entity while it travels about two typical query radii,
// and the time until which the area is valid.
func (sc *Scene) sweptArea(h Handle) (area, sim.Time) {
	var c chartMotion
	r := sc.at(h)
	if sc.chartMotion(h, r, &c); c.speed == 0 {
		return around(c.point, float64Error*c.magnitude), sim.Never
	}
	way := min(max(sc.tuning.meanRadius, sc.tuning.height/4), sc.chart.maxDrift/2)
	half := ticks(way / c.speed * float64(sim.Second))
	middle := sc.now.Add(half)
	return around(sc.point(h, r, middle), way+float64Error*(c.magnitude+2*way)), middle.Add(half)
}

// enterBox puts an entity into the tree.
func (sc *Scene) enterBox(h Handle) {
	b := &sc.boxes
	index := uint32(len(b.list))
	if n := len(b.free); n > 0 {
		index, b.free = b.free[n-1], b.free[:n-1]
	} else {
		b.list = append(b.list, treeEntry{})
	}
	a, until := sc.sweptArea(h)
	lo, hi := a.corners()
	b.list[index] = treeEntry{min: lo, max: hi, until: until, handle: h, heapIndex: int32(len(b.due))}
	treeOf(b).Insert(lo, hi, index)
	b.due = append(b.due, index)
	heap.Fix(b, len(b.due)-1)
	sc.at(h).location = inBoxes | location(index)
}

// stayInBox updates the expiry time of a box after its entity's motion has changed. It returns
// false if the entity is outside the box.
func (sc *Scene) stayInBox(index uint32) bool {
	var c chartMotion
	e := &sc.boxes.list[index]
	sc.chartMotion(e.handle, sc.at(e.handle), &c)
	room := min(c.point.x-e.min[0], e.max[0]-c.point.x, c.point.y-e.min[1], e.max[1]-c.point.y)
	if room -= float64Error * (c.magnitude + room); !(room > 0) {
		return false
	}
	e.until = sc.now.Add(ticks(room / c.speed * float64(sim.Second)))
	heap.Fix(&sc.boxes, int(e.heapIndex))
	return true
}

// renewBoxes replaces the boxes that have expired.
func (sc *Scene) renewBoxes() {
	b := &sc.boxes
	for b.list[b.due[0]].until < sc.now {
		h := b.list[b.due[0]].handle
		b.remove(b.due[0])
		sc.enterBox(h)
		sc.tuning.spend(boxCost, 0)
	}
}

// remove takes an entity out of the tree.
func (b *boxes) remove(index uint32) {
	e := &b.list[index]
	heap.Remove(b, int(e.heapIndex))
	treeOf(b).Delete(e.min, e.max, index)
	b.free = append(b.free, index)
}

func (b *boxes) reset() { *b = boxes{} }

// search calls found once for each entity whose box overlaps a or one of its periodic images.
func (b *boxes) search(c *chart, a area, found func(Handle)) {
	b.searches++
	visit := func(_, _ [2]float64, index uint32) bool {
		if e := &b.list[index]; e.search != b.searches {
			e.search = b.searches
			found(e.handle)
		}
		return true
	}
	tree := treeOf(b)
	lo, hi := tree.Bounds()
	var xs, ys [4]interval
	rows := a.y.images(c.period[1], interval{lo[1], hi[1]}, ys[:0])
	for _, x := range a.x.images(c.period[0], interval{lo[0], hi[0]}, xs[:0]) {
		for _, y := range rows {
			lo, hi := area{x, y}.corners()
			tree.Search(lo, hi, visit)
		}
	}
}

// radiusInBoxes estimates the radius that a query needs to find k entities in the boxes. It ignores
// seams.
func (sc *Scene) radiusInBoxes(q *Query, k int) (radius float64) {
	b, centre := &sc.boxes, sc.centre(q)
	treeOf(b).Nearby(func(lo, hi [2]float64, index uint32, entity bool) float64 {
		sc.tuning.spend(searchCost/4, 0)
		if entity {
			h := b.list[index].handle
			return sc.chart.squared(centre, sc.point(h, sc.at(h), q.Now))
		}
		x, y := max(lo[0]-centre.x, centre.x-hi[0], 0), max(lo[1]-centre.y, centre.y-hi[1], 0)
		return x*x + y*y
	}, func(_, _ [2]float64, index uint32, squared float64) bool {
		if h := b.list[index].handle; h != q.Self && sc.at(h).is(q.Kinds) {
			k--
		}
		radius = max(radius, sc.chart.metres(math.Sqrt(squared))*(1+float32Error))
		return k > 0 && radius < q.Radius
	})
	return radius
}

// images appends each shift of i by whole periods that overlaps within. If there would be too many,
// it appends within itself.
func (i interval) images(period float64, within interval, out []interval) []interval {
	if math.IsInf(period, 1) {
		return append(out, i)
	}
	first, last := math.Ceil((within.lo-i.hi)/period), math.Floor((within.hi-i.lo)/period)
	if !(last-first < float64(cap(out)) && math.Abs(first) < float64(cap(out))) {
		return append(out, within)
	}
	for k := first; k <= last; k++ {
		out = append(out, interval{i.lo + k*period, i.hi + k*period})
	}
	return out
}

// The methods of heap.Interface, for due.

func (b *boxes) Len() int           { return len(b.due) }
func (b *boxes) Less(i, j int) bool { return b.list[b.due[i]].until < b.list[b.due[j]].until }
func (b *boxes) Push(index any)     { b.due = append(b.due, index.(uint32)) }

func (b *boxes) Pop() any {
	b.due = b.due[:len(b.due)-1]
	return nil
}

func (b *boxes) Swap(i, j int) {
	b.due[i], b.due[j] = b.due[j], b.due[i]
	b.list[b.due[i]].heapIndex, b.list[b.due[j]].heapIndex = int32(i), int32(j)
}
