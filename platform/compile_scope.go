package platform

import (
	"cmp"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// scope is the script.Scope of one value or rule.
type scope struct {
	compiler *compiler
	// template is nil in a value that belongs to no platform.
	template *template
	// at is the value that is being compiled.
	at scenario.Node
	// it is the record of the rule, if any. With unknownIt, a problem has hidden what it is.
	it        *script.Layout
	unknownIt bool
	// periodic is the rule whose body is being compiled, if that rule has the key every.
	periodic *rule
	// attributes, unless nil, collects the members of parts that the value uses.
	attributes *[]*Member
	// element is the type of "it" in the order of a list.
	element script.Type
	// withoutParts is set for what is computed before the parts start.
	withoutParts bool
}

func (t *template) scope() *scope {
	if t == t.compiler.services {
		return &scope{compiler: t.compiler}
	}
	return &scope{compiler: t.compiler, template: t}
}

func (s *scope) Text(text string) uint64 { return uint64(s.compiler.names.text(text)) }

// Compared has the text checked once all texts of the scenario are known.
func (s *scope) Compared(text string, at script.Place) uint64 {
	c := s.compiler
	handle := c.names.intern(text)
	c.names.comparedTexts[text] = true
	c.deferred.later = append(c.deferred.later, func() {
		if !c.refuseNearMiss(text, at) && !c.names.givenTexts[handle] {
			c.checkText(text, at)
		}
	})
	return uint64(handle)
}

func (s *scope) Help(name string) string {
	switch it := cmp.Or(s.it, s.element.Layout); {
	case it != nil && (slices.ContainsFunc(it.Fields,
		func(f script.Field) bool { return f.Name == name }) ||
		slices.ContainsFunc(it.Derived, func(d script.Derived) bool { return d.Name == name })):
		return "write it." + name
	case s.compiler.doc.Section("params").Get(name).Written():
		return "write params." + name
	case name == "it" && s.template != nil:
		return "it is available only in rules with on, and in settings whose description mentions it"
	case name == elapsedName && s.template != nil:
		return "it is available only in a rule with every, under if, after, do and columns"
	case s.template == nil && name == "now":
		return "this value is fixed before the run, so it cannot depend on the time"
	case s.template == nil && isOwnName(name):
		return "this value is not evaluated for a platform"
	case s.template != nil && s.compiler.lacksWeekday(name):
		return `set a start date, as in "start: 2025-01-06"`
	case s.template != nil && s.template.lacks(name):
		return "it needs the key aboard or room in the carrier's template"
	}
	return ""
}

func (s *scope) Lookup(name string, want script.Type) *script.Expr {
	if want.Kind == script.Function {
		if e := s.function(name); e != nil {
			return e
		}
		if e := s.builtIn(name); e != nil { // its name is not reserved
			return e
		}
	}
	global := s.compiler.names.global(name, want)
	own := s.own(name)
	if own != nil && (global == nil || global.Type != want || own.Type == want || !own.OK()) {
		return own
	}
	if global != nil {
		return global
	}
	hidden := s.compiler.names.incomplete || (s.template != nil && s.template.incomplete())
	e := cmp.Or(s.function(name), s.clockAttribute(name), s.elapsed(name))
	if e != nil || !hidden || script.IsBuiltin(name) {
		return e
	}
	return script.Failed()
}

// slot returns the part or else the service that has a name in the scope of a template, or nil.
func (s *scope) slot(name string) *Slot {
	if s.withoutParts {
		return nil
	}
	return cmp.Or(s.template.slot(name), s.compiler.services.slot(name))
}

// own returns what a name means in the platform or the rule, or nil.
func (s *scope) own(name string) *script.Expr {
	switch {
	case name == "params":
		return s.compiler.values.params()
	case name == "nobody" || name == "None":
		return script.ConstantHandle(platformType(), 0)
	case name == "it" && s.unknownIt:
		return script.Failed()
	case name == "it" && s.it != nil:
		return script.It(s.it)
	case name == "it" && s.element.Kind != script.Invalid:
		return script.Field{Type: s.element}.LoadSteady(func(f *script.Frame) unsafe.Pointer { return f.It })
	case s.template == nil:
		return nil
	}
	if v := s.template.variable(name); v != nil {
		e := v.expr()
		if e.Type == textType() {
			s.compiler.names.sources.variables[e] = v
		}
		v.isUsed = true
		s.compiler.noteInput(settingInput{name: "the variable " + name, value: e, variable: v})
		return e
	}
	if slot := s.slot(name); slot != nil {
		return slot.object(s)
	}
	for _, a := range s.template.ownAttributes() {
		if a.name == name {
			s.compiler.names.refuseIfHiding(name)
			s.template.readsParent = s.template.readsParent || name == "parent"
			e := s.compiler.noteAttribute(name, a.compile(s.compiler))
			e.Source = s.template.sourceOf(name)
			s.notePlaceName(name, e)
			return s.template.notingAssignments(e)
		}
	}
	return nil
}

// notingAssignments makes an assignment to an attribute set t.mayPublish.
func (t *template) notingAssignments(attribute *script.Expr) *script.Expr {
	if assign := attribute.Assign; assign != nil {
		attribute.Assign = func(value *script.Expr) func(*script.Frame) {
			t.mayPublish = true
			return assign(value)
		}
	}
	return attribute
}

// object compiles the name of a part.
func (s *Slot) object(user *scope) *script.Expr {
	if !s.install(user.at) {
		return script.Failed()
	}
	e := &script.Expr{Type: script.Type{Kind: script.Object, Name: "part"}}
	s.compiler.refs.object(s, e)
	if s.incomplete {
		e.Unlisted = func(string) *script.Expr { return script.Failed() }
	}
	for _, m := range s.members {
		e.Members = append(e.Members, script.Member{Name: m.name, Get: func() *script.Expr {
			m.used = true
			if user.attributes != nil {
				*user.attributes = append(*user.attributes, m)
			}
			m.noteIfSighting()
			value := m.expr()
			s.compiler.noteInput(settingInput{name: s.name + "." + m.name, value: value, slot: s, drifts: m.drifts})
			return value
		}})
	}
	return e
}

// function compiles the name of a reserved function or of one that the scenario declares. It returns
// nil for any other name.
func (s *scope) function(name string) *script.Expr {
	if e := s.builtIn(name); e != nil && isReservedFunction(name) {
		return e
	}
	if e := s.compiler.names.global(name, script.Type{Kind: script.Function}); e != nil && e.Call != nil {
		return e
	}
	return nil
}

func (s *scope) Names() []string {
	var names []string
	if t := s.template; t != nil {
		names = t.variableNames()
		for _, slot := range slices.Concat(t.slots, s.compiler.services.slots) {
			names = append(names, slot.name)
		}
		for _, a := range append(t.ownAttributes(), clockAttributes()...) {
			names = append(names, a.name)
		}
	}
	if s.periodic != nil {
		names = append(names, elapsedName)
	}
	for _, f := range functions() {
		if s.offers(f) {
			names = append(names, f.name)
		}
	}
	return slices.Concat(names, []string{"params", "nobody"}, s.compiler.names.declared)
}

// Convert lets a record stand for its platform or its position, a platform for its position, and a
// fixed text for what it names.
func (s *scope) Convert(e *script.Expr, to script.Type, at script.Place) *script.Expr {
	switch m := s.compiler.messages.ofType(e.Type); {
	case m != nil && to.Kind == script.Record && to.Layout == m.layout: // from outside, with bounds
		return (&script.Expr{Type: to, Record: e.Record}).DriftsWith(e)
	case e.Type.Kind == script.Record && (to == platformType() || to == positionType()):
		fields := slices.DeleteFunc(slices.Clone(e.Type.Layout.Fields), func(f script.Field) bool {
			return f.Type != to
		})
		for _, f := range fields {
			if len(fields) == 1 || f.Name == "id" || f.Name == "position" {
				return ofSomebody(e, f, at)
			}
		}
	case e.Type == platformType() && to == positionType() && s.template != nil:
		return s.positionOf(e, at)
	case e.Type == textType() && e.Const:
		named := s.compiler.names.global(s.compiler.world.String(Text(e.Handle(nil))), to)
		if named != nil && named.Type == to {
			s.compiler.refs.converted(e, named)
			return named
		}
	default:
		return s.convertName(e, to, at)
	}
	return nil
}

// ofSomebody compiles a field that a record stands for. A missing contact has no position.
func ofSomebody(record *script.Expr, field script.Field, at script.Place) *script.Expr {
	value := field.Load(record.Record).DriftsWith(record)
	if !record.IsIt() {
		value = record.Field(field)
	}
	if field.Type != positionType() {
		return value
	}
	id, ok := record.Type.Layout.Field("id")
	hasID := ok && id.Type == platformType()
	value.Vec = func(f *script.Frame) sim.Vec {
		memory := record.Record(f)
		position := fieldAt[sim.Vec](memory, field.Offset)
		if isUnknown(position) {
			at.Fail(f, "the position is unknown: test it with known(...) first")
		}
		if hasID && fieldAt[sim.EntityID](memory, id.Offset) == 0 {
			at.Fail(f, "there is no such contact, so it has no position: test its id against nobody first; "+
				"no sensor has one at the start")
		}
		return position
	}
	return value
}

func (s *scope) Members(of *script.Expr, at script.Place) (list []script.Member) {
	switch {
	case of.Type == positionType():
		for axis, name := range s.compiler.world.axisNames() {
			list = append(list, script.Member{Name: name, Get: func() *script.Expr { return s.coordinate(of, axis) }})
		}
		return list
	case of.Type == textType() && !of.Const:
		return s.membersOfName(of, at)
	case of.Type != platformType() || s.template == nil:
		return nil
	}
	layout := s.compiler.common.layoutOf(contactType())
	for _, f := range layout.Fields {
		get := func() *script.Expr { return s.contact(of, at).Field(f) }
		if f.Name == "position" {
			get = func() *script.Expr { return s.positionOf(of, at) }
		}
		if slices.Contains([]string{"id", "name", "template"}, f.Name) {
			get = s.compiler.lasting(get)
		}
		list = append(list, script.Member{Name: f.Name, Get: get})
	}
	for _, d := range layout.Derived {
		list = append(list, script.Member{Name: d.Name, Get: func() *script.Expr { return d.Get(s.contact(of, at), s) }})
	}
	return append(list, s.postedParts(of, at)...)
}

// coordinate compiles a member of a position.
func (s *scope) coordinate(of *script.Expr, axis int) *script.Expr {
	w := s.compiler.world
	e := &script.Expr{Type: w.axisType(axis), Absent: of.Absent, Number: func(f *script.Frame) float64 {
		return coordinate(w.asWritten(of.Vec(f)), axis)
	}}
	isLinear := !w.space.Spec().Periodic[axis] && (!w.earth || axis == 2) && !w.isConverted(axis)
	if s.compiler.ownPositions[of] && isLinear {
		e.Rate = func(f *script.Frame) float64 {
			return coordinate(w.space.Velocity(platformOf(f).core.Motion, f.Now), axis)
		}
	} else {
		e.Forecast = forecastOfPath(of.Path, func(m sim.Motion) script.Curve { return w.coordinateCurve(m, axis) })
	}
	return e.From(of)
}

// attribute is a name that every platform has.
type attribute struct {
	name, doc string
	compile   func(c *compiler) *script.Expr
}

func isOwnName(name string) bool {
	return name == "nobody" || slices.ContainsFunc(ownAttributes(), func(a attribute) bool {
		return a.name == name
	})
}

func ownAttributes() []attribute {
	number := func(unit string, get func(p *Platform) float64) func(*compiler) *script.Expr {
		return func(*compiler) *script.Expr {
			return &script.Expr{Type: script.NumberOf(unit), Steady: true, Number: func(f *script.Frame) float64 {
				return get(platformOf(f))
			}}
		}
	}
	handle := func(typeName string, get func(p *Platform) uint64) func(*compiler) *script.Expr {
		return func(*compiler) *script.Expr {
			return &script.Expr{
				Type:   script.HandleOf(typeName),
				Steady: true,
				Handle: func(f *script.Frame) uint64 { return get(platformOf(f)) },
			}
		}
	}
	return []attribute{
		{"now", "the time since the start", func(*compiler) *script.Expr { return script.Now() }},
		{"self", "the platform", handle(platformName, func(p *Platform) uint64 { return uint64(p.ID()) })},
		{"parent", "the platform that launched or spawned it, or nobody",
			handle(platformName, func(p *Platform) uint64 {
				return uint64(p.Parent())
			})},
		{"name", "its name", handle(script.Text, func(p *Platform) uint64 { return uint64(p.Name()) })},
		{"position", "its position", (*compiler).ownPosition},
		{"speed", "its speed", number("m/s", func(p *Platform) float64 {
			return p.world.Speed(p.core.Motion, p.Now())
		})},
		{"course", "its direction, clockwise from north", func(c *compiler) *script.Expr {
			e := number("deg", func(p *Platform) float64 {
				return roundedToNorth(p.world.Course(p.core.Motion, p.Now()))
			})(c)
			if c.world.earth {
				e.Steady = false
				e.Forecast = forecastOfPath(ownPath, c.world.courseCurve)
			}
			return e
		}},
		{"side", "its side; can be set", publicHandle(sideName, func(p *Platform) *uint32 {
			return &p.core.Public.Side
		})},
		{"status", "text that is visible to other platforms; can be set",
			publicHandle(script.Text, func(p *Platform) *uint32 {
				return &p.core.Public.Status
			})},
		{"strength", "the number of units that it represents, at least 0; can be set",
			publicNumber(func(p *Platform) *float64 {
				return &p.core.Public.Strength
			})},
		{"signature", "a number visible to other platforms, for use in a sensor's probability; at least 0; can be set",
			publicNumber(func(p *Platform) *float64 {
				return &p.core.Public.Signature
			})},
	}
}

func (c *compiler) ownPosition() *script.Expr {
	e := &script.Expr{Type: positionType(), Path: ownPath, Vec: func(f *script.Frame) sim.Vec {
		return platformOf(f).Position()
	}}
	c.ownPositions[e] = true
	c.noteInput(settingInput{name: "the position", isPosition: true})
	return e
}

func publicHandle(typeName string, field func(*Platform) *uint32) func(*compiler) *script.Expr {
	return func(*compiler) *script.Expr {
		return &script.Expr{Type: script.HandleOf(typeName), Steady: true,
			Handle: func(f *script.Frame) uint64 { return uint64(*field(platformOf(f))) },
			Assign: func(value *script.Expr) func(*script.Frame) {
				return func(f *script.Frame) {
					setPublic(platformOf(f), field(platformOf(f)), uint32(value.Handle(f)))
				}
			}}
	}
}

func publicNumber(field func(*Platform) *float64) func(*compiler) *script.Expr {
	return func(*compiler) *script.Expr {
		e := &script.Expr{Type: plainType(), Steady: true,
			Number: func(f *script.Frame) float64 { return *field(platformOf(f)) },
			Assign: func(value *script.Expr) func(*script.Frame) {
				return func(f *script.Frame) {
					setPublic(platformOf(f), field(platformOf(f)), math.Max(value.Number(f), 0))
				}
			}}
		return e.Within(0, math.Inf(1))
	}
}
