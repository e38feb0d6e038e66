package evidence

// LongestFeederKM is the length above which a line is unusual in a distribution network.
const LongestFeederKM = 100

// AreMetres reports whether the lengths of a distribution network's lines, which have been read as
// kilometres, must be in a smaller unit. A rural network may have a few long lines, but not most.
func AreMetres(km []float64) bool {
	const fewest = 3
	long := 0
	for _, length := range km {
		if length > LongestFeederKM {
			long++
		}
	}
	return long >= fewest && 2*long > len(km)
}

// OutlastsAYear reports whether a profile of so many rows cannot be the hours of one year. It may
// have several years, or shorter steps.
func OutlastsAYear(rows int) bool { return rows > 366*24 }
