package script

import (
	"math"

	"go.starlark.net/syntax"
)

// Change is code that changes a variable, or gives a command to a part.
type Change struct {
	// Name is that of the variable or the part.
	Name string
	// Set is nil unless the code gives the whole variable a constant value. Then it does so.
	Set func(*Frame)
	// By is what the code adds to a number, to the length of a list or to the level of a part. It is
	// infinite if only its sign is known, and 0 if the code does something else.
	By float64
}

// Changes calls compile, and returns the changes that can run in what it has compiled.
func (c *Compiler) Changes(compile func()) (list []Change) {
	outer := c.changes
	c.changes = &list
	defer func() { c.changes = outer }()
	compile()
	return list
}

func (u *unit) noteChange(change Change) {
	if u.changes != nil && u.Guard != Unreachable {
		*u.changes = append(*u.changes, change)
	}
}

// noteAssignment notes the change of a variable or of an element of a list, and returns store.
func (u *unit) noteAssignment(s *syntax.AssignStmt, value *Expr, store func(*Frame)) func(*Frame) {
	switch target := s.LHS.(type) {
	case *syntax.Ident:
		change := Change{Name: target.Name}
		if value.Const {
			change.Set = store
		}
		if buildsOnTarget(s) {
			change.By = value.step
		}
		u.noteChange(change)
	case *syntax.IndexExpr:
		u.noteChange(Change{Name: nameOf(target.X)})
	}
	return store
}

// stepOf returns Expr.step of a sum or a difference with the second operand b.
func stepOf(op syntax.Token, b *Expr) float64 {
	step := math.Inf(1)
	if b.Const {
		step = b.Number(nil)
	}
	if op == syntax.MINUS {
		return -step
	}
	return step
}

// noteCommand notes the change of a part by a call such as tank.take(x).
func (u *unit) noteCommand(n syntax.Expr) {
	call, ok := n.(*syntax.CallExpr)
	if !ok {
		return
	}
	if dot, ok := call.Fn.(*syntax.DotExpr); ok {
		by := map[string]float64{"add": math.Inf(1), "take": math.Inf(-1)}[dot.Name.Name]
		u.noteChange(Change{Name: nameOf(dot.X), By: by})
	}
}

// nameOf returns the name that an expression consists of, or "?", which is the name of nothing.
func nameOf(n syntax.Expr) string {
	if id, ok := n.(*syntax.Ident); ok {
		return id.Name
	}
	return "?"
}

// Threshold describes a condition that compares an amount with a constant, as len(q) > 0 does.
type Threshold struct {
	// name is that of the variable or the part, and member is what follows the part's dot.
	name, member string
	op           syntax.Token
	level        float64
}

// thresholdOf returns nil unless n compares a number, the length of a list or an attribute of a
// part with b, which is constant.
func thresholdOf(n *syntax.BinaryExpr, b *Expr) *Threshold {
	if !b.Const || b.Type.Kind != Number {
		return nil
	}
	t := &Threshold{name: nameOf(n.X), op: n.Op, level: b.Number(nil)}
	if dot, ok := n.X.(*syntax.DotExpr); ok {
		t.name = nameOf(dot.X)
		t.member = dot.Name.Name
	} else if call := callOf("len", n.X); call != nil && len(call.Args) == 1 {
		t.name = nameOf(call.Args[0])
	}
	return t
}

// Crosses reports whether two conditions exclude each other, as len(q) > 0 and len(q) == 0 do, and
// the change can lead from the first to the second. Each may be nil.
func (c Change) Crosses(from, to *Threshold) bool {
	if from == nil || to == nil || from.name != c.Name || to.name != c.Name || from.member != to.member {
		return false
	}
	gap := to.level - from.level
	strict, loose := syntax.LT, syntax.LE
	beyond, reached := syntax.GT, syntax.GE
	if c.By < 0 {
		gap = -gap
		strict, loose = syntax.GT, syntax.GE
		beyond, reached = syntax.LT, syntax.LE
	}
	switch {
	case c.By == 0 || gap < 0 || gap > math.Abs(c.By):
		return false
	case from.op == syntax.NEQ:
		return gap == 0 && to.op == syntax.EQL
	case from.op != strict && from.op != loose:
		return false
	case to.op == reached || to.op == syntax.EQL:
		return gap > 0 || from.op == strict
	}
	return to.op == beyond && gap < math.Abs(c.By)
}
