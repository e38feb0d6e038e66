package platform

import (
	"math"
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file compiles the fields of contacts and tracks: how they change between events, and that
// they are unknown if there is no such contact.

// The values of the tag drift; see Member.Follows.
const (
	driftsNot        = "none"
	driftsAsPosition = "position"
	driftsAsDistance = "distance"
	driftsAsBearing  = "bearing"
	driftsAsSpeed    = "speed"
	driftsAsCourse   = "course"
	driftsAsTime     = "time"
)

// sighted describes a type of record that tells where something is.
type sighted struct {
	world  *World
	layout *script.Layout
	// drifts holds the tag drift of each field, by name. offsets holds the offset for each tag.
	drifts  map[string]string
	offsets map[string]uintptr
	// contact is the offset of the Contact, if hasContact.
	contact    uintptr
	hasContact bool
}

// completeSighted completes the layout of a record, if that has a field with drift:"distance".
func (w *World) completeSighted(l *script.Layout, t reflect.Type) {
	s := &sighted{world: w, layout: l, drifts: map[string]string{}, offsets: map[string]uintptr{}}
	s.hasContact = t == contactType()
	eachField(t, 0, func(sf reflect.StructField) {
		if sf.Type == contactType() && sf.Anonymous {
			s.contact, s.hasContact = sf.Offset, true
		}
		if drift := sf.Tag.Get("drift"); drift != "" {
			s.drifts[sf.Tag.Get("param")] = drift
			s.offsets[drift] = sf.Offset
		}
	})
	if _, ok := s.offsets[driftsAsDistance]; ok {
		l.Complete = s.complete
	}
	if s.hasContact {
		s.addDerived()
	}
}

func fieldAt[T any](record unsafe.Pointer, offset uintptr) T {
	return *(*T)(unsafe.Add(record, offset))
}

// missing returns the test of whether a record stands for nothing.
func (s *sighted) missing() func(unsafe.Pointer) bool {
	distance := s.offsets[driftsAsDistance]
	return func(record unsafe.Pointer) bool { return fieldAt[float64](record, distance) > math.MaxFloat64 }
}

func unknownPosition() sim.Vec { return sim.Vec{X: math.NaN(), Y: math.NaN(), Z: math.NaN()} }

// complete is the script.Layout.Complete of the record.
func (s *sighted) complete(record *script.Expr, field script.Field, value *script.Expr) {
	drift := s.drifts[field.Name]
	if field.Type.Kind == script.Position || (field.Type.Kind == script.Number && field.Held != script.AsInteger) {
		s.markUnknown(record, value)
		if drift != driftsAsDistance {
			s.hideIfMissing(record, field, value)
		}
	}
	if record.Keeps == nil {
		return
	}
	switch drift {
	case driftsNot, driftsAsSpeed:
		value.Next = record.Keeps
	case driftsAsPosition:
		value.Path = s.path(record)
	case driftsAsDistance:
		value.Forecast = s.forecast(record, value, func(_ *script.Frame, p pair) script.Curve { return p.sensedDistance() })
	case driftsAsBearing:
		value.Forecast = s.forecast(record, value, func(_ *script.Frame, p pair) script.Curve { return p.plainBearing() })
	case driftsAsCourse:
		s.followCourse(record, value, func(*script.Frame) bool { return true })
	case driftsAsTime:
		value.Forecast = s.forecast(record, value, func(f *script.Frame, _ pair) script.Curve {
			if s.isUpToDate(record, f) {
				return script.Line(f.Now.Seconds(), 1, f.Now)
			}
			return script.Level(value.Number(f))
		})
	}
}

func (s *sighted) markUnknown(record, value *script.Expr) {
	isMissing := s.missing()
	value.MayBeUnknown = true
	value.Absent = func(f *script.Frame) bool { return isMissing(record.Record(f)) }
}

func (s *sighted) hideIfMissing(record *script.Expr, field script.Field, value *script.Expr) {
	memory, isMissing := record.Record, s.missing()
	at := field.Offset
	if field.Type.Kind == script.Position {
		value.Vec = func(f *script.Frame) sim.Vec {
			if r := memory(f); !isMissing(r) {
				return fieldAt[sim.Vec](r, at)
			}
			return unknownPosition()
		}
		return
	}
	isTime := field.Held == script.AsTicks
	value.Number = func(f *script.Frame) float64 {
		switch r := memory(f); {
		case isMissing(r):
			return math.NaN()
		case isTime:
			return fieldAt[sim.Duration](r, at).Seconds()
		default:
			return fieldAt[float64](r, at)
		}
	}
}

// path returns the path of the position in a record that is steady or has Keeps.
func (s *sighted) path(record *script.Expr) script.Path {
	isMissing := s.missing()
	return func(f *script.Frame) (sim.Motion, sim.Time) {
		until := sim.Never
		if record.Keeps != nil {
			until = record.Keeps(f)
		}
		r := record.Record(f)
		at := fieldAt[sim.Vec](r, s.offsets[driftsAsPosition])
		switch {
		case isMissing(r):
			return sim.At(unknownPosition()), until
		case record.Keeps == nil:
			return sim.At(at), until
		case s.hasContact:
			return fieldAt[Contact](r, s.contact).Motion, until
		}
		speed := fieldAt[float64](r, s.offsets[driftsAsSpeed])
		if math.IsNaN(speed) {
			return sim.At(at), until
		}
		return s.world.Heading(at, fieldAt[float64](r, s.offsets[driftsAsCourse]), speed, f.Now), until
	}
}

// forecast returns the forecast of a value that depends on the motions of the platform and of a record.
func (s *sighted) forecast(record, value *script.Expr, curve func(*script.Frame, pair) script.Curve) script.Forecast {
	return s.world.forecastOfPair(value, ownPath, s.path(record), curve)
}

// isUpToDate reports whether the time of a record is the present, and stays so.
func (s *sighted) isUpToDate(record *script.Expr, f *script.Frame) bool {
	if record.Keeps == nil {
		return false
	}
	f.Now++
	defer func() { f.Now-- }()
	return fieldAt[sim.Time](record.Record(f), s.offsets[driftsAsTime]) == f.Now
}

// followCourse says how a course changes. On the earth it turns, if it is that of the present.
func (s *sighted) followCourse(record, value *script.Expr, isPresent func(*script.Frame) bool) {
	if !s.world.earth {
		value.Next = record.Keeps
		return
	}
	value.Forecast = s.forecast(record, value, func(f *script.Frame, p pair) script.Curve {
		if x := value.Number(f); math.IsNaN(x) || !isPresent(f) {
			return script.Level(x)
		}
		return p.courseCurve(p.other)
	})
}

// contactMeasure is a number that is computed from a Contact.
type contactMeasure func(p *Platform, c *Contact) float64

// addDerived adds what else scripts can read of a Contact.
func (s *sighted) addDerived() {
	w := s.world
	add := func(name, doc string, get func(record *script.Expr, in script.Scope) *script.Expr) {
		s.layout.Derived = append(s.layout.Derived, script.Derived{Name: name, Doc: doc, Get: get})
	}
	add("speed", "its speed", func(record *script.Expr, _ script.Scope) *script.Expr {
		w.compiler.currentRule.noteMotionOf(s.layout)
		e := s.derived(record, "m/s", func(_ *Platform, c *Contact) float64 { return w.Speed(c.Motion, c.Time) })
		if record.Keeps != nil {
			path := s.path(record)
			e.Next = func(f *script.Frame) sim.Time {
				m, until := path(f)
				return min(until, nextStartOrStop(m, f.Now))
			}
		}
		return e
	})
	add("course", "its course", func(record *script.Expr, _ script.Scope) *script.Expr {
		w.compiler.currentRule.noteMotionOf(s.layout)
		e := s.derived(record, "deg", (*Platform).courseOf)
		if record.Keeps != nil {
			s.followCourse(record, e, func(f *script.Frame) bool { return s.isUpToDate(record, f) })
		}
		return e
	})
	add("bearing", "the direction to that position", s.relative("deg", pair.bearing, (*Platform).bearingOf))
	add("elevation", "the angle of that position above the horizontal",
		s.relative("deg", pair.elevation, (*Platform).elevationOf))
	add("range_rate", "the rate at which the straight-line distance to it increases",
		s.relative("m/s", pair.rangeRate, (*Platform).rangeRate))
	add("aspect", "the direction from which it is seen: 0 deg is from ahead, 180 deg from behind",
		s.relative("deg", pair.aspect, (*Platform).aspect))
	add("relation", "how the observer's side regards its side", func(record *script.Expr, _ script.Scope) *script.Expr {
		e := &script.Expr{Type: script.HandleOf(relationName), Handle: func(f *script.Frame) uint64 {
			return uint64(platformOf(f).Relation((*Contact)(unsafe.Add(record.Record(f), s.contact)).Side))
		}}
		e.DriftsWith(record)
		if record.Keeps != nil {
			e.Next = record.Keeps
		}
		return e
	})
}

// derived compiles a number that is computed from the Contact in a record.
func (s *sighted) derived(record *script.Expr, unit string, get contactMeasure) *script.Expr {
	memory, isMissing := record.Record, s.missing()
	e := &script.Expr{Type: script.NumberOf(unit), Number: func(f *script.Frame) float64 {
		r := memory(f)
		if isMissing(r) {
			return math.NaN()
		}
		return get(platformOf(f), (*Contact)(unsafe.Add(r, s.contact)))
	}}
	if !record.IsIt() {
		s.markUnknown(record, e)
	}
	return e.DriftsWith(record)
}

// relative compiles a number that also depends on the platform's own position. So it drifts even
// for the contacts of a scan.
func (s *sighted) relative(
	unit string, curve func(pair, measure) script.Curve, get contactMeasure,
) func(*script.Expr, script.Scope) *script.Expr {
	return func(record *script.Expr, in script.Scope) *script.Expr {
		e := s.derived(record, unit, get)
		if user, ok := in.(*scope); ok && user.template != nil && user.template.canMove() && !record.IsIt() {
			e.DriftsWith(record, user.compiler.ownPosition())
		}
		if !e.Drifts() || (record.Drifts() && record.Keeps == nil) {
			return e
		}
		e.Forecast = s.forecast(record, e, func(f *script.Frame, motions pair) script.Curve {
			p, isUpToDate := platformOf(f), s.isUpToDate(record, f)
			c := fieldAt[Contact](record.Record(f), s.contact)
			motions.reported = c.Motion
			return curve(motions, func(t sim.Time) float64 {
				now := f.Now
				f.Now = t
				c.Position = p.world.space.Position(motions.other, t)
				if isUpToDate {
					c.Time = t
				}
				x := get(p, &c)
				f.Now = now
				return x
			})
		})
		return e
	}
}
