package platform

import (
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func (t *template) readCargo() {
	c := t.compiler
	for _, e := range t.merged("carries") {
		of := Template(c.values.handle(e.Value.Key().With(e.Key), templateName))
		n := whole(e.Value, c.values.number(`min:"0" max:"1000000"`, e.Value, plainType()))
		t.carries = append(t.carries, cargo{
			of:      of,
			initial: int64(n),
			offset:  t.addField(e.Key+"_aboard", reflect.TypeFor[int64]()),
		})
		c.spawns(t, of)
	}
}

// readLivingCargo reads an entry of the key "room", or an entry of the key "aboard" if "room" does
// not list the carried template.
func (t *template) readLivingCargo(e scenario.Entry) {
	c := t.compiler
	w := c.world
	number := func(n scenario.Node) int64 {
		return int64(whole(n, c.values.number(`min:"0" max:"10000"`, n, plainType())))
	}
	load := cargo{
		of:    Template(c.values.handle(e.Value.Key().With(e.Key), templateName)),
		lives: true,
		room:  number(e.Value),
	}
	for _, start := range t.merged("aboard") {
		if start.Key == e.Key {
			load.initial = number(start.Value)
		}
	}
	switch {
	case load.of == 0:
		return
	case slices.ContainsFunc(t.merged("carries"), func(o scenario.Entry) bool { return o.Key == e.Key }):
		e.Value.Key().Errorf("remove it from carries", "%s also has %s under carries", t.name, e.Key)
	case load.initial > load.room:
		e.Value.Errorf("raise it",
			"%s starts with %d aboard, which is more than it has room for", t.name, load.initial)
	case load.initial > 0 && w.templates[load.of-1].startsWith(t):
		e.Value.Key().Errorf("give "+t.name+" \"aboard: {"+e.Key+": 0}\", which also overrides a template that it extends",
			"every %s would start with another %[1]s aboard, endlessly, because it starts with %s",
			t.name, e.Key)
	case load.initial > 0:
		c.spawns(t, load.of)
		w.templates[load.of-1].spawnedBy(t, c.ownPosition())
	}
	c.common.Carries(load.of)
	if t.deck.template == nil {
		t.deck = State[deck]{t, t.addField("deck", reflect.TypeFor[deck]())}
	}
	load.offset = t.addField(e.Key+"_aboard", reflect.TypeFor[int64]())
	t.carries = append(t.carries, load)
	c.common.Later(func() {
		of := w.templates[load.of-1]
		if load.room > 0 && (of.orbits() || slices.ContainsFunc(c.roster.batches,
			func(b *batch) bool { return b.template == of && b.tracks != nil })) {
			e.Value.Key().Errorf("carry another template",
				"%s follows a recorded track or an orbit, so it cannot be carried", of.name)
		}
	})
}

// startsWith reports whether t is other, or starts with other aboard at any depth.
func (t *template) startsWith(other *template) bool {
	found := []*template{t}
	for i := 0; i < len(found); i++ {
		for _, c := range found[i].carries {
			if c.lives && c.initial > 0 && !slices.Contains(found, t.world.templates[c.of-1]) {
				found = append(found, t.world.templates[c.of-1])
			}
		}
	}
	return slices.Contains(found, other)
}

func (c *compiler) defineCarrying() {
	w := c.world
	w.boarded = defineEvent(c, "boarded", sim.Interaction, func(p *Platform, r recovery) {
		load, _ := p.template.cargo(r.Template)
		*load.aboard(p)++
		w.recovered.Raise(p, r)
	})
}

// templateArgument returns the template that a call names, or nil after a problem.
func (s *scope) templateArgument(c *script.Call) *template {
	name := c.Word("template")
	e := s.compiler.names.global(name, script.HandleOf(templateName))
	if e != nil && e.Type == script.HandleOf(templateName) {
		t := s.compiler.world.templates[e.Handle(nil)-1]
		s.compiler.refs.templateCall(c, t)
		return t
	}
	if name != "" {
		c.Report(spelling.Help(name, "templates", s.compiler.definitions.names()),
			"%q is not a template used by any platform", name)
	}
	return nil
}

// carried returns the cargo of a template.
func (s *scope) carried(c *script.Call, t *template) (cargo cargo, ok bool) {
	if t == nil {
		return cargo, false
	}
	cargo, ok = s.template.cargo(t.handle)
	if !ok {
		c.Report("add \"aboard: {"+t.name+": 1}\" to it", "%s carries no %s", s.template.name, t.name)
	}
	return cargo, ok
}

func (s *scope) aboard(c *script.Call) *script.Expr {
	s.compiler.noteInput(settingInput{name: "the platforms aboard"})
	c.Takes("template")
	cargo, _ := s.carried(c, s.templateArgument(c))
	return &script.Expr{Type: plainType(), Steady: true, Number: func(f *script.Frame) float64 {
		return float64(*cargo.aboard(platformOf(f)))
	}}
}

func (s *scope) launch(c *script.Call) *script.Expr {
	t, spawn, set := s.spawning(c)
	cargo, _ := s.carried(c, t)
	var which *script.Expr
	if cargo.lives && c.Has("which") && t.variable("which") == nil {
		which = c.Arg("which", platformType())
	}
	return script.NewAction(func(f *script.Frame) {
		p := platformOf(f)
		chosen := func(b berth) bool {
			return b.Template == cargo.of && (which == nil || which.Handle(f) == uint64(b.ID))
		}
		if n := cargo.aboard(p); *n > 0 && !cargo.lives {
			*n--
			spawn(f)
		} else if i := slices.IndexFunc(p.berths(), chosen); i >= 0 {
			p.release(i, func(state *core) { set(f, state) })
		}
	})
}

func (s *scope) board(c *script.Call) *script.Expr {
	c.Takes("carrier")
	id := c.Arg("carrier", platformType()).Handle
	return script.NewAction(func(f *script.Frame) { platformOf(f).ask(sim.EntityID(id(f))) })
}

func (s *scope) disembark(c *script.Call) *script.Expr {
	c.Takes()
	return script.NewAction(func(f *script.Frame) {
		p := platformOf(f)
		tellCarrier(p, p.world.boarding.quit, sim.None{})
	})
}

func boardingAttributes() []attribute {
	return []attribute{
		{"aboard", "whether it is aboard another platform; only in a scenario with carriers",
			attributeOf((*Platform).Aboard)},
		{"carrier", "the platform that it is aboard or is boarding, or nobody",
			attributeOf(func(p *Platform) sim.EntityID {
				return p.ride().Carrier
			})},
		{"passengers", "the platforms aboard it, if it has room for any, in order of boarding",
			attributeOf((*Platform).passengers)},
	}
}

func attributeOf[T any](get func(*Platform) T) func(*compiler) *script.Expr {
	return func(c *compiler) *script.Expr {
		return computed(c.common, "", func(f *script.Frame) T { return get(platformOf(f)) })
	}
}

// lacks reports whether name is a built-in name for boarding that the template cannot use, because
// the name does not apply to the template or has another meaning in the scenario. The name of a
// template, such as "carrier", does not count as another meaning.
func (t *template) lacks(name string) bool {
	applies := t.ride.template != nil || (name == "aboard" && t.world.boarding != nil)
	if name == "passengers" {
		applies = t.deck.template != nil
	} else if !slices.Contains([]string{"aboard", "carrier", "board", "disembark"}, name) {
		return false
	}
	global := t.compiler.names.global(name, script.Type{})
	return !applies || t.variable(name) != nil || t.slot(name) != nil ||
		(global != nil && global.Type != script.HandleOf(templateName))
}

func (t *template) ownAttributes() []attribute {
	return append(ownAttributes(), slices.DeleteFunc(boardingAttributes(), func(a attribute) bool {
		return t.lacks(a.name)
	})...)
}

func (s *scope) spawn(c *script.Call) *script.Expr {
	_, spawn, _ := s.spawning(c)
	return script.NewAddition(spawn)
}

// spawning compiles a call that names a template and gives values for the template's variables. The
// returned function set stores these values in a platform's state.
func (s *scope) spawning(
	c *script.Call,
) (t *template, spawn func(*script.Frame), set func(*script.Frame, *core)) {
	names := slices.DeleteFunc(c.Keywords(), func(name string) bool { return name == "template" })
	c.Takes(append([]string{"template"}, names...)...)
	t = s.templateArgument(c)
	if t == nil {
		return nil, nil, nil
	}
	s.compiler.spawns(s.template, t.handle)
	repeats := s.compiler.currentRule.repeats() || c.IsInWhile()
	if c.Name == "spawn" && repeats && s.compiler.scripts.Guard != script.Unreachable {
		t.spawnedOften = true
	}
	var stores []func(f *script.Frame, child *core)
	where := s.compiler.ownPosition()
	for _, name := range names {
		v := t.variable(name)
		if v == nil && name == "at" && c.Name == "spawn" {
			where = c.Arg(name, positionType())
			s.compiler.limits.spawnsWithin(s.template, anyDistance, s.at.Path())
			continue
		}
		cargo, _ := s.template.cargo(t.handle)
		if v == nil && cargo.lives && c.Name == "launch" && name == "which" {
			continue
		}
		if v == nil {
			c.Report(spelling.Help(name, "variables", t.variableNames()),
				"%s has no variable %q", t.name, name)
			continue
		}
		if v.list != nil {
			c.Report("send its elements in messages", "%s is a list, which cannot be passed on", name)
			continue
		}
		v.overwritten = v.overwritten || (cargo.lives && c.Name == "launch")
		memory := c.Reserve(v.Type.Words())
		size := goType(v.Type).Size()
		compute := script.Field{Type: v.Type, Cell: v.Cell}.Store(memory, c.Arg(name, v.Type))
		stores = append(stores, func(f *script.Frame, child *core) {
			compute(f)
			script.Copy(unsafe.Add(unsafe.Pointer(child), v.Offset), memory(f), size)
			child.Given |= v.bit
		})
	}
	t.spawnedBy(s.template, where)
	set = func(f *script.Frame, child *core) {
		for _, store := range stores {
			store(f, child)
		}
	}
	return t, func(f *script.Frame) {
		platformOf(f).spawn(t, where.Vec(f), func(child *core) { set(f, child) })
	}, set
}

// Carries declares that platforms of a template can be aboard others, as Platform.Stow needs.
func (s *Slot) Carries(of Template) {
	s.compiler.needBoarding()
	if t := s.compiler.world.templates[of-1]; t.ride.template == nil {
		t.ride = State[ride]{t, t.addField("ride", reflect.TypeFor[ride]())}
		t.moves = true
	}
}

func (c *compiler) needBoarding() {
	w := c.world
	if w.boarding != nil {
		return
	}
	b := &boarding{}
	w.boarding = b
	b.boarded = DefineCommonSignal[carrierNews](c.common, "boarded", "the platform has boarded a carrier")
	b.launched = DefineCommonSignal[carrierNews](c.common, "launched", "the platform has left its carrier")
	b.boarded.KeepUntil(b.launched)
	b.launched.KeepUntil(b.boarded)
	b.refused = DefineCommonSignal[carrierNews](c.common, "refused",
		"a carrier that it tried to board is full or no longer exists")
	b.departed = DefineCommonSignal[recovery](c.common, "departed",
		"a platform aboard it was launched or removed")

	b.request = defineEvent(c, "request-berth", sim.Interaction, (*Platform).admit)
	b.report = fromPassenger(c, "passenger-changed", func(p *Platform, i int, shown public) {
		p.berths()[i].Public = shown
	})
	b.quit = fromPassenger(c, "disembark", func(p *Platform, i int, _ sim.None) {
		p.release(i, func(*core) {})
	})
	b.vanish = fromPassenger(c, "passenger-gone", func(p *Platform, i int, _ sim.None) { p.vacate(i) })
	// The first motion is the carrier's consent.
	b.carry = fromCarrier(c, "carrier-moved", func(p *Platform, r *ride, m sim.Motion) {
		p.follow(r, rideAboard, m)
	})
	b.refuse = fromCarrier(c, "no-berth", (*Platform).turnedAway)
	b.release = fromCarrier(c, "launch", (*Platform).released)
	b.lose = fromCarrier(c, "carrier-lost", func(p *Platform, _ *ride, _ sim.None) { p.Remove() })
	// The event has the class sim.State, so it runs after an answer that arrives at the same time.
	b.wake = defineEvent(c, "ride", sim.State, func(p *Platform, _ sim.None) {
		r := p.ride()
		r.Wake = sim.Ref{}
		if r.Stage == rideAsking {
			p.turnedAway(r, sim.None{})
			return
		}
		p.follow(r, r.Stage, r.Carried)
	})
}

// fromPassenger declares an event that counts only while its source has a berth.
func fromPassenger[P any](
	c *compiler, name string, h func(p *Platform, berth int, payload P),
) sim.Event[P] {
	return defineEvent(c, name, sim.Interaction, func(p *Platform, payload P) {
		if i := p.berthOf(p.context.Source()); i >= 0 {
			h(p, i, payload)
		}
	})
}

// fromCarrier declares an event that counts only while its source is the carrier.
func fromCarrier[P any](c *compiler, name string, h func(p *Platform, r *ride, payload P)) sim.Event[P] {
	return defineEvent(c, name, sim.Interaction, func(p *Platform, payload P) {
		if r := p.ride(); r.Carrier == p.context.Source() && r.Stage != rideStowed {
			h(p, r, payload)
		}
	})
}
