package scenario

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

// This file reads the rows of a recording, of which a few are damaged and many lack values.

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

// recordingReader reads the rows of a recording. It notes what it passes over, and reports nothing.
type recordingReader struct {
	header   *tableHeader
	cells    *cellParser
	findings *rowFindings
	// countRow and parseCell are those of all tables.
	countRow  func(row []cell) *fault
	parseCell func(c *column, row []cell) (reflect.Value, cell, *fault)
}

// readRow reads the cells of one row into to. It returns false if the row must be left out.
func (r recordingReader) readRow(row []cell, to reflect.Value) bool {
	if f := r.countRow(row); f != nil {
		r.findings.oddRows.note(row[0], f)
		return false
	}
	to.SetZero()
	grounded := r.header.isOnGround(row)
	var missing []*column
	for _, c := range r.header.columns {
		if grounded && c.isTrackAltitude() {
			continue
		}
		isMissing, ok := r.readCell(c, row, to)
		if !ok {
			return false
		}
		if isMissing {
			missing = append(missing, c)
		}
	}
	for _, c := range missing {
		c.missing = append(c.missing, r.findings.lines.count)
	}
	if grounded {
		r.findings.onGround = append(r.findings.onGround, r.findings.lines.count)
	}
	return true
}

// isOnGround reports whether a row has a word for the ground as an altitude, or has no altitude and
// a flag for the ground. A flag yields to an altitude, since the flag of a transponder can stick.
func (h *tableHeader) isOnGround(row []cell) bool {
	for _, i := range h.recorded.altitudes {
		if text := textAt(row, i); evidence.IsGround(text) || (h.export != nil && h.export.isGround(text)) {
			return true
		}
	}
	return evidence.SetsGroundFlag(textAt(row, h.recorded.flagAt)) &&
		hasNoValue(strings.TrimSpace(h.trackColumn("alt", "z").recordedCell(row).Text))
}

// textAt returns cell i of a row without the spaces around it, or "" if there is none.
func textAt(row []cell, i int) string {
	if i < 0 || i >= len(row) {
		return ""
	}
	return strings.TrimSpace(row[i].Text)
}

func (e *export) isGround(altitude string) bool {
	return e.ground != "" && altitude != "" && exportedSource{unknown: e.ground}.meaning(altitude) == ""
}

// age returns the time by which a row's position is older than the row.
func (r *recordingHeadings) age(row []cell) sim.Duration {
	if r.ageAt < 0 {
		return 0
	}
	age, _ := plainNumberIn(textAt(row, r.ageAt))
	seconds := age * r.ageSeconds
	if isPossible := seconds > 0 && seconds < sim.Day.Seconds(); !isPossible {
		return 0
	}
	return sim.FromSeconds(seconds)
}

// isNegative reports whether a row puts a coordinate into the south or the west by a letter.
func (r *recordingHeadings) isNegative(axis *column, row []cell) bool {
	i, hasLetter := r.hemispheres[axis.name]
	return hasLetter && evidence.IsNegativeHemisphere(textAt(row, i))
}

// readCell reads one column of a row into to. ok is false if the row must be left out.
func (r recordingReader) readCell(c *column, row []cell, to reflect.Value) (isMissing, ok bool) {
	if c.at >= 0 && c.at < len(row) && c.coordinate == 0 {
		written := row[c.at]
		defer func() { row[c.at] = written }() // A variable may read the same cell.
		row[c.at] = c.recordedCell(row)
		if c.numeric() && !c.isRequired() && evidence.IsGround(textAt(row, c.at)) {
			row[c.at].Text = "0" // in a variable that reads the altitude
		}
	}
	at := c.in(row)
	given := !c.isMissing(strings.TrimSpace(at.Text))
	if given && c.optional && c.kind != textField && r.header.isNotAvailable(c, at.Text) {
		c.notAvailable.note(at)
		row[c.at].Text, given = "", false
	}
	v, place, f := r.parseCell(c, row)
	if f != nil && (!c.optional || c.required) {
		r.findings.oddRows.note(cell{Line: row[0].Line, Column: place.Column}, c.withNumberHelp(at.Text, f))
		return false, false
	} else if f != nil {
		c.odd.note(place, c.withNumberHelp(at.Text, f))
		v, _ = r.cells.value(c, "")
	}
	if v.IsValid() && c.time == timeStamp && r.header.recorded.ageAt >= 0 {
		v = reflect.ValueOf(sim.Duration(v.Int()) - r.header.recorded.age(row))
	}
	if v.IsValid() && c.required && r.header.recorded.isNegative(c, row) {
		v = reflect.ValueOf(-math.Abs(v.Float()))
	}
	if v.IsValid() {
		to.FieldByIndex(c.path).Set(v)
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

// isWordForNoValue reports whether text is how a program says that there is no number.
func isWordForNoValue(text string) bool {
	switch strings.ToLower(text) {
	case "nan", "-nan", "none", "-":
		return true
	}
	return false
}

// hasNoValue reports whether a cell is empty, or has a word for no number or no time.
func hasNoValue(text string) bool {
	return text == "" || text == "NaT" || isMissingMarker(text) || isWordForNoValue(text)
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

// isTrackAltitude is isAltitude, but false for a variable.
func (f *field) isTrackAltitude() bool { return f.isAltitude() && len(f.also) > 0 }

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
