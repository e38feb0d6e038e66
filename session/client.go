package session

import (
	"context"
	"errors"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// ownModel is the model that the client of a job has.
type ownModel struct {
	model sim.Model
	// take returns a sample of the model. The sample is empty if sampling fails.
	take   func(context.Context) spotcheck.Start
	sample *spotcheck.Start
}

// submit sends a submission with a description of this program. Only a node of another build asks
// for a sample, so a client usually runs no handler.
func (m *ownModel) submit(ctx context.Context, c *api.Client, s api.Submission, o *Options) (string, error) {
	client := spotcheck.NewClient(m.model, m.sample)
	client.Allowed = m.allowedBuilds(o)
	s.Client = spotcheck.Encode(client)
	id, err := c.Submit(ctx, s)
	if errors.Is(err, api.ErrSampleWanted) && m.sample == nil {
		m.sample = new(m.take(ctx))
		return m.submit(ctx, c, s, o)
	}
	return id, err
}

// allowedBuilds returns the builds that may run the job, or nil if any may.
func (m *ownModel) allowedBuilds(o *Options) []string {
	if len(o.NodesBuilds) == 0 && arithmetic.IsBuiltIn(m.model) {
		return nil
	}
	return slices.Concat(version.Builds(), o.NodesBuilds)
}

// modelOfRun returns the model of a plan, which may be nil. Taking the sample runs the plan's
// program, which cannot be used afterwards.
func modelOfRun(p *plan.Plan) *ownModel {
	if p == nil {
		return &ownModel{sample: new(spotcheck.Start)} // an archived run has no scenario here to sample
	}
	return &ownModel{model: p.Model, take: p.SampleForClient}
}

func modelOfSweep(s *sweep.Sweep) *ownModel {
	return &ownModel{model: s.Template.Model, take: func(ctx context.Context) spotcheck.Start {
		first := firstRun(ctx, s)
		if first.Program == nil {
			return spotcheck.Start{}
		}
		return first.TakeForClient(ctx)
	}}
}

// firstRun returns the result of firstProgram for a spot check.
func firstRun(ctx context.Context, s *sweep.Sweep) *spotcheck.Scenario {
	setUp := func(sim.Time) (*sim.Program, error) {
		if p := firstProgram(ctx, s); p != nil {
			return p, nil
		}
		return nil, errors.New("the first run of the sweep cannot be set up a second time")
	}
	return &spotcheck.Scenario{Program: firstProgram(ctx, s), SetUp: setUp, Open: true}
}

// firstProgram sets up the first replication of a sweep. It returns nil if that fails or exceeds
// the sweep's timeout, which the replication itself will report.
func firstProgram(ctx context.Context, s *sweep.Sweep) *sim.Program {
	if s.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.Timeout)
		defer cancel()
	}
	var p *sim.Program
	done := wait.Go(func() {
		if setup, o, err := s.Replication(0, 0); err == nil {
			p, _ = setup(o.Seed, o.Antithetic)
		}
	})
	if !wait.For(ctx, done) {
		return nil
	}
	return p
}

// Submitter describes the program that has submitted a job, and the model that the program has.
// Its method Build returns the value for sweep.Drive.Requester.
type Submitter = spotcheck.Client

// DecodeSubmitter reads api.Submission.Client. It returns nil for an empty text.
func DecodeSubmitter(text string) (*Submitter, error) { return spotcheck.Decode[Submitter](text) }

// SweepSubmitter describes this program as the client of a sweep, with a sample of its first run.
func SweepSubmitter(ctx context.Context, s *sweep.Sweep) *Submitter {
	return spotcheck.NewClient(s.Template.Model, new(modelOfSweep(s).take(ctx)))
}

// CheckSweepClient is Plan.CheckClient for a sweep.
func CheckSweepClient(ctx context.Context, s *sweep.Sweep, client *Submitter) error {
	if !client.NeedsRepeat(s.Template.Model) {
		return nil
	}
	first := firstRun(ctx, s)
	if first.Program == nil {
		return ctx.Err()
	}
	return first.CheckClient(ctx, client)
}
