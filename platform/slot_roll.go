package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Roll lists the platforms of one template, wherever they are, and needs no range. Those of the
// scenario are on it from time 0, and a spawned one at most a lookahead after its start.
type Roll struct {
	group    *sim.Group
	template *template
}

// Roll returns the roll of the slot's template.
func (s *Slot) Roll() *Roll {
	rolls := Shared[[maxTemplates]*Roll](s)
	if own := s.template; rolls[own.number] == nil {
		r := &Roll{template: own}
		rolls[own.number] = r
		s.compiler.deferred.handlers = append(s.compiler.deferred.handlers, func(t *template) {
			if t == own {
				r.group = sim.DefineGroup(s.compiler.builder, "all "+t.name, t.kind.Set())
				r.group.Close()
			}
		})
	}
	return rolls[s.template.number]
}

func (t *template) roll() *Roll { return (&Slot{compiler: t.compiler, template: t}).Roll() }

// All returns the platforms, in an order that is the same in every layout. The caller must not
// change the slice.
func (r *Roll) All(p *Platform) []sim.EntityID { return r.group.Members(p.context) }

// Has reports whether a platform is on the roll.
func (r *Roll) Has(p *Platform, id sim.EntityID) bool { return r.group.Has(p.context, id) }

// Reaches reports whether a request that is sent now is sure to find a platform on the roll. That
// can be known only with lookahead 0; see DefineRequest.
func (r *Roll) Reaches(p *Platform, id sim.EntityID) bool {
	switch {
	case !p.world.instant:
		return false
	case id == p.ID():
		return p.template == r.template
	case r.template.removes:
		return false
	}
	const few = 16 // for which a scan is faster
	if all := r.All(p); len(all) <= few {
		return slices.Contains(all, id)
	}
	return r.Has(p, id)
}

// Single reports whether there can be only one platform of the slot's template. It is for
// Slot.Later.
func (s *Slot) Single() bool { return s.template.count == 1 && !s.template.spawned }

// Listed returns the number of platforms of the slot's template at the start. It is for Slot.Later.
func (s *Slot) Listed() int { return s.template.count }

// Spawned reports whether a part or rule can make platforms of the slot's template. It is for
// Slot.Later.
func (s *Slot) Spawned() bool { return s.template.spawned }

// TextVariable returns the function that reads a variable of the slot's template. It is nil if
// there is no variable of that name, and a variable that holds no text is a problem at a place.
func (s *Slot) TextVariable(name string, at scenario.Node) func(*Platform) Text {
	v := s.template.variable(name)
	if v == nil || !v.initial.OK() {
		return nil
	}
	if v.Type != s.fieldOf(reflect.TypeFor[Text](), "").Type {
		at.Errorf("choose another name, or give the variable a text value",
			"the variable %s is %v, not a text value", name, v.Type)
		return nil
	}
	s.compiler.refs.textVariable(at, analysis.VariableKind.In(s.template.name, name))
	read := v.Variable().Handle
	return func(p *Platform) Text { return Text(read(&p.frame)) }
}
