package dis

import (
	"cmp"
	"math"
	"time"

	"github.com/simnode/simnode/internal/gateway/exchange"
	"github.com/simnode/simnode/internal/live/feed"
	"github.com/simnode/simnode/sim"
)

const (
	// maxSent is the greatest entity number. The two above it have meanings of their own.
	maxSent = 65533
	// turnThreshold is the standard's default for orientations.
	turnThreshold = 3 * degree
)

// scene is the published entities at a moment. Its pace is 0 while the run stands still.
type scene struct {
	moment
	entities []exchange.Entity
}

// ghost is an entity of the run as the other simulators know it.
type ghost struct {
	id   sim.EntityID
	last entityState
	sent time.Time
	// nose is the direction in which it last moved, in the run's axes.
	nose    sim.Vec
	present bool
	// hadStrength tells an entity that has lost its strength from one that never had any.
	hadStrength bool
}

// sender decides which PDUs to send. It has neither a socket nor a clock.
type sender struct {
	*mapping
	voice
	ghosts []*ghost
	byID   map[sim.EntityID]*ghost
	taken  [maxSent + 1]bool
}

func newSender(m *mapping, notify func(string)) *sender {
	return &sender{mapping: m, voice: voice{notify: notify}, byID: map[sim.EntityID]*ghost{}}
}

// update returns the PDUs that bring the other simulators up to a scene.
func (s *sender) update(now scene) (out []entityState) {
	for i := range now.entities {
		e := &now.entities[i]
		if e.Key >= firstKey || s.typeOf[e.Kind] == nil {
			continue
		}
		g := s.ghostOf(e.ID)
		if g == nil {
			s.sayOnce("DIS can number only %d entities, so the rest are not sent: exclude kinds with type.KIND=none", maxSent)
			continue
		}
		g.present = true
		if next := s.describe(g, e, now.moment); s.isDue(g, e, &next, now.moment) {
			g.last = next
			g.sent = now.wall
			out = append(out, next)
		}
	}
	left := s.ghosts[:0]
	for _, g := range s.ghosts {
		if g.present {
			g.present, left = false, append(left, g)
			continue
		}
		g.last.Location, _ = g.last.reckon(now.wall.Sub(g.sent).Seconds())
		g.last.Appearance = g.last.Appearance&destroyed | deactivated
		g.last.Timestamp = timestamp(now.wall)
		g.last.Velocity = vec32{}
		out, s.taken[g.last.ID.Number] = append(out, g.last), false
		delete(s.byID, g.id)
	}
	s.ghosts = left
	return out
}

// ghostOf returns nil if all numbers are taken. A number follows from the ID unless another entity
// has that, so it outlasts a resume.
func (s *sender) ghostOf(id sim.EntityID) *ghost {
	if g := s.byID[id]; g != nil || len(s.ghosts) == maxSent {
		return g
	}
	n := uint16((id-1)%maxSent + 1)
	for s.taken[n] {
		n = n%maxSent + 1
	}
	g := &ghost{id: id, nose: sim.Vec{Y: 1}, last: entityState{ID: entityID{s.site, s.application, n}}}
	s.ghosts = append(s.ghosts, g)
	s.byID[id] = g
	s.taken[n] = true
	return g
}

// describe returns the PDU of an entity. Others reckon by their clocks, so the velocity is in
// metres a second of wall time.
func (s *sender) describe(g *ghost, e *exchange.Entity, now moment) entityState {
	if e.Velocity.X != 0 || e.Velocity.Y != 0 {
		g.nose = e.Velocity
	} else {
		g.nose.Z = 0
	}
	a, t := s.axesAt(e.Position), *s.typeOf[e.Kind]
	next := entityState{
		Version: s.version, Exercise: s.exercise, Timestamp: timestamp(now.wall), ID: g.last.ID, Force: s.forceOf[e.Side],
		Type: t, Guise: t, Marking: marking(cmp.Or(e.Name, s.kindNames[e.Kind])), Algorithm: fpw,
		Location: s.toWorld(e.Position), Velocity: narrow(a.toWorld(e.Velocity).Times(now.pace)),
		Orientation: orientation(a.toWorld(g.nose).Unit(), a[2]),
	}
	if now.pace == 0 {
		next.Appearance = frozen
	}
	if g.hadStrength = g.hadStrength || e.Strength > 0; g.hadStrength && e.Strength <= 0 {
		next.Appearance |= destroyed
	}
	return next
}

// isDue reports whether an entity needs a PDU. It looks ahead to the next step, which is the next
// chance to send one.
func (s *sender) isDue(g *ghost, e *exchange.Entity, next *entityState, now moment) bool {
	last, age := &g.last, now.wall.Sub(g.sent)
	if g.sent.IsZero() || age >= s.heartbeat || next.Force != last.Force || next.Appearance != last.Appearance {
		return true
	}
	believed, _ := last.reckon(age.Seconds())
	soon, _ := last.reckon((age + feed.StepWall).Seconds())
	return minus(believed, next.Location).Length() > s.threshold ||
		now.pace > 0 && minus(soon, s.ahead(e.State, feed.PacedStep(now.pace))).Length() > s.threshold ||
		dot(body(last.Orientation.wide())[0], body(next.Orientation.wide())[0]) < math.Cos(turnThreshold)
}
