package script

import "slices"

// Reading is an expression with the names that it has read, also within functions.
type Reading struct {
	*Expr
	// Names has an empty name for each local and parameter.
	Names []string
}

// Read returns what compile returns, with the names that it has looked up.
func (c *Compiler) Read(compile func() *Expr) Reading {
	outer := c.names
	var names []string
	c.names = &names
	defer func() {
		c.names = outer
		for _, name := range names {
			c.noteName(name)
		}
	}()
	e := compile()
	return Reading{e, names}
}

// Unread returns what compile returns, and keeps its names from the Read around it.
func (c *Compiler) Unread(compile func() *Expr) *Expr {
	outer := c.names
	c.names = nil
	defer func() { c.names = outer }()
	return compile()
}

func (c *Compiler) noteName(name string) {
	if c.names != nil && !slices.Contains(*c.names, name) {
		*c.names = append(*c.names, name)
	}
}

// NeedsEvent reports whether the value exists only while its script runs, since it depends on
// locals, random numbers or Frame.It.
func (r Reading) NeedsEvent() bool { return r.fleeting || slices.Contains(r.Names, "") }

// Test is a condition, with the value that it must have for some code to run.
type Test struct {
	Reading
	Is bool
}
