package scenario

import (
	"bufio"
	"cmp"
	"fmt"
	"math/bits"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// inputTable reads a table of inputs. Its columns are those of sim.InputColumns and the fields of
// the program's inputs, and a row's input decides which of those it has.
type inputTable struct {
	*tableReader
	program                                    *sim.Program
	known                                      tableInputs
	time, entity, input, participant, sequence *column
	// fields holds the column of each field of each input. Fields of one name but of different
	// types or units read the same cells through different columns.
	fields map[*sim.InputInfo][]*column
	// receivers holds the entity of each input that only one entity accepts.
	receivers map[*sim.InputInfo]sim.EntityID

	inputs []sim.Input
	// numbered holds the index of each input that has a participant and a sequence.
	numbered      map[inputNumber]int
	late, repeats warnedCells
}

type inputNumber struct {
	participant string
	sequence    uint64
}

var jsonLine = regexp.MustCompile(`^\x{feff}?\s*\{\s*"`)

// readInputTable returns the inputs of a table in the order of its rows.
func readInputTable(r *tableReader, p *sim.Program) []sim.Input {
	t := &inputTable{tableReader: r, program: p, known: tableInputsOf(p), numbered: map[inputNumber]int{}}
	t.receivers = onlyReceivers(p, t.known.all)
	indexes := t.declareColumns()
	ahead := bufio.NewReader(t.tableReader.input)
	t.tableReader.input = ahead
	if head, _ := ahead.Peek(64); jsonLine.Match(head) { // begin reports an error of reading
		t.log.problem(1, 1, "", faultf("a table of inputs is CSV; for lines of JSON, use run --feed FILE", "the file starts with a JSON object"))
		return nil
	}
	if !t.begin() {
		return nil
	}
	for row := range t.body.rows {
		if len(t.known.all) > 0 {
			break
		}
		if slices.ContainsFunc(row, func(c cell) bool { return c.Text == stretch.Input }) {
			t.log.problem(row[0].Line, 1, "", nothingStretches(p))
			return nil
		}
		t.log.problem(row[0].Line, 1, "", faultf("remove the table, or use it with the scenario that it was written for",
			"model %s accepts no inputs in this scenario", p.Model.Name))
		return nil
	}
	t.bindColumns(indexes)
	t.settleDates()
	t.eachRow(t.readInput)
	if t.log.count == 0 {
		t.warnOfInputs()
	}
	return t.inputs
}

// declareColumns sets the table's field, and returns the index of the column of each input's
// fields.
func (t *inputTable) declareColumns() map[*sim.InputInfo][]int {
	text := func(name string, optional bool) *field {
		return &field{name: name, kind: textField, typ: reflect.TypeFor[string](), optional: optional}
	}
	when := endField()
	when.name = "time"
	onlyStretch := t.known.stretch != nil && len(t.program.Inputs) == 0
	columns := []*field{when, text("entity", onlyStretch || len(t.receivers) > 0), text("input", len(t.program.Inputs) <= 1), text("participant", true),
		{name: "sequence", kind: uintField, typ: reflect.TypeFor[uint64](), measure: quantity.NewMeasure(""), optional: true,
			tag: `standard:"yes"`}}
	indexes := map[*sim.InputInfo][]int{}
	choices := map[string][]string{}
	addChoices := func(column string, texts ...string) {
		for _, text := range texts {
			if !slices.Contains(choices[column], text) {
				choices[column] = append(choices[column], text)
			}
		}
	}
	for _, info := range t.known.all {
		addChoices("input", info.Name)
		for i := range info.Fields {
			f := inputField(&info.Fields[i])
			addChoices(f.name, info.Fields[i].Enum...)
			at := slices.IndexFunc(columns, func(c *field) bool {
				return c.name == f.name && c.kind == f.kind && c.measure.Name == f.measure.Name
			})
			f.optional = true
			if at < 0 {
				at, columns = len(columns), append(columns, f)
			}
			indexes[info] = append(indexes[info], at)
		}
	}
	for _, c := range columns {
		c.checkedChoices = choices[c.name]
	}
	t.field = &field{kind: tableField, columns: columns}
	return indexes
}

// bindColumns names the columns that were found, and hides from each the rows of other inputs.
func (t *inputTable) bindColumns(indexes map[*sim.InputInfo][]int) {
	c := t.header.columns
	t.time = c[0]
	t.entity = c[1]
	t.input = c[2]
	t.participant = c[3]
	t.sequence = c[4]
	t.fields = map[*sim.InputInfo][]*column{}
	users := map[*column][]string{}
	for _, info := range t.known.all {
		for _, i := range indexes[info] {
			t.fields[info], users[c[i]] = append(t.fields[info], c[i]), append(users[c[i]], info.Name)
		}
	}
	for _, c := range t.header.columns {
		if names := users[c]; names != nil {
			c.applies = func(row []cell) bool { return slices.Contains(names, t.inputName(row)) }
		}
		c.unitAssumed = c.unitAssumed && !t.isJournal()
	}
}

// isJournal reports whether the table has the columns that a run writes. Its numbers then have no
// units, and it may well be empty.
func (t *inputTable) isJournal() bool { return t.participant.at >= 0 && t.sequence.at >= 0 }

func (t *inputTable) inputName(row []cell) string {
	name := unguarded(t.input.in(row).Text)
	if name == "" && len(t.program.Inputs) <= 1 && len(t.known.all) > 0 {
		return t.known.all[0].Name
	}
	return name
}

// readInput reads one row, and reports whether it has no problem.
func (t *inputTable) readInput(row []cell) bool {
	before := t.log.count
	if !t.accepts(row) {
		return false
	}
	in := sim.Input{Time: t.readTime(row), Participant: strings.Clone(unguarded(t.participant.in(row).Text))}
	if v := t.readCell(t.sequence, row); v.IsValid() {
		in.Sequence = v.Uint()
	}
	info, err := t.known.find(t.program, t.inputName(row))
	switch {
	case t.inputName(row) == stretch.Input && err != nil:
		t.refuse(t.input, row, nothingStretches(t.program))
		return false
	case err != nil && len(t.program.Inputs) == 0:
		err = fmt.Errorf("unknown input %s: this scenario accepts only %s", quote(t.inputName(row)), stretch.Input)
	case err == nil && info == t.known.stretch:
		t.checkNoReceiver(row)
	default:
		in.Entity = t.readReceiver(row, info)
	}
	if err != nil {
		t.refuse(t.input, row, faultf("", "%v", err))
		return false
	}
	in.Name, in.Values = info.Name, make([]sim.InputValue, len(info.Fields))
	for i, c := range t.fields[info] {
		in.Values[i] = t.readValue(c, row, info, &info.Fields[i])
	}
	if t.checkOtherCells(row, info); t.log.count > before {
		return false
	}
	if err := info.Check(in.Values); err != nil {
		t.log.problem(row[0].Line, 1, "", faultf("change or remove the row", "input %s is rejected: %s", info.Name, shorten(err.Error())))
		return false
	}
	t.keep(in, row)
	return true
}

// refuse reports a fault in a cell, or at the start of a row that lacks the cell.
func (t *inputTable) refuse(c *column, row []cell, f *fault) {
	if !t.log.isFull() {
		f = t.proposals.withValuesProposal(c, row, f)
	}
	t.log.problem(cmp.Or(c.in(row).Line, row[0].Line), max(c.in(row).Column, 1), c.name, f)
}

func (t *inputTable) readTime(row []cell) sim.Time {
	if text := t.time.in(row).Text; cellNumeral(text).Sign == "-" && strings.ContainsAny(text, "123456789") {
		t.refuse(t.time, row,
			faultf("a run starts at time 0: use a later time, or remove the row", "%s is before the start", quote(text)))
	} else if v := t.readCell(t.time, row); v.IsValid() {
		return sim.Time(v.Int())
	}
	return 0
}

// onlyReceivers returns the entity of each input that only one entity of the setup accepts.
func onlyReceivers(p *sim.Program, inputs []*sim.InputInfo) map[*sim.InputInfo]sim.EntityID {
	counts := make([]int, len(p.Kinds))
	for _, kind := range p.EntityKind {
		counts[kind]++
	}
	receivers := map[*sim.InputInfo]sim.EntityID{}
	for _, info := range inputs {
		takes := func(kind uint16) bool { return info.Name != stretch.Input && p.Takes(kind, info) }
		takers := 0
		for kind, count := range counts {
			if takes(uint16(kind)) {
				takers += count
			}
		}
		if takers == 1 {
			receivers[info] = sim.EntityID(slices.IndexFunc(p.EntityKind, takes) + 1)
		}
	}
	return receivers
}

// readReceiver returns the entity of a row. info is nil if the row's input is unknown.
func (t *inputTable) readReceiver(row []cell, info *sim.InputInfo) sim.EntityID {
	p, text := t.program, t.entity.in(row).Text
	id, f := t.entityIn(text)
	switch {
	case t.entity.at < 0 && (info == nil || t.receivers[info] != 0):
		return t.receivers[info]
	case t.entity.at < 0:
		f = faultf(`add a column "entity" with its name or ID`, "input %s has no single receiver", info.Name)
	case text == "":
		f = faultf("expected the name or the ID of the entity that receives the input", "the cell is empty")
	case f != nil, isSpawned(id):
	case uint64(id) > uint64(len(p.EntityKind)):
		f = faultf(fmt.Sprintf("the scenario has the IDs 1 to %d", len(p.EntityKind)), "unknown entity %s", quote(text))
	case info != nil && !p.Takes(p.EntityKind[id-1], info):
		var takers []string
		for kind, k := range p.Kinds {
			if p.Takes(uint16(kind), info) {
				takers = append(takers, k.Name)
			}
		}
		f = faultf("kinds that accept it: "+strings.Join(takers, ", "), "%s is of kind %s, which does not accept input %s",
			quote(text), p.Kinds[p.EntityKind[id-1]].Name, info.Name)
	}
	if f != nil {
		t.refuse(t.entity, row, f)
	}
	return id
}

func (t *inputTable) entityIn(text string) (sim.EntityID, *fault) {
	id, err := t.program.EntityNamed(unguarded(text))
	if err != nil {
		return 0, faultf("", "%v", err)
	}
	return id, nil
}

// isSpawned reports whether an ID has the bit that all results of sim.ChildID share.
func isSpawned(id sim.EntityID) bool {
	return bits.Len64(uint64(id)) == bits.Len64(uint64(sim.ChildID(1, 1)))
}

// readValue returns the value of a field in a row.
func (t *inputTable) readValue(c *column, row []cell, info *sim.InputInfo, of *sim.InputField) (v sim.InputValue) {
	var f *fault
	switch at := c.in(row); {
	case t.lacks(c, row, of) && of.Default != nil:
		c.notePresence(at, reflect.Value{})
		return *of.Default
	case t.lacks(c, row, of):
		f = faultf(missingValueHelp(c, of), "input %s needs a value for %s", info.Name, of.Name)
	case of.Type == sim.TextInput:
		v.Text, f = inputText(of, strings.Clone(unguarded(at.Text)))
	case of.Type == sim.EntityInput && at.Text != "0":
		var id sim.EntityID
		id, f = t.entityIn(at.Text)
		v.Whole = int64(id)
	case of.Type != sim.EntityInput:
		parsed := t.readCell(c, row)
		if !parsed.IsValid() {
			return v
		}
		v = inputValue(parsed)
	}
	if err := of.Check(v); f == nil && err != nil {
		f = faultf("", "%s", strings.TrimPrefix(err.Error(), of.Name+": "))
	}
	if f != nil {
		t.refuse(c, row, f)
	}
	return v
}

// lacks reports whether a row gives no value for a field. Empty quotes are empty text, unless they
// may stem from a program that quotes every cell.
func (t *inputTable) lacks(c *column, row []cell, of *sim.InputField) bool {
	at := c.in(row)
	if of.Type != sim.TextInput || at.Text != "" || !at.Quoted {
		return c.isMissing(at.Text)
	}
	return (len(of.Enum) > 0 && !slices.Contains(of.Enum, "")) || (of.Default != nil && t.time.in(row).Quoted && !t.isJournal())
}

func missingValueHelp(c *column, of *sim.InputField) string {
	switch {
	case c.at < 0:
		return fmt.Sprintf("add a column %q", of.Name)
	case len(of.Enum) > 0:
		return "allowed: " + spelling.List(of.Enum)
	case of.Type == sim.TextInput:
		return `write "" for empty text`
	case of.Type == sim.EntityInput:
		return "expected the name or the ID of an entity, or 0 for none"
	}
	return c.cellHelp()
}

// inputText returns a text, or the allowed one that differs from it only in case.
func inputText(of *sim.InputField, text string) (string, *fault) {
	v, f := (&field{typ: reflect.TypeFor[string](), enum: of.Enum}).parseText(text)
	if f != nil {
		return "", f
	}
	return v.String(), nil
}

// checkOtherCells reports values in the columns of fields that a row's input does not have.
func (t *inputTable) checkOtherCells(row []cell, info *sim.InputInfo) {
	columns := t.header.columns[len(sim.InputColumns()):]
	for i, c := range columns {
		same := func(other *column) bool { return other.at == c.at }
		if c.at < 0 || c.at >= len(row) || row[c.at].Text == "" || isMissingMarker(row[c.at].Text) ||
			slices.ContainsFunc(t.fields[info], same) || slices.ContainsFunc(columns[:i], same) {
			continue
		}
		help := "leave the cell empty"
		if len(info.Fields) > 0 {
			help += "; its fields are"
			for _, f := range info.Fields {
				help += " " + strconv.Quote(f.Name)
			}
		}
		t.log.problem(row[c.at].Line, row[c.at].Column, c.name, faultf(help, "input %s has no field %s", info.Name, c.name))
	}
}

// keep adds an input. As in a journal, a participant's input counts once however often it is given.
func (t *inputTable) keep(in sim.Input, row []cell) {
	number := (inputNumber{in.Participant, in.Sequence})
	if in.Participant != "" && in.Sequence != 0 {
		if i, seen := t.numbered[number]; seen && reflect.DeepEqual(t.inputs[i], in) {
			t.repeats.note(row[0])
			return
		}
		t.numbered[number] = len(t.inputs)
	}
	if in.Time >= t.program.End {
		t.late.note(t.time.in(row))
	}
	t.inputs = append(t.inputs, in)
}

// warnOfLate warns of the rows after the end of the run. It refuses a table that has no other rows
// because its times are Unix times.
func (t *inputTable) warnOfLate() {
	const firstUnixTime = 1e9 // in 2001
	text := t.late.first.Text
	code, help := warning.AfterEnd, "use an earlier time, or extend the run"
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds >= firstUnixTime {
		help = "a plain number counts seconds from the start of the run: " +
			"write a Unix time as a date such as 2026-03-02 08:05, and give the scenario a start"
		if t.late.count == len(t.inputs) && !t.isJournal() {
			code = warning.Refused
			help += fmt.Sprintf("; if the time is right, write %q", text+" s")
		}
	}
	t.log.warnOf(code, t.late, t.time.name, faultf(help,
		"the row is not used, because %s is not before the end of the run, %v", quote(text), t.program.End))
}

func (t *inputTable) warnOfInputs() {
	if t.lines.count > 0 || !t.isJournal() {
		t.review()
	}
	if t.late.count > 0 {
		t.warnOfLate()
	}
	if t.repeats.count > 0 {
		t.log.warnOf(warning.RowsLeftOut,
			t.repeats, "", faultf("remove it, or give it a unique sequence number",
				"the row is not used, because it repeats an earlier one with the same participant and sequence"))
	}
}
