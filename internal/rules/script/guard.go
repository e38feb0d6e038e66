package script

// Constants are computed during compilation, and one that fails is a fault of the text. But params
// are constants too, and "if params.n > 0" must protect a division by params.n. So the compiler
// follows which conditions guard the code, and leaves a guarded failure to the run.

// Guard says whether code runs, as far as that is known before the run.
type Guard uint8

const (
	// Unguarded code runs whenever its text does. A constant that fails there is a fault.
	Unguarded Guard = iota
	// Undecided code may run. A constant that fails there gets a warning.
	Undecided
	// Unreachable code never runs.
	Unreachable
)

// decided returns the value of a condition, if that is known before the run.
func (e *Expr) decided() (value, known bool) {
	if e.Const && e.Type.Kind == Bool {
		return e.Bool(nil), true
	}
	return e.outcome != nil && *e.outcome, e.outcome != nil
}

// If returns the guard of code that runs only if a condition has a value.
func (c *Compiler) If(condition *Expr, is bool) Guard {
	switch value, known := condition.decided(); {
	case !known:
		return max(c.Guard, Undecided)
	case value != is:
		return Unreachable
	}
	return c.Guard
}

// Under compiles code under a guard. It reports whether the code is unreachable and could not run
// anyway, so that nothing should be derived from it.
func (c *Compiler) Under(g Guard, compile func()) (void bool) {
	outer, excused := c.Guard, c.excused
	defer func() { c.Guard = outer }()
	c.Guard = g
	compile()
	return g == Unreachable && c.excused > excused
}

// Start returns the start of a text.
func (c *Compiler) Start(s Source) Place { return Place{unit: &unit{Compiler: c, source: s}} }

// Excuses reports whether the failure of a constant at the place is left to the run.
func (p Place) Excuses(reason string) bool {
	switch p.unit.Guard {
	case Unguarded:
		return false
	case Undecided:
		p.Warn("", "this fails whenever it is computed: %s", reason)
	}
	p.unit.excused++
	return true
}

// attempt computes something from constants, which completes e. If that fails under a guard, e is
// left to fail in the run.
func (e *Expr) attempt(compute func() *Expr) (result *Expr) {
	defer func() {
		if r := recover(); r != nil {
			if f, ok := r.(failure); !ok || !f.at.Excuses(f.reason) {
				panic(r)
			}
			e.fails = true
			result = e.Within(0, 0) // it has no value, so any bounds hold
		}
	}()
	return compute()
}

// varies reports whether computing e needs a Frame.
func (e *Expr) varies() bool { return !e.Const && !e.fails }
