package sweep

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/record/mapdraw"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
)

const (
	// affectedRuns is how many runs of a point are set up again to count their affected trips.
	affectedRuns = 5
	// maxMissing is the difference in arrivals, as a share of the affected trips, beyond which two
	// mean times are about different trips.
	maxMissing = 0.05
)

// Delay is how much longer trips take at a point than at the baseline. Times are in seconds.
type Delay struct {
	// Trips is the mean number of trips that arrive at the point.
	Trips Number `json:"trips"`
	// BaselineTrips is that number at the baseline.
	BaselineTrips Number `json:"baseline_trips"`
	// PerTrip is the difference in the mean time of those trips.
	PerTrip Estimate `json:"per_trip"`
	// Affected is the mean number of trips that meet a change in which the two points differ.
	Affected Number `json:"affected"`
	// PerAffected is the delay of all trips together, divided by Affected. It is nil if no trip is
	// affected, or if the points differ too much in the trips that arrive.
	PerAffected *Estimate `json:"per_affected_trip,omitempty"`
	// Margin is that of PerTrip, or nil.
	Margin *Margin `json:"margin,omitempty"`
	// Joint is like Difference.Joint, for PerTrip. It decides the verdict.
	Joint [2]Number `json:"joint_interval"`
}

// hasSameTrips reports whether nearly the same number of trips arrive at both points. A difference
// of one trip is always accepted, since the demand may be rounded.
func (d *Delay) hasSameTrips() bool {
	return math.Abs(float64(d.Trips-d.BaselineTrips)) <= max(1, maxMissing*float64(d.Affected))
}

// hasOtherArrivals reports whether the numbers of trips that arrive at the two points differ by
// more than rounding, which the report then mentions.
func (d *Delay) hasOtherArrivals() bool { return math.Abs(float64(d.Trips-d.BaselineTrips)) > 1 }

// text prints a multiple of the delay per trip.
func (d *Delay) text(factor Number) string {
	text := d.PerTrip.times(factor).String()
	if d.Margin.isWithin() {
		text += fmt.Sprintf(", ±%s from the gaps", report.Rounded(float64(d.Margin.Size*factor)))
	}
	return text
}

func wholeNumber(n Number) string { return report.Number(math.Round(float64(n))) }

// times multiplies an estimate by a positive factor.
func (e Estimate) times(factor Number) Estimate {
	e.Mean *= factor
	e.StdErr *= factor
	e.Interval = [2]Number{e.Interval[0] * factor, e.Interval[1] * factor}
	return e
}

// differingChanges returns the changes to links that only one of two points has. A link that only
// base closes is open at here, so its change is returned with Closed unset.
func differingChanges(here, base *sim.Flows) []sim.FlowChange {
	if here.Changes == nil || base.Changes == nil {
		return nil
	}
	without := func(list, others []sim.FlowChange) []sim.FlowChange {
		isOther := map[sim.FlowChange]bool{}
		for _, c := range others {
			isOther[c] = true
		}
		return slices.DeleteFunc(slices.Clone(list), func(c sim.FlowChange) bool { return isOther[c] })
	}
	now, before := here.Changes(), base.Changes()
	undone := without(before, now)
	for i := range undone {
		undone[i].Closed = false
	}
	return append(without(now, before), undone...)
}

// marksOf returns a mark for each changed link.
func marksOf(changes []sim.FlowChange, here *linkedFlows) (marks []mapdraw.Change) {
	isClosed := map[string]bool{}
	for _, c := range changes {
		isClosed[c.Key] = isClosed[c.Key] || c.Closed
	}
	for _, l := range here.links {
		if closed, changed := isClosed[l.Key]; changed && len(l.Course) > 0 {
			marks = append(marks, mapdraw.Change{Course: l.Course, Closed: closed})
		}
	}
	return marks
}

// delayOf returns the value of FlowComparison.Delay.
func (s *Sweep) delayOf(
	ctx context.Context, here, base *linkedFlows, changes []sim.FlowChange,
) (*Delay, error) {
	if here.tripTime.runs.N == 0 || base.tripTime.runs.N == 0 {
		return nil, nil
	}
	perTrip := s.contrast(here.tripTime, base.tripTime)
	d := &Delay{
		Trips:         Number(here.arrived.runs.Mean),
		BaselineTrips: Number(base.arrived.runs.Mean),
		PerTrip:       s.estimateOf(perTrip),
		Joint:         perTrip.interval(1 - s.risk()),
	}
	d.Margin = marginOf(here.tripTime, base.tripTime, d.PerTrip.Mean, d.Joint)
	// Trips avoid a link where it is worse, so they are counted at the point where it is better.
	for _, point := range []*linkedFlows{base, here} {
		affected, err := s.countAffected(ctx, point, changes)
		if err != nil {
			return nil, err
		}
		d.Affected = max(d.Affected, Number(affected))
	}
	if d.Affected > 0 && d.hasSameTrips() {
		d.PerAffected = new(d.PerTrip.times(d.Trips / d.Affected))
	}
	return d, nil
}

// countAffected returns the mean number of trips that meet changes in the first runs of a point.
func (s *Sweep) countAffected(
	ctx context.Context, point *linkedFlows, changes []sim.FlowChange,
) (float64, error) {
	if len(changes) == 0 || point.network.Flows().Affected == nil {
		return 0, nil
	}
	sum := point.network.Flows().Affected(changes)
	runs := min(len(point.runs), affectedRuns)
	for run := 1; run < runs && ctx.Err() == nil; run++ {
		next, err := s.setUpLinks(point.pointFlows, point.network.Title, run)
		if err != nil {
			return 0, fmt.Errorf("counting the affected trips of point %d: %w", point.point, err)
		}
		sum += next.network.Flows().Affected(changes)
	}
	return sum / float64(runs), ctx.Err()
}

// delays returns a finding for each comparison that has a delay.
func (s *display) delays() (list []finding) {
	for _, c := range s.flows() {
		if c.Delay != nil {
			list = append(list, s.delay(c))
		}
	}
	return list
}

func (s *display) delay(c FlowComparison) finding {
	d := c.Delay
	decisive := cmp.Or(d.Joint, d.PerTrip.Interval) // The summaries of earlier releases have no Joint.
	verdict := "Trip times do not differ clearly from those with"
	if decisive[0] > 0 {
		verdict = "Trips take longer than with"
	} else if decisive[1] < 0 {
		verdict = "Trips take less time than with"
	}
	f := finding{
		Title: fmt.Sprintf("Delay on %s with %s", report.Label(c.Network), report.Label(c.Label)),
		Text: fmt.Sprintf("%s %s%s%s.%s", verdict,
			report.Label(s.Comparison.Label), s.caveat(c.Point, s.Comparison.Baseline),
			d.Margin.markIn(" s per trip"), d.Margin.remedy()),
		Columns: []string{"Delay", "Trips", "Mean [" + s.level() + " interval]"},
	}
	// add adds a row whose estimate is a multiple of the delay per trip.
	add := func(name string, trips, factor Number) {
		f.Rows = append(f.Rows, []string{name, wholeNumber(trips), d.text(factor)})
	}
	add("per trip (s)", d.Trips, 1)
	if d.PerAffected != nil {
		f.Text += " A trip is affected if its fastest route on empty roads meets a change."
		add("per affected trip (s)", d.Affected, d.Trips/d.Affected)
	}
	if d.hasSameTrips() {
		add("in total (h)", d.Trips, d.Trips/3600)
	}
	if own := d.PerTrip.Interval; decisive[0] <= 0 && decisive[1] >= 0 && (own[0] > 0 || own[1] < 0) {
		f.Text += fmt.Sprintf(" The verdict allows for the number of points, which widens the interval per trip to [%s, %s].",
			report.Rounded(float64(decisive[0])), report.Rounded(float64(decisive[1])))
	}
	if d.hasOtherArrivals() {
		f.Text += fmt.Sprintf(" The means cover different trips: %s arrive here, and %s at the baseline.",
			wholeNumber(d.Trips), wholeNumber(d.BaselineTrips))
	}
	return f
}
