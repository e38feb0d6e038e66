package sim

import "unsafe"

// ForkHooks is the part of a Program that only a fork uses.
type ForkHooks struct {
	// Handlers holds the functions that OnFork was given, and those of resources, in order.
	Handlers []ForkHandler
	// HasOwnHandler is set if the model has called OnFork.
	HasOwnHandler bool
	// Adapters run before Handlers. The fork sets them from its ForkPlan, before the program runs.
	Adapters []ForkHandler
	// Params points to the parameters as they were before setup. It is nil in a partial program,
	// and once the program runs.
	Params any
	// SetUp returns the program for other parameters. It is nil if Params is nil.
	SetUp func(params any) (*Program, error)
	// Planner is what Builder.SetForkPlanner was given, or nil.
	Planner ForkPlanner
}

// ForkHandler prepares the entities of one kind for a fork.
type ForkHandler struct {
	Kind uint16
	Run  func(c *Context, state unsafe.Pointer)
}

// ForkPlanner knows which changes to its scenario a fork can apply. It is safe for concurrent use.
type ForkPlanner interface {
	// Plan returns how this scenario takes over a run of the original scenario at the given time.
	// Both scenarios have the same model. The error names a change that cannot take effect.
	Plan(original ForkPlanner, at Time) (ForkPlan, error)
}

// ForkPlan says how a fork applies the changes to its scenario.
type ForkPlan struct {
	// Changed names the parameters and other values that have changed.
	Changed []string
	// Adapters bring pending events into line with the changes.
	Adapters []ForkHandler
	// Warnings has the findings about the fork, some of which may refuse it.
	Warnings []string
}

// SetForkPlanner lets the model judge the changes of a fork itself. Without a planner, the engine
// compares how the model starts with the old and the new parameters. SetForkPlanner is meant for
// package platform.
func (b *Builder) SetForkPlanner(planner ForkPlanner) {
	b.mustBeInSetup("SetForkPlanner")
	b.prog.Fork.Planner = planner
}

// keepForForks stores in p what a fork needs to find out how other parameters change the setup.
func (in *setupInput) keepForForks(p *Program) {
	model := p.Model
	p.Fork.Params = in.params
	p.Fork.SetUp = func(params any) (*Program, error) {
		return build(in.program(model), cloneParams(params), omitter{}, nil)
	}
}
