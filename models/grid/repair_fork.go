package grid

import "github.com/simnode/simnode/sim"

// repair is the latest random repair of a line, which only forks read.
type repair struct {
	// Began is sim.Never if a checkpoint does not tell.
	Began sim.Time `default:"never"`
	End   sim.Ref  `default:""`
	// InTransformer is 0 or 1, since a field that digests leave out has no padding.
	InTransformer int64 `default:""`
}

func (m *model) beginRepair(c *sim.Context, s *line, f drawnFault) {
	s._undigested = repair{Began: c.Now().Add(-f.age), End: m.clear.Schedule(c, f.repair-f.age, sim.None{})}
	if f.inTransformer {
		s._undigested.InTransformer = 1
	}
}

// redrawRepair draws the rest of a random repair anew, given how long it has lasted.
func (m *model) redrawRepair(c *sim.Context, s *line) {
	r, h := &s._undigested, &m.hazards[s.Status.Row]
	if r.Began == sim.Never && s.Faults > 0 {
		c.RefuseFork("the checkpoint does not tell when the repair of line %s began, so it cannot be drawn anew: repeat "+
			"the run with this program, or choose another checkpoint", m.Lines[s.Status.Row].Name)
	}
	if r.End.At < c.Now() {
		return
	}
	failed := h.line
	if r.InTransformer == 1 {
		failed = h.transformer
	}
	length, ok := h.repairs.drawAtLeast(c.Rand(), failed.meanRepair, c.Now().Sub(r.Began))
	if !ok {
		c.RefuseFork("the repair of line %s has lasted %v, which its distribution hardly ever does: choose another "+
			"checkpoint, or a longer repair", m.Lines[s.Status.Row].Name, c.Now().Sub(r.Began))
	}
	c.Cancel(r.End)
	r.End = m.clear.ScheduleAt(c, r.Began.Add(length), sim.None{})
}

// drawAtLeast is draw for a repair with an age. It fails if so long a repair is too rare to be found.
func (t repairTimes) drawAtLeast(r *sim.Rand, mean, age sim.Duration) (length sim.Duration, ok bool) {
	const mostTries = 1 << 22
	if t.sigma == 0 {
		least := min(t.least, mean)
		return max(least, age).Add(r.ExpDuration(mean - least)), true
	}
	for range mostTries {
		if length = t.draw(r, mean); length >= age {
			return length, true
		}
	}
	return 0, false
}

// refuseRepair refuses a fork during a repair that may be random, since the operator of a
// distribution network has planned its switching by the end of that repair.
func (d *distribution) refuseRepair(c *sim.Context, s *feederLine) {
	if s.Faults > 0 && d.hazards[s.Row].perYear() > 0 {
		c.RefuseFork("line %s is under repair, and all forks would share the end of that repair: choose another checkpoint",
			d.lineName(s.Row))
	}
}
