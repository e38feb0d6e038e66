package parquettext

import (
	"encoding/base64"
	"encoding/binary"
	"time"
)

// These are the positions of fields in Arrow's Message.fbs and Schema.fbs.
const (
	messageHeaderType = 1
	messageHeader     = 2
	schemaFields      = 1
	fieldName         = 0
	fieldTypeType     = 2
	fieldType         = 3
	typeUnit          = 0
	typeZone          = 1
)

// These are members of the unions in those files.
const (
	arrowSchema    = 1
	arrowTimestamp = 10
	arrowDuration  = 18
)

// maxName limits the names of columns and zones that are looked up, in bytes. Any number of fields
// may point to the same text.
const maxName = 1024

// arrowMeanings returns what the value of the key ARROW:schema says about some columns, by name.
// It returns nil if the value is damaged.
func arrowMeanings(encoded string, columns []Column) map[string]meaning {
	data, err := base64.StdEncoding.DecodeString(encoded)
	b := &flatBuffer{data: data, broken: err != nil}
	start := int64(4) // The length comes first and, since Arrow 0.15, a marker before that.
	if b.number(0, 4) == 0xffffffff {
		start = 8
	}
	message := b.follow(start)
	if b.scalar(message, messageHeaderType, 1, 0) != arrowSchema {
		return nil
	}
	meanings := map[string]meaning{}
	for _, c := range columns {
		meanings[c.Name] = meaning{}
	}
	fields := b.child(b.child(message, messageHeader), schemaFields)
	count := b.number(fields, 4)
	if fields == 0 || count > maxParts {
		return nil
	}
	for i := range count {
		field := b.follow(fields + 4 + 4*i)
		name := b.text(field, fieldName)
		if _, wanted := meanings[string(name)]; wanted {
			meanings[string(name)] = b.meaningOf(field)
		}
	}
	if b.broken {
		return nil
	}
	return meanings
}

func (b *flatBuffer) meaningOf(field int64) meaning {
	switch b.scalar(field, fieldTypeType, 1, 0) {
	case arrowTimestamp:
		return meaning{isTimestamp: true, zone: string(b.text(b.child(field, fieldType), typeZone))}
	case arrowDuration:
		const byDefault = 1
		ticks := []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}
		if unit := b.scalar(b.child(field, fieldType), typeUnit, 2, byDefault); unit < 4 {
			return meaning{tick: ticks[unit]}
		}
		b.broken = true
	}
	return meaning{}
}

// flatBuffer reads the tables of a FlatBuffer by their positions. A position outside the data sets
// broken, and gives zeros.
type flatBuffer struct {
	data   []byte
	broken bool
}

func (b *flatBuffer) bytes(at, size int64) []byte {
	if at < 0 || size > int64(len(b.data))-at {
		b.broken = true
		return nil
	}
	return b.data[at : at+size]
}

// number returns an unsigned number of up to 4 bytes.
func (b *flatBuffer) number(at, size int64) int64 {
	var word [4]byte
	copy(word[:], b.bytes(at, size))
	return int64(binary.LittleEndian.Uint32(word[:]))
}

// follow returns the position that an offset points to.
func (b *flatBuffer) follow(at int64) int64 { return at + b.number(at, 4) }

// find returns the position of a table's field, or 0 if the table leaves it out.
func (b *flatBuffer) find(table, field int64) int64 {
	list := table - int64(int32(b.number(table, 4)))
	entry := 4 + 2*field
	if entry >= b.number(list, 2) || b.number(list+entry, 2) == 0 {
		return 0
	}
	return table + b.number(list+entry, 2)
}

func (b *flatBuffer) scalar(table, field, size, byDefault int64) int64 {
	if at := b.find(table, field); at != 0 {
		return b.number(at, size)
	}
	return byDefault
}

// child returns the position of the table, vector or string in a field, or 0.
func (b *flatBuffer) child(table, field int64) int64 {
	if at := b.find(table, field); at != 0 {
		return b.follow(at)
	}
	return 0
}

// text returns a string of up to maxName bytes, or else nothing.
func (b *flatBuffer) text(table, field int64) []byte {
	at := b.child(table, field)
	if at == 0 || b.number(at, 4) > maxName {
		return nil
	}
	return b.bytes(at+4, b.number(at, 4))
}
