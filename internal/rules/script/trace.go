package script

import (
	"slices"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/sim"
)

// This file lets a caller find when a value will next take another branch, although the value reads
// Frame.It and so has no Expr.Next. The caller computes it at later times, and compares the traces.

// Trace records the decisions of one computation: its comparisons, and the rows of its tables.
type Trace struct {
	// Path is a hash of their outcomes.
	Path uint64
	// Margins holds how far each was from another outcome.
	Margins []float64
	// Motion is that of the position in Frame.It. The caller sets it.
	Motion sim.Motion
	// Until is the earliest time at which a decision that has no margin may change.
	Until sim.Time
}

// Note adds an outcome to the path.
func (t *Trace) Note(outcome int64, margins ...float64) {
	const prime = 1099511628211
	t.Path = (t.Path+1)*prime ^ uint64(outcome)
	t.Margins = append(t.Margins, margins...)
}

// Decisions describes the decisions of a value that has been compiled to leave a Trace.
type Decisions struct {
	// Any is set if there is a decision.
	Any bool
	// reads holds the parts of Frame.It on which decisions are known to depend.
	reads []Span
	// used holds the parts of Frame.It that the value uses anywhere.
	used []Span
	// isVague is set if a decision may depend on any of used.
	isVague bool
}

// Read reports whether a decision may depend on a byte of Frame.It.
func (d *Decisions) Read(offset uintptr) bool {
	covers := func(s Span) bool { return s.From <= offset && offset < s.To }
	return slices.ContainsFunc(d.reads, covers) || (d.isVague && slices.ContainsFunc(d.used, covers))
}

// Traced calls compile. Unless d is nil, what it compiles leaves a Trace, and d describes that.
func (c *Compiler) Traced(d *Decisions, compile func()) {
	outer := c.decisions
	c.decisions = d
	defer func() { c.decisions = outer }()
	compile()
}

// Decides declares a decision that depends on some operands, and reports whether it must be noted
// in Frame.Trace.
func (p Place) Decides(operands ...*Expr) bool {
	d := p.unit.decisions
	if d == nil || !slices.ContainsFunc(operands, (*Expr).varies) {
		return false
	}
	d.Any = true
	for _, o := range operands {
		d.reads = withSpans(d.reads, o.reads)
		isTime := o.Clocked && o.Drifts() && !o.fleeting
		d.isVague = d.isVague || (o.reads == nil && !o.Const && !isTime)
	}
	return true
}

// noteUse notes the use of a part of Frame.It.
func (u *unit) noteUse(e *Expr) {
	if u.decisions != nil && e.inIt {
		u.decisions.used = append(u.decisions.used, e.reads[0])
	}
}

// narrowUse takes back the use of a record, of which only a field is read.
func (u *unit) narrowUse(record, field *Expr) {
	if d := u.decisions; d != nil && record.inIt && field.inIt {
		d.used = d.used[:len(d.used)-1]
	}
}

// tracedOrder is order for a comparison that leaves a Trace.
func tracedOrder(op syntax.Token, a, b *Expr) func(*Frame) bool {
	plain := order(op, a, b)
	return func(f *Frame) bool {
		if !f.traces() {
			return plain(f)
		}
		x := a.Number(f)
		y := b.Number(f)
		holds := isInOrder(op, precisionOf(a, b), x, y)
		outcome := int64(0)
		if holds {
			outcome = 1
		}
		f.Trace.Note(outcome, x-y)
		return holds
	}
}

// traceRow notes the row of a key, and how far that is from the rows before and after.
func (t *Table) traceRow(trace *Trace, key float64) {
	x, period, i := t.place(key)
	trace.Note(int64(i), x-t.Rows[max(i, 0)].Key, x-t.Rows[min(i+1, len(t.Rows)-1)].Key)
	if period > -maxWhole && period < maxWhole {
		trace.Note(int64(period))
	}
	if t.Clock.Changes() {
		trace.Note(int64(t.Clock.SpanAt(sim.Time(sim.FromSeconds(key))).From))
	}
}

func (f *Frame) traces() bool { return f != nil && f.Trace != nil }
