package spotcheck

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"math"
	"slices"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/stuck"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// A sample aims to cover 1/share of the simulated time. It continues until it has leastEvents, so
	// that a small run is covered completely, and it ends early once it has mostEvents.
	share       = 50
	leastEvents = 30_000
	mostEvents  = 500_000
	// Only wall time shows that handlers are slow. A sample ends after mostWall, or after twice the
	// time of its setup if that is longer. If it has covered its share, it ends after spareWall.
	mostWall  = 250 * time.Millisecond
	spareWall = 50 * time.Millisecond
	// overtime is the factor by which a sample may exceed its time limit to complete its last
	// instant.
	overtime = 4
	// leastHashRate is the bytes of states per second that even a busy machine hashes.
	leastHashRate = 16 << 20
	// maxSeries is the number of series that have a hash of their own.
	maxSeries = 64
)

// Start is what a program computes at the start of a run. It is zero if nothing was computed.
type Start struct {
	// End is the planned end of the run.
	End sim.Time `json:"end,omitempty"`
	// At is the time before which all events are covered.
	At     sim.Time `json:"at,omitempty"`
	Events uint64   `json:"events,omitempty"`
	// Digest, Observations and Results are hashes of a run that is stopped at At.
	Digest       uint64 `json:"digest,omitempty,string"`
	Observations uint64 `json:"observations,omitempty,string"`
	Results      uint64 `json:"results,omitempty,string"`
	// Series has hashes of the times and values of series, by name. They serve where Sample.ByName
	// is missing or cannot be read.
	Series map[string]uint32 `json:"series,omitempty"`

	// byName becomes Sample.ByName.
	byName schema.Hashes
	// startEvents becomes Sample.StartEvents.
	startEvents []byte
}

func (s *Sample) setStart(start Start) {
	s.Start = start
	s.ByName = start.byName
	s.StartEvents = start.startEvents
}

// difference names what differs in a repetition, or returns "".
func (s Start) difference(again Start, withResults bool) string {
	switch {
	case again.At != s.At || again.Events != s.Events || again.Digest != s.Digest:
		return "events or states"
	case again.Observations != s.Observations:
		return "recorded values"
	case again.Results != s.Results && withResults:
		return "results"
	}
	return ""
}

// differingSeries returns the names of the series that have other values in a repetition.
func (s Start) differingSeries(again Start) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Series)) {
		if hash, has := again.Series[name]; has && hash != s.Series[name] {
			names = append(names, name)
		}
	}
	return names
}

// showsSameRun reports whether s covers the whole of a run with the given end, and equals its
// repetition.
func (s Start) showsSameRun(again Start, end sim.Time) bool {
	return end != sim.Never && s.End == end && s.At >= end && s.difference(again, true) == ""
}

// take computes the start of the run. If a handler takes too long or the memory runs out, take tries
// again and ends before that. If it happens at once, or the model fails, the Start is zero.
// room, unless 0, limits the bytes that the handlers may take.
func (sc *Scenario) take(ctx context.Context, room uint64) (Start, error) {
	end := sc.Program.End
	p, err := sc.whole(end)
	if err != nil {
		return Start{}, err
	}
	s, shorter := takeUntil(ctx, p, end, room)
	if shorter == 0 || ctx.Err() != nil {
		return s, nil
	}
	if p, err = sc.whole(end); err != nil {
		return Start{}, err
	}
	s, _ = takeUntil(ctx, p, shorter, room)
	return s, nil
}

// takeUntil computes a Start that ends no later than end. If that takes too much time or memory,
// the Start is zero, and shorter is an end that was reached within the limits.
func takeUntil(ctx context.Context, p *sim.Program, end sim.Time, room uint64) (_ Start, shorter sim.Time) {
	ctx, leave := stuck.Exclude(ctx) // a slow sample is left behind, and holds nothing up
	defer leave()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ctx, stop := footprint.Watch(ctx, footprint.NewGuardWithin(room))
	defer stop()
	began := time.Now()
	r, err := newRun(ctx, p)
	if err != nil {
		return Start{}, 0
	}
	limit := max(mostWall, 2*time.Since(began))
	timer := time.AfterFunc(overtime*limit, cancel)
	defer timer.Stop()
	began = time.Now()
	tooSlow := func(now sim.Time) bool {
		took := time.Since(began)
		return took > limit || (took > spareWall && now >= p.End/share)
	}
	var reached atomic.Int64
	s, err := await(ctx, func() (Start, error) {
		now := sim.Time(0)
		// Events are counted only between steps, whose ends are the same on every machine.
		for now < min(end, r.End()) && !r.hasEnoughEvents(now) && !tooSlow(now) {
			// Doubling the step means that a slow handler costs at most half of the sample.
			until := min(now.Add(sim.Duration(now)+1), end)
			if err := r.advance(ctx, until, tooSlow); err != nil {
				return Start{}, err
			}
			now, _ = r.Now()
			if time.Since(began) <= limit && ctx.Err() == nil {
				reached.Store(int64(now))
			}
		}
		at := min(now, end-1) + 1
		if err := r.advance(ctx, at, func(sim.Time) bool { return false }); err != nil {
			return Start{}, err
		}
		// A sample that is left behind while it hashes its states would keep them beside the run's.
		if garbage.IsHeapLarge() && timer.Stop() {
			timer.Reset(overtime*limit + time.Duration(garbage.HeapBytes()/leastHashRate)*time.Second)
		}
		return r.finish(ctx, at, math.MaxUint64)
	})
	if err != nil && ctx.Err() != nil {
		return Start{}, sim.Time(reached.Load())
	}
	return s, 0
}

// repeat computes was again. If the model fails or has far more events, the Start is zero. The error
// wraps footprint.ErrFull if the memory runs out.
func (sc *Scenario) repeat(ctx context.Context, was Start) (Start, error) {
	p, err := sc.whole(was.End) // a resume may have changed the end
	if err != nil {
		return Start{}, err
	}
	again, err := sc.runUntil(ctx, p, was.At, 4*was.Events+leastEvents)
	if err != nil && !errors.Is(err, footprint.ErrFull) {
		return Start{}, ctx.Err()
	}
	return again, err
}

// runUntil computes a Start that ends at a given time, and also adds it to the given tallies. It
// fails once the run has more than most events, or the memory runs out.
func (sc *Scenario) runUntil(
	ctx context.Context, p *sim.Program, at sim.Time, most uint64, tallies ...*schema.Tally,
) (Start, error) {
	ctx, stop := footprint.Watch(ctx, footprint.NewGuardWithin(sc.room))
	s, err := await(ctx, func() (Start, error) {
		r, err := newRun(ctx, p, tallies...)
		if err != nil {
			return Start{}, err
		}
		return r.finish(ctx, at, most)
	})
	if full := stop(); full != nil {
		return Start{}, full
	}
	return s, err
}

// await returns the result of f. It abandons f when ctx is done, since a handler may never return.
func await(ctx context.Context, f func() (Start, error)) (Start, error) {
	var s Start
	err := errors.New("the model panicked or exited its goroutine")
	done := wait.Go(func() {
		defer func() { _ = recover() }() // The run itself reports what is wrong with the model.
		s, err = f()
	})
	if !wait.For(ctx, done) {
		return Start{}, ctx.Err()
	}
	return s, err
}

// run is a program in one region, and the sink of its observations.
type run struct {
	*host.Stepped
	recorder sim.Sink
	observed *xxhash.Digest
	// series has the sum of the hashes of each series' observations.
	series []uint32
	// tallies begins with the tally that has the program's own names.
	tallies []*schema.Tally
	starts  schema.Starts
}

var errTooManyEvents = errors.New("too many events")

func newRun(ctx context.Context, p *sim.Program, others ...*schema.Tally) (*run, error) {
	tallies := append([]*schema.Tally{schema.NewTally(schema.Of(p))}, others...)
	countEvents(p, tallies)
	simulation, err := host.New(p)
	if err != nil {
		return nil, err
	}
	r := &run{recorder: simulation.Sink, observed: xxhash.New(), tallies: tallies}
	r.series = make([]uint32, min(len(p.Series), maxSeries))
	simulation.Sink = r
	if r.Stepped, err = simulation.InSteps(ctx); err != nil {
		return nil, err
	}
	r.NoteStarts(&r.starts)
	return r, nil
}

// countEvents makes the handlers of a program add their events to the tallies.
func countEvents(p *sim.Program, tallies []*schema.Tally) {
	for number, k := range p.Kinds {
		k.Handlers = slices.Clone(k.Handlers)
		for event, handle := range k.Handlers {
			if handle == nil {
				continue
			}
			k.Handlers[event] = func(c *sim.Context, state unsafe.Pointer, m *sim.Message) {
				for _, t := range tallies {
					t.AddEvent(uint16(number), c.Self(), m)
				}
				handle(c, state, m)
			}
		}
	}
}

// Observe implements sim.Sink.
func (r *run) Observe(obs []sim.Observation) error {
	var b []byte
	for i := range obs {
		o := &obs[i]
		for _, t := range r.tallies {
			t.AddObservation(o)
		}
		b = b[:0]
		for _, x := range [...]uint64{uint64(o.Time), uint64(o.Series), math.Float64bits(o.Value)} {
			b = binary.LittleEndian.AppendUint64(b, x)
		}
		b = append(b, o.Row...)
		_, _ = r.observed.Write(b) // Writing to a hash cannot fail.
		if int(o.Series) < len(r.series) {
			b = binary.LittleEndian.AppendUint64(b[:0], uint64(o.Time))
			b = binary.LittleEndian.AppendUint64(b, math.Float64bits(o.Value))
			r.series[o.Series] += uint32(xxhash.Sum64(b))
		}
	}
	return r.recorder.Observe(obs)
}

func (r *run) hasEnoughEvents(now sim.Time) bool {
	return r.Events() >= mostEvents || (r.Events() >= leastEvents && now >= r.Program.End/share)
}

// advance runs the events before until in batches, and stops early once enough returns true.
func (r *run) advance(ctx context.Context, until sim.Time, enough func(now sim.Time) bool) error {
	for ctx.Err() == nil {
		if now, _ := r.Now(); now >= min(until, r.End()) || enough(now) {
			return nil
		}
		if _, err := r.Run(until, nil); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// finish stops the run at until. It fails once the run has more than most events.
func (r *run) finish(ctx context.Context, until sim.Time, most uint64) (Start, error) {
	err := r.advance(ctx, until, func(sim.Time) bool { return r.Events() > most })
	if err != nil {
		return Start{}, err
	}
	if r.Events() > most {
		return Start{}, errTooManyEvents
	}
	s := Start{Series: map[string]uint32{}}
	s.At, _ = r.Now()
	s.End = r.Program.End
	s.Events = r.Events()
	s.Observations = r.observed.Sum64()
	for i, hash := range r.series {
		s.Series[r.Program.Series[i].Name] = hash
	}
	out, err := r.Finish()
	if err != nil {
		return Start{}, err
	}
	s.Digest = out.Digest
	out.States(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		for _, t := range r.tallies {
			t.AddState(kind, id, state)
		}
		return true
	})
	s.startEvents = r.starts.Schedule().Packed()
	s.byName = r.tallies[0].Hashes()
	// Ignore errors, since a model may have no results this early.
	results, _, _ := summary.Results(out.Final(r.Recorder))
	s.Results = xxhash.Sum64(results)
	return s, nil
}
