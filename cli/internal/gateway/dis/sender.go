package dis

import (
	"cmp"
	"math"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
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
	// isTheirs tells the keys of the entities that came through this gateway.
	isTheirs func(key int64) bool
}

func newSender(m *mapping, notify func(string)) *sender {
	return &sender{
		mapping: m, voice: voice{notify: notify}, byID: map[sim.EntityID]*ghost{},
		isTheirs: func(key int64) bool { return key >= firstKey },
	}
}

// encode returns the PDUs that bring the other simulators up to a scene. A shot may name an entity
// that has just appeared or left, so it comes in between.
func (s *sender) encode(now scene, shots []shot) (out [][]byte) {
	for _, state := range s.refresh(now) {
		out = append(out, state.encode())
	}
	for _, x := range shots {
		// A shot in the name of another simulator would come back as that simulator's.
		by := s.idOf(party{id: x.by.id})
		out = append(out, s.encodeShot(x, cmp.Or(by, s.address()), s.idOf(x.target), now.wall))
	}
	for _, state := range s.retire(now.wall) {
		out = append(out, state.encode())
	}
	return out
}

// idOf returns zeros for an entity that the exercise does not know.
func (s *sender) idOf(p party) entityID {
	if s.isTheirs(p.key) {
		return idOf(p.key)
	}
	if g := s.byID[p.id]; g != nil {
		return g.last.ID
	}
	return entityID{}
}

// refresh returns the states that are due in a scene.
func (s *sender) refresh(now scene) (out []entityState) {
	for i := range now.entities {
		e := &now.entities[i]
		if s.isTheirs(e.Key) || s.typeOf[e.Kind] == nil {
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
	return out
}

// retire follows refresh, and returns a last state for each entity that was not in the scene.
func (s *sender) retire(now time.Time) (out []entityState) {
	left := s.ghosts[:0]
	for _, g := range s.ghosts {
		if g.present {
			g.present, left = false, append(left, g)
			continue
		}
		g.last.Location, _ = g.last.reckon(now.Sub(g.sent).Seconds())
		g.last.Appearance = g.last.Appearance&destroyed | deactivated
		g.last.Timestamp = timestamp(now)
		g.last.Velocity = vec32{}
		out = append(out, g.last)
		s.numbers.free(g.last.ID.Number)
		delete(s.byID, g.id)
	}
	s.ghosts = left
	return out
}

// ghostOf returns nil if all numbers are taken.
func (s *sender) ghostOf(id sim.EntityID) *ghost {
	if g := s.byID[id]; g != nil || len(s.ghosts) == maxSent {
		return g
	}
	n := s.numbers.take(id)
	g := &ghost{id: id, nose: sim.Vec{Y: 1}, last: entityState{ID: entityID{s.site, s.application, n}}}
	s.ghosts = append(s.ghosts, g)
	s.byID[id] = g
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
	if minus(believed, next.Location).Length() > s.threshold ||
		dot(body(last.Orientation.wide())[0], body(next.Orientation.wide())[0]) < math.Cos(turnThreshold) {
		return true
	}
	if now.pace == 0 {
		return false
	}
	soon, _ := last.reckon((age + now.wallTime(now.nextStep())).Seconds())
	return minus(soon, s.ahead(e.State, now.nextStep())).Length() > s.threshold
}
