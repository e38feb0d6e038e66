package scenario

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

const (
	chooseKey = "sweep.choose"
	limitsKey = chooseKey + ".limits"

	// A choice compares every pair of alternatives, and keeps their values in memory.
	maxAlternatives = 2000
	maxChoiceRuns   = 100_000
	maxLimits       = 8

	// The defaults of fewest, counted in independent observations, and of most.
	firstStage     = 6
	mostChoiceRuns = 10_000
)

// Choose asks for the point with the best mean of an output, among those that keep some limits.
type Choose struct {
	Output   string
	Maximize bool
	// Within is the difference in Output that does not matter.
	Within Amount
	Limits []Limit
}

// Limit bounds the mean of an output.
type Limit struct {
	Output string
	// AtLeast is set if Bound is the lowest mean that is allowed, and not the highest.
	AtLeast bool
	Bound   Amount
	// Within is the distance from Bound within which a mean may be taken for either side.
	Within Amount
}

// Amount is a value of an output as the user has written it. Only a run tells the output's unit.
type Amount struct {
	// Key is the path of the value in the scenario.
	Key  string
	Text string
}

// In converts the amount to an output's unit, which is empty for a plain number.
func (a Amount) In(unit string) (float64, error) {
	measure := quantity.NewMeasure(unit).AsDuration()
	if unit == "" {
		measure.Percent = quantity.AsFraction
	}
	// A unit such as "hours a year" may be left out, but 0.95 for 95 % is a likely mistake.
	exact, problem := measure.Parse(a.Text, measure.Own() && unit != "%")
	if problem != nil {
		return 0, fmt.Errorf("%s: %v", a.Key, problem)
	}
	x, _ := exact.Float64()
	if math.IsInf(x, 0) || (x == 0 && exact.Sign() != 0) {
		return 0, fmt.Errorf("%s: %s is too large or too small", a.Key, quote(a.Text))
	}
	return x, nil
}

// Outputs returns the output to make best, followed by that of each limit.
func (c *Choose) Outputs() []string {
	names := []string{c.Output}
	for _, l := range c.Limits {
		names = append(names, l.Output)
	}
	return names
}

func (sr sweepReader) readChoose(n *node) {
	var keys chooseKeys
	if n == nil || !sr.readKeys(n, chooseKey, &keys, "limits") {
		return
	}
	if (keys.Minimize == "") == (keys.Maximize == "") {
		sr.reject(chooseKey, "write, for example, {minimize: cost, within: 100}",
			"expected exactly one of minimize and maximize")
		return
	}
	c := &Choose{Output: cmp.Or(keys.Minimize, keys.Maximize), Maximize: keys.Maximize != ""}
	c.Within = sr.readWithin(n, chooseKey, "the difference in "+c.Output+" that does not matter to you")
	sr.sweep.Choose = c
	switch limits := n.Present("limits"); {
	case limits == nil:
	case limits.Kind != yamltree.Mapping:
		sr.reject(limitsKey, "write, for example, {wait: {at_most: 5 min, within: 10 s}}",
			"expected a mapping, not %v", limits.Kind)
	case len(limits.Entries) > maxLimits:
		sr.reject(limitsKey, fmt.Sprintf("limit at most %d", maxLimits), "too many outputs (%d)", len(limits.Entries))
	default:
		for _, e := range limits.Entries {
			sr.readLimit(e.Key, limits.Present(e.Key))
		}
	}
}

// readLimit adds the limits of one output. n is nil if an override has removed them.
func (sr sweepReader) readLimit(output string, n *node) {
	path := join(limitsKey, output)
	var keys limitKeys
	if n == nil || !sr.readKeys(n, path, &keys) {
		return
	}
	if keys.AtMost == "" && keys.AtLeast == "" {
		sr.add(n.At, path, faultf("write, for example, {at_most: 5 min, within: 10 s}", "expected at_most or at_least"))
		return
	}
	within := sr.readWithin(n, path, "how near to the limit a mean of "+output+" may be taken for either side")
	for _, key := range []string{"at_least", "at_most"} {
		if bound := n.Present(key); bound != nil {
			limit := Limit{Output: output, AtLeast: key == "at_least", Within: within}
			limit.Bound = Amount{Key: join(path, key), Text: bound.Text}
			sr.sweep.Choose.Limits = append(sr.sweep.Choose.Limits, limit)
		}
	}
}

// readWithin reads the key within of a mapping. It has no default, since no share of a value suits
// both a wait of 5 min and an availability of 99.9 %.
func (sr sweepReader) readWithin(parent *node, path, meaning string) Amount {
	n := parent.Present("within")
	if n == nil {
		sr.add(parent.At, path, faultf("add within: "+meaning, "within is missing"))
		return Amount{}
	}
	amount := Amount{Key: join(path, "within"), Text: n.Text}
	numeral := quantity.NewNumeral(n.Text)
	if numeral.Sign == "-" || !strings.ContainsAny(numeral.Body+numeral.Rest, "123456789") {
		sr.add(n.At, amount.Key, faultf("state "+meaning, "expected more than 0, not %s", quote(n.Text)))
	}
	return amount
}

// readChoiceRuns sets the runs of the first stage, and the most that an alternative gets. A number
// of replications is the latter, so that a choice can be added to any sweep.
func (sr sweepReader) readChoiceRuns(keys sweepKeys) {
	s := &sr.sweep
	first := firstStage
	if s.Antithetic {
		first *= 2
	}
	s.Most = cmp.Or(keys.Most, keys.Replications, max(keys.Fewest, mostChoiceRuns))
	s.Fewest = cmp.Or(keys.Fewest, min(first, s.Most))
	switch {
	case s.Until != nil:
		sr.reject("sweep.until", "remove it, or set it to null", "cannot be combined with choose, which decides when to stop")
	case keys.Round > 0:
		sr.reject("sweep.round", "remove it", "has no effect with choose, whose rounds grow")
	case keys.Most > 0 && keys.Replications > 0:
		sr.reject("sweep.replications", "keep one", "with choose, it means the same as most")
	case s.Most > maxChoiceRuns:
		sr.reject(chooseKey, fmt.Sprintf("allow at most %d", maxChoiceRuns), "%d runs of each alternative are too many", s.Most)
	case s.Fewest > s.Most:
		sr.reject("sweep.fewest", "lower fewest or raise most", "%d is more than most (%d)", s.Fewest, s.Most)
	}
}

// checkAlternatives refuses a choice among points that are no list of alternatives.
func (sr sweepReader) checkAlternatives() {
	switch {
	case sr.sweep.Choose == nil:
	case sr.sweep.Design == fitDesign:
		sr.reject(chooseKey, "keep one", "cannot be combined with fit, which has no alternatives to choose from")
	case sr.hasDistribution():
		sr.rejectComparisonOfDraws(chooseKey)
	case !sr.sweep.combines():
		sr.reject(chooseKey, "remove design and points, and list the alternatives under vary or in a table",
			"design %s samples its values, and has no alternatives to choose from", sr.sweep.Design)
	case sr.sweep.Baseline != nil:
		sr.reject(baselineKey, "remove it, or set it to null", "cannot be combined with choose, which gives the points unequal runs")
	case !sr.sweeping:
	case sr.points < 2:
		sr.reject(chooseKey, "list the alternatives under vary or in a table", "there is only one point")
	case sr.points > maxAlternatives:
		sr.reject(chooseKey, fmt.Sprintf("list at most %d, or search ranges with fit", maxAlternatives),
			"%d alternatives are too many", sr.points)
	}
}

// limitSteps splits what follows limitsKey in the path of an override. The name of an output stays in
// one piece.
func limitSteps(rest string) []string {
	steps := strings.Split(limitsKey, ".")
	for _, key := range []string{"at_most", "at_least", "within"} {
		if output, ok := strings.CutSuffix(rest, "."+key); ok {
			return append(steps, output, key)
		}
	}
	return append(steps, rest)
}
