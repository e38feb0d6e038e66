package titles

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/sim"
)

// This file tells which results a run will have, before it starts.

// SeriesPaths returns the paths of a program's series and of their statistics.
func SeriesPaths(p *sim.Program) (paths []string) {
	for _, s := range p.Series {
		paths = append(paths, SeriesPrefix+s.Name)
		for _, statistic := range []string{"count", "sum", "mean", "min", "max", "last"} {
			paths = append(paths, SeriesPrefix+s.Name+"."+statistic)
		}
	}
	return paths
}

// KnownAtSetup reports whether the setup of a program shows if there is a result at a path. A Go
// model names its results, unlike its series, only at the end.
func KnownAtSetup(p *sim.Program, path string) bool {
	return p.ResultsInfo() != nil || strings.HasPrefix(path, SeriesPrefix)
}

// Lists reports whether a path is among some that may stand for any label.
func Lists(paths []string, path string) bool {
	if slices.Contains(paths, path) {
		return true
	}
	listed := map[string]bool{}
	for _, p := range paths {
		listed[p] = true
	}
	_, found := resultpath.Find(listed, path)
	return found
}
