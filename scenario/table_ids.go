package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
)

// This file refuses a table in which two headings could both be the ID that groups its rows.

// refuseRivalIDs checks each column with the tag id_before whose heading neither the user nor a
// known export has chosen.
func (t *tableReader) refuseRivalIDs() {
	for _, c := range t.columns {
		labels, isID := c.tag.Lookup("id_before")
		if !isID || c.at < 0 || c.heading != "" || t.header.renamings[c.at].isSet() || t.header.isExported(c.at) {
			continue
		}
		if rivals := t.rivalIDs(c, strings.Split(labels, ",")); rivals != nil {
			t.refuseID(c, rivals)
		}
	}
}

// rivalIDs returns the other headings that could be the ID, and would group the rows otherwise. A
// label, such as a name, is a rival only of what looks like the number of the row.
func (t *tableReader) rivalIDs(c *column, labels []string) (rivals []int) {
	like, _ := c.namedBy(t.header.cells[c.at].Text)
	numbersRows := like != unlike && !t.hasRepeats(c)
	var unnamed []int
	for i, h := range t.header.cells {
		isHeading := func(name string) bool { return fold(name) == fold(h.Text) }
		isListed := slices.ContainsFunc(c.also, isHeading)
		other := &column{field: c.field, at: i}
		switch {
		case i == c.at || t.header.renamings[i].isSet() || h.Text == "" || strings.HasPrefix(h.Text, notesPrefix):
		case isListed && !slices.ContainsFunc(labels, isHeading):
			if t.groupsOtherwise(c, other) {
				rivals = append(rivals, i)
			}
		case !numbersRows || (!isListed && !t.isSpare(i)) || !t.hasRepeats(other):
		case isListed || slices.Contains(termsOf(h.Text), "id"):
			rivals = append(rivals, i)
		default:
			unnamed = append(unnamed, i)
		}
	}
	if rivals == nil {
		return unnamed
	}
	return rivals
}

// hasRepeats reports whether two rows have the same value in a column.
func (t *tableReader) hasRepeats(c *column) bool {
	seen := map[string]bool{}
	for row := range t.rows {
		text := c.in(row).Text
		if seen[text] {
			return true
		}
		seen[strings.Clone(text)] = !meansNothing(text)
	}
	return false
}

// groupsOtherwise reports whether two rows agree in one of two columns, but not in the other.
func (t *tableReader) groupsOtherwise(a, b *column) bool {
	ofA := map[string]string{}
	ofB := map[string]string{}
	for row := range t.rows {
		x, y := a.in(row).Text, b.in(row).Text
		switch {
		case meansNothing(x) || meansNothing(y):
		case ofA[x] == "" && ofB[y] == "":
			ofA[strings.Clone(x)] = strings.Clone(y)
			ofB[strings.Clone(y)] = strings.Clone(x)
		case ofA[x] != y:
			return true
		}
	}
	return false
}

func (t *tableReader) refuseID(c *column, rivals []int) {
	names := []string{quote(t.header.cells[c.at].Text)}
	for _, i := range rivals[:min(len(rivals), maxNamedColumns)] {
		names = append(names, quote(t.header.cells[i].Text))
	}
	heading := blankHeading(c.name)
	if len(rivals) == 1 {
		heading = singleSpaced(t.header.cells[rivals[0]].Text)
	}
	entry := t.mapping.copyOfEntry()
	putText(entry, c.name, headingsKey, heading)
	help := fmt.Sprintf("choose one by putting a line like this %s", t.mapping.pasteable(entry))
	t.warn(warning.Refused, t.header.cells[c.at], c.name,
		faultf(help, "the headings %s could each be the ID, and group the rows differently", strings.Join(names, " and ")))
}
