package scenario

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// WriteInputs writes inputs of p as a CSV table, which the key inputs of a scenario reads back
// exactly. Times and durations are in seconds, and numbers in the unit of their field.
func WriteInputs(w io.Writer, p *sim.Program, inputs []sim.Input) error {
	table, err := NewInputWriter(w, p)
	if err != nil {
		return err
	}
	return table.Write(inputs)
}

// rolledLine comes before the header if the journal has rolled over, so that no run takes the table
// for a whole one.
const rolledLine = "# Inputs before %d ns have left the journal"

// rolledBefore returns the time in the rolledLine of a table, or 0. It consumes nothing.
func rolledBefore(table *bufio.Reader) sim.Time {
	var before int64
	head, _ := table.Peek(2 * len(rolledLine))
	_, _ = fmt.Sscanf(strings.TrimLeft(string(head), "\ufeff\""), rolledLine, &before) // most tables have none
	return sim.Time(before)
}

// InputWriter writes a table of inputs in parts; see WriteInputs. The rows may be in any order.
type InputWriter struct {
	out     io.Writer
	program *sim.Program
	known   tableInputs
	// fields holds the headings after sim.InputColumns. Fields of one name share a column.
	fields []string
	names  map[sim.EntityID]string
	buffer []byte
}

// NewInputWriter writes the header of a table of inputs.
func NewInputWriter(w io.Writer, p *sim.Program) (*InputWriter, error) {
	t := &InputWriter{out: w, program: p, known: tableInputsOf(p), names: map[sim.EntityID]string{}}
	if before := p.Journal.Forgotten().Before; before > 0 {
		t.buffer = fmt.Appendf(t.buffer, rolledLine+"\n", int64(before))
	}
	t.buffer = append(t.buffer, strings.Join(sim.InputColumns(), ",")...)
	for _, info := range t.known.all {
		for _, f := range info.Fields {
			if !slices.Contains(t.fields, f.Name) {
				t.fields, t.buffer = append(t.fields, f.Name), appendCell(append(t.buffer, ','), f.Name)
			}
		}
	}
	for name, id := range p.Names {
		readable := name != "0" && utf8.ValidString(name) && !strings.ContainsAny(name, "\x00\r\ufeff")
		if other, has := t.names[id]; readable && (!has || name < other) {
			t.names[id] = name
		}
	}
	t.buffer = append(t.buffer, '\n')
	return t, t.flush()
}

// Write adds a row for each input, and all rows of a block. It keeps nothing back, and hands over
// only whole inputs and blocks.
func (t *InputWriter) Write(inputs []sim.Input) error {
	const chunk = 1 << 20
	for i := range inputs {
		for row := range journal.Rows(&inputs[i]) {
			if err := t.row(row); err != nil {
				return err
			}
		}
		if len(t.buffer) >= chunk || i == len(inputs)-1 {
			if err := t.flush(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *InputWriter) flush() error {
	_, err := t.out.Write(t.buffer)
	t.buffer = t.buffer[:0]
	return err
}

func (t *InputWriter) row(in *sim.Input) error {
	info, err := t.known.find(t.program, in.Name)
	if err != nil {
		return err
	}
	if len(in.Values) != len(info.Fields) {
		return fmt.Errorf("input %s at %v has %d values for %d fields", in.Name, in.Time, len(in.Values), len(info.Fields))
	}
	b := append(appendSeconds(t.buffer, int64(in.Time)), ',')
	if info != t.known.stretch {
		b = t.appendEntity(b, in.Entity)
	}
	b = append(appendCell(append(b, ','), in.Name), ',')
	if in.Participant != "" {
		b = appendCell(b, in.Participant)
	}
	b = append(b, ',')
	if in.Sequence != 0 {
		b = strconv.AppendUint(b, in.Sequence, 10)
	}
	for _, name := range t.fields {
		b = append(b, ',')
		if i := slices.IndexFunc(info.Fields, func(f sim.InputField) bool { return f.Name == name }); i >= 0 {
			b = t.appendValue(b, info.Fields[i].Type, in.Values[i])
		}
	}
	t.buffer = append(b, '\n')
	return nil
}

func (t *InputWriter) appendValue(b []byte, of sim.InputType, v sim.InputValue) []byte {
	switch of {
	case sim.NumberInput:
		return strconv.AppendFloat(b, v.Number, 'g', -1, 64)
	case sim.BoolInput:
		return strconv.AppendBool(b, v.Whole != 0)
	case sim.TextInput:
		return appendCell(b, v.Text)
	case sim.DurationInput:
		return appendSeconds(b, v.Whole)
	case sim.EntityInput:
		return t.appendEntity(b, sim.EntityID(v.Whole))
	}
	return strconv.AppendInt(b, v.Whole, 10)
}

func (t *InputWriter) appendEntity(b []byte, id sim.EntityID) []byte {
	if name, ok := t.names[id]; ok {
		return appendCell(b, name)
	}
	// A name wins over an ID, so leading zeros tell this ID from a name that is a number.
	text := strconv.FormatUint(uint64(id), 10)
	for id != 0 && t.program.Names[text] != 0 {
		text = "0" + text
	}
	return append(b, text...)
}

// appendSeconds appends a time that is not negative, without rounding.
func appendSeconds(b []byte, ticks int64) []byte {
	const second = int64(sim.Second)
	b = strconv.AppendInt(b, ticks/second, 10)
	if ticks%second == 0 {
		return b
	}
	point := len(b)
	b = strconv.AppendInt(b, second+ticks%second, 10)
	b[point] = '.'
	return bytes.TrimRight(b, "0")
}

// appendCell appends text, quoted if necessary. Empty text is quoted, unlike a missing value.
func appendCell(b []byte, text string) []byte {
	if needsGuard(text) {
		text = "'" + text
	}
	// The other separators are quoted too, since spreadsheets may be set to split at them.
	if text != "" && !strings.ContainsAny(text, ",;\t\"\n") && strings.TrimFunc(text, textfile.IsSpace) == text {
		return append(b, text...)
	}
	return append(append(append(b, '"'), strings.ReplaceAll(text, `"`, `""`)...), '"')
}

// needsGuard reports whether text is written after an apostrophe: if a spreadsheet would evaluate
// it, or if it looks like such text that has its apostrophe already.
func needsGuard(text string) bool {
	text = strings.TrimLeft(strings.TrimLeft(text, "'"), " \t\n")
	if len(text) < 2 {
		return false
	}
	number, rest := quantity.CutNumber(text)
	return strings.IndexByte("=@+-", text[0]) >= 0 && (number == "" || rest != "")
}

// unguarded undoes the guard of appendCell.
func unguarded(text string) string {
	if needsGuard(text) {
		return strings.TrimPrefix(text, "'")
	}
	return text
}
