package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// This file applies a mapping to a table: to its header, and to the cells of each row as it is
// scanned. Everything else then reads the table as if it had been written in the model's terms.

// mappedTable is the part of a tableReader that concerns its mapping.
type mappedTable struct {
	mapping      tableMapping
	translations []translation
	// choices holds the allowed values of text columns that have no tag enum, by name.
	choices map[string][]string
	// proposed is set once a message has proposed a mapping.
	proposed bool
}

// renaming is what a mapping says about one heading.
type renaming struct {
	// entry is the one under headings, or nil.
	entry *entry
	// ignoredBy is the element of ignore, or nil.
	ignoredBy *node
}

func (r renaming) isSet() bool { return r != renaming{} }

// translation replaces the values of one column.
type translation struct {
	at    int
	texts map[string]string
	// numbers holds those texts of a numeric column that are numbers, so that -1 also means -1.0.
	numbers map[float64]string
}

// plainHeading returns a heading without its case and spacing.
func plainHeading(heading string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || r == '_' {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKC.String(heading))
}

// renamings finds the mapping's headings in a row. Each one matches exactly if it can, else in any
// case and spacing, and else a heading that has a unit in brackets as well.
func (m tableMapping) renamings(row []cell) []renaming {
	found := make([]renaming, len(row))
	left := map[renaming]string{}
	var order []renaming
	for _, e := range m.entries(headingsKey) {
		order = append(order, renaming{entry: e})
		left[renaming{entry: e}] = e.Key
	}
	for _, n := range m.ignored() {
		order = append(order, renaming{ignoredBy: n})
		left[renaming{ignoredBy: n}] = n.Text
	}
	for pass := 0; pass < 3 && len(left) > 0; pass++ {
		form := strings.TrimSpace
		if pass > 0 {
			form = plainHeading
		}
		cells := map[string][]int{}
		for i, h := range row {
			if pass == 2 {
				h.Text, _ = cutBrackets(h.Text)
			}
			if !found[i].isSet() {
				cells[form(h.Text)] = append(cells[form(h.Text)], i)
			}
		}
		for _, r := range order {
			if heading, isLeft := left[r]; isLeft {
				for _, i := range cells[form(heading)] {
					found[i] = r
					delete(left, r)
				}
				delete(cells, form(heading))
			}
		}
	}
	return found
}

// renamed returns a row of headings as the model would have them. An ignored one is empty.
func renamed(row []cell, renamings []renaming) []cell {
	row = slices.Clone(row)
	for i, r := range renamings {
		if r.entry != nil {
			row[i].Text = r.entry.Value.Text
		} else if r.ignoredBy != nil {
			row[i].Text = ""
		}
	}
	return row
}

// isJournalHeader reports whether the header is that of a table of inputs which a run has written.
func (t *tableReader) isJournalHeader(row []cell) bool {
	names := sim.InputColumns()
	return t.path == inputsKey && len(row) >= len(names) &&
		slices.EqualFunc(row[:len(names)], names, func(h cell, name string) bool { return h.Text == name })
}

// columnAt returns the first column that is read from cell i of a row, or nil.
func (t *tableReader) columnAt(i int) *column {
	for _, c := range t.columns {
		if c.at == i || t.joined.adds(i, c) {
			return c
		}
	}
	return nil
}

// columnNamed returns the column that a heading would name, or nil.
func (t *tableReader) columnNamed(heading string) *column {
	for _, c := range t.columns {
		if found, _ := t.header.headingsOf(c.field, []cell{{Text: heading}}); len(found) > 0 {
			return c
		}
	}
	return nil
}

// isSpare reports whether cell i of the header is neither read nor mentioned by the mapping.
func (t *tableReader) isSpare(i int) bool {
	return t.columnAt(i) == nil && !t.header.renamings[i].isSet()
}

// mappingProblem reports a fault at a place in the mapping.
func (t *tableReader) mappingProblem(at place, key string, f *fault) {
	if t.problemCount++; t.problemCount <= maxTableProblems {
		t.last = at
		t.problems.add(at, t.mapping.path(key), f)
	}
}

// checkMapping compares the mapping with the header and the columns, and prepares its values.
func (t *tableReader) checkMapping() {
	var absent []*entry
	for _, e := range t.mapping.entries(headingsKey) {
		if i := slices.Index(t.header.renamings, renaming{entry: e}); i >= 0 {
			t.checkTarget(i, e)
		} else {
			absent = append(absent, e)
		}
	}
	if len(absent) > 1 && len(absent) == len(t.mapping.entries(headingsKey)) {
		t.mappingProblem(absent[0].At, headingsKey, faultf(t.absentHelp(absent[0]),
			"%s has none of these headings", t.file))
	} else {
		for _, e := range absent {
			t.mappingProblem(e.At, headingsKey,
				faultf(t.absentHelp(e), "%s has no heading %s", t.file, quote(e.Key)))
		}
	}
	for _, n := range t.mapping.ignored() {
		if i := t.header.index(n.Text); i >= 0 && t.header.renamings[i].entry != nil {
			t.mappingProblem(n.At, ignoreKey,
				faultf("keep one", "%s is both mapped and ignored", quote(n.Text)))
		}
	}
	for _, e := range t.mapping.entries(valuesKey) {
		t.addTranslation(e)
	}
}

// nearHeading suggests the spare heading that is spelt most like a text, if there is one.
func (t *tableReader) nearHeading(text string) string {
	var spare []string
	for i, h := range t.header.cells {
		if t.isSpare(i) && len(h.Text) <= maxHeading {
			spare = append(spare, h.Text)
		}
	}
	if near := Nearest(text, spare); near != "" {
		return fmt.Sprintf("did you mean %s? ", quote(near))
	}
	return ""
}

// absentHelp says what to do about a mapped heading that the table lacks.
func (t *tableReader) absentHelp(e *entry) string {
	help := t.nearHeading(e.Key)
	switch {
	case e.Key == blankHeading(e.Value.Text):
		help = "replace it by the heading that the table has for this column; "
	case t.header.index(e.Key) >= 0:
		help = "another entry has taken it, and a heading can stand for only one column; "
	case t.columnNamed(e.Key) != nil && t.header.index(e.Value.Text) >= 0:
		help = fmt.Sprintf("the table's heading comes first, as in %s: %s; ", e.Value.Flow(), e.Key)
	case help == "" && !t.mapping.byName:
		help = "a table with other headings needs an entry under its own name, which may be {}; "
	}
	return help + t.headerHelp()
}

// checkTarget checks the column to which heading i is mapped. Another reader of the same file may
// have columns that this one lacks, so an unknown name is refused only if it looks misspelt.
func (t *tableReader) checkTarget(i int, e *entry) {
	if t.columnAt(i) != nil {
		return
	}
	if c := t.columnNamed(e.Value.Text); c != nil && c.at >= 0 {
		t.refuseTwoHeadings(c, i)
		return
	}
	name, _ := cutBrackets(e.Value.Text)
	for _, c := range t.columns {
		if c.at < 0 && (c.resembles(name) || Nearest(name, []string{c.name}) != "") {
			t.mappingProblem(e.Value.At, headingsKey,
				faultf(choiceHelp(c.name, "columns", t.columnNames()), "unknown column %s", quote(name)))
			return
		}
	}
}

func (t *tableReader) columnNames() (names []string) {
	for _, c := range t.columns {
		if !slices.Contains(names, c.name) {
			names = append(names, c.name)
		}
	}
	return names
}

// refuseTwoHeadings reports that the mapped heading i names a column that already has a heading.
func (t *tableReader) refuseTwoHeadings(c *column, i int) {
	t.mappingProblem(t.header.renamings[i].entry.At, headingsKey, faultf("keep one, and ignore the other",
		"the headings %s and %s both stand for the column %q",
		quote(t.header.cells[c.at].Text), quote(t.header.cells[i].Text), c.name))
}

// translatedColumn returns the column that a key under values names, as the model or the table
// calls it, or nil.
func (t *tableReader) translatedColumn(key string) *column {
	if c := t.columnNamed(key); c != nil && c.at >= 0 {
		return c
	}
	if i := t.header.index(key); i >= 0 {
		return t.columnAt(i)
	}
	return nil
}

func (t *tableReader) addTranslation(e *entry) {
	c := t.translatedColumn(e.Key)
	if c == nil {
		return // warnOfMapping reports it.
	}
	if t.translationAt(c.at) != nil {
		t.mappingProblem(e.At, valuesKey, faultf("join them", "the column %q has two entries", c.name))
		return
	}
	tr := translation{at: c.at, texts: map[string]string{}, numbers: map[float64]string{}}
	for _, v := range e.Value.Entries {
		text, f := t.replacement(c, strings.TrimSpace(v.Value.Text))
		if f != nil {
			t.mappingProblem(v.Value.At, join(valuesKey, e.Key), f)
		}
		tr.texts[plainValue(v.Key)] = text
		if x, err := strconv.ParseFloat(v.Key, 64); err == nil && c.numeric() {
			tr.numbers[x] = text
		}
	}
	t.translations = append(t.translations, tr)
}

func (t *tableReader) translationAt(i int) *translation {
	for k := range t.translations {
		if t.translations[k].at == i {
			return &t.translations[k]
		}
	}
	return nil
}

func plainValue(text string) string { return norm.NFC.String(strings.TrimSpace(text)) }

// replacement checks the value that a mapping gives to cells, and returns it as the text of a cell.
func (t *tableReader) replacement(c *column, text string) (string, *fault) {
	switch {
	case text == toFillIn && t.choicesOf(c.field) != nil:
		return text, faultf("allowed: "+strings.Join(t.choicesOf(c.field), ", "),
			"replace %s by the value that is meant", quote(toFillIn))
	case c.isMissing(text):
		return text, nil
	case !c.numeric():
		_, f := c.parse(text, true)
		return text, f
	}
	// Without a decimal mark, the number means the same in every table, and proves no mark.
	plain, f := quantity.PlainNumber(text)
	number, rest := quantity.CutNumber(plain)
	whole, fraction, hasPoint := strings.Cut(number, ".")
	if f != nil || !hasPoint || !strings.ContainsAny(fraction, "0123456789") {
		return plain, f
	}
	fraction, exponent, _ := strings.Cut(strings.ToLower(fraction), "e")
	power, _ := strconv.Atoi(exponent) // It is 0 without an exponent.
	return fmt.Sprintf("%s%se%d%s", whole, fraction, power-len(fraction), rest), nil
}

// changesCells reports whether translate has anything to do.
func (t *tableReader) changesCells() bool { return t.translations != nil || t.joined.isSet }

// translate replaces the cells of a row that the mapping lists, joins its day and its time of day,
// and returns the row.
func (t *tableReader) translate(row []cell) []cell {
	for _, tr := range t.translations {
		if tr.at >= len(row) {
			continue
		}
		at := &row[tr.at]
		text, isListed := tr.texts[plainValue(at.Text)]
		if !isListed && len(tr.numbers) > 0 {
			text, isListed = tr.ofNumber(at.Text, t.scanner.Separator)
		}
		if isListed {
			at.Text, at.Quoted = text, text != ""
		}
	}
	if t.joined.isSet {
		t.joined.apply(row)
	}
	return row
}

func (tr *translation) ofNumber(cell string, separator byte) (text string, isListed bool) {
	usual := quantity.DecimalPoint
	if separator == ';' {
		usual = quantity.DecimalComma
	}
	plain, _ := cellNumeral(cell).Plain(usual) // With a mark, there is no fault.
	x, err := strconv.ParseFloat(plain, 64)
	text, isListed = tr.numbers[x]
	return text, isListed && err == nil
}

// warnOfMapping warns of the parts of the mapping that have had no effect. The warnings are at
// places in the table, since they are cached with it.
func (t *tableReader) warnOfMapping() {
	for i, r := range t.header.renamings {
		if r.entry != nil && t.columnAt(i) == nil && !t.refuseSplitTime(i) {
			t.warn(warning.UnknownName, t.header.cells[i], "",
				faultf(choiceHelp(r.entry.Value.Text, "columns", t.columnNames()),
					"the column %s is not used, because it is mapped to the unknown column %s",
					quote(t.header.cells[i].Text), quote(r.entry.Value.Text)))
		}
	}
	for _, n := range t.mapping.ignored() {
		if !slices.Contains(t.header.renamings, renaming{ignoredBy: n}) && t.header.index(n.Text) < 0 {
			t.warn(warning.UnknownName, t.header.cells[0], "", faultf(t.nearHeading(n.Text)+t.headerHelp(),
				"%s lists %s, which is not a heading", t.mapping.path(ignoreKey), quote(n.Text)))
		}
	}
	for _, e := range t.mapping.entries(valuesKey) {
		if t.translatedColumn(e.Key) == nil {
			t.warn(warning.UnknownName, t.header.cells[0], "",
				faultf(choiceHelp(e.Key, "columns", t.namesOfFound()),
					"%s lists %s, but no such column is read", t.mapping.path(valuesKey), quote(e.Key)))
		}
	}
}

// namesOfFound lists the columns that the table has.
func (t *tableReader) namesOfFound() (names []string) {
	for i := range t.header.cells {
		if c := t.columnAt(i); c != nil {
			names = append(names, c.name)
		}
	}
	return names
}
