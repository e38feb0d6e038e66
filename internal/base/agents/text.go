package agents

import (
	"fmt"
	"reflect"
	"strconv"
	"unsafe"
)

// Label names an agent of a batch for people, as in "wolf 17".
func (b *Batch) Label(i int) string {
	return b.Table.Kinds[b.Kinds[i]] + " " + strconv.FormatUint(b.IDs[i], 10)
}

// Text returns a value of an agent of a batch exactly, or as the String method of its type gives it.
func (b *Batch) Text(i, column int) string {
	c := &b.Table.Columns()[column]
	agent := b.origin(b.rows[i], c)
	switch {
	case column == ID:
		return strconv.FormatUint(b.IDs[i], 10)
	case column == Kind:
		return b.Table.Kinds[b.Kinds[i]]
	case c.compute != nil:
		return strconv.FormatFloat(c.compute(agent), 'g', -1, 64)
	}
	return fmt.Sprint(reflect.NewAt(c.declared, unsafe.Add(agent, c.offset)).Elem())
}
