package sweep

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"github.com/simnode/simnode/summary"
)

// This file lays out a table of decision for a terminal.

const (
	// usualWidth is assumed for a terminal of unknown size.
	usualWidth = 80
	// leastWidth leaves room for a name and one answer.
	leastWidth = 36
	// columnGap separates the columns.
	columnGap = "  "
)

// textLayout is a way to arrange the table.
type textLayout struct {
	// isStacked puts the intervals below the values.
	isStacked bool
	// nameWidth is the width at which the name of an alternative wraps.
	nameWidth int
	// headingWidth is the width to which a heading can widen its column before it wraps.
	headingWidth int
}

// textColumn has the lines of a column's heading, and then those of each of its cells.
type textColumn [][]string

func (c textColumn) width() int { return widestOf(slices.Concat(c...)) }

// blocks returns the roomiest layout among those that need the fewest blocks.
func (d Decision) blocks(room int) (fewest [][]textColumn) {
	for _, l := range []textLayout{
		{nameWidth: room / 3, headingWidth: 24},
		{isStacked: true, nameWidth: room / 3, headingWidth: 16},
		{isStacked: true, nameWidth: min(room/3, 20), headingWidth: 10},
	} {
		blocks := inBlocks(d.nameColumn(l.nameWidth), d.answerColumns(l), room)
		if fewest == nil || len(blocks) < len(fewest) {
			fewest = blocks
		}
	}
	return fewest
}

// printLead writes the lines that precede the results.
func printLead(w io.Writer, lead []string, room int) {
	if len(lead) > 0 {
		fmt.Fprintln(w)
	}
	for _, line := range lead {
		fmt.Fprintln(w, strings.Join(wrapWords(line, max(room, leastWidth)), "\n"))
	}
}

// print writes the table and its notes. If the answers do not fit side by side, the table continues
// below itself with the remaining answers.
func (d Decision) print(w io.Writer, room int) {
	if len(d.Rows) == 0 {
		return
	}
	room = max(room, leastWidth)
	for i, block := range d.blocks(room) {
		fmt.Fprintln(w)
		printRow(w, block, 0)
		fmt.Fprintln(w, strings.Repeat("-", totalWidth(block)))
		for k, row := range d.Rows {
			printRow(w, block, k+1)
			if i == 0 {
				printWarnings(w, row.Warnings, room)
			}
		}
	}
	fmt.Fprintln(w)
	for _, note := range d.Notes {
		fmt.Fprintln(w, strings.Join(wrapWords(note, room), "\n"))
	}
}

func (d Decision) nameColumn(room int) textColumn {
	column := textColumn{{d.RowHeading}}
	for _, row := range d.Rows {
		lines := wrapName(row.Name, room)
		if row.IsBaseline {
			lines = append(lines, "(baseline)")
		}
		column = append(column, lines)
	}
	return column
}

// wrapName breaks a name that is too long between its values, and only then between words.
func wrapName(name string, room int) (lines []string) {
	if textWidth(name) <= room {
		return wrapWords(name, room)
	}
	for part := range strings.SplitAfterSeq(name, ", ") {
		lines = append(lines, wrapWords(part, room)...)
	}
	return lines
}

func (d Decision) answerColumns(l textLayout) (columns []textColumn) {
	for i, c := range d.Columns {
		column := textColumn{nil}
		for _, row := range d.Rows {
			column = append(column, row.Cells[i].lines(l.isStacked))
		}
		room := max(column.width(), l.headingWidth)
		column[0] = slices.Concat(wrapWords(c.Heading(), room), wrapWords(c.Preference(), room))
		columns = append(columns, column)
	}
	return columns
}

// lines returns the parts of a cell that are not empty.
func (c DecisionCell) lines(isStacked bool) []string {
	lines := []string{joinWords(c.Value, c.Interval, c.Mark), joinWords(c.Difference, c.Verdict)}
	if isStacked {
		lines = []string{joinWords(c.Value, c.Mark), c.Interval, c.Difference, c.Verdict}
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

func joinWords(texts ...string) string {
	return strings.Join(strings.Fields(strings.Join(texts, " ")), " ")
}

// inBlocks divides the answers into tables that fit, each of which begins with the names.
func inBlocks(names textColumn, answers []textColumn, room int) (blocks [][]textColumn) {
	block := []textColumn{names}
	for _, column := range answers {
		if len(block) > 1 && totalWidth(block)+len(columnGap)+column.width() > room {
			blocks = append(blocks, block)
			block = []textColumn{names}
		}
		block = append(block, column)
	}
	return append(blocks, block)
}

func totalWidth(block []textColumn) int {
	total := len(columnGap) * (len(block) - 1)
	for _, column := range block {
		total += column.width()
	}
	return total
}

// printRow writes the cells with an index side by side. The index 0 is that of the headings.
func printRow(w io.Writer, block []textColumn, index int) {
	height := 0
	for _, column := range block {
		height = max(height, len(column[index]))
	}
	for n := range height {
		var line strings.Builder
		for _, column := range block {
			text := ""
			if n < len(column[index]) {
				text = column[index][n]
			}
			line.WriteString(text + strings.Repeat(" ", column.width()-textWidth(text)) + columnGap)
		}
		fmt.Fprintln(w, strings.TrimRight(line.String(), " "))
	}
}

func printWarnings(w io.Writer, warnings []string, room int) {
	const indent = "  "
	for _, text := range warnings {
		for _, line := range wrapWords("warning: "+text, room-len(indent)) {
			fmt.Fprintln(w, indent+line)
		}
	}
}

// wrapWords makes a text harmless to a terminal, and breaks it at spaces. A word that is too long
// stays whole, so that it can be copied.
func wrapWords(text string, room int) (lines []string) {
	for word := range strings.FieldsSeq(summary.OneLine(text)) {
		last := len(lines) - 1
		if last >= 0 && textWidth(lines[last])+1+textWidth(word) <= room {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

func widestOf(lines []string) (widest int) {
	for _, line := range lines {
		widest = max(widest, textWidth(line))
	}
	return widest
}

// textWidth counts the cells that a text takes on a terminal.
func textWidth(text string) (cells int) {
	for _, r := range text {
		switch kind := width.LookupRune(r).Kind(); {
		case unicode.Is(unicode.Mn, r):
		case kind == width.EastAsianWide || kind == width.EastAsianFullwidth:
			cells += 2
		default:
			cells++
		}
	}
	return cells
}
