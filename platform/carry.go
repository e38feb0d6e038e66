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

// Under the key carries, a platform is only a number in its carrier's state: launching spawns one,
// and coming aboard removes it. Under aboard and room it lives on; see aboard.go.

// cargo is what a template carries of another.
type cargo struct {
	of      Template
	initial int64
	offset  uintptr
	// lives is set unless it is only a number, and room is then the most that fit.
	lives bool
	room  int64
}

func (c cargo) aboard(p *Platform) *int64 {
	return (*int64)(unsafe.Add(unsafe.Pointer(p.core), c.offset))
}

type carrying struct {
	boarded   sim.Event[recovery]
	recovered Signal[recovery]
}

type recovery struct {
	ID       sim.EntityID `param:"id" doc:"the platform that it was"`
	Template Template     `param:"template" doc:"its template"`
}

func (t *template) readCargo() {
	w := t.world
	for _, e := range t.merged("carries") {
		of := Template(w.handle(e.Value.Key().With(e.Key), templateName))
		n := whole(e.Value, w.common.fixedNumber(`min:"0" max:"1000000"`, e.Value, plainType()))
		t.carries = append(t.carries, cargo{of: of, initial: int64(n), offset: t.addField(e.Key+"_aboard", reflect.TypeFor[int64]())})
		w.spawns(of)
	}
}

// readLivingCargo reads an entry of room or, if that has none for the template, of aboard.
func (t *template) readLivingCargo(e scenario.Entry) {
	w := t.world
	number := func(n scenario.Node) int64 {
		return int64(whole(n, w.common.fixedNumber(`min:"0" max:"10000"`, n, plainType())))
	}
	c := cargo{of: Template(w.handle(e.Value.Key().With(e.Key), templateName)), lives: true, room: number(e.Value)}
	for _, start := range t.merged("aboard") {
		if start.Key == e.Key {
			c.initial = number(start.Value)
		}
	}
	switch {
	case c.of == 0:
		return
	case slices.ContainsFunc(t.merged("carries"), func(o scenario.Entry) bool { return o.Key == e.Key }):
		e.Value.Key().Errorf("remove it from carries", "%s has %s under carries too", t.name, e.Key)
	case c.initial > c.room:
		e.Value.Errorf("raise it", "%s starts with %d aboard, which is more than this room", t.name, c.initial)
	case c.initial > 0 && w.templates[c.of-1].startsWith(t):
		e.Value.Key().Errorf("give "+t.name+" \"aboard: {"+e.Key+": 0}\", which also overrides a template that it extends",
			"every %s would start with another %[1]s aboard, without end, because it starts with %s", t.name, e.Key)
	case c.initial > 0:
		w.spawns(c.of)
		w.templates[c.of-1].spawnedBy(t, w.ownPosition())
	}
	if w.common.Carries(c.of); t.deck.template == nil {
		t.deck = State[deck]{t, t.addField("deck", reflect.TypeFor[deck]())}
	}
	c.offset = t.addField(e.Key+"_aboard", reflect.TypeFor[int64]())
	t.carries = append(t.carries, c)
	w.common.Later(func() {
		of := w.templates[c.of-1]
		if c.room > 0 && (of.orbits() || slices.ContainsFunc(w.batches, func(b *batch) bool { return b.template == of && b.tracks != nil })) {
			e.Value.Key().Errorf("carry another template", "%s follows a recorded track or an orbit, so it cannot be carried", of.name)
		}
	})
}

// startsWith reports whether t is another template, or starts with that aboard at any depth.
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

func (t *template) cargo(of Template) (cargo, bool) {
	i := slices.IndexFunc(t.carries, func(c cargo) bool { return c.of == of })
	if i < 0 {
		return cargo{}, false
	}
	return t.carries[i], true
}

func (w *World) defineCarrying() {
	w.boarded = defineEvent(w, "boarded", sim.Interaction, func(p *Platform, r recovery) {
		c, _ := p.template.cargo(r.Template)
		*c.aboard(p)++
		w.recovered.Raise(p, r)
	})
}

// Carried reports whether any template carries platforms of a template.
func (w *World) Carried(of Template) bool {
	return slices.ContainsFunc(w.templates, func(t *template) bool {
		_, ok := t.cargo(of)
		return ok
	})
}

// Board asks a carrier to take the platform aboard. If that only counts what it carries, Board
// removes the platform. It reports false if the other does not carry its template.
func (p *Platform) Board(carrier *sim.Seen) bool {
	c, ok := p.world.byKind[carrier.Kind].cargo(p.Template())
	if c.lives {
		p.ask(carrier.ID)
	} else if ok && !p.removed {
		p.world.boarded.Send(p.context, carrier.ID, p.world.lookahead, recovery{p.ID(), p.Template()})
		p.Remove()
	}
	return ok
}

// templateArgument returns the template that a call names, or nil after a problem.
func (s *scope) templateArgument(c *script.Call) *template {
	name := c.Word("template")
	if e := s.world.global(name, script.HandleOf(templateName)); e != nil && e.Type == script.HandleOf(templateName) {
		return s.world.templates[e.Handle(nil)-1]
	}
	if name != "" {
		c.Report(spelling.Help(name, "templates", s.world.definitionNames()), "%q is no template of which there are platforms", name)
	}
	return nil
}

// carried returns the cargo of a template.
func (s *scope) carried(c *script.Call, t *template) (cargo cargo, ok bool) {
	if t == nil {
		return cargo, false
	}
	if cargo, ok = s.template.cargo(t.handle); !ok {
		c.Report("add \"aboard: {"+t.name+": 1}\" to it", "%s carries no %s", s.template.name, t.name)
	}
	return cargo, ok
}

func (s *scope) aboard(c *script.Call) *script.Expr {
	c.Takes("template")
	cargo, _ := s.carried(c, s.templateArgument(c))
	return &script.Expr{Type: plainType(), Number: func(f *script.Frame) float64 { return float64(*cargo.aboard(platformOf(f))) }}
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
		chosen := func(b berth) bool { return b.Template == cargo.of && (which == nil || which.Handle(f) == uint64(b.ID)) }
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
	return script.NewAction(func(f *script.Frame) { tellCarrier(platformOf(f), s.world.boarding.quit, sim.None{}) })
}

func boardingAttributes() []attribute {
	return []attribute{
		{"aboard", "whether it is aboard another; only in a scenario with room for any", attributeOf((*Platform).Aboard)},
		{"carrier", "the platform that it is aboard or is boarding, or nobody", attributeOf(func(p *Platform) sim.EntityID { return p.ride().Carrier })},
		{"passengers", "those aboard it, if it has room for any; the longest aboard first", attributeOf((*Platform).passengers)},
	}
}

func attributeOf[T any](get func(*Platform) T) func(*World) *script.Expr {
	return func(w *World) *script.Expr {
		return computed(w.common, "", func(f *script.Frame) T { return get(platformOf(f)) })
	}
}

// lacks reports whether a name is one for boarding, and either does not apply to the template or
// has another meaning in the scenario. A template may be called carrier.
func (t *template) lacks(name string) bool {
	applies := t.ride.template != nil || name == "aboard" && t.world.boarding != nil
	if name == "passengers" {
		applies = t.deck.template != nil
	} else if !slices.Contains([]string{"aboard", "carrier", "board", "disembark"}, name) {
		return false
	}
	global := t.world.global(name, script.Type{})
	return !applies || t.variable(name) != nil || t.slot(name) != nil || global != nil && global.Type != script.HandleOf(templateName)
}

func (t *template) ownAttributes() []attribute {
	return append(ownAttributes(), slices.DeleteFunc(boardingAttributes(), func(a attribute) bool { return t.lacks(a.name) })...)
}

func (s *scope) spawn(c *script.Call) *script.Expr {
	_, spawn, _ := s.spawning(c)
	return script.NewAction(spawn)
}

// spawning compiles a call that names a template, and values for its variables, which set stores.
func (s *scope) spawning(c *script.Call) (t *template, spawn func(*script.Frame), set func(*script.Frame, *core)) {
	names := slices.DeleteFunc(c.Keywords(), func(name string) bool { return name == "template" })
	c.Takes(append([]string{"template"}, names...)...)
	if t = s.templateArgument(c); t == nil {
		return nil, nil, nil
	}
	t.spawned = true
	var stores []func(f *script.Frame, child *core)
	where := s.world.ownPosition()
	for _, name := range names {
		v := t.variable(name)
		if v == nil && name == "at" && c.Name == "spawn" {
			where = c.Arg(name, positionType())
			s.world.spawnRadius.raise(anyDistance, s.at.Path())
			continue
		}
		if cargo, _ := s.template.cargo(t.handle); v == nil && cargo.lives && c.Name == "launch" && name == "which" {
			continue
		}
		if v == nil {
			c.Report(spelling.Help(name, "variables", t.variableNames()), "%s has no variable %q", t.name, name)
			continue
		}
		if v.list != nil {
			c.Report("send its elements in messages", "%s is a list, which cannot be passed on", name)
			continue
		}
		memory, size := c.Reserve(v.Type.Words()), goType(v.Type).Size()
		compute := script.Field{Type: v.Type}.Store(memory, c.Arg(name, v.Type))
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
	return t, func(f *script.Frame) { platformOf(f).spawn(t, where.Vec(f), func(child *core) { set(f, child) }) }, set
}
