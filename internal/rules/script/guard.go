package script

// Constants are computed during compilation, and a constant that fails is an error in the script.
// But params are constants too, and "if params.n > 0" must protect a division by params.n. So the
// compiler tracks which conditions guard the code, and defers a guarded failure to run time.

// Guard says whether code runs, as far as that is known before the run.
type Guard uint8

const (
	// Unguarded code runs whenever its script runs. A constant that fails there is an error.
	Unguarded Guard = iota
	// Undecided code may run. A constant that fails there ends the run, if it is reached.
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

// If returns the guard for code that runs only when condition evaluates to the given value.
func (c *Compiler) If(condition *Expr, is bool) Guard {
	switch value, known := condition.decided(); {
	case !known:
		return max(c.Guard, Undecided)
	case value != is:
		return Unreachable
	}
	return c.Guard
}

// Under calls compile under the guard g. It reports whether the code is unreachable and also
// contains a constant that fails, in which case nothing should be derived from the code.
func (c *Compiler) Under(g Guard, compile func()) (void bool) {
	outer, excused := c.Guard, c.excused
	defer func() { c.Guard = outer }()
	c.Guard = g
	compile()
	return g == Unreachable && c.excused > excused
}

// Start returns the start of a text.
func (c *Compiler) Start(s Source) Place { return Place{unit: &unit{Compiler: c, source: s}} }

// Excuses reports whether the failure of a constant at p is deferred to run time.
func (p Place) Excuses() bool {
	if p.unit.Guard == Unguarded {
		return false
	}
	p.unit.excused++
	return true
}

// attempt calls compute, which completes e by evaluating constants. If compute fails in guarded
// code, attempt returns e, which is left to fail at run time.
func (e *Expr) attempt(compute func() *Expr) (result *Expr) {
	defer func() {
		if r := recover(); r != nil {
			if f, ok := r.(failure); !ok || !f.at.Excuses() {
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
