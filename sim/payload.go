package sim

import (
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// A payload is in the Body of its event if it fits. A larger one of fixed size is in the engine's
// memory as it is, and one with strings or slices is there in its encoding.

// MaxPayload is the largest size in bytes of an encoded payload with strings or slices.
const MaxPayload = 1 << 20

func (e Event[P]) body(c *Context, payload *P) (b Body) {
	switch {
	case e.codec != nil && !e.codec.Plain():
		return encodedBody(c, e.id, *payload)
	case unsafe.Sizeof(*payload) > InlinePayload:
		large := &c.shared.large // b would escape, and cost every payload an allocation
		*large = Body{}
		e.put(unsafe.Pointer(unsafe.SliceData(c.eng.NewPayload(large, int(unsafe.Sizeof(*payload))))), payload)
		return *large
	default:
		e.put(unsafe.Pointer(&b), payload)
	}
	return b
}

// encodedBody takes a copy of the payload, so that payloads of fixed size do not escape.
//
//go:noinline
func encodedBody[P any](c *Context, event uint16, payload P) (b Body) {
	s := c.shared
	e := s.prog.Events[event]
	data := e.codec.Append(s.encoded[:0], unsafe.Pointer(&payload))
	if len(data) > MaxPayload {
		panic(breach("event %s has a payload of %d bytes, but at most %d are allowed: split it into several events",
			e.Name, len(data), MaxPayload))
	}
	s.encoded = data
	copy(c.eng.NewPayload(&b, len(data)), data)
	return b
}

// put copies a payload of fixed size to zeroed memory.
func (e Event[P]) put(dst unsafe.Pointer, payload *P) { codec.PutPlain(dst, payload, e.codec) }

// Large reports whether the payload is not in the Body, but in memory from Engine.NewPayload.
func (e *EventInfo) Large() bool { return e.Size > InlinePayload || e.Variable }

// Decode returns a pointer to the payload that data from Engine.Payload stands for.
func (e *EventInfo) Decode(data []byte) (unsafe.Pointer, error) {
	if !e.Variable {
		return unsafe.Pointer(unsafe.SliceData(data)), nil
	}
	return e.codec.Decode(data)
}

// AppendPayload appends the canonical encoding of a large payload.
func (e *EventInfo) AppendPayload(dst []byte, payload []byte) []byte {
	if e.Variable {
		return append(dst, payload...)
	}
	return e.codec.Append(dst, unsafe.Pointer(unsafe.SliceData(payload)))
}
