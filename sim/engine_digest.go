package sim

import "math/bits"

// Digest mixes words into a running 64-bit digest: each word is folded by one 64x64 to 128 bit
// multiplication, as in wyhash (Wang Yi, 2019).
func Digest(h, a, b uint64) uint64 {
	hi, lo := bits.Mul64(h^a^0xa0761d6478bd642f, b^0xe7037ed1a0b428db)
	return hi ^ lo ^ h<<1
}

// DigestBytes folds bytes into a running digest.
func DigestBytes(h uint64, data []byte) uint64 {
	n := len(data)
	for len(data) >= 16 {
		h = Digest(h, word(data), word(data[8:]))
		data = data[16:]
	}
	var low, high uint64
	switch len(data) {
	case 0:
	case 8:
		low = word(data)
	default:
		var tail [16]byte
		copy(tail[:], data)
		low, high = word(tail[:]), word(tail[8:])
	}
	return Digest(Digest(h, low, high), uint64(n), 0)
}

func word(b []byte) uint64 {
	_ = b[7] // one bounds check, so that the loads become one
	return uint64(b[0]) | uint64(b[1])<<8 | uint64(b[2])<<16 | uint64(b[3])<<24 |
		uint64(b[4])<<32 | uint64(b[5])<<40 | uint64(b[6])<<48 | uint64(b[7])<<56
}

// Finish mixes an entity's digest with its ID, so that a sum over entities remains a strong hash.
func Finish(h uint64, id EntityID) uint64 { return mix64(h ^ mix64(uint64(id))) }
