package script

import "go.starlark.net/syntax"

// Addition is a statement whose effects add up each time that it runs, such as "fuel -= 2".
type Addition struct {
	At Place
	// Reading has the names that the statement reads.
	Reading
	// IsConditional is set within an if statement.
	IsConditional bool
}

// Additions calls compile, and returns the additions that can run in what it has compiled.
func (c *Compiler) Additions(compile func()) (list []Addition) {
	outer := c.additions
	c.additions = &list
	defer func() { c.additions = outer }()
	compile()
	return list
}

func (u *unit) noteAddition(n syntax.Node, r Reading) {
	if u.additions != nil && u.Guard != Unreachable {
		*u.additions = append(*u.additions, Addition{u.start(n), r, len(u.Tests) > 0})
	}
}

// buildsOnTarget reports whether an assignment has the form "x += y", "x *= y" or "x = x + y".
func buildsOnTarget(s *syntax.AssignStmt) bool {
	if s.Op != syntax.EQ {
		return true
	}
	target, isName := s.LHS.(*syntax.Ident)
	sum, isBinary := s.RHS.(*syntax.BinaryExpr)
	if !isName || !isBinary || (sum.Op != syntax.PLUS && sum.Op != syntax.MINUS) {
		return false
	}
	first, isName := sum.X.(*syntax.Ident)
	return isName && first.Name == target.Name
}
