package schema

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// An entity that setup adds starts a new part of its state with the value from setup, as the
// entities of a new kind do. Where setup has values but none clearly belongs to the part, it must
// not start from zero unless the author says so.

// openPart is a part of a state that was not stored and has no default.
type openPart struct {
	at place
	// skip is the number of stored elements if the part is the rest of an array, and otherwise 0.
	skip int
	// example is a value other than zero that setup gives to the part, or nil. It has the type of.
	example []byte
	of      typeID
}

func (m *Mapping) noteOpen(at place, skip int) {
	if at.whole == theState {
		m.open = append(m.open, openPart{at: at, skip: skip})
	}
}

// NeedsSetup reports whether State needs UseSetup, because states have new parts without defaults.
func (m *Mapping) NeedsSetup() bool {
	return slices.ContainsFunc(m.states, func(c conversion) bool { return len(c.open) > 0 })
}

// UseSetup gives the mapping the states with which the program starts. p must hold all of them, and
// must not run.
func (m *Mapping) UseSetup(p *sim.Program) {
	m.setup = p
	storedKinds := m.kinds.inverse(len(m.now.Kinds))
	var state []byte
	for i, kind := range p.EntityKind {
		if storedKinds[kind] == missing || len(m.states[storedKinds[kind]].open) == 0 {
			continue
		}
		c := m.states[storedKinds[kind]]
		state = p.Kinds[kind].InitialStore().Append(state[:0], p.EntityState[i])
		for j := range c.open {
			if part := &c.open[j]; part.example == nil {
				value, of := m.firstSet(c.to, state, part)
				part.example, part.of = bytes.Clone(value), of
			}
		}
	}
}

// fill completes a converted state with the values from setup.
func (m *Mapping) fill(c conversion, id sim.EntityID, state []byte) ([]byte, error) {
	var own []byte
	for i := range c.open {
		part := &c.open[i]
		if part.example == nil {
			continue
		}
		if own == nil && id <= m.lastKept {
			p := m.setup
			own = p.Kinds[p.EntityKind[id-1]].InitialStore().Append(nil, p.EntityState[id-1])
		}
		targets, _, isFixed := m.now.Types.locate(c.to, state, part)
		if own != nil && isFixed && !c.isComputed {
			state = m.takeFrom(own, state, c.to, part)
			continue
		}
		// A function may have set the part, and setup may leave it zero for this entity.
		value, of := part.example, part.of
		if own != nil {
			value, of = m.firstSet(c.to, own, part)
		}
		if computed, _ := m.firstSet(c.to, state, part); len(targets) > 0 && value != nil && computed == nil {
			return nil, m.zeroRefusal(part, of, value)
		}
	}
	return state, nil
}

func (m *Mapping) zeroRefusal(part *openPart, of typeID, value []byte) error {
	if text, ok := defaultText(&m.now.Types[of], value); ok && part.skip == 0 {
		return newRefusal(fmt.Sprintf("%v is new and would start from zero here, but setup gives it "+
			"values such as %s: tag it `default:%q`, or `default:\"\"` for zero", part.at, text, text))
	}
	return newRefusal(fmt.Sprintf("%v has new parts that would start from zero here, but setup gives "+
		"them other values: tag it `default:\"\"`, and compute any other value with sim.Convert", part.at))
}

// takeFrom returns a state in which a part has the values that it has in another.
func (m *Mapping) takeFrom(source, state []byte, id typeID, part *openPart) (taken []byte) {
	values, _, _ := m.now.Types.locate(id, source, part)
	targets, _, _ := m.now.Types.locate(id, state, part)
	done := 0
	for i, target := range targets {
		start := cap(state) - cap(target)
		taken = append(append(taken, state[done:start]...), values[i]...)
		done = start + len(target)
	}
	return append(taken, state[done:]...)
}

// firstSet returns the first value of a part that is not zero, or nil.
func (m *Mapping) firstSet(id typeID, state []byte, part *openPart) (value []byte, of typeID) {
	values, of, _ := m.now.Types.locate(id, state, part)
	zero, _ := m.now.Types.appendZero(nil, of) // State refuses a type that cannot encode its zero
	for _, value := range values {
		if len(value) > 0 && !bytes.Equal(value, zero) {
			return value, of
		}
	}
	return nil, of
}

// locate returns the values of a part within a valid encoding, and their type. isFixed is set
// unless the part lies within a slice. There are none if a later conversion has renamed the part.
func (types typeTable) locate(id typeID, state []byte, part *openPart) (
	values [][]byte, of typeID, isFixed bool) {
	values, isFixed = [][]byte{state}, true
	steps := declared.Steps(part.at.path)
	if part.skip > 0 {
		steps = append(steps, declared.EachElement)
	}
	for n, step := range steps {
		t := &types[id]
		index := slices.IndexFunc(t.Fields, func(f field) bool { return f.Name == step })
		var inner [][]byte
		switch {
		case index >= 0:
			id = t.Fields[index].Type
			for _, value := range values {
				inner = append(inner, types.fieldIn(t, index, value))
			}
		case step == declared.EachElement && (t.Form == formArray || t.Form == formSlice):
			id = t.Elem
			isFixed = isFixed && t.Form == formArray
			for _, value := range values {
				elements := types.elementsIn(t, value)
				if n == len(steps)-1 {
					elements = elements[min(part.skip, len(elements)):]
				}
				inner = append(inner, elements...)
			}
		default:
			return nil, id, false
		}
		values = inner
	}
	return values, id, isFixed
}

func (types typeTable) fieldIn(t *dataType, index int, value []byte) (part []byte) {
	for _, f := range t.Fields[:index+1] {
		part, value, _ = types.cut(f.Type, value)
	}
	return part
}

func (types typeTable) elementsIn(t *dataType, value []byte) [][]byte {
	n := uint64(t.Len)
	if t.Form == formSlice {
		n, value = binary.LittleEndian.Uint64(value), value[lengthSize:]
	}
	elements := make([][]byte, n)
	for i := range elements {
		elements[i], value, _ = types.cut(t.Elem, value)
	}
	return elements
}
