//go:build !linux

package server

// collectWorkerProcesses collects nothing, because only Linux has /proc.
func collectWorkerProcesses(samples) {}
