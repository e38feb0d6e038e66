package wholerun

import (
	"context"
	"runtime"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/sizing/forecast"
)

// scaled is what run --scaling finds for one process with the cores and regions of a layout.
type scaled struct {
	// slices is the processor time of all time slices.
	slices time.Duration
	// events is the computed wall time of the events.
	events time.Duration
}

// runScaled runs a scenario as run --scaling does, and writes its recorded files into dir.
func runScaled(ctx context.Context, request plan.Request, l forecast.Layout, dir string) (scaled, error) {
	runtime.GC()
	cores := l.Nodes * l.Workers
	request.Spec.Regions = l.Regions
	p, err := request.Load(ctx, nil)
	if err != nil {
		return scaled{}, err
	}
	s, err := p.Open(recordOptions(p, dir), saved.Recording{})
	if err != nil {
		return scaled{}, err
	}
	o, err := p.EngineOptions(cores)
	if err != nil {
		return scaled{}, err
	}
	o.Reducer = s.Recorder
	if !p.IsObserved() {
		s.Sink = nil
	}
	o.Ledger = parallel.NewLedger(cores)
	s.Recorder.SetTeam(parallel.Team{Workers: 1, Ledger: o.Ledger})

	mark := cputime.Now()
	out, err := s.Run(ctx, o)
	if err != nil {
		return scaled{}, err
	}
	// The ledger measures wall time, which includes the time that other programs take. So its times
	// are scaled to the share that this process has had.
	wall, alone := cputime.Since(mark)
	share := ratio(alone, wall)
	work := o.Ledger.Close(0)[0].Times
	events := o.Ledger.Elapsed(parallel.Events, parallel.Scheduler, parallel.Cuts, parallel.Merging, parallel.Recording)
	return scaled{
		slices: time.Duration(share * float64(work[parallel.Events]+work[parallel.Scheduler])),
		events: time.Duration(share * float64(events)),
	}, s.Recorder.Finish(out.End)
}
