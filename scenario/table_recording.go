package scenario

import (
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// This file reads a recording: a table that a receiver or logger wrote, in which a few rows are
// damaged and many values are not available.

// oddCells counts the cells or rows that cannot be read, and are passed over.
type oddCells struct {
	warnedCells
	// fault is what is wrong with the first cell.
	fault *fault
}

func (o *oddCells) note(at cell, f *fault) {
	o.warnedCells.note(at)
	if o.count == 1 {
		o.fault = f
	}
}

// extend adds the cells of later rows.
func (o *oddCells) extend(later oddCells) {
	if o.count == 0 {
		o.fault = later.fault
	}
	o.warnedCells.extend(later.warnedCells)
}

// readRecorded is readRow for a recording.
func (t *tableReader) readRecorded(row []cell, to reflect.Value) bool {
	if f := t.countRow(row); f != nil {
		t.oddRows.note(row[0], f)
		return false
	}
	to.SetZero()
	var missing []*column
	for _, c := range t.header.columns {
		isMissing, ok := t.readRecordedCell(c, row, to)
		if !ok {
			return false
		}
		if isMissing {
			missing = append(missing, c)
		}
	}
	for _, c := range missing {
		c.missing = append(c.missing, t.lines.count)
	}
	return true
}

// readRecordedCell reads one column of a row into to. ok is false if the row must be left out.
func (t *tableReader) readRecordedCell(c *column, row []cell, to reflect.Value) (isMissing, ok bool) {
	if c.exported != nil && c.at < len(row) {
		written := row[c.at]
		defer func() { row[c.at] = written }() // A variable may read the same cell.
		row[c.at] = c.exportedCell(row)
	}
	at := c.in(row)
	given := !c.isMissing(strings.TrimSpace(at.Text))
	if given && c.optional && c.kind != textField && t.header.isNotAvailable(c, at.Text) {
		c.notAvailable.note(at)
		row[c.at].Text, given = "", false
	}
	v, place, f := t.parseCell(c, row)
	if f != nil && (!c.optional || c.required) {
		t.oddRows.note(cell{Line: row[0].Line, Column: place.Column}, c.withNumberHelp(at.Text, f))
		return false, false
	} else if f != nil {
		c.odd.note(place, c.withNumberHelp(at.Text, f))
		v, _ = t.cells.value(c, "")
	}
	if v.IsValid() {
		to.FieldByIndex(c.path).Set(c.withoutAge(row, v))
	}
	if c.presence != nil {
		presence := c.presenceOf(at.Text)
		if presence == sim.CellGiven && (!given || f != nil) {
			presence = sim.CellUnknown
		}
		to.FieldByIndex(c.presence.path).SetUint(uint64(presence))
	}
	return c.at >= 0 && (!given || f != nil), true
}

// isWordForNoValue reports whether text is how a program or ADS-B says that there is no number.
func isWordForNoValue(text string) bool {
	switch strings.ToLower(text) {
	case "nan", "-nan", "none", "-", "ground":
		return true
	}
	return false
}

// isNotAvailable reports whether text stands for no value: as a word or, in a table with an MMSI,
// as one of the numbers that the standard of AIS reserves for that.
func (h *tableHeader) isNotAvailable(c *column, text string) bool {
	if isWordForNoValue(text) {
		return true
	}
	var headings []string
	switch x, _ := plainNumberIn(text); x {
	case 102.3:
		headings = []string{"sog", "speed"}
	case 360, -49.6: // MarineCadastre reads the 12 bits of 360 as a signed number.
		headings = []string{"cog", "course"}
	case 511:
		headings = []string{"heading", "trueheading", "hdg"}
	case -128:
		headings = []string{"rot", "turn", "rateofturn"}
	default:
		return false
	}
	return hasWord(h.cells[c.at].Text, headings...) && slices.ContainsFunc(h.cells, func(heading cell) bool {
		return hasWord(heading.Text, "mmsi")
	})
}

func (f *field) isAltitude() bool { return f.name == "alt" || f.name == "z" }

// reportOdd warns about the rows and cells that were skipped. A recording is refused if most of its
// rows, or most cells of a column, cannot be read.
func (t *tableReader) reportOdd() {
	report := func(o oddCells, name, outcome string) {
		if t.purpose == ofRecording && 2*o.count > t.count {
			t.log.problem(o.first.Line, max(o.first.Column, 1), name,
				faultf(o.fault.Help, "%s (%d of %d rows cannot be read)", o.fault.Text, o.count, t.count))
		} else if o.count > 0 {
			t.log.warnOf(warning.RowsLeftOut,
				o.warnedCells, name, faultf(o.fault.Help, "%s, so %s", o.fault.Text, outcome))
		}
	}
	report(t.oddRows, "", "this row is not used")
	for _, c := range t.header.columns {
		report(c.odd, c.name, "the cell is treated as empty")
		if c.notAvailable.count > 0 {
			t.log.warnOf(warning.MissingValue, c.notAvailable, c.name,
				faultf("", "%s indicates a missing value, so the cell is treated as empty",
					quote(c.notAvailable.first.Text)))
		}
	}
}
