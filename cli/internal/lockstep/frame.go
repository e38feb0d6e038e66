// Package lockstep is the serving side of the Python package's Simulation and environments: one
// process hosts many runs, which move only when they are called.
//
// The server begins with a zero byte and the line "simnode serve VERSION". After that, each request
// gets one reply. Both are frames: the length of the body and a type, 4 bytes each, then the body.
// All numbers are little-endian.
//
//	request     body                                 body of the reply
//	callFrame   a call, as JSON; see also write      the length of an answer (8 bytes), its JSON
//	                                                 padded to a multiple of 8 bytes, and arrays
//	stepFrame   see group.step                       see group.appendState
//	resetFrame  see group.reset                      see group.appendState
//	echoFrame   anything                             the same
//
// A reply has the type of its request, or is an errorFrame with a failure as JSON. An echoFrame may
// be sent during another request, which it interrupts. A client that has lost its place in the
// stream thus finds it again: it sends random bytes, and skips all up to their echo.
package lockstep

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/usage"
)

// Version is that of the protocol. Any change that a client of the last one would misread raises
// it.
const Version = 1

// The types of frames.
const (
	errorFrame uint32 = iota
	callFrame
	stepFrame
	resetFrame
	echoFrame
)

const (
	headerSize = 8
	// maxRequest and maxReply bound the body of a frame, in bytes.
	maxRequest = 64 << 20
	maxReply   = 1 << 30
)

func greeting() []byte { return fmt.Appendf(nil, "\x00simnode serve %d\n", Version) }

// frame is a request, or the error that has ended the stream.
type frame struct {
	kind uint32
	body []byte
	err  error
}

// readFrame reads a request into the memory of buffer, if that is large enough.
func readFrame(in *bufio.Reader, buffer []byte) frame {
	header, err := in.Peek(headerSize)
	if err != nil {
		return frame{err: err}
	}
	size, kind := binary.LittleEndian.Uint32(header), binary.LittleEndian.Uint32(header[4:])
	if size > maxRequest || kind < callFrame || kind > echoFrame {
		return frame{err: usage.Errorf("standard input has %q, which does not begin a request of at most %d MiB in version %d of the protocol: "+
			"this command is meant to be started by the Python package", header, maxRequest>>20, Version)}
	}
	_, _ = in.Discard(headerSize) // they are buffered
	body := slices.Grow(buffer[:0], int(size))[:size]
	if _, err = io.ReadFull(in, body); err == io.ErrUnexpectedEOF {
		err = io.EOF
	}
	return frame{kind, body, err}
}

// appendWords appends numbers of 8 bytes. Like checkpoints, it relies on a little-endian processor.
func appendWords[T ~int64 | ~uint64 | ~float64](b []byte, list []T) []byte {
	return append(b, unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(list))), 8*len(list))...)
}

// wordsOf is the reverse of appendWords.
func wordsOf[T ~uint64 | ~float64](b []byte) []T {
	list := make([]T, len(b)/8)
	copy(unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(list))), 8*len(list)), b)
	return list
}

func floatAt(b []byte, i int) float64 {
	return math.Float64frombits(binary.LittleEndian.Uint64(b[8*i:]))
}
