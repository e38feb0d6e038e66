package session

import (
	"context"
	"errors"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/summary"
)

// SpecOf returns the settings with which a job is set up: its Spec, with the rule version that it
// began with. It uses only the replicated state, so that all members get the same version.
func SpecOf(job *control.Job) control.Spec {
	spec := job.Spec
	sample, _ := spotcheck.Decode[spotcheck.Sample](job.Sample) // The spot check reports the error.
	n := len(job.Checkpoints)
	hasRun := job.Phase.Ended() || (n > 0 && !job.Origin(&job.Checkpoints[n-1]))
	switch {
	case spec.Rules != 0:
	case sample != nil:
		spec.Rules = sample.RuleVersion()
	case hasRun: // Since release 5e4d374, a job logs its sample before its first event.
		spec.Rules = ruleset.Original
	case job.From != nil: // An earlier release has queued it. The spot check tests this guess.
		spec.Rules = ruleset.RoadNetworks
	}
	return spec
}

// rerunByAnyRules is rerun for an output directory, which does not record its rule version. It
// tries each version that makes a difference to the scenario, the newest first.
func (s *Stored) rerunByAnyRules(ctx context.Context, p *Plan, stored *summary.Summary) (*viewJob, error) {
	j, refusal := s.rerun(ctx, p, stored)
	if p.Bundle == nil || !errors.As(refusal, new(digestError)) {
		return j, refusal
	}
	spec := p.Spec
	tried := p.Uncorrected
	for spec.Rules = ruleset.Latest - 1; spec.Rules >= ruleset.Original; spec.Rules-- {
		earlier, err := Unpacker{p.tables}.Unpack(p.Name, p.Bundle, s.Models, spec)
		if err != nil || earlier.Uncorrected == tried {
			continue
		}
		tried = earlier.Uncorrected
		if j, err := s.rerun(ctx, earlier, stored); err == nil {
			s.Notify("warning: " + earlier.Uncorrected)
			return j, nil
		}
	}
	return nil, refusal
}
