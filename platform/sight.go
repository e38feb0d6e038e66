package platform

import (
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/condition"
	"github.com/simnode/simnode/sim"
)

// Contact is another platform as it was seen. In scripts, a record that is or embeds one also has
// its speed, course, bearing, elevation, range_rate, aspect and relation, and can stand for its ID
// or its position.
type Contact struct {
	ID        sim.EntityID `param:"id" drift:"none" doc:"the platform"`
	Name      Text         `param:"name" drift:"none" doc:"its name"`
	Template  Template     `param:"template" drift:"none" doc:"its template"`
	Side      Side         `param:"side" drift:"none" doc:"its side"`
	Status    Text         `param:"status" drift:"none" doc:"its status"`
	Strength  float64      `param:"strength" drift:"none" doc:"its strength"`
	Signature float64      `param:"signature" drift:"none" doc:"its signature"`
	Position  sim.Vec      `param:"position" drift:"position" doc:"where it was"`
	Distance  float64      `param:"distance" drift:"distance" unit:"m" doc:"how far away it was"`
	Time      sim.Time     `param:"time" drift:"time" doc:"when it was seen"`
	// Motion is how it moved then.
	Motion sim.Motion
}

// Contact returns the record of a platform that Near or See has found.
func (p *Platform) Contact(s *sim.Seen) (c Contact) {
	c.setPublic(s)
	p.describe(s, &c)
	if p.world.slant {
		c.Distance = p.world.Range(p.Position(), s.Position)
	}
	return c
}

// Self returns the platform's own record.
func (p *Platform) Self() Contact {
	s := p.seeHere(berth{p.ID(), p.Template(), p.core.Public})
	return p.Contact(&s)
}

// RaiseContact raises a signal with the Contact of a platform. It saves copying that, which matters
// in a scan of a crowd.
func (p *Platform) RaiseContact(signal Signal[Contact], s *sim.Seen) {
	if list := signal.s.listeners[p.template.number]; len(list) > 0 && p.world.slant {
		signal.Raise(p, p.Contact(s))
	} else if len(list) > 0 {
		c := (*Contact)(p.enqueue(list, unsafe.Sizeof(Contact{})))
		c.setPublic(s)
		p.describe(s, c)
	}
}

// setPublic copies the attributes that a platform has published.
func (c *Contact) setPublic(s *sim.Seen) {
	a := (*public)(unsafe.Pointer(&s.Public)) // the model has no other attributes
	c.Name = Text(a.Name)
	c.Side = Side(a.side())
	c.Status = Text(a.Status)
	c.Strength = a.Strength
	c.Signature = a.Signature
}

// describe leaves setPublic and slant ranges to its callers, so that it can be inlined.
func (p *Platform) describe(s *sim.Seen, c *Contact) {
	c.ID = s.ID
	c.Template = p.world.TemplateOf(s)
	c.Distance = s.Distance
	c.Time = p.frame.Now
	c.Position = s.Position
	c.Motion = *s.Motion
}

// TemplateOf returns the template of a platform that Near or See has found.
func (w *World) TemplateOf(s *sim.Seen) Template { return w.byKind[s.Kind].handle }

// Selection chooses platforms by templates, sides, groups and relations. A platform must match one
// name of each sort that is listed. The zero Selection chooses all.
type Selection struct{ *selection }

type selection struct {
	templates []string
	// kinds holds the templates and those that extend them, once all are known.
	kinds sim.KindSet
	// These have a bit for each side, group and relation.
	sides, groups, relations uint32
	aboard                   bool
	// idle is set for the default of a setting, unless a zone uses it.
	idle bool
}

func (s Selection) kindsIn(w *World) sim.KindSet {
	if s.selection == nil {
		return w.allKinds
	}
	return s.kinds
}

// Includes reports whether a selection may choose platforms of a template.
func (w *World) Includes(s Selection, t Template) bool {
	return s.selection == nil || s.templates == nil || slices.ContainsFunc(s.templates, w.templates[t-1].is)
}

// Matches reports whether a selection chooses a platform that See has found.
func (p *Platform) Matches(s Selection, other *sim.Seen) bool {
	if s.selection == nil {
		return !seenAboard(other)
	}
	if seenAboard(other) {
		return s.aboard && s.kinds>>other.Kind&1 != 0
	}
	a := p.world.public.Of(other)
	return s.kinds>>other.Kind&1 != 0 && s.admits(a.side(), a.Groups) &&
		(s.relations == 0 || s.relations>>p.Relation(Side(a.side()))&1 != 0)
}

func (s *selection) admits(side, groups uint32) bool {
	return (s.sides == 0 || s.sides>>side&1 != 0) && (s.groups == 0 || s.groups&groups != 0)
}

// Near returns the chosen platforms within a radius that the part has declared, ordered by
// distance and ID. They are seen as they published themselves a lookahead ago, moved on to now. The
// result is valid until the handler returns.
func (p *Platform) Near(radius float64, whom Selection) []sim.Seen {
	kinds := whom.kindsIn(p.world)
	if kinds == 0 {
		return nil
	}
	radius = min(radius, p.world.everywhere)
	var near []sim.Seen
	s := whom.selection
	byKindAlone := s == nil || s.sides|s.groups|s.relations == 0
	if byKindAlone && kinds == p.world.allKinds {
		near = p.context.Near(radius, kinds)
	} else {
		near = p.context.NearWhere(radius, kinds, p.appendConditions(make([]sim.Condition, 0, 2), s)...)
	}
	if byKindAlone && p.world.boarding == nil {
		return near
	}
	n := 0
	for i := range near {
		if p.Matches(whom, &near[i]) {
			near[n] = near[i]
			n++
		}
	}
	return near[:n]
}

// Revision is sim.Context.Revision for the templates of a selection. It also grows when one of their
// platforms changes its side or groups, or switches a part that has called Slot.Announce.
func (p *Platform) Revision(whom Selection) uint64 { return p.context.Revision(whom.kindsIn(p.world)) }

// appendConditions appends conditions that all platforms meet which a selection chooses now.
func (p *Platform) appendConditions(list []sim.Condition, s *selection) []sim.Condition {
	var otherSides uint32
	if s.sides != 0 {
		otherSides = ^s.sides
	}
	if s.relations != 0 {
		for side := range len(p.world.sides.names) + 1 {
			if s.relations>>p.Relation(Side(side))&1 == 0 {
				otherSides |= 1 << side
			}
		}
	}
	const side, groups = unsafe.Offsetof(public{}.Side), unsafe.Offsetof(public{}.Groups)
	if otherSides != 0 {
		list = append(list, sim.Condition(condition.ByteNotIn(side, otherSides)))
	}
	if s.groups != 0 {
		list = append(list, sim.Condition(condition.HasAnyBit(groups, s.groups)))
	}
	return list
}

// See returns a platform as Near would, if it is within the longest radius that the template has
// declared. During the first lookahead, when nobody has published yet, a platform with a name, a
// parent or one of Watch.Expected is seen at rest where it starts. Unlike Near, See also finds one
// that is aboard another.
func (p *Platform) See(id sim.EntityID) (sim.Seen, bool) {
	if i := p.berthOf(id); i >= 0 {
		return p.seeHere(p.berths()[i]), true
	}
	if p.context.Now() >= sim.Time(max(p.world.lookahead, 1)) {
		return p.context.See(id)
	}
	if p.world.instant { // those that have started are visible already
		if s, ok := p.context.See(id); ok {
			return s, true
		}
	}
	n := p.world.named[id]
	switch {
	case id == p.ID():
		return sim.Seen{}, false
	case n == nil:
		return p.seeListed(id)
	case n.template == nil || n.absent:
		return sim.Seen{}, false
	}
	return p.seeAtStart(id, n), true
}

// SeeNear is See for a platform that must also be within a radius, and of a template that a selection
// includes. Matches tests the rest of the selection.
func (p *Platform) SeeNear(id sim.EntityID, radius float64, whom Selection) (sim.Seen, bool) {
	kinds := whom.kindsIn(p.world)
	if p.berthOf(id) < 0 && p.context.Now() >= sim.Time(max(p.world.lookahead, 1)) {
		return p.context.SeeNear(id, radius, kinds)
	}
	if s, ok := p.See(id); ok && s.Distance <= radius && kinds>>s.Kind&1 != 0 {
		return s, true
	}
	return sim.Seen{}, false
}

// seeAtStart returns a listed platform at rest where it starts.
func (p *Platform) seeAtStart(id sim.EntityID, n *named) sim.Seen {
	s := sim.Seen{ID: id, Distance: p.world.space.Distance(p.Position(), n.motion.From),
		Position: n.motion.From,
		Motion:   &n.motion, Kind: n.template.kind.Number()}
	*(*public)(unsafe.Pointer(&s.Public)) = n.public
	return s
}

// seeAny is See for any platform, this one included.
func (p *Platform) seeAny(id sim.EntityID) (sim.Seen, bool) {
	if id == p.ID() {
		return p.seeHere(berth{id, p.Template(), p.core.Public}), true
	}
	return p.See(id)
}

func (p *Platform) bearingOf(c *Contact) float64 {
	return roundedToNorth(p.world.Bearing(p.Position(), c.Position))
}

func (p *Platform) courseOf(c *Contact) float64 {
	return roundedToNorth(p.world.Course(c.Motion, c.Time))
}

func (p *Platform) elevationOf(c *Contact) float64 {
	_, elevation := p.world.Sight(p.Position(), c.Position)
	return elevation
}

// rangeRate returns how fast the straight line from the platform to a contact grows, in m/s.
func (p *Platform) rangeRate(c *Contact) float64 {
	w, own := p.world, p.Position()
	return -w.approach(own, c.Position, w.space.Velocity(p.core.Motion, p.Now())) -
		w.approach(c.Position, own, w.space.Velocity(c.Motion, c.Time))
}

// aspect returns the angle between a contact's course and its direction to the platform.
func (p *Platform) aspect(c *Contact) float64 {
	return math.Abs(math.Remainder(p.world.Bearing(c.Position, p.Position())-p.world.Course(c.Motion,
		c.Time), 360))
}
