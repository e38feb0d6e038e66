package sweep

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/stats"
	"github.com/simnode/simnode/summary"
)

const (
	runsFile   = "runs.parquet"
	pointsFile = "points.csv"
	failedFile = "failed.csv"

	maxFailures = 100
	maxSample   = 100_000
	maxDetailed = 50
	maxBins     = 30
)

// Files lists what Write creates, the summary last.
func Files() []string { return []string{runsFile, pointsFile, failedFile, summary.Page, summary.File} }

// writer makes the results, one point at a time.
type writer struct {
	*Drive
	summary              *Summary
	runs, points, failed *record.Table
}

// Write writes the results to a directory, after Run has completed the whole sweep.
func (d *Drive) Write(ctx context.Context, dir string) (*Summary, error) {
	s, t := d.Sweep, d.Sweep.Template
	w := &writer{Drive: d, summary: &Summary{
		Scenario: s.Spec.Name, Title: t.Title, Model: t.Model.Name, Seed: t.Seed, Design: s.Design, Confidence: s.Confidence,
		Outputs: s.order(maps.Keys(d.columns)), Failures: []*Failure{}, Factors: t.Factors,
	}}
	if err := w.writeTables(ctx, dir); err != nil {
		return nil, err
	}
	w.warn()
	page, err := w.summary.Page()
	if err == nil {
		err = summary.WriteFile(dir, summary.Page, page)
	}
	if err != nil {
		return nil, err
	}
	data, err := summary.Encode(w.summary)
	if err != nil {
		return nil, err
	}
	return w.summary, summary.WriteFile(dir, summary.File, data)
}

// order sorts names of outputs: those that the sweep names come first.
func (s *Sweep) order(names iter.Seq[string]) []string {
	rank := func(name string) uint { return uint(slices.Index(s.wanted, name)) }
	return append([]string{}, slices.SortedFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b)) })...)
}

func (w *writer) writeTables(ctx context.Context, dir string) (err error) {
	columns := func(like any, names ...string) (list []record.Column) {
		for _, name := range names {
			list = append(list, record.Column{Name: name, Like: like})
		}
		return list
	}
	key := columns(0, "point")
	for i, like := range w.key(0)[1:] {
		f := w.summary.Factors[i]
		key = append(key, columns(like, strings.TrimSuffix(f.Path+"_"+f.Unit, "_"))...)
	}
	run := slices.Concat(key, columns(0, "replication", "seed"))
	runs := slices.Concat(run, columns(0, "events"), columns("", "digest", "error"))
	for _, name := range w.summary.Outputs {
		runs = append(runs, columns(w.cell(name, false), name)...)
	}
	if w.runs, err = record.NewTable(dir, runsFile, runs); err != nil {
		return err
	}
	defer func() { err = w.runs.Close(err) }()
	if w.points, err = record.NewTable(dir, pointsFile, slices.Concat(key, columns("", "output"), columns(0, "n", "failed"),
		columns(0.0, "mean", "stderr", "low", "high", "min", "p05", "p25", "p50", "p75", "p95", "max"))); err != nil {
		return err
	}
	defer func() { err = w.points.Close(err) }()
	if w.failed, err = record.NewTable(dir, failedFile, slices.Concat(run, columns("", "error", "command"))); err != nil {
		return err
	}
	defer func() { err = w.failed.Close(err) }()
	for point := 0; point < len(w.counts) && err == nil; point++ {
		err = w.writePoint(ctx, point)
	}
	return err
}

// key returns the cells that begin each row of a point.
func (w *writer) key(point int) []any {
	cells := []any{point}
	for i, v := range w.Sweep.Template.Point(point) {
		if cells = append(cells, v.Text); w.summary.Factors[i].Numeric {
			cells[i+1] = v.Number
		}
	}
	return slices.Clip(cells)
}

// cell returns an output in the type of its column.
func (w *writer) cell(name string, value any) any {
	if w.columns[name] {
		return number(value)
	}
	return value
}

func (w *writer) writePoint(ctx context.Context, point int) error {
	s, count, key := w.Sweep, int(w.counts[point]), w.key(point)
	d := &distributions{tally: s.newTally(), samples: map[string][]float64{}}
	if point%((len(w.counts)+maxDetailed-1)/maxDetailed) == 0 {
		d.convergence = map[string][]Estimate{}
	}
	for from := 0; from < count; from += pageSize {
		to := min(from+pageSize, count)
		rows, err := w.Ledger.Read(point, from, to)
		if err == nil && len(rows) != to-from {
			err = fmt.Errorf("rows of point %d have disappeared from the ledger: run the command again", point)
		}
		for i := from; i < to && err == nil; i++ {
			d.add(rows[i], i == count-1)
			err = w.writeRun(key, rows[i])
		}
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	p := Point{Point: point, Params: map[string]any{}, N: d.n, Failed: d.failed, Outputs: map[string]*Output{}, Values: s.Template.Point(point)}
	for i, f := range w.summary.Factors {
		if p.Params[f.Path] = key[i+1]; f.Unit != "" {
			p.Params[f.Path] = p.Values[i].Text
		}
	}
	if len(s.Until) > 0 {
		p.Precise = new(d.excess() <= 1)
	}
	w.summary.Points = append(w.summary.Points, p)
	for _, name := range w.summary.Outputs {
		o := d.output(name)
		p.Outputs[name] = o
		q, cells := o.Quantiles, append(key, name, o.N, p.Failed)
		for _, x := range []Number{o.Mean, o.StdErr, o.Interval[0], o.Interval[1], o.Min, q.P05, q.P25, q.P50, q.P75, q.P95, o.Max} {
			cells = append(cells, float64(x))
		}
		if err := w.points.Write(cells); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) writeRun(key []any, r Row) error {
	seed, _ := w.Sweep.Seed(r.Point, r.Replication)
	key = slices.Clip(append(key, r.Replication, int(seed)))
	cells := append(key, int(r.Events), r.Digest, nil)
	if w.summary.Runs++; r.Error != "" {
		f := w.Sweep.failure(r)
		if w.summary.Failed++; w.summary.Failed <= maxFailures {
			w.summary.Failures = append(w.summary.Failures, f)
		}
		if err := w.failed.Write(append(key, f.Reason, f.Command)); err != nil {
			return err
		}
		cells = append(key, nil, nil, r.Error)
	}
	for _, name := range w.summary.Outputs {
		cells = append(cells, w.cell(name, r.Outputs[name]))
	}
	return w.runs.Write(cells)
}

func (w *writer) warn() {
	s, imprecise := w.summary, 0
	for _, p := range s.Points {
		if p.Precise != nil && !*p.Precise {
			imprecise++
		}
	}
	if imprecise > 0 {
		s.Warnings = append(s.Warnings, fmt.Sprintf("%d of %d points did not reach the precision asked for; raise sweep.most (%d) to continue", imprecise, len(s.Points), w.Sweep.Most))
	}
	if s.Failed > 0 {
		s.Warnings = append(s.Warnings, fmt.Sprintf("%d of %d runs failed and are left out, which biases the statistics if failure depends on the outcome; see %s", s.Failed, s.Runs, failedFile))
	}
	if len(s.Outputs) == 0 && s.Failed < s.Runs {
		s.Warnings = append(s.Warnings, "the model has no numeric results; list its series in sweep.outputs, such as series.NAME.mean")
	}
}

// distributions is a tally that also keeps what quantiles and pictures need.
type distributions struct {
	*tally
	samples map[string][]float64
	// convergence is nil for a point without details. Its next entries are due at due rows.
	convergence map[string][]Estimate
	due         int
}

func (d *distributions) add(r Row, last bool) {
	d.tally.add(r)
	mark := d.convergence != nil && (d.n >= max(d.due, 4) || last)
	if mark {
		d.due = d.n + d.n/8 + 1
	}
	for name, m := range d.outputs {
		if x := number(r.Outputs[name]); !math.IsNaN(x) && len(d.samples[name]) < maxSample {
			d.samples[name] = append(d.samples[name], x)
		}
		if mark {
			d.convergence[name] = append(d.convergence[name], m.estimate(d.sweep.Confidence))
		}
	}
}

func (d *distributions) output(name string) *Output {
	m, sample, nan := cmp.Or(d.outputs[name], &measure{}), d.samples[name], Number(math.NaN())
	o := &Output{Estimate: m.estimate(d.sweep.Confidence), Quantiles: Quantiles{nan, nan, nan, nan, nan}, Min: nan, Max: nan}
	if len(sample) == 0 {
		return o
	}
	slices.Sort(sample)
	q := func(p float64) Number { return Number(stats.Quantile(sample, p)) }
	o.Quantiles = Quantiles{q(0.05), q(0.25), q(0.5), q(0.75), q(0.95)}
	o.Min, o.Max, o.Proportion, o.Convergence = Number(m.runs.Min), Number(m.runs.Max), m.proportion(), d.convergence[name]
	if d.convergence != nil {
		o.Histogram = stats.NewHistogram(sample, maxBins)
	}
	return o
}
