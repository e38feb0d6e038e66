package sweep

import (
	"cmp"
	"context"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sweep/internal/selection"
	"github.com/simnode/simnode/usage"
)

// A choice gives every alternative its fewest runs. In each round after that, the alternatives that
// are still open get more. Which those are follows from the rows of earlier rounds alone, so whoever
// drives the choice again takes the same course and finds its rows in the ledger.

// choiceCourse is how far a choice has come. Drive.mu guards it.
type choiceCourse struct {
	// procedure is nil until the first round is complete.
	procedure *selection.Procedure
	// rounds counts the rounds that are complete.
	rounds int
	// due is the number of runs that there will be after the present round.
	due int
}

// isChoosing reports whether the drive follows the rounds of a choice. A part lacks the rows of the
// others, so it runs only its share of the first round, and leaves the rest to the merge.
func (d *Drive) isChoosing() bool { return d.Sweep.Choose != nil && d.Part.Of == 0 }

// runChoice runs rounds until no alternative is open, or those that are have had their most runs.
func (d *Drive) runChoice(ctx context.Context) error {
	s := d.Sweep
	open := d.beginChoice()
	for from, to := 0, s.Fewest; len(open) > 0 && from < s.Most; from, to = to, s.endOfRoundAfter(to) {
		if err := d.runReplications(ctx, open, from, to); err != nil {
			return err
		}
		if err := d.judge(to); err != nil {
			return err
		}
		open = d.choice.procedure.Open()
	}
	return nil
}

// endOfRoundAfter returns how many runs the open alternatives have after the round that follows n.
func (s *Sweep) endOfRoundAfter(n int) int {
	per := s.runsPerObservation()
	return min(selection.Next(n/per)*per, s.Most)
}

// beginChoice makes all points active, and returns them.
func (d *Drive) beginChoice() (points []int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for point := range d.counts {
		t := d.Sweep.newTally()
		t.choice = d.Sweep.newChoiceValues()
		d.active[point] = t
		points = append(points, point)
	}
	return points
}

// runReplications adds the replications in [from, to) to the tallies of some active points.
func (d *Drive) runReplications(ctx context.Context, points []int, from, to int) error {
	d.mu.Lock()
	d.choice.due += len(points) * (to - from)
	d.mu.Unlock()
	return d.inParallel(ctx, len(points), func(ctx context.Context, i int) error {
		step := d.Sweep.rowsAtOnce()
		for n := from; n < to && !d.isOvertaken(); n += step {
			if err := d.tallyRange(ctx, d.active[points[i]], points[i], n, min(n+step, to)); err != nil {
				return err
			}
		}
		return nil
	})
}

// judge ends a round, after which the open alternatives have n runs. It finishes the points that are
// decided, and all others too if n is the most.
func (d *Drive) judge(n int) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.Sweep
	if d.choice.procedure == nil {
		goal, err := s.choiceGoal(d.firstUnits())
		if err != nil {
			return err
		}
		d.choice.procedure = selection.New(goal, len(d.counts))
	}
	procedure := d.choice.procedure
	judged := procedure.Undecided()
	observed := make([]selection.Observed, len(d.counts))
	for _, point := range judged {
		observed[point] = d.active[point].observedForChoice()
	}
	procedure.Judge(observed)
	d.choice.rounds++
	for _, point := range judged {
		if procedure.Verdict(point).Status == selection.Undecided && n < s.Most {
			continue
		}
		t := d.active[point]
		delete(d.active, point)
		d.finished++
		if err := d.recordPoint(point, t.n+t.failed, t); err != nil {
			return err
		}
	}
	return nil
}

// firstUnits returns Row.Units of the first point that has any. All points must be active, and d.mu
// must be held.
func (d *Drive) firstUnits() map[string]string {
	for point := range d.counts {
		if units := d.active[point].units; units != nil {
			return units
		}
	}
	return nil
}

// choiceGoal converts the amounts of the choice to the units of their outputs. units is Row.Units.
func (s *Sweep) choiceGoal(units map[string]string) (selection.Goal, error) {
	var problem error
	convert := func(a scenario.Amount, output string) float64 {
		x, err := a.In((&tally{sweep: s, units: units}).unitOf(output))
		if problem == nil && err != nil {
			problem = usage.Errorf("%s: %v", s.Spec.Name, err)
		}
		return x
	}
	c := s.Choose
	goal := selection.Goal{Maximize: c.Maximize, Within: convert(c.Within, c.Output), Confidence: s.Confidence}
	for _, l := range c.Limits {
		limit := selection.Limit{AtLeast: l.AtLeast, Bound: convert(l.Bound, l.Output), Within: convert(l.Within, l.Output)}
		goal.Limits = append(goal.Limits, limit)
	}
	return goal, problem
}

// describesPoint reports whether the row of a replication has Units, Own and Fixed. A choice cannot
// do without the units, and with common seeds the first run may fail at every point.
func (s *Sweep) describesPoint(replication int) bool {
	return replication == 0 || (s.Choose != nil && replication < s.Fewest)
}

// checkChoice refuses amounts in wrong units as soon as a row tells the units.
func (s *Sweep) checkChoice(r Row) error {
	if s.Choose == nil || r.Replication > 0 {
		return nil
	}
	_, err := s.choiceGoal(r.Units)
	return err
}

// choiceValues holds what the runs of a point have given for the outputs of a choice.
type choiceValues struct {
	observations observations
	// infinite has, by output, the sign of the first infinite value.
	infinite map[string]int
}

func (s *Sweep) newChoiceValues() *choiceValues {
	return &choiceValues{observations: s.newObservations(s.Choose.Outputs()), infinite: map[string]int{}}
}

// add includes the next row of a point. It does nothing if v is nil.
func (v *choiceValues) add(s *Sweep, r Row) {
	if v == nil {
		return
	}
	s.observe(v.observations, r)
	for name := range v.observations {
		v.infinite[name] = cmp.Or(v.infinite[name], r.Infinite[name])
	}
}

func (v *choiceValues) sample(output string) selection.Sample {
	o := v.observations[output].settled()
	sample := selection.Sample{Values: o.values, Infinite: v.infinite[output], IsExact: o.isExact()}
	// A number that has only been 0 may turn out to have any size.
	if whole := max(o.whole, 1); o.proportion() || (o.whole > 0 && o.isYesOrNo(whole)) {
		sample.Whole = whole
	}
	return sample
}

func (t *tally) observedForChoice() selection.Observed {
	c := t.sweep.Choose
	o := selection.Observed{Attempts: (t.n + t.failed) / t.sweep.runsPerObservation(), Objective: t.choice.sample(c.Output)}
	for _, l := range c.Limits {
		o.Limited = append(o.Limited, t.choice.sample(l.Output))
	}
	return o
}
