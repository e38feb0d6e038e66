package scenario

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
)

// verbatim reports whether the scenario's bundle lacks contents.Tolerant, or its as_run section
// sets verbatim. The release that packed it read tables as plain CSV and rejected no number as
// ambiguous, and a stored run must resume with the values that it started with.
func (b *binder) verbatim() bool { return isVerbatim(b.files) }

// readVerbatim reads a table strictly by RFC 4180: headings match exactly, text keeps its spaces,
// and every row is data.
func (t *tableReader) readVerbatim() reflect.Value {
	rows := reflect.MakeSlice(t.field.typ, 0, 0)
	data, f := readWhole(t.input, maxTable, tooLargeTable())
	if f != nil {
		t.log.problem(1, 1, "", f)
		return rows
	}
	s := csvtext.NewScanner(strings.TrimPrefix(string(data), "\ufeff"), ',', csvtext.Strict)
	header, err := s.Next(nil)
	at := make([]int, len(t.field.columns))
	for i, c := range t.field.columns {
		at[i] = slices.IndexFunc(header, func(h cell) bool { return strings.TrimSpace(h.Text) == c.name })
		if err == nil && at[i] < 0 && (!c.optional || header == nil) {
			err = &csvtext.Error{Line: 1, Column: 1, Flaw: faultf("", "cannot be read: the table has no column %q", c.name)}
		}
	}
	for row := []cell(nil); err == nil; {
		if row, err = s.Next(row); row == nil {
			break
		}
		line := row[0].Line
		if len(row) != len(header) {
			err = &csvtext.Error{Line: line, Column: 1,
				Flaw: faultf("", "the row has %d cells but the header has %d", len(row), len(header))}
		} else {
			rows = reflect.Append(rows, t.verbatimRow(row, at, line))
			t.lines.add(line)
		}
	}
	if err != nil {
		t.log.problem(err.Line, err.Column, "", err.Flaw)
	}
	return rows
}

// verbatimRow reads one record; at holds the position of each column in it, or -1.
func (t *tableReader) verbatimRow(record []cell, at []int, line int) reflect.Value {
	row := reflect.New(t.field.typ.Elem()).Elem()
	for i, c := range t.field.columns {
		text := ""
		if at[i] >= 0 {
			text = record[at[i]].Text
		}
		if c.kind != textField {
			text = strings.TrimSpace(text)
		}
		c.setPresence(row, text)
		if text = cmp.Or(text, c.defaultText); text == "" && c.optional {
			continue
		}
		if v, fault := c.parse(text, true); fault != nil {
			t.log.problem(line, 1, c.name, fault)
		} else {
			row.FieldByIndex(c.path).Set(v)
		}
	}
	return row
}
