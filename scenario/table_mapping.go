package scenario

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// This file applies a mapping to a table: to its header, and to the cells of each row as it is
// scanned. Everything else then reads the table as if it had been written in the model's terms.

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

func (b *tableBody) translationAt(i int) *translation {
	for k := range b.translations {
		if b.translations[k].at == i {
			return &b.translations[k]
		}
	}
	return nil
}

func plainValue(text string) string { return norm.NFC.String(strings.TrimSpace(text)) }

// changesCells reports whether translate has anything to do.
func (b *tableBody) changesCells() bool { return b.translations != nil || b.header.joined.isSet }

// translate replaces the cells of a row that the mapping lists, joins its day and its time of day,
// and returns the row.
func (b *tableBody) translate(row []cell) []cell {
	for _, tr := range b.translations {
		if tr.at >= len(row) {
			continue
		}
		at := &row[tr.at]
		text, isListed := tr.texts[plainValue(at.Text)]
		if !isListed && len(tr.numbers) > 0 {
			text, isListed = tr.ofNumber(at.Text, b.separator())
		}
		if isListed {
			at.Text, at.Quoted = text, text != ""
		}
	}
	if b.header.joined.isSet {
		b.header.joined.apply(row)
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
