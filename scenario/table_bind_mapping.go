package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file compares a mapping with the header, and prepares the values that it replaces.

// mappingProblem reports a fault at a place in the mapping.
func (b *headingBinder) mappingProblem(at place, key string, f *fault) {
	b.log.problemAt(at, b.header.mapping.path(key), f)
}

// checkMapping compares the mapping with the header and the columns, and prepares its values.
func (b *headingBinder) checkMapping() {
	var absent []*entry
	for _, e := range b.header.mapping.entries(headingsKey) {
		if i := slices.Index(b.header.renamings, renaming{entry: e}); i >= 0 {
			b.checkTarget(i, e)
		} else {
			absent = append(absent, e)
		}
	}
	if len(absent) > 1 && len(absent) == len(b.header.mapping.entries(headingsKey)) {
		b.mappingProblem(absent[0].At, headingsKey, faultf(b.absentHelp(absent[0]),
			"%s has none of these headings", b.log.file()))
	} else {
		for _, e := range absent {
			b.mappingProblem(e.At, headingsKey,
				faultf(b.absentHelp(e), "%s has no heading %s", b.log.file(), quote(e.Key)))
		}
	}
	for _, n := range b.header.mapping.ignored() {
		if i := b.header.index(n.Text); i >= 0 && b.header.renamings[i].entry != nil {
			b.mappingProblem(n.At, ignoreKey,
				faultf("keep one", "%s is both mapped and ignored", quote(n.Text)))
		}
	}
	for _, e := range b.header.mapping.entries(valuesKey) {
		b.addTranslation(e)
	}
}

// absentHelp says what to do about a mapped heading that the table lacks.
func (b *headingBinder) absentHelp(e *entry) string {
	help := b.header.nearHeading(e.Key)
	switch {
	case e.Key == blankHeading(e.Value.Text):
		help = "replace it by the heading that the table has for this column; "
	case b.header.index(e.Key) >= 0:
		help = "another entry has taken it, and a heading can stand for only one column; "
	case b.header.columnNamed(e.Key) != nil && b.header.index(e.Value.Text) >= 0:
		help = fmt.Sprintf("the table's heading comes first, as in %s: %s; ", e.Value.Flow(), e.Key)
	case help == "" && !b.header.mapping.byName:
		help = "a table with other headings needs an entry under its own name, which may be {}; "
	}
	return help + b.header.help()
}

// checkTarget checks the column to which heading i is mapped. Another reader of the same file may
// have columns that this one lacks, so an unknown name is refused only if it looks misspelt.
func (b *headingBinder) checkTarget(i int, e *entry) {
	if b.header.columnAt(i) != nil || b.header.isRecorded(i) {
		return
	}
	if c := b.header.columnNamed(e.Value.Text); c != nil && c.at >= 0 {
		b.refuseTwoHeadings(c, i)
		return
	}
	name, _ := cutBrackets(e.Value.Text)
	for _, c := range b.header.columns {
		if c.at < 0 && (c.resembles(name) || Nearest(name, []string{c.name}) != "") {
			b.mappingProblem(e.Value.At, headingsKey,
				faultf(choiceHelp(c.name, "columns", b.header.columnNames()), "unknown column %s", quote(name)))
			return
		}
	}
}

// refuseTwoHeadings reports that the mapped heading i names a column that already has a heading.
func (b *headingBinder) refuseTwoHeadings(c *column, i int) {
	b.mappingProblem(b.header.renamings[i].entry.At, headingsKey, faultf("keep one, and ignore the other",
		"the headings %s and %s both stand for the column %q",
		quote(b.header.cells[c.at].Text), quote(b.header.cells[i].Text), c.name))
}

func (b *headingBinder) addTranslation(e *entry) {
	c := b.header.translatedColumn(e.Key)
	if c == nil {
		return // warnOfMapping reports it.
	}
	if b.body.translationAt(c.at) != nil {
		b.mappingProblem(e.At, valuesKey, faultf("join them", "the column %q has two entries", c.name))
		return
	}
	tr := translation{at: c.at, texts: map[string]string{}, numbers: map[float64]string{}}
	for _, v := range e.Value.Entries {
		text, f := c.replacement(strings.TrimSpace(v.Value.Text))
		if f != nil {
			b.mappingProblem(v.Value.At, join(valuesKey, e.Key), f)
		}
		tr.texts[plainValue(v.Key)] = text
		if x, err := strconv.ParseFloat(v.Key, 64); err == nil && c.numeric() {
			tr.numbers[x] = text
		}
	}
	b.body.translations = append(b.body.translations, tr)
}

// replacement checks the value that a mapping gives to cells, and returns it as the text of a cell.
func (c *column) replacement(text string) (string, *fault) {
	switch {
	case text == toFillIn && c.choices() != nil:
		return text, faultf("allowed: "+strings.Join(c.choices(), ", "),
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
