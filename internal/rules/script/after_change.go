package script

import "go.starlark.net/syntax"

// This file finds the places for Compiler.AfterChange.

// endsChange reports whether AfterChange follows a compiled statement. rest are the statements
// after it in its block.
func endsChange(s syntax.Stmt, rest []syntax.Stmt) bool {
	if isPlainAssignment(s) && len(rest) > 0 && isPlainAssignment(rest[0]) {
		return false
	}
	switch s.(type) {
	case *syntax.AssignStmt, *syntax.ExprStmt:
		return true
	}
	return false
}

// isPlainAssignment reports whether s is an assignment that neither calls anything nor reads a part.
func isPlainAssignment(s syntax.Stmt) bool {
	_, isPlain := s.(*syntax.AssignStmt)
	syntax.Walk(s, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.CallExpr:
			isPlain = false
		case *syntax.DotExpr:
			isPlain = isPlain && nameOf(n.X) == "params"
		}
		return isPlain
	})
	return isPlain
}

func followedBy(s statement, then func(*Frame)) statement {
	return func(f *Frame) flow {
		end := s(f)
		if end == onward {
			then(f)
		}
		return end
	}
}
