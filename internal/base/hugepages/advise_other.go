//go:build !linux

package hugepages

// advise does nothing: the system has no such call, or uses huge pages automatically.
func advise(_, _ uintptr) {}

func collapse(_, _ uintptr) bool { return false }

func release(_, _ uintptr) {}
