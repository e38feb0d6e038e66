package timetable

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// Stretch is a part of a day or week in which the same entries apply. It lasts until the next
// stretch.
type Stretch struct {
	// From is the time since midnight, in a week since that of Monday.
	From sim.Duration
	// Entries holds the indexes of the entries that apply, in ascending order.
	Entries []int
}

// span is one occurrence of an entry.
type span struct {
	entry        int
	from, length sim.Duration
}

// Stretches divides a period, which is a day or a week, among entries. A time without an end
// applies until the next entry starts. So does a day without a time, unless any entry has a range
// or a list: the day then ends at midnight.
func Stretches(entries []Entry, period sim.Duration) []Stretch {
	spans := spansOf(entries, period)
	var starts []sim.Duration
	for _, s := range spans {
		starts = append(starts, s.from)
	}
	slices.Sort(starts)
	bounds := slices.Clone(starts)
	for i := range spans {
		s := &spans[i]
		if s.length == 0 {
			next, _ := slices.BinarySearch(starts, s.from+1)
			s.length = cmp.Or(wrap(starts[next%len(starts)]-s.from, period), period)
		}
		bounds = append(bounds, wrap(s.from+s.length, period))
	}
	slices.Sort(bounds)
	bounds = slices.Compact(bounds)
	stretches := make([]Stretch, len(bounds))
	for i, from := range bounds {
		stretches[i].From = from
	}
	for _, s := range spans {
		first, _ := slices.BinarySearch(bounds, s.from)
		for i := range stretches {
			stretch := &stretches[(first+i)%len(stretches)]
			if wrap(stretch.From-s.from, period) >= s.length {
				break
			}
			stretch.Entries = append(stretch.Entries, s.entry)
		}
	}
	return stretches
}

// spansOf returns the occurrences of entries. Those without an end have the length 0.
func spansOf(entries []Entry, period sim.Duration) (spans []span) {
	wholeDays := slices.ContainsFunc(entries, func(e Entry) bool {
		return e.Length > 0 || bits.OnesCount8(uint8(e.Days)) > 1
	})
	for i, e := range entries {
		if wholeDays && !e.HasTime {
			e.Length = sim.Day
		}
		for day := range int(period / sim.Day) {
			if cmp.Or(e.Days, EveryDay).Has(day) {
				spans = append(spans, span{i, wrap(sim.Duration(day)*sim.Day+e.From, period), e.Length})
			}
		}
	}
	return spans
}

// Format writes a Stretch.From as "06:00" or, in a week, as "Mon 06:00".
func Format(at, period sim.Duration) string {
	text := fmt.Sprintf("%02d:%02d", int(at%sim.Day/sim.Hour), int(at%sim.Hour/sim.Minute))
	if period == Week {
		text = strings.Fields("Mon Tue Wed Thu Fri Sat Sun")[at/sim.Day] + " " + text
	}
	return text
}
