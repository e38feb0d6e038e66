package scenario

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// tableHeader answers which heading of a table stands for which of the model's columns: by its own
// words, through the mapping, or as a known export declares. It reads no rows and reports nothing.
// Until it has cells, it can only rate the rows that may be the header.
type tableHeader struct {
	source  tableSource
	purpose tablePurpose
	// fields are the columns that the model asks for.
	fields  []*field
	mapping tableMapping
	cells   []cell
	// renamings has an element for each cell.
	renamings []renaming
	// export is the known export that a recording is, or nil.
	export *export
	// recorded is nil unless the table is a recording.
	recorded *recordingHeadings
	// columns has an element for each field, once a headingBinder has bound them.
	columns []*column
	// joined is set if two columns hold the days and the times of day of the rows.
	joined joinedTimes
	// hasValues records, for each cell, whether a row that has been read has a value below it.
	hasValues []bool
}

// withoutFindings returns a header whose columns have seen no rows. It has its own columns and
// hasValues, and shares the rest, which no row changes.
func (h *tableHeader) withoutFindings() *tableHeader {
	fresh := *h
	fresh.hasValues = make([]bool, len(h.hasValues))
	fresh.columns = make([]*column, len(h.columns))
	for i, c := range h.columns {
		own := *c
		own.cellFindings = cellFindings{}
		fresh.columns[i] = &own
	}
	return &fresh
}

// withMappedHeadings is renamed for a row that may be the header.
func (h *tableHeader) withMappedHeadings(row []cell) []cell {
	if h.mapping.written == nil {
		return row
	}
	return renamed(row, h.mapping.renamings(row))
}

// headings returns the indexes of the cells that name f: by its own name or, failing that, by the
// first of its further headings that the row has. as is f under that name.
func (h *tableHeader) headings(f *field, row []cell) (found []int, as *field, best likeness) {
	as, further := f, f.also
	if f.heading == "" {
		found, best = h.headingsOf(f, row)
	} else {
		name, _ := f.cutHeading()
		further = []string{name, f.heading}
	}
	for i := 0; i < len(further) && len(found) == 0; i++ {
		renamed := *f
		renamed.name, as = further[i], &renamed
		found, best = h.headingsOf(as, row)
	}
	return found, as, best
}

// headingsOf returns the indexes of the cells that best match the name of f, excluding those that
// match another column better.
func (h *tableHeader) headingsOf(f *field, row []cell) (found []int, best likeness) {
	// Nothing beats an identical heading, so the other headings of a wide table need no comparing.
	for i, heading := range row {
		if strings.TrimSpace(heading.Text) == f.name {
			found = append(found, i)
		}
	}
	if found != nil {
		return found, identical
	}
	for i, heading := range row {
		like, _ := f.namedBy(heading.Text)
		better := func(other *field) bool {
			l, _ := other.namedBy(heading.Text)
			return l > like && f.heading == ""
		}
		if like == unlike || like < best || slices.ContainsFunc(h.fields, better) {
			continue
		}
		if like > best {
			found, best = nil, like
		}
		found = append(found, i)
	}
	return found, best
}

// score rates a row as the header.
func (h *tableHeader) score(row []cell) int {
	score := 0
	row = h.withMappedHeadings(row)
	for _, f := range h.fields {
		if _, _, like := h.headings(f, row); like != unlike {
			score += scoreOf(like)
		}
	}
	return score
}

func scoreOf(heading likeness) int { return 2 + int(min(heading, respelled)) }

// lacksRequired reports whether the table would be refused with a row as its header.
func (h *tableHeader) lacksRequired(row []cell) bool {
	row = h.withMappedHeadings(row)
	return slices.ContainsFunc(h.fields, func(f *field) bool {
		_, _, like := h.headings(f, row)
		return like == unlike && f.isRequired()
	})
}

// likeliest finds the header of a table whose headings are its own, for the proposal of a
// mapping. That is the first row with the most words, unless best is more like the columns.
func (h *tableHeader) likeliest(best headerRow, candidates []headerRow) headerRow {
	texts := func(c headerRow) (n int) {
		for _, heading := range c.row {
			if heading.Text != "" && quantity.Digits(heading.Text) == 0 {
				n++
			}
		}
		return n
	}
	likeness := func(c headerRow) (sum int) {
		for _, f := range h.fields {
			_, _, like := h.headings(f, h.withMappedHeadings(c.row))
			if like != unlike || slices.ContainsFunc(c.row, func(heading cell) bool { return f.isMeantBy(heading.Text) }) {
				sum++
			}
		}
		return sum
	}
	wordiest := slices.MaxFunc(candidates, func(a, b headerRow) int { return texts(a) - texts(b) })
	if texts(wordiest) > 1 && likeness(wordiest) >= likeness(best) {
		return wordiest
	}
	return best
}

// mappedHeadings is headings for the table's header. A mapped heading comes before any other.
func (h *tableHeader) mappedHeadings(f *field) (found []int, as *field) {
	if h.mapping.written == nil {
		found, as, _ = h.headings(f, h.cells)
		return found, as
	}
	names := renamed(h.cells, h.renamings)
	mapped := slices.Clone(names)
	for i, r := range h.renamings {
		if r.entry == nil {
			mapped[i].Text = ""
		}
	}
	if found, _ = h.headingsOf(f, mapped); len(found) > 0 {
		return found, f
	}
	found, as, _ = h.headings(f, names)
	return found, as
}

// index returns the index of the cell of the header that has a text, or -1.
func (h *tableHeader) index(text string) int {
	return slices.IndexFunc(h.cells, func(c cell) bool { return plainHeading(c.Text) == plainHeading(text) })
}

// lackedHeadingIn returns a cell of another row that names a column which the header lacks.
func (h *tableHeader) lackedHeadingIn(row []cell) (cell, bool) {
	mapped := h.withMappedHeadings(row)
	for _, f := range h.fields {
		inHeader, _ := h.mappedHeadings(f)
		if found, _, _ := h.headings(f, mapped); len(found) > 0 && len(inHeader) == 0 {
			return row[found[0]], true
		}
	}
	return cell{}, false
}

// isWrong reports whether the table is refused for a missing or repeated heading.
func (h *tableHeader) isWrong() bool {
	isAbsent := func(e *entry) bool { return !slices.Contains(h.renamings, renaming{entry: e}) }
	isMissingOrTwice := func(f *field) bool {
		found, _ := h.mappedHeadings(f)
		return len(found) > 1 || (len(found) == 0 && f.isRequired() && h.purpose != ofPoints)
	}
	return slices.ContainsFunc(h.mapping.entries(headingsKey), isAbsent) ||
		slices.ContainsFunc(h.fields, isMissingOrTwice)
}

// isOSMnxLength reports whether c holds the lengths of edges from u to v, which osmnx writes in
// metres.
func (h *tableHeader) isOSMnxLength(c *column) bool {
	isEdges := h.index("u") >= 0 && h.index("v") >= 0
	return isEdges && c.name == "length" && c.at == h.index("length") && c.measure.Name == "m"
}

// notesHelp says how to keep column i without using it.
func (h *tableHeader) notesHelp(i int) string {
	help := "if the column means something else, begin its heading with " + notesPrefix
	if h.mapping.key == "" {
		return help
	}
	return help + ", or " + h.mapping.addHelp(ignoreKey, "["+yamltree.Quote(h.cells[i].Text)+"]")
}

// cutHeading splits the tag heading into a name and the unit in brackets after it, if any.
func (f *field) cutHeading() (name, unit string) {
	if i := strings.LastIndexAny(f.heading, "(["); i > 0 && f.numeric() {
		return strings.TrimSpace(f.heading[:i]), bareUnit(f.heading[i:])
	}
	return f.heading, ""
}
