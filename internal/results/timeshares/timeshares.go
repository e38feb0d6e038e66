// Package timeshares describes how the machines of a production line have spent their time. It
// names the activities, converts the shares to and from results, and shows them as text and as bars.
package timeshares

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/resultpath"
)

const (
	// Result is the name of the shares among the results.
	Result = "time_shares"
	// SeriesPrefix begins the names of the gauges from which the shares are computed.
	SeriesPrefix = "machines."
	// orderKey holds the names of the machines, in the line's order.
	orderKey = "order"
)

// Activity is what a machine spends its time on. The numbers are stored in checkpoints.
type Activity uint32

const (
	Working Activity = iota
	Blocked
	Starved
	Broken
	OffShift
	// Waiting is for a resource, such as an operator.
	Waiting
	Other

	// Activities is their number.
	Activities
)

// String returns the words for a reader.
func (a Activity) String() string {
	return [...]string{"working", "blocked", "starved", "broken", "off shift", "waiting", "other"}[a]
}

// Key returns the name among the results.
func (a Activity) Key() string { return strings.ReplaceAll(a.String(), " ", "_") }

// Times holds the time spent on each activity, in any one unit.
type Times [Activities]float64

// Total returns the time that was observed.
func (t Times) Total() (sum float64) {
	for _, x := range t {
		sum += x
	}
	return sum
}

// Share returns the fraction of an activity, or NaN if no time was observed.
func (t Times) Share(a Activity) float64 {
	if t.Total() == 0 {
		return math.NaN()
	}
	return t[a] / t.Total()
}

// percentages rounds the shares to tenths of a percent, so that they still add up to 100.
func (t Times) percentages() (texts [Activities]string) {
	const whole = 1000
	var tenths, rests [Activities]float64
	missing := float64(whole)
	for a := range Activities {
		tenths[a], rests[a] = math.Modf(fp.Unfused(whole * t.Share(a)))
		missing -= tenths[a]
	}
	for ; missing > 0; missing-- {
		largest := slices.Index(rests[:], slices.Max(rests[:]))
		tenths[largest]++
		rests[largest] = -1
	}
	for a := range Activities {
		texts[a] = fmt.Sprintf("%.1f %%", tenths[a]/10)
	}
	return texts
}

func (t Times) results() map[string]any {
	shares := map[string]any{}
	for a := range Activities {
		shares[a.Key()] = t.Share(a)
	}
	return shares
}

// Machine is one machine, or all of a template that have no name in the results.
type Machine struct {
	Name  string
	Times Times
}

// hindered returns the share of the time that the machine has lost to its neighbours.
func (m Machine) hindered() float64 { return m.Times.Share(Blocked) + m.Times.Share(Starved) }

// Line holds the machines that have been observed for some time, in the order in which items pass.
type Line []Machine

// Total returns the times of all machines together.
func (l Line) Total() (total Times) {
	for _, m := range l {
		for a, x := range m.Times {
			total[a] += x
		}
	}
	return total
}

// Results returns the value of Result. The line must not be empty.
func (l Line) Results() map[string]any { return l.tree(Times.results) }

func (l Line) tree(shares func(Times) map[string]any) map[string]any {
	order := make([]any, len(l))
	byName := map[string]any{}
	for i, m := range l {
		order[i] = m.Name
		byName[m.Name] = shares(m.Times)
	}
	results := shares(l.Total())
	results[orderKey] = order
	results[resultpath.ByLabel] = byName
	return results
}

// Read is the inverse of Results, for decoded JSON. It returns nil for any other value, since a
// scenario may have a result of its own with that name.
func Read(value any) (l Line) {
	results, _ := value.(map[string]any)
	order, _ := results[orderKey].([]any)
	byName, _ := results[resultpath.ByLabel].(map[string]any)
	for _, name := range order {
		m := Machine{Name: fmt.Sprint(name)}
		shares, _ := byName[m.Name].(map[string]any)
		for a := range Activities {
			_, err := fmt.Sscan(fmt.Sprint(shares[a.Key()]), &m.Times[a])
			if err != nil || !(m.Times[a] >= 0 && m.Times[a] <= 1) {
				return nil
			}
		}
		if m.Times.Total() == 0 {
			return nil
		}
		l = append(l, m)
	}
	return l
}

// shown returns the activities to show. The last two are left out unless they have occurred.
func (l Line) shown() (list []Activity) {
	total := l.Total()
	for a := range Activities {
		if a < Waiting || total[a] > 0 {
			list = append(list, a)
		}
	}
	return list
}

// leastHindered returns the indexes of the n machines that are blocked or starved least, ascending.
func (l Line) leastHindered(n int) []int {
	indexes := make([]int, len(l))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortStableFunc(indexes, func(i, j int) int {
		return cmp.Compare(l[i].hindered(), l[j].hindered())
	})
	return slices.Sorted(slices.Values(indexes[:min(n, len(l))]))
}

// Text returns the lines of a table for a terminal. clean makes a name safe to print.
func (l Line) Text(clean func(string) string) []string {
	const mostRows = 12
	rows := l.leastHindered(mostRows)
	shown := l.shown()
	names := []string{"machine"}
	cells := make([][Activities]string, 1)
	for _, a := range shown {
		cells[0][a] = a.String()
	}
	for _, i := range rows {
		names = append(names, clean(l[i].Name))
		cells = append(cells, l[i].Times.percentages())
	}
	var lines []string
	for i, name := range names {
		line := fmt.Sprintf("%-*s", longest(names), name)
		for _, a := range shown {
			line += fmt.Sprintf("  %*s", max(len(a.String()), len("100.0 %")), cells[i][a])
		}
		lines = append(lines, line)
	}
	if len(rows) < len(l) {
		const note = "(the %d of %d machines that are blocked or starved least)"
		lines = append(lines, fmt.Sprintf(note, len(rows), len(l)))
	}
	return lines
}

// longest returns the greatest number of characters in a name.
func longest(names []string) (n int) {
	for _, name := range names {
		n = max(n, len([]rune(name)))
	}
	return n
}
