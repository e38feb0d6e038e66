package movement

import (
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func (m *mover) declareForks() {
	m.slot.Adjustable("pause")
	if _, isFixed := m.set.Pause.Fixed(); !isFixed {
		m.slot.Retimes("pause", m.set.Pause, m.retimePause)
	}
}

// retimePause moves the end of a pause at a waypoint, if that comes from the setting.
func (m *mover) retimePause(p *platform.Platform, to platform.Retime) {
	s := m.state.Of(p)
	t := &s.Task
	if (t.Mode != modeFollow && t.Mode != modeWander) || t.Size >= 0 || t.Wait < p.Now() {
		return
	}
	was := t.Wait
	t.Wait = to(was)
	if s.Next != (sim.Ref{}) && (s.Next.At == was || s.Next.At > t.Wait) {
		platform.Reschedule(p, m.wake, &s.Next, t.Wait)
	}
}
