package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// This file keeps empty, unknown and zero cells apart.

// presenceField is a sim.Presence in the rows of a table.
type presenceField struct {
	// path leads to it in a row.
	path []int
	// hashed is false if the model uses it only for warnings.
	hashed bool
}

func isPresence(sf reflect.StructField) bool {
	return sf.IsExported() && sf.Type == reflect.TypeFor[sim.Presence]() && sf.Tag.Get("col") == ""
}

// setPresences gives each column the sim.Presence that names it.
func (f *field) setPresences(row reflect.Type) error {
	for sf := range row.Fields() {
		if !isPresence(sf) {
			continue
		}
		names := fieldNames(f.columns)
		i := slices.Index(names, sf.Tag.Get("of"))
		switch {
		case i < 0:
			return fmt.Errorf("field %s: name its column in the tag of: %s", sf.Name,
				choiceHelp(sf.Tag.Get("of"), "columns", names))
		case f.columns[i].presence != nil:
			return fmt.Errorf("field %s: column %s already has a sim.Presence", sf.Name, names[i])
		case !f.columns[i].optional && f.columns[i].kind != textField:
			return fmt.Errorf("field %s: column %s cannot be empty: give it a default", sf.Name, names[i])
		}
		f.columns[i].presence = &presenceField{sf.Index, sf.Tag.Get("hash") != "no"}
	}
	return nil
}

// isMissing reports whether a cell is empty or unknown.
func (f *field) isMissing(text string) bool { return text == "" || f.isUnknown(text) }

// isUnknown reports whether a cell of an optional column that is not text has a marker such as R's
// NA or a database's NULL.
func (f *field) isUnknown(text string) bool {
	return f.optional && f.kind != textField && isMissingMarker(text)
}

func isMissingMarker(text string) bool {
	if text == "" || text[0] <= '9' {
		return false // Most cells are numbers.
	}
	switch strings.ToUpper(text) {
	case "NA", "N/A", "N.A.", "<NA>", "NULL", `\N`, "?", "UNKNOWN":
		return true
	}
	return false
}

func (f *field) presenceOf(text string) sim.Presence {
	if f.kind != textField || len(f.enum) > 0 {
		text = strings.TrimSpace(text)
	}
	switch {
	case text == "":
		return sim.CellEmpty
	case f.isUnknown(text):
		return sim.CellUnknown
	}
	return sim.CellGiven
}

// setPresence stores in a row what a cell of the column holds, if the row has a field for that.
func (f *field) setPresence(row reflect.Value, text string) {
	if f.presence != nil {
		row.FieldByIndex(f.presence.path).SetUint(uint64(f.presenceOf(text)))
	}
}

// addsToValue reports whether a sim.Presence says more than the value of its column suggests. Only
// then is it hashed, so that other tables keep the hashes that they had without it.
func addsToValue(presence, value reflect.Value) bool {
	suggested := sim.CellGiven
	if value.IsZero() {
		suggested = sim.CellEmpty
	}
	return sim.Presence(presence.Uint()) != suggested
}

// valueOfPresence returns the path of the column that a sim.Presence names, or nil.
func valueOfPresence(row reflect.Type, presence reflect.StructField) []int {
	for _, sf := range reflect.VisibleFields(row) {
		if name := sf.Tag.Get("col"); name != "" && name == presence.Tag.Get("of") {
			return sf.Index
		}
	}
	return nil
}

// notePresence counts a cell that the model will take for an empty one. v is the cell's value.
func (c *column) notePresence(at cell, v reflect.Value) {
	switch c.presenceOf(at.Text) {
	case sim.CellUnknown:
		if c.presence == nil || !c.presence.hashed {
			c.unknown.note(at)
		}
	case sim.CellGiven:
		if c.zeroMeans != "" && c.numeric() && magnitude(v) == 0 {
			c.zeros.note(at)
		}
	}
}
