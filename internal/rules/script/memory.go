package script

import (
	"strings"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Layout says where the fields of a record are. A record holds no pointers.
type Layout struct {
	Name   string
	Fields []Field
	// Size is in bytes.
	Size uintptr
	// Derived lists what else may follow a dot.
	Derived []Derived
	// Complete, unless nil, is given each reading of a field, except in Frame.It. It says how the
	// field changes if the record has Expr.Keeps, and what it is if the record stands for nothing.
	Complete func(record *Expr, field Field, value *Expr)
}

// Derived is a value that is computed from a record.
type Derived struct {
	Name, Doc string
	Get       func(record *Expr, in Scope) *Expr
}

// Field is a field of a record, or a variable.
type Field struct {
	Name, Doc string
	Type      Type
	Offset    uintptr
	Held      Held
	// Choices lists the values of a text, between commas, if they are known.
	Choices string
	// Bounds, unless nil, holds the least and greatest value of a number.
	Bounds *[2]float64
	// Cell, unless nil, follows the drawn times and the handles that scripts store in the field.
	Cell *Cell
}

// Held says how a number is held in memory.
type Held uint8

// A number is held as a float64, as an int64, or as an int64 of nanoseconds.
const (
	AsFloat Held = iota
	AsInteger
	AsTicks
)

// Add appends a field.
func (l *Layout) Add(name string, t Type) Field {
	f := Field{Name: name, Type: t, Offset: l.Size}
	l.Fields, l.Size = append(l.Fields, f), l.Size+8*uintptr(t.Words())
	return f
}

// Field finds a field by name.
func (l *Layout) Field(name string) (Field, bool) {
	for _, f := range l.Fields {
		if f.Name == name {
			return f, true
		}
	}
	return Field{}, false
}

// Words returns how many words a value of the type takes, or 0 if it cannot be kept.
func (t Type) Words() int {
	switch t.Kind {
	case Bool, Number, Handle:
		return 1
	case Position:
		return 3
	case Record:
		return max(1, int(t.Layout.Size+7)/8)
	}
	return 0
}

// Memory is the start of a record or of the variables.
type Memory func(*Frame) unsafe.Pointer

// Load compiles the reading of a field.
func (field Field) Load(in Memory) *Expr {
	e, at := &Expr{Type: field.Type, Bounds: field.Bounds, cell: field.Cell, copiedFrom: field.Cell}, field.Offset
	switch kind := field.Type.Kind; {
	case kind == Bool:
		e.Bool = func(f *Frame) bool { return *(*bool)(unsafe.Add(in(f), at)) }
	case kind == Handle:
		e.Handle = func(f *Frame) uint64 { return *(*uint64)(unsafe.Add(in(f), at)) }
		if field.Choices != "" {
			e.Choices.Texts = strings.Split(field.Choices, ",")
		}
	case kind == Position:
		e.Vec = func(f *Frame) sim.Vec { return *(*sim.Vec)(unsafe.Add(in(f), at)) }
	case kind == Record:
		e.Record = func(f *Frame) unsafe.Pointer { return unsafe.Add(in(f), at) }
	case field.Held == AsInteger:
		e.Number = func(f *Frame) float64 { return float64(*(*int64)(unsafe.Add(in(f), at))) }
	case field.Held == AsTicks:
		e.Number = func(f *Frame) float64 { return secondsOf(*(*sim.Duration)(unsafe.Add(in(f), at))) }
	default:
		e.Number = func(f *Frame) float64 { return *(*float64)(unsafe.Add(in(f), at)) }
	}
	return e
}

// LoadSteady is Load for memory that only events change.
func (field Field) LoadSteady(in Memory) *Expr {
	e := field.Load(in)
	e.Steady = true
	return e
}

// Store compiles the writing of a value of the field's type.
func (field Field) Store(in Memory, value *Expr) func(*Frame) {
	field.Cell.takes(value)
	at := field.Offset
	switch kind, number := field.Type.Kind, value.Number; {
	case kind == Bool:
		v := value.Bool
		return func(f *Frame) { *(*bool)(unsafe.Add(in(f), at)) = v(f) }
	case kind == Handle:
		v := value.Handle
		return func(f *Frame) { *(*uint64)(unsafe.Add(in(f), at)) = v(f) }
	case kind == Position:
		v := value.Vec
		return func(f *Frame) { *(*sim.Vec)(unsafe.Add(in(f), at)) = v(f) }
	case kind == Record:
		v, size := value.Record, field.Type.Layout.Size
		return func(f *Frame) { Copy(unsafe.Add(in(f), at), v(f), size) }
	case field.Held == AsInteger:
		return func(f *Frame) {
			*(*int64)(unsafe.Add(in(f), at)) = fp.Int64(max(-maxWhole, min(number(f), maxWhole)))
		}
	case field.Held == AsTicks && value.Const && number != nil:
		ticks := sim.FromSeconds(number(nil))
		return func(f *Frame) { *(*sim.Duration)(unsafe.Add(in(f), at)) = ticks }
	case field.Held == AsTicks:
		return func(f *Frame) { *(*sim.Duration)(unsafe.Add(in(f), at)) = sim.FromSeconds(number(f)) }
	default:
		return func(f *Frame) { *(*float64)(unsafe.Add(in(f), at)) = number(f) }
	}
}

// maxWhole is the largest number up to which a float64 holds all whole numbers.
const maxWhole = 1 << 53

// Copy copies a record.
func Copy(to, from unsafe.Pointer, size uintptr) {
	if size == 8 { // saves a call
		*(*[8]byte)(to) = *(*[8]byte)(from)
		return
	}
	copy(unsafe.Slice((*byte)(to), size), unsafe.Slice((*byte)(from), size))
}

// Variable compiles a field of Frame.Self, which scripts can read and assign.
func (field Field) Variable() *Expr {
	self := func(f *Frame) unsafe.Pointer { return f.Self }
	e := field.LoadSteady(self)
	e.IsVariable = true
	e.Assign = func(value *Expr) func(*Frame) { return field.Store(self, value) }
	at := field.Offset
	if field.Type.Kind == Number && field.Held == AsFloat {
		e.Number = func(f *Frame) float64 { return *(*float64)(unsafe.Add(f.Self, at)) } // saves a call
	}
	return e
}

// slot is an index in Frame.Slots. Code reaches it directly, whereas a Memory costs a function
// call.
type slot int

func (s slot) in(f *Frame) unsafe.Pointer { return unsafe.Pointer(&f.Slots[s]) }

func (s slot) number(f *Frame) *float64 { return (*float64)(s.in(f)) }

// load compiles the reading of a value of type t.
func (s slot) load(t Type) *Expr {
	e := Field{Type: t}.LoadSteady(s.in)
	if t.Kind == Number {
		e.Number = func(f *Frame) float64 { return *s.number(f) }
	}
	return e
}

// store compiles the writing of a value.
func (s slot) store(value *Expr) func(*Frame) {
	if value.Type.Kind != Number {
		return Field{Type: value.Type}.Store(s.in, value)
	}
	number := value.Number
	return func(f *Frame) { *s.number(f) = number(f) }
}

// newSlot returns the first of some words in Frame.Slots that no other code uses.
func (c *Compiler) newSlot(words int) slot {
	first := slot(c.Slots)
	c.Slots += max(words, 1)
	return first
}

// Reserve returns memory in Frame.Slots that no other code uses.
func (c *Compiler) Reserve(words int) Memory { return c.newSlot(words).in }
