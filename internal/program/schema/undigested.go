package schema

import (
	"encoding/binary"
	"reflect"
	"slices"
)

// UndigestedField is the name of a state's last field if digests leave that out. So package platform
// can add a field for statistics to a released model. It must have a fixed size without padding.
const UndigestedField = "_undigested"

// UndigestedList is the name of a []uint64 that digests leave out. It stands before the other such
// fields. Its last element is its length, so that its start can be found from the end of a state.
const UndigestedList = UndigestedField + "_list"

// isUndigested reports whether digests leave out a field of fixed size at the end of a state.
func isUndigested(field string) bool { return field == UndigestedField || field == BirthField }

// Undigested describes the end of an encoded state, which digests leave out.
type Undigested struct {
	fixed   int
	hasList bool
}

// Trim returns the part of an encoded state that digests cover.
func (u Undigested) Trim(encoded []byte) []byte {
	const word = 8
	end := max(len(encoded)-u.fixed, 0)
	if u.hasList && end >= word {
		words := min(binary.LittleEndian.Uint64(encoded[end-word:]), uint64(end/word-1))
		end -= word * (int(words) + 1)
	}
	return encoded[:end]
}

// UndigestedOf describes a type of state.
func UndigestedOf(state reflect.Type) (u Undigested) {
	if state.Kind() != reflect.Struct {
		return u
	}
	i := state.NumField() - 1
	for ; i >= 0 && isUndigested(state.Field(i).Name); i-- {
		u.fixed += int(state.Field(i).Type.Size())
	}
	u.hasList = i >= 0 && state.Field(i).Name == UndigestedList
	return u
}

// StoredUndigested is UndigestedOf for each stored kind.
func (m *Mapping) StoredUndigested() []Undigested {
	types := m.stored.Types
	all := make([]Undigested, len(m.stored.Kinds))
	for i, k := range m.stored.Kinds {
		if k.Tiles {
			continue
		}
		for _, f := range slices.Backward(types[k.State].Fields) {
			if !isUndigested(f.Name) {
				all[i].hasList = f.Name == UndigestedList
				break
			}
			all[i].fixed += max(types[f.Type].Size, 0)
		}
	}
	return all
}

// WithoutUndigested returns the stored form of the description without the fields that digests
// leave out. It returns nil if no state has such a field.
func (d *Description) WithoutUndigested() []byte {
	c := d.contents
	c.Types = slices.Clone(c.Types)
	c.Kinds = slices.Clone(c.Kinds)
	for i, k := range c.Kinds {
		state := c.Types[k.State]
		first := slices.IndexFunc(state.Fields, func(f field) bool {
			return isUndigested(f.Name) || f.Name == UndigestedList
		})
		if first < 0 {
			continue
		}
		state.Size = state.Fields[first].Offset
		state.Fields = state.Fields[:first]
		c.Kinds[i].State = typeID(len(c.Types))
		c.Types = append(c.Types, state)
	}
	if len(c.Types) == len(d.Types) {
		return nil
	}
	return (&Description{contents: c}).Encode()
}

// DiffersUndigested reports whether a field that digests leave out is missing or new. That is no
// edit of the model. m may be nil.
func (m *Mapping) DiffersUndigested() bool { return m != nil && m.differsUndigested }
