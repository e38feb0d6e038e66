package movement

import (
	"cmp"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// A target does not announce its changes of course, so a chase proceeds in steps, which shorten as
// the gap closes.
const (
	// In a step of pure pursuit, the gap changes by at most pursuitShare of itself, and turns by
	// at most pursuitTurn, in radians.
	pursuitShare, pursuitTurn = 0.1, 0.004
	// leastChaseStep is in seconds. A target that can be met within it is met head on.
	leastChaseStep = 0.02
	// chaseContact is the gap that counts as none, in metres.
	chaseContact = 1e-3
)

// chase returns the next step toward the target, and its end.
func (m *mover) chase(p *platform.Platform, s *moverState, from sim.Vec) (sim.Motion, sim.Time) {
	t, now := &s.Task, p.Now()
	seen, ok := p.See(sim.EntityID(t.Subject))
	if !ok || (m.set.Sight > 0 && seen.Distance > m.set.Sight) {
		return m.seek(p, s, from)
	}
	t.To = seen.Position
	t.Seen = true
	t.Known = m.set.Sight > 0
	target := *seen.Motion
	if s.holds() {
		target.From.Z, target.Vel.Z = from.Z, 0
	}
	at := m.Space.Position(target, now)
	gap, velocity := m.Offset(from, at), m.Space.Velocity(target, now)
	if m.Earth {
		// Both vectors must be in the frame of the own position.
		velocity = m.Offset(from, m.World.Ahead(at, velocity.X, velocity.Y)).Plus(gap.Times(-1))
	}
	if gap.Length() <= max(t.Size, m.blur(target, now))+chaseContact+fp.Unfused(2e-9*s.Speed) {
		m.meet(p, t, from, &seen)
		return sim.At(from), sim.Never
	}
	speed := s.Speed
	if m.helm != nil && speed > 0 {
		m.pace(m.helm.Of(p), speed, math.Inf(1))
		speed = m.helm.Of(p).mean()
	}
	aim, step := chaseAim(gap, velocity, speed, t.Mode == modePursue, m.set.Review.Seconds())
	own := aim.Unit().Times(speed)
	if m.Earth {
		own.Z = (at.Z - from.Z) / (aim.Length() / speed)
	}
	own.Z = max(-m.climbRate(s), min(own.Z, m.climbRate(s)))
	until := now.Add(kinematics.TicksFor(step))
	if first := sim.Time(max(m.World.Lookahead(), 1)); now < first {
		until = min(until, first) // all seem to be at rest until then
	}
	motion := sim.At(from)
	if s.Speed > 0 {
		motion, _ = kinematics.RenewedAt(m.WithVelocity(from, own, now), until, m.World.Lookahead())
	}
	if m.helm != nil && speed > 0 {
		leg, end, straight := m.along(p, kinematics.VectorCourse(aim), fp.Norm(aim.X, aim.Y), s.Speed, math.Inf(1))
		until = min(until, end)
		if !straight {
			motion, until = leg, min(end, now.Add(m.set.Review))
		}
	}
	if t.Size > 0 {
		until = min(until, max(m.Space.NextWithin(motion, target, t.Size, now), now+1))
	}
	return motion, until
}

// blur returns how far a target that has just turned may be from where it is seen. Platforms that
// chase each other turn all the time, and would circle for ever to come any closer.
func (m *mover) blur(target sim.Motion, now sim.Time) float64 {
	if age := 2 * (m.World.Lookahead().Seconds() + leastChaseStep); now.Sub(target.Start).Seconds() <= age {
		return fp.Unfused(m.World.Speed(target, now) * age)
	}
	return 0
}

// chaseAim returns the offset to head for, and for how many seconds.
func chaseAim(gap, velocity sim.Vec, speed float64, pure bool, longest float64) (aim sim.Vec, step float64) {
	meeting := meetingTime(gap, velocity, speed)
	if meeting <= leastChaseStep || (!pure && !math.IsInf(meeting, 1)) {
		return gap.Plus(velocity.Times(meeting)), min(meeting, max(meeting/4, leastChaseStep), longest)
	}
	sight := gap.Unit()
	across := velocity.Plus(sight.Times(-kinematics.ScalarProduct(velocity, sight))).Length()
	step = gap.Length() * min(pursuitShare/(speed+velocity.Length()), pursuitTurn/across)
	step = min(max(step, leastChaseStep), longest)
	// Aiming as it would in the middle of the step makes the error one of the second order.
	return gap.Plus(velocity.Plus(sight.Times(-speed)).Times(step / 2)), step
}

// meetingTime returns the seconds until the soonest meeting with a target that keeps its velocity,
// which may be infinite. It is the least positive root of |gap + velocity t| = speed t.
func meetingTime(gap, velocity sim.Vec, speed float64) float64 {
	a := kinematics.ScalarProduct(velocity, velocity) - fp.Unfused(speed*speed)
	b := kinematics.ScalarProduct(gap, velocity)
	c := kinematics.ScalarProduct(gap, gap)
	if closing := math.Sqrt(fp.Unfused(b*b)-fp.Unfused(a*c)) - b; closing > 0 {
		return c / closing
	}
	return math.Inf(1)
}

// meet ends a chase at its target.
func (m *mover) meet(p *platform.Platform, t *moverTask, at sim.Vec, target *sim.Seen) {
	docks := t.Mode == modeDock
	t.Mode = modeIdle
	m.arrived.Raise(p, moverArrival{target.ID, at})
	if !docks {
		m.ends.Arrive(p, target.ID)
		return
	}
	if !p.Board(target) && !t.Reverse {
		c := p.Contact(target)
		p.Fail("%s cannot dock with %s, whose template %s does not carry it: add it under room",
			m.slot, cmp.Or(m.World.String(c.Name), "a platform"), m.World.TemplateName(c.Template))
	}
	m.ends.Dock(p, target.ID)
}

// seek is chase while the target cannot be seen.
func (m *mover) seek(p *platform.Platform, s *moverState, from sim.Vec) (sim.Motion, sim.Time) {
	t, now := &s.Task, p.Now()
	motion, until := sim.At(from), sim.Never
	switch {
	case t.Known && !m.isAt(s, from, t.To, 1):
		motion, until = m.limitedLeg(p, s, from)
		until = min(until, now.Add(m.set.Review))
		if m.set.Sight > 0 {
			until = min(until, now.Add(kinematics.TicksFor(max(m.set.Sight/s.Speed/4, leastChaseStep))))
		}
	case t.Seen || now >= t.Wait:
		t.Mode = modeIdle
		m.lost.Raise(p, moverLoss{sim.EntityID(t.Subject), t.To})
		m.ends.Fail(p, sim.EntityID(t.Subject), platform.TargetLost)
	}
	if t.Mode != modeIdle && now < t.Wait {
		until = min(until, t.Wait)
	}
	return motion, until
}
