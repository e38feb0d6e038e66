package link

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
)

// Sizes on the wire.
const (
	// PrefixSize is the size in bytes of a frame's prefix, which holds its length and checksum. The
	// length does not count the prefix.
	PrefixSize = 8
	// MaxFrame is the maximum size of a frame in bytes, including the prefix.
	MaxFrame = 4 << 20

	kindAt   = PrefixSize
	headSize = PrefixSize + 1 + 3*8
	// frameCost is the overhead in bytes charged for each queued frame, so that the number of empty
	// messages is bounded too.
	frameCost = 64
)

// kind is the type of a frame.
type kind byte

const (
	kindHello kind = iota + 1
	// kindData is the last fragment of a message, and kindCompressed that of a compressed message.
	// kindFragment is any earlier fragment.
	kindData
	kindCompressed
	kindFragment
	kindAck
	kindKeepalive
	kindRefusal
)

// Errors of frames and sessions. Returned errors may wrap them, so compare with errors.Is.
var (
	// ErrFrame means a frame that no correct peer sends. Its connection should be closed.
	ErrFrame = errors.New("malformed frame")
	// ErrCluster means that the peer belongs to another cluster.
	ErrCluster = errors.New("cluster mismatch")
	// ErrVersion means that the peer uses another protocol version.
	ErrVersion = errors.New("protocol version mismatch")
	// ErrName means that the peer has an unexpected name, or expects another name of this node.
	ErrName = errors.New("node mismatch")
	// ErrStale means a frame from or for a process that is not a current end of the link.
	ErrStale = errors.New("frame from or for another process with the same name")
	// ErrFull means that the window is full. Retry when Backlog has fallen.
	ErrFull = errors.New("link is full: too much unacknowledged data")
	// ErrTooLarge means that a message is larger than Config.MaxMessage.
	ErrTooLarge = errors.New("message too large for a link")
)

// castagnoli is the CRC-32C table, chosen for its hardware support. It is read-only.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }

// Frame is a frame to be transmitted. It stays valid after further calls of its Session, and must
// not be modified.
type Frame struct {
	head head
	n    int
	body []byte
}

// Len returns the size in bytes.
func (f *Frame) Len() int { return f.n + len(f.body) }

// Head returns the bytes that precede Body on the wire. The result aliases f.
func (f *Frame) Head() []byte { return f.head[:f.n] }

// Body returns the bytes that follow Head, which may be none. The result aliases the message that
// the frame is a fragment of.
func (f *Frame) Body() []byte { return f.body }

// AppendTo appends the whole frame to dst.
func (f *Frame) AppendTo(dst []byte) []byte { return append(append(dst, f.head[:f.n]...), f.body...) }

// head is a buffer for a frame's header. A Session reuses one, because a local buffer passed to
// crc32 would escape to the heap.
type head [headSize]byte

// seal fills in the prefix of an n-byte header with the frame's length and checksum, and returns
// the frame. bodySum is the checksum of the body. The frame's checksum continues from bodySum over
// the header, so that a changed header needs no second pass over the body.
func (h *head) seal(n int, body []byte, bodySum uint32) Frame {
	binary.LittleEndian.PutUint32(h[:], uint32(n+len(body)-PrefixSize))
	binary.LittleEndian.PutUint32(h[4:], crc32.Update(bodySum, castagnoli, h[kindAt:n]))
	return Frame{head: *h, n: n, body: body}
}

// numbered builds a data or acknowledgement frame. token identifies the two ends of the link, seq
// is the frame's sequence number, and ack is the last one received in order.
func (h *head) numbered(k kind, token, seq, ack uint64, body []byte, bodySum uint32) Frame {
	h[kindAt] = byte(k)
	binary.LittleEndian.PutUint64(h[kindAt+1:], token)
	binary.LittleEndian.PutUint64(h[kindAt+9:], seq)
	binary.LittleEndian.PutUint64(h[kindAt+17:], ack)
	return h.seal(headSize, body, bodySum)
}

// plain builds a frame that has only a kind and a body.
func plain(k kind, body []byte) Frame {
	h := head{kindAt: byte(k)}
	return h.seal(kindAt+1, body, checksum(body))
}

// Pulse returns a keepalive frame, which only shows that a connection works. Sessions ignore it.
func Pulse() Frame { return plain(kindKeepalive, nil) }

// Refusal returns a frame that tells a peer why it is refused. The text is truncated to 1 KiB.
func Refusal(text string) Frame { return plain(kindRefusal, []byte(text[:min(len(text), maxRefusal)])) }

const maxRefusal = 1 << 10

// Length returns the size of the whole frame, given its first PrefixSize bytes. It returns an error
// if the frame is empty or larger than limit. A limit of 0 means MaxFrame.
func Length(prefix []byte, limit int) (int, error) {
	limit = cmp.Or(limit, MaxFrame)
	if len(prefix) < PrefixSize {
		return 0, fmt.Errorf("%w: %d bytes, but a frame starts with a %d-byte length", ErrFrame, len(prefix), PrefixSize)
	}
	n := uint64(binary.LittleEndian.Uint32(prefix)) + PrefixSize
	if n > uint64(limit) || n <= PrefixSize {
		return 0, fmt.Errorf("%w: a size of %d bytes, between %d and %d are allowed", ErrFrame, n, PrefixSize+1, limit)
	}
	return int(n), nil
}

// received is a parsed frame. body aliases the frame.
type received struct {
	kind            kind
	token, seq, ack uint64
	body            []byte
}

// parse verifies the length and checksum of a frame and decodes it.
func parse(frame []byte) (received, error) {
	n, err := Length(frame, 0)
	if err != nil {
		return received{}, err
	}
	if n != len(frame) {
		return received{}, fmt.Errorf("%w: %d bytes, but its length field is %d", ErrFrame, len(frame), n)
	}
	r := received{kind: kind(frame[kindAt])}
	head := kindAt + 1
	switch r.kind {
	case kindData, kindCompressed, kindFragment, kindAck:
		head = headSize
	case kindHello, kindKeepalive, kindRefusal:
	default:
		return received{}, fmt.Errorf("%w: unknown kind %d", ErrFrame, r.kind)
	}
	if n < head {
		return received{}, fmt.Errorf("%w: %d bytes, at least %d expected", ErrFrame, n, head)
	}
	r.body = frame[head:]
	sum := crc32.Update(checksum(r.body), castagnoli, frame[kindAt:head])
	if want := binary.LittleEndian.Uint32(frame[4:]); sum != want {
		return received{}, fmt.Errorf("%w: checksum %08x, computed %08x", ErrFrame, want, sum)
	}
	if head == headSize {
		r.token = binary.LittleEndian.Uint64(frame[kindAt+1:])
		r.seq = binary.LittleEndian.Uint64(frame[kindAt+9:])
		r.ack = binary.LittleEndian.Uint64(frame[kindAt+17:])
	}
	return r, nil
}

// Signal recognizes the frames that need no Session: a keepalive, or a refusal with its text.
// keepalive and refusal are both false for any other frame, including a malformed one.
func Signal(frame []byte) (keepalive, refusal bool, text string) {
	if len(frame) <= kindAt || (frame[kindAt] != byte(kindKeepalive) && frame[kindAt] != byte(kindRefusal)) {
		return false, false, ""
	}
	r, err := parse(frame)
	if err != nil {
		return false, false, ""
	}
	if r.kind == kindKeepalive {
		return true, false, ""
	}
	return false, true, string(r.body[:min(len(r.body), maxRefusal)])
}
