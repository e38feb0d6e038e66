package platform

import (
	"reflect"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// The handles by which states, events and scripts refer to what a scenario names. 0 is none.
type (
	// Text is a text of the scenario; see World.Text.
	Text uint64
	// Side is a side.
	Side uint64
	// Group is a group.
	Group uint64
	// Template is a template.
	Template uint64
	// Area is an area.
	Area uint64
	// Route is a route.
	Route uint64
)

// Relation is how one side regards another.
type Relation uint64

// The relations.
const (
	Unknown Relation = iota
	Friendly
	Neutral
	Hostile
)

func relationNames() []string { return []string{"unknown", "friendly", "neutral", "hostile"} }

// The names of the types of handles in scripts.
const (
	platformName = "platform"
	sideName     = "side"
	relationName = "relation"
	groupName    = "group"
	templateName = "template"
	areaName     = "area"
	routeName    = "route"
)

func boolType() script.Type     { return script.Type{Kind: script.Bool} }
func plainType() script.Type    { return script.Type{Kind: script.Number} }
func positionType() script.Type { return script.Type{Kind: script.Position} }
func platformType() script.Type { return script.HandleOf(platformName) }
func textType() script.Type     { return script.HandleOf(script.Text) }
func secondsType() script.Type  { return script.Type{Kind: script.Number, Dim: units.Dim{S: 1}} }
func metresType() script.Type   { return script.Type{Kind: script.Number, Dim: units.Dim{M: 1}} }

// handleName returns the name in scripts of a Go type, or "" if that is no handle.
func handleName(t reflect.Type) string {
	switch t {
	case reflect.TypeFor[sim.EntityID]():
		return platformName
	case reflect.TypeFor[Text]():
		return script.Text
	case reflect.TypeFor[Side](), reflect.TypeFor[Relation](), reflect.TypeFor[Group](),
		reflect.TypeFor[Template](), reflect.TypeFor[Area](), reflect.TypeFor[Route]():
		return strings.ToLower(t.Name())
	}
	return ""
}

// goType returns the type in which a state holds a variable.
func goType(t script.Type) reflect.Type {
	switch {
	case t == platformType():
		return reflect.TypeFor[sim.EntityID]()
	case t.Kind == script.Bool:
		return reflect.TypeFor[bool]()
	case t.Kind == script.Number:
		return reflect.TypeFor[float64]()
	case t.Kind == script.Position:
		return reflect.TypeFor[sim.Vec]()
	case t.Kind == script.Record:
		return reflect.TypeFor[Message]()
	case t.Kind == script.List:
		return reflect.TypeFor[[]uint64]()
	}
	return reflect.TypeFor[uint64]()
}

// platformOf returns the platform that a frame is the first field of.
func platformOf(f *script.Frame) *Platform { return (*Platform)(unsafe.Pointer(f)) }
