package transport

import (
	"net"

	"github.com/simnode/simnode/internal/protocol/link"
)

// batch gathers frames for a single write. Small frames are copied into one buffer, and large
// bodies are written in place.
type batch struct {
	c       *connection
	small   []byte
	pieces  [][]byte
	from    int // offset of the part of small that is not in pieces yet
	size    int
	writing net.Buffers
}

func (b *batch) add(f *link.Frame) {
	b.size += f.Len()
	b.small = append(b.small, f.Head()...)
	body := f.Body()
	if len(body) <= maxCopied {
		b.small = append(b.small, body...)
		return
	}
	b.endPiece()
	b.pieces = append(b.pieces, body)
}

// endPiece appends to pieces the bytes of small that are not in a piece yet. If small is
// reallocated later, the piece still refers to the old buffer.
func (b *batch) endPiece() {
	if b.from < len(b.small) {
		b.pieces = append(b.pieces, b.small[b.from:])
		b.from = len(b.small)
	}
}

// flush writes the batch and empties it.
func (b *batch) flush() error {
	b.endPiece()
	b.writing = b.pieces
	_, err := b.writing.WriteTo(b.c.Conn) // a single writev, unless the connection uses TLS
	clear(b.pieces)
	b.small = b.small[:0]
	b.pieces = b.pieces[:0]
	b.from = 0
	b.size = 0
	return err
}
