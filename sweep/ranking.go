package sweep

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/record/report"
	"github.com/simnode/simnode/summary"
)

// This file ranks the alternatives of a sweep, for the report and for a terminal.

const (
	// mostRanked is how many alternatives a ranking lists in full.
	mostRanked = 20
	// rankedEnds is how many of the highest, and of the lowest, a ranking of more alternatives lists.
	rankedEnds = 5
)

// These signs follow a value or a verdict, and refer to a note below the table.
const (
	warnedSign = "*"
	marginSign = "†"
)

// ranking is a table of the alternatives, from the highest mean of one answer to the lowest.
type ranking struct {
	output      string
	Title, Text string
	// MeanHeading stands above the means, and DifferenceHeading above the differences. A sweep
	// without a baseline has no DifferenceHeading.
	MeanHeading, DifferenceHeading string
	Rows                           []rankedRow
	// Notes explain the brackets and the signs.
	Notes []string
}

// rankedRow is an alternative.
type rankedRow struct {
	Name  string
	Point int
	// Omitted counts the alternatives that are left out before this row.
	Omitted                   int
	Mean, Difference, Verdict string
	IsClear                   bool
	// Caveat says that the mean covers other trips than that of the baseline, or is empty.
	Caveat string
	// Signs qualify the verdict or, in a sweep without a baseline, the mean.
	Signs  string
	output *Output
}

// hasAlternatives reports whether the user has chosen several points, to compare them. The points
// of a random design, of a sensitivity analysis and of a fit are only the way to a finding.
func (s *Summary) hasAlternatives() bool {
	return len(s.Points) > 1 && s.listsValues() && s.Fit == nil
}

// rankedAnswer returns the first answer whose mean differs between points, or "".
func (s *Summary) rankedAnswer() string {
	for _, name := range s.chooseAnswers() {
		if lowest, highest := s.extremes(name); lowest != highest {
			return name
		}
	}
	return ""
}

// rank returns nil if the sweep has no alternatives, or no answer by which to rank them.
func (s *Summary) rank() *ranking {
	if !s.hasAlternatives() {
		return nil
	}
	name := s.rankedAnswer()
	if name == "" {
		return nil
	}
	r := &ranking{
		output: name,
		Title:  s.title(name) + ", from highest to lowest",
		Text:   titles.Find(s.Titles, name).Doc,
	}
	varied := s.varied()
	order := s.highestFirst(name)
	r.MeanHeading = "Mean" + inParentheses(s.suffixOf(name, s.Points[order[0]].Outputs[name]))
	for _, index := range order {
		r.Rows = append(r.Rows, s.rankedRow(name, index, varied))
	}
	if omitted := len(s.Points) - len(order); omitted > 0 {
		r.Rows[len(order)/2].Omitted = omitted
	}
	if s.Comparison != nil {
		r.DifferenceHeading = "Difference" + inParentheses(s.differenceSuffix(name))
		r.Text = strings.TrimSpace(r.Text + " Compared with " + s.baselineName(varied) + ".")
	}
	r.Notes = slices.Concat(s.signNotes(r), []string{s.aboutRanking()})
	return r
}

func inParentheses(suffix string) string {
	if suffix == "" {
		return ""
	}
	return " (" + strings.TrimSpace(suffix) + ")"
}

// highestFirst returns the indexes of the points that a ranking lists. Among a few points, those
// without an estimate come last. Among many, they are left out.
func (s *Summary) highestFirst(name string) (order []int) {
	var without []int
	for i := range s.Points {
		if finite(s.mean(name, i)) {
			order = append(order, i)
		} else {
			without = append(without, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(s.mean(name, b), s.mean(name, a)) })
	if len(s.Points) <= mostRanked {
		return append(order, without...)
	}
	if len(order) > 2*rankedEnds {
		return slices.Delete(order, rankedEnds, len(order)-rankedEnds)
	}
	return order
}

func (s *Summary) rankedRow(name string, index int, varied []factor) rankedRow {
	point := s.Points[index]
	o := point.Outputs[name]
	row := rankedRow{Name: s.pointName(index, varied), Point: point.Point, output: o}
	row.Mean = quantity(o.Estimate, "") + o.boundSuffix()
	if point.Failed > 0 {
		row.Mean += fmt.Sprintf(" (%d of %d runs failed)", point.Failed, point.N+point.Failed)
	}
	row.Caveat = s.otherArrivals(point.Point)
	restsOn := []int{point.Point}
	if s.Comparison != nil {
		row.Verdict, row.IsClear = o.Difference.plainVerdict()
		restsOn = append(restsOn, s.Comparison.Baseline)
	}
	if s.warnedRuns(restsOn...) != "" {
		row.Signs = warnedSign
	}
	if d := o.Difference; d != nil {
		row.Difference = d.signedText()
		if d.Margin.isWithin() {
			row.Signs += marginSign
			if row.IsClear {
				row.Verdict = "perhaps " + row.Verdict
			}
			row.IsClear = false
		}
	}
	return row
}

// otherArrivals returns a remark such as "12 fewer trips arrive" for a point that differs from the
// baseline in its arrivals, or "". Without the remark, a closure that strands the long trips would
// seem to shorten the mean trip.
func (s *Summary) otherArrivals(point int) string {
	var more Number
	for _, c := range s.flows() {
		if c.Point == point && c.Delay != nil && c.Delay.hasOtherArrivals() {
			more += c.Delay.Trips - c.Delay.BaselineTrips
		}
	}
	switch {
	case more < -1:
		return wholeNumber(-more) + " fewer trips arrive"
	case more > 1:
		return wholeNumber(more) + " more trips arrive"
	}
	return ""
}

// pointName names a point by its settings, as in "drones = 2", or by its number if the settings are
// too many to read. A summary that was read from JSON has no factors, so its Params serve instead.
func (s *Summary) pointName(index int, varied []factor) string {
	const mostFactors = 4
	point := s.Points[index]
	if len(varied) > 0 && len(varied) <= mostFactors {
		return settings(index, varied)
	}
	if len(varied) > 0 || len(point.Params) == 0 || len(point.Params) > mostFactors {
		return fmt.Sprint("point ", point.Point)
	}
	var parts []string
	for _, path := range slices.Sorted(maps.Keys(point.Params)) {
		parts = append(parts, fmt.Sprintf("%s = %v", withoutParams(path), point.Params[path]))
	}
	return longLabel(strings.Join(parts, ", "))
}

// baselineName also names a baseline that has no runs.
func (s *Summary) baselineName(varied []factor) string {
	if i, found := s.indexOf(s.Comparison.Baseline); found {
		return s.pointName(i, varied)
	}
	return longLabel(s.Comparison.Label)
}

// signNotes explains the signs that the rows have.
func (s *Summary) signNotes(r *ranking) (notes []string) {
	isWarned := false
	var widest *Margin
	for _, row := range r.Rows {
		isWarned = isWarned || strings.Contains(row.Signs, warnedSign)
		if d := row.output.Difference; d != nil && d.Margin.isWithin() && d.Margin.Size > widest.orZero().Size {
			widest = d.Margin
		}
	}
	if isWarned {
		notes = append(notes, warnedSign+" This rests on runs with warnings, and may mislead.")
	}
	if widest != nil {
		notes = append(notes, fmt.Sprintf("%s The remaining gaps could explain up to ±%s%s: %s.", marginSign,
			report.Rounded(float64(widest.Size)), s.differenceSuffix(r.output), widest.Advice))
	}
	return notes
}

// aboutRanking says how to read the table.
func (s *Summary) aboutRanking() string {
	if !s.hasReplications() {
		return s.aboutMeans()
	}
	text := "Brackets hold " + s.level() + " confidence intervals"
	if s.Comparison == nil {
		return text + ". For verdicts, name a baseline, as with --set sweep.baseline=0."
	}
	if s.Comparison.Comparisons > 1 {
		text += "; those of the differences hold for all alternatives at once"
	}
	return text + "."
}

// finding returns the ranking as plain cells.
func (r *ranking) finding() finding {
	f := finding{Title: r.Title, Text: r.Text, Columns: []string{"Alternative", r.MeanHeading, "Point"}}
	if r.DifferenceHeading != "" {
		f.Columns = slices.Insert(f.Columns, 2, r.DifferenceHeading, "Verdict")
	}
	for _, row := range r.Rows {
		if row.Omitted > 0 {
			gap := make([]string, len(f.Columns))
			gap[0] = row.AboutOmitted()
			f.Rows = append(f.Rows, gap)
		}
		cells := []string{row.Name, row.Mean}
		cells[1] += inParentheses(row.Caveat)
		if r.DifferenceHeading != "" {
			cells = append(cells, row.Difference, row.Verdict)
		}
		if row.Signs != "" {
			cells[len(cells)-1] += " " + row.Signs
		}
		f.Rows = append(f.Rows, append(cells, fmt.Sprint(row.Point)))
	}
	return f
}

// AboutOmitted stands in place of the alternatives that are left out before the row.
func (r rankedRow) AboutOmitted() string {
	return fmt.Sprintf("… %s more in %s", report.Number(float64(r.Omitted)), pointsFile)
}

// printRanking prints the ranking, and a line for each other answer.
func (s *Summary) printRanking(w io.Writer, r *ranking) {
	answers := s.chooseAnswers()
	r.finding().print(w)
	for _, note := range r.Notes {
		fmt.Fprintln(w, summary.OneLine(note))
	}
	if others := s.otherAnswers(r.others(answers), s.varied()); len(others.Rows) > 0 {
		others.print(w)
	}
	fmt.Fprintf(w, "\n(--full prints more; %s has all %d points and %d outputs)\n",
		pointsFile, len(s.Points), len(s.Outputs))
	for _, f := range s.unseenFindings(answers) {
		f.print(w)
	}
}

// others returns the answers apart from the one that is ranked. The ranking may be nil.
func (r *ranking) others(answers []string) []string {
	return slices.DeleteFunc(slices.Clone(answers), func(name string) bool { return r != nil && name == r.output })
}

// otherAnswers gives the lowest and the highest mean of some answers.
func (s *Summary) otherAnswers(answers []string, varied []factor) finding {
	f := finding{Title: "Other answers", Columns: []string{"Answer", "Lowest", "Highest"}}
	for _, name := range answers {
		lowest, highest := s.extremes(name)
		at := func(index int) string {
			text := quantity(s.Points[index].Outputs[name].Estimate, "")
			if lowest != highest {
				text += " at " + s.pointName(index, varied)
			}
			if s.Points[index].Warned > 0 {
				text += ", with warnings"
			}
			return text
		}
		f.Rows = append(f.Rows, []string{s.withUnit(name), at(lowest), at(highest)})
	}
	return f
}
