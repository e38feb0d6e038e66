package script

import (
	"cmp"
	"slices"
	"strings"
	"unsafe"

	"go.starlark.net/syntax"
)

// Outcome says how a wait has ended, if it has.
type Outcome uint8

const (
	// Pending is the outcome of a wait that goes on.
	Pending Outcome = iota
	// Fulfilled means that the first argument of the wait has ended without a refusal.
	Fulfilled
	// Thwarted is any other end.
	Thwarted
)

// Wait is a call of wait in a process. The host of the process gives its arguments their meaning.
type Wait struct {
	Place
	// Number counts the waits of a process from 1.
	Number int
	// Earliest is the lowest number of a wait that the process can be at from this one on: that of
	// the first wait in the loops around it, or else its own.
	Earliest int
	// Text is the call as it was written.
	Text string
	// IsTested is set if the script uses the outcome.
	IsTested bool
	// IfFulfilled and IfThwarted are the layouts of Frame.It after each outcome. The host sets them,
	// where there is one.
	IfFulfilled, IfThwarted *Layout

	call *syntax.CallExpr
	kept []*local
}

// Local is a local that has a value at a wait, and so must be kept.
type Local struct {
	Name string
	Type Type
	slot slot
	// ID tells the locals of a process apart, since hidden ones can share a name.
	ID any
	// IsHidden is set for the counts of a loop.
	IsHidden bool
}

// InFrame returns the memory of the local in a frame.
func (l *Local) InFrame(f *Frame) unsafe.Pointer { return l.slot.in(f) }

// Locals lists what the host must keep during the wait. Their types are final once the whole process
// is compiled.
func (w *Wait) Locals() (list []Local) {
	for _, l := range w.kept {
		list = append(list, Local{l.field.Name, l.field.Type, l.slot, l, l.isHidden})
	}
	return list
}

// HeldDraw returns the place of a draw whose time a local holds during the wait, and the name of the
// local, if that time may still decide something. It needs all scripts to be compiled.
func (w *Wait) HeldDraw() (draw *Place, name string) {
	for _, l := range w.kept {
		if draw := l.cell.DecidingDraw(); draw != nil && l.lastUse >= w.Earliest {
			return draw, l.field.Name
		}
	}
	return nil, ""
}

// Args returns the number of arguments.
func (w *Wait) Args() int { return len(w.call.Args) }

// ArgAt returns the start of an argument.
func (w *Wait) ArgAt(i int) Place { return w.unit.start(w.call.Args[i]) }

// ArgText returns an argument that is a call as it was written.
func (w *Wait) ArgText(i int) string {
	call, ok := w.call.Args[i].(*syntax.CallExpr)
	if !ok {
		return "..."
	}
	return w.unit.oneLine(syntax.Start(call), call.Rparen)
}

// oneLine returns the source from one character to another, with single spaces.
func (u *unit) oneLine(first, last syntax.Position) string {
	text := []rune(u.source.Text)[u.offset(first) : u.offset(last)+1]
	return strings.Join(strings.Fields(string(text)), " ")
}

// Name returns an argument that may name an event, as wear.down does, with the start of its last word.
// For any other argument, the name is empty.
func (w *Wait) Name(i int) (name string, lastWord Place) {
	u := w.unit
	switch n := w.call.Args[i].(type) {
	case *syntax.Ident:
		if u.local(n.Name) == nil && u.scope.Lookup(n.Name, Type{}) == nil {
			return n.Name, u.start(n)
		}
	case *syntax.DotExpr:
		if owner, ok := n.X.(*syntax.Ident); ok && u.local(owner.Name) == nil {
			return owner.Name + "." + n.Name.Name, u.start(n.Name)
		}
	}
	return "", Place{}
}

// Arg compiles an argument as an action, a duration or a condition. A condition that drifts has
// Expr.Next. Only a duration has a law.
func (w *Wait) Arg(i int) (*Expr, *Law) {
	u, n := w.unit, w.call.Args[i]
	at := w.ArgAt(i)
	if either, ok := n.(*syntax.BinaryExpr); ok && (either.Op == syntax.PIPE || either.Op == syntax.AMP) {
		return u.at(either.OpPos).Report("write wait(a, b) for the first of two, and two waits for both",
			"%v does not join what a process waits for", either.Op), nil
	}
	e, law := u.Law(func() *Expr {
		e := u.expr(n, Want{})
		if e.Type.Kind == Number || e.Type.Kind == Function {
			return Checked(u.fit(e, Want{Type: NumberOf("s")}, at), at)
		}
		return e
	})
	switch e.Type.Kind {
	case Invalid, Action, Number:
		return e, law
	case Bool:
		return u.awaitedCondition(n, at), nil
	}
	return at.Report("wait for a duration, a condition, a command or an event", "a process cannot wait for %v", e.Type), nil
}

func (u *unit) awaitedCondition(n syntax.Expr, at Place) *Expr {
	// Only now is the argument known to be a condition. A condition is computed repeatedly, and
	// after the record of the last event is gone, so it must not use that record.
	assigned := u.assigned
	u.forgetRecord()
	u.steady = true
	u.acts = false
	condition := u.value(n, Want{Type: Type{Kind: Bool}})
	u.steady = false
	u.acts = true
	u.assigned = assigned
	if condition.closed && !condition.Const {
		return at.Report("declare the variable under the template's vars, so that a rule or another process can set it",
			"this cannot change during the wait, since it reads only the process's own locals")
	}
	return awaitable(condition, at)
}

// testedWait returns the wait that is the whole of a test, with any number of not before it, or nil.
// isNegated is set if the test holds when the wait is thwarted.
func testedWait(test syntax.Expr) (call *syntax.CallExpr, isNegated bool) {
	switch n := test.(type) {
	case *syntax.ParenExpr:
		return testedWait(n.X)
	case *syntax.UnaryExpr:
		if n.Op == syntax.NOT {
			call, isNegated = testedWait(n.X)
			return call, !isNegated
		}
	}
	return callOf("wait", test), false
}

// waitOf returns the wait with which a statement begins, or nil.
func waitOf(s syntax.Stmt) (call *syntax.CallExpr) {
	switch s := s.(type) {
	case *syntax.ExprStmt:
		call = callOf("wait", s.X)
	case *syntax.AssignStmt:
		call, _ = testedWait(s.RHS)
	case *syntax.IfStmt:
		call, _ = testedWait(s.Cond)
	case *syntax.WhileStmt:
		call, _ = testedWait(s.Cond)
	}
	return call
}

// withWait compiles the wait with which a statement of a process begins, if any, and then the rest.
func (u *unit) withWait(s syntax.Stmt, compileRest func() statement) statement {
	call := waitOf(s)
	if call == nil {
		return compileRest()
	}
	_, standsAlone := s.(*syntax.ExprStmt)
	wait := u.wait(call, !standsAlone)
	if standsAlone {
		return wait
	}
	number := u.waitsSoFar()
	rest := compileRest()
	return resumable([]statement{wait, rest}, []int{number, u.waitsSoFar()})
}

func (u *unit) wait(call *syntax.CallExpr, isTested bool) statement {
	w := &Wait{
		Place:    u.start(call),
		Number:   u.waitsSoFar() + 1,
		Text:     u.oneLine(syntax.Start(call), call.Rparen),
		IsTested: isTested,
		call:     call,
	}
	w.Earliest = cmp.Or(u.process.firstInLoops, w.Number)
	u.process.waits = append(u.process.waits, w)
	for _, l := range u.assigned {
		if !l.isRecord && !slices.Contains(w.kept, l) {
			w.kept = append(w.kept, l)
		}
	}
	if c := u.arguments("wait", call); len(c.named) > 0 || len(call.Args) == 0 {
		w.Report("write, for example, wait(5 min) or wait(turn.request(), 5 min)",
			"wait takes one or more things to wait for, without names")
		w.call = &syntax.CallExpr{}
	}
	begin := u.process.compileWait(w)
	w.call = call
	u.process.tested = w
	u.forgetRecord()
	if w.IfFulfilled == w.IfThwarted {
		u.offerRecord(w.IfFulfilled)
	}
	return func(f *Frame) flow {
		if f.resumesAt != 0 {
			f.resumesAt = 0
			return onward
		}
		f.outcome = begin(f)
		if f.outcome == Pending {
			return suspended
		}
		return onward
	}
}

// outcomeOf compiles a call of wait within an expression of a process.
func (u *unit) outcomeOf(call *syntax.CallExpr) *Expr {
	if w := u.process.tested; w == nil || w.call != call {
		return u.start(call).Report("write \"done = wait(...)\" first, and use that variable here",
			"a wait must stand alone, be assigned, or be the whole test of an if or a while")
	}
	return &Expr{Type: Type{Kind: Bool}, Steady: true, Bool: func(f *Frame) bool { return f.outcome == Fulfilled }}
}

// In a process, "it" is the record of the event that has ended the last wait. The compiler treats
// it as an assigned local, so a script can use it only where every path provides it.

func (u *unit) offerRecord(layout *Layout) {
	if layout != nil {
		record := &local{field: Field{Type: Type{Kind: Record, Layout: layout}}, isRecord: true}
		u.assigned = append(u.assigned, record)
	}
}

func (u *unit) forgetRecord() {
	u.assigned = slices.DeleteFunc(slices.Clone(u.assigned), func(l *local) bool { return l.isRecord })
}

// assumeOutcome makes "it" available to the code that runs only if test, which may be a wait, has
// the value is.
func (u *unit) assumeOutcome(test syntax.Expr, is bool) {
	call, isNegated := testedWait(test)
	if call == nil || u.process == nil {
		return
	}
	for _, w := range u.process.waits {
		switch {
		case w.call != call:
		case is != isNegated:
			u.offerRecord(w.IfFulfilled)
		default:
			u.offerRecord(w.IfThwarted)
		}
	}
}

// record compiles "it" in a process.
func (u *unit) record(at Place) *Expr {
	for _, l := range u.assigned {
		if l.isRecord {
			return It(l.field.Type.Layout)
		}
	}
	return at.Report("store what you need in a variable right after the wait, or measure times with now",
		"there is no \"it\" here: it is the record of the one event that can have ended the last wait, "+
			"and neither a condition nor a finished hold has one")
}
