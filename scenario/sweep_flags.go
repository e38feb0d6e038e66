package scenario

import (
	"slices"
	"strings"
)

// sweepFlags returns the value of Scenario.SweepFlags.
func (l *loader) sweepFlags() (flags []string) {
	var paths []string
	for _, override := range l.options.Set {
		path, _, _ := strings.Cut(override, "=")
		path = strings.TrimSpace(path)
		if section, _, _ := strings.Cut(path, "."); !slices.Contains([]string{"seed", "pace", "record", "apart"}, section) {
			flags = append(flags, "--set", override)
			paths = append(paths, path)
		}
	}
	if l.options.End != "" {
		flags = append(flags, "--end", l.options.End)
		paths = append(paths, "end")
	}
	isOverridden := func(f *factor) bool {
		return slices.ContainsFunc(paths, func(path string) bool { return within(path, f.Path) })
	}
	if slices.ContainsFunc(l.sweepPlan.factors, isOverridden) { // the run is one point of the file's sweep
		flags = append(flags, "--set", "sweep={}")
	}
	return flags
}
