package scenario

import (
	"fmt"
	"slices"
	"strings"
)

// This file has what a header can tell once its columns are bound.

// maxNamedColumns bounds the unused columns that the warning of one table names.
const maxNamedColumns = 40

// notesPrefix begins the heading of a column that is unused on purpose.
const notesPrefix = "_"

// columnAt returns the first column that is read from cell i of a row, or nil.
func (h *tableHeader) columnAt(i int) *column {
	for _, c := range h.columns {
		if c.at == i || h.joined.adds(i, c) {
			return c
		}
	}
	return nil
}

// columnNamed returns the column that a heading would name, or nil.
func (h *tableHeader) columnNamed(heading string) *column {
	for _, c := range h.columns {
		if found, _ := h.headingsOf(c.field, []cell{{Text: heading}}); len(found) > 0 {
			return c
		}
	}
	return nil
}

// translatedColumn returns the column that a key under values names, as the model or the table
// calls it, or nil.
func (h *tableHeader) translatedColumn(key string) *column {
	if c := h.columnNamed(key); c != nil && c.at >= 0 {
		return c
	}
	if i := h.index(key); i >= 0 {
		return h.columnAt(i)
	}
	return nil
}

// isSpare reports whether cell i of the header is neither read nor mentioned by the mapping.
func (h *tableHeader) isSpare(i int) bool {
	return h.columnAt(i) == nil && !h.renamings[i].isSet()
}

// isForeign reports whether heading i is spare, and neither notes nor the name of a column for
// which the user has chosen another heading.
func (h *tableHeader) isForeign(i int) bool {
	heading := h.cells[i].Text
	return h.isSpare(i) && !strings.HasPrefix(heading, notesPrefix) && h.columnNamed(heading) == nil
}

// unusedColumns returns the indexes of the columns that the model does not declare, without notes,
// those that the mapping or a known export lists, and those that have neither a heading nor values.
func (h *tableHeader) unusedColumns() []int {
	var unused []int
	for i, heading := range h.cells {
		if h.isSpare(i) && !h.isExported(i) && !h.isRecorded(i) &&
			!strings.HasPrefix(heading.Text, notesPrefix) && (heading.Text != "" || h.hasValues[i]) {
			unused = append(unused, i)
		}
	}
	return unused
}

// missingColumns returns the columns that the table lacks and a mapping can supply, one of each
// name.
func (h *tableHeader) missingColumns() (missing []*column) {
	for _, c := range h.columns {
		isTwin := func(other *column) bool { return other.name == c.name }
		if c.at < 0 && c.heading == "" && !slices.ContainsFunc(missing, isTwin) {
			missing = append(missing, c)
		}
	}
	return missing
}

// meantColumns returns, for each cell of the header, the missing column of which it is a synonym,
// or nil. A heading or a column that has several partners gets none.
func (h *tableHeader) meantColumns() []*column {
	meant := make([]*column, len(h.cells))
	missing := h.missingColumns()
	if len(missing) == 0 {
		return meant
	}
	partners := map[string]int{}
	for i, heading := range h.cells {
		if !h.isForeign(i) {
			continue
		}
		var fitting []*column
		for _, c := range missing {
			if c.isMeantBy(heading.Text) {
				fitting = append(fitting, c)
				partners[c.name]++
			}
		}
		if len(fitting) == 1 {
			meant[i] = fitting[0]
		}
	}
	for i, c := range meant {
		if c != nil && partners[c.name] > 1 {
			meant[i] = nil
		}
	}
	return meant
}

func (h *tableHeader) columnNames() (names []string) {
	for _, c := range h.columns {
		if !slices.Contains(names, c.name) {
			names = append(names, c.name)
		}
	}
	return names
}

// namesOfFound lists the columns that the table has.
func (h *tableHeader) namesOfFound() (names []string) {
	for i := range h.cells {
		if c := h.columnAt(i); c != nil {
			names = append(names, c.name)
		}
	}
	return names
}

// nearHeading suggests the spare heading that is spelt most like a text, if there is one.
func (h *tableHeader) nearHeading(text string) string {
	var spare []string
	for i, heading := range h.cells {
		if h.isSpare(i) && len(heading.Text) <= maxHeading {
			spare = append(spare, heading.Text)
		}
	}
	if near := Nearest(text, spare); near != "" {
		return fmt.Sprintf("did you mean %s? ", quote(near))
	}
	return ""
}

// help lists the headings that were found, truncating a very long header.
func (h *tableHeader) help() string {
	var shown []string
	for i, heading := range h.cells {
		if i == maxNamedColumns {
			shown = append(shown, fmt.Sprintf("and %d more", len(h.cells)-i))
			break
		}
		shown = append(shown, strings.Trim(quote(heading.Text), `"`))
	}
	return "columns found: " + strings.Join(shown, ", ") + h.source.headerHint(h)
}

// mergedHeaderHelp returns advice for a bad row that is merged with the header, or "".
func (h *tableHeader) mergedHeaderHelp(row []cell) string {
	_, merged, ok := h.source.mergedHeading(h.cells[0].Line)
	if !ok || row[0].Line > merged.Bottom {
		return ""
	}
	return fmt.Sprintf("this row belongs to a header that is merged over %v: unmerge the cells, %s", merged, oneRowHelp)
}
