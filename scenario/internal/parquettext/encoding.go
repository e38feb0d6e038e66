package parquettext

import "encoding/binary"

// storedBytes decodes the encodings of Parquet. Its decoders yield one value for each call, so that
// no count in a file decides how much is allocated. On bytes that make no sense the decoders
// set broken and yield arbitrary values.
type storedBytes struct {
	data   []byte
	broken *bool
}

// holds reports whether a condition holds, and sets broken if not.
func (s *storedBytes) holds(condition bool) bool {
	if !condition {
		*s.broken = true
	}
	return condition
}

func (s *storedBytes) take(n uint64) (taken []byte) {
	if s.holds(n <= uint64(len(s.data))) {
		taken, s.data = s.data[:n], s.data[n:]
	}
	return taken
}

// part takes n bytes, or as many as there are: writers may leave out the padding of packed bits.
func (s *storedBytes) part(n uint64) *storedBytes {
	return &storedBytes{s.take(min(n, uint64(len(s.data)))), s.broken}
}

func (s *storedBytes) littleEndian(size uint64) (x uint64) {
	for i, b := range s.take(size) {
		x |= uint64(b) << (8 * i)
	}
	return x
}

// sized takes a length and that many bytes.
func (s *storedBytes) sized() []byte { return s.take(s.littleEndian(4)) }

func (s *storedBytes) varint() uint64 {
	x, n := binary.Uvarint(s.data)
	if s.holds(n > 0) {
		s.data = s.data[n:]
	}
	return x
}

func (s *storedBytes) zigzag() uint64 {
	x := s.varint()
	return x>>1 ^ -(x & 1)
}

// bits decodes numbers of width bits, packed from the lowest bit up.
func (s *storedBytes) bits(width uint64) func() uint64 {
	var at uint64
	return func() (x uint64) {
		if width <= 56 && at/8+8 <= uint64(len(s.data)) { // One word holds the number.
			x = binary.LittleEndian.Uint64(s.data[at/8:]) >> (at % 8) & (1<<width - 1)
			at += width
			return x
		}
		if !s.holds(width <= 64 && at+width <= 8*uint64(len(s.data))) {
			return 0
		}
		for got := uint64(0); got < width; {
			n := min(8-at%8, width-got)
			x |= (uint64(s.data[at/8]) >> (at % 8) & (1<<n - 1)) << got
			at, got = at+n, got+n
		}
		return x
	}
}

// runs decodes RLE: runs that either repeat a number or hold packed numbers, of width bits.
func (s *storedBytes) runs(width uint64) func() uint64 {
	var left, repeated uint64
	var packed func() uint64
	return func() uint64 {
		for left == 0 {
			header := s.varint()
			if !s.holds(!*s.broken && header < 1<<33 && width <= 32) {
				return 0
			}
			left, packed = header>>1, nil
			if header&1 == 0 {
				repeated = s.littleEndian((width + 7) / 8)
			} else {
				left, packed = 8*left, s.part(left*width).bits(width)
			}
		}
		left--
		if packed != nil {
			return packed()
		}
		return repeated
	}
}

// deltaBlocks walks the miniblocks of DELTA_BINARY_PACKED.
type deltaBlocks struct {
	*storedBytes
	// perBlock is the number of miniblocks in a block, and size is the count of numbers in each.
	perBlock, size uint64
	count, first   uint64
	// least is the smallest difference in the block, and widths holds the bit width of each of the
	// block's remaining miniblocks.
	least  uint64
	widths []byte
}

func (s *storedBytes) deltaBlocks() *deltaBlocks {
	block := s.varint()
	d := &deltaBlocks{storedBytes: s, perBlock: s.varint(), count: s.varint(), first: s.zigzag()}
	d.size = block / max(d.perBlock, 1)
	s.holds(d.size > 0 && d.size%8 == 0 && block < 1<<32)
	return d
}

// next takes a miniblock, and returns its bytes and the width of its numbers.
func (d *deltaBlocks) next() (_ *storedBytes, width uint64) {
	if len(d.widths) == 0 {
		d.least = d.zigzag()
		d.widths = d.take(d.perBlock)
	}
	if d.holds(len(d.widths) > 0) {
		width, d.widths = uint64(d.widths[0]), d.widths[1:]
	}
	return d.part(d.size / 8 * width), width
}

// deltas decodes DELTA_BINARY_PACKED, and moves s past the encoded numbers.
func (s *storedBytes) deltas() func() uint64 {
	own := *s
	end := s.deltaBlocks()
	for n := uint64(1); n < end.count && !*s.broken; n += end.size {
		end.next()
	}
	d := own.deltaBlocks()
	x, n := d.first, uint64(0)
	var packed func() uint64
	return func() uint64 {
		if n++; !s.holds(!*s.broken && n <= d.count) || n == 1 {
			return x
		}
		if (n-2)%d.size == 0 {
			miniblock, width := d.next()
			packed = miniblock.bits(width)
		}
		x += d.least + packed()
		return x
	}
}

// arrays decodes DELTA_LENGTH_BYTE_ARRAY: all lengths, and then all bytes.
func (s *storedBytes) arrays() func() []byte {
	length := s.deltas()
	return func() []byte { return s.take(uint64(uint32(length()))) }
}

// prefixedArrays decodes DELTA_BYTE_ARRAY, where a value begins with a part of the one before.
func (s *storedBytes) prefixedArrays() func() []byte {
	shared := s.deltas()
	rest := s.arrays()
	var value []byte
	return func() []byte {
		if n := uint64(uint32(shared())); s.holds(n <= uint64(len(value))) {
			value = append(value[:n], rest()...)
		}
		return value
	}
}

// streams decodes BYTE_STREAM_SPLIT: the first bytes of all values, then the second, and so on.
func (s *storedBytes) streams(width int) func() []byte {
	value := make([]byte, width)
	count := len(s.data) / width
	at := 0
	return func() []byte {
		if s.holds(at < count && len(s.data)%width == 0) {
			for i := range value {
				value[i] = s.data[i*count+at]
			}
			at++
		}
		return value
	}
}

// dictionary returns the function that looks up a value of width bytes. If width is 0, each
// value is stored after its length.
func (s *storedBytes) dictionary(width int) func(index uint64) []byte {
	all := s.data
	var starts []uint32
	for width == 0 && len(s.data) > 0 && !*s.broken {
		starts = append(starts, uint32(len(all)-len(s.data)))
		s.sized()
	}
	return func(i uint64) []byte {
		if width > 0 {
			end := (i + 1) * uint64(width)
			if !s.holds(end <= uint64(len(all))) {
				return nil
			}
			return all[end-uint64(width) : end]
		}
		s.data = all
		if s.holds(i < uint64(len(starts))) {
			s.data = all[starts[i]:]
		}
		return s.sized()
	}
}

// asBytes yields numbers as PLAIN stores them, in width bytes.
func asBytes(next func() uint64, width int) func() []byte {
	var value [8]byte
	return func() []byte {
		binary.LittleEndian.PutUint64(value[:], next())
		return value[:width]
	}
}
