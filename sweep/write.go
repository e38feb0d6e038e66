package sweep

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	runsFile   = "runs.parquet"
	pointsFile = "points.csv"
	failedFile = "failed.csv"

	// nameColumn is in the tables of a sweep whose points have names.
	nameColumn = "point_name"

	maxFailures = 100
	maxSample   = 100_000
	maxDetailed = 50
	maxBins     = 30
)

// writer writes the results, one point at a time.
type writer struct {
	*Drive
	summary              *Summary
	runs, points, failed *record.Table
	json                 *summaryFile
	// excerpt is nil unless the summary is brief.
	excerpt  *excerpt
	warned   summaryWarnings
	analyses []analysis
	tidy     *tidyWriter
	// units is Row.Units, once a row has had any.
	units map[string]string
	// renamed holds the warnings about the names of columns.
	renamed []string
	// runCells is the memory for a row of runs.
	runCells []any
	// tables are those that are open.
	tables []*record.Table
}

// Write writes the scenario as it ran and the results to a directory. Call it after Run of the
// whole sweep has returned. If Run did not complete the sweep, the results are partial. The
// tables that the sweep keeps are packed into tables.tar.
func (d *Drive) Write(ctx context.Context, dir string) (*Summary, error) {
	if err := d.recordUnfinished(ctx); err != nil {
		return nil, err
	}
	if err := d.packTables(ctx, dir); err != nil {
		return nil, err
	}
	return d.write(ctx, dir)
}

// writeScenario writes the files from which the sweep can be repeated. builds are those that have
// computed its results, and known has the origins of other programs among them.
func (s *Sweep) writeScenario(dir string, builds []string, known ...version.Origin) error {
	a, err := scenario.BundleAsRun(s.Spec.Bundle, s.Spec.options([]sim.Model{s.Template.Model}))
	if err != nil {
		return err
	}
	a.From = s.Spec.From
	a.Builds = builds
	a.Origins = known
	_, err = a.Write(dir)
	return err
}

func (d *Drive) write(ctx context.Context, dir string) (_ *Summary, err error) {
	w := d.newWriter()
	flows, err := w.compareFlows(ctx, dir)
	if err != nil {
		return nil, err
	}
	if d.HasOutdatedFile {
		w.summary.ExtraFiles = append(w.summary.ExtraFiles, OutdatedFile)
		w.summary.Corrected = computedAgain(d.Review.Corrections(), OutdatedFile)
	}
	if w.json, err = createSummary(dir, w.summary); err != nil {
		return nil, err
	}
	defer w.json.file.Discard()
	if err := w.writeTables(ctx, dir); err != nil {
		return nil, err
	}
	if err := d.Sweep.writeScenario(dir, d.sortedHashes(w.warned.builds), d.knownOrigins()...); err != nil {
		return nil, err
	}
	w.summary.Builds = d.shownBuilds(w.warned.builds)
	_, w.summary.Programs = version.Trace(w.summary.Builds, d.knownOrigins())
	w.summary.declared = d.Sweep.titleSet(d.own, w.units)
	w.summary.Titles = w.summary.declared.Apply(w.summary.Outputs)
	w.summary.AddWarnings(w.warnings(ctx)...)
	if w.excerpt != nil {
		w.excerpt.restore(w.summary)
	}
	if err := w.tidy.describeColumns(dir); err != nil {
		return nil, err
	}
	for _, a := range w.analyses {
		if err := a.finish(ctx, dir); err != nil {
			return nil, err
		}
	}
	flows.finish()
	w.summary.ShownUnits = w.summary.chooseUnits()
	w.summary.Conclusion = w.summary.inUnits(w.summary.ShownUnits).conclude()
	page, err := w.summary.Page()
	if err == nil {
		err = summary.WriteFile(dir, summary.Page, page)
	}
	if err == nil {
		err = w.json.finish(w.summary)
	}
	if err != nil {
		return nil, err
	}
	return w.summary, nil
}

// newWriter returns a writer whose summary lists the points that have runs, so far with only their
// numbers and values.
func (d *Drive) newWriter() *writer {
	s, t := d.Sweep, d.Sweep.Template
	w := &writer{Drive: d, warned: newSummaryWarnings(), summary: &Summary{
		Scenario: s.Spec.Name, Title: t.Title, Model: t.Model.Name, Seed: t.Seed, Design: s.Design,
		Confidence: s.Confidence, Runs: d.runs, Failed: d.failed, Partial: d.finished < d.planned,
		Outputs: s.order(maps.Keys(d.columns), nil), Failures: []*Failure{}, Factors: t.Factors,
		Points: make([]Point, 0, d.finished+len(d.unfinished)), ExtraFiles: s.extraFiles(),
		WarmUp: s.warmUp().Seconds(), Fork: s.describeFork(),
		AcceptWarnings: t.AcceptWarnings, overrides: s.Spec.overrides(),
	}}
	if len(s.KeepTables) > 0 && d.runs > d.failed {
		w.summary.Tables = dataset.Dirs(s.KeepTables)
	}
	if len(d.own) > 0 {
		w.summary.Shown = s.order(maps.Keys(d.columns), d.own)
	}
	for point, count := range d.counts {
		if count > 0 {
			w.summary.Points = append(w.summary.Points, s.newPoint(point))
		}
	}
	w.summary.advised = w.findAnswers()
	if d.Brief && s.Choose == nil { // The points of a choice are few enough, and any may be listed.
		w.excerpt = newExcerpt(w.summary, s.Baseline)
	}
	return w
}

// order sorts the names of outputs. The outputs that the sweep names come first, followed by the
// user's own results.
func (s *Sweep) order(names iter.Seq[string], own []string) []string {
	first := slices.Concat(s.wanted, own)
	rank := func(name string) uint { return uint(slices.Index(first, name)) }
	return append([]string{}, slices.SortedFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b)) })...)
}

// columnsLike returns columns that have the type of like.
func columnsLike(like any, names ...string) (list []record.Column) {
	for _, name := range names {
		list = append(list, record.Column{Name: name, Like: like})
	}
	return list
}

func numberCells(numbers ...Number) []any {
	cells := make([]any, len(numbers))
	for i, x := range numbers {
		cells[i] = float64(x)
	}
	return cells
}

// distributionColumns are those of Output.cells.
func distributionColumns() []record.Column {
	return columnsLike(0.0, "mean", "stderr", "low", "high", "min", "p05", "p25", "p50", "p75", "p95", "max")
}

func (o *Output) cells() []any {
	q := o.Quantiles
	return numberCells(o.Mean, o.StdErr, o.Interval[0], o.Interval[1], o.Min, q.P05, q.P25, q.P50, q.P75, q.P95, o.Max)
}

// keyColumns returns the columns of the cells that key returns.
func (w *writer) keyColumns() []record.Column {
	key := columnsLike(0, "point")
	like := w.key(w.Sweep.newPoint(0))[1:]
	for i, f := range w.summary.Factors {
		key = append(key, columnsLike(like[i], strings.TrimSuffix(f.Path+"_"+f.Unit, "_"))...)
	}
	if w.Sweep.Template.HasNames() {
		key = append(key, columnsLike("", nameColumn)...)
	}
	return key
}

// newTable creates a table whose rows begin with the key of a point. writeTables closes it.
func (w *writer) newTable(dir, name string, columns ...[]record.Column) (*record.Table, error) {
	t, err := record.NewTable(dir, name, append(w.keyColumns(), slices.Concat(columns...)...))
	if err == nil {
		w.tables = append(w.tables, t)
	}
	return t, err
}

func (w *writer) writeTables(ctx context.Context, dir string) (err error) {
	defer func() {
		for _, t := range slices.Backward(w.tables) {
			err = t.Close(err)
		}
	}()
	run := columnsLike(0, "replication", "seed")
	runs := runColumns()
	for i, name := range w.nameOutputs() {
		runs = append(runs, columnsLike(w.cell(w.summary.Outputs[i], false), name)...)
	}
	if w.runs, err = w.newTable(dir, runsFile, runs); err != nil {
		return err
	}
	if w.points, err = w.newTable(dir, pointsFile, columnsLike("", "output"), columnsLike(0, "n", "failed"),
		distributionColumns(), columnsLike(0, "missing", "infinite", "warned"),
		columnsLike(0.0, "nonzero_share_high")); err != nil {
		return err
	}
	if w.failed, err = w.newTable(dir, failedFile, run, columnsLike("", "error", "command")); err != nil {
		return err
	}
	err = w.beginAnalyses(ctx, dir)
	for i := 0; i < len(w.summary.Points) && err == nil; i++ {
		err = w.writePoint(ctx, i)
	}
	return err
}

// key returns the cells that begin each row of a point.
func (w *writer) key(p Point) []any {
	cells := []any{p.Point}
	for i, v := range p.Values {
		cells = append(cells, v.Plain())
		if w.summary.Factors[i].Numeric {
			cells[i+1] = v.Number
		}
	}
	if w.Sweep.Template.HasNames() {
		cells = append(cells, p.Name)
	}
	return slices.Clip(cells)
}

// cell returns an output in the type of its column.
func (w *writer) cell(name string, value any) any {
	if w.columns[name] != booleanOutput {
		return number(value)
	}
	return value
}

// writePoint writes the point that has the given index in the summary.
func (w *writer) writePoint(ctx context.Context, index int) error {
	s, p := w.Sweep, w.summary.Points[index]
	d := &distributions{tally: s.newTally(), samples: map[string][]float64{}}
	if isDetailed(index, len(w.summary.Points)) {
		d.convergence = map[string][]Estimate{}
	}
	count, key := int(w.counts[p.Point]), w.key(p)
	err := w.eachRange(ctx, p.Point, count, func(rows []Row) error {
		return w.addRows(rows, key, d, count-1)
	})
	if err != nil {
		return err
	}
	p.N = d.n
	p.Failed = d.failed
	p.Warned = d.warned
	p.Builds = w.shownBuilds(d.builds)
	p.Warnings = w.warned.endPoint(s.Template.AcceptWarnings)
	p.Params = w.summary.paramsOf(p.Values)
	p.Outputs = map[string]*Output{}
	finished := !w.unfinished[p.Point]
	if len(s.Until) > 0 {
		p.Precise = new(finished && d.precise())
		if finished {
			w.warned.addPrecision(d.tally)
		}
	}
	for _, name := range w.summary.Outputs {
		o := d.output(name)
		w.boundIfUnseen(name, o, d.tally)
		p.Outputs[name] = o
		w.warned.addOutput(name, o, slices.Contains(s.wanted, name) || slices.Contains(w.own, name))
		cells := slices.Concat(key, []any{name, o.N, p.Failed}, o.cells())
		if err := w.points.Write(append(cells, o.Missing, o.Infinite, p.Warned, boundCell(o.NonzeroShareHigh))); err != nil {
			return err
		}
	}
	if s.Split != nil {
		w.warned.addSplit(&p, s.Split.Levels)
	}
	for _, a := range w.analyses {
		if err := a.addPoint(ctx, &p); err != nil {
			return err
		}
	}
	w.summary.Points[index] = p
	if w.excerpt != nil {
		w.summary.Points[index] = w.excerpt.trim(index, p)
	}
	return w.json.add(p)
}

// addRows passes rows of one point to the tables and statistics, which work side by side if the rows
// are many. key is the key of the point, and last is its last replication.
func (w *writer) addRows(rows []Row, key []any, d *distributions, last int) (err error) {
	const manyRows = 64
	var team parallel.Team
	if len(rows) >= manyRows {
		team.Workers = limits.Processors()
	}
	for _, r := range rows {
		if r.complete(w.summary.Outputs); r.Units != nil {
			w.units = r.Units
		}
	}
	writeRuns := func() {
		for i := 0; i < len(rows) && err == nil; i++ {
			err = w.writeRun(key, rows[i])
		}
	}
	analyse := func() {
		for _, r := range rows {
			d.add(r, r.Replication == last)
			w.warned.addRow(r)
			for _, a := range w.analyses {
				a.addRow(r)
			}
		}
	}
	var tidyErr error
	team.Do(writeRuns, func() { tidyErr = w.tidy.writeRows(rows) }, analyse)
	return cmp.Or(err, tidyErr)
}

// isDetailed reports whether the point at index, out of the given number of points, gets histograms
// and convergence curves.
func isDetailed(index, points int) bool { return index%((points+maxDetailed-1)/maxDetailed) == 0 }

func (w *writer) writeRun(key []any, r Row) error {
	seed, _ := w.Sweep.Seed(r.Point, r.Replication)
	cells := append(append(w.runCells[:0], key...), r.Replication, int(seed))
	key = slices.Clip(cells)
	cells = append(cells, int(r.Events), r.Digest, nil)
	if r.Error != "" {
		f := w.Sweep.failure(r)
		if len(w.summary.Failures) < maxFailures {
			w.summary.Failures = append(w.summary.Failures, f)
		}
		if err := w.failed.Write(append(key, f.Reason, f.Command)); err != nil {
			return err
		}
		cells = append(key, nil, nil, r.Error)
	}
	for _, name := range w.summary.Outputs {
		cells = append(cells, w.cell(name, r.output(name)))
	}
	w.runCells = cells
	return w.runs.Write(cells)
}

// distributions is a tally that also keeps what quantiles and pictures need.
type distributions struct {
	*tally
	samples map[string][]float64
	// convergence is nil for a point without details. Its next entries are added when the number of
	// successful runs reaches due.
	convergence map[string][]Estimate
	due         int
	// builds lists the builds that have computed the rows.
	builds []Build
}

func (d *distributions) add(r Row, last bool) {
	d.tally.add(r)
	d.builds = r.addBuilds(d.builds)
	mark := d.convergence != nil && (d.n >= max(d.due, 4) || last)
	if mark {
		d.due = d.n + d.n/8 + 1
	}
	for name := range d.outputs {
		if x := number(r.Outputs[name]); !math.IsNaN(x) && len(d.samples[name]) < maxSample {
			d.samples[name] = append(d.samples[name], x)
		}
		if mark {
			d.convergence[name] = append(d.convergence[name], d.estimate(name))
		}
	}
}

func (d *distributions) output(name string) *Output {
	m, sample := cmp.Or(d.statsOf(name), &outputStats{}), d.samples[name]
	o := new(m.distribution(sample, d.estimate(name)))
	o.Missing, o.Infinite = d.n-o.N-m.infinite, m.infinite
	if d.convergence != nil && len(sample) > 0 {
		o.Convergence = d.convergence[name]
		o.Histogram = stats.NewHistogram(sample, maxBins)
	}
	return o
}
