package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sweep/internal/selection"
	"github.com/simnode/simnode/usage"
)

// This file reads the amounts of a choice, whose meaning only the first runs can tell.

// outputScale is what some runs have shown of an output.
type outputScale struct {
	isBoolean bool
	// exceedsShare is set if a value is below 0 or above 1.
	exceedsShare bool
}

func (s *outputScale) include(m *outputStats) {
	s.isBoolean = s.isBoolean || m.outputType() == booleanOutput
	s.exceedsShare = s.exceedsShare || (m.runs.N > 0 && (m.runs.Min < 0 || m.runs.Max > 1))
}

// scaleOf covers the runs of all points. They must be active, and d.mu must be held.
func (d *Drive) scaleOf(output string) (scale outputScale) {
	for point := range d.counts {
		scale.include(&d.active[point].choice.observations[output].outputStats)
	}
	return scale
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

// checkChoice refuses amounts that do not suit their outputs as soon as a row shows that.
func (s *Sweep) checkChoice(r Row) error {
	if s.Choose == nil || r.Replication > 0 {
		return nil
	}
	_, err := s.choiceGoal(r.Units, func(output string) (scale outputScale) {
		var m outputStats
		m.add(r.Replication, r.output(output))
		scale.include(&m)
		return scale
	})
	return err
}

// choiceGoal converts the amounts of the choice to the units of their outputs. units is Row.Units.
func (s *Sweep) choiceGoal(units map[string]string, scaleOf func(output string) outputScale) (selection.Goal, error) {
	var problem error
	convert := func(a scenario.Amount, output string) float64 {
		x, err := scaleOf(output).convert(a, output, (&tally{sweep: s, units: units}).unitOf(output))
		problem = cmp.Or(problem, err)
		return x
	}
	c := s.Choose
	goal := selection.Goal{Maximize: c.Maximize, Within: convert(c.Within, c.Output), Confidence: s.Confidence}
	goal.MostAttempts = s.Most / s.runsPerObservation()
	for _, l := range c.Limits {
		limit := selection.Limit{AtLeast: l.AtLeast, Bound: convert(l.Bound, l.Output), Within: convert(l.Within, l.Output)}
		goal.Limits = append(goal.Limits, limit)
	}
	if problem = cmp.Or(problem, checkRanges(c.Limits, goal.Limits)); problem != nil {
		return goal, usage.Errorf("%s: %v", s.Spec.Name, problem)
	}
	return goal, nil
}

// convert returns an amount in the unit of an output that has this scale.
func (s outputScale) convert(a scenario.Amount, output, unit string) (float64, error) {
	if s.isBoolean {
		unit = ""
	}
	x, err := a.In(unit)
	isPercentage := strings.HasSuffix(a.Text, titles.Percent)
	isWithin := strings.HasSuffix(a.Key, ".within")
	switch {
	case isPercentage && unit != titles.Percent && (s.exceedsShare || (err != nil && unit != "")):
		return 0, fmt.Errorf("%s: %q is a percentage, but %s is no share; within and limits are absolute, "+
			"so write an amount of %s itself", a.Key, a.Text, output, output)
	case err == nil && s.isBoolean && (x < 0 || x > 1 || (x == 1 && isWithin)):
		example := "5 %"
		if !isPercentage && x > 0 && x < 100 {
			example = a.Text + " %"
		}
		return 0, fmt.Errorf("%s: %q is out of range, since the mean of the boolean %s is a share of the runs, "+
			"from 0 to 1; write a percentage, such as %s", a.Key, a.Text, output, example)
	}
	return x, err
}

// checkRanges refuses two limits of one output that no mean can keep. converted has their bounds.
func checkRanges(limits []scenario.Limit, converted []selection.Limit) error {
	for i, low := range limits {
		j := slices.IndexFunc(limits, func(l scenario.Limit) bool { return l.Output == low.Output && !l.AtLeast })
		if j >= 0 && converted[i].Bound > converted[j].Bound {
			return fmt.Errorf("%s: %s is more than at_most (%s), so no mean can keep both; swap or change them",
				low.Bound.Key, low.Bound.Text, limits[j].Bound.Text)
		}
	}
	return nil
}
