package node

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/sim"
)

const (
	// samplePeriods is the number of periods into which a Sampler divides its wall time.
	samplePeriods = 24
	// periodProbes is about the number of events that it examines in a period.
	periodProbes = 512
)

// ErrSampleTooShort means that a sample has not got far enough to say anything about the rest.
var ErrSampleTooShort = errors.New("the first instants or the first step of simulated time have not ended")

// Sampler runs a program in one region for a limited wall time, and measures what it costs.
type Sampler struct {
	stepper *Stepper
	r       *region
	engine  probingEngine
	// prog is the program with the kinds and weights of its entities, but without their states.
	prog sim.Program
	// starts is the number of start events.
	starts uint64
	sink   timedSink
	// plain holds the region's kinds, and probing the same with handlers that make a probe.
	plain, probing []regionKind
	// expected is the next event in the queue before a probe, as far as that is known.
	expected expectedEvent
	// stride is the number of events between two probes.
	stride uint64
	// probeEvery is the wall time that stride aims at.
	probeEvery time.Duration
	sample     forecast.Sample
	// probes holds those of each period, and open those of the period that is being run.
	probes [][]probe
	open   []probe
	habits map[eventType]*habit
	start  trialStart
	guard  *footprint.Guard
	// room, unless 0, limits the bytes that the sample may take, for tests.
	room uint64
}

// NewSampler sets a program up. Of the options it uses Sink, Trace and Tracks.
func NewSampler(ctx context.Context, p *sim.Program, o Options) (*Sampler, error) {
	s := &Sampler{prog: *p, sink: timedSink{Sink: o.Sink, series: p.Series}, stride: 1, habits: map[eventType]*habit{}}
	s.prog.EntityState, s.prog.Initial = nil, nil
	s.start.prog = s.prog
	s.prog.EntityPos = nil
	s.sample.Clock = stepclock.Of(p)
	for _, kind := range p.EntityKind {
		if p.Kinds[kind].Start != nil {
			s.starts++
		}
	}
	if o.Sink != nil {
		o.Sink = &s.sink
	}
	var err error
	if s.stepper, err = newStepper(ctx, p, Options{Sink: o.Sink, Trace: o.Trace, Tracks: o.Tracks}); err != nil {
		return nil, err
	}
	s.r = s.stepper.r
	s.noteEffects()
	s.plain = s.r.kinds
	s.probing = withHandlers(s.plain, s.probed)
	s.r.load.countWindows(max(p.Limits.Lookahead, 1))
	return s, nil
}

// Run takes the sample. The start events get the wall time limit, or a second if that is more. Then
// it runs for about the limit, and for twice that at most. It ends earlier if the memory runs out.
// It may be called once. When ctx is done it returns at once, even from a handler that does not. An
// error of type *Failure is the model's fault.
func (s *Sampler) Run(ctx context.Context, limit time.Duration) (*forecast.Sample, error) {
	s.probeEvery = limit / samplePeriods / periodProbes
	s.guard = footprint.NewGuardWithin(s.room)
	err := s.runStart(ctx, max(limit, leastStartTime))
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	}
	limited, stop := s.limited(ctx, 2*limit)
	done := wait.Go(func() { err = s.run(limited, limit) }) // a handler may exit its goroutine
	wait.For(ctx, done)
	isCut := limited.Err() != nil
	full := stop()
	switch {
	case ctx.Err() != nil:
		s.stepper.Preempt()
		return nil, ctx.Err()
	case s.sample.Skipped != nil:
		// The model may have failed only for lack of the skipped events.
	case s.r.failure != nil && !isCut: // after a cut, a handler fails if it spawns
		return nil, s.r.failure
	case err != nil && !isCut:
		return nil, err
	case s.sample.Reached() <= sim.Time(s.sample.Clock.First) && s.sample.Reached() < s.stepper.End():
		return nil, s.unstarted(cmp.Or(full, ErrSampleTooShort))
	case !s.hasEnded() && s.sample.HasOnlyBursts():
		return nil, s.unstarted(cmp.Or(full, ErrSampleTooShort))
	case isCut && full == nil && s.sample.IsWithinFirstStep():
		// What was cut off has taken longer than all the phases before it, so they are no guide.
		return nil, s.unstarted(ErrSampleTooShort)
	}
	s.sample.Full = full
	return &s.sample, nil
}

// run runs the periods after that of the start events.
func (s *Sampler) run(ctx context.Context, limit time.Duration) (err error) {
	began := time.Now()
	for err == nil && !s.hasEnded() && (time.Since(began) < limit || s.sample.EndsInBurst()) {
		if time.Since(began) > limit/2 && !s.sample.EndsInBurst() {
			if repeated := s.onlookers(); repeated != nil {
				return s.skim(ctx, repeated, began.Add(limit))
			}
		}
		until := sim.Never
		if end := sim.Time(s.sample.Clock.End); s.sample.Reached() < end {
			until = end // so that the cost of the first phases is known apart from that of events
		}
		err = s.runFor(ctx, s.sample.Reached(), until, limit/samplePeriods)
	}
	return err
}

func (s *Sampler) hasEnded() bool { return s.sample.Reached() >= s.sample.End }

// runFor adds a period that starts at from. It ends at until, or with the first instant that ends
// after the given wall time.
func (s *Sampler) runFor(ctx context.Context, from, until sim.Time, wall time.Duration) error {
	began, events := time.Now(), s.r.events
	err := s.runPeriod(ctx, until, func() sim.Time {
		if s.r.events > events && (time.Since(began) >= wall || s.isTrialStartDue()) {
			return min(until, s.r.now.Add(1))
		}
		return until
	})
	if err != nil {
		return err
	}
	p, prog := &s.sample.Periods[len(s.sample.Periods)-1], s.r.world.prog
	p.From = from
	length := p.To.Sub(from).Seconds()
	p.Windows = min(p.Windows, length/s.r.load.window.Seconds())
	if steps := &prog.Steps; steps.Every > 0 { // regions also wait after an empty phase
		even := s.sample.Clock.Even(p.To).Sub(s.sample.Clock.Even(from))
		p.Windows = max(p.Windows, even.Seconds()/steps.Every.Seconds()*float64(len(steps.Phases)))
	}
	if s.isTrialStartDue() {
		s.takeTrialStart()
	}
	return nil
}

// runPeriod runs the events before bound, which it asks again after each time slice. It adds them
// as a period that lasts until the next event, but not beyond until.
func (s *Sampler) runPeriod(ctx context.Context, until sim.Time, bound func() sim.Time) error {
	r, mark := s.r, cputime.Now()
	events := r.events
	windows := r.load.windows
	sent := s.publications()
	s.sink, s.open = timedSink{Sink: s.sink.Sink, series: s.sink.series}, nil
	for probing := false; r.next() < min(bound(), s.stepper.End()); probing = !probing {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		run := s.runStride
		if probing {
			run = s.runProbe
		}
		if err := run(bound()); err != nil || r.failure != nil {
			return errors.Join(err, s.stepper.Failure())
		}
	}
	wall, alone := cputime.Since(mark)
	recording := time.Duration(float64(alone) * float64(s.sink.took) / float64(max(wall, 1)))
	s.sample.End = s.expectedEnd()
	p := forecast.Period{
		To: min(r.next(), until, s.sample.End), Handlers: alone - recording, Recording: recording,
		Events: r.events - events, Publications: s.publications() - sent, Observations: s.sink.observations, Rows: s.sink.rows,
		Windows: float64(max(r.load.windows-windows, min(r.events-events, 1))), Entities: r.ents.len(), Probes: len(s.open),
	}
	p.Summed = s.sink.summed
	p.Changes, p.Patches = s.engine.changes.take(), s.engine.patches.take()
	p.Population = s.population()
	if r.view != nil {
		p.Published = r.view.count
	}
	s.sample.Periods, s.probes = append(s.sample.Periods, p), append(s.probes, s.open)
	s.markBursts()
	return nil
}

// runStride runs the events between two probes, and adapts their number to the time they took.
func (s *Sampler) runStride(until sim.Time) error {
	began := time.Now()
	err := s.stepper.run(until, s.r.events+s.stride)
	if time.Since(began) < s.probeEvery {
		s.stride = min(s.stride+s.stride/4+1, singleRegionBudget)
	} else {
		s.stride -= s.stride / 4
	}
	return err
}

func (s *Sampler) publications() uint64 {
	if s.r.view == nil {
		return 0
	}
	return uint64(s.r.view.sent.tail)
}

// timedSink counts and times what a sink receives.
type timedSink struct {
	sim.Sink
	series []*sim.SeriesInfo
	took   time.Duration
	// rows and summed are parts of observations; see forecast.Period.
	observations, rows, summed uint64
}

// Observe implements sim.Sink.
func (t *timedSink) Observe(obs []sim.Observation) error {
	began := time.Now()
	for i := range obs {
		switch series := obs[i].Series; {
		case series == sim.TraceSeries || t.series[series].Kind == sim.TableSeries:
			t.rows++
		case t.series[series].Kind != sim.GaugeSeries:
			t.summed++
		}
	}
	err := t.Sink.Observe(obs)
	t.took, t.observations = t.took+time.Since(began), t.observations+uint64(len(obs))
	return err
}

// expectedEnd returns the time up to which a forecast is made.
func (s *Sampler) expectedEnd() sim.Time { return min(s.stepper.End(), s.prog.Horizon(s.r.now)) }
