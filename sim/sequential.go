package sim

// SetSequential is for a model with lookahead 0 and no steps, in which one event often causes
// another at the same time. Observations of one time then count in the order in which they were
// made, instead of by priority and sender, so a gauge keeps the level that was set last. A run that
// asks for several regions gets one and a warning, instead of an error.
//
// It has no effect on a model with a lookahead or steps.
func (b *Builder) SetSequential() {
	b.mustBeInSetup("SetSequential")
	b.prog.sequential = true
}

// IsSequential reports whether Builder.SetSequential has taken effect.
func (p *Program) IsSequential() bool {
	return p.sequential && p.Limits.Lookahead == 0 && p.Steps.Every == 0
}
