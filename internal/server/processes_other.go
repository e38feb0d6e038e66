//go:build !linux

package server

// readProcesses reports false, because only Linux has /proc.
func readProcesses() (use processUse, ok bool) { return use, false }
