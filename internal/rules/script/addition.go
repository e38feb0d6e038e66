package script

import (
	"slices"

	"go.starlark.net/syntax"
)

// Addition is a statement whose effects add up each time that it runs, such as "fuel -= 2".
type Addition struct {
	At Place
	// Reading has the names from which the statement computes its amount.
	Reading
	// Target is the name of the variable or the part to which it adds.
	Target string
	// Tests holds the conditions of the if statements that guard it.
	Tests []Test
	// IsInLoop is set within a loop.
	IsInLoop bool
}

// Additions calls compile, and returns the additions that can run in what it has compiled.
func (c *Compiler) Additions(compile func()) (list []Addition) {
	outer := c.additions
	c.additions = &list
	defer func() { c.additions = outer }()
	compile()
	return list
}

// noteAddition notes a statement that adds to a variable or a part, whose name is target. amounts
// are the expressions from which the statement computes how much.
func (u *unit) noteAddition(n syntax.Node, r Reading, target string, amounts ...syntax.Expr) {
	if u.additions == nil || u.Guard == Unreachable {
		return
	}
	readsTarget := false
	for _, amount := range amounts {
		syntax.Walk(amount, func(n syntax.Node) bool {
			id, isName := n.(*syntax.Ident)
			readsTarget = readsTarget || (isName && id.Name == target)
			return true
		})
	}
	if !readsTarget {
		r.Names = slices.DeleteFunc(slices.Clone(r.Names), func(name string) bool { return name == target })
	}
	*u.additions = append(*u.additions, Addition{u.start(n), r, target, slices.Clone(u.Tests), u.loopsAround > 0})
}

// noteAddingCall notes a call such as count(x) or tank.take(x).
func (u *unit) noteAddingCall(n syntax.Expr, r Reading) {
	call, ok := n.(*syntax.CallExpr)
	if !ok {
		return
	}
	target := "?"
	if dot, ok := call.Fn.(*syntax.DotExpr); ok {
		target = nameOf(dot.X)
	}
	u.noteAddition(n, r, target, call.Args...)
}

// amountOf returns the y of an assignment that buildsOnTarget.
func amountOf(s *syntax.AssignStmt) syntax.Expr {
	if s.Op != syntax.EQ {
		return s.RHS
	}
	return s.RHS.(*syntax.BinaryExpr).Y
}

// buildsOnTarget reports whether an assignment has the form "x += y", "x *= y" or "x = x + y".
func buildsOnTarget(s *syntax.AssignStmt) bool {
	if s.Op != syntax.EQ {
		return s.Op != syntax.PERCENT_EQ
	}
	target, isName := s.LHS.(*syntax.Ident)
	sum, isBinary := s.RHS.(*syntax.BinaryExpr)
	if !isName || !isBinary || (sum.Op != syntax.PLUS && sum.Op != syntax.MINUS) {
		return false
	}
	first, isName := sum.X.(*syntax.Ident)
	return isName && first.Name == target.Name
}
