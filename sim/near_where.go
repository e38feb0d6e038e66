package sim

import (
	"reflect"

	"github.com/simnode/simnode/internal/base/condition"
)

// Condition rules entities out of a query before their positions are computed. The zero Condition
// holds for every entity.
type Condition condition.Condition

// IDAbove holds for the entities with higher IDs. With Context.Self, only one entity of each pair
// finds the other.
func IDAbove(id EntityID) Condition { return Condition(condition.IDAbove(uint64(id))) }

// NotStopped holds for the entities whose Motion.Stop is later than now.
func NotStopped() Condition { return Condition(condition.NotStopped()) }

// PublicField is a number or boolean among published attributes, for conditions.
type PublicField struct{ field condition.Field }

// Field returns the field of A that has a name. It is for setup.
func (p Public[A]) Field(b *Builder, name string) PublicField {
	b.mustBeInSetup("Public.Field")
	t := reflect.TypeFor[A]()
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		if f := t.Field(i); f.Name == name && condition.CanRead(f.Type.Kind()) {
			kind := uint8(f.Type.Kind())
			return PublicField{condition.Field{Type: p.id, Offset: uint8(f.Offset), Kind: kind}}
		}
	}
	b.faultf("published attributes %v have no field %q that is a number or a boolean: "+
		"pass Public.Field the name of such a field", t, name)
	return PublicField{condition.Field{Kind: uint8(reflect.Bool)}}
}

// Between holds if low <= float64(x) <= high, where x is the field as Public.Of returns it. A
// boolean counts as 0 or 1.
func (f PublicField) Between(low, high float64) Condition {
	if f.field.Kind == 0 {
		panic(&Breach{Reason: "a PublicField was used that has not been declared: get it from Public.Field"})
	}
	return Condition(condition.Between(f.field, low, high))
}

// Is holds if the field equals a value.
func (f PublicField) Is(value float64) Condition { return f.Between(value, value) }

// NearWhere is Near for the entities that meet all conditions. It is faster than a test of each
// entity that Near returns.
func (c *Context) NearWhere(radius float64, kinds KindSet, where ...Condition) []Seen {
	c.mustBeWhole("Context.Near")
	return c.shared.engine.NearWhere(radius, kinds, c.shared.hold(where))
}

// CountNear returns the number of entities that NearWhere would return. It needs no list, and
// exact positions only at the edge of the radius.
func (c *Context) CountNear(radius float64, kinds KindSet, where ...Condition) int {
	c.mustBeWhole("Context.Near")
	return c.shared.engine.CountNear(radius, kinds, c.shared.hold(where))
}

// hold copies a query's conditions, so that the caller's list can stay on its stack.
func (s *shared) hold(where []Condition) []Condition {
	if len(where) > len(s.conditions) {
		return append([]Condition(nil), where...)
	}
	//lint:ignore S1001 For so few, a loop is faster than copy.
	for i, w := range where {
		s.conditions[i] = w
	}
	return s.conditions[:len(where)]
}
