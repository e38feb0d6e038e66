package harness

import (
	"context"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// synthetic is the Scenario of a Job that has only a Program. It records nothing.
type synthetic struct {
	ctx context.Context
	job Job
	// program never runs.
	program *sim.Program
}

func newSynthetic(ctx context.Context, job Job) *synthetic {
	return &synthetic{ctx: ctx, job: job, program: job.Program(0, func(sim.Time, time.Duration) {})}
}

// Spec implements Scenario.
func (s *synthetic) Spec() control.Spec {
	return control.Spec{
		Regions:     choice.FirstRegions(s.program, s.job.Nodes, s.job.Workers),
		Values:      setting.Values{Balance: s.job.Balance},
		Checkpoints: control.Checkpoints{EverySim: s.job.Costs.CheckpointEvery},
	}
}

// NewPart implements Scenario.
func (s *synthetic) NewPart(_ *control.Job, o node.PartOptions, pay Pay) (*node.Part, error) {
	o.Observe = s.job.Costs.RecordedByte > 0
	return node.NewPart(s.ctx, s.job.Program(o.Me, pay), o)
}

func (s *synthetic) Program() *sim.Program                                    { return s.program }
func (s *synthetic) Record([]node.ObservationFrame, sim.Time, []uint64) error { return nil }
func (s *synthetic) Conclude(*node.Outcome) error                             { return nil }
