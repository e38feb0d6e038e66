package parquettext

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
	"github.com/pierrec/lz4/v4"

	"github.com/simnode/simnode/internal/formats/csvtext"
)

var errPage = errors.New("a page is malformed")

// chunkReader reads the values of one column in one row group.
type chunkReader struct {
	pass   *tablePass
	column *Column
	// width is that of the column.
	width int
	codec format.CompressionCodec
	// pages is the part of the chunk that has not been fetched, and ahead is the part that has been
	// fetched but not read.
	pages io.LimitedReader
	ahead []byte
	// pageSize is the number of bytes held for the current page of values.
	pageSize int
	// broken is set by whichever decoder of the chunk meets bytes that make no sense.
	broken bool
	// entry returns a value of the dictionary.
	entry func(index uint64) []byte

	// left counts the cells that remain in the current page.
	left int
	// defined returns 0 for a null. It is nil if the column cannot have nulls.
	defined func() uint64
	value   func() []byte
}

func newChunkReader(p *tablePass, c *Column, chunk *columnChunk) *chunkReader {
	r := &chunkReader{pass: p, column: c, width: c.width, codec: chunk.Pages.Codec}
	start, size := chunk.Pages.Data, chunk.Pages.Size
	if at := chunk.Pages.Dictionary; at > 0 && (at < start || start == 0) {
		start = at
	}
	file := p.file.data
	if r.broken = start < 0 || size < 0 || start > file.Size() || size > file.Size()-start; !r.broken {
		r.pages = io.LimitedReader{R: io.NewSectionReader(file, start, size), N: size}
	}
	return r
}

// fetch extends ahead to at least n bytes, and reports whether the chunk has that many.
func (r *chunkReader) fetch(n int) bool {
	const least = 32 << 10
	missing := int64(n - len(r.ahead))
	if missing <= 0 || r.pages.N == 0 {
		return missing <= 0
	}
	// The current page and the dictionary may point into the old bytes.
	data := make([]byte, int64(len(r.ahead))+min(max(missing, least), r.pages.N))
	_, err := io.ReadFull(&r.pages, data[copy(data, r.ahead):])
	r.ahead, r.broken = data, r.broken || err != nil
	return len(data) >= n
}

// readHeader consumes a page header, whose length is known only once it has been decoded.
func readHeader(r *chunkReader) (h format.PageHeader, n int, err error) {
	for size := 256; ; size *= 16 {
		more := r.fetch(size)
		h = format.PageHeader{}
		if n, err = decodeThrift(r.ahead, &h); err == nil {
			r.ahead = r.ahead[n:]
		}
		if err == nil || !more || size >= maxFooter {
			return h, n, err
		}
	}
}

func (r *chunkReader) over(data []byte) *storedBytes { return &storedBytes{data, &r.broken} }

// next returns the value of the next cell, which is valid until the next call.
func (r *chunkReader) next() (value []byte, given bool, _ error) {
	for r.left == 0 {
		if err := r.readPage(); err != nil {
			return nil, false, err
		}
	}
	r.left--
	if given = r.defined == nil || r.defined() != 0; given {
		value = r.value()
	}
	if r.broken || (given && r.width > 0 && len(value) != r.width) {
		return nil, false, errPage
	}
	return value, given, nil
}

func (r *chunkReader) readPage() error {
	h, n, err := readHeader(r)
	packed, size := int(h.CompressedPageSize), int(h.UncompressedPageSize)
	if err != nil || size < 0 || packed < 0 || int64(packed) > int64(len(r.ahead))+r.pages.N {
		return errPage
	}
	// The header counts too, so that reading ends even if many chunks point to the same pages.
	if r.pass.room -= int64(n) + int64(max(size, packed)); r.pass.room < 0 {
		return errTooLarge
	}
	if r.pass.held += max(size, packed) - r.pageSize; r.pass.held > csvtext.MaxTable {
		return errPages
	}
	r.pageSize = max(size, packed)
	if h.Type == format.DictionaryPage {
		r.pageSize = 0 // A dictionary is held to the end of the chunk.
	}
	if !r.fetch(packed) || r.broken {
		return errPage
	}
	page := r.ahead[:packed:packed]
	r.ahead = r.ahead[packed:]
	if h.CRC != 0 && uint32(h.CRC) != crc32.ChecksumIEEE(page) {
		return errors.New("a page does not match its checksum")
	}
	if h.Type == format.DataPageV2 {
		return beginPageV2(r, &h.DataPageHeaderV2.V, r.over(page), size)
	}
	if page, err = r.pass.unpack(r.codec, page, size); err != nil {
		return err
	}
	switch h.Type {
	case format.DictionaryPage:
		if r.column.stored == format.Boolean && len(page) > 0 { // The two booleans are stored as bits.
			page = []byte{page[0] & 1, page[0] >> 1 & 1}
		}
		r.entry = r.over(page).dictionary(r.width)
	case format.DataPage:
		return beginPageV1(r, &h.DataPageHeader.V, r.over(page))
	}
	return nil
}

func beginPageV1(r *chunkReader, h *format.DataPageHeader, page *storedBytes) error {
	if r.column.optional {
		if h.DefinitionLevelEncoding != format.RLE {
			return fmt.Errorf("nulls have the encoding %v, which is not supported", h.DefinitionLevelEncoding)
		}
		r.defined = r.over(page.sized()).runs(1)
	}
	return r.beginValues(h.Encoding, int(h.NumValues), page)
}

// beginPageV2 begins a page whose nulls are stored uncompressed before the values.
func beginPageV2(r *chunkReader, h *format.DataPageHeaderV2, page *storedBytes, size int) (err error) {
	size -= len(page.take(uint64(h.RepetitionLevelsByteLength)))
	levels := page.take(uint64(h.DefinitionLevelsByteLength))
	if r.column.optional {
		r.defined = r.over(levels).runs(1)
	}
	if !h.IsCompressed.Valid || h.IsCompressed.V {
		if page.data, err = r.pass.unpack(r.codec, page.data, size-len(levels)); err != nil {
			return err
		}
	}
	return r.beginValues(h.Encoding, int(h.NumValues), page)
}

func (r *chunkReader) beginValues(encoding format.Encoding, cells int, page *storedBytes) error {
	r.left = cells
	if cells < 0 {
		return errPage
	}
	// A page of nulls may have no values at all, so the decoder is made when the first is needed.
	r.value = func() []byte {
		if r.value = r.decoder(encoding, page); r.value == nil {
			r.broken = true
			return nil
		}
		return r.value()
	}
	return nil
}

// decoder returns the function that yields a page's values in turn, or nil if the column cannot
// have the encoding.
func (r *chunkReader) decoder(encoding format.Encoding, page *storedBytes) func() []byte {
	width, boolean := r.width, r.column.stored == format.Boolean
	switch {
	case encoding == format.Plain && boolean:
		return asBytes(page.bits(1), 1)
	case encoding == format.Plain && width == 0:
		return page.sized
	case encoding == format.Plain:
		return func() []byte { return page.take(uint64(width)) }
	//lint:ignore SA1019 Writers still use PlainDictionary.
	case (encoding == format.PlainDictionary || encoding == format.RLEDictionary) && r.entry != nil:
		index := page.runs(page.littleEndian(1))
		return func() []byte { return r.entry(index()) }
	case encoding == format.RLE && boolean:
		return asBytes(r.over(page.sized()).runs(1), 1)
	case encoding == format.DeltaBinaryPacked && (width == 4 || width == 8):
		return asBytes(page.deltas(), width)
	case encoding == format.DeltaLengthByteArray:
		return page.arrays()
	case encoding == format.DeltaByteArray:
		return page.prefixedArrays()
	case encoding == format.ByteStreamSplit && width > 0 && width <= len(page.data):
		return page.streams(width)
	}
	return nil
}

// unpacker decompresses pages into no more memory than their headers declare.
// The Zstandard decoder starts no goroutine, and so need not be closed.
type unpacker struct {
	// zstd is an interface, so that importers do not compile the decoder's generic types.
	zstd interface {
		DecodeAll(packed, to []byte) ([]byte, error)
	}
}

func (u *unpacker) unpack(codec format.CompressionCodec, packed []byte, size int) ([]byte, error) {
	if codec == format.Uncompressed {
		return packed, nil
	}
	if size <= 0 {
		return nil, nil
	}
	page := make([]byte, size)
	if n, err := u.unpackInto(page, codec, packed); err != nil || n != size {
		return nil, errors.New("a page cannot be decompressed")
	}
	return page, nil
}

func (u *unpacker) unpackInto(page []byte, codec format.CompressionCodec, packed []byte) (n int, err error) {
	var stream io.Reader
	switch codec {
	case format.Snappy:
		if n, err = snappy.DecodedLen(packed); n == len(page) {
			_, err = snappy.Decode(page, packed)
		}
		return n, err
	case format.Lz4Raw:
		return lz4.UncompressBlock(packed, page)
	case format.Zstd:
		if u.zstd == nil {
			decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
			if err != nil {
				return 0, err
			}
			u.zstd = decoder
		}
		unpacked, err := u.zstd.DecodeAll(packed, page[:0])
		return copy(page, unpacked), err
	case format.Gzip:
		if stream, err = gzip.NewReader(bytes.NewReader(packed)); err != nil {
			return 0, err
		}
	default:
		stream = brotli.NewReader(bytes.NewReader(packed))
	}
	if n, err = io.ReadFull(stream, page); err != nil {
		return n, err
	}
	more, err := io.ReadAll(io.LimitReader(stream, 1)) // The checksum is at the end.
	return n + len(more), err
}
