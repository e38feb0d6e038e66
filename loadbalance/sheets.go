package loadbalance

import (
	"slices"

	"github.com/simnode/simnode/partition"
)

// shiftSheets is Shift for a map with several sheets. Each is balanced by itself, within the
// limits, so load never passes from one to another.
func shiftSheets(m *partition.Map, points []Point, capacity []float64, limits Limits) *Change {
	all, changed := new(Change), false
	sheets := make([]*partition.Map, m.Sheets())
	for s := range sheets {
		sheet, regions := m.Sheet(s)
		var own []Point
		for _, p := range points {
			if i, ok := slices.BinarySearch(regions, p.Region); ok {
				p.Region = i
				own = append(own, p)
			}
		}
		shares := make([]float64, len(regions))
		for i, region := range regions {
			shares[i] = capacity[region]
		}
		sheets[s] = sheet
		if c := Shift(sheet, own, shares, limits); c != nil {
			sheets[s], changed = c.Map, true
			all.Moved, all.Leap = all.Moved+c.Moved, all.Leap || c.Leap
			all.Before, all.After = max(all.Before, c.Before), max(all.After, c.After)
		}
	}
	next, err := partition.Stack(sheets, m.Layout())
	if !changed || err != nil {
		return nil
	}
	all.Map = next.WithVersion(m.Version() + 1)
	return all
}
