package compare

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// testRates finds the results that divide a total of a series by Final.End. Such a result changes
// with the totals and with the end, but not if both are doubled, which would change a division by
// Final.Period. Without a warm-up, both divisions are right.
func (r *review) testRates(final func() *sim.Final) {
	f := final()
	p := f.Program
	// A scenario's own results are checked when they are compiled.
	if p.ResultsInfo() != nil || p.WarmUp == 0 || f.End < 64 || f.End > sim.Never/2 {
		return
	}
	defer func() { numbersOf(final()) }() // The model's last call has true values.
	numbersWith := func(end sim.Time, m sim.Measured) map[string]float64 {
		altered := final()
		altered.End = end
		altered.Measured = m
		return numbersOf(altered)
	}
	plain := numbersWith(f.End, f.Measured)
	later := numbersWith(f.End+f.End/64, f.Measured)
	more := numbersWith(f.End, doubled{f.Measured})
	both := numbersWith(2*f.End, doubled{f.Measured})
	var rates []string
	for _, name := range slices.Sorted(maps.Keys(plain)) {
		x := plain[name]
		if y, ok := both[name]; ok && y == x && later[name] != x && more[name] != x {
			rates = append(rates, name)
		}
	}
	if len(rates) == 0 {
		return
	}
	others := wording.MoreLikeIt(len(rates) - 1)
	r.refuse(rates[0], "result %s%s divides by f.End, but its series leaves out the "+
		"warm-up: divide by f.Period()", rates[0], others)
}

// numbersOf returns the numbers among the results by their paths, or none if the results fail.
func numbersOf(f *sim.Final) map[string]float64 {
	numbers := map[string]float64{}
	var add func(path string, value any)
	add = func(path string, value any) {
		switch value := value.(type) {
		case float64:
			numbers[strings.TrimPrefix(path, ".")] = value
		case map[string]any:
			for key, member := range value {
				add(path+"."+key, member)
			}
		case []any:
			for i, item := range value {
				add(fmt.Sprint(path, ".", i), item)
			}
		}
	}
	var results any
	if data, _, err := summary.Results(f); err == nil && json.Unmarshal(data, &results) == nil {
		add("", results)
	}
	return numbers
}

// doubled is a recording in which everything has been observed twice.
type doubled struct{ sim.Measured }

func (d doubled) Stats(series int) sim.Stats { return twice(d.Measured.Stats(series)) }

func twice(s sim.Stats) sim.Stats {
	if s.Last == s.Sum { // as for a counter
		s.Last *= 2
	}
	s.Count *= 2
	s.Sum *= 2
	s.ByLabel = slices.Clone(s.ByLabel)
	for i, label := range s.ByLabel {
		s.ByLabel[i] = twice(label)
	}
	return s
}

func (d doubled) Rows(series int, yield func(sim.Time, sim.EntityID, []byte) bool) {
	d.Measured.Rows(series, func(t sim.Time, entity sim.EntityID, row []byte) bool {
		for range 2 {
			if !yield(t, entity, row) {
				return false
			}
		}
		return true
	})
}
