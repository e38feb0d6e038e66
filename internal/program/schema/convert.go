package schema

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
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
	// stored is the path to the same data in the stored value.
	stored string
	// swarm names the swarm that has declared the owner, or is empty.
	swarm string
	// goType and tag are those of the part in the running program. They are zero for a column.
	goType reflect.Type
	tag    reflect.StructTag
	// declarer is that of the last field in the path.
	declarer declarer
}

const theState = "the state"

func (p place) field(name string) place {
	if p.path != "" {
		p.path += "."
	}
	p.path += name
	f, _ := declared.FieldOf(p.goType, name)
	p.declarer = declarerOf(p.goType, f)
	p.goType, p.tag = f.Type, f.Tag
	return p
}

// element returns the place of the elements of a list. Of the list's tags, they keep a zero default.
func (p place) element() place {
	p.path += declared.EachElement
	p.stored += declared.EachElement
	p.goType = declared.Part(p.goType, declared.EachElement)
	if text, ok := p.tag.Lookup("default"); !ok || text != "" {
		p.tag = ""
	}
	return p
}

func (p place) String() string {
	p = p.shown()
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
	case m.stored.Types.isRef(from) && m.now.Types.isRef(to):
		m.noteSource(at.field("At"), strings.TrimPrefix(at.stored+".At", "."))
		return m.refConverter(now)
	case was.Form == formStruct && now.Form == formStruct:
		return m.structConverter(at, from, to)
	case was.Form == formCodec && now.Form == formCodec:
		m.checkCodec(at, was, now)
		m.noteSource(at, at.stored)
		return nil
	case was.Form == formStruct && len(was.Fields) == 0:
		m.change("%v is now %s, and starts like a new field", at, m.now.Types.text(to))
		return m.firstValue(at, to, true)
	case listFits(was, now):
		if was.Form != now.Form || was.Len != now.Len {
			m.noteConversion(at, from, to)
		}
		return m.listConverter(at, from, to)
	case was.Form == now.Form && was.Size == now.Size && was.Form != formArray:
		m.noteSource(at, at.stored)
		return m.renumberer(at, now)
	case now.Role == "" && numberFits(was, now):
		m.noteConversion(at, from, to)
		m.noteSource(at, at.stored)
		return numberConverter(at, was, now, m.isRead(at))
	}
	if m.isRead(at) {
		return m.firstValue(at, to, false)
	}
	m.refuseType(at, from, to)
	return nil
}

func (m *Mapping) noteSource(at place, stored string) {
	if m.sources != nil {
		m.sources[at.path] = stored
	}
}

func (m *Mapping) noteConversion(at place, from, to typeID) {
	m.change("%v is converted from %s to %s", at, m.stored.Types.text(from), m.now.Types.text(to))
}

func (m *Mapping) refuseType(at place, from, to typeID) {
	m.refuse("%v was %s and is now %s, which cannot take the stored values without loss: %s",
		at, m.stored.Types.text(from), m.now.Types.text(to), m.typeAdvice(at))
}

func (m *Mapping) typeAdvice(at place) string {
	switch {
	case m.isReading:
		return "give it the stored type in the old type of " + m.function
	case at.goType == nil:
		return fmt.Sprintf("keep its type, or give the column another name and call b.Dropped(%q)", at)
	}
	return at.keepTypeAdvice()
}

func (p place) keepTypeAdvice() string {
	agent, isOfAgent := p.ofAgent()
	switch {
	case !isOfAgent:
		return fmt.Sprintf("keep its type, or compute the new value with sim.Convert(b, %q, ...)", p.owner)
	case agent.path == "" || strings.HasSuffix(agent.path, declared.EachElement):
		return "keep its type"
	}
	return fmt.Sprintf("keep its type, or, to lose the stored values, give it another name and call "+
		"b.Dropped(%q)", agent)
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
				"the %s: declare all earlier ones in their order, and new ones last", at, r, of)
		}
	}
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

func (m *Mapping) listConverter(at place, from, to typeID) converter {
	was, now := &m.stored.Types[from], &m.now.Types[to]
	convert := m.converterOf(at.element(), was.Elem, now.Elem)
	var added converter
	if was.Len < now.Len {
		earlier := len(m.open)
		_, hasDefault := at.tag.Lookup("default")
		added = m.firstValue(at.element(), now.Elem, !hasDefault)
		if len(m.open) > earlier { // The open parts are only in the added elements.
			m.open = m.open[:earlier]
			m.noteOpen(at, to, was.Len)
		}
	}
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
			dst, err = added(dst, nil)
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
