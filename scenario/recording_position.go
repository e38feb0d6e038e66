package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file reads the positions of a recording that has all their coordinates in one column.

// positionCell says which coordinate of its cell a column reads, counted from 1. It is 0 in a
// column that reads the whole cell.
type positionCell uint8

// of returns the cell with only that coordinate, or empty if the cell holds no position.
func (p positionCell) of(whole cell) cell {
	numbers, _ := evidence.Coordinates(strings.TrimSpace(whole.Text))
	whole.Text = numbers[p-1]
	return whole
}

// bindPositionCell binds the axes of a table that has no headings for them.
func (b recordingBinder) bindPositionCell() {
	h := b.header
	east, north := h.trackColumn("lon", "x"), h.trackColumn("lat", "y")
	if east == nil || north == nil || east.at >= 0 || north.at >= 0 || east.heading+north.heading != "" {
		return
	}
	for i, r := range h.renamings {
		if r.entry != nil && b.bindAxes(i, words(h.mappedName(i)), h.statedUnit(i)) {
			return
		}
	}
	if h.export != nil {
		if i := h.exportIndex(h.export.position); i >= 0 && h.isSpare(i) {
			b.bindAxes(i, []string{"lat", "lon"}, "")
		}
		return
	}
	at, found := b.positionColumns()
	if len(at) == 0 {
		return
	}
	if len(at) == 1 && found[0].IsNamed && b.bindAxes(at[0], found[0].Order, "m") {
		return
	}
	b.proposeAxes(at, found, east.name == "lon")
	b.bindAxes(at[0], []string{east.name, north.name}, "m") // They are not reported as absent too.
}

// bindAxes binds some columns to the coordinates below heading i, and reports whether the names are
// those of the axes. The unit is that of the lengths among them.
func (b recordingBinder) bindAxes(i int, names []string, unit string) bool {
	h := b.header
	has := func(name string) bool { return slices.Contains(names, name) && h.trackColumn(name) != nil }
	isLevel := (has("lat") && has("lon")) || (has("x") && has("y"))
	if !isLevel || len(names) > 3 {
		return false
	}
	for k, name := range names {
		c := h.trackColumn(name)
		if c == nil || c.at >= 0 {
			continue
		}
		c.at, c.coordinate = i, positionCell(k+1)
		c.proven = quantity.DecimalPoint
		if c.measure.Dimension != quantity.Angle {
			b.setUnit(c, h.cells[i], unit)
		}
	}
	return true
}

// positionColumns returns the unread columns that hold positions.
func (b recordingBinder) positionColumns() (at []int, found []evidence.Positions) {
	columns := make([]evidence.Column, len(b.header.cells))
	count := 0
	for row := range b.body.rows {
		for i, c := range row[:min(len(row), len(columns))] {
			columns[i].Add(c.Text)
		}
		if count++; count == surveyedRows {
			break
		}
	}
	for i := range columns {
		columns[i].Name = b.header.cells[i].Text
		if p := evidence.PositionsIn(&columns[i]); p.Axes > 0 && b.header.isForeign(i) {
			at, found = append(at, i), append(found, p)
		}
	}
	return at, found
}

// proposeAxes refuses positions that have several meanings.
func (b recordingBinder) proposeAxes(at []int, found []evidence.Positions, isOnEarth bool) {
	h := b.header
	first := h.cells[at[0]]
	heading, order := singleSpaced(first.Text), found[0].Order
	text := fmt.Sprintf("the column %s seems to hold positions", quote(first.Text))
	if len(at) > 1 {
		heading = blankHeading("the position")
		text += ", and so does " + quote(h.cells[at[1]].Text)
	}
	if slices.ContainsFunc(found, func(p evidence.Positions) bool { return !slices.Equal(p.Order, order) }) {
		order = nil
	}
	axes, help := strings.Join(order, ","), ""
	switch {
	case !isOnEarth:
		axes = strings.Join([]string{"x", "y", "z"}[:found[0].Axes], ",") + " (" + units.Blank + ")"
		help = "if they are degrees, write `space: {kind: earth}`; otherwise "
	case order == nil && found[0].Axes == 3:
		axes = "<lat,lon or lon,lat>,alt (" + units.Blank + ")"
		text += ", but does not show which number is which"
	case order == nil:
		axes = "<lat,lon or lon,lat>"
		text += ", but does not show which number is the latitude"
	case len(order) == 3:
		axes += " (" + units.Blank + ")"
	}
	entry := h.mapping.copyOfEntry()
	putText(entry, axes, headingsKey, heading)
	b.log.problem(first.Line, first.Column, "",
		faultf("", "%s", text).Advise(diagnosis.MapColumns.As(help+h.mapping.proposing(entry, "m"))))
}

// proposing ends a help with an entry that may have blanks. like has a unit of each dimension that
// a blank may have.
func (m tableMapping) proposing(entry *node, like ...string) string {
	var blanks []string
	if strings.Contains(entry.Flow(), "<") {
		blanks = append(blanks, "each <...>")
	}
	if strings.Contains(entry.Flow(), "("+units.Blank+")") {
		var choices []string
		for _, unit := range like {
			choices = append(choices, strings.Join(quantity.UnitNames(quantity.NewMeasure(unit).Dimension), ", "))
		}
		blanks = append(blanks, "each "+units.Blank+" ("+strings.Join(choices, "; ")+")")
	}
	if blanks != nil {
		return "fill in " + strings.Join(blanks, " and ") + " of this mapping, and put it " + m.pasteable(entry)
	}
	return "put this mapping " + m.pasteable(entry)
}
