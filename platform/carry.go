package platform

import (
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// A carried platform is only a number in its carrier's state. Launching spawns one, and coming
// aboard removes it.

// cargo is what a template carries of another.
type cargo struct {
	of      Template
	initial int64
	offset  uintptr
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
		t.carries = append(t.carries, cargo{of, int64(n), t.addField(e.Key+"_aboard", reflect.TypeFor[int64]())})
		w.spawns(of)
	}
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

// Board removes the platform, and puts it aboard a carrier one lookahead later. It does nothing and
// reports false if the other does not carry its template.
func (p *Platform) Board(carrier *sim.Seen) bool {
	_, ok := p.world.byKind[carrier.Kind].cargo(p.Template())
	if ok && !p.removed {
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
		c.Report("add \"carries: {"+t.name+": 1}\" to it", "%s carries no %s", s.template.name, t.name)
	}
	return cargo, ok
}

func (s *scope) aboard(c *script.Call) *script.Expr {
	c.Takes("template")
	cargo, _ := s.carried(c, s.templateArgument(c))
	return &script.Expr{Type: plainType(), Number: func(f *script.Frame) float64 { return float64(*cargo.aboard(platformOf(f))) }}
}

func (s *scope) launch(c *script.Call) *script.Expr {
	t, spawn := s.spawning(c)
	cargo, _ := s.carried(c, t)
	return script.NewAction(func(f *script.Frame) {
		if n := cargo.aboard(platformOf(f)); *n > 0 {
			*n--
			spawn(f)
		}
	})
}

func (s *scope) spawn(c *script.Call) *script.Expr {
	_, spawn := s.spawning(c)
	return script.NewAction(spawn)
}

// spawning compiles a call that names a template, and values for its variables.
func (s *scope) spawning(c *script.Call) (*template, func(*script.Frame)) {
	names := slices.DeleteFunc(c.Keywords(), func(name string) bool { return name == "template" })
	c.Takes(append([]string{"template"}, names...)...)
	t := s.templateArgument(c)
	if t == nil {
		return nil, nil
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
	return t, func(f *script.Frame) {
		p := platformOf(f)
		p.spawn(t, where.Vec(f), func(child *core) {
			for _, store := range stores {
				store(f, child)
			}
		})
	}
}
