package session

import (
	"context"

	"github.com/simnode/simnode/internal/run/plan"
)

// Plan is a scenario that is set up with a user's choices, as Options.Accept receives it. Users may
// read its fields Scenario, Name and Bundle. The rest is for simnode itself.
type Plan = plan.Plan

// Load sets up the scenario in o.File. It returns ErrNotStarted as soon as ctx is done.
func Load(ctx context.Context, o Options) (*Plan, error) { return o.request().Load(ctx, nil) }

// LoadOutline is Load for a process that does not run the scenario. The program of a large one
// lacks the states of its entities.
func LoadOutline(ctx context.Context, o Options) (*Plan, error) {
	return o.request().Load(ctx, plan.Outline)
}

// Pack is Load for a run that is saved or sent elsewhere.
func Pack(ctx context.Context, o Options) (*Plan, error) { return o.request().Pack(ctx, nil) }

// PackOutline is Pack with a plan like that of LoadOutline.
func PackOutline(ctx context.Context, o Options) (*Plan, error) {
	return o.request().Pack(ctx, plan.Outline)
}

// IsSweep reports whether the scenario in o.File is a sweep; see scenario.IsSweep. It returns false
// for a file that cannot be read, and leaves the error to Load.
func IsSweep(ctx context.Context, o Options) bool { return o.request().IsSweep(ctx) }
