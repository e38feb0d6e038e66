package scenario

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/warning"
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
	for _, c := range t.columns {
		at := c.in(row)
		given := !c.isMissing(strings.TrimSpace(at.Text))
		if given && c.optional && c.kind != textField && t.isNotAvailable(c, at.Text) {
			c.notAvailable.note(at)
			row[c.at].Text, given = "", false
		}
		v, place, f := t.parseCell(c, row)
		if f != nil && (!c.optional || c.required) {
			t.oddRows.note(cell{Line: row[0].Line, Column: place.Column}, c.withNumberHelp(at.Text, f))
			return false
		} else if f != nil {
			c.odd.note(place, c.withNumberHelp(at.Text, f))
			v, _ = t.value(c, "")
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
		if c.at >= 0 && (!given || f != nil) {
			missing = append(missing, c)
		}
	}
	for _, c := range missing {
		c.missing = append(c.missing, t.lines.count)
	}
	return true
}

// isNotAvailable reports whether text is how a program, ADS-B or AIS says that there is no value.
func (t *tableReader) isNotAvailable(c *column, text string) bool {
	text = strings.ToLower(text)
	switch text {
	case "nan", "-nan", "none", "-", "ground":
		return true
	}
	var headings []string
	switch x, _ := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64); x {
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
	return hasWord(t.header[c.at].Text, headings...) && slices.ContainsFunc(t.header, func(h cell) bool {
		return hasWord(h.Text, "mmsi")
	})
}

// The headings of the exports of MarineCadastre, the Danish Maritime Authority, the Norwegian Coastal
// Administration, AISHub, MarineTraffic, OpenSky and readsb, as fold writes them.
const (
	aisHeadings = `a b c d callsign cargo cargotype cog course courseoverground datasourcetype dest
		destination dimbow dimport dimstarboard dimstern draft draught eta flag hdg heading imo imonr
		length messagetype mmsi msgtype name navigationalstatus navstat navstatus rateofturn rot shipid
		shipname shiptype sog speed speedoverground status tobow toport tostarboard tostern transceiver
		transceiverclass transcieverclass trueheading turn type typeofmobile typeofpositionfixingdevice
		vesselname vesseltype width`
	adsbHeadings = `alert barorate category emergency flight geomrate groundspeed gs hex hour icao icao24
		ias lastcontact lastposition lastposupdate mach messages onground origincountry positionsource
		registration rssi seen seenpos sensors serials spi squawk tas timeposition track truetrack
		typecode velocity verticalrate vertrate`
	altitudeHeadings = "altbaro altgeom altitude baroaltitude geoaltitude"
)

// isUsualInExports reports whether column i of a recording is a standard column of AIS or ADS-B
// exports, so that leaving it unused deserves no warning. An unused altitude counts as standard
// only if another altitude is read.
func (t *tableReader) isUsualInExports(i int) bool {
	isAmong := func(headings string) bool {
		name, _, _ := strings.Cut(t.header[i].Text, "(") // A unit may follow.
		return slices.Contains(strings.Fields(headings), fold(name))
	}
	readsAltitude := slices.ContainsFunc(t.columns, func(c *column) bool { return c.isAltitude() && c.at >= 0 })
	return t.recorded && (isAmong(aisHeadings) || isAmong(adsbHeadings) || (readsAltitude && isAmong(altitudeHeadings)))
}

// isAltitudeOfOpenSky reports whether a column is the altitude in OpenSky's state vectors, which is in
// metres. Programs that convert those to feet also drop or rename the time of the last contact.
func (t *tableReader) isAltitudeOfOpenSky(c *column) bool {
	isLastContact := func(h cell) bool { return fold(h.Text) == "lastcontact" }
	return t.recorded && c.isAltitude() && slices.ContainsFunc(t.header, isLastContact)
}

func (f *field) isAltitude() bool { return f.name == "alt" || f.name == "z" }

// reportOdd warns about the rows and cells that were skipped. A recording is refused if most of its
// rows, or most cells of a column, cannot be read.
func (t *tableReader) reportOdd() {
	report := func(o oddCells, name, outcome string) {
		if t.recorded && 2*o.count > t.count {
			t.problem(o.first.Line, max(o.first.Column, 1), name,
				faultf(o.fault.Help, "%s (%d of %d rows cannot be read)", o.fault.Text, o.count, t.count))
		} else if o.count > 0 {
			t.warnOf(warning.RowsLeftOut,
				o.warnedCells, name, faultf(o.fault.Help, "%s, so %s", o.fault.Text, outcome))
		}
	}
	report(t.oddRows, "", "this row is not used")
	for _, c := range t.columns {
		report(c.odd, c.name, "the cell is treated as empty")
		if c.notAvailable.count > 0 {
			t.warnOf(warning.MissingValue, c.notAvailable, c.name,
				faultf("", "%s indicates a missing value, so the cell is treated as empty",
					quote(c.notAvailable.first.Text)))
		}
	}
}
