package sweep

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// inEveryRun stands in place of the interval of an answer that random runs agree on.
const inEveryRun = "in every run"

// notes returns Decision.Notes for a table that is otherwise complete.
func (b *decisionBuilder) notes(d Decision) []string {
	list := []string{b.aboutRows(), b.aboutMeans(), b.aboutMarks(d), b.aboutBounds()}
	list = append(list, b.aboutDifferences(d))
	for _, name := range b.answers {
		list = append(list, b.aboutMargins(name))
	}
	list = append(list, b.aboutOtherAnswers(b.answers))
	return slices.DeleteFunc(list, func(note string) bool { return note == "" })
}

func (b *decisionBuilder) aboutRows() string {
	switch {
	case b.Fit != nil:
		return "These values have the " + b.Fit.Goal + "."
	case b.isWhole():
		return ""
	case b.Choice != nil:
		return b.aboutClosest()
	}
	which := "the best few in each answer"
	if len(b.preferred()) < len(b.answers) {
		which += ", or the lowest and the highest if neither is better"
	}
	leftOut := ""
	switch n := len(b.Unbeaten); {
	case n > mostUnbeaten:
		count := summary.Group(uint64(n))
		if n == maxUnbeaten {
			count += " or more"
		}
		which = fmt.Sprintf("%d of the %s that no other beats in %s, and %s", mostUnbeaten, count,
			b.allPreferred(), which)
		leftOut = fmt.Sprintf(" The key unbeaten of %s lists %s of those.", summary.File, summary.Group(uint64(n)))
	case n > 0 && len(b.preferred()) > 1:
		which = "each that no other beats in " + b.allPreferred() + ", and " + which
	}
	return fmt.Sprintf("These are %d of %s alternatives: %s.%s All are in %s.",
		len(b.listed), summary.Group(uint64(len(b.Points))), which, leftOut, pointsFile)
}

func (b *decisionBuilder) allPreferred() string {
	if len(b.preferred()) == len(b.answers) {
		return "all answers"
	}
	return "all answers that say what is better"
}

func (b *decisionBuilder) aboutMarks(d Decision) string {
	if b.Choice != nil {
		return b.aboutChoice()
	}
	if len(b.Points) == 1 || b.Fit != nil {
		return ""
	}
	if !slices.ContainsFunc(d.Columns, func(c DecisionColumn) bool { return c.Better != "" }) {
		return "To mark the best alternative, say whether lower or higher is better, as with --set " +
			usage.Quote("titles."+b.answers[0]+".better=lower") + "."
	}
	if b.Partial {
		return "The best alternative is marked once all runs are done."
	}
	var marks []string
	for _, row := range d.Rows {
		for _, c := range row.Cells {
			marks = append(marks, c.Mark)
		}
	}
	var sentences []string
	if slices.Contains(marks, bestMark) {
		sentences = append(sentences, "“best”: every other alternative is clearly worse.")
	}
	if slices.Contains(marks, tiedMark) {
		sentences = append(sentences, "“tied”: these are equal, and every other alternative is clearly worse.")
	}
	if slices.Contains(marks, undecidedMark) {
		sentences = append(sentences,
			"“undecided”: the runs have not ruled these out, but they may still differ much.")
	}
	for i, c := range d.Columns {
		if marked(d, i) > 0 && lacksValues(d, i) {
			sentences = append(sentences, "The marks of "+c.Title+
				" leave out the alternatives without a value.")
		}
		if unlisted := b.Best[c.Output].Count - marked(d, i); unlisted > 0 {
			sentences = append(sentences, fmt.Sprintf("%s more may be the best in %s.",
				summary.Group(uint64(unlisted)), c.Title))
		}
	}
	return strings.Join(sentences, " ")
}

// lacksValues reports whether some row has no value in a column.
func lacksValues(d Decision, column int) bool {
	return slices.ContainsFunc(d.Rows, func(row DecisionRow) bool { return row.Cells[column].Value == noValue })
}

// marked counts the marks in a column.
func marked(d Decision, column int) (n int) {
	for _, row := range d.Rows {
		if row.Cells[column].Mark != "" {
			n++
		}
	}
	return n
}

// aboutBounds explains inEveryRun, with the widest of the bounds that it stands for.
func (b *decisionBuilder) aboutBounds() string {
	var widest *Output
	for _, name := range b.answers {
		for _, index := range b.listed {
			o := b.Points[index].Outputs[name]
			if o.isUnseen() && (widest == nil || o.N < widest.N) {
				widest = o
			}
		}
	}
	if widest == nil {
		return ""
	}
	return "“" + inEveryRun + "”: " + widest.boundText() +
		". To measure a rare event, add replications, or use splitting (sweep.split)."
}

func (b *decisionBuilder) aboutDifferences(d Decision) string {
	baseline := slices.IndexFunc(d.Rows, func(row DecisionRow) bool { return row.IsBaseline })
	if baseline < 0 || len(d.Rows) == 1 {
		return ""
	}
	text := "Each difference is the value minus that of the baseline"
	if slices.ContainsFunc(b.answers, func(name string) bool { return b.unit(name) == titles.Percent }) {
		text += ", for shares in percentage points"
	}
	text += "."
	if b.Comparison.Comparisons > 1 && b.hasReplications() {
		text += " The intervals of an answer's differences hold for all alternatives at once."
	}
	if b.Points[b.listed[baseline]].Warned > 0 {
		text += " The baseline has warnings, so all differences may mislead."
	}
	return text
}

// aboutMargins explains marginSign in the column of an answer.
func (b *decisionBuilder) aboutMargins(name string) string {
	var widest Margin
	for _, index := range b.listed {
		o := b.Points[index].Outputs[name]
		if o == nil || o.Difference == nil {
			continue
		}
		if m := o.Difference.Margin; m.isWithin() && m.Size > widest.Size {
			widest = *m
		}
	}
	if !widest.Within {
		return ""
	}
	return fmt.Sprintf("%s %s: the remaining gaps could explain up to ±%s%s: %s.", marginSign,
		b.title(name), report.Rounded(float64(widest.Size)), b.differenceSuffix(name), widest.Advice)
}

// aboutOtherAnswers names the answers that are not among those shown, or returns "".
func (s *display) aboutOtherAnswers(shown []string) string {
	var others []string
	for _, name := range s.namedAnswers() {
		if !slices.Contains(shown, name) {
			others = append(others, s.title(name))
		}
	}
	if len(others) == 0 {
		return ""
	}
	return "More answers are in " + pointsFile + ", and in the report under “Outputs”: " +
		wording.Some(others) + "."
}
