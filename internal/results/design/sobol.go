package design

// MaxSobolAxes is the number of dimensions for which there are direction numbers.
const MaxSobolAxes = 32

// Sobol returns a coordinate in (0, 1) of point i of the Sobol sequence. The seed selects a random
// digital shift, which keeps the sequence's stratification. It requires 0 <= axis < MaxSobolAxes.
func Sobol(seed uint64, i, axis int) float64 {
	x := sobolBits(uint32(i), axis) ^ uint32(random(seed, uint64(axis), 0))
	return float64(2*uint64(x)+1) / (1 << 33)
}

// sobolBits returns the unshifted coordinate times 2^32. Points are in Gray code order.
func sobolBits(i uint32, axis int) (x uint32) {
	gray := i ^ i>>1
	for bit, v := range directions(axis) {
		x ^= v * (gray >> bit & 1)
	}
	return x
}

// directions returns the direction numbers of an axis times 2^32.
func directions(axis int) (v [32]uint32) {
	if axis == 0 {
		for k := range v {
			v[k] = 1 << (31 - k)
		}
		return v
	}
	row := joeKuo()[axis-1]
	degree := int(row[0])
	coefficients := uint32(row[1])
	initial := row[2:]
	for k := range degree {
		v[k] = uint32(initial[k]) << (31 - k)
	}
	for k := degree; k < len(v); k++ {
		v[k] = v[k-degree] ^ v[k-degree]>>degree
		for j := 1; j < degree; j++ {
			v[k] ^= v[k-j] * (coefficients >> (degree - 1 - j) & 1)
		}
	}
	return v
}

// joeKuo returns the columns s, a and m of dimensions 2 to 32 in Joe and Kuo's table
// new-joe-kuo-6.21201; see NOTICE.
func joeKuo() [MaxSobolAxes - 1][9]uint8 {
	return [...][9]uint8{
		{1, 0, 1},
		{2, 1, 1, 3},
		{3, 1, 1, 3, 1},
		{3, 2, 1, 1, 1},
		{4, 1, 1, 1, 3, 3},
		{4, 4, 1, 3, 5, 13},
		{5, 2, 1, 1, 5, 5, 17},
		{5, 4, 1, 1, 5, 5, 5},
		{5, 7, 1, 1, 7, 11, 19},
		{5, 11, 1, 1, 5, 1, 1},
		{5, 13, 1, 1, 1, 3, 11},
		{5, 14, 1, 3, 5, 5, 31},
		{6, 1, 1, 3, 3, 9, 7, 49},
		{6, 13, 1, 1, 1, 15, 21, 21},
		{6, 16, 1, 3, 1, 13, 27, 49},
		{6, 19, 1, 1, 1, 15, 7, 5},
		{6, 22, 1, 3, 1, 15, 13, 25},
		{6, 25, 1, 1, 5, 5, 19, 61},
		{7, 1, 1, 3, 7, 11, 23, 15, 103},
		{7, 4, 1, 3, 7, 13, 13, 15, 69},
		{7, 7, 1, 1, 3, 13, 7, 35, 63},
		{7, 8, 1, 3, 5, 9, 1, 25, 53},
		{7, 14, 1, 3, 1, 13, 9, 35, 107},
		{7, 19, 1, 3, 1, 5, 27, 61, 31},
		{7, 21, 1, 1, 5, 11, 19, 41, 61},
		{7, 28, 1, 3, 5, 3, 3, 13, 69},
		{7, 31, 1, 1, 7, 13, 1, 19, 1},
		{7, 32, 1, 3, 7, 5, 13, 19, 59},
		{7, 37, 1, 1, 3, 9, 25, 29, 41},
		{7, 41, 1, 3, 5, 13, 23, 1, 55},
		{7, 42, 1, 3, 7, 3, 13, 59, 17},
	}
}
