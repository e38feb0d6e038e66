package driving

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// roadsEnding holds the ending that all roads services share. The first service plans it.
type roadsEnding struct{ *roads.Ending }

// fitToRun reports whether the iterations, intervals and trips fit into the run. If the scenario
// has no end, it makes the run last for all iterations, and then until the traffic has arrived.
func fitToRun(slot *platform.Slot, o *roads.Options, demand *roads.Demand) bool {
	b := slot.Builder()
	all := sim.Time(o.Period.Mul(int64(o.Iterations)))
	shared := platform.Shared[roadsEnding](slot)
	if shared.Ending == nil {
		shared.Ending = roads.NewEnding(b, all)
	}
	o.Ending = shared.Ending
	if started := int(max(b.End()-1, 0)/sim.Time(o.Period)) + 1; started < o.Iterations {
		slot.Setting("iterations").Warn(warning.ShortRun,
			"remove the scenario's end, or set it to "+all.String(),
			"the run ends in iteration %d of %d, since each takes %v",
			started, o.Iterations, o.Period)
		o.Iterations = started
	}
	if i := firstLateTrip(o, demand.Trips); i >= 0 && o.Iterations > 1 {
		slot.Setting("period").Errorf("make it longer, with time for the last trips to arrive",
			"trip %d starts at %v, after its iteration has ended",
			demand.Trips[i].Number, demand.Trips[i].Depart)
		return false
	}
	longest := max(b.End().Sub(o.StartOfLast()), min(o.Period, sim.Duration(b.End())))
	if longest > o.Interval.Mul(roads.MaxIntervals) {
		slot.Setting("interval").Errorf("make it longer, or shorten the run",
			"an iteration of %v has more than %d intervals of %v",
			longest, roads.MaxIntervals, o.Interval)
		return false
	}
	missesRun := func(t roads.Trip) bool { return t.Depart >= b.End() }
	if i := slices.IndexFunc(demand.Trips, missesRun); i >= 0 && !o.Ending.Waits() {
		slot.Setting("file").Key().Warn(warning.AfterEnd,
			"remove the scenario's end, or correct the trip's departure",
			"trip %d, and perhaps others, would start at %v, after the end",
			demand.Trips[i].Number, demand.Trips[i].Depart)
	}
	if o.Iterations > 1 && o.UntilGap > 0 {
		slot.Note("up to %d iterations of %v each; at a gap of %g, the traffic skips to the last",
			o.Iterations, o.Period, o.UntilGap)
	} else if o.Iterations > 1 {
		slot.Note("%d iterations of %v each", o.Iterations, o.Period)
	}
	if o.Ending.Waits() {
		slot.Note("the run continues beyond %v if trips are still under way", b.End())
	}
	return true
}
