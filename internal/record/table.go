package record

import (
	"errors"
	"strings"
)

// Column is a column of a Table. Like is any value of its type: bool, int, uint64, float64 or
// string.
type Column struct {
	Name string
	Like any
}

// Table writes a standalone file in the same format as a recording's tables. The file gets its
// final name only when it is complete.
type Table struct {
	file output
	row  []cell
}

// NewTable creates a CSV or Parquet file, according to the extension of name.
func NewTable(dir, name string, columns []Column) (*Table, error) {
	t := &Table{file: output{dir: dir, name: name, durable: true}}
	taken := map[string]bool{}
	for _, c := range columns {
		name := header(c.Name, "")
		for taken[strings.ToLower(name)] {
			name += "_"
		}
		taken[strings.ToLower(name)] = true
		_, typ := cellOf(c.Like)
		t.file.columns = append(t.file.columns, column{name, typ, true})
	}
	return t, t.file.begin()
}

func cellOf(value any) (cell, cellType) {
	switch v := value.(type) {
	case bool:
		if v {
			return uintCell(1), boolean
		}
		return cell{}, boolean
	case int:
		return intCell(int64(v)), integer
	case uint64:
		return uintCell(v), unsigned
	case float64:
		return floatOrNull(v), float64s
	case string:
		return textCell([]byte(v)), text
	}
	return cell{null: true}, text
}

// Write adds a row with a value for each column. nil and NaN are missing values.
func (t *Table) Write(values []any) error {
	t.row = t.row[:0]
	for _, v := range values {
		c, _ := cellOf(v)
		t.row = append(t.row, c)
	}
	return table{&t.file}.write(t.row)
}

// Close completes the file. If failure is not nil, it instead removes the file and returns failure.
func (t *Table) Close(failure error) error {
	if failure != nil {
		return errors.Join(failure, t.file.discard())
	}
	return t.file.finish()
}
