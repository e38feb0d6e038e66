package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
)

// This file words and draws Summary.Samples. It reads only what the summary's JSON has.

// mostBars is the width of a histogram in a table.
const mostBars = 15

// isSample reports whether the points are draws, and not alternatives.
func (s *Summary) isSample() bool { return len(s.Samples) > 0 }

// name returns the listed values of a sample, or "".
func (s Sample) name() string {
	var parts []string
	for _, path := range slices.Sorted(maps.Keys(s.Params)) {
		value := fmt.Sprint(s.Params[path])
		if x, isNumber := s.Params[path].(float64); isNumber {
			value = report.Number(x)
		}
		parts = append(parts, longLabel(withoutParams(path))+" = "+longLabel(value))
	}
	return strings.Join(parts, ", ")
}

// outcomeIn returns an output of a sample in the unit of the display.
func (s *display) outcomeIn(sample Sample, name string) *Outcome {
	from := sample.Outputs[name]
	factor := cmp.Or(s.factors[name], 1)
	o := &Outcome{Output: *from.scaled(factor)}
	if from.Bins != nil {
		o.Bins = &Bins{Counts: from.Bins.Counts}
		for _, edge := range from.Bins.Edges {
			o.Bins.Edges = append(o.Bins.Edges, edge*factor)
		}
	}
	return o
}

// meanFormat returns the format of an output's means in all samples.
func (s *display) meanFormat(name string) numberFormat {
	var means []Estimate
	for _, sample := range s.Samples {
		means = append(means, s.outcomeIn(sample, name).Estimate)
	}
	return formatOf(means)
}

// varies reports whether the runs have different numbers.
func (o *Outcome) varies() bool { return o.Bins != nil && o.Min < o.Max }

func rounded(x Number) string { return report.Rounded(float64(x)) }

// concludeSample returns the conclusion of a sample, which is about its first answer that has a value.
func (s *display) concludeSample() string {
	for _, name := range s.chooseAnswers(mostColumns) {
		samples := slices.DeleteFunc(slices.Clone(s.Samples), func(sample Sample) bool {
			return sample.Outputs[name].N == 0
		})
		if len(samples) > 0 {
			return s.describeMeans(name, samples) + s.sampleReservation(name) + s.aboutListed() + "."
		}
	}
	return "No complete draw has a value."
}

func (s *display) describeMeans(name string, samples []Sample) string {
	draws := 0
	for _, sample := range samples {
		draws += sample.Outputs[name].N
	}
	format := s.meanFormat(name)
	mean := func(sample Sample) string {
		o := s.outcomeIn(sample, name)
		text := joinWords(format.text(o.Mean)+s.suffixOf(name, &o.Output), format.interval(o.Estimate))
		return text + withLabel(sample.name())
	}
	opening := fmt.Sprintf("Over %s draws, “%s”", report.Number(float64(draws)), s.title(name))
	if draws == 1 {
		opening = "In the only draw, “" + s.title(name) + "”"
	}
	slices.SortStableFunc(samples, func(a, b Sample) int {
		return cmp.Compare(a.Outputs[name].Mean, b.Outputs[name].Mean)
	})
	switch o := s.outcomeIn(samples[0], name); {
	case len(samples) > 1:
		return fmt.Sprintf("%s averages from %s to %s", opening, mean(samples[0]), mean(samples[len(samples)-1]))
	case o.Proportion:
		return opening + " is true in " + mean(samples[0])
	case o.Min == o.Max:
		return opening + " is always " + mean(samples[0])
	case o.Quantiles.P05 < o.Quantiles.P95:
		return fmt.Sprintf("%s averages %s, and 90 %% of the runs give %s to %s%s", opening, mean(samples[0]),
			rounded(o.Quantiles.P05), rounded(o.Quantiles.P95), s.unitSuffix(name))
	}
	return opening + " averages " + mean(samples[0])
}

// sampleReservation is reservation for an output of the samples.
func (s *display) sampleReservation(name string) string {
	if s.Samples[0].SharesLuck && !s.Partial {
		return ", but all draws share their luck: remove sweep.common"
	}
	return s.reservation(slices.ContainsFunc(s.Samples, func(sample Sample) bool {
		return sample.Outputs[name].Missing+sample.Outputs[name].Infinite > 0
	}))
}

// aboutListed returns the end of the conclusion if some listed alternative has no sample, or "".
func (s *display) aboutListed() string {
	undrawn := s.alternatives - len(s.Samples)
	switch {
	case len(s.pooled) > 0:
		return fmt.Sprintf("; the listed values of %s are taken as drawn, since they make more than %d alternatives",
			withoutParams(wording.Some(s.pooled)), mostSamples)
	case undrawn > 0 && !s.Partial:
		return fmt.Sprintf("; no draw falls on %d of the %d listed alternatives, so raise sweep.points", undrawn, s.alternatives)
	}
	return ""
}

// sampleAnswers returns as many answers as a table has room for.
func (s *display) sampleAnswers() []string {
	return s.chooseAnswers(min(mostColumns, max(1, maxLines/len(s.Samples))))
}

// sampleTable returns the table with which a sample opens. It has a row for each answer, and
// the Point of a row only tells it from the others.
func (s *display) sampleTable() Decision {
	d := Decision{Lead: s.lead(), RowHeading: "Answer", Warnings: s.Warnings}
	d.Columns = []DecisionColumn{
		{Output: "mean", Title: "Mean"}, {Output: "p05", Title: "5 %"}, {Output: "p50", Title: "Median"},
		{Output: "p95", Title: "95 %"}, {Output: "histogram", Title: "Histogram"},
	}
	answers := s.sampleAnswers()
	for _, name := range answers {
		format := s.meanFormat(name)
		for _, sample := range s.Samples {
			o := s.outcomeIn(sample, name)
			title := s.withUnit(name)
			if o.Proportion && s.unit(name) == titles.Percent {
				title = s.title(name) + " (% of the runs)"
			}
			row := DecisionRow{Point: len(d.Rows), Name: title + withLabel(sample.name())}
			row.Cells = o.tableCells(format)
			d.Rows = append(d.Rows, row)
		}
	}
	d.Notes = s.sampleNotes(answers)
	return d
}

func (o *Outcome) tableCells(ofMean numberFormat) []DecisionCell {
	cells := []DecisionCell{{Value: noValue}, {Value: "-"}, {Value: "-"}, {Value: "-"}, {Value: "-"}}
	if o.N == 0 {
		return cells
	}
	cells[0] = DecisionCell{Value: ofMean.text(o.Mean), Interval: ofMean.interval(o.Estimate)}
	if o.isUnseen() {
		cells[0].Interval = inEveryRun
	}
	if !o.varies() {
		return cells
	}
	cells[1].Value = rounded(o.Quantiles.P05)
	cells[2].Value = rounded(o.Quantiles.P50)
	cells[3].Value = rounded(o.Quantiles.P95)
	cells[4] = DecisionCell{Value: o.Bins.bars(), Interval: rounded(o.Min) + " to " + rounded(o.Max)}
	return cells
}

// bars draws the histogram as a line of text, with a dot for an empty bin.
func (b *Bins) bars() string {
	var counts []int
	for chunk := range slices.Chunk(b.Counts, (len(b.Counts)+mostBars-1)/mostBars) {
		sum := 0
		for _, n := range chunk {
			sum += n
		}
		counts = append(counts, sum)
	}
	heights := []rune(".▁▂▃▄▅▆▇█")
	most := slices.Max(counts)
	var line []rune
	for _, n := range counts {
		line = append(line, heights[(n*(len(heights)-1)+most-1)/most])
	}
	return string(line)
}

func (s *display) sampleNotes(answers []string) []string {
	first := s.Samples[0]
	var drawn []string
	for _, path := range slices.Sorted(maps.Keys(s.Points[0].Params)) {
		if _, isListed := first.Params[path]; !isListed {
			drawn = append(drawn, withoutParams(path))
		}
	}
	about := "Each point is a draw of " + wording.Some(drawn) + "."
	if len(s.Samples) > 1 {
		about += " Each listed alternative has draws of its own."
	}
	means := "The brackets hold the " + s.level() + " confidence interval of the mean, which more points narrow."
	if first.SharesLuck {
		means = "With sweep.common, all draws have the same random numbers, so the means have no intervals."
	}
	notes := []string{about + " " + means + " The other columns describe single runs."}
	isUnseen := func(name string) bool {
		return slices.ContainsFunc(s.Samples, func(sample Sample) bool { return sample.Outputs[name].isUnseen() })
	}
	if slices.ContainsFunc(answers, isUnseen) {
		notes = append(notes, "“"+inEveryRun+"”: a rare other value may have been missed.")
	}
	if len(answers) < len(s.Outputs) {
		notes = append(notes, sampleFile+" has these figures for all outputs.")
	}
	return notes
}

// sampleListing returns the outputs that a terminal has room for.
func (s *display) sampleListing() finding {
	f := finding{
		Title:   "Over all draws",
		Columns: []string{"Output", "Draws", "Mean [" + s.level() + " interval]", "Min", "5 %", "Median", "95 %", "Max"},
	}
	for _, name := range s.firstShown(max(1, maxLines/len(s.Samples))) {
		for _, sample := range s.Samples {
			o := s.outcomeIn(sample, name)
			row := []string{s.withUnit(name) + withLabel(sample.name()), fmt.Sprint(o.N), o.String() + o.boundSuffix()}
			for _, x := range []Number{o.Min, o.Quantiles.P05, o.Quantiles.P50, o.Quantiles.P95, o.Max} {
				row = append(row, report.Number(float64(x)))
			}
			f.Rows = append(f.Rows, row)
		}
	}
	return f
}

// samplePlots returns a histogram of each answer or, of several samples, their boxes side by side.
func (p *page) samplePlots() (plots []report.Figure) {
	for _, name := range p.answerNames {
		varies := func(sample Sample) bool { return sample.Outputs[name].varies() }
		switch {
		case !slices.ContainsFunc(p.Samples, varies):
		case len(p.Samples) == 1:
			plots = append(plots, p.sampleHistogram(name).Figure())
		default:
			plots = append(plots, p.sampleBoxes(name).Figure())
		}
	}
	return plots
}

func (p *page) sampleHistogram(name string) report.Chart {
	bins := p.outcomeIn(p.Samples[0], name).Bins
	var marks []report.Mark
	for i, n := range bins.Counts {
		from, to := float64(bins.Edges[i]), float64(bins.Edges[i+1])
		marks = append(marks, report.Mark{X: (from + to) / 2, Y: float64(n), Width: to - from})
	}
	return report.Chart{
		Title: p.title(name) + ": single runs of all draws", Shape: report.Bars,
		X: report.Axis{Label: p.withUnit(name)}, Y: report.Axis{Label: "runs"},
		Curves: []report.Curve{{Marks: marks}},
	}
}

func (p *page) sampleBoxes(name string) report.Chart {
	c := report.Chart{
		Title: p.title(name) + ": single runs of all draws", Shape: report.Boxes,
		Caption: "Median, quartiles, and 5th to 95th percentile.",
		Y:       report.Axis{Label: p.withUnit(name)}, Curves: []report.Curve{{}},
	}
	for i, sample := range p.Samples {
		c.X.Names = append(c.X.Names, sample.name())
		c.Curves[0].Marks = append(c.Curves[0].Marks, p.outcomeIn(sample, name).Quantiles.box(float64(i)))
	}
	return c
}

func (q Quantiles) box(x float64) report.Mark {
	return report.Mark{
		X: x, Y: float64(q.P50), Low: float64(q.P05), High: float64(q.P95),
		BoxLow: float64(q.P25), BoxHigh: float64(q.P75),
	}
}
