package platform

import (
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Contact is another platform as it was seen. In scripts, a record that is or embeds one also has
// its speed, course, bearing, elevation, range_rate, aspect and relation, and can stand for its ID
// or its position.
type Contact struct {
	ID        sim.EntityID `param:"id" doc:"the platform"`
	Name      Text         `param:"name" doc:"its name"`
	Template  Template     `param:"template" doc:"its template"`
	Side      Side         `param:"side" doc:"its side"`
	Status    Text         `param:"status" doc:"its status"`
	Strength  float64      `param:"strength" doc:"its strength"`
	Signature float64      `param:"signature" doc:"its signature"`
	Position  sim.Vec      `param:"position" doc:"where it was"`
	Distance  float64      `param:"distance" unit:"m" doc:"how far away it was"`
	Time      sim.Time     `param:"time" doc:"when it was seen"`
	// Motion is how it moved then.
	Motion sim.Motion
}

// Contact returns the record of a platform that Near or See has found.
func (p *Platform) Contact(s *sim.Seen) (c Contact) {
	if p.describe(s, &c); p.world.slant {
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
		p.describe(s, (*Contact)(p.enqueue(list, unsafe.Sizeof(Contact{}))))
	}
}

// describe leaves slant ranges to its callers, so that it is short enough to be inlined.
func (p *Platform) describe(s *sim.Seen, c *Contact) {
	a := (*public)(unsafe.Pointer(&s.Public)) // the model has no other attributes
	c.ID, c.Name, c.Template, c.Side, c.Status = s.ID, Text(a.Name), p.world.TemplateOf(s), Side(a.side()), Text(a.Status)
	c.Strength, c.Signature, c.Distance, c.Time = a.Strength, a.Signature, s.Distance, p.frame.Now
	c.Position = s.Position
	c.Motion = *s.Motion
}

// TemplateOf returns the template of a platform that Near or See has found.
func (w *World) TemplateOf(s *sim.Seen) Template { return w.byKind[s.Kind].handle }

func (w *World) addContactMembers(l *script.Layout, offset uintptr) {
	add := func(name, doc string, compile func(contact func(*script.Frame) *Contact) *script.Expr) {
		l.Derived = append(l.Derived, script.Derived{Name: name, Doc: doc, Get: func(record script.Memory) *script.Expr {
			return compile(func(f *script.Frame) *Contact { return (*Contact)(unsafe.Add(record(f), offset)) })
		}})
	}
	number := func(name, unit, doc string, get func(p *Platform, c *Contact) float64) {
		add(name, doc, func(contact func(*script.Frame) *Contact) *script.Expr {
			return &script.Expr{Type: script.NumberOf(unit), Number: func(f *script.Frame) float64 { return get(platformOf(f), contact(f)) }}
		})
	}
	number("speed", "m/s", "its speed", func(_ *Platform, c *Contact) float64 { return w.Speed(c.Motion, c.Time) })
	number("course", "deg", "its course", func(_ *Platform, c *Contact) float64 { return w.Course(c.Motion, c.Time) })
	number("bearing", "deg", "the direction to that position", func(p *Platform, c *Contact) float64 { return w.Bearing(p.Position(), c.Position) })
	number("elevation", "deg", "the angle of that position above the level", func(p *Platform, c *Contact) float64 {
		_, elevation := w.Sight(p.Position(), c.Position)
		return elevation
	})
	number("range_rate", "m/s", "how fast the straight line to it grows", (*Platform).rangeRate)
	number("aspect", "deg", "from where it is seen: 0 deg is from ahead, 180 deg from behind", (*Platform).aspect)
	add("relation", "how the own side regards its side", func(contact func(*script.Frame) *Contact) *script.Expr {
		return &script.Expr{Type: script.HandleOf(relationName), Handle: func(f *script.Frame) uint64 {
			return uint64(platformOf(f).Relation(contact(f).Side))
		}}
	})
}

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

func (w *World) selection(node scenario.Node) Selection {
	s := &selection{}
	for _, item := range node.Items() {
		name := w.resolved(item).Text()
		is := func(typeName string) (uint64, bool) {
			if e := w.global(name, script.HandleOf(typeName)); e != nil && e.Type == script.HandleOf(typeName) {
				return e.Handle(nil), true
			}
			return 0, false
		}
		if w.definition(name) != nil {
			s.templates = append(s.templates, name)
		} else if side, ok := is(sideName); ok {
			s.sides |= 1 << side
		} else if group, ok := is(groupName); ok {
			s.groups |= Group(group).bit()
		} else if relation, ok := is(relationName); ok {
			s.relations |= 1 << relation
			w.later = append(w.later, func() {
				if !s.idle {
					w.checkRelation(item, Relation(relation))
				}
			})
		} else if item.IsText() {
			names := slices.Concat(w.definitionNames(), w.sides.names, w.groups, relationNames())
			item.Errorf(spelling.Help(name, "", names), "%q is no template, side, group or relation", name)
		}
	}
	w.selections = append(w.selections, s)
	return Selection{s}
}

func (s *selection) resolve(w *World) {
	for _, t := range w.templates {
		if s.templates == nil || slices.ContainsFunc(s.templates, t.is) {
			s.kinds |= t.kind.Set()
		}
	}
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

// Near returns the chosen platforms within a radius that Slot.Looks has declared, ordered by
// distance and ID. They are seen as they published themselves a lookahead ago, moved on to now. The
// result is valid until the next call.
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
		near = p.context.NearPassing(radius, kinds, p.filter(s))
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

// filter returns a filter that all platforms pass which a selection chooses now.
func (p *Platform) filter(s *selection) sim.Filter {
	f := sim.Filter{Groups: s.groups}
	if s.sides != 0 {
		f.NotSides = ^s.sides
	}
	if s.relations != 0 {
		for side := range len(p.world.sides.names) + 1 {
			if s.relations>>p.Relation(Side(side))&1 == 0 {
				f.NotSides |= 1 << side
			}
		}
	}
	return f
}

// See returns a platform as Near would, if it is within the longest radius that the template has
// declared. During the first lookahead, when nobody has published yet, a platform with a name is
// seen at rest where it starts. Unlike Near, See also finds one that is aboard another.
func (p *Platform) See(id sim.EntityID) (sim.Seen, bool) {
	if i := p.berthOf(id); i >= 0 {
		return p.seeHere(p.berths()[i]), true
	}
	if p.context.Now() >= sim.Time(p.world.lookahead) {
		return p.context.See(id)
	}
	n := p.world.named[id]
	if n == nil || n.template == nil || n.absent || id == p.ID() {
		return sim.Seen{}, false
	}
	s := sim.Seen{ID: id, Distance: p.world.space.Distance(p.Position(), n.motion.From), Position: n.motion.From,
		Motion: &n.motion, Kind: n.template.kind.Number()}
	*(*public)(unsafe.Pointer(&s.Public)) = n.public
	return s, true
}

// Speed returns the speed of a motion at a time, in m/s.
func (w *World) Speed(m sim.Motion, t sim.Time) float64 {
	if t < m.Start || t >= m.Stop {
		return 0
	}
	return w.space.Speed(m)
}

// Course returns the direction of a motion at a time, in degrees clockwise from north, which is the
// y axis of a plane. After the motion has stopped, it is the last one.
func (w *World) Course(m sim.Motion, t sim.Time) float64 {
	v := w.space.Velocity(m, max(m.Start, min(t, m.Stop-1)))
	if w.earth {
		return v.X
	}
	return compass(v.X, v.Y)
}

const degree = math.Pi / 180

func compass(east, north float64) float64 { return math.Mod(fp.Atan2(east, north)/degree+360, 360) }

// Bearing returns the direction from one position to another, as a course.
func (w *World) Bearing(from, to sim.Vec) float64 { return w.Course(w.space.Toward(from, to, 1, 0), 0) }

// Heading returns a level motion along a course that never stops.
func (w *World) Heading(from sim.Vec, course, speed float64, start sim.Time) sim.Motion {
	m := sim.Motion{Start: start, Stop: sim.Never, From: from, Vel: sim.Vec{X: math.Mod(math.Mod(course, 360)+360, 360), Y: speed}}
	if !w.earth {
		sin, cos := fp.Sincos(course * degree)
		m.Vel = sim.Vec{X: speed * sin, Y: speed * cos}
	}
	return m
}

// Ahead returns the position at a distance along a course.
func (w *World) Ahead(from sim.Vec, course, distance float64) sim.Vec {
	return w.space.Position(w.Heading(from, course, distance, 0), sim.Time(sim.Second))
}
