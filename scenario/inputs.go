package scenario

import (
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/inputs"
)

// Inputs returns the paths and contents of the scenario's input files, and its own path.
func (a *AsRun) Inputs() inputs.Set {
	set := inputs.Set{Paths: []string{a.path}}
	for _, name := range slices.Sorted(maps.Keys(a.files)) {
		set.Paths = append(set.Paths, a.shown(name))
		set.Contents = append(set.Contents, a.files[name])
	}
	return set
}
