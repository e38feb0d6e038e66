package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/results/design"
	"github.com/simnode/simnode/sim"
)

// Fit asks for the values of the factors at which an output is best, or at which series are nearest
// to observations. Either Output or Observed is set.
type Fit struct {
	Output   string
	Maximize bool
	Observed []Observed
	// Survey is the number of points that are spread over the ranges first.
	Survey int
	// Starts is the number of searches, which begin at the best points of the survey.
	Starts int
	// Rounds limits the points of each search.
	Rounds int
	// Tolerance is the share of each range within which a search must settle.
	Tolerance float64
}

// Observed holds the observations of a series.
type Observed struct {
	Series string
	Times  []sim.Duration
	Values []float64
}

func (sr sweepReader) readFit(section *node) {
	n, keys := section.Present("fit"), fitKeys{Starts: 2, Rounds: 200, Tolerance: 0.001}
	if n == nil || !sr.readKeys(n, "sweep.fit", &keys) {
		return
	}
	const help = "write, for example, {minimize: cost} or {observed: cases.csv, series: [infectious]}"
	before := sr.count
	sr.checkFraction("sweep.fit.tolerance", keys.Tolerance, "0.001")
	sr.checkSeries("sweep.fit.series", keys.Series)
	goals := slices.DeleteFunc([]string{keys.Minimize, keys.Maximize, keys.Observed}, func(s string) bool { return s == "" })
	switch {
	case len(goals) != 1:
		sr.reject("sweep.fit", help, "expected exactly one of minimize, maximize and observed")
	case (keys.Observed == "") != (len(keys.Series) == 0):
		sr.reject("sweep.fit", help, "observed and series must be used together")
	case section.Present("common") != nil && !sr.sweep.Common:
		sr.reject("sweep.common", "remove it", "a fit uses the same seeds at every point")
	case keys.Survey > 0 && keys.Survey < keys.Starts:
		sr.reject("sweep.fit.survey", "raise survey or lower starts", "%d is less than starts (%d)", keys.Survey, keys.Starts)
	}
	sr.sweep.Common = true
	sr.sweep.Fit = &Fit{Output: cmp.Or(keys.Minimize, keys.Maximize), Maximize: keys.Maximize != "",
		Survey: keys.Survey, Starts: keys.Starts, Rounds: keys.Rounds, Tolerance: keys.Tolerance}
	if keys.Observed != "" && sr.sweeping && sr.count == before {
		sr.sweep.Fit.Observed = sr.readObserved(n.Present("observed"), keys.Series)
	}
}

func (sr sweepReader) readObserved(n *node, series []string) (list []Observed) {
	columns := []*field{{name: "time", kind: durationField, typ: reflect.TypeFor[sim.Duration](), measure: quantity.NewMeasure("s"),
		time: pointInTime, also: []string{"date", "day", "hour", "minute", "second", "t"}}}
	for _, name := range series {
		c := numberField(name)
		c.optional, c.required = true, true
		c.hasGaps = true
		columns, list = append(columns, c), append(list, Observed{Series: name})
	}
	t := sr.openSweepTable("sweep.fit.observed", n, columns)
	if t == nil {
		return nil
	}
	clock := t.header.columns[0]
	heading := renamed(t.header.cells, t.header.renamings)[clock.at].Text
	if u, is := quantity.SpelledUnit(strings.ToLower(heading)); is && u.Dimension == quantity.Duration && clock.unit == "" {
		clock.setKnownUnit(u)
		clock.unitAssumed = false
	}
	good := t.eachSweepRow(func(row []cell) {
		at := t.readCell(clock, row)
		for i, c := range t.header.columns[1:] {
			if v := t.readCell(c, row); v.IsValid() && at.IsValid() {
				o := &list[i]
				o.Times, o.Values = append(o.Times, sim.Duration(at.Int())), append(o.Values, v.Float())
			}
		}
	})
	for _, o := range list {
		if good && len(o.Values) == 0 {
			t.log.problem(t.header.cells[0].Line, 1, o.Series, faultf("fill it in, or remove it from series", "the column has no values"))
		} else if good && len(list) > 1 && slices.Min(o.Values) == 0 && slices.Max(o.Values) == 0 {
			t.log.problem(t.header.cells[0].Line, 1, o.Series, faultf("remove it from series",
				"all its values are 0, so it cannot be weighed against the other series"))
		}
	}
	return list
}

// countFitPoints checks the factors of a fit, and makes room for its longest course.
func (sr sweepReader) countFitPoints() {
	for _, f := range sr.factors {
		if f.valueRange == nil {
			sr.add(f.at, f.key(), faultf("write, for example, {from: 1, to: 5}", "a fit needs a range"))
		}
	}
	fit := sr.sweep.Fit
	fit.Survey = cmp.Or(fit.Survey, max(16*len(sr.sizes), fit.Starts))
	sr.points = fit.Survey + fit.Starts*fit.Rounds
}

// Position returns where point i of a fit is, with a coordinate from 0 to 1 for each of Axes. It is
// nil in other designs, and for a point after the survey that has not been placed.
func (t *Template) Position(i int) (at []float64) {
	if t.Sweep.Fit == nil {
		return nil
	}
	if placed, is := t.placed.Load(i); is {
		return slices.Clone(placed.([]float64))
	}
	for axis := 0; axis < len(t.first.sizes) && i < t.Sweep.Fit.Survey; axis++ {
		at = append(at, design.Sobol(t.Seed, i, axis))
	}
	return at
}

// Place sets the Position of point i of a fit.
func (t *Template) Place(i int, at []float64) error {
	outside := func(u float64) bool { return !(u >= 0 && u <= 1) }
	if t.Sweep.Fit == nil || i < 0 || i >= t.Points || len(at) != len(t.first.sizes) || slices.ContainsFunc(at, outside) {
		return fmt.Errorf("point %d cannot be placed: expected a point of a fit, and %d coordinates from 0 to 1", i, len(t.first.sizes))
	}
	t.placed.Store(i, slices.Clone(at))
	return nil
}

// levels returns the value of every factor at point i.
func (t *Template) levels(i int) (levels []level, _ error) {
	at := t.Position(i)
	switch {
	case i < 0 || i >= t.Points:
		return nil, fmt.Errorf("there is no point %d: expected 0 to %d", i, t.Points-1)
	case t.Sweep.Fit == nil:
		return t.first.levels(i), nil
	case at == nil:
		return nil, fmt.Errorf("point %d of a fit depends on the runs before it: repeat it with its command in fit.csv", i)
	}
	for _, f := range t.first.factors {
		levels = append(levels, f.sample(at[f.axis]))
	}
	return levels, nil
}
