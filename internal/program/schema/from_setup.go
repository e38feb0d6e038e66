package schema

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// A new part of a state takes its value from a default, from a conversion, or from setup. It never
// just starts from zero, since OnStart, a Spawn or an earlier handler may have been meant to set it.

// openPart is a part of a state that was not stored and has no default.
type openPart struct {
	at place
	of *dataType
	// skip is the number of stored elements if the part is the rest of an array, and otherwise 0.
	skip int
	// example is a value other than zero that setup gives to the part. It is nil if there is none, or
	// if a function of the author has the last word.
	example []byte
}

func (m *Mapping) noteOpen(at place, of typeID, skip int) {
	if t := &m.now.Types[of]; at.whole == theState && t.encoded != 0 {
		m.open = append(m.open, openPart{at: at, of: t, skip: skip})
	}
}

// NeedsSetup reports whether State needs UseSetup, because states have new parts without defaults.
func (m *Mapping) NeedsSetup() bool {
	return slices.ContainsFunc(m.states, conversion.takesFromSetup)
}

func (c conversion) takesFromSetup() bool { return len(c.open) > 0 && !c.isComputed }

// UseSetup gives the mapping the states with which the program starts. p must hold all of them, and
// must not run before State does. The error is a *Refusal of the new parts that get no value at all.
func (m *Mapping) UseSetup(p *sim.Program) error {
	m.setup = p
	storedKinds := m.kinds.inverse(len(m.now.Kinds))
	var state []byte
	for i, kind := range p.EntityKind {
		if storedKinds[kind] == missing || !m.states[storedKinds[kind]].takesFromSetup() {
			continue
		}
		c := m.states[storedKinds[kind]]
		state = p.Kinds[kind].InitialStore().Append(state[:0], p.EntityState[i])
		for j := range c.open {
			if part := &c.open[j]; part.example == nil {
				part.example = bytes.Clone(m.firstSet(c.to, state, part))
			}
		}
	}
	var unset []openPart
	for _, c := range m.states {
		for _, part := range c.open {
			if part.example == nil && !c.isComputed && !c.mayStayZero(part) {
				unset = append(unset, part)
			}
		}
	}
	return refuseZero(unset)
}

// mayStayZero reports whether a part is beyond the author's tags and needs none. The fields that
// an upgrade adds are made to start from zero.
func (c conversion) mayStayZero(part openPart) bool {
	return part.at.declarer == bySimnode || (part.at.declarer == byNobody && c.isComputed)
}

// fill completes a converted state with the values from setup.
func (m *Mapping) fill(c conversion, id sim.EntityID, state []byte) ([]byte, error) {
	var own []byte
	var unset []openPart
	for i := range c.open {
		part := &c.open[i]
		targets, _, isFixed := m.now.Types.locate(c.to, state, part)
		switch {
		case part.example != nil && id <= m.lastKept && isFixed:
			if own == nil {
				p := m.setup
				own = p.Kinds[p.EntityKind[id-1]].InitialStore().Append(nil, p.EntityState[id-1])
			}
			state = m.takeFrom(own, state, c.to, part)
		case len(targets) == 0, c.mayStayZero(*part):
		case !c.isComputed, m.firstSet(c.to, state, part) == nil:
			unset = append(unset, *part)
		}
	}
	return state, refuseZero(unset)
}

// refuseZero returns a *Refusal that asks for the defaults of the parts, or nil if there are none.
func refuseZero(parts []openPart) error {
	if len(parts) == 0 {
		return nil
	}
	var reasons []string
	for _, part := range parts {
		reasons = append(reasons, part.askForDefault())
	}
	return newRefusal(onceForSwarms(reasons)...)
}

func (part openPart) askForDefault() string {
	_, problem := parseDefault(part.of, "0")
	takesText := !errors.Is(problem, errNoDefaults)
	switch {
	case part.at.declarer == byNobody:
		return fmt.Sprintf("%v has new parts that would start from zero, and no field to tag: keep its "+
			"type, or make the new parts fields of a struct, with the tag default", part.at)
	case takesText && part.example != nil:
		text := defaultText(part.of, part.example)
		return fmt.Sprintf("%v is new and would start from zero here, but setup gives it values such "+
			"as %s: tag it `default:%q`, or `default:\"\"` for zero", part.at, text, text)
	case takesText:
		return fmt.Sprintf("%v is new and would start from zero, since OnStart, Start and earlier "+
			"handlers do not run again: tag it `default:\"VALUE\"` with the value for what is stored, or "+
			"`default:\"\"` for zero", part.at)
	case part.at.swarm != "":
		return fmt.Sprintf("%v has new parts that would start from zero: tag it `default:\"\"` if that "+
			"is right", part.at)
	}
	return fmt.Sprintf("%v has new parts that would start from zero: tag it `default:\"\"`, and "+
		"compute any other value with sim.Convert", part.at)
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
func (m *Mapping) firstSet(id typeID, state []byte, part *openPart) []byte {
	values, of, _ := m.now.Types.locate(id, state, part)
	zero, _ := m.now.Types.appendZero(nil, of) // State refuses a type that cannot encode its zero
	for _, value := range values {
		if len(value) > 0 && !bytes.Equal(value, zero) {
			return value
		}
	}
	return nil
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
