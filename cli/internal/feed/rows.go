package feed

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/participant"
)

// format writes the rows of a table as lines. The columns are those of the table's file, after the
// number of the row.
type format struct {
	table *participant.Table
	csv   bool
	// header is the first line of CSV, and empty for JSON.
	header []byte
	// before holds what is written before each value.
	before [][]byte
}

func newFormat(t *participant.Table, csv bool) *format {
	names := []string{"row", "time_s", "time_ns", "entity"}
	for _, c := range t.Columns {
		if c.Type == "time" {
			c.Unit = "ns"
		}
		name := record.Heading(c.Name, c.Unit)
		for n := 2; slices.Contains(names, name); n++ {
			name = record.Heading(c.Name, c.Unit) + "_" + strconv.Itoa(n)
		}
		names = append(names, name)
	}
	f := &format{table: t, csv: csv}
	for _, name := range names {
		before := []byte{','}
		if csv {
			f.header = record.AppendCSVText(append(f.header, ','), []byte(name))
		} else {
			before = append(f.appendText(before, []byte(name)), ':')
		}
		f.before = append(f.before, before)
	}
	if csv {
		f.header, f.before[0] = append(f.header[1:], '\n'), nil
	} else {
		f.before[0][0] = '{'
	}
	return f
}

func (f *format) lines(rows *record.Rows) (b []byte) {
	data := rows.Data
	for i, t := range rows.Times {
		b = strconv.AppendInt(append(b, f.before[0]...), rows.First+int64(i), 10)
		b = f.appendFloat(append(b, f.before[1]...), t.Seconds(), 64)
		b = strconv.AppendInt(append(b, f.before[2]...), int64(t), 10)
		b = strconv.AppendUint(append(b, f.before[3]...), uint64(rows.Entities[i]), 10)
		for k, c := range f.table.Columns {
			b = f.appendValue(append(b, f.before[4+k]...), c.Type, data[:c.Size])
			data = data[c.Size:]
		}
		if !f.csv {
			b = append(b, '}')
		}
		b = append(b, '\n')
	}
	return b
}

func (f *format) appendValue(b []byte, typ string, value []byte) []byte {
	var word [8]byte
	copy(word[:], value)
	bits := binary.LittleEndian.Uint64(word[:])
	switch {
	case typ == "text":
		text, _, _ := bytes.Cut(value, []byte{0})
		return f.appendText(b, text)
	case typ == "bool":
		return strconv.AppendBool(b, bits != 0)
	case typ == "float" && len(value) == 4:
		return f.appendFloat(b, float64(math.Float32frombits(uint32(bits))), 32)
	case typ == "float":
		return f.appendFloat(b, math.Float64frombits(bits), 64)
	case typ == "int" || typ == "time":
		shift := 64 - 8*len(value)
		return strconv.AppendInt(b, int64(bits<<shift)>>shift, 10)
	}
	return strconv.AppendUint(b, bits, 10)
}

func (f *format) appendFloat(b []byte, x float64, size int) []byte {
	if !f.csv && (math.IsNaN(x) || math.IsInf(x, 0)) {
		return append(b, "null"...)
	}
	return strconv.AppendFloat(b, x, 'g', -1, size)
}

func (f *format) appendText(b, text []byte) []byte {
	if f.csv {
		return record.AppendCSVText(b, text)
	}
	quoted, _ := json.Marshal(string(text)) // a string always has an encoding
	return append(b, quoted...)
}

var rowNumber = regexp.MustCompile(`^(?:\{"row":)?(\d{1,18}),`)

// scan returns the length of the whole lines of a file in this format, and the number of the row
// that follows them.
func (f *format) scan(file io.Reader) (size, next int64, err error) {
	for r := bufio.NewReader(file); ; {
		text, err := r.ReadBytes('\n')
		for f.csv && err == nil && bytes.Count(text, []byte{'"'})%2 == 1 { // a text with a line end
			var more []byte
			more, err = r.ReadBytes('\n')
			text = append(text, more...)
		}
		start := f.before[0]
		if f.csv && size == 0 {
			start = f.header
		}
		if n := min(len(text), len(start)); !bytes.Equal(text[:n], start[:n]) {
			return 0, 0, errForeign
		}
		if err == io.EOF {
			return size, next, nil
		} else if err != nil {
			return 0, 0, err
		}
		if g := rowNumber.FindSubmatch(text); g != nil {
			last, _ := strconv.ParseInt(string(g[1]), 10, 64)
			next = last + 1
		} else if !f.csv || size > 0 {
			return 0, 0, fmt.Errorf("%w (%.40q)", errForeign, text)
		}
		size += int64(len(text))
	}
}

var errForeign = errors.New("it contains lines that are not rows of this table in this format")
