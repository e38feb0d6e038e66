package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
)

// Several tables may each take some columns of one file. Each is read by itself, and warns of all
// the columns that it leaves. Once all are read, the columns of the others are taken out of that
// warning.

// columnUse tells which columns of its file a table reads. The fields are exported because
// ParsedTables passes them to other processes.
type columnUse struct {
	Read []headingCell
	// Warning lists the columns in Unused. It is zero if the table has given no such warning.
	Warning placedWarning
	Unused  []unusedColumn
	// Doubts holds the findings that one unused column may be a column which the table lacks.
	Doubts []doubtedColumn
	// Lost holds the refusals that depend on which columns the run uses.
	Lost []lostColumn
	// Unread is empty unless the table offers its unread columns.
	Unread []unreadColumn
	// Taken holds the unread columns that a caller has dealt with.
	Taken []headingCell
}

type doubtedColumn struct {
	Heading headingCell
	Finding placedWarning
}

// headingCell is where a heading stands in its file.
type headingCell struct {
	Line, Column int
	// Index tells apart the headings of a Parquet file, which have no place.
	Index int
}

func (h headingCell) in(t *tableFile) place {
	return place{File: t.path, Line: h.Line, Column: h.Column}
}

type unusedColumn struct {
	Heading headingCell
	// Name is as in the warning.
	Name string
}

func (h *tableHeader) headingCell(i int) headingCell {
	at := h.source.place(h.cells[i].Line, max(h.cells[i].Column, 1))
	if at.Line == 0 {
		return headingCell{Index: i}
	}
	return headingCell{Line: at.Line, Column: at.Column}
}

// readHeadings returns the headings of the columns that the table reads.
func (h *tableHeader) readHeadings() (read []headingCell) {
	for i := range h.cells {
		if h.columnAt(i) != nil {
			read = append(read, h.headingCell(i))
		}
	}
	return read
}

func unusedText(columns []unusedColumn) string {
	if len(columns) == 1 {
		return fmt.Sprintf("the column %s is not used", columns[0].Name)
	}
	var names []string
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return fmt.Sprintf("the columns %s are not used", strings.Join(wording.Abridge(names, maxNamedColumns), ", "))
}

// withoutReadColumns returns warnings in which no column is called unused that one of the tables
// reads, or that a caller has taken.
func withoutReadColumns(warnings []placedWarning, tables []*tableFile) (kept []placedWarning) {
	type heading struct {
		file string
		headingCell
	}
	// The file of a warning does not identify it, since a cached table may have had another name.
	type subject struct{ field, text string }
	isRead := map[heading]bool{}
	isTaken := map[heading]bool{}
	doubted := map[subject]heading{}
	warnedBy := map[subject]*tableFile{}
	for _, t := range tables {
		for _, at := range t.use.Read {
			isRead[heading{t.path, at}] = true
		}
		for _, at := range t.use.Taken {
			isTaken[heading{t.path, at}] = true
		}
		for _, doubt := range t.use.Doubts {
			doubted[subject{doubt.Finding.Field, doubt.Finding.Text}] = heading{t.path, doubt.Heading}
		}
		if t.use.Unused != nil {
			warnedBy[subject{t.use.Warning.Field, t.use.Warning.Text}] = t
		}
	}
	for _, w := range warnings {
		if at, isDoubt := doubted[subject{w.Field, w.Text}]; isDoubt && isTaken[at] {
			continue
		}
		if t := warnedBy[subject{w.Field, w.Text}]; t != nil {
			unused := slices.DeleteFunc(slices.Clone(t.use.Unused), func(c unusedColumn) bool {
				at := heading{t.path, c.Heading}
				// A column that this table may need is not settled by another one that reads it.
				return isTaken[at] || (isRead[at] && w.Code == warning.UnusedInput)
			})
			if len(unused) == 0 {
				continue
			}
			w.Text = oneLine(unusedText(unused))
			w.Line = unused[0].Heading.Line
			w.Column = unused[0].Heading.Column
		}
		kept = append(kept, w)
	}
	return kept
}
