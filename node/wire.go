package node

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/sim"
)

// Frames between members are little-endian. They use fixed-size integers, since they mostly hold
// events, whose times, keys and sequence numbers would rarely be shorter as varints. Every length
// is checked against the rest of the frame before anything is allocated.

// errFrame is wrapped by errors about a malformed frame or checkpoint chunk.
var errFrame = errors.New("the data does not fit this program")

// reader decodes a frame, or a chunk of a checkpoint.
type reader struct{ wire.Reader }

func newReader(data []byte) *reader { return &reader{wire.NewReader(data)} }

func (d *reader) fail(format string, args ...any) {
	if d.Err() == nil {
		d.Fail(fmt.Errorf("%w: %s", errFrame, fmt.Sprintf(format, args...)))
	}
}

// time decodes a time, and rejects a negative one.
func (d *reader) time() sim.Time {
	t := sim.Time(d.Uint64())
	if t < 0 {
		d.fail("negative time")
	}
	return t
}

func (d *reader) float() float64 { return math.Float64frombits(d.Uint64()) }

func (d *reader) vec() sim.Vec { return sim.Vec{X: d.float(), Y: d.float(), Z: d.float()} }

// count decodes the number of items that follow, and checks that they fit into the frame at size
// bytes each.
func (d *reader) count(size int) int {
	n := int(d.Uint32())
	if n > d.Len()/size {
		d.fail("%d items of %d bytes announced, %d bytes left", n, size, d.Len())
		return 0
	}
	return n
}

// blob decodes a length-prefixed byte string. The result aliases the frame.
func (d *reader) blob() []byte { return d.Bytes(d.count(1)) }

// done returns the first decoding error. Trailing bytes are an error too.
func (d *reader) done() error {
	err := d.Done()
	if fault, ok := err.(wire.Error); ok {
		return fmt.Errorf("%w: %w at byte %d", errFrame, fault, d.Offset())
	}
	return err
}

var le = binary.LittleEndian

func appendVec(dst []byte, v sim.Vec) []byte {
	for _, x := range [...]float64{v.X, v.Y, v.Z} {
		dst = le.AppendUint64(dst, math.Float64bits(x))
	}
	return dst
}

func appendBytes(dst, data []byte) []byte {
	return append(le.AppendUint32(dst, uint32(len(data))), data...)
}

func appendMotion(dst []byte, m *sim.Motion) []byte {
	dst = le.AppendUint64(dst, uint64(m.Start))
	dst = le.AppendUint64(dst, uint64(m.Stop))
	return appendVec(appendVec(dst, m.From), m.Vel)
}

func (d *reader) motion() sim.Motion {
	// A motion may start before time 0, since models compute their own start times.
	return sim.Motion{Start: sim.Time(d.Uint64()), Stop: sim.Time(d.Uint64()), From: d.vec(), Vel: d.vec()}
}

// An encoded message takes 33 bytes, plus 8 for each non-zero word of its body. Its first byte is a
// mask that gives the words that follow, and whether it has a large payload or was cancelled.
const (
	minMessageSize = 33
	maxMessageSize = minMessageSize + 4*8 // excluding a large payload
	maskWords      = 1<<4 - 1
	maskLarge      = 1 << 4
	maskCancelled  = 1 << 5
)

// appendMessage appends m, whose Dst is the id of its receiver; blob is its payload if that is
// large.
func appendMessage(dst []byte, m *sim.Message, blob []byte, cancelled bool) []byte {
	start := len(dst)
	dst = slices.Grow(dst, maxMessageSize)[:start+maxMessageSize]
	b := (*[maxMessageSize]byte)(dst[start:])
	le.PutUint64(b[1:], uint64(m.Time))
	le.PutUint64(b[9:], m.Key)
	le.PutUint64(b[17:], m.Seq)
	le.PutUint64(b[25:], m.Dst)
	n, mask := minMessageSize, byte(0)
	if blob != nil {
		mask = maskLarge
	} else {
		for i, x := range [...]uint64{m.Body.A, m.Body.B, m.Body.C, m.Body.D} {
			if x != 0 {
				mask |= 1 << i
				le.PutUint64(b[n:], x)
				n += 8
			}
		}
	}
	if cancelled {
		mask |= maskCancelled
	}
	b[0] = mask
	dst = dst[:start+n]
	if blob != nil {
		dst = appendBytes(dst, blob)
	}
	return dst
}

// message decodes a message into m. blob aliases the frame.
func (d *reader) message(m *sim.Message) (blob []byte, cancelled bool) {
	b := d.Bytes(minMessageSize)
	if len(b) < minMessageSize {
		return nil, false
	}
	mask := b[0]
	m.Time = sim.Time(le.Uint64(b[1:]))
	m.Key = le.Uint64(b[9:])
	m.Seq = le.Uint64(b[17:])
	m.Dst = le.Uint64(b[25:])
	if m.Time < 0 || mask&^(maskWords|maskLarge|maskCancelled) != 0 || (mask&maskLarge != 0 && mask&maskWords != 0) {
		d.fail("event at %v with mark %#x", m.Time, mask)
		return nil, false
	}
	m.Body = sim.Body{}
	if mask == 0 {
		return nil, false
	}
	for i, x := range [...]*uint64{&m.Body.A, &m.Body.B, &m.Body.C, &m.Body.D} {
		if mask&(1<<i) != 0 {
			*x = d.Uint64()
		}
	}
	if mask&maskLarge != 0 {
		blob = d.blob()
	}
	return blob, mask&maskCancelled != 0
}

// checkBlob returns an error unless blob has a size that m's type of event allows or, if that
// type's payload fits into a message, is empty.
func (w *world) checkBlob(m *sim.Message, blob []byte) error {
	size := 0
	if e := int(m.Event()); e < len(w.prog.Events) && w.prog.Events[e].Large() {
		size = w.prog.Events[e].Size
		if w.prog.Events[e].Variable {
			size = min(max(len(blob), 1), sim.MaxPayload)
		}
	}
	if len(blob) != size {
		return fmt.Errorf("%w: event %s with a payload of %d bytes outside, %d expected", errFrame, w.prog.EventName(m.Event()), len(blob), size)
	}
	return nil
}

const publicationSize = 8 + 8 + 8 + 8*8 + 32 + 2 + 1

func appendPublication(dst []byte, p *publication) []byte {
	dst = le.AppendUint64(dst, uint64(p.visible))
	dst = le.AppendUint64(dst, uint64(p.id))
	dst = le.AppendUint64(dst, p.seq)
	dst = appendMotion(dst, &p.motion)
	dst = appendBody(dst, &p.public)
	dst = le.AppendUint16(dst, uint16(p.kind))
	flags := byte(0)
	if p.hide {
		flags |= 1
	}
	if p.final {
		flags |= 2
	}
	return append(dst, flags)
}

func (d *reader) publication(kinds kindLimits) publication {
	p := publication{visible: d.time(), id: sim.EntityID(d.Uint64()), seq: d.Uint64(), motion: d.motion(), public: d.body()}
	p.kind = d.taggedKind(uint64(d.Uint16()), kinds)
	flags := d.Uint8()
	if flags > 3 {
		d.fail("publication of entity %d with mark %#x", p.id, flags)
	}
	p.hide, p.final = flags&1 != 0, flags&2 != 0
	return p
}

func appendBody(dst []byte, b *sim.Body) []byte {
	for _, x := range [...]uint64{b.A, b.B, b.C, b.D} {
		dst = le.AppendUint64(dst, x)
	}
	return dst
}

func (d *reader) body() sim.Body {
	return sim.Body{A: d.Uint64(), B: d.Uint64(), C: d.Uint64(), D: d.Uint64()}
}

// kind decodes a kind, which must be less than kinds.
func (d *reader) kind(kinds int) uint16 {
	k := d.Uint16()
	if int(k) >= kinds && d.Err() == nil {
		d.fail("kind %d of %d", k, kinds)
	}
	if d.Err() != nil {
		return 0
	}
	return k
}

// region decodes a region number, which must be less than regions.
func (d *reader) region(regions int) int {
	r := int(d.Uint16())
	if r >= regions && d.Err() == nil {
		d.fail("region %d of %d", r, regions)
	}
	if d.Err() != nil {
		return 0
	}
	return r
}

// taggedKind validates a decoded number as a taggedKind.
func (d *reader) taggedKind(n uint64, most kindLimits) taggedKind {
	t := taggedKind(n)
	if n > math.MaxUint16 || int(t.kind()) >= most.kinds || int(t.publicType()) > most.publicTypes {
		d.fail("kind %d of %d with attributes of type %d of %d", t.kind(), most.kinds, n>>kindBits, most.publicTypes)
		return 0
	}
	return t
}
