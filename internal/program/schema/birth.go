package schema

import (
	"cmp"
	"reflect"

	"github.com/simnode/simnode/sim"
)

// BirthField is the name of a field of type Birth at the end of a state. In a sequential program,
// the engine fills the field when it spawns the entity, and orders events that tie by the births of
// their sources. Checkpoints hold the field, and digests leave it out.
const BirthField = "_birth"

// Birth is an entity's place in the order of spawns. It is zero for an entity of setup, and for
// one that was spawned before its run dropped its lookahead.
type Birth struct {
	At sim.Time `default:""`
	// Number counts the spawns of that instant, from 1.
	Number uint64 `default:""`
}

// Compare returns -1 if b is the earlier birth, 1 if it is the later, and otherwise 0.
func (b Birth) Compare(o Birth) int {
	return cmp.Or(cmp.Compare(b.At, o.At), cmp.Compare(b.Number, o.Number))
}

// BirthOffset returns the offset of a state's BirthField, and whether the state has that field.
func BirthOffset(state reflect.Type) (offset uintptr, ok bool) {
	if state.Kind() != reflect.Struct {
		return 0, false
	}
	for f := range state.Fields() {
		if f.Name == BirthField && f.Type == reflect.TypeFor[Birth]() {
			return f.Offset, true
		}
	}
	return 0, false
}
