package summary

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// This file warns of a run that declares a steady state, but whose load follows the calendar.

const (
	// manyCycles is the number of cycles from which the incomplete one hardly moves a mean: by less
	// than 2 % of the amplitude.
	manyCycles = 20
	// leastEvidence is the score from which a series counts as repeating. About one in 10,000
	// series of a steady queue reaches it by chance.
	leastEvidence = 3.1

	steadyKey = "record.steady_state"
)

// steadyWarnings says why the long-run means of the report may be wrong.
func (r Run) steadyWarnings(f *sim.Final) []string {
	if !r.Scenario.SteadyState {
		return nil
	}
	for _, review := range []func(*sim.Final, int) string{r.reviewCycles, reviewNight} {
		for series := range f.Program.Series {
			if text := review(f, series); text != "" {
				return []string{text}
			}
		}
	}
	return nil
}

// reviewCycles warns of a series that repeats itself, unless the run has many cycles.
func (r Run) reviewCycles(f *sim.Final, series int) string {
	// A slot is a whole number of the shorter cycles, so that those do not show in it.
	for _, cycle := range []struct {
		name  string
		slots int
		slot  sim.Duration
	}{{"day", 12, 2 * sim.Hour}, {"week", 7, sim.Day}, {"year", 13, 28 * sim.Day}} {
		cycles := int(f.Period()/cycle.slot) / cycle.slots
		if cycles < 2 || cycles >= manyCycles {
			continue
		}
		if repeats(r.slotsOf(f, series, cycle.slot), cycle.slots) {
			return warning.Markf(warning.ShortRun, steadyKey, "%s is set, but series %s repeats "+
				"every %s, so the long-run means depend on when the run ends: run for at least %d %[3]ss "+
				"after the warm-up, or remove the key and use a sweep",
				steadyKey, f.Program.Series[series].Name, cycle.name, manyCycles)
		}
	}
	return ""
}

// reviewNight warns if a mean depends on a detected warm-up that covers hours of the day which do
// not occur again in the run.
func reviewNight(f *sim.Final, series int) string {
	const leastNight = sim.Hour
	if f.WarmUp() > 0 || f.Period() <= leastNight || f.Period() >= 2*sim.Day {
		return ""
	}
	settled := f.Interval(sim.SeriesIndex(series), sim.AutoWarmup, 0.95)
	if settled.Err != nil || settled.Warmup < leastNight {
		return ""
	}
	whole := f.Interval(sim.SeriesIndex(series), 0, 0.95).Mean
	if settled.Low <= whole && whole <= settled.High {
		return ""
	}
	return warning.Mark(warning.WarmUp, steadyKey, fmt.Sprintf("the long-run mean of series %s "+
		"leaves out the first %v as a warm-up, which this run cannot tell from a quiet night or a "+
		"rush hour: if the load is constant, set warm_up; otherwise run for %d days, or remove %s "+
		"and use a sweep",
		f.Program.Series[series].Name, settled.Warmup/sim.Minute*sim.Minute, manyCycles, steadyKey))
}

// slotsOf returns the mean of a series in each whole slot after the warm-up. It returns nil if the
// slots differ by little, or by no more than the bins on their borders can explain.
func (r Run) slotsOf(f *sim.Final, series int, slot sim.Duration) (slots []float64) {
	bins := loadOf(f.Measured.Stats(series))
	_, span := r.Recorder.Intervals(f.Program.End)
	binsPerSecond := float64(len(bins)) / span.Seconds()
	perSlot := fp.Unfused(binsPerSecond * slot.Seconds())
	if perSlot < 1 {
		return nil
	}
	first := fp.Unfused(f.WarmUp().Seconds() * binsPerSecond)
	for i := range int(f.Period() / slot) {
		from := first + fp.Unfused(float64(i)*perSlot)
		to := from + perSlot
		sum := 0.0
		for bin := int(from); float64(bin) < to && bin < len(bins); bin++ {
			sum += fp.Unfused(bins[bin] * (min(to, float64(bin+1)) - max(from, float64(bin))))
		}
		slots = append(slots, sum/perSlot)
	}
	spread := func(values []float64) float64 { return slices.Max(values) - slices.Min(values) }
	if spread(slots) <= max(math.Abs(slots[0])/50, spread(bins[int(first):])/perSlot/2) {
		return nil
	}
	return slots
}

// loadOf returns the bins of a series, or of a sample their counts, since a night may lack values.
func loadOf(stats sim.Stats) []float64 {
	bins := make([]float64, len(stats.Bins))
	for i, value := range stats.Bins {
		if stats.BinCounts != nil {
			bins[i] = float64(stats.BinCounts[i])
		} else if !math.IsNaN(value) {
			bins[i] = value
		}
	}
	return bins
}

// repeats reports whether slots are clearly more like those a whole cycle earlier than like the
// ones in between. In a steady or a drifting series, they only grow less alike with the distance.
func repeats(slots []float64, perCycle int) bool {
	changes := 0
	for i := 1; i < len(slots); i++ {
		if math.Abs(slots[i]-slots[i-1]) > math.Abs(slots[i])/1e9 {
			changes++
		}
	}
	if 2*changes <= len(slots) { // A few rare events may be a cycle apart by chance.
		return false
	}
	// The root keeps single peaks from deciding (Cressie and Hawkins 1980).
	distance := func(lag int) (sum float64) {
		for i := perCycle; i < len(slots); i++ {
			sum += math.Sqrt(math.Abs(slots[i] - slots[i-lag]))
		}
		return sum
	}
	between := 0.0
	for lag := 1; lag < perCycle; lag++ {
		between += distance(lag) / float64(perCycle-1)
	}
	compared := float64(len(slots) - perCycle)
	return distance(perCycle) < between*fp.Exp(-leastEvidence/math.Sqrt(compared))
}
