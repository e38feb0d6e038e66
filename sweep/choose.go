package sweep

import (
	"cmp"
	"context"

	"github.com/simnode/simnode/sweep/internal/selection"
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
	// runs has that number for each point.
	runs []int
}

func (c *choiceCourse) verdict(point int) selection.Verdict {
	if c.procedure == nil {
		return selection.Verdict{Status: selection.Undecided}
	}
	return c.procedure.Verdict(point)
}

// isChoosing reports whether the drive follows the rounds of a choice. A part with a fixed share
// lacks the rows of the others, so it leaves all but the first round to the merge.
func (d *Drive) isChoosing() bool { return d.Sweep.Choose != nil && d.Part.Of == 0 }

// runChoice runs rounds until no alternative is open, or those that are have had their most runs.
// All points stay active until then, since one that is beaten may be opened again.
func (d *Drive) runChoice(ctx context.Context) error {
	s := d.Sweep
	open := d.beginChoice()
	for from, to := 0, s.Fewest; from < s.Most; to = s.endOfRoundAfter(from) {
		if err := d.runReplications(ctx, open, from, to); err != nil {
			return err
		}
		if err := d.judge(); err != nil {
			return err
		}
		if open = d.choice.procedure.Open(); len(open) == 0 {
			break
		}
		from = d.choice.runs[open[0]]
	}
	return d.finishChoice()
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
	d.choice.runs = make([]int, len(d.counts))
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
	for _, point := range points {
		d.choice.runs[point] = to
	}
	d.mu.Unlock()
	if err := d.shareReplications(ctx, points, from, to); err != nil {
		return err
	}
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

// judge ends a round.
func (d *Drive) judge() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.choice.procedure == nil {
		goal, err := d.Sweep.choiceGoal(d.firstUnits(), d.scaleOf)
		if err != nil {
			return err
		}
		d.choice.procedure = selection.New(goal, len(d.counts))
	}
	observed := make([]selection.Observed, len(d.counts))
	for point := range observed {
		observed[point] = d.active[point].observedForChoice()
	}
	d.choice.procedure.Judge(observed)
	d.choice.rounds++
	return nil
}

func (d *Drive) finishChoice() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for point := range d.counts {
		t := d.active[point]
		delete(d.active, point)
		d.finished++
		if err := d.recordPoint(point, t.n+t.failed, t); err != nil {
			return err
		}
	}
	return nil
}

// describesPoint reports whether the row of a replication has Units, Own and Fixed. A choice cannot
// do without the units, and with common seeds the first run may fail at every point.
func (s *Sweep) describesPoint(replication int) bool {
	return replication == 0 || (s.Choose != nil && replication < s.Fewest)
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
