package report

import (
	"fmt"
	"slices"
	"strings"
)

// Text returns the drawing with its legend for a terminal, using colours or, if colour is false,
// shading characters. Owners must be printable.
func (p Partition) Text(colour bool) string {
	const width = 72
	rows := make([][]string, p.height(width)*2/5) // characters are taller than wide
	for y := range rows {
		rows[y] = slices.Repeat([]string{" "}, width)
	}
	for _, t := range p.tiles(width, len(rows)) {
		// The last column and row stay empty, as a border.
		columns, lines := max(t.width-1, 1), max(t.height-1, 1)
		labels := make([]string, lines)
		fitting := t.fitting(columns, lines)
		copy(labels[(lines-len(fitting))/2:], fitting)
		for y, label := range labels {
			cells := rows[t.y+y][t.x : t.x+columns]
			clear(cells)
			cells[0] = t.paint(label, columns, colour)
		}
	}
	var b strings.Builder
	for _, row := range rows {
		b.WriteString(strings.TrimRight(strings.Join(row, ""), " ") + "\n")
	}
	if p.Relative() != nil {
		b.WriteString(legendTitle)
		for _, l := range levels() {
			b.WriteString("  " + l.paint("", 2, colour) + " " + l.name)
		}
		b.WriteString("\n")
	}
	return b.String()
}

// paint returns a row of the given width in the level's style, with label centred in it.
func (l level) paint(label string, columns int, colour bool) string {
	free := columns - len([]rune(label))
	if colour {
		return fmt.Sprintf("\x1b[38;5;%d;48;5;%dm%*s%s%*s\x1b[0m", l.xterm.ink, l.xterm.fill, free/2, "", label, free-free/2, "")
	}
	if label != "" && free >= 4 {
		label, free = " "+label+" ", free-2
	}
	return strings.Repeat(string(l.shade), free/2) + label + strings.Repeat(string(l.shade), free-free/2)
}
