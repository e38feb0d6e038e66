//go:build !amd64 || purego

package exactsum

func columns(sums *Row, rows []Row, headroom float64) { columnsPortable(sums, rows, headroom) }
