package platform

import "github.com/simnode/simnode/sim"

// Guests calls install with a guest slot in each template, when all parts and rules are known.
// Through it a part that acts on other platforms can give them a state, events and a watch, listen
// to their signals and find their parts. The name must be unique in the scenario.
//
// Scripts do not know a guest. It starts after the template's parts, hears signals before them, and
// is working unless its platform is hidden. One that declares nothing costs nothing.
func (s *Slot) Guests(name string, install func(guest *Slot)) {
	s.Later(func() {
		for _, t := range s.compiler.world.templates {
			guest := &Slot{
				compiler: s.compiler,
				template: t,
				name:     name,
				part:     Part{About: s.part.About},
				at:       s.at,
				stage:    installed,
			}
			install(guest)
			if guest.start != nil || guest.switched != nil {
				t.guests = append(t.guests, guest)
			}
		}
	})
}

// Provided returns what the part has offered with Provide, or nil.
func (s *Slot) Provided() any {
	s.found = true
	return s.provided
}

// Spawn is Platform.Spawn for the template that has the state, which starts with a value.
func (s State[S]) Spawn(p *Platform, at sim.Vec, strength float64, value S) sim.EntityID {
	return p.spawn(s.template, at, func(child *core) {
		child.Public.Strength = strength
		*s.Of(&Platform{template: s.template, core: child}) = value
	})
}
