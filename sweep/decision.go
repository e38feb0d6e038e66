package sweep

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

const (
	// mostColumns is the number of answers that a table of decision has room for.
	mostColumns = 12
	// mostRows is how many alternatives a table of decision lists in full.
	mostRows = 30
	// mostUnbeaten is how many of more alternatives it lists because no other beats them. A brief
	// summary has the outputs of that many first points.
	mostUnbeaten = maxLines
	// mostAtEnd is how many of more alternatives it lists at one end of an answer's range.
	mostAtEnd = 5
)

// These are the values of DecisionCell.Mark.
const (
	bestMark      = "best"
	tiedMark      = "tied"
	undecidedMark = "undecided"
)

// noValue is the DecisionCell.Value of an answer that no run has given.
const noValue = "no value"

// marginSign follows a verdict, and refers to a note below the table.
const marginSign = "†"

// Decision is the table with which the results of a sweep open: a row for each alternative, and a
// column for each answer. The report, a terminal, a notebook and the overview of a cluster all draw
// it. Its texts are plain and ready to show. They may hold users' text, which the caller escapes.
type Decision struct {
	// Lead stands above the table. It begins with Summary.Conclusion, if there is one.
	Lead []string `json:"lead,omitempty"`
	// RowHeading stands above the names of the rows.
	RowHeading string           `json:"row_heading,omitempty"`
	Columns    []DecisionColumn `json:"columns"`
	Rows       []DecisionRow    `json:"rows"`
	// Notes say how to read the table, and what it leaves out.
	Notes []string `json:"notes,omitempty"`
	// Warnings are those of Summary.Warnings that do not stand at rows.
	Warnings []string `json:"warnings,omitempty"`
}

// DecisionColumn is an answer.
type DecisionColumn struct {
	// Output is the name of the answer in files and settings.
	Output string     `json:"output"`
	Title  string     `json:"title"`
	Unit   string     `json:"unit,omitempty"`
	Doc    string     `json:"doc,omitempty"`
	Better sim.Better `json:"better,omitempty"`
}

// DecisionRow is an alternative.
type DecisionRow struct {
	// Point is the number of the alternative in files and commands. It is not shown.
	Point int `json:"point"`
	// Name is the name of the alternative or else its values, as in "forklifts = 4".
	Name       string `json:"name"`
	IsBaseline bool   `json:"baseline,omitempty"`
	// Cells are in the order of the columns.
	Cells    []DecisionCell `json:"cells"`
	Warnings []string       `json:"warnings,omitempty"`
}

// DecisionCell is an answer of an alternative, in the unit of its column.
type DecisionCell struct {
	// Value is the mean of the runs, or "no value".
	Value string `json:"value"`
	// Interval is like "[2.91, 2.95]" or "in every run", or empty.
	Interval string `json:"interval,omitempty"`
	// Mark is "best", "tied" for each of several equal alternatives that are the best, "undecided" for
	// each of several that may be the best, or empty. In a Choice, it is "chosen", "beaten",
	// "breaks limit" or "undecided".
	Mark string `json:"mark,omitempty"`
	// Difference is that from the baseline with its joint interval, as in "+2.3 [-1.5, +6.0]".
	Difference string `json:"difference,omitempty"`
	// Verdict judges the difference, as in "lower" or "no clear difference". In a Choice, it is
	// like "after 12 runs".
	Verdict string `json:"verdict,omitempty"`
}

// Heading returns the title with the unit.
func (c DecisionColumn) Heading() string {
	if c.Unit == "" {
		return c.Title
	}
	return c.Title + " (" + c.Unit + ")"
}

// Preference returns "lower is better", "higher is better" or "".
func (c DecisionColumn) Preference() string {
	if c.Better == "" {
		return ""
	}
	return string(c.Better) + " is better"
}

// decisionBuilder holds what the parts of a Decision are made from.
type decisionBuilder struct {
	*display
	// answers are the outputs of the columns.
	answers []string
	// listed has the index in Points of each row.
	listed []int
	// formats has, by answer, the format of its values.
	formats map[string]numberFormat
	// differenceFormats has, by answer, the format of its differences.
	differenceFormats map[string]numberFormat
}

// newDecisionBuilder needs a summary that has points and outputs.
func newDecisionBuilder(s *display) *decisionBuilder {
	b := &decisionBuilder{
		display: s, answers: s.chooseAnswers(mostColumns),
		formats: map[string]numberFormat{}, differenceFormats: map[string]numberFormat{},
	}
	b.listed = b.chooseRows()
	for _, name := range b.answers {
		var values, differences []Estimate
		for _, index := range b.listed {
			o := s.Points[index].Outputs[name]
			if o == nil {
				continue
			}
			values = append(values, o.Estimate)
			if o.Difference != nil {
				differences = append(differences, o.Difference.jointly())
			}
		}
		b.formats[name] = formatOf(values)
		b.differenceFormats[name] = formatOf(differences)
	}
	return b
}

// NewDecision returns the table of a summary, which may have been read from JSON. The table has no
// rows if the sweep has no answers.
func NewDecision(s *Summary) Decision { return decide(s.inUnits(s.ShownUnits)) }

func decide(s *display) Decision {
	if len(s.Points) == 0 || len(s.Outputs) == 0 {
		return Decision{Columns: []DecisionColumn{}, Rows: []DecisionRow{}, Warnings: s.Warnings}
	}
	if s.isSample() {
		return s.sampleTable()
	}
	if s.isSensitivity() {
		return s.sensitivityTable()
	}
	b := newDecisionBuilder(s)
	d := Decision{Lead: s.lead(), RowHeading: "Alternative"}
	for _, name := range b.answers {
		d.Columns = append(d.Columns, b.column(name))
	}
	varied := s.varied()
	for _, index := range b.listed {
		d.Rows = append(d.Rows, b.row(index, varied))
	}
	b.placeWarnings(&d)
	d.Notes = b.notes(d)
	return d
}

// opensWithDecision reports whether the report and a terminal begin with the table. A single point
// has nothing to be compared with, and the points of a fit or of a sensitivity analysis are only the
// way to a finding.
func (s *Summary) opensWithDecision() bool {
	return len(s.Points) > 1 && s.Fit == nil && !s.isSensitivity()
}

func (b *decisionBuilder) better(name string) sim.Better { return titles.Find(b.Titles, name).Better }

// preferred returns the answers that say what is better.
func (b *decisionBuilder) preferred() []string {
	return slices.DeleteFunc(slices.Clone(b.answers), func(name string) bool { return b.better(name) == "" })
}

// isWhole reports whether every point has a row.
func (b *decisionBuilder) isWhole() bool { return len(b.listed) == len(b.Points) }

// chooseRows returns the indexes of the points to list: all of a few, in the user's order.
func (b *decisionBuilder) chooseRows() (listed []int) {
	if b.Choice != nil {
		return b.closestRows()
	}
	if b.Fit != nil {
		if best, found := b.indexOf(b.Fit.Point); found {
			return []int{best}
		}
	}
	// Nothing shows that an alternative is beaten in an answer that does not say what is better.
	isOpen := len(b.Unbeaten) > 0 && len(b.preferred()) < len(b.answers)
	if len(b.Points) > mostUnbeaten || (len(b.Points) > mostRows && !isOpen) {
		return b.leadingRows()
	}
	for i := range b.Points {
		listed = append(listed, i)
	}
	return listed
}

// leadingRows returns the baseline, the unbeaten points, and the points at the better end of each
// answer, or at both ends if neither is better. The points that lead in the first answer come first.
func (b *decisionBuilder) leadingRows() (listed []int) {
	for _, number := range b.listedUnbeaten() {
		if index, found := b.indexOf(number); found {
			listed = append(listed, index)
		}
	}
	if b.Comparison != nil {
		if baseline, found := b.indexOf(b.Comparison.Baseline); found {
			listed = append(listed, baseline)
		}
	}
	atEnd := min(mostAtEnd, mostColumns/len(b.answers))
	for _, name := range b.answers {
		order := b.lowestFirst(name)
		n := min(atEnd, len(order))
		if n == 0 || b.mean(name, order[0]) == b.mean(name, order[len(order)-1]) {
			continue
		}
		if b.better(name) != sim.HigherIsBetter {
			listed = append(listed, order[:n]...)
		}
		if b.better(name) != sim.LowerIsBetter {
			slices.Reverse(order)
			listed = append(listed, order[:n]...)
		}
	}
	if len(listed) == 0 {
		return []int{0}
	}
	return b.byFirstAnswer(listed)
}

// lowestFirst returns the indexes of the points that have a value of an answer. Equal means are in
// the order of excerpt.rank, so that a brief summary gives the same ends.
func (b *decisionBuilder) lowestFirst(name string) (order []int) {
	for i := range b.Points {
		if finite(b.mean(name, i)) {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Compare(b.mean(name, i), b.mean(name, j))
	})
	return order
}

// byFirstAnswer sorts points, and drops those that are repeated. Points without a value come last.
func (b *decisionBuilder) byFirstAnswer(points []int) []int {
	name := b.answers[0]
	score := func(index int) float64 {
		if b.better(name) == sim.HigherIsBetter {
			return b.mean(name, index)
		}
		return -b.mean(name, index)
	}
	slices.SortFunc(points, func(i, j int) int { return cmp.Or(cmp.Compare(score(j), score(i)), i-j) })
	return slices.Compact(points)
}

func (b *decisionBuilder) column(name string) DecisionColumn {
	t := titles.Find(b.Titles, name)
	c := DecisionColumn{Output: name, Title: t.Title, Doc: t.Doc, Better: t.Better}
	c.Unit = wording.Unit(b.unit(name))
	if c.Unit == titles.Percent && b.anyOutput(name, func(o *Output) bool { return o.Proportion }) {
		c.Unit += " of the runs"
	}
	return c
}

// anyOutput reports whether an answer passes a test in some row.
func (b *decisionBuilder) anyOutput(name string, passes func(*Output) bool) bool {
	return slices.ContainsFunc(b.listed, func(index int) bool {
		o := b.Points[index].Outputs[name]
		return o != nil && passes(o)
	})
}

func (b *decisionBuilder) row(index int, varied []factor) DecisionRow {
	point := b.Points[index]
	row := DecisionRow{Point: point.Point, Name: b.pointName(index, varied)}
	row.IsBaseline = b.Comparison != nil && b.Comparison.Baseline == point.Point
	for _, name := range b.answers {
		row.Cells = append(row.Cells, b.cell(name, point.Outputs[name]))
	}
	if b.Choice != nil {
		b.markChoice(&row, index)
	}
	return row
}

// cell accepts a nil output.
func (b *decisionBuilder) cell(name string, o *Output) DecisionCell {
	if o == nil || !finite(float64(o.Mean)) {
		return DecisionCell{Value: noValue}
	}
	format := b.formats[name]
	c := DecisionCell{Value: format.text(o.Mean), Interval: format.interval(o.Estimate), Mark: b.mark(name, o)}
	if o.isUnseen() {
		c.Interval = inEveryRun
	}
	if d := o.Difference; d != nil {
		c.Difference = b.differenceFormats[name].difference(d.jointly())
		c.Verdict = d.plainVerdict()
	}
	return c
}

func (b *decisionBuilder) mark(name string, o *Output) string {
	switch best := b.Best[name]; {
	case !o.mayBeBest(b.better(name)) || best.Count == 0:
		return ""
	case best.Count == 1:
		return bestMark
	case best.Tied:
		return tiedMark
	}
	return undecidedMark
}
