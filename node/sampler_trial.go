package node

import (
	"context"
	"os"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/sim"
)

// A sample runs in one region, so it does not show the cost of the scheduler, cuts or merging. A
// trial therefore continues from a moment of the sample in several regions, on one worker and with
// a ledger.

// trialEvents is the number of events that a sample must have for a trial to be worth its time.
const trialEvents = 100_000

// trialStart is the moment from which a trial runs: the middle of the run, or else the end of the
// sample.
type trialStart struct {
	// prog is the program without its initial states and events.
	prog sim.Program
	// taken is set once there has been an attempt to take the image.
	taken bool
	// image is nil until an image has been taken successfully.
	image *Image
	// period is the index of the period that ends with the image.
	period int
	// events is the number of events before the image.
	events uint64
}

// mayStartTrial reports whether the trial's starting image is yet to be taken, and is worth taking.
func (s *Sampler) mayStartTrial() bool {
	return !s.start.taken && s.r.events >= s.starts+trialEvents && !s.prog.NeedsOneRegion()
}

// isTrialStartDue reports whether to take the trial's starting image now, during the sample. With
// very many entities, taking the image would use up the sample's time.
func (s *Sampler) isTrialStartDue() bool {
	return s.mayStartTrial() && s.r.now >= s.prog.Horizon(0)/2 && s.r.ents.len() <= manyEntities
}

// takeTrialStart takes an image at the end of the last period, unless the run is already past that
// time.
func (s *Sampler) takeTrialStart() {
	s.start.taken = true
	at := s.sample.Reached()
	if s.hasEnded() || s.r.now >= at || s.r.failure != nil || s.stepper.run(at, s.r.events) != nil {
		return
	}
	// The image and the trial's regions may each take as much memory as the sample.
	if footprint.Check(2*uint64(max(limits.Resident(os.Getpid()), 0))) != nil {
		return
	}
	if image, err := s.stepper.Image(); err == nil { // a model's own encoding may fail
		s.start.image = image
		s.start.period = len(s.sample.Periods) - 1
		s.start.events = s.r.events
		for _, chunk := range image.Regions[0] {
			s.sample.ImageBytes += uint64(len(chunk.Data))
		}
	}
}

// Try measures the engine's own work in one process of the given layout. limit is the approximate
// wall time to spend. Try must follow Run. o.Ledger must be a new ledger for the layout's workers.
// Try uses o.Reducer, o.Sync and the options that NewSampler uses. It returns nil if the sample is
// too small or cannot be continued, or as soon as ctx is done or the memory runs out.
func (s *Sampler) Try(ctx context.Context, l forecast.Layout, o Options, limit time.Duration) *forecast.Trial {
	ctx, stop := footprint.Watch(ctx, footprint.NewGuard())
	defer stop()
	var trial *forecast.Trial
	if !wait.For(ctx, wait.Go(func() { trial = s.try(ctx, l, o, limit) })) {
		return nil
	}
	return trial
}

func (s *Sampler) try(ctx context.Context, l forecast.Layout, o Options, limit time.Duration) *forecast.Trial {
	if s.mayStartTrial() {
		s.takeTrialStart()
	}
	from := &s.start
	if from.image == nil {
		return nil
	}
	o = Options{
		Sink: o.Sink, Reducer: o.Reducer, Trace: o.Trace, Tracks: o.Tracks, Ledger: o.Ledger,
		Regions: l.Regions, Workers: 1, Sync: o.Sync, Restore: from.image.Restore(), StopWait: limit,
	}
	c, err := prepare(ctx, new(from.prog), o)
	if err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err = c.execute(ctx, o)
	estimates, reached := o.Ledger.Close(0), c.progress().Now
	events := c.w.eventCount() - from.events
	if err != nil || reached <= from.image.At || events == 0 {
		return nil
	}
	return &forecast.Trial{
		Layout:   l,
		After:    from.period,
		Length:   reached.Sub(from.image.At),
		Events:   events,
		Cuts:     c.cuts,
		Rounds:   c.speculation.Rounds,
		Work:     estimates[0],
		Computed: estimates[len(estimates)-2],
	}
}
