//go:build !purego

package exactsum

import "golang.org/x/sys/cpu"

func columns(sums *Row, rows []Row, headroom float64) {
	if cpu.X86.HasAVX2 {
		columnsAVX2(sums, rows, headroom)
	} else {
		columnsPortable(sums, rows, headroom)
	}
}

// columnsAVX2 needs at least one row.
//
//go:noescape
func columnsAVX2(sums *Row, rows []Row, headroom float64)
