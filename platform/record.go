package platform

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// table is a table that rules write with record.
type table struct {
	name string
	at   scenario.Node
	// row is the layout of its columns as scripts compute them.
	row script.Layout
	// columns are those of the file, where a position takes three and a text its characters.
	columns []sim.Column
	size    int
	writer  sim.ColumnTable
}

// isText reports whether a table shows a value by its name.
func isText(t script.Type) bool { return t.Kind == script.Handle && t != platformType() }

// write adds a row. Each of its words is one column of the file.
func (t *table) write(p *Platform, words []uint64) {
	used := len(p.words)
	row := unsafe.Slice((*byte)(p.reserve(uintptr(t.size))), t.size)
	clear(row)
	if p.world.written != nil {
		words = t.asWritten(p.world, words)
	}
	for _, f := range t.row.Fields {
		for i := int(f.Offset / 8); i < int(f.Offset/8)+f.Type.Words(); i++ {
			cell := row[t.columns[i].Offset:][:t.columns[i].Type.Size()]
			switch {
			case f.Type.Kind == script.Bool:
				cell[0] = byte(words[i])
			case isText(f.Type):
				text := p.world.handleText(f.Type.Name, words[i])
				if len(text) > len(cell) {
					text = strings.ToValidUTF8(text[:len(cell)], "")
				}
				copy(cell, text)
			default:
				binary.LittleEndian.PutUint64(cell, words[i])
			}
		}
	}
	t.writer.Write(p.context, row)
	p.words = p.words[:used]
}

// asWritten returns a copy of a row with its positions in the scenario's own coordinates.
func (t *table) asWritten(w *World, words []uint64) []uint64 {
	words = slices.Clone(words)
	for _, f := range t.row.Fields {
		if f.Type.Kind == script.Position {
			at := (*sim.Vec)(unsafe.Pointer(&words[f.Offset/8]))
			*at = w.asWritten(*at)
		}
	}
	return words
}

// written is the last row that a platform has written about another, or about none.
type written struct {
	About uint64
	Words []uint64
}

func differs(w *World, f script.Field, tolerance float64) func(old, now []uint64) bool {
	i := f.Offset / 8
	switch f.Type.Kind {
	case script.Number:
		return func(old, now []uint64) bool {
			a, b := math.Float64frombits(old[i]), math.Float64frombits(now[i])
			return math.Abs(a-b) > tolerance || math.IsNaN(a) != math.IsNaN(b)
		}
	case script.Position:
		return func(old, now []uint64) bool {
			a, b := *(*sim.Vec)(unsafe.Pointer(&old[i])), *(*sim.Vec)(unsafe.Pointer(&now[i]))
			return w.space.Distance(a, b) > tolerance || math.Abs(a.Z-b.Z) > tolerance ||
				math.IsNaN(a.X) != math.IsNaN(b.X)
		}
	}
	return func(old, now []uint64) bool { return old[i] != now[i] }
}
