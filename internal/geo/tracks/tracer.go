package tracks

import (
	"math"

	"github.com/simnode/simnode/sim"
)

// The shares of the tolerance. The rest is a reserve, as sampling probes only some times.
const (
	samplingShare = 0.2
	thinningShare = 0.7
	roundingShare = 0.05
)

const (
	// window is the number of samples that are thinned together. It bounds the quadratic worst case
	// of thinning.
	window = 512
	// maxPoints bounds the points of one entity, and with them the memory and the work that a
	// single fast motion can cause.
	maxPoints = 5_000_000
	// maxAltitude, in metres, keeps all arithmetic finite.
	maxAltitude = 1e12
)

// part is a stretch of an entity's track that a reader may interpolate.
type part struct {
	// entity is the ID of an agent if the kind holds agents, and side is then the agent's kind.
	entity sim.EntityID
	kind   uint16
	label  string
	side   sim.Category
	// number counts the entity's parts from 1.
	number int
	// points are in ascending order of time. There is at least one.
	points []point
}

// tracer turns the sorted moves into parts.
type tracer struct {
	globe     *globe
	tolerance float64
	// end is the time that the run has reached.
	end sim.Time
	// limit is maxPoints, except in tests.
	limit int
	emit  func(*part)

	part part
	// motion has been in force from the time since, if visible is set.
	motion  sim.Motion
	since   sim.Time
	visible bool
	// leftAt is when the entity was hidden, or Never. The part stays open until the next move,
	// which may show the entity again at the same time.
	leftAt sim.Time
	// pending holds the samples that are not thinned yet. The first is already in part.points.
	pending []sample
	// room is the number of points that the entity may still get.
	room int
	// cutShort counts the entities that ran out of room, or out of range.
	cutShort int
}

func (t *tracer) move(m *Move, side sim.Category) {
	if m.Entity != t.part.entity || m.Kind != t.part.kind {
		t.finish()
		t.part = part{entity: m.Entity, kind: m.Kind, label: m.Label, points: t.part.points[:0]}
		t.room, t.leftAt = t.limit, sim.Never
	}
	if m.Action >= Leave {
		if t.visible {
			t.visible, t.leftAt = false, m.Time
		}
		return
	}
	if side == t.part.side && (t.visible || t.leftAt == m.Time) {
		t.follow(ceilMs(t.since), ceilMs(m.Time)-1)
	} else if t.visible || t.leftAt != sim.Never {
		t.followToEnd(min(t.leftAt, m.Time))
	}
	t.part.side = side
	t.motion = m.Motion
	t.since = m.Time
	t.visible = true
	t.leftAt = sim.Never
}

// finish completes the track of the current entity.
func (t *tracer) finish() {
	if t.part.entity == 0 {
		return
	}
	if t.visible || t.leftAt != sim.Never {
		t.followToEnd(min(t.leftAt, t.end))
	}
	t.visible = false
	if t.room <= 0 {
		t.cutShort++
	}
}

// followToEnd follows the motion up to and including the time end, and closes the part.
func (t *tracer) followToEnd(end sim.Time) {
	if end > t.since || len(t.pending) > 0 {
		t.follow(ceilMs(t.since), int64(end/millisecond))
	}
	t.closePart()
}

func ceilMs(t sim.Time) int64 {
	if t%millisecond > 0 {
		return int64(t/millisecond) + 1
	}
	return int64(t / millisecond)
}

// follow samples the motion from one millisecond to another, both included.
func (t *tracer) follow(first, last int64) {
	if first > last {
		return
	}
	m := &t.motion
	a := t.globe.sample(m, first)
	t.add(&a)
	if m.Moving() {
		span := t.globe.longestSpan(m)
		for stop := min(last, int64(m.Stop/millisecond)); a.ms < stop && t.room > 0; {
			b := t.globe.sample(m, min(a.ms+span, stop))
			t.refine(&a, &b)
			a = b
		}
		if a.ms < last { // it stops within this millisecond
			a = t.globe.sample(m, a.ms+1)
			t.add(&a)
		}
	}
	if a.ms < last {
		a.ms = last
		t.add(&a)
	}
}

// refine adds b, and before it as many samples as the way from a needs. A seam ends up between two
// successive milliseconds.
func (t *tracer) refine(a, b *sample) {
	if b.ms-a.ms > 1 && t.room > 0 && inRange(b) {
		middle := t.globe.sample(&t.motion, (a.ms+b.ms)/2)
		if t.globe.split(a, b) || t.bends(a, b, &middle) {
			t.refine(a, &middle)
			t.refine(&middle, b)
			return
		}
	}
	t.add(b)
}

// bends reports whether the motion strays from the line between a and b. The middle alone does not
// tell: on a map, a great circle is S-shaped where it crosses the equator.
func (t *tracer) bends(a, b, middle *sample) bool {
	most := t.tolerance * samplingShare
	strays := func(ms int64) bool {
		p := t.globe.sample(&t.motion, ms)
		return miss(a, b, &p) > most
	}
	return miss(a, b, middle) > most || strays((a.ms+middle.ms)/2) || strays((middle.ms+b.ms)/2)
}

func inRange(s *sample) bool {
	return math.Abs(s.pos.Z) <= maxAltitude && !math.IsNaN(s.pos.X+s.pos.Y)
}

func (t *tracer) add(s *sample) {
	if !inRange(s) {
		t.room = 0
	}
	if n := len(t.pending); n > 0 && t.globe.split(&t.pending[n-1], s) {
		t.closePart()
	}
	if t.room <= 0 {
		return
	}
	switch t.pending = append(t.pending, *s); len(t.pending) {
	case 1:
		t.keep(s)
	case window:
		t.thin(t.pending)
		t.pending = append(t.pending[:0], *s)
	}
}

func (t *tracer) keep(s *sample) {
	t.part.points = append(t.part.points, s.point)
	t.room--
}

// thin keeps the last sample, and those before it that the tolerance needs, but not the first. It
// is the Douglas-Peucker algorithm with the distance at equal times (N. Meratnia and R. de By,
// "Spatiotemporal compression techniques for moving point objects", 2004).
func (t *tracer) thin(list []sample) {
	last := len(list) - 1
	worst, most := 0, t.tolerance*thinningShare
	for i := 1; i < last; i++ {
		if d := miss(&list[0], &list[last], &list[i]); d > most {
			worst, most = i, d
		}
	}
	if worst > 0 {
		t.thin(list[:worst+1])
		t.thin(list[worst:])
	} else if last > 0 {
		t.keep(&list[last])
	}
}

func (t *tracer) closePart() {
	if len(t.pending) == 0 {
		return
	}
	t.thin(t.pending)
	t.part.number++
	t.emit(&t.part)
	t.pending, t.part.points = t.pending[:0], t.part.points[:0]
}
