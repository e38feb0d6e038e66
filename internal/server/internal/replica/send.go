package replica

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// Each part of a checkpoint is copied to a partner while it is written. A copy is a sequence of
// messages on the link between the two nodes. At most copyWindow of them are unacknowledged, so
// that the copy does not crowd out events.
//
// A message consists of an operation, the epoch, the checkpoint number, the part, a serial number,
// and a body that depends on the operation.
const (
	// copyBegin starts a copy. Its body is a copyStart in JSON.
	copyBegin byte = iota + 1
	// copyChunks carries any number of chunks, each as region (2 bytes), kind (1), length (4) and
	// data.
	copyChunks
	// copyFile carries bytes of a recorded file. Its body is the length of a copyPiece in JSON (4
	// bytes), the copyPiece, and the file's bytes.
	copyFile
	// copyEnd completes a copy. Its body is a copySum in JSON.
	copyEnd
	// copyAnswer acknowledges the message with the same serial number. Its body is a copyReply in
	// JSON.
	copyAnswer
)

const (
	copyHead   = 1 + 8 + 8 + 2 + 4
	copyWindow = 8
	// copyPieceSize is the size in bytes at which buffered chunks are sent, and the most bytes of a
	// file in one message.
	copyPieceSize = 256 << 10
)

type copyStart struct {
	Chain    []uint64 `json:"chain,omitempty"`
	Estimate int64    `json:"estimate,omitempty"`
}

type copyPiece struct {
	Name   string `json:"name"`
	Offset int64  `json:"offset"`
}

type copySum struct {
	Regions []checkpoint.RegionPart `json:"regions"`
	Root    string                  `json:"root"`
}

type copyReply struct {
	Error string `json:"error,omitempty"`
}

// copyID identifies a copy.
type copyID struct {
	epoch, number uint64
	part          int
}

func (id copyID) head(op byte, serial uint32) []byte {
	b := append(make([]byte, 0, copyHead+64), nodeloop.KindCopy, op)
	b = binary.LittleEndian.AppendUint64(b, id.epoch)
	b = binary.LittleEndian.AppendUint64(b, id.number)
	b = binary.LittleEndian.AppendUint16(b, uint16(id.part))
	return binary.LittleEndian.AppendUint32(b, serial)
}

// copyMessage is a parsed message, without the leading nodeloop.KindCopy byte.
type copyMessage struct {
	copyID
	op     byte
	serial uint32
	body   []byte
}

func parseCopy(b []byte) (m copyMessage, err error) {
	if len(b) < copyHead || b[0] < copyBegin || b[0] > copyAnswer {
		return m, fmt.Errorf("malformed replication message of %d bytes", len(b))
	}
	return copyMessage{
		copyID: copyID{binary.LittleEndian.Uint64(b[1:]), binary.LittleEndian.Uint64(b[9:]), int(binary.LittleEndian.Uint16(b[17:]))},
		op:     b[0], serial: binary.LittleEndian.Uint32(b[19:]), body: b[copyHead:],
	}, nil
}

// eachChunk calls f for each chunk in the body of a copyChunks message.
func eachChunk(b []byte, f func(region int, kind byte, data []byte) error) error {
	for len(b) > 0 {
		if len(b) < 7 {
			return errors.New("a chunk of a copy is truncated")
		}
		n := binary.LittleEndian.Uint32(b[3:])
		if uint64(n) > uint64(len(b)-7) {
			return fmt.Errorf("a chunk of a copy claims %d bytes, but only %d are present", n, len(b)-7)
		}
		if err := f(int(binary.LittleEndian.Uint16(b)), b[2], b[7:7+n]); err != nil {
			return err
		}
		b = b[7+n:]
	}
	return nil
}

// copier sends one copy.
type copier struct {
	id   copyID
	to   string
	send func(ctx context.Context, to string, payload []byte) error
	buf  []byte

	serial  uint32
	unacked chan struct{} // one element per unacknowledged message
	failed  chan struct{}
	once    sync.Once
	err     error
}

func newCopier(id copyID, to string, send func(context.Context, string, []byte) error) *copier {
	return &copier{id: id, to: to, send: send, unacked: make(chan struct{}, copyWindow), failed: make(chan struct{})}
}

// answer handles the partner's reply, which frees one slot in the window. A reply with an error
// fails the copy.
func (c *copier) answer(r copyReply) {
	if r.Error != "" {
		c.once.Do(func() {
			c.err = fmt.Errorf("node %s: %s", c.to, r.Error)
			close(c.failed)
		})
	}
	select {
	case <-c.unacked:
	default:
	}
}

// takeSlot waits for a free slot in the window.
func (c *copier) takeSlot(ctx context.Context) error {
	select {
	case c.unacked <- struct{}{}:
		return nil
	case <-c.failed:
		return c.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// post sends a message as soon as the window has room.
func (c *copier) post(ctx context.Context, op byte, body ...[]byte) error {
	if err := c.takeSlot(ctx); err != nil {
		return err
	}
	c.serial++
	payload := c.id.head(op, c.serial)
	for _, b := range body {
		payload = append(payload, b...)
	}
	return c.send(ctx, c.to, payload)
}

func (c *copier) postJSON(ctx context.Context, op byte, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return c.post(ctx, op, data)
}

// put buffers a chunk, and sends the buffer once it reaches copyPieceSize.
func (c *copier) put(ctx context.Context, region int, kind byte, data []byte) error {
	c.buf = binary.LittleEndian.AppendUint16(c.buf, uint16(region))
	c.buf = append(c.buf, kind)
	c.buf = binary.LittleEndian.AppendUint32(c.buf, uint32(len(data)))
	c.buf = append(c.buf, data...)
	if len(c.buf) < copyPieceSize {
		return nil
	}
	return c.flush(ctx)
}

func (c *copier) flush(ctx context.Context) error {
	if len(c.buf) == 0 {
		return nil
	}
	err := c.post(ctx, copyChunks, c.buf)
	c.buf = c.buf[:0]
	return err
}

// file sends bytes [from, to) of a recorded file. It sends a message even for an empty range, so
// that the partner creates the file or truncates it to from.
func (c *copier) file(ctx context.Context, dir, name string, from, to int64) error {
	f, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return err
	}
	defer f.Close()
	for begun := false; from < to || !begun; begun = true {
		piece := make([]byte, min(to-from, copyPieceSize))
		if _, err := f.ReadAt(piece, from); err != nil {
			return fmt.Errorf("copying %s: %w", name, err)
		}
		head, err := json.Marshal(copyPiece{name, from})
		if err != nil {
			return err
		}
		if err := c.post(ctx, copyFile, binary.LittleEndian.AppendUint32(nil, uint32(len(head))), head, piece); err != nil {
			return err
		}
		from += int64(len(piece))
	}
	return nil
}

// end completes the copy and waits until it is durable on the partner.
func (c *copier) end(ctx context.Context, sum copySum) error {
	if err := c.flush(ctx); err != nil {
		return err
	}
	if err := c.postJSON(ctx, copyEnd, sum); err != nil {
		return err
	}
	for range copyWindow { // every slot is free only after the last reply
		if err := c.takeSlot(ctx); err != nil {
			return err
		}
	}
	if wait.IsClosed(c.failed) {
		return c.err
	}
	return nil
}
