package platform

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/sim"
)

// This file says what people see first, and under which titles, if a scenario does not say.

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
		list = out.appendTitle(list, out.placed(t))
	}
	rankInOrder(list, len(own) == 0)
	return list
}

// appendTitle passes the rank of a counter with labels on to its total.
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

// placed returns the title of a part with its whole path, and with the name of the part unless that
// is the only service with titles. Its rank follows those of the series of scripts.
func (out *outputs) placed(t partTitle) sim.ResultTitle {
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

// rankInOrder numbers the first titles that have a rank from 1, and takes it from the others.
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
