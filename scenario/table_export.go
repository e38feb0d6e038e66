package scenario

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// This file has what a header and its cells mean in the export that the headings identify.

// exportedCells is what an export declares about the cells of one column.
type exportedCells struct {
	// sources holds the cells of a row to read, of which the first with a value counts.
	sources []exportedSource
	// otherwise is the text of a row in which none has a value.
	otherwise string
	// givesUnit is set if the column's unit is the export's.
	givesUnit bool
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

// recogniseExport finds the export that the header of a recording identifies, if any.
func (h *tableHeader) recogniseExport() {
	isAbsent := func(heading string) bool { return h.exportIndex(heading) < 0 }
	for _, e := range knownExports() {
		if !slices.ContainsFunc(strings.Fields(e.identifiedBy), isAbsent) {
			h.export = &e
			return
		}
	}
}

// exportIndex returns the index of a declared heading in the header, or -1.
func (h *tableHeader) exportIndex(heading string) int {
	if heading == "" {
		return -1
	}
	wanted := exportHeading(heading)
	isIt := func(c cell) bool { return exportHeading(c.Text) == wanted }
	return slices.IndexFunc(h.cells, isIt)
}

// isExported reports whether the export declares heading i.
func (h *tableHeader) isExported(i int) bool {
	e := h.export
	if e == nil {
		return false
	}
	declared := slices.Concat([]string{e.identifiedBy, e.others}, slices.Collect(maps.Values(e.headings)),
		slices.Collect(maps.Keys(e.units)), slices.Collect(maps.Keys(e.unknown)))
	own := exportHeading(h.cells[i].Text)
	isIt := func(heading string) bool { return exportHeading(heading) == own }
	return slices.ContainsFunc(strings.Fields(strings.Join(declared, " ")), isIt)
}

// isChosen reports whether the user has said which heading is that of a column.
func (h *tableHeader) isChosen(f *field) bool {
	usual, _ := h.mappedHeadings(f)
	return f.heading != "" || (len(usual) > 0 && h.renamings[usual[0]].entry != nil && !h.restates(usual[0]))
}

// exportedHeadings returns the indexes of the headings that the export declares for a column. It
// is empty if the user has chosen a heading, or has added one with the column's own name.
func (h *tableHeader) exportedHeadings(f *field) []int {
	if h.export == nil || h.isChosen(f) {
		return nil
	}
	own, _ := h.headingsOf(f, renamed(h.cells, h.renamings))
	if len(own) > 0 && !h.isExported(own[0]) {
		return nil
	}
	return h.declaredHeadings(f.name)
}

// declaredHeadings returns the indexes of the headings that an export declares for a column, and to
// which the mapping gives no other meaning.
func (h *tableHeader) declaredHeadings(column string) (found []int) {
	if h.export == nil {
		return nil
	}
	for heading := range strings.FieldsSeq(h.export.headings[column]) {
		if i := h.exportIndex(heading); i >= 0 && (!h.renamings[i].isSet() || h.restates(i)) {
			found = append(found, i)
		}
	}
	return found
}

// recordedCell returns the cell of a row that holds a column's value, as its export means it.
func (c *column) recordedCell(row []cell) cell {
	own := c.in(row)
	if c.exported == nil {
		return own
	}
	for _, source := range c.exported.sources {
		if source.at >= len(row) {
			continue
		}
		at := row[source.at]
		text := strings.TrimSpace(at.Text)
		if text == "" || (c.numeric() && hasNoValue(text)) {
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
	own.Text = c.exported.otherwise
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

// OnGround reports whether a row of a recording, counted from 0, says that it is on the ground. Its
// altitude is then 0. It is for simnode itself.
func (t Table) OnGround(row int) bool {
	_, found := slices.BinarySearch(t.file.onGround, row)
	return found
}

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
