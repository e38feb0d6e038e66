// Package tablediff compares two tables by their values, so that neither the encoding nor the order
// of the columns counts. A column that only the newer table has is no difference.
package tablediff

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/parquet-go/parquet-go"
)

// missing stands for a cell or a row that a table does not have.
const missing = "missing"

// Difference is the first cell in which two tables differ.
type Difference struct {
	// Row counts from 1.
	Row              int
	Column, Was, Now string
}

// table is a table that is being read. next returns io.EOF after the last row.
type table struct {
	columns []string
	next    func() ([]string, error)
}

// Parquet returns the first difference between two Parquet files, or nil.
func Parquet(was, now *io.SectionReader) (_ *Difference, err error) {
	defer func() {
		if r := recover(); r != nil { // The library panics at some damaged files.
			err = fmt.Errorf("%v", r)
		}
	}()
	return compare(openParquet, was, now)
}

// CSV is Parquet for CSV files with a header.
func CSV(was, now *io.SectionReader) (*Difference, error) { return compare(openCSV, was, now) }

func compare(open func(*io.SectionReader) (table, error), wasFile, nowFile *io.SectionReader) (*Difference, error) {
	was, wasErr := open(wasFile)
	now, nowErr := open(nowFile)
	if err := cmp.Or(wasErr, nowErr); err != nil {
		return nil, err
	}
	places := make([]int, len(was.columns))
	for i, name := range was.columns {
		places[i] = slices.Index(now.columns, name)
	}
	for row := 1; ; row++ {
		old, wasErr := was.nextOrNil()
		fresh, nowErr := now.nextOrNil()
		if err := cmp.Or(wasErr, nowErr); err != nil || (old == nil && fresh == nil) {
			return nil, err
		}
		for i, name := range was.columns {
			a, b := cell(old, i), cell(fresh, places[i])
			if a != b {
				return &Difference{Row: row, Column: name, Was: a, Now: b}, nil
			}
		}
	}
}

func (t table) nextOrNil() ([]string, error) {
	row, err := t.next()
	if errors.Is(err, io.EOF) {
		return nil, nil
	}
	return row, err
}

func cell(row []string, i int) string {
	if i < 0 || i >= len(row) {
		return missing
	}
	return cmp.Or(row[i], "null")
}

func openCSV(file *io.SectionReader) (table, error) {
	rows := csv.NewReader(file)
	columns, err := rows.Read()
	return table{columns, rows.Read}, err
}

func openParquet(file *io.SectionReader) (table, error) {
	opened, err := parquet.OpenFile(file, file.Size())
	if err != nil {
		return table{}, err
	}
	var t table
	for _, path := range opened.Schema().Columns() {
		t.columns = append(t.columns, strings.Join(path, "."))
	}
	rows := parquet.NewReader(opened)
	buffer := make([]parquet.Row, 1)
	t.next = func() ([]string, error) {
		if n, err := rows.ReadRows(buffer); n == 0 {
			return nil, cmp.Or(err, io.ErrNoProgress)
		}
		cells := make([]string, len(t.columns))
		for _, v := range buffer[0] {
			if v.RepetitionLevel() > 0 {
				cells[v.Column()] += ", "
			}
			cells[v.Column()] += text(v)
		}
		return cells, nil
	}
	return t, nil
}

// text returns the same text for equal values, and "" for a null or NaN.
func text(v parquet.Value) string {
	switch {
	case v.IsNull():
		return ""
	case v.Kind() == parquet.Float:
		return floatText(float64(v.Float()))
	case v.Kind() == parquet.Double:
		return floatText(v.Double())
	case v.Kind() == parquet.ByteArray:
		return strconv.Quote(string(v.ByteArray()))
	}
	return v.String()
}

func floatText(x float64) string {
	switch {
	case math.IsNaN(x):
		return ""
	case x == math.Trunc(x) && math.Abs(x) < 1<<53:
		return strconv.FormatInt(int64(x), 10)
	}
	return strconv.FormatFloat(x, 'g', -1, 64)
}
