package platform

import (
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
)

// Veto is the condition under which a formula such as "it.distance if it.rating > 1 else inf" is
// inf. It depends on nothing but the record, so its answers hold for all platforms and times.
type Veto[T any] struct{ veto *script.Veto }

// Veto returns the formula's veto, or nil if it has none.
func (f Formula[T]) Veto() *Veto[T] {
	if f.number.expr == nil || f.number.expr.Veto == nil {
		return nil
	}
	return &Veto[T]{f.number.expr.Veto}
}

// Holds reports whether the formula is sure to be inf for a record, and to draw nothing.
func (v *Veto[T]) Holds(p *Platform, it *T) bool {
	before := p.frame.It
	p.frame.It = unsafe.Pointer(it)
	holds := v.veto.Holds(&p.frame)
	p.frame.It = before
	return holds
}

// Otherwise returns the offset in T of the field that the formula equals wherever the veto does not
// hold, if there is such a field.
func (v *Veto[T]) Otherwise() (offset uintptr, ok bool) {
	return v.veto.Otherwise.From, v.veto.Otherwise != script.Span{}
}

// AppendKey appends the bytes of a record on which Holds depends.
func (v *Veto[T]) AppendKey(key []byte, it *T) []byte {
	record := unsafe.Slice((*byte)(unsafe.Pointer(it)), unsafe.Sizeof(*it))
	for _, span := range v.veto.Reads {
		key = append(key, record[span.From:span.To]...)
	}
	return key
}
