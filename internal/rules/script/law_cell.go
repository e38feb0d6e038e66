package script

import "slices"

// A fork cannot draw a time again that a script has stored, since it may have gone anywhere. This
// file finds the variables that may hold such a time, and whether that time decides anything. It
// does once anything reads it but a statistic, a table's column or an argument of a distribution.

// Cell stands for a variable, a local or a field, or for one draw. The methods that ask about it
// need all scripts to be compiled. It may be nil.
type Cell struct {
	// draw is nil unless the cell is a draw.
	draw *Place
	// from holds the cells from which its values are computed.
	from    []*Cell
	decides bool
	// isPlain is set if its values are no times. Those are not followed any further, so a time that
	// goes into them is taken to decide.
	isPlain bool
	// held holds the values whose handles it may get.
	held []*Expr
}

// NewCell returns the cell for values of a type. A record has none, since its fields have their own.
func NewCell(t Type) *Cell {
	if t.Kind == List {
		t, _ = t.Element()
	}
	if t.Kind == Record {
		return nil
	}
	return &Cell{isPlain: !isTime(t)}
}

// KeptCell returns the cell for a value that the host keeps out of the scripts' sight, and acts on.
// It returns nil if no time can have been drawn for the value.
func KeptCell(value *Expr) *Cell {
	isPlainDraw := func(c *Cell) bool { return c.isPlain && !isTime(value.Type) }
	from := slices.DeleteFunc(slices.Clone(value.origins), isPlainDraw)
	if len(from) == 0 {
		return nil
	}
	markDeciding(from)
	return &Cell{from: from, decides: true}
}

func isTime(t Type) bool { return t.Kind == Number && t.Dim.Unit() == "s" }

// takes notes that the cell gets a value.
func (c *Cell) takes(value *Expr) {
	if c == nil {
		return
	}
	c.MayHold(value)
	if c.decides || c.isPlain {
		value.Decides()
	}
	if !c.isPlain {
		c.from = append(c.from, value.origins...)
	}
}

// Decides notes that the course of a run may depend on the value at any time of a platform's life.
func (e *Expr) Decides() { markDeciding(e.origins) }

// decidesBy is Decides for a test or a plain local of a script. In a function, that waits until it is
// known whether the function has effects. Otherwise only the use of its result counts.
func (u *unit) decidesBy(e *Expr) {
	if u.body == nil {
		e.Decides()
		return
	}
	u.deciding = append(u.deciding, e.origins...)
}

func markDeciding(cells []*Cell) {
	for _, c := range cells {
		if !c.decides {
			c.decides = true
			markDeciding(c.from)
		}
	}
}

// DecidingDraw returns the place of a draw whose time the cell may hold, if that time may decide
// something. Otherwise it returns nil.
func (c *Cell) DecidingDraw() *Place {
	if c == nil || !c.decides {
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

// Decides is Expr.Decides for the length.
func (l *Law) Decides() { l.length.Decides() }

// MayBeRandom reports whether the length draws, or reads a time that may have been drawn.
func (l *Law) MayBeRandom() bool { return l.Draws || l.length.origins != nil }

// StoredDraw returns the place of a draw whose stored value the length reads, or nil. An argument
// of a distribution does not count: it describes the wait, but does not tell when the wait ends.
func (l *Law) StoredDraw() *Place { return storedDraw(l.length.origins) }

// noteOrigin notes that the expression which is being compiled reads a cell.
func (c *Compiler) noteOrigin(cell *Cell) {
	if cell != nil && (!cell.isPlain || cell.draw != nil) {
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
}

// noteDraw replaces the origins of a call's arguments, from the index first on, by its draw.
func (u *unit) noteDraw(c *Call, drawn Type, first int) {
	if c.Name != "choice" {
		u.origins = u.origins[:first]
	}
	u.noteOrigin(&Cell{draw: &c.Place, isPlain: !isTime(drawn)})
	u.draws++
	if t := u.tracing; t != nil && !t.law.Draws {
		t.law.Draws = true
		t.law.At = c.Place
	}
}
