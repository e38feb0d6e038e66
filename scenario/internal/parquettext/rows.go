package parquettext

import (
	"bytes"
	"math"

	"github.com/simnode/simnode/internal/formats/csvtext"
)

// Kind says which method of Value gives a column's values without a conversion.
type Kind uint8

// A column of the kind Other has only Value.Text.
const (
	Other Kind = iota
	Int
	Float
)

// Value is a cell in its stored form.
type Value struct {
	Column *Column
	// Given is false for a null, and in a column that cannot be read.
	Given  bool
	stored []byte
}

// Int returns a given value of the kind Int.
func (v *Value) Int() int64 { return storedInt(v.stored) }

// Float returns a given value of the kind Float.
func (v *Value) Float() float64 { return math.Float64frombits(storedBits(v.stored)) }

// IsEmpty reports whether the value has no text.
func (v *Value) IsEmpty() bool { return !v.Given || (v.Column.IsText && len(v.stored) == 0) }

// Text returns the value as a cell without quotes.
func (v *Value) Text() string {
	switch {
	case !v.Given:
		return ""
	case v.Column.IsText:
		return string(v.stored)
	}
	return string(v.Column.write(make([]byte, 0, numberBytes), v.stored))
}

// These are upper bounds on the length of a cell as text, with its separator.
const (
	numberBytes = 26
	otherBytes  = 96
)

// Rows reads a table row by row, without turning it into text.
type Rows struct {
	pass *tablePass
	// Values holds the current row.
	Values []Value
	// Escaped is set if the row has a string that may be read differently from CSV text.
	Escaped bool
	// Left is the number of rows that follow.
	Left int64
}

// Rows starts before the first row.
func (t *Table) Rows() *Rows {
	r := &Rows{pass: t.newPass(), Left: t.rows}
	r.pass.size = csvtext.MaxRow
	for i := range t.Columns {
		r.Values = append(r.Values, Value{Column: &t.Columns[i]})
	}
	return r
}

// Next reads a row. It returns false at the end, and also if the file is damaged or its text may
// exceed a limit. Table.Pieces then decides, and gives the reason.
func (r *Rows) Next() bool {
	p := r.pass
	if p.left == 0 {
		if found, _ := p.nextGroup(); !found {
			return false
		}
		for i := range r.Values {
			r.Values[i].Column = &p.file.columns[i]
		}
	}
	r.Escaped = false
	size := numberBytes * len(p.readers)
	for i, chunk := range p.readers {
		if chunk == nil {
			continue
		}
		stored, given, err := chunk.next()
		if err != nil || (p.left == 1 && chunk.left > 0) {
			return false
		}
		v := &r.Values[i]
		v.stored = stored
		v.Given = given
		if v.Column.IsText {
			size += 2 * len(stored)
			r.Escaped = r.Escaped || needsEscape(stored)
		} else if v.Column.Kind == Other {
			size += otherBytes
		}
	}
	p.left--
	r.Left--
	p.size += int64(size)
	return size <= csvtext.MaxRow && p.size <= p.limit
}

func needsEscape(text []byte) bool {
	return bytes.IndexByte(text, '"') >= 0 || bytes.IndexByte(text, '\r') >= 0
}

// Line returns the current row as Table.Pieces writes it.
func (r *Rows) Line() string {
	var text []byte
	for _, v := range r.Values {
		if v.Given {
			text = v.Column.write(text, v.stored)
		}
		text = append(text, ',')
	}
	text[len(text)-1] = '\n'
	return string(text)
}
