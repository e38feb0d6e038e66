package sweep

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Fitted is the best point that a fit has found.
type Fitted struct {
	// Goal is such as "lowest mean of cost".
	Goal  string `json:"goal"`
	Point int    `json:"point"`
	// Params is as in Point.
	Params map[string]any `json:"params"`
	// Objective is the mean of the output, or the distance to the observations.
	Objective Number `json:"objective"`
	Rounds    int    `json:"rounds"`
	// Settled is set if all searches have come to rest within the tolerance.
	Settled bool `json:"settled"`
	// Command repeats the first replication of the point.
	Command string `json:"command"`

	charts []report.Chart
}

// fitWriter is the analysis of a fit.
type fitWriter struct {
	*writer
	// best has the best point of the survey, and then that of each search.
	best []fitPoint
	// progress has a curve for each of them, of the best objective by round.
	progress []report.Curve
	table    *record.Table
	// lowest is the lowest loss so far.
	lowest float64
	// tied has the points with that loss.
	tied  []int
	spans []scenario.Span
}

type fitPoint struct {
	*Point
	fitScore
}

func (w *writer) newFitWriter(dir string) (_ *fitWriter, err error) {
	n := w.Sweep.Fit.Starts + 1
	f := &fitWriter{writer: w, progress: make([]report.Curve, n), lowest: math.Inf(1), spans: w.Sweep.Template.Spans()}
	f.best = slices.Repeat([]fitPoint{{fitScore: fitScore{objective: math.NaN(), loss: math.Inf(1)}}}, n)
	f.table, err = w.newTable(dir, fitFile, columnsLike(0, "round", "search"), columnsLike(0.0, "objective"), columnsLike("", "command"))
	return f, err
}

func (*fitWriter) addRow(Row) {}

func (w *fitWriter) addPoint(ctx context.Context, p *Point) error {
	if w.unfinished[p.Point] {
		return nil
	}
	score, err := w.score(ctx, p.Point)
	if err != nil {
		return err
	}
	if score.loss < w.lowest {
		w.lowest, w.tied = score.loss, nil
	}
	if score.loss == w.lowest {
		w.tied = append(w.tied, p.Point)
	}
	var step fitStep
	if i := p.Point - w.Sweep.Fit.Survey; i >= 0 {
		step = w.course.steps[i]
	}
	best, curve := &w.best[step.search], &w.progress[step.search]
	if score.loss < best.loss {
		*best = fitPoint{new(*p), score}
	}
	curve.Name = fmt.Sprint("search ", step.search)
	curve.Marks = append(curve.Marks, exactMark(float64(step.round), best.objective))
	return w.table.Write(append(w.key(*p), step.round, step.search, score.objective, w.Sweep.Command(p.Point, 0)))
}

func exactMark(x, y float64) report.Mark { return report.Mark{X: x, Y: y, Low: y, High: y} }

func (w *fitWriter) warn(code, format string, args ...any) {
	w.summary.AddWarnings(warning.Markf(code, "sweep.fit", format, args...))
}

func (w *fitWriter) finish(context.Context, string) error {
	fit := w.Sweep.Fit
	goal, measure := "lowest ", "mean of "+fit.Output
	if fit.Maximize {
		goal = "highest "
	} else if fit.Output == "" {
		measure = "distance to the observations"
	}
	best := slices.MinFunc(w.best, func(a, b fitPoint) int { return cmp.Compare(a.loss, b.loss) })
	if best.Point == nil {
		w.warn(warning.DoubtfulFit,
			"nothing was fitted: no finished point has a finite %s; check the ranges, and that the runs produce the values",
			measure)
		return nil
	}
	f := &Fitted{
		Goal: goal + measure, Point: best.Point.Point, Params: best.Params, Objective: Number(best.objective),
		Settled: !w.summary.Partial && w.course.unsettled == 0, Command: w.Sweep.Command(best.Point.Point, 0),
		charts: w.observedCharts(best),
	}
	if steps := w.course.steps; len(steps) > 0 {
		f.Rounds = steps[len(steps)-1].round
		f.charts = append(f.charts, report.Chart{Title: "Best so far", X: report.Axis{Label: "round"},
			Y: report.Axis{Label: cmp.Or(fit.Output, "distance")}, Curves: w.progress[1:min(len(w.progress), 9)]})
	}
	w.summary.Fit = f
	w.warnOfDoubts(f)
	w.warnOfTies(f.Point)
	if best.lacking > 0 {
		w.warn(warning.NotFinite,
			"%d of the %d runs at the best point have no value of %s, and its mean excludes them",
			best.lacking, w.counts[f.Point], fit.Output)
	}
	return nil
}

func (w *fitWriter) warnOfDoubts(f *Fitted) {
	// These are shares of a range.
	const nearEnd, farApart = 0.001, 0.1
	t := w.Sweep.Template
	if n := w.course.unsettled; n > 0 {
		w.warn(warning.DoubtfulFit,
			"%d of the fit's searches did not converge in %d rounds; raise sweep.fit.rounds to continue", n, f.Rounds)
	}
	at, values := t.Position(f.Point), t.Point(f.Point)
	for k, s := range w.spans {
		// A whole number or a step at an end stands for many positions.
		if x := values[k].Number; s.Low < s.High && (x == s.Low || x == s.High || min(at[s.Axis], 1-at[s.Axis]) < nearEnd) {
			w.warn(warning.DoubtfulFit,
				"the best %s is at an end of its range; a better value may lie beyond it", t.Factors[k].Path)
		}
	}
	for _, other := range w.best[1:] {
		if f.Settled && other.Point != nil && slices.Max(w.distances(f.Point, other.Point.Point)) > farApart {
			w.warn(warning.DoubtfulFit,
				"another search ended elsewhere, with %.6g at %s: there may be several optima, too few replications, "+
					"or parameters that the goal does not determine", other.objective, other.Label())
			return
		}
	}
}

// distances returns how far apart two points are in each factor, as a share of its range.
func (w *fitWriter) distances(a, b int) []float64 {
	t, list := w.Sweep.Template, make([]float64, len(w.spans))
	from, to := t.Point(a), t.Point(b)
	for k, s := range w.spans {
		if from[k] != to[k] {
			list[k] = math.Abs(t.Position(a)[s.Axis] - t.Position(b)[s.Axis])
		}
	}
	return list
}

// warnOfTies names the parameters whose best values are arbitrary.
func (w *fitWriter) warnOfTies(best int) {
	t := w.Sweep.Template
	// The last points of a search are close together, and may well tie.
	near := max(0.01, 10*w.Sweep.Fit.Tolerance)
	var open []string
	for k, f := range t.Factors {
		if slices.ContainsFunc(w.tied, func(point int) bool { return w.distances(best, point)[k] > near }) {
			open = append(open, f.Path)
		} else if w.isIdle(k, w.spans[k].Axis) {
			w.warn(warning.DoubtfulFit,
				"changing only %s made no difference where the searches started, so its best value may be "+
					"arbitrary: fix it, or choose a goal that depends on it", f.Path)
		}
	}
	if len(open) > 0 {
		w.warn(warning.DoubtfulFit,
			"%d points tie for best, so the goal does not determine %s; %s lists them all",
			len(w.tied), strings.Join(open, " and "), fitFile)
	}
}

// isIdle reports whether searches have changed a factor alone, and never got another loss by it.
// Each begins with one step from its start along every axis.
func (w *fitWriter) isIdle(factor, axis int) (idle bool) {
	value := func(point int) string { return w.Sweep.Template.Point(point)[factor].Text }
	for _, s := range w.course.searches {
		if step := axis + 1; step < len(s.losses) && value(s.points[step]) != value(s.points[0]) {
			if s.losses[step] != s.losses[0] {
				return false
			}
			idle = true
		}
	}
	return idle
}

// observedCharts compares each series at a point with its observations.
func (w *fitWriter) observedCharts(p fitPoint) (charts []report.Chart) {
	for i, o := range w.Sweep.Fit.Observed {
		axis, unit := timeAxis(max(slices.Max(o.Times), sim.Minute).Seconds()) // never in milliseconds
		curves := []report.Curve{{Name: "mean of the best fit"}, {Name: "observed"}}
		for k := 0; k < len(o.Times); k += len(o.Times)/pagePoints + 1 {
			x, m := o.Times[k].Seconds()/unit, p.simulated[i][k]
			low, high := m.Interval(w.Sweep.Confidence)
			low = stats.CutAtZero(low, m.Min)
			curves[0].Marks = append(curves[0].Marks, report.Mark{X: x, Y: m.Mean, Low: low, High: high})
			curves[1].Marks = append(curves[1].Marks, exactMark(x, o.Values[k]))
		}
		for _, c := range curves {
			slices.SortStableFunc(c.Marks, func(a, b report.Mark) int { return cmp.Compare(a.X, b.X) })
		}
		charts = append(charts, report.Chart{Title: "Fitted and observed " + o.Series,
			X: axis, Y: report.Axis{Label: o.Series}, Curves: curves})
	}
	return charts
}

func (f *Fitted) finding() finding {
	shown := finding{Title: "Best fit", Columns: []string{"Parameter", "Value"},
		Text: fmt.Sprintf("The %s after %d rounds is %.6g. Run it with: %s", f.Goal, f.Rounds, f.Objective, f.Command)}
	for _, path := range slices.Sorted(maps.Keys(f.Params)) {
		shown.Rows = append(shown.Rows, []string{withoutParams(path), fmt.Sprint(f.Params[path])})
	}
	shown.Figures = func() (figures []report.Figure) {
		for _, c := range f.charts {
			figures = append(figures, c.Figure())
		}
		return figures
	}
	return shown
}
