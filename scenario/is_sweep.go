package scenario

import (
	"slices"
	"strings"
)

// IsSweep reports whether the scenario at path has a sweep section, or gets one from overrides. It checks nothing else: a
// sweep need not be valid as a single run.
func IsSweep(path string, set []string) bool {
	if slices.ContainsFunc(set, func(s string) bool { return strings.HasPrefix(s, "sweep.") || strings.HasPrefix(s, "sweep=") }) {
		return true
	}
	data, _, err := find(path)
	return err == nil && parseYAML(path, data, new(report)).get("sweep") != nil
}
