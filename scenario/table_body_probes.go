package scenario

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/evidence"
)

// This file has the questions that the stages ask about the text of a column.

// firstText returns the first cell of a column that is not empty, or "".
func (b *tableBody) firstText(c *column) string {
	for row := range b.rows {
		if text := c.in(row).Text; text != "" {
			return strings.Clone(text)
		}
	}
	return ""
}

// samples returns the first values of some columns, in one pass. The result is indexed like the
// header.
func (b *tableBody) samples(columns []int) []evidence.Column {
	const enough = 100
	samples := make([]evidence.Column, len(b.header.cells))
	counts := make([]int, len(samples))
	open := slices.Clone(columns)
	for row := range b.rows {
		for _, i := range open {
			if i < len(row) && !meansNothing(row[i].Text) {
				samples[i].Add(row[i].Text)
				counts[i]++
			}
		}
		open = slices.DeleteFunc(open, func(i int) bool { return counts[i] == enough })
		if len(open) == 0 {
			break
		}
	}
	return samples
}

// couldHold reports whether the first value in a column is of the column's type.
func (b *tableBody) couldHold(c *column) bool {
	for row := range b.rows {
		if text := c.in(row).Text; !c.isMissing(text) {
			return c.looksValid(text)
		}
	}
	return false
}

// isFilledAbove reports whether all rows above a line have a value in cell i.
func (b *tableBody) isFilledAbove(i, line int) bool {
	for row := range b.rows {
		if row[0].Line < line && (i >= len(row) || row[i].Text == "") {
			return false
		}
	}
	return true
}

// repeats reports whether the first two rows have the same cell in a column.
func (b *tableBody) repeats(c *column) bool {
	var cells []string
	for row := range b.rows {
		if cells = append(cells, c.in(row).Text); len(cells) == 2 {
			return cells[0] == cells[1]
		}
	}
	return false
}

// hasRepeats reports whether two rows have the same value in a column.
func (b *tableBody) hasRepeats(c *column) bool {
	seen := map[string]bool{}
	for row := range b.rows {
		text := c.in(row).Text
		if seen[text] {
			return true
		}
		seen[strings.Clone(text)] = !meansNothing(text)
	}
	return false
}

// groupsOtherwise reports whether two rows agree in one of two columns, but not in the other.
func (b *tableBody) groupsOtherwise(first, second *column) bool {
	ofA := map[string]string{}
	ofB := map[string]string{}
	for row := range b.rows {
		x, y := first.in(row).Text, second.in(row).Text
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

func (b *tableBody) hasOnlyDays(c *column) bool {
	for row := range b.rows {
		if text := c.in(row).Text; !c.isMissing(text) && !anyDate.MatchString(text) {
			return false
		}
	}
	return true
}

// hasTimeOfDay reports whether any cell of a column of dates has a time: some programs omit
// midnight.
func (b *tableBody) hasTimeOfDay(c *column) bool {
	for row := range b.rows {
		if strings.Contains(c.in(row).Text, ":") {
			return true
		}
	}
	return false
}
