package sim

import (
	"reflect"
	"unsafe"
)

// NameEntities gives entities names in the output. Tables get a column of names beside each column
// of entities, and errors name their entity. The function may be called from any goroutine.
func (b *Builder) NameEntities(name func(id EntityID) string) {
	b.mustBeInSetup("NameEntities")
	b.prog.EntityName = name
}

// valueStyle says how the live view and traces show values. Each field may be nil.
type valueStyle struct {
	entityLabel func(EntityID) string
	rewrite     func(fields []Field, value any) []Field
	// payloads is indexed by the type of event.
	payloads map[uint16]showFunc
	// children is indexed by kind.
	children map[uint16]showFunc
}

// showFunc returns the fields that show the value at an address.
type showFunc func(value unsafe.Pointer) []Field

// DrawEntityLabels labels the entities that occur in the live view's tables. Unlike NameEntities,
// it changes no output file. The function may be called from any goroutine.
func (b *Builder) DrawEntityLabels(label func(id EntityID) string) {
	b.mustBeInSetup("DrawEntityLabels")
	b.prog.Layout.values.entityLabel = label
}

// EntityLabel returns the label that Builder.DrawEntityLabels gives an entity, or "".
func (p *Program) EntityLabel(id EntityID) string {
	if label := p.Layout.values.entityLabel; label != nil {
		return label(id)
	}
	return ""
}

// DrawValues lets a model rewrite the fields by which the live view and traces show payloads,
// published attributes and rows, for example to put names in place of numbers. The function gets
// the usual fields and a pointer to the value. It must not change the value.
func (b *Builder) DrawValues(rewrite func(fields []Field, value any) []Field) {
	b.mustBeInSetup("DrawValues")
	b.prog.Layout.values.rewrite = rewrite
}

// DrawPayload replaces the fields by which the live view and traces show the payload of an event.
func DrawPayload[P any](b *Builder, e Event[P], fields func(payload *P) []Field) {
	b.mustBeInSetup("DrawPayload")
	style := &b.prog.Layout.values
	if style.payloads == nil {
		style.payloads = map[uint16]showFunc{}
	}
	style.payloads[e.id] = func(payload unsafe.Pointer) []Field { return fields((*P)(payload)) }
}

// DrawChild replaces the fields by which the live view shows the state with which an entity of a
// kind is spawned.
func DrawChild[S any](k Kind[S], fields func(state *S) []Field) {
	k.b.mustBeInSetup("DrawChild")
	style := &k.b.prog.Layout.values
	if style.children == nil {
		style.children = map[uint16]showFunc{}
	}
	style.children[k.id] = func(state unsafe.Pointer) []Field { return fields((*S)(state)) }
}

// shownFields returns the fields that show a value of type t. If own is not nil, own produces the
// fields.
func (p *Program) shownFields(own showFunc, t reflect.Type, value unsafe.Pointer) []Field {
	if own != nil {
		return own(value)
	}
	fields := fieldsOf(t, value)
	if rewrite := p.Layout.values.rewrite; rewrite != nil {
		return rewrite(fields, reflect.NewAt(t, value).Interface())
	}
	return fields
}
