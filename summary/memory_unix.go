//go:build unix && !linux

package summary

import (
	"runtime"
	"syscall"
)

// PeakRSS returns the process's peak resident memory in bytes, or 0 if it is unknown.
func PeakRSS() int64 {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	peak := int64(usage.Maxrss)
	if runtime.GOOS != "darwin" && runtime.GOOS != "ios" {
		peak *= 1024 // Maxrss is in kilobytes, except on Apple's systems
	}
	return peak
}
