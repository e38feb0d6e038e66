package schema

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/sim"
)

// newField returns the converter that appends the first value of a field which was not stored.
func (m *Mapping) newField(at place, id typeID) converter {
	m.noteNewField(at, id)
	return m.firstValue(at, id, true)
}

func (m *Mapping) noteNewField(at place, id typeID) {
	text, hasDefault := m.defaultOf(at, id)
	hasDefaults := m.hasDefaults(at, id)
	at, isOfAgent := at.ofAgent()
	switch {
	case (hasDefault || hasDefaults) && strings.HasPrefix(at.path, UndigestedField):
		m.differsUndigested = true
	case hasDefault && text != "":
		m.change("%s has the new field %s, which starts from %s", at.owner, at.path, text)
	case hasDefault:
		m.change("%s has the new field %s, which starts from zero", at.owner, at.path)
	case m.isReading:
		m.refuse("%s reads %v, which is not stored: give the fields of its old type their stored "+
			"names, or remove the conversion if the run does not need it", m.function, at)
	case hasDefaults:
		m.change("%s has the new field %s, which starts from its defaults", at.owner, at.path)
	case m.function != "":
		m.change("%s has the new field %s, which starts as %s leaves it", at.owner, at.path, m.function)
	case at.whole == theState, isOfAgent:
		m.change("%s has the new field %s, which starts as setup gives it", at.owner, at.path)
	default:
		m.change("%s has the new field %s, which starts from zero, since it has no tag default",
			at.owner, at.path)
	}
}

// firstValue returns a converter that appends the defaults of a type, and zero where it has none.
// If isOpen is set, setup may have a value for such a part.
func (m *Mapping) firstValue(at place, id typeID, isOpen bool) converter {
	t := &m.now.Types[id]
	text, hasDefault := m.defaultOf(at, id)
	if text != "" {
		value, err := parseDefault(t, text)
		if errors.Is(err, errNoDefaults) && at.swarm == "" {
			err = fmt.Errorf("%w, and compute any other value with sim.Convert", err)
		}
		if err != nil {
			m.refuse("%v has the tag `default:%q`, which is no value of %s: %v",
				at, text, m.now.Types.text(id), err)
		}
		return func(dst, _ []byte) ([]byte, error) { return append(dst, value...), nil }
	}
	isOpen = isOpen && !hasDefault
	var parts []converter
	switch {
	// A struct such as sim.Vec is one part, since the author cannot tag its fields.
	case m.now.Types.hasFields(id) && (!isOfSimnode(at.goType) || m.hasDefaults(at, id)):
		for _, f := range t.Fields {
			parts = append(parts, m.firstValue(at.field(f.Name), f.Type, isOpen))
		}
	case t.Form == formArray && m.hasDefaults(at, id):
		parts = slices.Repeat([]converter{m.firstValue(at.element(), t.Elem, isOpen)}, t.Len)
	default:
		if isOpen {
			m.noteOpen(at, id, 0)
		}
		return func(dst, _ []byte) ([]byte, error) { return m.now.Types.appendZero(dst, id) }
	}
	return func(dst, _ []byte) (_ []byte, err error) {
		for i := 0; i < len(parts) && err == nil; i++ {
			dst, err = parts[i](dst, nil)
		}
		return dst, err
	}
}

// defaultOf returns the tag default of a field. A state may hold a struct of parameters, whose
// defaults have units and words, and are then none of its concern.
func (m *Mapping) defaultOf(at place, id typeID) (text string, ok bool) {
	text, ok = at.tag.Lookup("default")
	isParameter := slices.ContainsFunc([]string{"param", "col", "unit", "enum", "doc"},
		func(key string) bool { return at.tag.Get(key) != "" })
	if isParameter && text != "" {
		if _, err := parseDefault(&m.now.Types[id], text); err != nil {
			return "", false
		}
	}
	return text, ok
}

// hasDefaults reports whether a field within a value has a default.
func (m *Mapping) hasDefaults(at place, id typeID) bool {
	t := &m.now.Types[id]
	if t.Form == formArray {
		return m.hasDefaults(at.element(), t.Elem)
	}
	return slices.ContainsFunc(t.Fields, func(f field) bool {
		_, ok := m.defaultOf(at.field(f.Name), f.Type)
		return ok || m.hasDefaults(at.field(f.Name), f.Type)
	})
}

var errNoDefaults = errors.New(`only numbers, booleans, strings and times have defaults, so write ` +
	`default:"" for zero`)

// parseDefault returns the encoding of a number, a boolean, a string or a time.
func parseDefault(t *dataType, text string) ([]byte, error) {
	var x uint64
	var err error
	example := "write a number that it can hold"
	switch {
	case t.Role == roleTime && text == "never":
		x = uint64(sim.Never)
	case t.Role == roleTime, t.Role == roleDuration:
		var d sim.Duration
		d, err = sim.ParseDuration(text)
		x, example = uint64(d), `write a time with its unit, such as "90 min"`
	case t.Form == formString:
		return append(binary.LittleEndian.AppendUint64(nil, uint64(len(text))), text...), nil
	case t.Form == formBool:
		var isSet bool
		if isSet, err = strconv.ParseBool(text); isSet {
			x = 1
		}
		example = "write true or false"
	case t.Form == formInt:
		var signed int64
		signed, err = strconv.ParseInt(text, 10, 8*t.Size)
		x = uint64(signed)
	case t.Form == formUint:
		x, err = strconv.ParseUint(text, 10, 8*t.Size)
	case t.Form == formFloat:
		var f float64
		f, err = strconv.ParseFloat(text, 8*t.Size)
		x = math.Float64bits(f)
		if t.Size == 4 {
			x = uint64(math.Float32bits(float32(f)))
		}
	default:
		return nil, errNoDefaults
	}
	if err != nil {
		return nil, errors.New(example)
	}
	return appendUint(nil, x, t.Size), nil
}

// defaultText is the reverse of parseDefault.
func defaultText(t *dataType, value []byte) string {
	x := readUint(value)
	switch {
	case t.Role == roleTime && sim.Time(x) == sim.Never:
		return "never"
	case t.Role == roleTime, t.Role == roleDuration:
		return sim.Duration(x).String()
	case t.Form == formString:
		return string(value[lengthSize:])
	case t.Form == formBool:
		return strconv.FormatBool(x != 0)
	case t.Form == formInt:
		unused := 64 - 8*t.Size
		return strconv.FormatInt(int64(x)<<unused>>unused, 10)
	case t.Form == formUint:
		return strconv.FormatUint(x, 10)
	case t.Form == formFloat && t.Size == 4:
		return strconv.FormatFloat(float64(math.Float32frombits(uint32(x))), 'g', -1, 32)
	}
	return strconv.FormatFloat(math.Float64frombits(x), 'g', -1, 64)
}
