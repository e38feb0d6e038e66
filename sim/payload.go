package sim

import (
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// A payload is in the Body of its event if it fits. A larger one of fixed size is in the engine's
// memory as it is, and one with strings or slices is there in its encoding.

// MaxPayload is the largest size in bytes of an encoded payload with strings or slices.
const MaxPayload = 1 << 20

// body leaves all but the usual case to functions without type parameters, as the other methods of
// Event do. Each package compiles those methods again for every payload that it can reach.
func (e Event[P]) body(c *Context, payload *P) (b Body) {
	switch {
	case e.codec != nil && !e.codec.Plain():
		copied := *payload // only this copy escapes to the heap
		return encodedBody(c, e.id, unsafe.Pointer(&copied))
	case unsafe.Sizeof(*payload) > InlinePayload:
		return largeBody(c, unsafe.Pointer(payload), int(unsafe.Sizeof(*payload)), e.codec)
	}
	codec.PutPlain(unsafe.Pointer(&b), payload, e.codec)
	return b
}

// largeBody stores a payload of fixed size. padded is nil if the payload has no padding.
func largeBody(c *Context, payload unsafe.Pointer, size int, padded *codec.Codec) Body {
	b := &c.shared.large // a local Body would escape to the heap
	*b = Body{}
	memory := c.eng.NewPayload(b, size)
	if padded == nil {
		copy(memory, unsafe.Slice((*byte)(payload), size))
	} else {
		padded.CopyFields(unsafe.Pointer(unsafe.SliceData(memory)), payload)
	}
	return *b
}

func encodedBody(c *Context, event uint16, payload unsafe.Pointer) (b Body) {
	s := c.shared
	e := s.prog.Events[event]
	data := e.codec.Append(s.encoded[:0], payload)
	if len(data) > MaxPayload {
		panic(breach("event %s has a payload of %d bytes, but at most %d are allowed: split it into several events",
			e.Name, len(data), MaxPayload))
	}
	s.encoded = data
	copy(c.eng.NewPayload(&b, len(data)), data)
	return b
}

// payloadOf returns a pointer to the payload of m, which is an event of this type.
func (e *EventInfo) payloadOf(c *Context, m *Message) unsafe.Pointer {
	if !e.Large() {
		return unsafe.Pointer(&m.Body)
	}
	payload, err := e.Decode(c.eng.Payload(m))
	if err != nil {
		panic(breach("the payload is damaged: %v", err))
	}
	return payload
}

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
