package sim

// AllowSpeculation declares that the model's handlers may run too early and be undone. A run then
// speculates where that is faster. The results are the same either way.
//
// A handler of such a model may be called several times for one event, and a call that is undone
// may lack a message that should have come first. So every handler must
//
//   - change nothing but its entity's state, except through its Context: it does not print, write
//     to a file, exit, or set a variable of the program;
//   - return or panic, even in a state that the model never really reaches.
func (b *Builder) AllowSpeculation() {
	b.mustBeInSetup("AllowSpeculation")
	b.prog.allowsSpeculation = true
}

// AllowsSpeculation reports whether setup has called Builder.AllowSpeculation.
func (p *Program) AllowsSpeculation() bool { return p.allowsSpeculation }
