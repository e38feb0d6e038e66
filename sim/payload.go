package sim

import (
	"reflect"
	"unsafe"
)

// A payload is in the Body of its event if it fits. A larger one of fixed size is in the engine's
// memory as it is, and one with strings or slices is there in its encoding.

// MaxPayload is the largest size in bytes of an encoded payload with strings or slices.
const MaxPayload = 1 << 20

func (e Event[P]) body(c *Context, payload *P) (b Body) {
	switch {
	case e.codec != nil && !e.codec.plain():
		return encodedBody(c, e.id, *payload)
	case unsafe.Sizeof(*payload) > InlinePayload:
		e.put(unsafe.Pointer(unsafe.SliceData(c.eng.NewPayload(&b, int(unsafe.Sizeof(*payload))))), payload)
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
	data := e.codec.append(s.encoded[:0], unsafe.Pointer(&payload))
	if len(data) > MaxPayload {
		panic(breach("event %s has a payload of %d bytes, and at most %d are allowed: split it into several events", e.Name, len(data), MaxPayload))
	}
	s.encoded = data
	copy(c.eng.NewPayload(&b, len(data)), data)
	return b
}

// put copies a payload of fixed size to zeroed memory.
func (e Event[P]) put(dst unsafe.Pointer, payload *P) { putPlain(dst, payload, e.codec) }

// putPlain copies a plain value to zeroed memory without its padding, because the content of
// padding is arbitrary and payloads are part of the digest. padded is nil if there is no padding.
func putPlain[T any](dst unsafe.Pointer, v *T, padded *codec) {
	if padded == nil {
		*(*T)(dst) = *v
		return
	}
	for _, r := range padded.fields {
		copy(unsafe.Slice((*byte)(unsafe.Add(dst, r.offset)), r.size),
			unsafe.Slice((*byte)(unsafe.Add(unsafe.Pointer(v), r.offset)), r.size))
	}
}

// paddedCodec returns the codec of a plain type that has padding, and nil for any other type.
func paddedCodec[T any]() *codec {
	if c, err := newCodec(reflect.TypeFor[T]()); err == nil && c.plain() && c.fixedSize != int(c.typ.Size()) {
		return c
	}
	return nil
}

// Large reports whether the payload is not in the Body, but in memory from Engine.NewPayload.
func (e *EventInfo) Large() bool { return e.Size > InlinePayload || e.Variable }

// Decode returns a pointer to the payload that data from Engine.Payload stands for.
func (e *EventInfo) Decode(data []byte) (unsafe.Pointer, error) {
	if !e.Variable {
		return unsafe.Pointer(unsafe.SliceData(data)), nil
	}
	payload := reflect.New(e.codec.typ).UnsafePointer()
	_, err := e.codec.load(payload, data)
	return payload, err
}

// AppendPayload appends the canonical encoding of a large payload.
func (e *EventInfo) AppendPayload(dst []byte, payload []byte) []byte {
	if e.Variable {
		return append(dst, payload...)
	}
	return e.codec.append(dst, unsafe.Pointer(unsafe.SliceData(payload)))
}
