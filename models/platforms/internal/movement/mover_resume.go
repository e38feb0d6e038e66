package movement

import (
	"math"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func (m *mover) declareResume() {
	const doc = "returns to where another command last interrupted a follow, sweep or square and continues it, or " +
		"continues an interrupted wander; does nothing if there is nothing to resume"
	resumes := platform.Command(m.slot, "resume", doc, m.resume)
	m.ends.Add(resumes, nil)
	resumes.OnUse(func(platform.Use) {
		if m.interrupted == nil {
			m.interrupted = new(platform.DefineState[moverTask](m.slot))
		}
	})
}

// interrupt keeps the current task for resume, if the task has progress to lose.
func (m *mover) interrupt(p *platform.Platform) {
	task := m.state.Of(p).Task
	if m.interrupted == nil || task.Mode < modeFollow || task.Mode > modeSquare {
		return
	}
	task.Wait = 0
	// On the way to the first waypoint, nothing has been covered yet.
	begun := task.Step > 1 || task.Partial
	if begun && task.Mode != modeWander && !task.Known {
		if !task.Partial {
			task.Step-- // so that the waypoint is planned again
		}
		task.To = m.unwrapped(p.Position(), task.To)
		task.Known = true
	}
	*m.interrupted.Of(p) = task
}

// unwrapped returns the coordinates of a position that are nearest to a point of a pattern, which
// on a torus may lie beyond the seam.
func (m *mover) unwrapped(position, near sim.Vec) sim.Vec {
	if math.IsInf(m.Period, 1) {
		return position
	}
	return near.Plus(m.Offset(m.Space.Wrap(near), position))
}

// isEndless reports whether a task that can be resumed would never end.
func (t *moverTask) isEndless() bool {
	return t.Mode == modeWander || t.Repeat != repeatOnce || (t.Mode == modeSquare && t.Subject == mostRings)
}

func (m *mover) resume(p *platform.Platform, _ sim.None) {
	kept := m.interrupted.Of(p)
	if kept.Mode == modeIdle {
		m.ends.Decline(p, platform.NoWay)
		return
	}
	if m.ends.IsAwaited(p) && kept.isEndless() {
		p.Fail("a process waits for %s.resume(), but the move that it resumes has no end: "+
			"write that command without wait", m.slot)
	}
	m.ends.Replace(p)
	m.state.Of(p).Task = *kept
	*kept = moverTask{}
	m.steer(p)
}
