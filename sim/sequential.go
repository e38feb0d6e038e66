package sim

// SetSequential is for a model with lookahead 0 and no steps, in which one event often causes
// another at the same time. Observations of one time then count in the order in which they were
// made, instead of by priority and sender, so a gauge keeps the level that was set last. A run that
// asks for several regions gets one and a warning, instead of an error.
//
// With SetStopEvery(1), Context.Stop then ends the run after its instant, and the model may have a
// lookahead too. SetSequential has no effect on any other model with a lookahead, or with steps.
func (b *Builder) SetSequential() {
	b.mustBeInSetup("SetSequential")
	b.prog.sequential = true
}

// IsSequential reports whether Builder.SetSequential has taken effect.
func (p *Program) IsSequential() bool {
	return p.sequential && p.Steps.Every == 0 && (p.Limits.Lookahead == 0 || p.StopEvery == 1)
}

// NeedsOneRegion reports whether the program cannot be divided into regions.
func (p *Program) NeedsOneRegion() bool { return p.Limits.Lookahead == 0 || p.IsSequential() }

// WhyOneRegion says why the program cannot be divided into regions, as a clause that follows
// "because", and what to do about it. Both are empty if it can be divided.
func (p *Program) WhyOneRegion() (reason, remedy string) {
	const askPlan = `let the command "plan" look for a lookahead that pays`
	switch {
	case !p.NeedsOneRegion():
		return "", ""
	case p.Steps.Activation == OneAfterAnother:
		return "its activation is " + string(OneAfterAnother),
			"give the model the activation " + string(InBatches) + ", which comes close to a random order"
	case p.Limits.Lookahead > 0:
		return "it can stop at any instant", askPlan + ", with which it stops up to a thousandth of its length late"
	case p.IsSequential():
		return "it has lookahead 0", askPlan
	}
	return "it has lookahead 0", "give the model a lookahead that holds hundreds of events"
}
