package script

import "go.starlark.net/syntax"

// Change is code that changes a variable, or adds to what a part holds.
type Change struct {
	// Name is that of the variable or the part.
	Name string
	// Set is nil unless the code gives the whole variable a constant value. Then it does so.
	Set func(*Frame)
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
func (u *unit) noteAssignment(target syntax.Expr, value *Expr, store func(*Frame)) func(*Frame) {
	switch target := target.(type) {
	case *syntax.Ident:
		change := Change{Name: target.Name}
		if value.Const {
			change.Set = store
		}
		u.noteChange(change)
	case *syntax.IndexExpr:
		u.noteChangeOf(target.X)
	}
	return store
}

// noteCommand notes the change of a part by a call such as tank.take(x).
func (u *unit) noteCommand(n syntax.Expr) {
	if call, ok := n.(*syntax.CallExpr); ok {
		if dot, ok := call.Fn.(*syntax.DotExpr); ok {
			u.noteChangeOf(dot.X)
		}
	}
}

func (u *unit) noteChangeOf(n syntax.Expr) {
	if id, ok := n.(*syntax.Ident); ok {
		u.noteChange(Change{Name: id.Name})
	}
}
