package schema

import "reflect"

// UndigestedField is the name of a state's last field if digests leave that out. So package platform
// can add a field for statistics to a released model. It must have a fixed size without padding.
const UndigestedField = "_undigested"

// UndigestedBytes returns the number of bytes at the end of an encoded state that digests leave out.
func UndigestedBytes(state reflect.Type) int {
	if state.Kind() != reflect.Struct || state.NumField() == 0 {
		return 0
	}
	if last := state.Field(state.NumField() - 1); last.Name == UndigestedField {
		return int(last.Type.Size())
	}
	return 0
}

// StoredUndigestedBytes returns UndigestedBytes for each stored kind.
func (m *Mapping) StoredUndigestedBytes() []int {
	types := m.stored.Types
	sizes := make([]int, len(m.stored.Kinds))
	for i, k := range m.stored.Kinds {
		if k.Tiles {
			continue
		}
		if fields := types[k.State].Fields; len(fields) > 0 {
			if last := fields[len(fields)-1]; last.Name == UndigestedField {
				sizes[i] = max(types[last.Type].Size, 0)
			}
		}
	}
	return sizes
}
