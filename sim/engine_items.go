package sim

import (
	"fmt"
	"reflect"
)

// This file takes lists and maps apart for display, so that their items keep units and links.

// shownItems limits the items of one field, at all depths together.
const shownItems = 128

// Items are the parts of a list, a map, or a struct within them.
type Items struct {
	// Named is set unless they are those of a list.
	Named  bool    `json:"named,omitempty"`
	Fields []Field `json:"fields,omitempty"`
	// More counts those that are left out.
	More int `json:"more,omitempty"`
}

// itemizer formats one field.
type itemizer struct {
	// left is what remains of shownItems.
	left int
}

// field formats a value, which must not have been obtained through an unexported field.
func (z *itemizer) field(name, unit string, v reflect.Value, depth int) Field {
	if !v.CanAddr() { // as in a map
		copied := reflect.New(v.Type()).Elem()
		copied.Set(v)
		v = copied
	}
	f := Field{Name: name, Unit: unit, Entity: v.Type() == reflect.TypeFor[EntityID]()}
	if read := numberReader(v.Type()); read != nil {
		f.Number = finiteOrNil(read(v.Addr().UnsafePointer()))
	} else if depth > 1 && !v.Type().Implements(reflect.TypeFor[fmt.Stringer]()) {
		f.Items = z.items(unit, v, depth-1)
	}
	if f.Items == nil || depth == shownDepth {
		f.Value = valueText(v)
	}
	return f
}

// items returns nil for a value that has none. A list or map passes its unit on to them.
func (z *itemizer) items(unit string, v reflect.Value, depth int) *Items {
	items, count := &Items{Named: true}, 0
	add := func(name, unit string, item reflect.Value) {
		if z.left > 0 && len(items.Fields) < shownElements {
			z.left--
			items.Fields = append(items.Fields, z.field(name, unit, item, depth))
		}
	}
	switch v.Kind() {
	case reflect.Array, reflect.Slice:
		if _, isText := textIn(v); isText {
			return nil
		}
		items.Named, count = false, v.Len()
		for i := range min(count, shownElements) {
			add("", unit, v.Index(i))
		}
	case reflect.Map:
		count = v.Len()
		for _, e := range sortedEntries(v, depth) {
			add(clipped(string(e.key)), unit, e.value)
		}
	case reflect.Struct:
		eachLeaf(v.Type(), func(f reflect.StructField) {
			count++
			add(f.Name, f.Tag.Get("unit"), leafValue(f, v.Addr().UnsafePointer()))
		})
	default:
		return nil
	}
	items.More = count - len(items.Fields)
	return items
}
