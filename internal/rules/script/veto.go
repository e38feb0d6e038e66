package script

import (
	"math"
	"slices"
	"unsafe"
)

// Span is a range of the bytes of Frame.It.
type Span struct{ From, To uintptr }

// Veto is a condition under which a number is inf, as in "it.distance if it.able else inf". Where
// the condition holds, computing the number draws nothing.
type Veto struct {
	Holds func(*Frame) bool
	// Reads is all that Holds depends on.
	Reads []Span
	// Otherwise is the field that the number equals wherever Holds is false. It is zero if there is
	// no such field.
	Otherwise Span
	// always is set for the constant inf.
	always bool
}

// It compiles the record at Frame.It.
func It(l *Layout) *Expr {
	return &Expr{
		Type:   Type{Kind: Record, Layout: l},
		Record: func(f *Frame) unsafe.Pointer { return f.It },
		reads:  []Span{{0, l.Size}},
		inIt:   true,
		Steady: true,
	}
}

// FieldOfIt compiles a field of the record in Frame.It.
func FieldOfIt(l *Layout, f Field) *Expr { return It(l).Field(f) }

// IsIt reports whether the value is Frame.It or a part of it, which lasts only for one event.
func (e *Expr) IsIt() bool { return e.inIt }

// Field compiles the reading of a field of the record e.
func (e *Expr) Field(f Field) *Expr {
	value := f.Load(e.Record).DriftsWith(e)
	if complete := e.Type.Layout.Complete; complete != nil && !e.inIt {
		complete(e, f, value)
	}
	if e.inIt {
		record := e.reads[0]
		from := record.From + f.Offset
		value.reads = []Span{{from, min(from+8*uintptr(f.Type.Words()), record.To)}}
		value.inIt = true
	}
	return value
}

// readsOf returns Expr.reads for a value that depends on nothing but its operands.
func readsOf(operands []*Expr) (reads []Span) {
	for _, o := range operands {
		if o.reads == nil && !o.Const {
			return nil
		}
		reads = withSpans(reads, o.reads)
	}
	return reads
}

func withSpans(spans []Span, more ...[]Span) []Span {
	for _, span := range slices.Concat(more...) {
		if !slices.Contains(spans, span) {
			spans = append(spans, span)
		}
	}
	return spans
}

// vetoOfChoice returns the veto of the number "a if test else b", or nil.
func vetoOfChoice(test, a, b *Expr) *Veto {
	first, inFirst := vetoOfBranch(a)
	second, inSecond := vetoOfBranch(b)
	if (test.reads == nil && !test.Const) || (!inFirst && !inSecond) {
		return nil
	}
	v := &Veto{
		Holds: either(test.Bool, first.Holds, second.Holds),
		Reads: withSpans(nil, test.reads, first.Reads, second.Reads),
	}
	switch {
	case first.always:
		v.Otherwise = second.Otherwise
	case second.always || first.Otherwise == second.Otherwise:
		v.Otherwise = first.Otherwise
	}
	return v
}

func vetoOfBranch(e *Expr) (v *Veto, canHold bool) {
	if e.Veto != nil {
		return e.Veto, true
	}
	infinite := e.Const && math.IsInf(e.Number(nil), 1)
	v = &Veto{Holds: ConstantBool(infinite).Bool, always: infinite}
	if e.inIt {
		v.Otherwise = e.reads[0]
	}
	return v, infinite
}
