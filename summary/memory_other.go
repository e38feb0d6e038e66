//go:build !unix

package summary

// PeakRSS returns the process's peak resident memory in bytes, or 0 if it is unknown.
func PeakRSS() int64 { return 0 }
