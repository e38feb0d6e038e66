package wholerun

import (
	"context"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// alone is a finished run in one region, the baseline of all speedups.
type alone struct {
	Times
	digest, events uint64
	dir            string
	costs          handlerCosts
}

// timedRecorder measures the processor time of a recorder, so that it is not charged to the
// handlers.
type timedRecorder struct {
	*record.Recorder
	took time.Duration
}

// Observe implements sim.Sink.
func (r *timedRecorder) Observe(obs []sim.Observation) (err error) {
	r.took += cputime.Of(func() { err = r.Recorder.Observe(obs) })
	return err
}

// runAlone runs a scenario in one region, and writes its results into dir.
func runAlone(ctx context.Context, request plan.Request, dir string) (*alone, error) {
	a := &alone{dir: dir}
	request.Spec.Regions = 1
	mark := cputime.Now()
	p, err := request.Load(ctx, nil)
	if err != nil {
		return nil, err
	}
	s, err := p.Open(recordOptions(p, dir), saved.Recording{})
	if err != nil {
		return nil, err
	}
	o, err := p.EngineOptions(0)
	if err != nil {
		return nil, err
	}
	recorder := &timedRecorder{Recorder: s.Recorder}
	s.Sink = nil
	if p.IsObserved() {
		s.Sink, o.Reducer = recorder, s.Recorder
	}
	a.costs.measure(p.Program)
	a.Setup = cputime.Used(mark)

	mark = cputime.Now()
	out, err := s.Run(ctx, o)
	if err != nil {
		return nil, err
	}
	a.Events = cputime.Used(mark)
	a.digest, a.events = out.Digest, out.Events
	a.costs.scaleTo(a.Events - recorder.took)

	mark = cputime.Now()
	err = conclude(p, s, out, dir, 1, parallel.Team{})
	a.Results = cputime.Used(mark)
	return a, err
}

func recordOptions(p *plan.Plan, dir string) record.Options {
	o := p.RecordOptions(dir, false)
	o.Agents = false
	return o
}

// conclude ends a recording, and writes the results.
func conclude(p *plan.Plan, s *host.Simulation, out *node.Outcome, dir string, regions int, team parallel.Team) error {
	if err := s.Finish(out); err != nil {
		return err
	}
	_, err := p.Summarize(summary.Run{
		Path: dir, Regions: regions, Workers: regions, Recorder: s.Recorder, Outcome: out, Wall: time.Second, Team: team,
	})
	return err
}
