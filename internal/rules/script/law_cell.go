package script

import "slices"

// A fork cannot draw a time again that a script has stored, since it may have gone anywhere. This
// file finds the variables that may hold such a time, and whether anything waits for them.

// Cell stands for a variable, a local or a field that holds times, or for one draw. The methods
// that ask about it need all scripts to be compiled. It may be nil.
type Cell struct {
	// draw is nil unless the cell is a draw.
	draw *Place
	// from holds the cells from which its values are computed.
	from      []*Cell
	isAwaited bool
}

// NewCell returns nil unless the values of a type are times, or lists of them.
func NewCell(t Type) *Cell {
	if t.Kind == List {
		t, _ = t.Element()
	}
	if !isTime(t) {
		return nil
	}
	return &Cell{}
}

func isTime(t Type) bool { return t.Kind == Number && t.Dim.Unit() == "s" }

// takes notes that the cell gets a value.
func (c *Cell) takes(value *Expr) {
	if c == nil || value.origins == nil {
		return
	}
	c.from = append(c.from, value.origins...)
	if c.isAwaited {
		await(value.origins)
	}
}

func await(cells []*Cell) {
	for _, c := range cells {
		if !c.isAwaited {
			c.isAwaited = true
			await(c.from)
		}
	}
}

// AwaitedDraw returns the place of a draw whose value the cell may hold, if something may wait for
// that time. Otherwise it returns nil.
func (c *Cell) AwaitedDraw() *Place {
	if c == nil || !c.isAwaited {
		return nil
	}
	return storedDraw([]*Cell{c})
}

// storedDraw returns the place of a draw that reaches one of some cells which are no draws, or nil.
func storedDraw(cells []*Cell) *Place {
	seen := slices.DeleteFunc(slices.Clone(cells), func(c *Cell) bool { return c.draw != nil })
	for i := 0; i < len(seen); i++ {
		for _, c := range seen[i].from {
			if c.draw != nil {
				return c.draw
			}
			if !slices.Contains(seen, c) {
				seen = append(seen, c)
			}
		}
	}
	return nil
}

// Await notes that something may wait for the length at any time of a platform's life.
func (l *Law) Await() { await(l.length.origins) }

// MayBeRandom reports whether the length draws, or reads a time that may have been drawn.
func (l *Law) MayBeRandom() bool { return l.Draws || l.length.origins != nil }

// StoredDraw returns the place of a draw whose stored value the length reads, or nil. An argument
// of a distribution does not count: it describes the wait, but does not tell when the wait ends.
func (l *Law) StoredDraw() *Place { return storedDraw(l.length.origins) }

// noteOrigin notes that the expression which is being compiled reads a cell.
func (c *Compiler) noteOrigin(cell *Cell) {
	if cell != nil {
		c.origins = append(c.origins, cell)
	}
}

// noteOwnOrigin is noteOrigin for a local or a parameter. Those of a function within a length are
// computed again with that length, so they store nothing.
func (u *unit) noteOwnOrigin(cell *Cell) {
	if u.tracing == nil || u.tracing.unit == u {
		u.noteOrigin(cell)
	}
}

// noteOrigins gives e the origins that have been noted since there were first of them.
func (u *unit) noteOrigins(e *Expr, first int) {
	if len(u.origins) == first || e.Const || e.Type.Kind == Function {
		return
	}
	e.origins = slices.Clone(u.origins[first:])
	if e.Type.Kind == Bool && e.Drifts() { // as in now > deadline
		await(e.origins)
	}
}

// noteDraw replaces the origins of a call's arguments, from the index first on, by its draw.
func (u *unit) noteDraw(c *Call, first int) {
	if c.Name != "choice" {
		u.origins = u.origins[:first]
	}
	u.noteOrigin(&Cell{draw: &c.Place})
	u.draws++
	if t := u.tracing; t != nil && !t.law.Draws {
		t.law.Draws = true
		t.law.At = c.Place
	}
}
