package scenario

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// This file reads a recording as the export that its headings identify. Whatever the table's own
// header, its mapping or the tag heading says comes before the declaration.

// exportedCells is what an export declares about the cells of one column.
type exportedCells struct {
	// sources holds the cells of a row to read, of which the first with a value counts.
	sources []exportedSource
	// ageAt is the index of the cell that holds the age of a time, or -1.
	ageAt int
}

type exportedSource struct {
	at       int
	unknown  string
	overflow float64
}

// exportHeading returns the form in which a heading is compared with a declaration.
func exportHeading(text string) string {
	name, _ := cutBrackets(text)
	return fold(name)
}

// declaredFor returns the element of a declaration for a heading.
func declaredFor[T any](declared map[string]T, h cell) (value T) {
	for heading, v := range declared {
		if exportHeading(heading) == exportHeading(h.Text) {
			return v
		}
	}
	return value
}

// findExportedColumn is findColumn for a table that may be an export.
func (b *headingBinder) findExportedColumn(f *field) *column {
	found := b.header.exportedHeadings(f)
	if len(found) == 0 {
		c := b.findColumn(f)
		if b.header.export != nil && c.at >= 0 {
			b.applyExport(c, []int{c.at})
		}
		return c
	}
	h := b.header.cells[found[0]]
	c := &column{field: f, at: found[0], utc: utcHeading.MatchString(fold(h.Text))}
	_, unit := cutBrackets(h.Text)
	if c.numeric() {
		b.setUnit(c, h, unit)
	}
	hasOtherUnit := func(i int) bool {
		_, other := cutBrackets(b.header.cells[i].Text)
		return other != unit
	}
	b.applyExport(c, slices.DeleteFunc(found, hasOtherUnit))
	return c
}

// applyExport gives a column what the export declares about its headings, which are at found.
func (b *headingBinder) applyExport(c *column, found []int) {
	e := b.header.export
	c.exported = &exportedCells{ageAt: -1}
	for _, i := range found {
		source := exportedSource{at: i, unknown: declaredFor(e.unknown, b.header.cells[i])}
		if c.numeric() {
			source.overflow = declaredFor(e.overflows, b.header.cells[i])
		} else if _, isNumber := plainNumberIn(source.unknown); isNumber {
			source.unknown = "" // A text variable gets the mark itself.
		}
		c.exported.sources = append(c.exported.sources, source)
	}
	if c.time == timeStamp && !b.header.isChosen(c.field) {
		c.exported.ageAt = b.header.exportIndex(e.age)
	}
	if c.measure.Dimension == quantity.Duration {
		c.order = cmp.Or(b.header.mapping.dateOrder(), e.dates)
	}
	// A variable of another dimension, such as a plain number of knots, gets the bare numbers.
	if c.numeric() && c.unit == "" {
		c.takeUnit(declaredFor(e.units, b.header.cells[c.at]))
	}
}

// exportedCell returns the cell of a row that holds a column's value, as the export means it.
func (c *column) exportedCell(row []cell) cell {
	own := c.in(row)
	for _, source := range c.exported.sources {
		if source.at >= len(row) {
			continue
		}
		at := row[source.at]
		text := strings.TrimSpace(at.Text)
		if text == "" || (c.numeric() && (isMissingMarker(text) || isWordForNoValue(text))) {
			continue
		}
		meant := source.meaning(text)
		if meant == text && source.at == c.at {
			return at
		}
		if meant != "" {
			at.Text = meant
			return at
		}
	}
	own.Text = ""
	return own
}

// meaning returns the text of a cell without an overflow, and "" for the mark of an unknown value.
func (s exportedSource) meaning(text string) string {
	if s.unknown == "" && s.overflow == 0 {
		return text
	}
	x, isNumber := plainNumberIn(text)
	if isNumber && x < 0 && s.overflow > 0 {
		tenths := math.Round(x*10) + s.overflow
		x = tenths / 10
		text = fmt.Sprintf("%.0fe-1", tenths) // This proves no decimal mark.
	}
	mark, isMarkNumber := plainNumberIn(s.unknown)
	if text == s.unknown || (isNumber && isMarkNumber && x == mark) {
		return ""
	}
	return text
}

// plainNumberIn parses a number with either decimal mark, and without marks for thousands.
func plainNumberIn(text string) (_ float64, ok bool) {
	x, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	return x, err == nil
}

// withoutAge returns the time at which a row's position was measured, given the row's time.
func (c *column) withoutAge(row []cell, time reflect.Value) reflect.Value {
	if c.exported == nil || c.exported.ageAt < 0 || c.exported.ageAt >= len(row) {
		return time
	}
	age, _ := plainNumberIn(strings.TrimSpace(row[c.exported.ageAt].Text))
	if isPossible := age > 0 && age < sim.Day.Seconds(); !isPossible {
		return time
	}
	return reflect.ValueOf(sim.Duration(time.Int()) - sim.FromSeconds(age))
}

// Export returns the name of the known export that a recording is, or "". It is for simnode itself.
func (t Table) Export() string { return t.file.export }

// noteExport names the export that a file is, for Scenario.Formats and Scenario.Notes.
func (d *Document) noteExport(file, export string) {
	line := file + ": " + export
	d.update(func() {
		if !slices.Contains(d.formats, line) {
			d.formats = append(d.formats, line)
			d.notes = append(d.notes, file+" has a known format: "+export)
		}
	})
}
