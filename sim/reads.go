package sim

import (
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
)

// ExpectRead tells the engine that the handlers of event e read one element of a large table, such
// as a link of a network. field returns the payload's field that holds the element's index. A model
// with thousands of entities then runs faster, because the engine loads the first 64 bytes of the
// element into the processor's cache before the event is due.
//
// It is a hint, which changes no result, and an index may lie outside the table. The payload must
// travel inside the event.
func ExpectRead[P, T any](b *Builder, e Event[P], table []T, field func(payload *P) *int32) {
	b.mustBeInSetup("ExpectRead")
	payload := new(P)
	offset := uintptr(unsafe.Pointer(field(payload))) - uintptr(unsafe.Pointer(payload))
	b.expectRead(e.id, declared.Read{
		Table:  unsafe.Pointer(unsafe.SliceData(table)),
		Size:   unsafe.Sizeof(table[0]),
		Offset: offset,
	})
}

func (b *Builder) expectRead(event uint16, read declared.Read) {
	p := b.prog
	if int(event) >= len(p.Events) {
		b.errorf("ExpectRead needs an event that DefineEvent has returned")
		return
	}
	if e := p.Events[event]; e.Large() || read.Offset >= uintptr(e.Size) {
		b.errorf("ExpectRead of event %s needs a field of a payload of at most %d bytes, without strings or slices",
			e.Name, InlinePayload)
		return
	}
	for len(p.reads) <= int(event) {
		p.reads = append(p.reads, nil)
	}
	p.reads[event] = append(p.reads[event], read)
}
