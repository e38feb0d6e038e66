package script

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"unsafe"

	"go.starlark.net/syntax"
)

// ListOf returns the type of a list with the given element type.
func ListOf(element Type) Type {
	if element.Kind != Record {
		element.Of = element.Kind
	}
	element.Kind = List
	return element
}

// Element returns the type of the elements of a list, and their size in bytes.
func (t Type) Element() (Type, uintptr) {
	t.Kind, t.Of = cmp.Or(t.Of, Record), Invalid
	if t.Kind == Record {
		return t, t.Layout.Size
	}
	return t, 8 * uintptr(t.Words())
}

// ListVariable is a list in Frame.Self. Its field is a []uint64 that holds only the current
// elements, so that a large Max costs no memory.
type ListVariable struct {
	Field
	Max int
	// Order holds the sort keys, which are numbers computed from the element in Frame.It. Elements
	// with equal keys stay in the order in which they were added.
	Order []*Expr
	// At is where the list is declared.
	At Place
}

// shortList is the number of words up to which moving a list costs less than allocating it anew.
const shortList = 64

func (l *ListVariable) words(f *Frame) *[]uint64 { return (*[]uint64)(unsafe.Add(f.Self, l.Offset)) }

// counter counts the elements of a list without a division, which would take longer than the rest
// of an access. It is 2^32 over the words of an element, rounded up, and is exact below 2^32 words.
type counter uint64

func (l *ListVariable) counter() counter {
	_, size := l.Type.Element()
	width := max(uint64(size/8), 1)
	return counter((1<<32 + width - 1) / width)
}

func (c counter) of(words []uint64) int { return int(uint64(len(words)) * uint64(c) >> 32) }

// Expr compiles the name of the list.
func (l *ListVariable) Expr() *Expr {
	_, size := l.Type.Element()
	count := l.counter()
	e := &Expr{Type: l.Type, variable: l, cell: l.Cell, Steady: true, List: func(f *Frame) (unsafe.Pointer, int) {
		words := *l.words(f)
		return unsafe.Pointer(unsafe.SliceData(words)), count.of(words)
	}}
	e.copiedFrom = l.Cell
	e.Assign = func(value *Expr) func(*Frame) {
		l.Cell.takes(value)
		return func(f *Frame) {
			first, n := value.List(f)
			// The list gets new memory, since the value may be this list.
			*l.words(f) = slices.Grow([]uint64(nil), min(n, l.Max)*int(size/8))
			for i := range uintptr(n) {
				l.add(f, l.At, unsafe.Add(first, i*size), int(size/8))
			}
		}
	}
	for _, name := range []string{"append", "pop", "remove", "index", "clear"} {
		method := NewFunction(func(c *Call) *Expr { return l.method(c, e) })
		e.Members = append(e.Members, Member{name, func() *Expr { return method }})
	}
	return e
}

// add adds an element whose size is given in words.
func (l *ListVariable) add(f *Frame, at Place, element unsafe.Pointer, width int) {
	words, it := l.words(f), f.It
	if len(*words) == l.Max*width {
		at.Fail(f, "the list %s is full, with %d elements: increase its max, or test len(%[1]s) first",
			l.Name, l.Max)
	}
	if l.Order == nil {
		*words = append(*words, unsafe.Slice((*uint64)(element), width)...)
		return
	}
	key := func(e *Expr, of unsafe.Pointer) float64 { f.It = of; return e.Number(f) }
	i := sort.Search(len(*words)/width, func(i int) bool {
		for _, e := range l.Order {
			if a, b := key(e, element), key(e, unsafe.Pointer(&(*words)[i*width])); a != b {
				return a < b
			}
		}
		return false
	})
	*words, f.It = slices.Insert(*words, i*width, unsafe.Slice((*uint64)(element), width)...), it
}

// method compiles the call of a method of the list.
func (l *ListVariable) method(c *Call, list *Expr) *Expr {
	element, size := l.Type.Element()
	width := int(size / 8)
	field := Field{Type: element}
	memory := c.Reserve(element.Words())
	if c.Name != "index" {
		by := map[string]float64{"append": 1, "pop": -1, "remove": -1, "clear": math.Inf(-1)}[c.Name]
		c.unit.noteChange(Change{Name: l.Name, By: by})
	}
	var index func(*Frame) int
	switch c.Name {
	case "clear":
		c.Takes()
		return NewAction(func(f *Frame) { *l.words(f) = nil })
	case "append":
		c.Takes("value")
		keep := Field{Type: element, Cell: l.Cell}.Store(memory, c.Arg("value", element))
		return NewAction(func(f *Frame) { keep(f); l.add(f, c.Place, memory(f), width) })
	case "pop":
		i := Constant(Type{Kind: Number}, -1)
		c.Takes("index")
		if c.Has("index") {
			i = c.Arg("index", i.Type)
		}
		index = indexIn(list, i, c.Place)
	default:
		c.Takes("value")
		value := c.Arg("value", element)
		find := finder(list, value, c.Place)
		index = func(f *Frame) int {
			i := find(f)
			if i < 0 {
				c.Fail(f, "the value is not in the list %s: test it with \"in %[1]s\" first", l.Name)
			}
			return i
		}
		if c.Name == "index" {
			return (&Expr{Type: Type{Kind: Number},
				Number: func(f *Frame) float64 { return float64(index(f)) }}).From(list, value)
		}
	}
	take := func(f *Frame) unsafe.Pointer {
		i, words := index(f)*width, l.words(f)
		Copy(memory(f), unsafe.Pointer(&(*words)[i]), size)
		if i == 0 && len(*words) > shortList {
			*words = (*words)[width:] // removing the first element needs no copying
		} else {
			*words = slices.Delete(*words, i, i+width)
		}
		return memory(f)
	}
	e := NewAction(nil)
	if c.Name == "pop" {
		e = field.LoadSteady(take)
		e.copies(list)
	}
	e.Do = func(f *Frame) { take(f) }
	return e
}

// indexIn compiles an index, which counts from the end if it is negative.
func indexIn(list, index *Expr, at Place) func(*Frame) int {
	name := cmp.Or(list.variable, &ListVariable{Field: Field{Name: "of the part"}}).Name
	return func(f *Frame) int {
		i := index.Number(f)
		_, n := list.List(f)
		return checkedIndex(f, at, name, i, n)
	}
}

// checkedIndex returns the position that index i stands for in a list of n elements.
func checkedIndex(f *Frame, at Place, list string, i float64, n int) int {
	if i != math.Trunc(i) || i < float64(-n) || i >= float64(n) {
		at.Fail(f, "the list %s has %d elements, so index %g does not exist: test its len first",
			list, n, i)
	}
	if i < 0 {
		return int(i) + n
	}
	return int(i)
}

// elementAt compiles the address of an element, with fewer calls than any other list needs.
func (l *ListVariable) elementAt(index *Expr, at Place) Memory {
	_, size := l.Type.Element()
	count, number := l.counter(), index.Number
	return func(f *Frame) unsafe.Pointer {
		i := number(f)
		words := *l.words(f)
		k, n := 0, count.of(words)
		if i >= 0 && i < float64(n) && i == float64(int(i)) {
			k = int(i)
		} else {
			k = checkedIndex(f, at, l.Name, i, n)
		}
		return unsafe.Add(unsafe.Pointer(unsafe.SliceData(words)), uintptr(k)*size)
	}
}

// finder compiles the index of the first element that equals a value in all fields, or -1.
func finder(list, value *Expr, at Place) func(*Frame) int {
	element, size := list.Type.Element()
	wanted, other := at.unit.Reserve(element.Words()), at.unit.Reserve(element.Words())
	fields, same := []Field{{Type: element}}, ConstantBool(true)
	keep := fields[0].Store(wanted, value)
	if element.Kind == Record {
		fields = element.Layout.Fields
	}
	for _, field := range fields {
		same = logic(syntax.AND, same, compare(at, syntax.EQL, field.Load(wanted), field.Load(other)))
	}
	return func(f *Frame) int {
		keep(f)
		first, n := list.List(f)
		for i := range n {
			Copy(other(f), unsafe.Add(first, uintptr(i)*size), size)
			if same.Bool(f) {
				return i
			}
		}
		return -1
	}
}

// list compiles an expression that must be a list.
func (u *unit) list(n syntax.Expr, help string) *Expr {
	e := u.expr(n, Want{})
	if e.OK() && e.Type.Kind != List {
		return u.start(n).Report(help, "expected a list, not %v", e.Type)
	}
	return e
}

// inList compiles "x in list".
func (u *unit) inList(n *syntax.BinaryExpr) *Expr {
	list := u.list(n.Y, "write values in brackets, such as [a, b]; for an area, write inside(area)")
	if !list.OK() {
		return list
	}
	element, _ := list.Type.Element()
	x := u.value(n.X, Want{Type: element, compared: true})
	find, wanted := finder(list, x, u.at(n.OpPos)), n.Op == syntax.IN
	return (&Expr{Type: Type{Kind: Bool},
		Bool: func(f *Frame) bool { return find(f) >= 0 == wanted }}).From(x, list)
}

// element compiles "list[index]".
func (u *unit) element(n *syntax.IndexExpr) *Expr {
	list, i := u.list(n.X, "call a table with round brackets"), u.value(n.Y, Want{Type: Type{Kind: Number}})
	if !list.OK() {
		return list
	}
	element, size := list.Type.Element()
	field, index := Field{Type: element}, indexIn(list, i, u.at(n.Lbrack))
	memory := func(f *Frame) unsafe.Pointer {
		k := index(f)
		first, _ := list.List(f)
		return unsafe.Add(first, uintptr(k)*size)
	}
	if l := list.variable; l != nil {
		memory = l.elementAt(i, u.at(n.Lbrack))
	}
	e := field.Load(memory)
	e.copies(list)
	if element.Kind == Record {
		e.Record = memory // saves a call
		if !i.Drifts() {
			e.Keeps = list.Keeps
		}
	}
	if list.variable != nil && list.variable.Order == nil {
		e.Assign = func(value *Expr) func(*Frame) {
			kept := u.Reserve(element.Words()) // computing the value may change the list
			keep := field.Store(kept, value)
			list.variable.Cell.MayHold(value)
			return func(f *Frame) { keep(f); Copy(memory(f), kept(f), size) }
		}
	}
	return e.From(list, i)
}

// NewList compiles a list of type t. The values must have the element type of t.
func (c *Compiler) NewList(t Type, values []*Expr) *Expr {
	element, size := t.Element()
	memory := c.Reserve(len(values) * element.Words())
	var stores []func(*Frame)
	for i, value := range values {
		stores = append(stores, Field{Type: element, Offset: uintptr(i) * size}.Store(memory, value))
	}
	e := &Expr{Type: t, List: func(f *Frame) (unsafe.Pointer, int) {
		for _, store := range stores {
			store(f)
		}
		return memory(f), len(stores)
	}}
	e.copies(values...)
	return e.From(values...)
}
