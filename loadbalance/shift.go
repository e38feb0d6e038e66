package loadbalance

import (
	"math"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

const (
	// tolerance is the fraction by which one side of a split may exceed its share before the split
	// moves. The split then moves towards the exact share, so that it is not at the limit again
	// right away.
	tolerance = 0.06
	// largeGain is the factor by which a plan must lower the imbalance to exceed Limits.Moved.
	largeGain = 1.25
	// catchUpGain is the factor by which the best plan must lower the imbalance for Limits.CatchUp
	// to apply.
	catchUpGain = 1.4
)

// Point stands for a number of entities at one position. Weight is their load, and Ties is how
// strongly they repel borders.
type Point struct {
	Pos                    sim.Vec
	Entities, Weight, Ties float64
	// Region is the region that owns the entities. They may have left it since the last cut.
	Region int
}

// Limits bound a change of the map.
type Limits struct {
	// Moved is the maximum number of entities that migrate. It is exceeded only if no smaller step
	// helps and the gain is large.
	Moved float64
	// CatchUp replaces Moved while the map is far from balanced, as after a resume or a join. Small
	// steps would lag behind a moving load.
	CatchUp float64
	// Margin is the ghost margin in metres. No split is moved closer than half of it to a side of
	// its box, because a thinner region would spend more time on its ghosts than on its own
	// entities.
	Margin float64
}

// Change is a new map with its expected effects.
type Change struct {
	Map *partition.Map
	// Moved is the number of entities that migrate.
	Moved float64
	// Leap is set if Moved exceeds the limit.
	Leap bool
	// Before and After are the largest load of a region relative to its share, with the old map and
	// the new.
	Before, After float64
}

// Shift moves the splits of a map so that each region's share of the weight approaches its share of
// the capacity, which may be 0. It returns nil if the map is good enough or cannot be improved. It
// reorders the points.
func Shift(m *partition.Map, points []Point, capacity []float64, limits Limits) *Change {
	if m.Sheets() > 1 {
		return shiftSheets(m, points, capacity, limits)
	}
	weight := weightOf(points)
	if !(weight > 0) || !(sum(capacity) > 0) {
		return nil
	}
	s := shifter{m: m, mean: weight / sum(capacity), capacity: capacity, step: 1, changeAxis: true}
	if !math.IsInf(limits.Margin, 1) { // otherwise ghosts are everywhere at any size
		s.margin = m.Span(limits.Margin / 2)
	}
	// Entities that have left their regions migrate under the old map too, so the limit must allow
	// for at least that many.
	left := 0.0
	for _, p := range points {
		if m.Region(p.Pos) != p.Region {
			left += p.Entities
		}
	}
	limits.Moved = max(limits.Moved, 1.1*left)
	whole := s.plan(points)
	if whole != nil && s.owned(points) >= catchUpGain*whole.After {
		limits.Moved = max(limits.Moved, limits.CatchUp)
	}
	if whole != nil && whole.Moved <= limits.Moved {
		return whole
	}
	for s.changeAxis = false; s.step > 1e-3; {
		c := s.plan(points)
		if c == nil {
			break
		}
		if c.Moved <= limits.Moved {
			return c
		}
		s.step *= max(0.8*limits.Moved/c.Moved, 0.25)
	}
	if whole != nil && whole.Before >= largeGain*whole.After {
		whole.Leap = true
		return whole
	}
	return nil
}

// shifter holds the parameters of a pass over the tree, from the root down.
type shifter struct {
	m        *partition.Map
	capacity []float64
	// mean is the weight per unit of capacity. margin is the minimum width of a region, in
	// coordinates.
	mean, margin float64
	// step is the fraction of the distance to its target that a split moves.
	step float64
	// changeAxis allows splits to change their axis.
	changeAxis bool
}

// plan makes one pass. It returns nil unless some point changes region and the result is within the
// tolerance or more even than before.
func (s *shifter) plan(points []Point) *Change {
	splits := s.m.Splits()
	s.descend(splits, points, s.m.Space().Everywhere(), s.capacity)
	next, err := s.m.WithSplits(splits)
	if err != nil {
		return nil // a box has no room left for its splits
	}
	c, differs := &Change{Map: next}, false
	before, after := make([]float64, next.Len()), make([]float64, next.Len())
	for _, p := range points {
		from, to := s.m.Region(p.Pos), next.Region(p.Pos)
		before[from] += p.Weight
		after[to] += p.Weight
		differs = differs || from != to
		if p.Region != to {
			c.Moved += p.Entities
		}
	}
	c.Before, c.After = s.largest(before), s.largest(after)
	if !differs || (c.After > 1+tolerance && s.squares(after) >= s.squares(before)) {
		return nil
	}
	return c
}

// owned returns the imbalance by current ownership, before any migration.
func (s *shifter) owned(points []Point) float64 {
	loads := make([]float64, len(s.capacity))
	for _, p := range points {
		loads[p.Region] += p.Weight
	}
	return s.largest(loads)
}

// ratio is the load of region i relative to its share. It is large but finite for a capacity of 0.
func (s *shifter) ratio(i int, load float64) float64 { return load / s.mean / max(s.capacity[i], 1e-9) }

func (s *shifter) largest(loads []float64) (ratio float64) {
	for i, load := range loads {
		ratio = max(ratio, s.ratio(i, load))
	}
	return ratio
}

// squares returns the sum of the squared loads, each relative to its region's share. It falls with
// every step towards even load, even one that does not relieve the busiest region yet.
func (s *shifter) squares(loads []float64) (total float64) {
	for i, load := range loads {
		total += load * s.ratio(i, load)
	}
	return total
}

// descend places the splits of a subtree, which has one region for each capacity.
func (s *shifter) descend(splits []partition.Split, points []Point, box sim.Box, capacity []float64) {
	if len(splits) == 0 {
		return
	}
	k := splits[0].Lower
	split := s.place(splits[0], points, box, sum(capacity[:k]), sum(capacity[k:]))
	splits[0] = split
	n := 0
	for i, p := range points {
		if split.Coordinate(p.Pos) < split.At {
			points[i], points[n] = points[n], p
			n++
		}
	}
	lower, upper := split.Divide(box)
	s.descend(splits[1:k], points[:n], lower, capacity[:k])
	s.descend(splits[k:], points[n:], upper, capacity[k:])
}

// place returns where a split should be, given the capacities below and above it.
func (s *shifter) place(split partition.Split, points []Point, box sim.Box, lower, upper float64) partition.Split {
	margin, step := s.margin, s.step
	if lower == 0 || upper == 0 {
		margin, step = 0, 1 // a region without capacity must be emptied, however thin it gets
	}
	l := newLine(split, points, box, margin)
	total := weightOf(points)
	has := l.below(split.At)
	inside := l.from < split.At && split.At < l.to
	least, most := total-(1+tolerance)*s.mean*upper, (1+tolerance)*s.mean*lower
	if inside && (lower+upper == 0 || (least <= has && has <= most)) {
		split.At = l.fewestTies(split.At, least, most)
		return split
	}
	goal := has + step*(total*lower/max(lower+upper, 1e-9)-has)
	miss := math.Abs(has - goal)
	if !inside { // an ancestor split has moved past it
		split.At, miss = l.middle(), math.Inf(1)
	}
	if at, off := l.nearest(goal, split.At); off < miss {
		split.At, miss = l.fewestTies(at, least, most), off
	}
	// If the load lies along the split, or the box is too thin, split across another axis instead.
	for axis := range s.m.Axes() {
		if axis == split.Axis || miss <= 2*tolerance*total || (!s.changeAxis && !math.IsInf(miss, 1)) {
			continue
		}
		turned := partition.Split{Axis: axis, Lower: split.Lower}
		across := newLine(turned, points, box, margin)
		if at, off := across.nearest(goal, across.middle()); off < miss/2 {
			turned.At = at
			split, miss = turned, off
		}
	}
	return split
}

func weightOf(points []Point) (total float64) {
	for _, p := range points {
		total += p.Weight
	}
	return total
}

func sum(list []float64) (total float64) {
	for _, x := range list {
		total += x
	}
	return total
}
