package arithmetic

import (
	"bytes"
	"encoding/binary"
)

// lineTable reads which calls were inlined, which package gosym does not expose. It assumes the
// layout of Go 1.26 (runtime/symtab.go). The inlining information is used only to choose the best
// line to report, so no verdict depends on it.
type lineTable struct {
	data []byte
	// functionData is the offset of the data of all functions; see findFunctionData.
	functionData int
}

// Offsets in the table's header, in a function's record and in an inlined call's record.
const (
	headerCount     = 8
	headerNames     = 32
	headerValues    = 56
	headerFunctions = 64

	functionTableCount = 28
	functionDataCount  = 40 // in the highest byte
	functionTables     = 44

	callName   = 4
	callParent = 8
	callSize   = 16
)

// The indices of the inlining information in a function's list of tables and in its list of data.
const (
	inliningTable = 2
	inliningData  = 3
)

// from returns the bytes from an offset on, or none if the offset is out of range.
func (t lineTable) from(offset int) []byte {
	if offset < 0 || offset > len(t.data) {
		return nil
	}
	return t.data[offset:]
}

func (t lineTable) word(offset int) int {
	var word [4]byte
	copy(word[:], t.from(offset))
	return int(int32(binary.LittleEndian.Uint32(word[:])))
}

// record returns the offsets of a function's list of tables, of its list of data, and of the end of
// its record.
func (t lineTable) record(function int) (tables, data, end int) {
	functions := t.word(headerFunctions)
	start := functions + t.word(functions+8*function+4)
	tables = start + functionTables
	data = tables + 4*t.word(start+functionTableCount)
	return tables, data, data + 4*(t.word(start+functionDataCount)>>24)
}

// inlining returns the offset of a function's table of inlined calls among the tables of values,
// and the offset of the calls' records in the data of all functions.
func (t lineTable) inlining(function int) (table, calls int, ok bool) {
	tables, data, end := t.record(function)
	if data-tables <= 4*inliningTable || end-data <= 4*inliningData {
		return 0, 0, false
	}
	table = t.word(tables + 4*inliningTable)
	calls = t.word(data + 4*inliningData)
	return table, calls, table != 0 && calls >= 0
}

// findFunctionData returns the offset of the data of all functions. The data follows the last
// record, after padding whose length the table does not state. The right offset is the one at
// which the most records of inlined calls point to the start of a name.
func (t lineTable) findFunctionData() int {
	const maxPadding = 32
	count := t.word(headerCount)
	_, _, last := t.record(count - 1)
	best, mostNames := last, 0
	for offset := last; offset <= last+maxPadding; offset += 4 {
		names := 0
		for function := range count {
			if _, calls, ok := t.inlining(function); ok && t.isName(t.word(offset+calls+callName)) {
				names++
			}
		}
		if names > mostNames {
			best, mostNames = offset, names
		}
	}
	return best
}

// isName reports whether a name other than the first starts at an offset in the list of names.
func (t lineTable) isName(offset int) bool {
	return offset > 0 && bytes.HasPrefix(t.from(t.word(headerNames)+offset-1), []byte{0})
}

// inlinedAt looks up an offset in the code of the function with the given index. It returns the
// name of the function that was inlined there, or "", and the offset of an instruction on the line
// of the inlined call.
func (t lineTable) inlinedAt(function, offset int) (name string, call int) {
	table, calls, ok := t.inlining(function)
	if !ok {
		return "", 0
	}
	index := t.valueAt(table, offset)
	if index < 0 {
		return "", 0
	}
	record := t.functionData + calls + index*callSize
	text, _, _ := bytes.Cut(t.from(t.word(headerNames)+t.word(record+callName)), []byte{0})
	return string(text), t.word(record + callParent)
}

// valueAt returns a table's value for an offset in the code, or -1 if the table is damaged. A table
// is a list of pairs: a change of the value, and the number of instructions with the new value.
func (t lineTable) valueAt(table, offset int) int {
	pairs := bytes.NewReader(t.from(t.word(headerValues) + table))
	value := -1
	for offset >= 0 {
		change, _ := binary.ReadVarint(pairs) // At the end, the next read fails too.
		instructions, err := binary.ReadUvarint(pairs)
		if err != nil {
			return -1
		}
		value += int(change)
		offset -= int(instructions) * instructionSize
	}
	return value
}
