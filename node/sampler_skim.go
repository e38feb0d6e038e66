package node

import (
	"context"
	"math"
	"slices"
	"time"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// The start of a run may say little about the rest, as the night does about a day of traffic. In
// many such models a few events set the load, while most only look on: they repeat at a fixed
// interval, and neither send, publish, spawn nor remove. A Sampler then skims the run: it runs the
// few to the end, and the onlookers only in some periods. Nothing but a forecast comes of that.

const (
	// skimPeriods is the number of periods that are spread over the rest of the run.
	skimPeriods = 12
	// catchUpEvents is the number of events between a gap and the next period.
	catchUpEvents = 256
	// leastProbes is the number of probes from which a type of event is judged.
	leastProbes = 8
	// usualGap is the share of the probes of an onlooker that must have the same interval.
	usualGap = 0.75
	// worthSkipping is the share of all probes that must be onlookers.
	worthSkipping = 0.8
)

// habit is what the probes of one type of event have shown.
type habit struct {
	probes int
	// gaps counts the probes by the time since the entity's last event, where that is known.
	gaps map[sim.Duration]int
	// acts is set if any came from another entity or may have affected one.
	acts   bool
	crowds crowds
}

// learn adds a probe to the habit of its type. gap is 0 if it is not known.
func (s *Sampler) learn(t eventType, gap sim.Duration, acts bool) {
	h := s.habits[t]
	if h == nil {
		h = &habit{gaps: map[sim.Duration]int{}}
		s.habits[t] = h
	}
	h.probes, h.acts = h.probes+1, h.acts || acts
	h.crowds.note(s.r.now, len(s.sample.Periods))
	if gap > 0 && !h.acts {
		h.gaps[gap]++
	}
}

// interval returns the interval of an onlooker, and 0 for any other type of event.
func (h *habit) interval() sim.Duration {
	known := 0
	for _, n := range h.gaps {
		known += n
	}
	for gap, n := range h.gaps { // one at most is usual
		if !h.acts && n >= leastProbes && float64(n) >= usualGap*float64(known) {
			return gap
		}
	}
	return 0
}

// onlookers returns the intervals of the onlookers, or nil if skipping them would gain little.
func (s *Sampler) onlookers() map[eventType]sim.Duration {
	if p := s.r.world.prog; len(p.Tiles) > 0 || p.Steps.Every > 0 {
		return nil // probes do not see writes
	}
	intervals := map[eventType]sim.Duration{}
	all := 0
	skipped := 0
	for t, h := range s.habits {
		if t.event == sim.StartEvent {
			continue
		}
		all += h.probes
		if h.interval() > 0 {
			intervals[t], skipped = h.interval(), skipped+h.probes
		}
	}
	if skipped == 0 || float64(skipped) < worthSkipping*float64(all) {
		return nil
	}
	return intervals
}

// skim adds periods at equal distances over the rest of the run, until the wall time end.
func (s *Sampler) skim(ctx context.Context, intervals map[eventType]sim.Duration, end time.Time) error {
	from := s.sample.Reached()
	step := s.sample.End.Sub(from)/skimPeriods + 1
	// skipping is the wall time that the last gap took.
	var skipping time.Duration
	for left := skimPeriods; left > 0 && !s.hasEnded(); left-- {
		until := min(from.Add(step), s.sample.End)
		wall := max(time.Until(end)/time.Duration(left)-skipping, s.probeEvery*periodProbes/4)
		if err := s.runFor(ctx, from, until, wall); err != nil || left == 1 || until >= s.sample.End {
			return err
		}
		from = until
		if s.sample.Reached() == until {
			continue
		}
		began := time.Now()
		if err := s.skip(ctx, intervals, until); err != nil {
			return err
		}
		if err := s.catchUp(min(until.Add(step/2), s.stepper.End())); err != nil {
			return err
		}
		skipping, s.sample.End = time.Since(began), s.expectedEnd()
		if s.sample.End <= until {
			break
		}
		// A period ends at an event. It must start at one too, or it would seem too quiet.
		if next := s.r.next(); next < min(until.Add(step), s.sample.End) {
			from = next
		}
	}
	return nil
}

// catchUp runs the first events after a gap, whose queries catch up with all that was published in
// it. It ends between two instants, and before a time.
func (s *Sampler) catchUp(before sim.Time) error {
	if err := s.stepper.run(before, s.r.events+catchUpEvents); err != nil {
		return err
	}
	return s.stepper.run(min(s.r.now+1, before), math.MaxUint64)
}

// skip runs up to a time without the onlookers, which go on from then at their usual instants.
func (s *Sampler) skip(ctx context.Context, intervals map[eventType]sim.Duration, until sim.Time) error {
	r := s.r
	s.sample.Skipped = nil
	r.kinds = withHandlers(s.plain, func(t eventType, h sim.Handler) sim.Handler {
		interval := intervals[t]
		if interval == 0 {
			return h
		}
		s.sample.Skipped = append(s.sample.Skipped, r.world.prog.EventName(t.event))
		return func(c *sim.Context, _ unsafe.Pointer, m *sim.Message) {
			c.Again(interval.Mul(int64((until.Sub(m.Time)-1)/interval + 1)))
		}
	})
	defer func() { r.kinds = s.plain }()
	slices.Sort(s.sample.Skipped)
	s.sample.Skipped = slices.Compact(s.sample.Skipped)
	for ctx.Err() == nil && r.failure == nil && r.next() < min(until, s.stepper.End()) {
		if err := s.stepper.run(until, r.events+singleRegionBudget); err != nil {
			return err
		}
	}
	if r.failure != nil {
		return r.failure
	}
	return ctx.Err()
}
