package spatial

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// A region that has undone events queries times just before its scene's time. The index cannot go
// back in time, so such a query searches the present index, with the radius enlarged by the
// farthest that any entity can have moved since.

// speedBound bounds the motions of a scene. It is kept only from its first use until the next
// rebuild.
type speedBound struct {
	known bool
	// fastest is the highest speed, in metres per second.
	fastest float64
	// magnitude bounds the numbers from which positions at time 0 are computed.
	magnitude float64
}

func (b *speedBound) include(s *Space, m *sim.Motion) {
	speed := s.Speed(*m)
	b.fastest = max(b.fastest, speed)
	b.magnitude = max(b.magnitude, math.Abs(m.From.X), math.Abs(m.From.Y), math.Abs(m.From.Z), speed*math.Abs(m.Start.Seconds()))
}

func (sc *Scene) speedBound() *speedBound {
	b := &sc.speeds
	if !b.known {
		*b = speedBound{known: true}
		for _, h := range sc.All {
			m, _, _ := sc.Shown(h)
			b.include(sc.space, &m)
		}
	}
	return b
}

// findPastCandidates is findCandidates for a time before the scene's time.
func (sc *Scene) findPastCandidates(q *Query, radius float64) {
	sc.advance(sc.now, radius)
	b := sc.speedBound()
	magnitude := b.magnitude + fp.Unfused(b.fastest*math.Abs(sc.now.Seconds()))
	moved := fp.Unfused(b.fastest*(sc.now.Seconds()-q.Now.Seconds())) + fp.Unfused(4*float64Error*magnitude)
	if !(moved < sc.chart.size) {
		sc.addAllCandidates(q)
		return
	}
	var p probe
	sc.probeBall(&p, sc.centre(q), radius+moved)
	present := Query{Now: sc.now, Self: q.Self}
	sc.searchCells(&present, &p)
	sc.candidates.maxError += moved
	if sc.boxes.Len() > 0 {
		sc.searchBoxes(&present, &p)
	}
}
