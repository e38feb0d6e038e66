package node

import (
	"bytes"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestALargeChunkIsStoredInPieces(t *testing.T) {
	t.Parallel()
	// The first piece is stored plain, and the others compressed.
	large, random := make([]byte, 2*maxChunkPiece+5000), sim.NewRand(1, 1)
	for i := 0; i < maxChunkPiece; i += 8 {
		le.PutUint64(large[i:], random.Uint64())
	}
	want := [][]byte{{1}, large, large[:maxChunkPiece], {2}}
	var stored []ImageChunk
	put := func(_ int, kind byte, data []byte) error {
		if len(data) > 1+maxChunkPiece {
			t.Errorf("a stored chunk has %d bytes", len(data))
		}
		stored = append(stored, ImageChunk{1, kind, data})
		return nil
	}
	for _, data := range want {
		if err := putInPieces(put, 0, ChunkEntities, data, new([]byte)); err != nil {
			t.Fatal(err)
		}
	}
	if len(stored) != 6 {
		t.Fatalf("%d stored chunks", len(stored))
	}
	read := func(chunks ...ImageChunk) (whole int, err error) {
		var buf []byte // a store reuses its buffer
		err = joinPieces(func(yield func(uint64, byte, []byte) error) error {
			for _, c := range chunks {
				buf = append(buf[:0], c.Data...)
				if err := yield(c.Number, c.Kind, buf); err != nil {
					return err
				}
			}
			return nil
		})(func(_ uint64, kind byte, data []byte) error {
			data, err := expand(new([]byte), data)
			if kind != ChunkEntities || !bytes.Equal(data, want[whole]) {
				t.Errorf("chunk %d has kind %d and %d bytes", whole, kind, len(data))
			}
			whole++
			return err
		})
		return whole, err
	}
	if whole, err := read(stored...); err != nil || whole != len(want) {
		t.Errorf("%d chunks: %v", whole, err)
	}
	older := ImageChunk{0, ChunkEntities, stored[0].Data}
	for _, damaged := range [][]ImageChunk{{stored[1]}, {stored[1], older}} {
		if _, err := read(damaged...); err == nil || !strings.Contains(err.Error(), "lacks its last piece") {
			t.Errorf("%d chunks: %v", len(damaged), err)
		}
	}
}
