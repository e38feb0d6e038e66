package fedpro

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
)

// The kinds of frames.
const (
	newSession       = 1
	newSessionStatus = 2
	heartbeat        = 3
	heartbeatReply   = 4
	terminate        = 5
	terminated       = 6
	resume           = 10
	resumeStatus     = 11
	call             = 20
	callReply        = 21
	callback         = 22
	callbackReply    = 23
)

// What the two kinds of status say.
const (
	accepted       = 0
	otherVersion   = 1
	outOfResources = 2
	unknownSession = 1
	historyMissing = 2
)

const (
	version    = 1
	headerSize = 24
	// none stands for no sequence number. The numbers lie below it, and wrap around to 0.
	none uint32 = 1 << 31
)

func following(seq uint32) uint32 { return (seq + 1) % none }

// after reports whether a is a later sequence number than b. Every number is later than none.
func after(a, b uint32) bool {
	return a < none && (b >= none || (a != b && (a-b)%none < none/2))
}

type header struct {
	size     uint32 // with the header
	seq      uint32
	session  uint64
	received uint32 // the last durable frame that the sender has had
	kind     uint32
}

// durable reports whether the frame is acknowledged, and repeated after a resumption. The other
// frames use up sequence numbers too, so the numbers that arrive may have gaps.
func (h header) durable() bool { return h.kind >= call }

func parseHeader(b []byte) header {
	e := binary.BigEndian
	return header{e.Uint32(b), e.Uint32(b[4:]), e.Uint64(b[8:]), e.Uint32(b[16:]), e.Uint32(b[20:])}
}

func appendFrame(b []byte, h header, body []byte) []byte {
	b = appendWords(b, uint32(headerSize+len(body)), h.seq,
		uint32(h.session>>32), uint32(h.session), h.received, h.kind)
	return append(b, body...)
}

func appendWords(b []byte, words ...uint32) []byte {
	for _, w := range words {
		b = binary.BigEndian.AppendUint32(b, w)
	}
	return b
}

type frame struct {
	header
	body []byte
}

// word returns one of the numbers with which the body begins.
func (f frame) word(i int) uint32 { return binary.BigEndian.Uint32(f.body[4*i:]) }

// A violation is a breach of the protocol. Unlike a broken connection, it ends the session.
type violation string

func (v violation) Error() string { return string(v) }

func violated(format string, args ...any) error { return violation(fmt.Sprintf(format, args...)) }

// check makes sure that the body has the words of its kind.
func (h header) check() error {
	least := uint32(headerSize)
	switch h.kind {
	case heartbeat, terminate, terminated, call, callback:
	case newSession, newSessionStatus, heartbeatReply, callReply, callbackReply:
		least += 4
	case resume, resumeStatus:
		least += 8
	default:
		return violated("it sent a frame of unknown type %d", h.kind)
	}
	if h.size < least || (h.size > least && !h.durable()) {
		return violated("it sent a frame of type %d with %d bytes instead of %d", h.kind, h.size, least)
	}
	return nil
}

// A conn is one of the connections that a session has in its life.
type conn struct {
	net.Conn
	socket net.Conn // beneath TLS
	in     *bufio.Reader
}

func newConn(c net.Conn) *conn {
	socket := c
	if secure, ok := c.(*tls.Conn); ok {
		socket = secure.NetConn()
	}
	return &conn{c, socket, bufio.NewReaderSize(c, 16<<10)}
}

// cut closes the connection without waiting for the peer, as TLS would.
func (c *conn) cut() { c.socket.Close() }

// read returns the next frame. Of one above the limit, it skips the body.
func (c *conn) read(limit uint32) (frame, error) {
	head, err := c.in.Peek(headerSize)
	if err != nil {
		return frame{}, err
	}
	f := frame{header: parseHeader(head)}
	if err := f.check(); err != nil {
		return f, err
	}
	if f.size > limit {
		_, err := io.CopyN(io.Discard, c.in, int64(f.size))
		return f, err
	}
	c.in.Discard(headerSize)
	// Memory follows the bytes that arrive, not the size that is announced.
	for size := int(f.size) - headerSize; len(f.body) < size && err == nil; {
		have := len(f.body)
		more := min(size-have, max(have, 64<<10))
		f.body = slices.Grow(f.body, more)[:have+more]
		_, err = io.ReadFull(c.in, f.body[have:])
	}
	return f, err
}

// greet writes a frame of a handshake.
func (c *conn) greet(h header, words ...uint32) error {
	_, err := c.Write(appendFrame(nil, h, appendWords(nil, words...)))
	return err
}
