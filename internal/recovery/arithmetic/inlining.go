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
	// skew is how far into its section the table begins. Only sections are aligned.
	skew int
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

// inlinedAt looks up an offset in the code of the function with the given index. It returns the
// name of the function that was inlined there, or "", and the offset of an instruction on the line
// of the inlined call.
func (t lineTable) inlinedAt(function, offset int) (name string, call int) {
	tables, data, end := t.record(function)
	if data-tables <= 4*inliningTable || end-data <= 4*inliningData {
		return "", 0
	}
	table := t.word(tables + 4*inliningTable)
	calls := t.word(data + 4*inliningData)
	index := t.valueAt(table, offset)
	if table == 0 || calls < 0 || index < 0 {
		return "", 0
	}
	// The data of all functions follows the last record, aligned to 16 bytes.
	_, _, last := t.record(t.word(headerCount) - 1)
	allData := (t.skew+last+15)&^15 - t.skew
	record := allData + calls + index*callSize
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
