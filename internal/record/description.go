package record

import (
	"encoding/binary"
	"fmt"
	"reflect"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// description names what a state and its spool refer to by number.
type description struct {
	series []*series
	// kinds is empty unless the spool has events or moves.
	kinds []string
	// events is empty unless the spool has events.
	events []string
	// entities is an encoded schema.Description, for publications. It is empty without moves.
	entities string
}

// The bits that describe a series.
const (
	seriesKeyed = 1 << iota
	seriesWithNames
)

// describe returns the description of the recorder's program. Its files must have been planned.
func (r *Recorder) describe() *description {
	d := &description{series: r.series}
	if r.lateEvents != nil || r.tracks != nil {
		d.kinds = kindNames(r.prog)
	}
	if r.lateEvents != nil {
		d.events = eventNames(r.prog)
	}
	if r.tracks != nil {
		d.entities = string(schema.OfEntities(r.prog).Encode())
	}
	return d
}

func kindNames(p *sim.Program) (names []string) {
	for _, k := range p.Kinds {
		names = append(names, k.Name)
	}
	return names
}

func eventNames(p *sim.Program) (names []string) {
	for _, e := range p.Events {
		names = append(names, e.Name)
	}
	return names
}

func (d *description) save(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(d.series)))
	for _, s := range d.series {
		b = s.appendDescription(b)
	}
	b = appendStrings(b, d.kinds)
	b = appendStrings(b, d.events)
	return appendString(b, d.entities)
}

func (d *description) load(r *reader) {
	for n := r.integer(sim.TraceSeries); n > 0 && r.Err() == nil; n-- {
		d.series = append(d.series, readDescribedSeries(r))
	}
	d.kinds = r.strings()
	d.events = r.strings()
	d.entities = r.string()
}

func (s *series) appendDescription(b []byte) []byte {
	var bits byte
	if isKeyed(s.info) {
		bits |= seriesKeyed
	}
	if s.name != nil {
		bits |= seriesWithNames
	}
	b = append(b, byte(s.info.Kind), bits)
	b = appendString(b, s.info.Name)
	b = appendString(b, s.info.Unit)
	b = appendFloat(b, s.info.Start)
	b = appendStrings(b, s.info.Labels)
	b = binary.AppendUvarint(b, uint64(len(s.info.Columns)))
	for _, c := range s.info.Columns {
		b = appendString(b, c.Name)
		b = appendString(b, c.Unit)
		b = appendString(b, typeName(c.Type))
	}
	return b
}

// readDescribedSeries returns a series that can decode observations, but has no meter or files.
func readDescribedSeries(r *reader) *series {
	info := &sim.SeriesInfo{Kind: sim.SeriesKind(r.integer(int64(sim.TableSeries)))}
	bits := r.Uint8()
	info.Name = r.string()
	info.Unit = r.string()
	info.Start = r.float()
	info.Labels = r.strings()
	info.Columns = readColumns(r)
	if bits&seriesKeyed != 0 {
		info.KeyName = func(key uint64) string { return fmt.Sprint(key) }
	}
	if isKeyed(info) && len(info.Labels) > 0 {
		r.Fail(errInvalid)
	}
	s := newSeries(info)
	if bits&seriesWithNames != 0 {
		s.name = func(id sim.EntityID) string { return fmt.Sprint(id) }
	}
	return s
}

func readColumns(r *reader) (columns []sim.Column) {
	offset := 0
	for range r.count() {
		c := sim.Column{Name: r.string(), Unit: r.string(), Offset: offset}
		c.Type = typeNamed(r.string())
		if c.Type == nil {
			r.Fail(errInvalid)
			return nil
		}
		columns = append(columns, c)
		offset += int(c.Type.Size())
	}
	return columns
}

// hasMeaning reports whether the values of a column's type are more than numbers.
func hasMeaning(t reflect.Type) bool {
	return t == reflect.TypeFor[sim.Time]() || t == reflect.TypeFor[sim.Duration]() ||
		t == reflect.TypeFor[sim.EntityID]()
}

// typeName names the type of a column. A model's own types count as their underlying types.
func typeName(t reflect.Type) string {
	switch {
	case hasMeaning(t):
		return t.String()
	case t.Kind() == reflect.Array:
		return fmt.Sprintf("[%d]byte", t.Len())
	}
	return t.Kind().String()
}

// typeNamed is the reverse of typeName. It returns nil for an invalid name.
func typeNamed(name string) reflect.Type {
	for _, zero := range []any{false, 0, int8(0), int16(0), int32(0), int64(0), uint(0), uint8(0),
		uint16(0), uint32(0), uint64(0), float32(0), 0.0, sim.Time(0), sim.Duration(0), sim.EntityID(0)} {
		if t := reflect.TypeOf(zero); typeName(t) == name {
			return t
		}
	}
	var length int32
	if _, err := fmt.Sscanf(name, "[%d]byte", &length); err != nil || length < 0 {
		return nil
	}
	return reflect.ArrayOf(int(length), reflect.TypeFor[byte]())
}
