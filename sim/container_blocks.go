package sim

// CanSpawnAnywhere reports whether Spawn takes any position, as it does without a Limits.Speed.
func (c *Context) CanSpawnAnywhere() bool { return c.shared.prog.Limits.Speed <= 0 }

// Advise adds a line to the warnings of the run, once however often it is called. The line must not
// name an entity or a time, since all different lines are kept.
func (c *Context) Advise(line string) { c.shared.prog.notes.warn("%s", line) }
