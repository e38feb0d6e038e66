package record

import (
	"bytes"
	"io"
	"math"
	"strconv"

	"github.com/simnode/simnode/internal/base/parallel"
)

// csvWriter writes rows as CSV (RFC 4180, but lines end in a line feed). It replaces encoding/csv,
// which accepts only strings and so would allocate for each number.
type csvWriter struct {
	out     io.Writer
	columns []column
	tasks   []csvTask
}

// csvTask is the memory in which one task formats its rows.
type csvTask struct {
	lines []byte
	row   rowBuffer
	// above describes, by column, the last number in lines.
	above []formatted
}

// formatted is a number, and the range of csvTask.lines that has its text. The range may be empty.
type formatted struct {
	bits     uint64
	from, to int
}

func (t *csvTask) reset(columns int) {
	t.lines = t.lines[:0]
	t.above = append(t.above[:0], make([]formatted, columns)...)
}

// newCSV writes the header line and returns an unbuffered writer.
func newCSV(w io.Writer, columns []column) (*csvWriter, error) {
	var line []byte
	for i, col := range columns {
		if i > 0 {
			line = append(line, ',')
		}
		line = appendText(line, []byte(col.name))
	}
	_, err := w.Write(append(line, '\n'))
	return &csvWriter{out: w, columns: columns}, err
}

func (c *csvWriter) write(team parallel.Team, rows rowSource, n int) error {
	c.tasks = tasksFor(c.tasks, n)
	formatAll(team, c, rows, n)
	for i := range c.tasks {
		if _, err := c.out.Write(c.tasks[i].lines); err != nil {
			return err
		}
	}
	return nil
}

func (c *csvWriter) format(rows rowSource, from, to int) {
	task := &c.tasks[from/taskRows]
	task.reset(len(c.columns))
	for i := from; i < to; i++ {
		if line := rows.line(i); len(line) > 0 {
			task.lines = append(task.lines, line...)
		} else {
			c.addLine(task, rows.row(i, &task.row))
		}
	}
}

// addLine adds a row to the lines of a task. It copies the text of a number that repeats the one
// above it, as times often do.
func (c *csvWriter) addLine(task *csvTask, row []cell) {
	dst := task.lines
	for i := range row {
		if i > 0 {
			dst = append(dst, ',')
		}
		v, above := &row[i], &task.above[i]
		switch typ := c.columns[i].typ; {
		case v.null:
		case typ == text:
			dst = appendText(dst, v.text)
		case v.bits == above.bits && above.to > 0:
			dst = append(dst, dst[above.from:above.to]...)
		default:
			above.bits = v.bits
			above.from = len(dst)
			dst = v.appendCSV(dst, typ)
			above.to = len(dst)
		}
	}
	task.lines = append(dst, '\n')
}

func (c *csvWriter) close() error { return nil }

func (v *cell) appendCSV(dst []byte, t cellType) []byte {
	switch t {
	case boolean:
		return strconv.AppendBool(dst, v.bits != 0)
	case integer:
		return strconv.AppendInt(dst, int64(v.bits), 10)
	case unsigned:
		return strconv.AppendUint(dst, v.bits, 10)
	case float32s:
		return strconv.AppendFloat(dst, float64(math.Float32frombits(uint32(v.bits))), 'g', -1, 32)
	case float64s:
		return strconv.AppendFloat(dst, math.Float64frombits(v.bits), 'g', -1, 64)
	case decimals:
		start := len(dst)
		dst = v.appendCSV(dst, float64s)
		if !bytes.ContainsAny(dst[start:], ".eI") { // I is that of Inf
			dst = append(dst, ".0"...)
		}
		return dst
	}
	return appendText(dst, v.text)
}

// isFormula reports whether a spreadsheet would evaluate s. A signed number and a lone sign are
// harmless.
func isFormula(s []byte) bool {
	s = bytes.TrimLeft(s, " \t\r\n")
	if len(s) < 2 {
		return false
	}
	if s[0] == '+' || s[0] == '-' {
		_, err := strconv.ParseFloat(string(s), 64)
		return err != nil || len(bytes.Trim(s, "+-.0123456789eE")) > 0
	}
	return s[0] == '=' || s[0] == '@'
}

// isPlainWord is a quick test for the usual text, which needs neither quotes nor an apostrophe.
func isPlainWord(s []byte) bool {
	for _, b := range s {
		if b <= ',' { // so are white space, the quote and the plus sign
			return false
		}
	}
	return len(s) > 0 && s[0] != '-' && s[0] != '=' && s[0] != '@'
}

// appendText appends a text field, quoted if necessary. Empty text is quoted to distinguish it from
// a missing value. A leading apostrophe keeps a spreadsheet from evaluating text as a formula.
func appendText(dst, s []byte) []byte {
	if isPlainWord(s) {
		return append(dst, s...)
	}
	if isFormula(s) {
		s = append([]byte{'\''}, s...)
	}
	if len(s) > 0 && !bytes.ContainsAny(s, ",\"\r\n") && s[0] != ' ' && s[len(s)-1] != ' ' {
		return append(dst, s...)
	}
	dst = append(dst, '"')
	for _, b := range s {
		if b == '"' {
			dst = append(dst, '"')
		}
		dst = append(dst, b)
	}
	return append(dst, '"')
}
