package script

// A handle is never computed, only copied. This file follows the copies through variables, locals,
// fields, lists, choices and functions, so that a scope can tell which things a value may stand for.

// Sources yields the expressions whose handles e may have, or hold if it is a list. Those are
// constants, values with an Expr.Source, and values of which nothing is known. It misses what a
// host stores in a field without Field.Store or Cell.MayHold. All scripts must have been compiled.
func (e *Expr) Sources(yield func(*Expr) bool) {
	isVisited := map[*Cell]bool{}
	for todo := []*Expr{e}; len(todo) > 0; {
		e, todo = todo[len(todo)-1], todo[:len(todo)-1]
		switch c := e.copiedFrom; {
		case c == nil:
			if !yield(e) {
				return
			}
		case !isVisited[c]:
			isVisited[c] = true
			todo = append(todo, c.held...)
		}
	}
}

// MayHold notes that the cell may get the handles of a value. It ignores any other value.
func (c *Cell) MayHold(value *Expr) {
	if c != nil && (value.Type.Kind == Handle || value.Type.Of == Handle) {
		c.held = append(c.held, value)
	}
}

// copies notes that the handles of e are those of some values.
func (e *Expr) copies(values ...*Expr) {
	e.copiedFrom = new(Cell)
	for _, value := range values {
		e.copiedFrom.MayHold(value)
	}
}
