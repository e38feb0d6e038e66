package report

import (
	"bufio"
	"cmp"
	_ "embed" // the page
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/formats/header"
	"github.com/simnode/simnode/internal/formats/opening"
	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// Report is the content of the page. The section for an empty field is omitted.
type Report struct {
	// Title is the run's title. Model and Scenario are the names of its model and scenario.
	Title, Model, Scenario string
	// Overrides are the overrides of the scenario, as "path=value".
	Overrides []string
	// Params are the parameters that no override has set.
	Params []header.Parameter
	// Facts are the lines of the summary, in display order.
	Facts []Fact
	// Own are the results of the first screen, such as those that the user has defined.
	Own []Fact
	// Results are the model's results, of any type that encoding/json can encode.
	Results any
	// Warnings are shown at the top.
	Warnings []string
	// Caveats has the other warnings, and says whether the run is one random draw.
	Caveats opening.Caveats
	// Files are the names of the recorded files, to which the page refers for what it omits.
	Files []string
	// Series are the observed series, in display order.
	Series []Series
	// ModelPlots are the plots of those series that the model defines.
	ModelPlots []sim.Plot
	// End is the end of the simulated time that the bins of Series, Rate and Load divide equally.
	End sim.Time
	// SeriesEnd, unless 0, replaces End for the bins of Series.
	SeriesEnd sim.Time
	// WarmUp is the time from which statistics count. Plots shade the time before it.
	WarmUp sim.Time
	// Iterations is what sim.Program.Iterations returns. Plots show the last iteration, unless
	// their series covers another.
	Iterations []sim.Iterations
	// Clock gives plots their dates and times of day.
	Clock spans.Clock
	// Stretch, unless nil, heads the page, and plots shade its spans.
	Stretch *stretched.Account
	// Rate is the number of events per simulated second in each bin, over all regions.
	Rate []float64
	// Load is, for each region, the number of events in each bin.
	Load [][]float64
	// RegionEvents is the number of events of each region.
	RegionEvents []uint64
	// RegionBusy is the wall time in seconds that each region spent on events.
	RegionBusy []float64
	// Map is a text picture of the partition.
	Map string
	// Partitions are drawn after the plots of load.
	Partitions []Partition
	// Pictures are the pictures that the model drew. The page opens with the first.
	Pictures []sim.Picture
	// Maps are shown after the pictures.
	Maps []Map
}

// Fact is one line of the summary.
type Fact struct {
	Name, Value string
	// Doc is a sentence that explains the value, or empty.
	Doc string
}

// Series is an observed series with its statistics.
type Series struct {
	Name, Unit, Doc string
	Kind            sim.SeriesKind
	Stats           sim.Stats
	// LongRun is the confidence interval of the long-run mean. It is shown only if High > Low.
	// Otherwise the page names the series with the interval's error, if there is one.
	LongRun sim.Interval
	// Labels holds the series of each label, under the label's name, if those are to be plotted:
	// over time if they have bins, and side by side if they number the iterations.
	Labels []Series
	// AnswerUnit is the unit in which a result of the series is given, such as "h" for a series in
	// seconds, "1/d" for a counter or "%" for a share. The page shows the series in it. If it is
	// empty, the page chooses a unit that suits the values.
	AnswerUnit titles.Unit
}

//go:embed page.html
var page string

//go:embed layout.html
var layout string

// Template parses a page in the style of the report. It may use the templates "head" (with a
// title), "header", "facts", "figure" and "note", and the functions clip and breaks, which shorten
// long text.
func Template(text string) (*template.Template, error) {
	functions := template.FuncMap{"breaks": breaks, "clip": clip, "style": style, "parameterTable": newParameterTable}
	return template.New("page").Funcs(functions).Parse(layout + text)
}

// pageTemplate is parsed once, since a process may write the reports of many small runs.
var pageTemplate = sync.OnceValues(func() (*template.Template, error) { return Template(page) })

// style returns the CSS variables of the page's light mode, most of which the pictures share.
func style() template.CSS {
	return template.CSS(fmt.Sprintf("--typeface: %s; --text: %dpx; --ink: %v; --paper: %v; --rule: %v; --accent: %v; --alarm: %v;"+
		" --quiet: #5c6670; --card: #f5f7f9; --grid: #e3e7eb;",
		picture.Typeface, picture.TextSize, picture.Ink, picture.Paper, picture.Rule, picture.Category(0), picture.Alarm))
}

// Write writes the page to w, which is the only source of errors. Results that JSON cannot encode
// (NaN, an infinity) are replaced by a note.
func Write(w io.Writer, r Report) error {
	t, err := pageTemplate()
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	b := bufio.NewWriterSize(w, 32<<10)
	v := newView(r)
	if err := t.Execute(b, v); err != nil {
		return fmt.Errorf("report: %w", err)
	}
	_, _ = b.WriteString(v.asData().Line()) // Flush returns the error
	if err := b.Flush(); err != nil {
		return fmt.Errorf("report: %w", err)
	}
	return nil
}

// breaks clips and escapes text, and allows a line break after each slash.
func breaks(text string) template.HTML {
	// The conversion is safe because the text is escaped first.
	return template.HTML(strings.ReplaceAll(template.HTMLEscapeString(clip(text)), "/", "/<wbr>"))
}

// view is the page's content, ready for the template.
type view struct {
	Report
	opening.Caveats
	Tree   *tree
	NoTree string
	// Lead is the picture beside the answers, or nil.
	Lead *mapFigure
	// LeadPlots follow the answers.
	LeadPlots []timePlot
	// Drawings are the model's pictures and then the maps, without Lead.
	Drawings []mapFigure
	OwnPlots []timePlot
	Plots    []timePlot
	Rates    []Figure
	Loads    []Figure
	Regions  []regionRow
	Stats    []seriesRow
	LongRun  []longRunRow
	// Convergence shows the changes from one iteration to the next.
	Convergence []Figure
	// NoLongRun holds the series that support no long-run mean, each with the reason.
	NoLongRun []Fact
	// MoreWarnings would push the results off the first screen.
	MoreWarnings []string
	// Omitted holds each section's note about what it leaves out.
	Omitted struct{ Pictures, Maps, Warnings, Notices, OwnPlots, Plots, Series, Regions string }
	// shaded holds the spans of Stretch that plots show.
	shaded []stretched.Span
}

// Figure is a drawing with its title and caption. Note replaces a drawing that cannot be shown.
type Figure struct {
	Title, Caption string
	SVG            template.HTML
	Legend         []entry
	Note           string
}

// entry is one entry of a legend.
type entry struct {
	Colour template.CSS
	Name   string
}

func newEntry(colour int, name string) entry {
	return entry{template.CSS(picture.Category(colour).String()), name}
}

type regionRow struct{ Region, Events, Share, Busy string }

// seriesRow is a line of the table of series.
type seriesRow struct{ Name, Span, Unit, Doc, Kind, Count, Total, Mean, Deviation, Min, Median, P95, Max, Last string }

// longRunRow is a line of the table of long-run means.
type longRunRow struct{ Name, Unit, Mean, Interval, Warmup string }

func newView(r Report) *view {
	v := &view{Report: r, Caveats: r.Caveats, shaded: r.Stretch.Joined(maxShades)}
	var err error
	if v.Tree, err = newTree(r.Results); err != nil {
		v.NoTree = fmt.Sprintf("The results cannot be shown: %v.", err)
	}
	v.limitWarnings()
	v.addDrawings()
	v.addPlots()
	v.chooseOpening()
	v.addLoads()
	v.addStats()
	return v
}

func (v *view) limitWarnings() {
	remaining := warningBudget
	for i, w := range v.Warnings {
		if !remaining.spend(25, w) {
			v.Omitted.Warnings = omitted(i, len(v.Warnings), "warnings", "The rest are in summary.json.")
			v.Warnings = v.Warnings[:i]
			break
		}
	}
	for i, w := range v.Notices {
		if !remaining.spend(25, w) {
			v.Omitted.Notices = omitted(i, len(v.Notices), "notices", "The rest are in summary.json.")
			v.Notices = v.Notices[:i]
			break
		}
	}
	remaining = openWarningBudget
	for i, w := range v.Warnings {
		if !remaining.spend(lineLength, w) && i > 0 {
			v.Warnings, v.MoreWarnings = v.Warnings[:i], v.Warnings[i:]
			break
		}
	}
}

func (v *view) addStats() {
	const markup = 180
	remaining := seriesBudget
	for _, s := range v.Series {
		m := measureOf(v.wholeRun(), s)
		if s.counts() { // a long-run mean is not that of one bin
			m.isTotal = false
			m.per = rateFor(v.wholeRun(), s.wantedUnit())
		}
		s = m.convert(s)
		r := describe(s)
		r.Span = v.spanOf(s)
		if !remaining.spend(markup, r.Name, r.Span, r.Unit, r.Doc, r.Count, r.Total, r.Mean, r.Deviation, r.Min, r.Median, r.P95, r.Max, r.Last) {
			break
		}
		v.Stats = append(v.Stats, r)
		switch i := s.LongRun; {
		case s.Stats.Count == 0: // nothing has happened, however long the run
		case i.Err != nil && remaining.spend(markup, r.Name, i.Err.Error()):
			v.NoLongRun = append(v.NoLongRun, Fact{Name: r.Name, Value: i.Err.Error()})
		case i.High > i.Low && remaining.spend(markup, r.Name, r.Unit):
			if s.counts() {
				r.Unit = clip(m.String())
			}
			mean, _, _ := stats.Format(i.Mean, i.Low, i.High)
			v.LongRun = append(v.LongRun, longRunRow{r.Name, r.Unit, mean, i.String(), roundedDuration(i.Warmup)})
		}
	}
	v.Omitted.Series = omitted(len(v.Stats), len(v.Series), "series", v.whereIs("series"))
}

func (v *view) addDrawings() {
	remaining := pictureBudget
	for _, p := range v.Pictures[:min(len(v.Pictures), maxPictures)] {
		f := drawing(p, remaining)
		v.Drawings = append(v.Drawings, mapFigure{Figure: f})
		if !remaining.spend(len(f.SVG), f.Title, f.Caption, f.Note) {
			break
		}
	}
	v.Omitted.Pictures = omitted(len(v.Drawings), len(v.Pictures), "pictures",
		"Each picture is an SVG file next to this page.")
	v.addMaps(remaining)
}

func drawing(p sim.Picture, remaining budget) Figure {
	f := Figure{Title: clip(cmp.Or(p.Title, p.Name)), Caption: clip(p.Caption)}
	if len(p.SVG) <= int(remaining) {
		svg, err := inline(p.SVG)
		if err != nil {
			f.Note = clip(fmt.Sprintf("This picture was omitted: %v.", err))
			return f
		}
		if len(svg) <= int(remaining) {
			f.SVG = template.HTML(svg) // inline has checked the markup and escaped the text
			return f
		}
	}
	f.Note = clip(fmt.Sprintf("This picture was omitted to keep the page small. Open %s.svg next to this page.", p.Name))
	return f
}

func newFigure(title, caption string, svg []byte, err error) Figure {
	f := Figure{Title: title, Caption: caption, SVG: template.HTML(svg)}
	if err != nil {
		f.SVG, f.Note = "", fmt.Sprintf("The plot cannot be shown: %v.", err)
	}
	return f
}

func (v *view) spanOf(s Series) string {
	span := spans.Run(v.Iterations).Series(s.Name)
	if span != "" && span == v.Counted() {
		return "the last iteration"
	}
	return span
}

func (v *view) addPlots() {
	if drawable(v.Rate) {
		svg, err := plotEventRate(v.Rate, v.simulated())
		v.Rates = append(v.Rates, newFigure("Event rate", "", svg, err))
	}
	remaining := plotBudget
	all := 0
	v.addModelPlots(&remaining)
	for _, s := range v.Series {
		if !drawable(s.Stats.Bins) || v.hasOwnPlot(s) || v.isByIteration(s) {
			continue
		}
		all++
		if len(v.Plots) == maxPlots || remaining < 0 {
			continue
		}
		e := v.excerptOf(s)
		svg, err := plotSeries(e.series[0], e.period)
		f := e.describe(newFigure(clip(s.Name), captionOf(s), svg, err))
		if remaining.spend(len(svg), f.Title, f.Caption) {
			v.Plots = append(v.Plots, timePlot{f, detailOf(e.series...)})
		}
	}
	v.Omitted.Plots = omitted(len(v.Plots), all, "plots of series", v.whereIs("timeline"))
	v.addConvergence(&remaining)
}

// captionOf returns the caption for the plot of one series. It says what the plot joins or averages.
func captionOf(s Series) string {
	var notes []string
	switch {
	case len(s.Stats.ByLabel) < 2:
	case slices.ContainsFunc(s.Labels, func(label Series) bool { return drawable(label.Stats.Bins) }):
		notes = append(notes, "All labels together.")
	default:
		notes = append(notes, "All labels together; record.by_label gives a curve for each.")
	}
	if hidesPeaks(s) {
		notes = append(notes, "The line shows means over time, so brief peaks are higher.")
	}
	if len(notes) == 0 {
		return clip(s.Doc)
	}
	return strings.TrimSpace(asSentence(clip(s.Doc)) + " " + strings.Join(notes, " "))
}

// hidesPeaks reports whether the plot of a level or a count stays clearly below its greatest value.
func hidesPeaks(s Series) bool {
	const clearly = 1.25
	highest := func(values []float64) float64 {
		return slices.Max(append(slices.DeleteFunc(slices.Clone(values), math.IsNaN), 0))
	}
	peak := s.Stats.Max
	if s.counts() && areSparse(s) { // a running total has no peaks
		return false
	}
	if s.counts() {
		peak = highest(s.Stats.Bins)
	}
	return s.Kind != sim.SampleSeries && peak > clearly*highest(downsample(s.Stats.Bins))
}

func (v *view) addLoads() {
	var total uint64
	for _, n := range v.RegionEvents {
		total += n
	}
	shown := v.RegionEvents[:min(len(v.RegionEvents), maxBars)]
	v.Omitted.Regions = omitted(len(shown), len(v.RegionEvents), "regions", "")
	for i, n := range shown {
		row := regionRow{Region: fmt.Sprint(i), Events: numeral.Group(fmt.Sprint(n)), Share: "–", Busy: "–"}
		if total > 0 {
			row.Share = fmt.Sprintf("%.1f %%", 100*float64(n)/float64(total))
		}
		if i < len(v.RegionBusy) {
			row.Busy = Rounded(v.RegionBusy[i]) + " s"
		}
		v.Regions = append(v.Regions, row)
	}
	if len(v.RegionEvents) > 1 {
		svg, err := plotRegions(v.RegionEvents)
		v.Loads = append(v.Loads, newFigure("Events by region", "", svg, err))
	}
	if len(v.Load) > 1 {
		svg, err := plotLoad(v.Load, v.simulated())
		v.Loads = append(v.Loads, newFigure("Load by region over simulated time", "", svg, err))
		v.Loads[len(v.Loads)-1].Legend = loadLegend(len(v.Load))
	}
	for _, p := range v.Partitions {
		svg, err := inline(p.SVG())
		v.Loads = append(v.Loads, newFigure(p.Title, p.Caption, []byte(svg), err))
	}
}

// loadLegend returns the legend for the lines of plotLoad.
func loadLegend(regions int) (legend []entry) {
	if regions > picture.Categories {
		return []entry{newEntry(1, "largest"), newEntry(0, "mean"), newEntry(2, "smallest")}
	}
	for i := range regions {
		legend = append(legend, newEntry(i, fmt.Sprintf("region %d", i)))
	}
	return legend
}

// describe formats the statistics of a series, with a dash for those that do not apply.
func describe(s Series) seriesRow {
	st := s.Stats
	row := seriesRow{Name: clip(s.Name), Unit: clip(s.Unit), Doc: clip(s.Doc), Kind: s.Kind.String(), Count: numeral.Group(fmt.Sprint(st.Count)),
		Total: "–", Mean: "–", Deviation: "–", Min: "–", Median: "–", P95: "–", Max: "–", Last: "–"}
	switch {
	case s.Kind == sim.CounterSeries:
		row.Total = Rounded(st.Sum)
		return row
	case s.Kind == sim.TableSeries, s.Kind == sim.SampleSeries && st.Count == 0:
		return row
	case s.Kind == sim.SampleSeries:
		if !strings.HasPrefix(s.Unit, "dB") && s.Unit != percent { // their sum is not a total
			row.Total = Rounded(st.Sum)
		}
		row.Median = Rounded(st.Quantiles[2])
		row.P95 = Rounded(st.Quantiles[4])
	}
	row.Mean, row.Deviation = Rounded(st.Mean), Rounded(math.Sqrt(st.Variance))
	row.Min = Rounded(st.Min)
	row.Max = Rounded(st.Max)
	row.Last = Rounded(st.Last)
	return row
}
