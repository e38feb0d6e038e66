package platform

import (
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file chooses the titles of results, and which results come first, where a scenario does not.

// mostRanked is the number of answers that a scenario without a section results gets.
const mostRanked = 12

// partTitle is a title that a part or service has given.
type partTitle struct {
	sim.ResultTitle
	slot *Slot
}

// Titles says how results and series of the part or service are shown, unless the scenario has its
// own titles for them. Each Result is relative to the part, such as "wait" or "series.driving". A
// Rank counts within the part, and only in a scenario that neither defines nor ranks any result.
func (s *Slot) Titles(list ...sim.ResultTitle) {
	out := s.compiler.outputs
	for _, t := range list {
		out.titles = append(out.titles, partTitle{t, s})
	}
}

// LeaveUnplotted keeps reports from plotting a series over time, because that would mislead. name is
// relative to the part or service.
func (s *Slot) LeaveUnplotted(name string) {
	out := s.compiler.outputs
	out.unplotted = append(out.unplotted, s.String()+"."+name)
}

// resultTitles returns the titles of the scenario's own results, of the series of its scripts, and of
// those of parts. Without own results, the series of scripts come first, then each part's first
// result, then each part's second, and so on.
func (out *outputs) resultTitles(own []string) (list []sim.ResultTitle) {
	for _, name := range own {
		list = append(list, sim.ResultTitle{Result: name, Title: titles.FromName(name)})
	}
	for _, o := range out.world.series {
		if o.first != (script.Place{}) { // it is that of a script
			list = out.appendTitle(list, sim.ResultTitle{Result: o.name, Title: titles.FromName(o.name), Rank: 1})
		}
	}
	for _, t := range out.titles {
		list = out.appendTitle(list, out.qualified(t))
	}
	rankInOrder(list, len(own) == 0)
	return append(list, out.checks...)
}

// describeCheck gives a title to a series that exists only for a check, and keeps it out of plots.
func (out *outputs) describeCheck(series, title string) {
	out.checks = append(out.checks, sim.ResultTitle{Result: titles.SeriesPrefix + series, Title: title})
	out.unplotted = append(out.unplotted, series)
}

// appendTitle appends t to list. For a counter with labels it also appends a title for the total,
// which takes over the rank of t.
func (out *outputs) appendTitle(list []sim.ResultTitle, t sim.ResultTitle) []sim.ResultTitle {
	o := firstWith(out.world.series, func(o *series) bool { return o.name == t.Result })
	if o == nil || o.function != "count" || !o.labeled() {
		return append(list, t)
	}
	total := t
	total.Result += ".total"
	t.Rank = 0
	return append(list, t, total)
}

// qualified returns a part's title with the full path of its result. It adds the part's name to the
// text, unless the part is the only service with titles. It also raises the rank by one, so that
// the series of scripts come first.
func (out *outputs) qualified(t partTitle) sim.ResultTitle {
	name, isSeries := strings.CutPrefix(t.Result, titles.SeriesPrefix)
	t.Result = t.slot.String() + "." + name
	if isSeries {
		t.Result = titles.SeriesPrefix + t.Result
	}
	if t.Rank > 0 {
		t.Rank++
	}
	hasOther := func(isAlike func(other *Slot) bool) bool {
		return slices.ContainsFunc(out.titles, func(o partTitle) bool { return o.slot != t.slot && isAlike(o.slot) })
	}
	switch {
	case t.Title == "":
	case hasOther(func(other *Slot) bool { return other.name == t.slot.name }):
		t.Title += " (" + t.slot.String() + ")"
	case !t.slot.part.service || hasOther(func(other *Slot) bool { return other.part.service }):
		t.Title += " (" + t.slot.name + ")"
	}
	return t.ResultTitle
}

// rankInOrder renumbers the ranks from 1 in their present order, and clears all but the first
// mostRanked. Unless isWanted is set, it clears them all.
func rankInOrder(list []sim.ResultTitle, isWanted bool) {
	var ranked []*sim.ResultTitle
	for i := range list {
		if list[i].Rank > 0 {
			ranked = append(ranked, &list[i])
		}
	}
	slices.SortStableFunc(ranked, func(a, b *sim.ResultTitle) int { return a.Rank - b.Rank })
	for i, t := range ranked {
		t.Rank = 0
		if isWanted && i < mostRanked {
			t.Rank = i + 1
		}
	}
}

// pathOfFormula returns the path of the result that a formula such as wait.of(red).mean consists of.
// It returns "" if the formula computes anything.
func pathOfFormula(formula string) string {
	path := strings.NewReplacer(".of(", ".of.", ")", "", `"`, "", "'", "").Replace(formula)
	isOperator := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' && r != '.'
	}
	if strings.ContainsFunc(path, isOperator) {
		return ""
	}
	return path
}

// repeatedResults returns the value of declared.Shown.Repeats.
func repeatedResults(formulas []ownResult) map[string]string {
	repeats := map[string]string{}
	for _, f := range formulas {
		if f.uses.repeated != "" {
			repeats[f.name] = f.uses.repeated
		}
	}
	return repeats
}
