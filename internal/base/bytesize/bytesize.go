// Package bytesize formats numbers of bytes. As in the quantities of Kubernetes, a MB is 1,000,000
// bytes and a MiB is 1,048,576.
package bytesize

import "fmt"

// Format returns a measured size in the largest decimal unit that it reaches, such as "1.5 MB".
func Format(n uint64) string {
	switch {
	case n >= 1e9:
		return fmt.Sprintf("%.1f GB", float64(n)/1e9)
	case n >= 1e6:
		return fmt.Sprintf("%.1f MB", float64(n)/1e6)
	case n >= 1e3:
		return fmt.Sprintf("%.1f kB", float64(n)/1e3)
	}
	return fmt.Sprintf("%d B", n)
}

// MiB returns a size rounded to whole mebibytes, such as "64 MiB". It is for limits, which are set
// in that unit, and for sizes that are compared with one.
func MiB(n int64) string { return fmt.Sprintf("%d MiB", (n+1<<19)>>20) }
