package node

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/klauspost/compress/s2"

	"github.com/simnode/simnode/sim"
)

// The first byte of a stored chunk gives the encoding of the rest.
const (
	chunkPlain byte = iota
	chunkCompressed
)

// maxCompressed is the size in bytes of the largest chunk that is compressed. It limits the memory
// that expand allocates for a damaged chunk.
const maxCompressed = 64 << 20

// compress returns a chunk in its stored form, compressed if that makes it smaller. buf is a
// reusable scratch buffer.
func compress(buf *[]byte, data []byte) []byte {
	if len(data) <= maxCompressed {
		*buf = slices.Grow((*buf)[:0], s2.MaxEncodedLen(len(data)))
		//lint:ignore SA1019 S2 is part of the stored format.
		if small := s2.Encode((*buf)[:cap(*buf)], data); len(small) < len(data) {
			return append([]byte{chunkCompressed}, small...)
		}
	}
	return append([]byte{chunkPlain}, data...)
}

// expand reverses compress. The result aliases data or *buf.
func expand(buf *[]byte, data []byte) ([]byte, error) {
	if len(data) == 0 {
		return nil, fmt.Errorf("%w: an empty chunk", errFrame)
	}
	switch data[0] {
	case chunkPlain:
		return data[1:], nil
	case chunkCompressed:
		if n, err := s2.DecodedLen(data[1:]); err == nil && n > maxCompressed {
			return nil, fmt.Errorf("%w: a chunk that would have %d bytes", errFrame, n)
		}
		out, err := s2.Decode((*buf)[:cap(*buf)], data[1:])
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errFrame, err)
		}
		*buf = out
		return out, nil
	}
	return nil, fmt.Errorf("%w: chunk with unknown encoding %d", errFrame, data[0])
}

// maxChunkPiece is the most bytes of a chunk that are stored or copied at once. Only a chunk with a
// large entity has more.
const maxChunkPiece = 16 << 20

// putInPieces writes a chunk of any size in its stored form. buf is as in compress.
func putInPieces(put Put, region int, kind byte, data []byte, buf *[]byte) error {
	for ; len(data) > maxChunkPiece; data = data[maxChunkPiece:] {
		if err := put(region, chunkPiece, compress(buf, data[:maxChunkPiece])); err != nil {
			return err
		}
	}
	return put(region, kind, compress(buf, data))
}

// joinPieces reverses putInPieces: it yields each chunk whole, in a stored form.
func joinPieces(chunks RegionChunks) RegionChunks {
	return func(yield func(number uint64, kind byte, data []byte) error) error {
		var (
			pieces [][]byte
			of     uint64 // the increment that holds them
		)
		unfinished := func() error {
			return fmt.Errorf("a chunk of increment %d lacks its last piece", of)
		}
		err := chunks(func(number uint64, kind byte, data []byte) error {
			switch {
			case pieces == nil && kind != chunkPiece:
				return yield(number, kind, data)
			case pieces == nil:
				pieces, of = [][]byte{{chunkPlain}}, number
			case number != of:
				return unfinished()
			}
			piece, err := expand(new([]byte), slices.Clone(data))
			if err != nil {
				return err
			}
			pieces = append(pieces, piece)
			if kind == chunkPiece {
				return nil
			}
			data, pieces = slices.Concat(pieces...), nil
			return yield(number, kind, data)
		})
		if err == nil && pieces != nil {
			return unfinished()
		}
		return err
	}
}

// deltaBase is the base for delta-encoding the records of a chunk, most of which differ little from
// the previous one. A record outside a chunk uses the zero value.
type deltaBase struct {
	// at is the base time, from the chunk's header. The records' event times are stored as offsets
	// from it.
	at   sim.Time
	slot uint32
	// offset is the previous entity's ID minus its slot.
	offset uint64
}

// begin appends a chunk header with the base time at, and resets n.
func (n *deltaBase) begin(dst []byte, at sim.Time) []byte {
	*n = deltaBase{at: at}
	return le.AppendUint64(dst, uint64(at))
}

func (d *reader) begin() deltaBase { return deltaBase{at: d.time()} }

// appendTime appends t as an offset from the chunk's base time.
func (n *deltaBase) appendTime(dst []byte, t sim.Time) []byte {
	return binary.AppendVarint(dst, int64(t-n.at))
}

// timeNear decodes a time written by appendTime, and rejects a negative one.
func (d *reader) timeNear(n *deltaBase) sim.Time {
	t := n.at + sim.Time(d.Varint())
	if t < 0 {
		d.fail("negative time")
	}
	return t
}

// below decodes a uvarint, and rejects it unless it is less than limit.
func (d *reader) below(limit uint64, what string) uint64 {
	v := d.Uvarint()
	if v >= limit {
		d.fail("%s %d of %d", what, v, limit)
		return 0
	}
	return v
}
