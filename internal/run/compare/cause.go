package compare

import (
	"context"
	"errors"

	"github.com/simnode/simnode/internal/host"
)

// chance lists the usual sources of nondeterminism.
const chance = "map iteration, the wall clock, random numbers that do not come from the engine, or a package-level variable"

// cause finds out why the runs differ, by ruling out one explanation after another.
func (c *comparison) cause(ctx context.Context, d *Difference) string {
	if d.Where == "setup" {
		return "setup gives a different result each time: check it for " + chance
	}
	twins := &comparison{setup: c.setup, layouts: []Side{{Regions: 1}, {Regions: 1}}}
	_, err := twins.run(ctx)
	_, unsteady := errors.AsType[*Difference](err)
	if a, b := d.Runs[0], d.Runs[1]; a.Regions == 1 && b.Regions == 1 && !b.Resumed {
		unsteady = true
	}
	switch {
	case d.Where == "results" && unsteady:
		return "all events agree, but the output of the function passed to Results differs: check it for " + chance
	case d.Where == "results":
		return "all events agree, so the function passed to Results reads something besides states and series: " +
			"Final.Regions, or a variable that handlers write; keep such data in a state or a series"
	case unsteady:
		return "even two runs in one region differ, so regions and checkpoints are not the cause: check the model for " + chance
	}
	if flaw := c.stateFlaw(ctx, d); flaw != "" {
		return flaw
	}
	if d.Runs[1].Resumed {
		return "runs without a resume agree, so the model depends on something that a checkpoint does not store: a variable outside " +
			"the state that handlers write, a memo or a revision, " +
			"a slice's capacity, or whether an empty slice is nil; keep everything that changes in the state"
	}
	return "two runs in one region agree, so the result depends on the order in which different entities run: " +
		"check the model for a variable or slice outside the state that handlers write, and keep it in a state"
}

// stateFlaw checks the states at the time of the difference; see sim.Program.StateFlaw.
func (c *comparison) stateFlaw(ctx context.Context, d *Difference) string {
	p, err := c.setup()
	if err != nil {
		return ""
	}
	s, err := host.Unrecorded(p, nil).InSteps(ctx)
	if err != nil || s.StepTo(ctx, d.Time, nil) != nil {
		return ""
	}
	flaw := p.StateFlaw(d.Entity, s.Outcome().States)
	if flaw == "" && s.StepTo(ctx, d.Time.Add(1), nil) == nil {
		flaw = p.StateFlaw(d.Entity, s.Outcome().States)
	}
	return flaw
}
