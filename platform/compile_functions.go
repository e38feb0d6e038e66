package platform

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// function is a built-in function of scripts that needs the platform or the scenario.
type function struct {
	name string
	// args lists the arguments for the manual, the optional ones in brackets.
	args    string
	offered availability
	// compile compiles one call. If it ends with Expr.From, a call with constant arguments is
	// computed at once with a nil Frame, so the value must depend on nothing but the arguments.
	compile func(s *scope, c *script.Call) *script.Expr
	doc     string
}

// availability says which scripts can call a function.
type availability uint8

const (
	// onPlatforms is the scripts of all templates.
	onPlatforms availability = iota
	// onPassengers is the scripts of the templates that can be aboard another.
	onPassengers
	// everywhere is all scripts, including expressions outside any platform.
	everywhere
	// unlessDeclared is all scripts of the scenarios that do not declare the same name themselves.
	// So adding such a function breaks no scenario.
	unlessDeclared
)

// functions is the list from which scripts, the manual and the editor know the functions.
func functions() []function {
	return []function{
		{"distance", "to[, other]", onPlatforms, (*scope).distance,
			"the distance to a position or platform, or between two; inf if the platform no longer exists"},
		{"bearing", "to[, other]", onPlatforms, (*scope).bearing,
			"the direction to a position or platform, or from the first to the second"},
		{"exists", "platform", onPlatforms, (*scope).exists,
			"whether a platform is in the run and not hidden"},
		{"known", "value", unlessDeclared, (*scope).known,
			"whether a number, a position or a name has a value, or whether there is such a contact or track"},
		{"inside", "area[, position]", onPlatforms, (*scope).inside,
			"whether the platform, or a position, is in an area"},
		{"anywhere", "area", everywhere, (*scope).anywhere,
			"a random position in an area"},
		{"point", "x, y[, z]", everywhere, (*scope).point,
			"a position; on the earth, point(lat, lon[, alt])"},
		{"ahead", "start, course, distance", everywhere, (*scope).ahead,
			"the position at a distance along a course"},
		{"relation", "side", onPlatforms, (*scope).relation,
			"how the platform's side regards another"},
		{"set_relation", "side, relation", onPlatforms, (*scope).setRelation,
			"sets how the platform's whole side regards another side; the reverse relation is unchanged"},
		{"join", "group", onPlatforms, (*scope).join,
			"joins a group"},
		{"leave", "group", onPlatforms, (*scope).leave,
			"leaves a group"},
		{"in_group", "group", onPlatforms, (*scope).inGroup,
			"whether the platform is in a group"},
		{"spawn", "template[, at=position][, variable=value, ...]", onPlatforms, (*scope).spawn,
			"creates a platform at this platform's position, or at the given position"},
		{"launch", "template[, which=platform][, variable=value, ...]", onPlatforms, (*scope).launch,
			"launches the platform that has been aboard longest, or a specific one if it is aboard"},
		{"aboard", "template", onPlatforms, (*scope).aboard,
			"the number of platforms aboard"},
		{"board", "carrier", onPassengers, (*scope).board,
			"asks a carrier to take it aboard, regardless of the distance"},
		{"disembark", "", onPassengers, (*scope).disembark,
			"asks its carrier to launch it"},
		{"remove", "", onPlatforms, (*scope).remove,
			"removes the platform from the run when the event ends"},
		{"count", "name[, n][, label=value]", onPlatforms, onlyRecords((*scope).count),
			"adds 1, or a whole number, to a counter"},
		{"observe", "name, value[, label=value]", onPlatforms, onlyRecords((*scope).observe),
			"adds a value to a sample"},
		{"gauge", "name, value[, label=value]", onPlatforms, onlyRecords((*scope).gauge),
			"sets a gauge; with by=change instead of the value, changes it by that amount"},
		{"print", "a, b, ...", onPlatforms, (*scope).print,
			"writes a line to the trace of the event"},
		{"stop", "", onPlatforms, (*scope).stop,
			"ends the run within one lookahead; if the scenario sets a lookahead above 0, at the next multiple of a thousandth of its length"},
	}
}

// isReservedFunction reports whether a scenario must not give a name to a function or a table.
func isReservedFunction(name string) bool {
	return slices.ContainsFunc(functions(), func(f function) bool {
		return f.name == name && f.offered != unlessDeclared
	})
}

// offers reports whether the scripts of the scope can call a function.
func (s *scope) offers(f function) bool {
	switch f.offered {
	case onPlatforms:
		return s.template != nil
	case onPassengers:
		return s.template != nil && !s.template.lacks(f.name)
	}
	return true
}

// builtIn compiles the name of a function that the scope offers, or returns nil.
func (s *scope) builtIn(name string) *script.Expr {
	for _, f := range functions() {
		if f.name == name && s.offers(f) {
			return script.NewFunction(func(c *script.Call) *script.Expr { return f.compile(s, c) })
		}
	}
	return nil
}

func (s *scope) point(c *script.Call) *script.Expr {
	w := s.compiler.world
	names := w.axisNames()
	order := []int{0, 1, 2}
	if w.earth {
		order = []int{1, 0, 2}
	}
	c.Takes(names[order[0]], names[order[1]], names[2])
	axes := [3]*script.Expr{c.Arg(names[0], w.axisType(0)), c.Arg(names[1], w.axisType(1)),
		script.Constant(metresType(), 0)}
	if c.Has(names[2]) {
		axes[2] = c.Arg(names[2], metresType())
	}
	if axes[0].OK() && axes[1].OK() {
		west, east := axes[0].Range()
		south, north := axes[1].Range()
		s.compiler.atlas.notePosition(sim.Vec{X: (west + east) / 2, Y: (south + north) / 2})
	}
	e := &script.Expr{Type: positionType(), Vec: func(f *script.Frame) sim.Vec {
		at := sim.Vec{X: axes[0].Number(f), Y: axes[1].Number(f), Z: axes[2].Number(f)}
		return w.checked(c, f, w.fromWritten(at))
	}}
	return e.Within(axes[2].Range()).From(axes[:]...)
}

func (s *scope) ahead(c *script.Call) *script.Expr {
	c.Takes("start", "course", "distance")
	w := s.compiler.world
	from := c.Arg("start", positionType())
	course := c.Arg("course", script.NumberOf("deg"))
	distance := c.Arg("distance", metresType())
	e := &script.Expr{Type: positionType(), Vec: func(f *script.Frame) sim.Vec {
		return w.checked(c, f, w.Ahead(from.Vec(f), course.Number(f), distance.Number(f)))
	}}
	return e.From(from, course, distance)
}

func (s *scope) bearing(c *script.Call) *script.Expr {
	c.Takes("to", "other")
	s.usesPositionUnless(c, "other")
	w := s.compiler.world
	from := s.compiler.ownPosition()
	to := c.Arg("to", positionType())
	if c.Has("other") {
		from, to = to, c.Arg("other", positionType())
	}
	e := &script.Expr{Type: script.NumberOf("deg"), Number: func(f *script.Frame) float64 {
		a := from.Vec(f)
		b := to.Vec(f)
		if isUnknown(a) || isUnknown(b) {
			return math.NaN()
		}
		return roundedToNorth(w.Bearing(a, b))
	}}
	if from.Path != nil || to.Path != nil {
		e.Forecast = w.forecastOfPair(e, script.PathOf(from), script.PathOf(to),
			func(_ *script.Frame, p pair) script.Curve { return p.plainBearing() })
	}
	return e.From(from, to)
}

func (s *scope) inside(call *script.Call) *script.Expr {
	call.Takes("area", "position")
	s.usesPositionUnless(call, "position")
	c := s.compiler
	w := c.world
	area := call.Arg("area", script.HandleOf(areaName))
	at := c.ownPosition()
	if call.Has("position") {
		at = call.Arg("position", positionType())
	}
	e := &script.Expr{Type: boolType(), Bool: func(f *script.Frame) bool {
		return w.Contains(Area(area.Handle(f)), at.Vec(f))
	}}
	if call.Decides(at) {
		e.Bool = func(f *script.Frame) bool { return w.tracedContains(f, Area(area.Handle(f)), at.Vec(f)) }
	}
	if at.Path != nil && !area.Drifts() {
		e.Next = func(f *script.Frame) sim.Time {
			m, until := at.Path(f)
			if isUnknown(m.From) {
				return until
			}
			return min(until, w.NextCrossing(Area(area.Handle(f)), m, f.Now))
		}
	}
	return e.From(area, at)
}

func (s *scope) anywhere(c *script.Call) *script.Expr {
	c.Takes("area")
	c.Draws()
	w := s.compiler.world
	area := c.Arg("area", script.HandleOf(areaName)).Handle
	return &script.Expr{Type: positionType(), Steady: true, Vec: func(f *script.Frame) sim.Vec {
		at, ok := w.Anywhere(Area(area(f)), f.Rand)
		if !ok {
			c.Fail(f, "%s", tooThin)
		}
		return at
	}}
}

func (s *scope) relation(c *script.Call) *script.Expr {
	c.Takes("side")
	s.compiler.noteInput(settingInput{name: "a relation"})
	side := c.Arg("side", script.HandleOf(sideName))
	e := &script.Expr{Type: script.HandleOf(relationName), Handle: func(f *script.Frame) uint64 {
		return uint64(platformOf(f).Relation(Side(side.Handle(f))))
	}}
	return e.DriftsWith(side)
}

func (s *scope) join(c *script.Call) *script.Expr { return s.membership(c, true) }

func (s *scope) leave(c *script.Call) *script.Expr { return s.membership(c, false) }

func (s *scope) membership(c *script.Call, member bool) *script.Expr {
	s.template.mayPublish = true
	c.Takes("group")
	group := c.Arg("group", script.HandleOf(groupName)).Handle
	return script.NewAction(func(f *script.Frame) {
		p := platformOf(f)
		bit := Group(group(f)).bit()
		groups := p.core.Public.Groups &^ bit
		if member {
			groups |= bit
		}
		setPublic(p, &p.core.Public.Groups, groups)
	})
}

func (s *scope) inGroup(c *script.Call) *script.Expr {
	s.compiler.noteInput(settingInput{name: "its groups"})
	c.Takes("group")
	group := c.Arg("group", script.HandleOf(groupName))
	e := &script.Expr{Type: boolType(), Bool: func(f *script.Frame) bool {
		return platformOf(f).In(Group(group.Handle(f)))
	}}
	return e.DriftsWith(group)
}

func (s *scope) remove(c *script.Call) *script.Expr {
	c.Takes()
	s.template.removes = true
	return script.NewAction(func(f *script.Frame) { platformOf(f).Remove() })
}

func (s *scope) stop(c *script.Call) *script.Expr {
	c.Takes()
	s.compiler.stops = true
	return script.NewAction(func(f *script.Frame) { platformOf(f).context.Stop() })
}

func (s *scope) print(c *script.Call) *script.Expr {
	var values []*script.Expr
	for _, name := range c.TakesMany(1) {
		values = append(values, c.Arg(name, script.Type{}))
	}
	return script.NewAction(func(f *script.Frame) {
		// The values are computed even if nothing is traced, since they may draw random numbers.
		texts := make([]string, len(values))
		for i, e := range values {
			texts[i] = platformOf(f).world.valueText(e, f)
		}
		platformOf(f).context.Logf("%s", strings.Join(texts, " "))
	})
}

// known compiles a call of known. An unknown number or position is NaN, and an unknown handle is 0.
func (s *scope) known(c *script.Call) *script.Expr {
	c.Takes("value")
	value := c.Any("value", script.Type{})
	if value.Type.Kind == script.Record && value.Type.Layout.Complete != nil {
		if distance, ok := value.Type.Layout.Field("distance"); ok {
			value = value.Field(distance)
		}
	}
	e := &script.Expr{Type: boolType()}
	switch value.Type.Kind {
	case script.Invalid:
		return value
	case script.Number:
		e.Bool = func(f *script.Frame) bool { return !math.IsNaN(value.Number(f)) }
	case script.Position:
		e.Bool = func(f *script.Frame) bool { return !math.IsNaN(value.Vec(f).X) }
	case script.Handle:
		e.Bool = func(f *script.Frame) bool { return value.Handle(f) != 0 }
	default:
		return c.Report("write, for example, known(it.speed)",
			"known needs a number, a position or a name, not %v", value.Type)
	}
	if value.Absent != nil {
		hasValue := e.Bool
		e.Bool = func(f *script.Frame) bool { return !value.Absent(f) && hasValue(f) }
	}
	if value.Drifts() {
		e.Next = script.NextJump(value)
	}
	return e.From(value)
}
