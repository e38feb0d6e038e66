package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/reading/quantity"
)

// The search for the header covers this many rows and bytes at the start of a table.
const (
	maxTitleRows  = 100
	maxTitleBytes = 64 << 10
)

// separators returns the separator that a first line such as "sep=;" declares, or else all
// candidate separators.
func separators(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	if line = strings.Trim(line, `"`); len(line) == len("sep=;") && strings.EqualFold(line[:4], "sep=") {
		return line[4:]
	}
	return csvtext.Separators
}

// headerRow is a row that may be the header.
type headerRow struct {
	row   []cell
	above [][]cell
	after csvtext.Scanner
	score int
}

// findHeader chooses the separator and the first row that name the most columns, and leaves the
// scanner after that row. It returns the rows above it.
func (t *tableReader) findHeader(start csvtext.Scanner) (above [][]cell, _ *csvtext.Error) {
	if t.parquet != nil {
		t.scanner = start
		t.scanner.Separator, t.scanner.ByRow = ',', true
		header, err := t.scanner.Row(nil)
		t.header.cells = header
		return nil, err
	}
	candidates, broken := t.headerCandidates(start)
	t.team.Each(len(candidates), func(i int) { candidates[i].score = t.header.score(candidates[i].row) })
	if len(candidates) == 0 {
		return nil, broken
	}
	best := slices.MaxFunc(candidates, func(a, b headerRow) int { return a.score - b.score })
	if t.header.lacksRequired(best.row) {
		best = t.header.likeliest(best, candidates)
	}
	t.header.cells, t.scanner = best.row, best.after
	if best.score > 0 {
		return best.above, nil
	}
	return nil, broken
}

// headerCandidates returns the first rows with each separator, or only the very first row if that
// names all columns. broken is the error of the very first row.
func (t *tableReader) headerCandidates(start csvtext.Scanner) (candidates []headerRow, broken *csvtext.Error) {
	perfect := len(t.field.columns) * scoreOf(identical)
	for i, s := range t.starts(start) {
		var rows [][]cell
		for len(rows) <= maxTitleRows && s.Offset() < maxTitleBytes && s.Fill() {
			row, err := s.Next(nil)
			if i == 0 && len(rows) == 0 {
				broken = err
			}
			if row != nil {
				candidates = append(candidates, headerRow{row: row, above: rows, after: s})
				if len(candidates) == 1 && t.header.score(row) == perfect {
					return candidates, broken
				}
			}
			rows = append(rows, row)
		}
	}
	return candidates, broken
}

// cutHeading splits the tag heading into a name and the unit in brackets after it, if any.
func (f *field) cutHeading() (name, unit string) {
	if i := strings.LastIndexAny(f.heading, "(["); i > 0 && f.numeric() {
		return strings.TrimSpace(f.heading[:i]), bareUnit(f.heading[i:])
	}
	return f.heading, ""
}

// readHeader finds the columns by name, and their units. start is at the start of the text.
func (t *tableReader) readHeader(start csvtext.Scanner) bool {
	start.Fill()
	if isJSON(start.Text) {
		t.problem(1, 1, "", faultf("export it as CSV", "the file is JSON, which cannot be read as a table"))
		return false
	}
	t.header = tableHeader{fields: t.field.columns, mapping: t.mapping}
	above, err := t.findHeader(start)
	if err != nil {
		t.problem(err.Line, err.Column, "", err.Flaw)
		return false
	}
	if t.header.cells == nil {
		t.problem(1, 1, "", faultf("begin with a header: "+strings.Join(fieldNames(t.field.columns), ","), "the table is empty"))
		return false
	}
	t.hasValues = make([]bool, len(t.header.cells))
	if t.isJournalHeader(t.header.cells) && !t.mapping.byName {
		t.mapping = tableMapping{}
	}
	t.header.applyMapping(t.mapping)
	if t.refuseSplitHeader(above) {
		return false
	}
	if t.recorded {
		t.header.recogniseExport()
	}
	for _, f := range t.field.columns {
		t.columns = append(t.columns, t.findExportedColumn(f))
	}
	before := t.problemCount
	t.checkMapping()
	isMappingSound := t.problemCount == before
	t.readUnitRow()
	t.body = t.scanner
	t.body.More = nil // Otherwise all text that is read from here on would stay in memory.
	if len(separators(start.Text)) > 1 && t.isColumnWithCommas() {
		t.scanner.Separator, t.body.Separator = '\t', '\t'
	}
	for _, c := range t.columns {
		if c.osmSpeed = c.at >= 0 && t.header.cells[c.at].Text == "maxspeed" && slices.Contains(c.also, "maxspeed"); c.osmSpeed && c.unit == "" {
			c.unit = "km/h"
		}
		c.unitAssumed = c.unit == "" && c.tag.Get("declared") != "yes" && !c.impliesUnit() && !t.header.isOSMnxLength(c)
		if c.at < 0 && isMappingSound && !t.ofPoints && c.tag.Get("rare") != "yes" {
			t.checkAbsent(c)
		}
		t.refuseUnreadable(c)
	}
	if t.problemCount == 0 {
		t.joinTimes()
	}
	if t.sheet != nil {
		t.surveySheet()
	}
	for _, row := range above {
		if t.problemCount == 0 {
			t.checkTitle(row)
		}
	}
	return t.problemCount == 0
}

// isColumnWithCommas reports whether the table is one column of numbers with commas in them. Such a
// file has no separator, so spreadsheets do not quote its cells.
func (t *tableReader) isColumnWithCommas() bool {
	if len(t.header.cells) > 1 {
		return false
	}
	for row := range t.rows {
		if t.splitsNumber(row) {
			return true
		}
	}
	return false
}

func (t *tableReader) findColumn(f *field) *column {
	c := &column{field: f, at: -1}
	found, as := t.header.mappedHeadings(f)
	if len(found) == 0 {
		return c
	}
	h := t.header.cells[found[0]]
	c.at, c.utc = found[0], utcHeading.MatchString(fold(h.Text))
	if len(found) > 1 && t.header.renamings[found[1]].entry != nil {
		t.refuseTwoHeadings(c, found[1])
	} else if len(found) > 1 {
		second := t.header.cells[found[1]]
		t.problem(second.Line, second.Column, f.name, faultf("keep one", "two columns have this name: %s and %s", quote(h.Text), quote(second.Text)))
	}
	if e := t.header.renamings[c.at].entry; e != nil {
		_, unit := as.namedBy(e.Value.Text)
		t.setMappedUnit(c, h, unit)
		return c
	}
	_, unit := as.namedBy(h.Text)
	t.setUnit(c, h, unit)
	_, unit = f.cutHeading()
	t.setUnit(c, h, unit)
	return c
}

// setUnit makes name, which is written in h, the unit of the column's bare numbers.
func (t *tableReader) setUnit(c *column, h cell, name string) {
	switch earlier := c.unit; {
	case !c.takeUnit(name):
		t.problem(h.Line, h.Column, c.name, faultf(fmt.Sprintf("convert the values if necessary and name the column just %q; %s", c.name, c.cellHelp()),
			"the heading %s specifies the unit %s, which cannot be converted to this column's unit", quote(h.Text), quote(name)))
	case earlier != "" && earlier != c.unit:
		t.problem(h.Line, h.Column, c.name, faultf("keep one", "the header specifies two units, %s and %s", earlier, c.unit))
	}
}

// takeUnit is setUnit, and reports whether the unit suits the column.
func (c *column) takeUnit(name string) bool {
	u, known := c.headingUnit(name)
	switch clock := clockFormatUnit(name); {
	case name == "", c.measure.Own() && name == c.measure.Name:
	case c.tag.Get("any_unit") == "yes":
		c.writtenUnit = name
	case c.measure.Name == "" && isCounted(name), c.isNamedRate(name):
	case slices.Contains([]string{"UTC", "GMT", "Z"}, strings.ToUpper(name)) && c.measure.Dimension == quantity.Duration:
		c.utc = true
	case clock != "" && c.measure.Dimension == quantity.Duration:
		c.clockUnit = clock
	case !known || u.Dimension != c.measure.Dimension:
		return false
	default:
		c.setKnownUnit(u)
	}
	return true
}

// isCounted reports whether the unit in a heading merely names what a plain number counts.
func isCounted(unit string) bool {
	const nouns = "veh vehicles cars trips people persons staff pcs pieces count number"
	return slices.Contains(strings.Fields(nouns), strings.ToLower(unit))
}

func (c *column) setKnownUnit(u quantity.Unit) {
	c.unit = u.Name
	if u.Name == "h" || u.Name == "min" {
		c.clockUnit = u.Name
	}
}

// readUnitRow consumes a row of units below the header, if there is one.
func (t *tableReader) readUnitRow() {
	ahead := t.scanner
	row, _ := ahead.Next(nil)
	row = t.translate(row)
	found := false
	for _, c := range t.columns {
		name := bareUnit(c.in(row).Text)
		if !c.numeric() || name == "" {
			continue
		}
		u, known := c.headingUnit(name)
		if !known && quantity.NewNumeral(name).Body != "" {
			return
		}
		if known && name[0] == '1' && t.continuesAsData(c, row, ahead) {
			continue
		}
		found = found || (known && c.tag.Get("any_unit") == "yes")
		found = found || (known && u.Dimension == c.measure.Dimension) || name == c.measure.Name
	}
	if !found {
		t.warnOfHeadingInFirstRow(row)
		return
	}
	t.scanner = ahead
	t.warnOfHeadingAmongUnits(row)
	for _, c := range t.columns {
		h := c.in(row)
		if c.numeric() {
			t.setUnit(c, h, bareUnit(h.Text))
		}
	}
}

// checkAbsent reports a missing column. An optional one is reported only if an unused column
// resembles it in name and content, since those values would otherwise be silently lost.
func (t *tableReader) checkAbsent(c *column) {
	if c.heading != "" {
		t.problem(t.header.cells[0].Line, 1, c.name, faultf(t.headerHelp(), "the table has no column %q", c.heading))
		return
	}
	rename, required := "", c.isRequired()
	for i, h := range t.header.cells {
		if required || !t.isSpare(i) || h.Text == "" || !c.resembles(h.Text) {
			continue
		}
		terms := termsOf(h.Text)
		isOfAnother := c.kind == textField && t.choicesOf(c.field) == nil && slices.Index(terms, c.name) > 0 // route_name
		if !isOfAnother && t.couldHold(&column{field: c.field, at: i}) {
			help := fmt.Sprintf("if it is something else, list it under %s in the table's mapping, or add an empty column %q",
				ignoreKey, c.name)
			t.problem(h.Line, h.Column, c.name, t.withProposal(faultf(help,
				"the heading %s may refer to the optional column %q", quote(h.Text), c.name), c))
			return
		}
	}
	if len(c.also) > 0 {
		rename += "it may also be called " + strings.Join(c.also, ", ") + "; "
	}
	if c.isPlaneAxis() && slices.ContainsFunc(t.header.cells, func(h cell) bool { return hasWord(h.Text, "lat", "latitude") }) {
		rename = "the table has degrees, but these positions are in metres: " + degreesHelp + "; "
	}
	if required {
		t.problem(t.header.cells[0].Line, 1, c.name,
			t.withProposal(faultf(rename+t.headerHelp(), "the table has no column %q", c.name)))
	}
}

// couldHold reports whether the first value in a column is of the column's type.
func (t *tableReader) couldHold(c *column) bool {
	for row := range t.rows {
		if text := c.in(row).Text; !c.isMissing(text) {
			return c.looksValid(text)
		}
	}
	return false
}

// headerHelp lists the headings that were found, truncating a very long header.
func (t *tableReader) headerHelp() string {
	var shown []string
	for i, h := range t.header.cells {
		if i == maxNamedColumns {
			shown = append(shown, fmt.Sprintf("and %d more", len(t.header.cells)-i))
			break
		}
		shown = append(shown, strings.Trim(quote(h.Text), `"`))
	}
	help := "columns found: " + strings.Join(shown, ", ")
	isValue := func(h cell) bool { return h.Text == "" || quantity.Digits(h.Text) > 0 }
	if len(t.header.cells) > 1 && t.sheet == nil && !slices.ContainsFunc(t.header.cells, isValue) {
		return help // It is a header, in the table's own words.
	}
	if t.sheet != nil && t.header.score(t.header.cells) == 0 {
		help += fmt.Sprintf("; expected a header in the first %d rows, or choose a range", maxTitleRows)
	} else if !t.scanner.ByRow && (t.header.score(t.header.cells) == 0 || len(t.header.cells) == 1) {
		help += fmt.Sprintf("; expected a header row in the first %d rows, with a comma, semicolon, tab or | as the separator", maxTitleRows)
	}
	return help
}

// checkTitle refuses a row above the header that must not be skipped: data, or a statement of
// units.
func (t *tableReader) checkTitle(row []cell) {
	misfit := func(c *column) bool {
		text := c.in(row).Text
		return !(c.optional && c.isMissing(text)) && !c.looksValid(text)
	}
	if len(row) == len(t.header.cells) && csvtext.Filled(row) > 1 && !slices.ContainsFunc(t.columns, misfit) {
		t.problem(row[0].Line, 1, "", faultf("move the header to the top, or remove the row if it is a title",
			"this row looks like data but is above the header in %s %d", t.scanner.LineWord(), t.header.cells[0].Line))
		return
	}
	for at, h := range row {
		t.checkTitleName(at, h)
		list := strings.Fields(h.Text)
		for i, word := range list {
			announced := i > 0 && slices.Contains([]string{"in", "unit", "units", "x", "×"}, strings.ToLower(strings.Trim(list[i-1], "([:")))
			inBrackets := word[0] == '(' || word[0] == '['
			isBareScale := isScale(word) && (i == 0 || quantity.Digits(list[i-1]) == 0)
			if len(list) == 1 || inBrackets || announced || isBareScale {
				t.checkTitleUnit(h, bareUnit(word))
			}
		}
	}
}

// checkTitleName refuses the name of a missing column above a heading that is empty or only a unit.
func (t *tableReader) checkTitleName(at int, h cell) {
	if at >= len(t.header.cells) {
		return
	}
	below := t.header.cells[at].Text
	if _, unit := quantity.SpelledUnit(bareUnit(below)); !unit && below != "" && strings.IndexAny(below, "([") != 0 {
		return
	}
	for _, c := range t.columns {
		if like, _ := c.namedBy(h.Text); c.at < 0 && like != unlike {
			t.problem(h.Line, h.Column, c.name, faultf("put all headings in one row", "the heading %s is above the header in %s %d",
				quote(h.Text), t.scanner.LineWord(), t.header.cells[0].Line))
		}
	}
}

// isScale reports whether a word on its own says that numbers are in thousands or millions.
func isScale(word string) bool {
	const scales = "000 000s 1000s x1000 thousands millions billions tsd tausend mio millionen milliers millones migliaia milioni milhares duizend тыс млн"
	return slices.Contains(strings.Fields(scales), fold(strings.ReplaceAll(word, "×", "x")))
}

func (t *tableReader) checkTitleUnit(h cell, word string) {
	u, known := quantity.SpelledUnit(word)
	scale := isScale(word) || (slices.Contains([]string{"thousand", "million", "1000"}, fold(word)) && h.Text != "1000")
	for _, c := range t.columns {
		other := known && u.Dimension == c.measure.Dimension && u.Ratio().Cmp(c.measure.Ratio) != 0
		if c.at >= 0 && c.numeric() && c.unit == "" && (scale || other) {
			t.problem(h.Line, h.Column, c.name, faultf("put the unit in the column's heading, or convert the values and remove this row",
				"the title above the header contains %s, which may be the unit of this column", quote(word)))
		}
	}
}

// refuseUnreadable reports a column that is used but whose values cannot be read.
func (t *tableReader) refuseUnreadable(c *column) {
	if t.parquet == nil || c.at < 0 || t.parquet[c.at].Unreadable == "" {
		return
	}
	h := t.header.cells[c.at]
	t.problem(h.Line, h.Column, c.name, faultf("export it as a plain column of numbers, text, booleans, dates or times",
		"the column %s %s", quote(h.Text), t.parquet[c.at].Unreadable))
}

// isTyped reports whether the file stores a column's values as something other than text.
func (t *tableReader) isTyped(c *column) bool {
	return t.parquet != nil && c.at >= 0 && !t.parquet[c.at].IsText
}

// isJSON reports whether a text begins as a JSON object or a list of them does. No CSV table can,
// since the quote would be misplaced.
func isJSON(text string) bool {
	const blanks = " \t\r\n"
	members, isObject := strings.CutPrefix(strings.TrimLeft(text, "["+blanks), "{")
	return isObject && strings.HasPrefix(strings.TrimLeft(members, blanks), `"`)
}
