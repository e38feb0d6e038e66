package schema

import (
	"reflect"
	"slices"
)

// UndigestedField is the name of a state's last field if digests leave that out. So package platform
// can add a field for statistics to a released model. It must have a fixed size without padding.
const UndigestedField = "_undigested"

// isUndigested reports whether digests leave out a field that stands at the end of a state.
func isUndigested(field string) bool { return field == UndigestedField || field == BirthField }

// UndigestedBytes returns the number of bytes at the end of an encoded state that digests leave out.
func UndigestedBytes(state reflect.Type) (size int) {
	if state.Kind() != reflect.Struct {
		return 0
	}
	for i := state.NumField() - 1; i >= 0 && isUndigested(state.Field(i).Name); i-- {
		size += int(state.Field(i).Type.Size())
	}
	return size
}

// StoredUndigestedBytes returns UndigestedBytes for each stored kind.
func (m *Mapping) StoredUndigestedBytes() []int {
	types := m.stored.Types
	sizes := make([]int, len(m.stored.Kinds))
	for i, k := range m.stored.Kinds {
		if k.Tiles {
			continue
		}
		for _, f := range slices.Backward(types[k.State].Fields) {
			if !isUndigested(f.Name) {
				break
			}
			sizes[i] += max(types[f.Type].Size, 0)
		}
	}
	return sizes
}

// DiffersUndigested reports whether a field that digests leave out is missing or new. That is no
// edit of the model. m may be nil.
func (m *Mapping) DiffersUndigested() bool { return m != nil && m.differsUndigested }
