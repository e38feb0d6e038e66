package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep/internal/selection"
)

// These are the values of DecisionCell.Mark that only a choice has.
const (
	chosenMark = "chosen"
	beatenMark = "beaten"
	brokenMark = "breaks limit"
)

// mostClosest is how many of many alternatives the table of a choice lists.
const mostClosest = 10

// closestRows returns the indexes of the points to list. The one that was chosen or those that may be
// come first, followed by those whose means are nearest to the first one's.
func (b *decisionBuilder) closestRows() []int {
	c := b.Choice
	var contenders, others []int
	for i, a := range c.Alternatives {
		if a.is(selection.Chosen) || a.is(selection.Undecided) {
			contenders = append(contenders, i)
		} else {
			others = append(others, i)
		}
	}
	loss := func(index int) float64 {
		if c.Maximize {
			return -b.mean(c.Output, index)
		}
		return b.mean(c.Output, index)
	}
	sortBy(contenders, loss)
	sortBy(others, loss)
	if len(contenders) > 0 {
		sortBy(others, func(index int) float64 { return math.Abs(loss(index) - loss(contenders[0])) })
	}
	listed := slices.Concat(contenders, others)
	if len(listed) <= mostRows {
		return listed
	}
	return listed[:min(max(mostClosest, len(contenders)), mostRows)]
}

// sortBy puts the lowest key first, and keys that are NaN last.
func sortBy(indexes []int, key func(int) float64) {
	slices.SortStableFunc(indexes, func(i, j int) int { return cmp.Compare(-key(j), -key(i)) })
}

// markChoice says in a row what has become of the alternative at an index, and after how many runs.
// It marks the answer that has decided.
func (b *decisionBuilder) markChoice(row *DecisionRow, index int) {
	a := b.Choice.Alternatives[index]
	column := slices.Index(b.answers, cmp.Or(a.Limit, b.Choice.Output))
	if column < 0 {
		return
	}
	cell := &row.Cells[column]
	cell.Verdict = "after " + wording.Counted(a.Runs, "run")
	switch selection.Status(a.Status) {
	case selection.Chosen:
		cell.Mark = chosenMark
	case selection.Beaten:
		cell.Mark = beatenMark
		if b.tiesWithChosen(index) {
			cell.Verdict = "in a tie " + cell.Verdict
		}
	case selection.BreaksLimit:
		cell.Mark = brokenMark
	case selection.Undecided:
		cell.Mark = undecidedMark
	case selection.NoValue:
		cell.Verdict = "left out " + cell.Verdict
	}
}

// tiesWithChosen reports whether an alternative is beaten although it has the mean of the chosen one.
func (b *decisionBuilder) tiesWithChosen(index int) bool {
	c := b.Choice
	if c.Point == nil || !c.Alternatives[index].is(selection.Beaten) {
		return false
	}
	chosen, _ := b.indexOf(*c.Point)
	best := b.mean(c.Output, chosen)
	return math.Abs(b.mean(c.Output, index)-best) <= roundingShare*math.Abs(best)
}

// aboutChoice is the note that says how a choice was made, and what its intervals are worth.
func (b *decisionBuilder) aboutChoice() string {
	c := b.Choice
	text := "Each alternative ran only until it was beaten"
	method := "Kim and Nelson (KN++)"
	if len(c.Limits) > 0 {
		text += " or broke a limit"
		method += " and of Andradóttir and Kim"
	}
	text += ", by the procedure of " + method + "."
	for _, l := range c.Limits {
		text += fmt.Sprintf(" A mean of %s within %s of %s may be taken for either side.",
			b.title(l.Output), l.Within, cmp.Or(l.AtMost, l.AtLeast))
	}
	return text + " The means and intervals of alternatives that were dropped early are rough, and " +
		"those with unequal runs should not be compared."
}

func (b *decisionBuilder) aboutClosest() string {
	return fmt.Sprintf("These are %d of %s alternatives: those nearest to the first in %s. All are in %s.",
		len(b.listed), summary.Group(uint64(len(b.Points))), b.title(b.Choice.Output), choiceFile)
}

// concludeChoice returns the conclusion of a sweep with a choice.
func (s *display) concludeChoice() string {
	choice := s.Choice
	if len(s.Points) == 0 || len(s.Outputs) == 0 {
		return ""
	}
	c := &concluder{decisionBuilder: newDecisionBuilder(s), varied: s.varied()}
	goal := "lowest " + c.title(choice.Output)
	if choice.Maximize {
		goal = "highest " + c.title(choice.Output)
	}
	var claim string
	switch {
	case choice.Point != nil:
		index, _ := c.indexOf(*choice.Point)
		claim = fmt.Sprintf("Choose %s, with %s: at %s confidence, it has the %s to within %s%s",
			c.name(index), c.value(choice.Output, index), c.level(), goal, choice.Within, c.amongThose())
		claim += c.aboutTies()
		for _, l := range choice.Limits {
			c.restOn(l.Output)
		}
	case s.Partial:
		claim = "More runs are needed for a choice, since the sweep has ended early"
	case choice.Undecided > 0:
		longest := slices.MaxFunc(choice.Alternatives, func(a, b Alternative) int { return a.Runs - b.Runs })
		claim = fmt.Sprintf("More runs are needed to find the %s%s: %s undecided after %s", goal, c.amongThose(),
			areCounted(choice.Undecided), wording.Counted(longest.Runs, "run"))
	case choice.count(selection.BreaksLimit) > 0:
		claim = fmt.Sprintf("No alternative was chosen: at %s confidence, none%s keeps %s",
			c.level(), c.withValue(), c.limits("with %s to spare"))
	default:
		claim = c.lacksValues(strings.Join(c.choiceOutputs(), " and "))
	}
	return claim + c.doubts() + "."
}

// aboutTies names the first alternative that ties with the chosen one, or returns "".
func (c *concluder) aboutTies() string {
	var tied []int
	for index := range c.Choice.Alternatives {
		if c.tiesWithChosen(index) {
			tied = append(tied, index)
		}
	}
	if len(tied) == 0 {
		return ""
	}
	text := fmt.Sprintf("; it is tied in %s with %s", c.title(c.Choice.Output), c.name(tied[0]))
	if len(tied) > 1 {
		text += " and " + wording.Counted(len(tied)-1, "other")
	}
	return text
}

func areCounted(alternatives int) string {
	if alternatives == 1 {
		return "1 alternative is"
	}
	return wording.Counted(alternatives, "alternative") + " are"
}

func (c *concluder) choiceOutputs() []string {
	names := []string{c.Choice.Output}
	for _, l := range c.Choice.Limits {
		names = append(names, l.Output)
	}
	return slices.Compact(names)
}

// amongThose says to which alternatives a choice is confined, or returns "".
func (c *concluder) amongThose() string {
	text := c.withValue()
	if len(c.Choice.Limits) > 0 {
		text += " that keep " + c.limits("(give or take %s)")
	}
	if text == "" {
		return ""
	}
	return " among those" + text
}

func (c *concluder) withValue() string {
	if c.Choice.count(selection.NoValue) == 0 {
		return ""
	}
	return " with a value"
}

// limits returns a text such as "Wait at most 5 min and Served at least 95 %". Each limit is
// followed by its within, in the format tolerance.
func (c *concluder) limits(tolerance string) string {
	var list []string
	for _, l := range c.Choice.Limits {
		bound := " at most " + l.AtMost
		if l.AtMost == "" {
			bound = " at least " + l.AtLeast
		}
		list = append(list, c.title(l.Output)+bound+" "+fmt.Sprintf(tolerance, l.Within))
	}
	return strings.Join(list, " and ")
}
