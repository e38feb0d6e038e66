package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/summary"
)

const (
	// moreRunsFactor is how many times the replications the conclusion advises. That halves intervals.
	moreRunsFactor = 4
	// fewestAdvised is the fewest replications that it advises.
	fewestAdvised = 10
)

// concluder words the conclusion of a table of decision. It prints numbers as the table does.
type concluder struct {
	*decisionBuilder
	varied []factor
	// named has the indexes of the points that the sentence has named so far.
	named []int
	// judged has the answers that the sentence rests on.
	judged []string
}

// concludeAlternatives returns the conclusion of a sweep that has run all its alternatives alike.
func (s *display) concludeAlternatives() string {
	switch {
	case len(s.Outputs) == 0:
		return ""
	case s.Partial:
		return "More runs are needed for a conclusion, since not all are done."
	}
	c := &concluder{decisionBuilder: newDecisionBuilder(s), varied: s.varied()}
	var claim string
	switch {
	case len(c.preferred()) > 0:
		claim = c.aboutBest()
	case s.Comparison != nil:
		claim = c.aboutChange(c.answers[0])
	default:
		claim = c.aboutRange(c.answers[0])
	}
	return claim + c.doubts() + "."
}

// name returns the name of a point in quotation marks, since it may have commas of its own.
func (c *concluder) name(index int) string {
	if !slices.Contains(c.named, index) {
		c.named = append(c.named, index)
	}
	return "“" + c.pointName(index, c.varied) + "”"
}

// value returns the mean of an answer at a point, with its unit.
func (c *concluder) value(answer string, index int) string {
	c.restOn(answer)
	o := c.Points[index].Outputs[answer]
	return c.formats[answer].text(o.Mean) + c.suffixOf(answer, o)
}

func (c *concluder) restOn(answer string) {
	if !slices.Contains(c.judged, answer) {
		c.judged = append(c.judged, answer)
	}
}

// moreRuns returns the flag that gives more runs than a point has had.
func (c *concluder) moreRuns(index int) string {
	runs := c.Points[index].N + c.Points[index].Failed
	return fmt.Sprintf("(try --replications %d)", max(moreRunsFactor*runs, fewestAdvised))
}

func (c *concluder) lacksValues(answer string) string {
	return "No alternative has a value of " + c.title(answer)
}

// aboutBest names the best alternative in the first answer that tells the alternatives apart.
func (c *concluder) aboutBest() string {
	preferred := c.preferred()
	tellsApart := func(answer string) bool {
		best := c.Best[answer]
		return len(c.lowestFirst(answer)) > 0 && !(best.Tied && best.Count == len(c.Points))
	}
	answer := preferred[max(slices.IndexFunc(preferred, tellsApart), 0)]
	contest := c.standings.contests[answer]
	if contest == nil {
		order := c.lowestFirst(answer)
		if len(order) == 0 {
			return c.lacksValues(answer)
		}
		return fmt.Sprintf("More runs are needed to find the best in %s %s, since one run of each "+
			"alternative cannot tell a difference from chance", c.title(answer), c.moreRuns(order[0]))
	}
	leader, _ := c.indexOf(contest.leader)
	return c.aboutLeader(answer, contest, leader) + c.aboutConflict(leader)
}

func (c *concluder) aboutLeader(answer string, contest *contest, leader int) string {
	name := c.name(leader)
	title := c.title(answer)
	value := c.value(answer, leader)
	if slices.ContainsFunc(c.listed, func(index int) bool { return !finite(c.mean(answer, index)) }) {
		title += " among those with a value"
	}
	count := contest.candidates.Count - 1
	others := summary.Group(uint64(count)) + " others"
	if count == 1 {
		others = "1 other"
	}
	switch {
	case count == 0:
		return fmt.Sprintf("%s is the best in %s, with %s%s", name, title, value, c.against(answer, leader))
	case contest.candidates.Tied:
		return fmt.Sprintf("%s and %s are tied for the best in %s, with %s", name, others, title, value)
	case contest.equal+contest.unseen == count:
		return fmt.Sprintf("%s and %s lead in %s, with %s, and no run tells them apart", name, others, title, value)
	case contest.equal+contest.unseen+contest.withinMargin == count:
		return fmt.Sprintf("%s leads in %s, with %s, but the remaining gaps could explain its lead over %s: %s",
			name, title, value, others, contest.advice)
	}
	return fmt.Sprintf("More runs are needed to find the best in %s %s: %s leads with %s, but %s may be better",
		title, c.moreRuns(leader), name, value, others)
}

// against sets the best point against the baseline or, if the baseline is the best, the next best.
func (c *concluder) against(answer string, best int) string {
	if c.Comparison == nil {
		return ""
	}
	other, found := c.indexOf(c.Comparison.Baseline)
	if other == best {
		order := slices.DeleteFunc(c.lowestFirst(answer), func(index int) bool { return index == best })
		if found = len(order) > 0; found {
			other = order[0]
			if c.mean(answer, other) < c.mean(answer, best) {
				other = order[len(order)-1]
			}
		}
	}
	if !found || !finite(c.mean(answer, other)) {
		return ""
	}
	return " against " + c.value(answer, other) + " for " + c.name(other)
}

// aboutConflict names an answer in which a leader is ruled out, if no point may be the best in all.
func (c *concluder) aboutConflict(leader int) string {
	if !c.standings.pullApart {
		return ""
	}
	for _, answer := range c.preferred() {
		contest := c.standings.contests[answer]
		if contest != nil && !c.Points[leader].Outputs[answer].mayBeBest(c.better(answer)) {
			other, _ := c.indexOf(contest.leader)
			c.restOn(answer)
			return fmt.Sprintf("; the answers pull apart, and %s leads in %s", c.name(other), c.title(answer))
		}
	}
	return ""
}

// aboutChange gives the largest clear change from the baseline, or else the largest change.
func (c *concluder) aboutChange(answer string) string {
	baseline, hasRuns := c.indexOf(c.Comparison.Baseline)
	if !hasRuns || !finite(c.mean(answer, baseline)) {
		return "The baseline has no value of " + c.title(answer) + " to compare with"
	}
	index, d := c.largestChange(answer)
	if d == nil {
		return "No alternative can be compared with the baseline in " + c.title(answer)
	}
	c.named = append(c.named, baseline)
	title, from := c.title(answer), c.value(answer, baseline)
	change := fmt.Sprintf("%s from %s to %s", title, from, c.value(answer, index))
	verb := "raises"
	if d.Mean < 0 {
		verb = "lowers"
	}
	switch verdict := d.verdict(); {
	case d.Margin.isWithin():
		return fmt.Sprintf("The remaining gaps could explain why %s moves %s: %s", c.name(index), change, d.Margin.Advice)
	case d.isClear() && len(c.Points) > 2:
		return fmt.Sprintf("%s %s %s, which is the largest clear change", c.name(index), verb, change)
	case d.isClear():
		return fmt.Sprintf("%s %s %s", c.name(index), verb, change)
	case verdict == "same":
		return fmt.Sprintf("No alternative changes %s from %s", title, from)
	case d.Unseen:
		return fmt.Sprintf("No alternative has changed %s from %s in any run", title, from)
	}
	return fmt.Sprintf("More runs are needed %s to tell whether it is chance that %s moves %s",
		c.moreRuns(index), c.name(index), change)
}

// isClear reports whether the difference has a side that no margin puts in doubt.
func (d *Difference) isClear() bool {
	verdict := d.verdict()
	return (verdict == "lower" || verdict == "higher") && !d.Margin.isWithin()
}

// largestChange prefers clear differences. It returns nil if no row has a difference.
func (c *concluder) largestChange(answer string) (index int, largest *Difference) {
	size := func(d *Difference) float64 { return math.Abs(float64(d.Mean)) }
	for _, i := range c.listed {
		o := c.Points[i].Outputs[answer]
		if o == nil || o.Difference == nil || !finite(size(o.Difference)) {
			continue
		}
		switch d := o.Difference; {
		case largest == nil, d.isClear() && !largest.isClear(),
			d.isClear() == largest.isClear() && size(d) > size(largest):
			index = i
			largest = d
		}
	}
	return index, largest
}

// aboutRange gives the ends of an answer, if there is neither a baseline nor a better end.
func (c *concluder) aboutRange(answer string) string {
	if len(c.lowestFirst(answer)) == 0 {
		return c.lacksValues(answer)
	}
	lowest, highest := c.extremes(answer)
	if lowest == highest {
		return fmt.Sprintf("No alternative has another mean of %s than %s", c.title(answer), c.value(answer, lowest))
	}
	return fmt.Sprintf("The means of %s range from %s for %s to %s for %s", c.title(answer),
		c.value(answer, lowest), c.name(lowest), c.value(answer, highest), c.name(highest))
}

// doubts returns what to append for the runs of the named points that have warned, have failed,
// or are left out of a mean that the sentence rests on.
func (c *concluder) doubts() string {
	var list []string
	for _, index := range c.named {
		p := c.Points[index]
		var flaws []string
		if p.Warned > 0 {
			flaws = append(flaws, fmt.Sprintf("warnings in %d", p.Warned))
		}
		if p.Failed > 0 {
			flaws = append(flaws, fmt.Sprintf("failures in %d", p.Failed))
		}
		for _, answer := range c.judged {
			switch o := p.Outputs[answer]; {
			case o == nil:
			case o.Infinite > 0:
				flaws = append(flaws, fmt.Sprintf("no finite value of %s in %d", c.title(answer), o.Missing+o.Infinite))
			case o.Missing > 0:
				flaws = append(flaws, fmt.Sprintf("no value of %s in %d", c.title(answer), o.Missing))
			}
		}
		if flaws != nil {
			list = append(list, fmt.Sprintf("%s has %s of %d runs", c.name(index),
				strings.Join(flaws, " and "), p.N+p.Failed))
		}
	}
	if list == nil {
		return ""
	}
	return "; this may mislead, since " + strings.Join(list, ", and ")
}
