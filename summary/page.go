package summary

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/header"
	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// page returns the content of the HTML report.
func (r Run) page(s *Summary, drawn *drawings) (report.Report, error) {
	program := r.Scenario.Program
	own, others, err := s.headline()
	if err != nil {
		return report.Report{}, err
	}
	title := program.Model.Name + ": " + program.Model.Summary
	name := asrun.ShownName(s.Scenario)
	// Such a model says little about what is simulated.
	if program.ResultsInfo() != nil && name != asrun.FromPython {
		title = strings.TrimSuffix(filepath.Base(s.Scenario), filepath.Ext(s.Scenario))
	}
	counted := spans.Run(program.Iterations()).Last()
	horizon := program.Horizon(r.Outcome.End)
	doc := report.Report{
		Title: cmp.Or(r.Scenario.Title, title), Model: s.Model, Scenario: name, Facts: s.facts(), Overrides: setupOverrides(r.Scenario.Set),
		Own: own, Results: s.labelled(others, "", counted, r.titles(s)), End: horizon, Pictures: drawn.pictures, Maps: drawn.maps, ModelPlots: program.Plots,
		Files: r.Recorder.Outputs(), WarmUp: program.WarmUp,
		Iterations: program.Iterations(), Clock: spans.ClockOf(program), Stretch: s.Stretch,
	}
	doc.Params = otherParams(r.Scenario.Settings, doc.Overrides)
	doc.Facts = append(doc.Facts, s.Profile.facts()...)
	if s.SoFar != nil {
		doc.Warnings = []string{s.soFarLine()}
	} else if s.Interrupted {
		doc.Warnings = []string{fmt.Sprintf("The run was interrupted at %v, before its end at %v.", s.End, horizon)}
	}
	for _, line := range s.Warnings {
		if warning.Read(line).CanBias {
			doc.Warnings = append(doc.Warnings, line)
		} else {
			doc.Caveats.Notices = append(doc.Caveats.Notices, line)
		}
	}
	doc.Facts = slices.DeleteFunc(doc.Facts, func(f report.Fact) bool { return f.Name == singleDrawFact })
	if s.Random {
		doc.Caveats.SweepCommand = s.sweepCommand()
	}
	final := r.Outcome.Final(r.Recorder)
	warmUp := cmp.Or(sim.Duration(program.WarmUp), sim.AutoWarmup)
	_, doc.SeriesEnd = r.Recorder.Intervals(horizon)
	for i := range program.Series {
		series := r.shownSeries(i, doc.SeriesEnd)
		if r.Scenario.SteadyState {
			series.LongRun = final.Interval(sim.SeriesIndex(i), warmUp, 0.95)
		}
		doc.Series = append(doc.Series, series)
	}
	r.setAnswerUnits(doc.Series, s)
	titled := r.seriesTitles()
	r.sortSeries(doc.Series, s.answers(maxHeadline), titled)
	titled.apply(&doc)
	doc.Load, doc.Rate = loads(r.Outcome, r.From, program.End)
	doc.Rate = binsUntil(horizon, program.End, doc.Rate)
	for i, bins := range doc.Load {
		doc.Load[i] = binsUntil(horizon, program.End, bins)
	}
	for _, load := range r.Outcome.Regions {
		doc.RegionEvents = append(doc.RegionEvents, load.Events)
		doc.RegionBusy = append(doc.RegionBusy, load.Busy.Seconds())
	}
	if r.Outcome.Map != nil && r.Outcome.Map.Len() > 1 {
		doc.Map, doc.Partitions = r.Outcome.Map.String(), partitions(r.Outcome)
		if program.Space.Kind == sim.Earth {
			for i := range doc.Partitions {
				doc.Partitions[i].Bounds = netdraw.Space(program).Bounds
			}
		}
	}
	return doc, nil
}

// shownSeries returns a series with the bins that the report plots, up to a time.
func (r Run) shownSeries(i int, until sim.Time) report.Series {
	program := r.Scenario.Program
	info := program.Series[i]
	_, span := r.Recorder.Intervals(program.End)
	shown := func(name string, stats sim.Stats) report.Series {
		if info.Kind == sim.CounterSeries || info.Kind == sim.TableSeries {
			stats.Bins = completed(stats.Bins, r.Outcome.End, span)
		}
		stats.Bins = binsUntil(until, span, stats.Bins)
		return report.Series{Name: name, Unit: info.Unit, Doc: info.Doc, Kind: info.Kind, Stats: stats}
	}
	series := shown(info.Name, r.Recorder.Stats(i))
	results := program.ResultsInfo()
	if r.repeatsCounter(i) || (results != nil && slices.Contains(results.Shown.Unplotted, info.Name)) {
		series.Stats.Bins = nil
	}
	for label, stats := range r.Recorder.Curves(i) {
		series.Labels = append(series.Labels, shown(label, stats))
	}
	if series.Labels == nil && spans.Run(program.Iterations()).Throughout(info.Name) {
		for k, stats := range series.Stats.ByLabel[:min(len(series.Stats.ByLabel), len(info.Labels))] {
			series.Labels = append(series.Labels, report.Series{Name: info.Labels[k], Stats: stats})
		}
	}
	return series
}

// setupOverrides returns the overrides to show in the report. It omits those that the summary
// already shows or that a resume may change.
func setupOverrides(set []string) []string {
	return slices.DeleteFunc(slices.Clone(set), func(s string) bool {
		path, _, _ := strings.Cut(s, "=")
		section, _, _ := strings.Cut(strings.TrimSpace(path), ".")
		return slices.Contains([]string{"seed", "end", "pace", "record", "apart"}, section)
	})
}

// otherParams returns the parameters that have a value, apart from those that an override shows.
func otherParams(settings []scenario.Setting, overrides []string) (list []header.Parameter) {
	isShown := map[string]bool{}
	for _, p := range header.Set(overrides) {
		isShown[p.Path] = true
	}
	for _, s := range settings {
		if s.Text != "" && !isShown["params."+s.Name] {
			list = append(list, header.Parameter{Path: s.Name, Value: s.Text})
		}
	}
	return list
}

// Overrides returns the overrides listed in an output directory's report, if it has one. The
// summary does not hold them, so that runs with equal results have equal summaries.
func Overrides(dir string) []string {
	page, _ := os.ReadFile(filepath.Join(dir, Page))
	return report.Overrides(page)
}

// PageBins is the number of intervals into which the report divides a run to show its load; see
// node.Options.Bins.
const PageBins = 288

// loads returns each region's events per bin, and the events per simulated second in each bin. Bins
// that an interrupted run did not finish, and bins that start before from, are NaN.
func loads(out *node.Outcome, from, end sim.Time) (load [][]float64, rate []float64) {
	count := PageBins
	if len(out.Regions) > 0 {
		count = max(count, len(out.Regions[0].Bins))
	}
	width := end.Seconds() / float64(count)
	rate = make([]float64, count)
	for _, r := range out.Regions {
		bins := make([]float64, len(r.Bins))
		for i, n := range r.Bins {
			bins[i] = float64(n)
			rate[i] += float64(n) / width
		}
		load = append(load, completed(bins, out.End, end))
	}
	for i := range rate {
		if float64(i)*width < from.Seconds() {
			rate[i] = math.NaN()
			for _, bins := range load {
				bins[i] = math.NaN()
			}
		}
	}
	return load, completed(rate, out.End, end)
}

// completed returns the counts of equal bins of [0, end), with NaN for the bins that end after
// reached. The count of a part of a bin would look like a sudden fall.
func completed(counts []float64, reached, end sim.Time) []float64 {
	counts = slices.Clone(counts)
	n := sim.Time(len(counts))
	for i := range n {
		if stop := end/n*(i+1) + (end%n*(i+1)+n-1)/n; stop > reached {
			counts[i] = math.NaN()
		}
	}
	return counts
}

// binsUntil returns those of the equal bins of [0, end) that lie before the horizon.
func binsUntil(horizon, end sim.Time, bins []float64) []float64 {
	if horizon >= end {
		return bins
	}
	return bins[:int(math.Round(float64(len(bins))*float64(horizon)/float64(end)))]
}
