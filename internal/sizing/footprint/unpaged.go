package footprint

import (
	"reflect"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim"
)

// Unpaged describes a kind whose states stay in memory.
type Unpaged struct {
	Kind string `json:"kind"`
	Why  string `json:"why"`
}

// UnpagedOf explains Pageable.Others.
func UnpagedOf(p *sim.Program) []Unpaged {
	d := p.Declared()
	list := []Unpaged{}
	for kind, state := range d.States {
		name := p.Kinds[kind].Name
		switch {
		case paging.CanHold(state) || p.Kinds[kind].Tiles:
		case kind < len(d.Agents) && d.Agents[kind] != nil:
			list = append(list, Unpaged{name, "it holds the agents of a swarm"})
		default:
			list = append(list, Unpaged{name, "its state has " + firstPointer(state, "")})
		}
	}
	return list
}

// firstPointer names the first part of a type that cannot be paged. field is the type's own name.
func firstPointer(t reflect.Type, field string) string {
	what := "a pointer"
	switch t.Kind() {
	case reflect.Array:
		return firstPointer(t.Elem(), field)
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); !paging.CanHold(f.Type) {
				return firstPointer(f.Type, f.Name)
			}
		}
	case reflect.String, reflect.Slice, reflect.Map:
		what = "a " + t.Kind().String()
	}
	if field == "" {
		return what
	}
	return what + " in the field " + field
}

// HasLittleToPage reports whether paging would save less than a tenth of a program's memory. A kind
// of which setup adds no entities may have any number later.
func HasLittleToPage(p *sim.Program) bool {
	d := p.Declared()
	for kind, state := range d.States {
		mayBeSpawned := d.Entities[kind].Count == 0 && !p.Kinds[kind].Tiles
		if mayBeSpawned && state.Size() >= entityBytes/9 && paging.CanHold(state) {
			return false
		}
	}
	return PageableOf(p).Bytes <= Of(p)/10
}
