//go:build !linux

package cputime

import "time"

// processorTimes returns zeros, for unknown.
func processorTimes() (idle, all time.Duration) { return 0, 0 }
