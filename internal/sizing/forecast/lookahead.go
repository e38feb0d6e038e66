package forecast

import (
	"math"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

// This file judges lookaheads for a run that has none: what they gain, and what they change.

// PayingGain returns the speedup on so many workers that is worth a change of the model.
func PayingGain(workers int) float64 { return min(math.Sqrt(float64(workers)), 2) }

// HopefulLookaheads returns round lookaheads in rising order, without those that hold too little of
// the sampled work to pay even if it divided evenly, and without those that are long beside the run.
func (s *Sample) HopefulLookaheads(workers int) (list []sim.Duration) {
	const leastWindows = 1000
	events, _ := s.Events()
	busy := s.Time(Layout{Nodes: 1, Workers: 1, Regions: 1}, choice.Costs{}).Total()
	for _, d := range []sim.Duration{
		sim.Microsecond, 10 * sim.Microsecond, 100 * sim.Microsecond, sim.Millisecond, 10 * sim.Millisecond,
		100 * sim.Millisecond, sim.Second, 10 * sim.Second, sim.Minute, 10 * sim.Minute, sim.Hour,
	} {
		windows := s.End.Seconds() / d.Seconds()
		work := choice.Work{Events: uint64(min(events, 1e18)), Windows: uint64(min(windows, events, 1e18))}
		work.Busy = time.Duration(sim.FromSeconds(busy))
		// A run takes only as many regions as its windows have work for.
		chooser := choice.Chooser{Costs: choice.Usual(0), Workers: workers, MostRegions: workers}
		regions := chooser.BestRegions(work, workers)
		gain := busy / Rough(work, 1, regions, chooser.Costs).Total()
		if windows >= leastWindows && gain >= PayingGain(workers) {
			list = append(list, d)
		}
	}
	return list
}

// Unbroken returns the time up to which the sample has run all events.
func (s *Sample) Unbroken() (t sim.Time) {
	for _, p := range s.Periods {
		if p.From > t {
			break
		}
		t = p.To
	}
	return t
}

// Overhead returns the factor by which one region takes longer in other, which has a lookahead, than
// in s. The samples reach different times, so it compares the stretch that both have run. A
// lookahead adds events, but no dearer ones: a factor beyond that is due to a busy machine.
func (s *Sample) Overhead(other *Sample) float64 {
	common := min(s.Unbroken(), other.Unbroken())
	seconds, events := s.workUntil(common)
	otherSeconds, otherEvents := other.workUntil(common)
	if seconds == 0 || events == 0 {
		return 1
	}
	return max(min(otherSeconds/seconds, otherEvents/events), 1)
}

func (s *Sample) workUntil(t sim.Time) (seconds, events float64) {
	for _, p := range s.Periods {
		share := 1.0
		if p.To > t {
			share = max(t.Sub(p.From).Seconds(), 0) / max(p.seconds(), sim.Duration(1).Seconds())
		}
		seconds += each(share, p.Handlers+p.Recording)
		events += fp.Unfused(share * float64(p.Events))
	}
	return seconds, events
}

// Shift says how far a change of the model moves an answer, in the unit of the answer.
type Shift struct {
	// Before is the mean without the change.
	Before float64 `json:"before"`
	// The true shift lies within Margin of By.
	By     float64 `json:"by"`
	Margin float64 `json:"margin"`
	// IsReal is set if chance does not explain the shift.
	IsReal bool `json:"real"`
}

// ShiftOf compares the values of an answer for at least two seeds, before and after a change. With
// 95 % confidence, the margins of all of so many answers hold at once.
func ShiftOf(before, after []float64, answers int) Shift {
	const risk, rounding = 0.05, 1e-9
	var was, moved stats.Moments
	for i := range before {
		was.Add(before[i])
		moved.Add(after[i] - before[i])
	}
	_, high := moved.Interval(1 - risk/float64(answers))
	s := Shift{Before: was.Mean, By: moved.Mean, Margin: high - moved.Mean}
	s.IsReal = math.Abs(s.By) > s.Margin+fp.Unfused(rounding*math.Abs(s.Before))
	return s
}
