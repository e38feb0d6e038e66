package partition

import (
	"errors"
	"fmt"
	"slices"
)

// A map may have several sheets, each of which divides the whole space among regions of its own.
// Entities that are kept apart from the others have their own sheet. The regions of different
// sheets may be numbered in any mix, but those of one sheet ascend in tree order.

// MaxSheets is the maximum number of sheets of a map.
const MaxSheets = 64

// Stack returns version 1 of the map that has the given maps as its sheets. They must divide the
// same space and have one sheet each. sheetOf holds the sheet of each region of the result.
func Stack(sheets []*Map, sheetOf []int) (*Map, error) {
	if len(sheets) == 0 || len(sheetOf) > MaxRegions {
		return nil, fmt.Errorf("%d sheets with %d regions: expected 1 to %d regions", len(sheets), len(sheetOf), MaxRegions)
	}
	m := &Map{space: sheets[0].space, version: 1, sheetOf: slices.Clone(sheetOf)}
	for _, s := range sheets {
		if s.Sheets() > 1 || s.space.Spec() != m.space.Spec() {
			return nil, errors.New("a sheet has nested sheets, or divides a different space")
		}
		m.nodes = append(m.nodes, s.nodes...)
	}
	if err := m.finish(); err != nil {
		return nil, err
	}
	return m, nil
}

// CountSheets returns the number of regions in each sheet, given the sheet of each region. It
// returns an error unless the sheets are numbered from 0 without a gap.
func CountSheets(sheetOf []int) (counts []int, err error) {
	for region, s := range sheetOf {
		if s < 0 || s >= MaxSheets {
			return nil, fmt.Errorf("region %d is in sheet %d: sheets are 0 to %d", region, s, MaxSheets-1)
		}
		for len(counts) <= s {
			counts = append(counts, 0)
		}
		counts[s]++
	}
	if s := slices.Index(counts, 0); s >= 0 {
		return nil, fmt.Errorf("sheet %d has no region", s)
	}
	return counts, nil
}

// Sheets returns the number of sheets.
func (m *Map) Sheets() int { return len(m.roots) }

// SheetOf returns the sheet of region i.
func (m *Map) SheetOf(i int) int {
	if m.sheetOf == nil {
		return 0
	}
	return m.sheetOf[i]
}

// Layout returns the sheet of each region, or nil if there is only one sheet.
func (m *Map) Layout() []int { return slices.Clone(m.sheetOf) }

// Sheet returns sheet s as a map of its own, and the number in m of each of its regions.
func (m *Map) Sheet(s int) (sheet *Map, regions []int) {
	nodes := m.nodes[m.roots[s]:]
	if s+1 < len(m.roots) {
		nodes = m.nodes[m.roots[s]:m.roots[s+1]]
	}
	for _, n := range nodes {
		if n.axis == leaf {
			regions = append(regions, int(n.region))
		}
	}
	sheet = &Map{space: m.space, version: m.version, nodes: slices.Clone(nodes)}
	_ = sheet.finish() // it has passed as a part of m
	return sheet, regions
}

// fillSheets fills the tree of each sheet, and returns the number of nodes that they have used.
func (m *Map) fillSheets() (next int32, err error) {
	counts, err := CountSheets(m.sheetOf)
	if err != nil {
		return 0, err
	}
	m.roots = nil
	for s := range max(len(counts), 1) {
		before := len(m.boxes)
		m.roots = append(m.roots, next)
		if next, err = m.fill(next, m.all, 0); err != nil {
			return 0, err
		}
		if n := len(m.boxes) - before; counts != nil && n != counts[s] {
			return 0, fmt.Errorf("sheet %d has %d regions, but %d are assigned to it", s, n, counts[s])
		}
	}
	if len(counts) < 2 {
		m.sheetOf = nil
		return next, nil
	}
	m.renumber(m.nodes[:next])
	return next, nil
}

// renumber gives the regions, which fill has numbered sheet after sheet, the numbers of sheetOf.
func (m *Map) renumber(nodes []node) {
	numbers := make([]int32, len(m.sheetOf))
	for i := range numbers {
		numbers[i] = int32(i)
	}
	slices.SortStableFunc(numbers, func(a, b int32) int { return m.sheetOf[a] - m.sheetOf[b] })
	filled := slices.Clone(m.boxes)
	for i := range nodes {
		if n := &nodes[i]; n.axis == leaf {
			m.boxes[numbers[n.region]] = filled[n.region]
			n.region = numbers[n.region]
		}
	}
}
