package asrun

import (
	"path/filepath"
	"regexp"
)

// FromPython is what reports call a scenario that Python has passed as a dict.
const FromPython = "from Python"

// dictFile matches the temporary file of such a scenario; see python/src/simnode/_scenario.py.
var dictFile = regexp.MustCompile(`^\.simnode-\w{8}\.yaml$`)

// ShownName returns the name of a scenario for a report: its path, or FromPython.
func ShownName(path string) string {
	if dictFile.MatchString(filepath.Base(path)) {
		return FromPython
	}
	return path
}
