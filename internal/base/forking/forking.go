// Package forking takes what a model has declared for forks to the packages that make them, so that
// sim needs no exported name for the engine. Package sim imports it, so its types appear as any.
package forking

import "unsafe"

// Hooks is the part of a program that only a fork uses.
type Hooks struct {
	// Handlers holds the functions that sim.OnFork was given, in order.
	Handlers []Handler
	// Adapters run after Handlers. They come from a Plan, and not from setup.
	Adapters []Handler
	// Params points to the parameters as they were before setup. It is nil in a partial program,
	// and once the program runs.
	Params any
	// SetUp returns the *sim.Program of other parameters. It is nil if Params is.
	SetUp func(params any) (any, error)
	// Planner is nil unless the model itself knows what a fork may change.
	Planner Planner
}

// Handler prepares the entities of one kind for a fork.
type Handler struct {
	Kind uint16
	// Run takes a *sim.Context and the state of an entity.
	Run func(context any, state unsafe.Pointer)
}

// Planner is a scenario that has been set up. It is safe for concurrent use.
type Planner interface {
	// Plan says how the scenario continues a run of another, of the same model, from a sim.Time.
	// Its error names a change that cannot take effect.
	Plan(original Planner, at int64) (Plan, error)
}

// Plan is how a fork takes up the changes to its scenario.
type Plan struct {
	// Changed names the parameters and other values that have changed.
	Changed []string
	// Adapters bring pending events into line with the changes.
	Adapters []Handler
	// Warnings name the changes that may take only part of their effect.
	Warnings []string
}
