package platform

import (
	"fmt"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// String returns the text of a handle.
func (w *World) String(t Text) string { return w.texts[t] }

// TemplateName returns the name of a template.
func (w *World) TemplateName(t Template) string { return w.handleText(templateName, uint64(t)) }

// PlatformName returns the name of a platform or, if it has none, its ID.
func (w *World) PlatformName(id sim.EntityID) string { return w.handleText(platformName, uint64(id)) }

// handleText returns the name that a handle stands for.
func (w *World) handleText(typeName string, h uint64) string {
	nth := func(n int, name func(i int) string) string {
		if h == 0 || h > uint64(n) {
			return ""
		}
		return name(int(h - 1))
	}
	switch typeName {
	case script.Text:
		return w.texts[Text(h)]
	case relationName:
		return relationNames()[h%4]
	case sideName:
		return nth(len(w.sides.names), func(i int) string { return w.sides.names[i] })
	case groupName:
		return nth(len(w.groups), func(i int) string { return w.groups[i] })
	case templateName:
		return nth(len(w.templates), func(i int) string { return w.templates[i].name })
	case areaName:
		return nth(len(w.areas), func(i int) string { return w.areas[i].name })
	case routeName:
		return nth(len(w.routes), func(i int) string { return w.routes[i].name })
	}
	if n := w.named[sim.EntityID(h)]; n != nil {
		return w.texts[Text(n.public.Name)]
	}
	if h == 0 {
		return "nobody"
	}
	if h >= firstSpawnedID {
		return spawnedName(h)
	}
	return fmt.Sprint(h)
}

// spawnedName returns the name of a spawned platform. It comes from the ID alone, which is all that
// others have of a platform that is gone, and keeps 48 of its random bits. No spreadsheet takes it
// for a number, a date or an amount, since it has no vowels, and a letter at each end.
func spawnedName(id uint64) string {
	const letters, length = "bcdfghjklmnpqrstvwxz", 10
	var name [length]byte
	for i := range name {
		symbols := letters + "0123456789"
		if i == 0 || i == length-1 {
			symbols = letters
		}
		name[i], id = symbols[id%uint64(len(symbols))], id/uint64(len(symbols))
	}
	return string(name[:])
}

// valueText computes a value and formats it for people.
func (w *World) valueText(e *script.Expr, f *script.Frame) string {
	switch e.Type.Kind {
	case script.Bool:
		return fmt.Sprint(e.Bool(f))
	case script.Number:
		return quantityText(e.Number(f), e.Type)
	case script.Handle:
		return w.handleText(e.Type.Name, e.Handle(f))
	case script.Position:
		v := e.Vec(f)
		if w.earth {
			return fmt.Sprintf("{lat: %.6f deg, lon: %.6f deg, alt: %.6g m}", v.Y, v.X, v.Z)
		}
		return fmt.Sprintf("{x: %.8g m, y: %.8g m, z: %.6g m}", v.X, v.Y, v.Z)
	case script.List:
		_, n := e.List(f)
		return fmt.Sprintf("a list of %d", n)
	}
	var fields []string
	record := e.Record(f) // only once, since it may be a pop
	for _, field := range e.Type.Layout.Fields {
		fields = append(fields, field.Name+": "+w.valueText(field.Load(func(*script.Frame) unsafe.Pointer {
			return record
		}), f))
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

// firstWith returns the first element that matches, or nil.
func firstWith[T any](list []*T, matches func(*T) bool) *T {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i]
	}
	return nil
}

// namesOf returns the name of each element.
func namesOf[T any](list []T, name func(T) string) (names []string) {
	for _, x := range list {
		names = append(names, name(x))
	}
	return names
}
