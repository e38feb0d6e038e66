package script

import (
	"go.starlark.net/syntax"
)

// Leaning tells in which direction amounts must change to make a condition false. An amount is named
// "pallets" for a variable or the length of a list, and "shelf.level" for an attribute of a part of
// any platform.
type Leaning map[string]directions

type directions uint8

const (
	rising directions = 1 << iota
	falling
	eitherWay = rising | falling
)

func (d directions) reversed() directions { return d>>1 | (d&rising)<<1 }

// LeaningOf returns the Leaning of a condition that has been compiled without a problem.
func (c *Compiler) LeaningOf(s Source, scope Scope) Leaning {
	leaning := Leaning{}
	stmts, _ := (&unit{Compiler: c, source: s, scope: scope}).parse()
	for _, stmt := range stmts {
		if condition, ok := stmt.(*syntax.ExprStmt); ok {
			leaning.add(condition.X, falling) // true counts as more than false
		}
	}
	return leaning
}

// MayEnd reports whether adding to an amount may make the condition false. by is 0 if its sign is
// not known.
func (l Leaning) MayEnd(amount string, by float64) bool {
	ends, isKnown := l[amount]
	return !isKnown || by == 0 || (by > 0 && ends&rising != 0) || (by < 0 && ends&falling != 0)
}

// add notes the amounts of an expression whose change in a direction may end the condition.
func (l Leaning) add(n syntax.Expr, ends directions) {
	switch n := n.(type) {
	case *syntax.Ident:
		l[n.Name] |= ends
	case *syntax.DotExpr:
		owner := nameOf(n.X)
		if part, ok := n.X.(*syntax.DotExpr); ok {
			owner = part.Name.Name
		}
		l[owner+"."+n.Name.Name] |= ends
	case *syntax.ParenExpr:
		l.add(n.X, ends)
	case *syntax.UnaryExpr:
		if n.Op != syntax.PLUS {
			ends = ends.reversed()
		}
		l.add(n.X, ends)
	case *syntax.BinaryExpr:
		left, right := eitherWay, eitherWay
		switch n.Op {
		case syntax.AND, syntax.OR, syntax.PLUS:
			left, right = ends, ends
		case syntax.GT, syntax.GE, syntax.MINUS:
			left, right = ends, ends.reversed()
		case syntax.LT, syntax.LE:
			left, right = ends.reversed(), ends
		}
		l.add(n.X, left)
		l.add(n.Y, right)
	default:
		l.addOther(n, ends)
	}
}

func (l Leaning) addOther(n syntax.Expr, ends directions) {
	if call := callOf("len", n); call != nil && len(call.Args) == 1 {
		l.add(call.Args[0], ends)
		return
	}
	syntax.Walk(n, func(inner syntax.Node) bool {
		switch inner.(type) {
		case *syntax.Ident, *syntax.DotExpr:
			l.add(inner.(syntax.Expr), eitherWay)
			return false
		}
		return true
	})
}
