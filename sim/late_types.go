package sim

import (
	"fmt"
	"reflect"
	"unsafe"
)

// This file serves models whose types are known only when a scenario is read.

// DefineKindOf is DefineKind for a state whose type t is made at run time, by reflect.StructOf.
// The first field of t is an S, to which handlers get a pointer; the other fields follow it in
// memory. Add and Spawn leave those zero, and AddWith and SpawnWith can set them.
// t may also be S itself, so that AddWith spares setup the copies of slices that Add makes.
func DefineKindOf[S any](b *Builder, name, doc string, t reflect.Type) Kind[S] {
	startsWithS := t.Kind() == reflect.Struct && t.NumField() > 0 && t.Field(0).Type == reflect.TypeFor[S]()
	if !startsWithS && t != reflect.TypeFor[S]() {
		b.faultf("kind %s: state %v must be a struct whose first field is a %v", name, t, reflect.TypeFor[S]())
		t = reflect.TypeFor[S]()
	}
	k := Kind[S]{b, b.defineKind(name, doc, t, func(n int) unsafe.Pointer {
		return reflect.MakeSlice(reflect.SliceOf(t), n*pageSize, n*pageSize).UnsafePointer()
	})}
	b.prog.Kinds[k.id].needsAdd = false
	return k
}

// AddWith is Add for a kind from DefineKindOf. It calls fill with the entity's own state, which is
// zero. Slices that fill puts there are not copied, so setup must not change them or the state once
// fill has returned.
func AddWith[S any](k Kind[S], pos Vec, fill func(s *S)) EntityID {
	info := k.b.prog.Kinds[k.id]
	if info.needsAdd {
		panic(breach("kind %s was not declared with DefineKindOf: call Add instead of AddWith", info.Name))
	}
	if info.HasStateCodec() || k.b.done {
		addState(k, pos, new(S))
	} else {
		k.b.add(k.id, pos) // A new state is zero, and has nothing to copy.
	}
	id := EntityID(len(k.b.prog.EntityKind))
	state := info.initial.At(k.b.prog.EntityState[id-1])
	if fill((*S)(state)); k.b.omits() {
		copyable := true
		if info.HasStateCodec() {
			_, copyable = info.codec.Reload(state)
		}
		k.b.leaveOut(id, copyable)
	}
	return id
}

// SpawnWith is Spawn for a kind from DefineKindOf; see AddWith.
func SpawnWith[S any](c *Context, k Kind[S], pos Vec, fill func(s *S)) EntityID {
	id, state := c.beginSpawn(k.b.prog, k.id, &pos)
	fill((*S)(state))
	c.finishSpawn(k.b.prog, k.id, pos, id, state)
	return id
}

// ColumnTable is a table whose columns are chosen at run time.
type ColumnTable struct {
	id   uint16
	size int
}

// DefineColumnTable declares a table by the names, units and types of its columns, and sets their
// offsets.
func DefineColumnTable(b *Builder, name, doc string, columns []Column) ColumnTable {
	fields := make([]reflect.StructField, len(columns))
	for i, c := range columns {
		tag := fmt.Sprintf("col:%q unit:%q", c.Name, c.Unit)
		fields[i] = reflect.StructField{Name: fmt.Sprint("Column", i), Type: c.Type, Tag: reflect.StructTag(tag)}
	}
	id, c := b.defineTable(name, doc, reflect.StructOf(fields))
	copy(columns, b.prog.Series[id].Columns)
	return ColumnTable{id, c.FixedSize}
}

// Write adds one row, in the encoding that Column describes.
func (t ColumnTable) Write(c *Context, row []byte) {
	if len(row) != t.size {
		panic(breach("a row of this table has %d bytes, not %d", t.size, len(row)))
	}
	copy(c.eng.ObserveRow(t.id, t.size), row)
}
