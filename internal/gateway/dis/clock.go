package dis

import (
	"time"

	"github.com/simnode/simnode/internal/live/feed"
	"github.com/simnode/simnode/sim"
)

// moment ties a simulated time to the wall time by which other simulators reckon.
type moment struct {
	time sim.Time
	wall time.Time
	pace float64
}

// next returns the moment of a step that has ended at about now. While the run keeps its pace, that
// gives the wall time: a few milliseconds of jitter would put every aircraft beyond the threshold.
func (m moment) next(t sim.Time, now time.Time) moment {
	if paced := m.wall.Add(time.Duration(sim.FromSeconds(t.Sub(m.time).Seconds() / m.pace))); paced.Sub(now).Abs() < feed.StepWall/2 {
		now = paced
	}
	return moment{t, later(now, m.wall), m.pace}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
