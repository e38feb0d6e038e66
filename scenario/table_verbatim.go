package scenario

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
)

// verbatim reports whether the scenario's bundle lacks contents.Tolerant, or its as_run section
// sets verbatim. The release that packed it read tables as plain CSV and rejected no number as
// ambiguous, and a stored run must resume with the values that it started with.
func (l *loader) verbatim() bool { return isVerbatim(l.files) }

// readVerbatim reads a table strictly by RFC 4180: headings match exactly, text keeps its spaces,
// and every row is data.
func (t *tableReader) readVerbatim() reflect.Value {
	rows, err := t.verbatimRows()
	if err != nil {
		t.problem(1, 1, "", faultf("", "cannot be read: %s", reason(err)))
	}
	return rows
}

func (t *tableReader) verbatimRows() (reflect.Value, error) {
	rows := reflect.MakeSlice(t.field.typ, 0, 0)
	data, err := io.ReadAll(t.input)
	if err != nil {
		return rows, err
	}
	r := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(data, []byte("\ufeff"))))
	header, err := r.Read()
	if err != nil {
		return rows, err
	}
	at := make([]int, len(t.field.columns))
	for i, c := range t.field.columns {
		at[i] = slices.IndexFunc(header, func(h string) bool { return strings.TrimSpace(h) == c.name })
		if at[i] < 0 && !c.optional {
			return rows, fmt.Errorf("the table has no column %q", c.name)
		}
	}
	for {
		record, err := r.Read()
		if err == io.EOF {
			return rows, nil
		} else if err != nil {
			return rows, err
		}
		line, _ := r.FieldPos(0)
		rows = reflect.Append(rows, t.verbatimRow(record, at, line))
		t.lines.add(line)
	}
}

// verbatimRow reads one record; at holds the position of each column in it, or -1.
func (t *tableReader) verbatimRow(record []string, at []int, line int) reflect.Value {
	row := reflect.New(t.field.typ.Elem()).Elem()
	for i, c := range t.field.columns {
		text := ""
		if at[i] >= 0 {
			text = record[at[i]]
		}
		if c.kind != textField {
			text = strings.TrimSpace(text)
		}
		if text = cmp.Or(text, c.defaultText); text == "" && c.optional {
			continue
		}
		if v, fault := c.parse(text, true); fault != nil {
			t.problem(line, 1, c.name, fault)
		} else {
			row.FieldByIndex(c.path).Set(v)
		}
	}
	return row
}
