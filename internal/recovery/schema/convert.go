package schema

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/sim"
)

// converter appends a stored value in the encoding of the running program. The value must be one
// that typeTable.cut has returned. A nil converter means that both encodings are the same.
type converter func(dst, value []byte) ([]byte, error)

func (c converter) apply(dst, value []byte) ([]byte, error) {
	if c == nil {
		return append(dst, value...), nil
	}
	return c(dst, value)
}

// place names a value in messages.
type place struct {
	// owner is a declaration, such as "kind ward".
	owner string
	// whole names the declaration's value, such as "the state".
	whole string
	// path leads to a part of that value, or is empty.
	path string
}

func (p place) field(name string) place {
	if p.path != "" {
		p.path += "."
	}
	p.path += name
	return p
}

func (p place) String() string {
	if p.path == "" {
		return p.whole + " of " + p.owner
	}
	return "field " + p.path + " of " + p.owner
}

// converterOf returns the converter between a stored type and a type of the running program. It
// notes what has changed, and what cannot be converted.
func (m *Mapping) converterOf(at place, from, to typeID) converter {
	was, now := &m.stored.Types[from], &m.now.Types[to]
	switch {
	case was.Role != now.Role:
	case was.Form == formStruct && now.Form == formStruct:
		return m.structConverter(at, was, now)
	case was.Form == formCodec && now.Form == formCodec:
		m.checkCodec(at, was, now)
		return nil
	case was.Form == formStruct && len(was.Fields) == 0:
		m.change("%v is now %s, and starts from zero", at, m.now.Types.text(to))
		return func(dst, _ []byte) ([]byte, error) { return m.now.Types.appendZero(dst, to) }
	case listFits(was, now):
		if was.Form != now.Form || was.Len != now.Len {
			m.noteConversion(at, from, to)
		}
		return m.listConverter(at, was, now)
	case was.Form == now.Form && was.Size == now.Size && was.Form != formArray:
		return m.renumberer(now)
	case now.Role == "" && numberFits(was, now):
		m.noteConversion(at, from, to)
		return numberConverter(at, was, now)
	}
	m.refuseType(at.String(), from, to)
	return nil
}

func (m *Mapping) noteConversion(at place, from, to typeID) {
	m.change("%v is converted from %s to %s", at, m.stored.Types.text(from), m.now.Types.text(to))
}

func (m *Mapping) refuseType(what string, from, to typeID) {
	m.refuse("%s was %s and is now %s, which cannot take the stored values without loss: "+
		"keep its type, and give the new type another name",
		what, m.stored.Types.text(from), m.now.Types.text(to))
}

// checkCodec checks a value that encodes itself. Its bytes go to its LoadState unchanged.
func (m *Mapping) checkCodec(at place, was, now *dataType) {
	if was.Inside != now.Inside {
		m.change("%v was %s and is now %s, so its LoadState must read what the earlier AppendState wrote",
			at, was.Inside, now.Inside)
	}
	for _, r := range was.Holds {
		if numbers, of := m.numbersOf(r); !numbers.isIdentity() {
			m.refuse("%v has its own AppendState and holds a %s, which cannot follow the new order of "+
				"the %s: declare them in the earlier order, and new ones last", at, r, of)
		}
	}
}

func (m *Mapping) structConverter(at place, was, now *dataType) converter {
	sources := m.matchFields(at, was.Fields, now.Fields)
	converters := make([]converter, len(now.Fields))
	same := len(was.Fields) == len(now.Fields)
	for i, f := range now.Fields {
		if sources[i] != missing {
			converters[i] = m.converterOf(at.field(f.Name), was.Fields[sources[i]].Type, f.Type)
		}
		same = same && sources[i] == i && converters[i] == nil
	}
	if same {
		return nil
	}
	parts := make([][]byte, len(was.Fields))
	return func(dst, value []byte) (_ []byte, err error) {
		for i := 0; i < len(parts) && err == nil; i++ {
			parts[i], value, err = m.stored.Types.cut(was.Fields[i].Type, value)
		}
		for i := 0; i < len(sources) && err == nil; i++ {
			if sources[i] == missing {
				dst, err = m.now.Types.appendZero(dst, now.Fields[i].Type)
			} else {
				dst, err = converters[i].apply(dst, parts[sources[i]])
			}
		}
		return dst, err
	}
}

// matchFields returns the index of the stored field for each field of the program, or missing.
func (m *Mapping) matchFields(at place, was, now []field) numbering {
	targets := make(numbering, len(was))
	for i, stored := range was {
		targets[i] = successorOf(stored, was, now)
		switch {
		case targets[i] == missing || slices.Contains(targets[:i], targets[i]):
			m.refuse("%v was %s and is now missing: declare it again or, if it has a new name, "+
				"tag it `was:%q`", at.field(stored.Name), m.stored.Types.text(stored.Type), stored.Name)
		case now[targets[i]].Name != stored.Name:
			m.change("%v is now named %s", at.field(stored.Name), now[targets[i]].Name)
		}
	}
	m.noteOrder(targets, "fields of "+at.String())
	sources := targets.inverse(len(now))
	for i, f := range now {
		if sources[i] == missing {
			m.change("%s has the new field %s, which starts from zero", at.owner, at.field(f.Name).path)
		}
	}
	return sources
}

// successorOf finds a stored field in now. The tag of a renamed field counts only until a
// checkpoint holds the new name, so another field may take over the earlier name.
func successorOf(stored field, was, now []field) int {
	for i, f := range now {
		isStored := func(other field) bool { return other.Name == f.Name }
		if f.Was == stored.Name && !slices.ContainsFunc(was, isStored) {
			return i
		}
	}
	return slices.IndexFunc(now, func(f field) bool { return f.Name == stored.Name })
}

// listFits reports whether both types are lists, and the second has room for the first's elements.
func listFits(was, now *dataType) bool {
	switch now.Form {
	case formArray:
		return was.Form == formArray && was.Len <= now.Len
	case formSlice:
		return was.Form == formSlice || was.Form == formArray
	}
	return false
}

func (m *Mapping) listConverter(at place, was, now *dataType) converter {
	at.path += "[]"
	convert := m.converterOf(at, was.Elem, now.Elem)
	if convert == nil && was.Form == now.Form && was.Len == now.Len {
		return nil
	}
	return func(dst, value []byte) (_ []byte, err error) {
		n := uint64(was.Len)
		if was.Form == formSlice {
			n = binary.LittleEndian.Uint64(value)
			value = value[lengthSize:]
		}
		if n > uint64(max(len(value), maxEmptyElements)) {
			return nil, errMisfit
		}
		if now.Form == formSlice {
			dst = binary.LittleEndian.AppendUint64(dst, n)
		}
		for ; n > 0 && err == nil; n-- {
			var element []byte
			element, value, err = m.stored.Types.cut(was.Elem, value)
			if err == nil {
				dst, err = convert.apply(dst, element)
			}
		}
		for i := was.Len; i < now.Len && err == nil; i++ {
			dst, err = m.now.Types.appendZero(dst, now.Elem)
		}
		return dst, err
	}
}

// maxEmptyElements bounds the length of a list whose stored elements take no bytes.
const maxEmptyElements = 1 << 20

// appendZero appends the encoding of a type's zero value.
func (types typeTable) appendZero(dst []byte, id typeID) (_ []byte, err error) {
	t := &types[id]
	switch {
	case t.encoded != variable:
		dst = append(dst, make([]byte, t.encoded)...)
	case t.Form == formCodec:
		return appendZeroOfCodec(dst, t.goType)
	case t.Form == formStruct:
		for i := 0; i < len(t.Fields) && err == nil; i++ {
			dst, err = types.appendZero(dst, t.Fields[i].Type)
		}
	case t.Form == formArray:
		for i := 0; i < t.Len && err == nil; i++ {
			dst, err = types.appendZero(dst, t.Elem)
		}
	default:
		dst = binary.LittleEndian.AppendUint64(dst, 0)
	}
	return dst, err
}

func appendZeroOfCodec(dst []byte, t reflect.Type) (_ []byte, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = newRefusal(fmt.Sprintf("a new field of type %v starts from zero, but its AppendState "+
				"panics for that value (%v): let it encode the zero value", t, v))
		}
	}()
	encoded := reflect.New(t).Interface().(sim.StateCodec).AppendState(nil)
	dst = binary.LittleEndian.AppendUint64(dst, uint64(len(encoded)))
	return append(dst, encoded...), nil
}
