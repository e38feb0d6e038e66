package driving

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file decides how often the trips are made.

const (
	// usualGap is the default of until_gap, and usualLimit that of iterations with until_gap.
	usualGap   = 0.02
	usualLimit = 50
	// longestPeriod is the limit of the setting period.
	longestPeriod = 100 * sim.Day
)

// planIterations sets the iterations of traffic whose period is set already.
func (set *roadsSettings) planIterations(slot *platform.Slot, o *roads.Options, trips []roads.Trip) {
	o.Iterations = max(set.Iterations, 1)
	o.UntilGap = set.UntilGap
	o.HasGivenIterations = set.Iterations > 0
	if !o.HasGivenIterations && o.UntilGap > 0 {
		o.Iterations = usualLimit
	}
	// Iterations fill the run's time. Beside an end or platforms, only the user can say that the
	// day is meant to repeat.
	isUnsaid := !o.HasGivenIterations && !slot.Setting("until_gap").Exists()
	if isUnsaid && set.Delays == "queues" && slot.HasRunToItself() {
		iterating := *o
		iterating.Iterations = usualLimit
		iterating.UntilGap = usualGap
		if len(trips) > 0 && o.Period <= longestPeriod && firstLateTrip(&iterating, trips) < 0 {
			*o = iterating
		}
	}
	o.OnlyLast = set.Statistics == "last" || (set.Statistics == "" && o.UntilGap > 0)
}

// firstLateTrip returns the index of a trip that starts after the end of its iteration, or -1.
func firstLateTrip(o *roads.Options, trips []roads.Trip) int {
	closing := sim.Time(o.Period - o.ClosingTime())
	return slices.IndexFunc(trips, func(t roads.Trip) bool { return t.Depart >= closing })
}

// lastIterations is shared by all roads services of a scenario.
type lastIterations struct {
	// warmUp is the latest start of a last iteration before which no statistics are kept.
	warmUp sim.Time
	// of names the service that has that iteration.
	of string
}

// checkWarmUp refuses a warm-up that does not fit the iterations of a service that has trips.
func checkWarmUp(slot *platform.Slot, o *roads.Options) {
	lastStart := o.StartOfLast()
	given := slot.World().WarmUp()
	if o.Iterations > 1 && given > 0 && given < sim.Time(o.Period) {
		help := "remove warm_up"
		if !o.OnlyLast {
			help += `, and add "statistics: last" to this service`
		}
		slot.Setting("file").Key().Warn(warning.Refused,
			fmt.Sprintf(`%s; to leave out the start of the last iteration too, write "warm_up: %v"`,
				help, lastStart+given),
			"warm_up covers only the start of the first of %d iterations, so it has no effect on "+
				"the results of %s", o.Iterations, o.Name)
	}
	shared := platform.Shared[lastIterations](slot)
	if o.OnlyLast && lastStart > shared.warmUp {
		*shared = lastIterations{lastStart, o.Name}
	}
	lastsThroughout := func() bool { return o.Iterations == 1 && sim.Time(o.Period) > shared.warmUp }
	slot.Later(func() {
		if lastStart < shared.warmUp && !lastsThroughout() {
			slot.Setting("file").Key().Warn(warning.Refused,
				"give all roads services the same iterations, until_gap and period",
				"the trips of %s start at %v, but statistics count only from the last iteration of %s, at %v",
				o.Name, lastStart, shared.of, shared.warmUp)
		}
	})
}
