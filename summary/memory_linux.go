package summary

import (
	"fmt"
	"os"
	"strings"
)

// PeakRSS returns the process's peak resident memory in bytes, or 0 if it is unknown. It avoids
// getrusage, whose peak on Linux includes the memory of the parent before exec.
func PeakRSS() int64 {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(status), "\nVmHWM:")
	var kilobytes int64
	if _, err := fmt.Sscan(rest, &kilobytes); err != nil {
		return 0
	}
	return kilobytes * 1024
}
