package scenario

import (
	"slices"
	"strings"
)

// IsSweep reports whether the scenario at path has a sweep section, or gets one from overrides. It
// checks nothing else: a sweep need not be valid as a single run.
func IsSweep(path string, o Options) bool {
	if slices.ContainsFunc(o.Set, func(s string) bool { return strings.HasPrefix(s, "sweep.") || strings.HasPrefix(s, "sweep=") }) {
		return true
	}
	f, err := find(path, o)
	// The sweep may continue stored work. If it does not, loading it refuses its encoding.
	return err == nil && parseYAML(f.path, migrateText(f.text, true), new(problemList)).Get("sweep") != nil
}
