package scenario

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// A recording is a table of tracks that a receiver or logger wrote. These types read it, beside the
// stages that all tables have:
//
//	export           what a publisher says about its headings  exports.go
//	recordingBinder  binds the columns                         recording_bind.go
//	positionCell     a position in one column                  recording_position.go
//	speedReview      tests the units of speed                  recording_speeds.go
//	recordingReader  reads a row, which may be damaged         recording_rows.go

// surveyedRows bounds the rows from which the meaning of a recording's column is taken.
const surveyedRows = 10_000

// recordingHeadings holds what a recording's header says beyond its columns.
type recordingHeadings struct {
	// measuredAt is the index of the time of the position, or -1.
	measuredAt int
	// rowTimeAt is the index of the time that measuredAt replaces, or -1.
	rowTimeAt int
	// ageAt is the index of the age of the position, or -1.
	ageAt int
	// ageSeconds is the size of the age's unit.
	ageSeconds float64
	// flagAt is the index of the flag that an aircraft is on the ground, or -1.
	flagAt int
	// altitudes lists the indexes of the altitudes, each of which may stand for the ground.
	altitudes []int
	// hemispheres holds the index of the letter N, S, E or W by the name of its axis.
	hemispheres map[string]int
	// isRival is set if the rows have chosen the rival of the export that the headings identify.
	isRival bool
}

// isRecorded reports whether a recording has a use for heading i, although no column may read it.
func (h *tableHeader) isRecorded(i int) bool {
	r := h.recorded
	return r != nil && (i == r.ageAt || i == r.flagAt || i == r.rowTimeAt || h.restates(i) ||
		slices.Contains(slices.Collect(maps.Values(r.hemispheres)), i))
}

// recordedFeatures returns the features of a recording; see package feature.
func (h *tableHeader) recordedFeatures(onGround []int) (names []string) {
	if h.export != nil {
		names = append(names, feature.KnownExport)
	}
	if h.recorded.isRival {
		names = append(names, feature.RivalExport)
	}
	if h.recorded.measuredAt >= 0 || h.recorded.ageAt >= 0 {
		names = append(names, feature.MeasuredTimes)
	}
	if len(h.recorded.hemispheres) > 0 {
		names = append(names, feature.Hemispheres)
	}
	if len(onGround) > 0 {
		names = append(names, feature.OnGround)
	}
	return names
}

// trackColumn returns the first column of a recording that has one of some names, or nil. Unlike a
// variable of such a name, it has further headings.
func (h *tableHeader) trackColumn(names ...string) *column {
	for _, c := range h.columns {
		if slices.Contains(names, c.name) && len(c.also) > 0 {
			return c
		}
	}
	return nil
}

// restates reports whether the mapping of a recording gives heading i its own name, and so only
// states its unit.
func (h *tableHeader) restates(i int) bool {
	e := h.renamings[i].entry
	return h.purpose == ofRecording && e != nil && exportHeading(e.Value.Text) == exportHeading(h.cells[i].Text)
}

// statedUnit returns the unit in brackets that the mapping or else the file gives heading i.
func (h *tableHeader) statedUnit(i int) string {
	_, unit := cutBrackets(h.cells[i].Text)
	if e := h.renamings[i].entry; e != nil {
		_, mapped := cutBrackets(e.Value.Text)
		return cmp.Or(mapped, unit)
	}
	return unit
}

// mappedName returns heading i as the mapping has it, without brackets, or "" if it is ignored.
func (h *tableHeader) mappedName(i int) string {
	name, _ := cutBrackets(renamed(h.cells[i:i+1], h.renamings[i:i+1])[0].Text)
	return name
}

// recordingBinder binds the columns of a recording. Whatever the table's own header, its mapping or
// the tag heading says comes before the declaration of an export.
type recordingBinder struct {
	*headingBinder
}

func (b recordingBinder) bindColumns() {
	h := b.header
	b.body.beginAt(b.scanner)
	h.recogniseExport()
	for _, f := range h.fields {
		h.columns = append(h.columns, b.findExportedColumn(f))
	}
	h.recorded = &recordingHeadings{measuredAt: -1, rowTimeAt: -1, ageAt: -1, flagAt: -1, hemispheres: map[string]int{}}
	b.bindPositionCell()
	for _, axis := range []string{"lat", "lon"} {
		i := b.headingThat(func(name string) bool { return evidence.IsHemisphere(name, axis) })
		if i >= 0 && h.trackColumn(axis) != nil {
			h.recorded.hemispheres[axis] = i
		}
	}
	if c := h.trackColumn("time"); c != nil {
		b.bindMeasuredTime(c)
	}
	if c := h.trackColumn("alt", "z"); c != nil && c.at >= 0 && c.coordinate == 0 {
		b.bindGround(c)
	}
	if c := h.trackColumn("id"); c != nil && c.exported != nil && h.export.isOneTrack {
		c.exported.otherwise = b.onlyValue(c)
	}
}

// findExportedColumn is findColumn for a table that may be an export.
func (b recordingBinder) findExportedColumn(f *field) *column {
	found := b.header.exportedHeadings(f)
	if len(found) == 0 {
		c := b.findColumn(f)
		if b.header.export != nil && c.at >= 0 {
			b.applyExport(c, []int{c.at})
		}
		return c
	}
	c := b.columnOfHeading(f, found[0])
	hasOtherUnit := func(i int) bool { return b.header.statedUnit(i) != b.header.statedUnit(c.at) }
	b.applyExport(c, slices.DeleteFunc(found, hasOtherUnit))
	return c
}

// columnOfHeading binds a field to heading i, which need not name it.
func (b recordingBinder) columnOfHeading(f *field, i int) *column {
	h := b.header.cells[i]
	c := &column{field: f, at: i, utc: utcHeading.MatchString(fold(h.Text))}
	if b.header.renamings[i].entry != nil {
		b.setMappedUnit(c, h, b.header.statedUnit(i))
	} else if c.numeric() {
		b.setUnit(c, h, b.header.statedUnit(i))
	}
	return c
}

// applyExport gives a column what the export declares about its headings, which are at found.
func (b recordingBinder) applyExport(c *column, found []int) {
	e := b.header.export
	c.exported = &exportedCells{}
	for _, i := range found {
		source := exportedSource{at: i, unknown: declaredFor(e.unknown, b.header.cells[i])}
		if c.numeric() {
			source.overflow = declaredFor(e.overflows, b.header.cells[i])
		} else if _, isNumber := plainNumberIn(source.unknown); isNumber {
			source.unknown = "" // A text variable gets the mark itself.
		}
		c.exported.sources = append(c.exported.sources, source)
	}
	if c.measure.Dimension == quantity.Duration {
		c.order = cmp.Or(b.header.mapping.dateOrder(), e.dates)
	}
	// A variable of another dimension, such as a plain number of knots, gets the bare numbers.
	if c.numeric() && c.unit == "" {
		c.takeUnit(declaredFor(e.units, b.header.cells[c.at]))
		c.exported.givesUnit = c.unit != ""
	}
}

// headingThat returns the index of the first heading whose name passes a test, or -1.
func (b recordingBinder) headingThat(passes func(name string) bool) int {
	for i := range b.header.cells {
		if passes(b.header.mappedName(i)) {
			return i
		}
	}
	return -1
}

// firstValue returns the first cell below heading i that has a value, or "".
func (b recordingBinder) firstValue(i int) string {
	for row := range b.body.rows {
		if text := textAt(row, i); !hasNoValue(text) {
			return strings.Clone(text)
		}
	}
	return ""
}

// onlyValue returns the value of a column that has only one, and otherwise "".
func (b recordingBinder) onlyValue(c *column) string {
	first := b.firstValue(c.at)
	for row := range b.body.rows {
		if text := textAt(row, c.at); !hasNoValue(text) && text != first {
			return ""
		}
	}
	return first
}

// bindMeasuredTime makes the column of times give the time at which each position was measured.
func (b recordingBinder) bindMeasuredTime(c *column) {
	h := b.header
	i := b.headingThat(evidence.IsTimeOfPosition)
	switch {
	case i >= 0 && i == c.at:
	case i >= 0 && !h.isChosen(c.field) && (isStamp(b.firstValue(i)) || secondsIn(h.statedUnit(i)) > 0):
		measured := b.columnOfHeading(c.field, i)
		measured.utc, measured.order = measured.utc || c.utc || h.export != nil, c.order
		measured.exported = &exportedCells{sources: []exportedSource{{at: i}}}
		if c.at >= 0 && b.isSameSortOfTime(c, measured) {
			measured.exported.sources = append(measured.exported.sources, exportedSource{at: c.at})
		}
		h.recorded.measuredAt, h.recorded.rowTimeAt = i, c.at
		*c = *measured
	case !b.isChosenOverUsual(c):
		if i := b.headingThat(evidence.IsAgeOfPosition); i >= 0 {
			h.recorded.ageAt, h.recorded.ageSeconds = i, cmp.Or(secondsIn(h.statedUnit(i)), 1)
		}
	}
}

// isSameSortOfTime reports whether the cells of one column can stand in for those of another.
func (b recordingBinder) isSameSortOfTime(c, other *column) bool {
	if isStamp(b.firstValue(other.at)) {
		return isStamp(b.firstValue(c.at)) && !anyDate.MatchString(b.firstValue(c.at))
	}
	return c.unit == other.unit && !isStamp(b.firstValue(c.at))
}

// isChosenOverUsual reports whether the user has chosen other times than those under a usual
// heading. They may then be corrected already.
func (b recordingBinder) isChosenOverUsual(c *column) bool {
	unchosen := *c.field
	unchosen.heading = ""
	usual, _, _ := b.header.headings(&unchosen, b.header.cells)
	declared := b.header.declaredHeadings(c.name)
	return b.header.isChosen(c.field) && len(usual)+len(declared) > 0 &&
		!slices.Contains(usual, c.at) && !slices.Contains(declared, c.at)
}

// isStamp reports whether a text is a date or a Unix time.
func isStamp(text string) bool {
	_, isNumber := (&calendar{}).parseStamp(text, "")
	return isNumber || quantity.LooksLikeDate(text) || roundedUnixTime.MatchString(text)
}

// secondsIn returns the size of a unit of time, and 0 for any other text.
func secondsIn(unit string) float64 {
	if u, known := quantity.SpelledUnit(unit); known && u.Dimension == quantity.Duration {
		size, _ := u.Ratio().Float64()
		return size
	}
	return 0
}

// bindGround finds the headings that can put a row on the ground.
func (b recordingBinder) bindGround(altitude *column) {
	h := b.header
	h.recorded.flagAt = b.headingThat(evidence.IsGroundFlag)
	h.recorded.altitudes = append(h.declaredHeadings(altitude.name), altitude.at)
}

// refuseLostAltitude refuses the unused columns that hold the altitudes of a recording which would
// be at 0 m without them. It returns the other unused columns.
func (r *unusedReview) refuseLostAltitude(unused []int) []int {
	h := r.header
	altitude := h.trackColumn("alt", "z")
	if altitude == nil || altitude.at >= 0 {
		return unused
	}
	isCandidate := func(i int) bool { return evidence.IsAltitude(termsOf(h.cells[i].Text)) && r.hasHeights(i) }
	var lost []int
	unused = slices.DeleteFunc(unused, func(i int) bool {
		if isCandidate(i) {
			lost = append(lost, i)
		}
		return slices.Contains(lost, i)
	})
	if lost == nil {
		return unused
	}
	heading, as := h.cells[lost[0]], altitude.name
	if unit, _ := altitude.unitIn(heading.Text); unit == "" && cellNumeral(r.body.firstText(&column{at: lost[0]})).Rest == "" {
		as += " (" + units.Blank + ")"
	}
	entry := h.mapping.copyOfEntry()
	putText(entry, as, headingsKey, singleSpaced(heading.Text))
	f := faultf("if that is meant, give the entry `columns: {"+altitude.name+": none}`",
		"the column %s seems to hold altitudes, but is not used, so all tracks would be at 0 m", quote(heading.Text))
	r.log.warn(warning.Refused, heading, "", f.Advise(diagnosis.MapColumns.As("; otherwise "+h.mapping.proposing(entry, "m"))))
	return unused
}

// hasHeights reports whether a number other than 0 stands below heading i.
func (r *unusedReview) hasHeights(i int) bool {
	for row := range r.body.rows {
		if strings.ContainsAny(cellNumeral(textAt(row, i)).Body, "123456789") {
			return true
		}
	}
	return false
}
