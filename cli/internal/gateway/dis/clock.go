package dis

import (
	"cmp"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/sim"
)

// moment ties a simulated time to the wall time by which other simulators reckon.
type moment struct {
	time sim.Time
	wall time.Time
	pace float64
	// step is the time until the next moment, or 0 for the usual step at that pace.
	step sim.Duration
}

func (m moment) nextStep() sim.Duration { return cmp.Or(m.step, feed.PacedStep(m.pace)) }

func (m moment) wallTime(d sim.Duration) time.Duration {
	return time.Duration(sim.FromSeconds(d.Seconds() / m.pace))
}

// patience is the wall time without a step after which a run counts as paused.
func (m moment) patience() time.Duration {
	return m.wallTime(m.nextStep()) + standstill - feed.StepWall
}

// notBefore returns the moment of t, if that is later.
func (m moment) notBefore(t sim.Time) moment {
	if t > m.time {
		m.wall = m.wall.Add(m.wallTime(t.Sub(m.time)))
		m.time = t
	}
	return m
}

// next returns the moment of a step that has ended at about now. While the run keeps its pace, that
// gives the wall time: a few milliseconds of jitter would put every aircraft beyond the threshold.
func (m moment) next(t sim.Time, now time.Time) moment {
	if paced := m.notBefore(t).wall; paced.Sub(now).Abs() < feed.StepWall/2 {
		now = paced
	}
	return moment{t, later(now, m.wall), m.pace, m.step}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
