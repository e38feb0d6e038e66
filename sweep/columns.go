package sweep

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/record"
)

// This file gives each column of the table of runs a name of its own. Dots become underscores and
// readers ignore case, so wait.mean, wait_mean and Wait_mean all ask for the same name.

// runColumns are the columns of the table of runs between the key and the outputs.
func runColumns() []record.Column {
	return slices.Concat(columnsLike(0, "replication", "seed", "events"), columnsLike("", "digest", "error"))
}

// claimant is a parameter, a fixed column or an output that asks for a column.
type claimant struct {
	// path is what the user calls it.
	path string
	// column is the name that it asks for, and later the one that it gets.
	column string
}

// nameOutputs returns the name of each output's column. A name goes first to the key and the fixed
// columns, then to an output that is spelt that way, and then to the first other output. The rest
// get further underscores, and a warning.
func (w *writer) nameOutputs() (names []string) {
	var all []claimant
	for i, c := range slices.Concat(w.keyColumns(), runColumns()) {
		all = append(all, claimant{"the sweep's own " + c.Name, resultpath.Column(c.Name)})
		if i > 0 && i <= len(w.summary.Factors) {
			all[i].path = w.summary.Factors[i-1].Path
		}
	}
	fixed := len(all)
	for _, path := range w.summary.Outputs {
		all = append(all, claimant{path, resultpath.Column(path)})
	}
	holders := map[string]int{}
	for _, isFirstPass := range []bool{true, false} {
		for i, c := range all {
			_, taken := holders[strings.ToLower(c.column)]
			if !taken && (!isFirstPass || i < fixed || c.path == c.column) {
				holders[strings.ToLower(c.column)] = i
			}
		}
	}
	for i, c := range all {
		holder := holders[strings.ToLower(c.column)]
		if holder != i {
			all[i].column = freeName(c.column, holders)
			holders[strings.ToLower(all[i].column)] = i
			w.noteRenamed(all[i], all[holder])
		}
		if i >= fixed {
			names = append(names, all[i].column)
		}
	}
	return names
}

func freeName(name string, holders map[string]int) string {
	for {
		if _, taken := holders[strings.ToLower(name)]; !taken {
			return name
		}
		name += "_"
	}
}

// noteRenamed warns that c has been renamed because holder has its name. It stays silent if c is a
// statistic that nobody has asked for, and holder is a result that the scenario names after it.
func (w *writer) noteRenamed(c, holder claimant) {
	isAsked := slices.Contains(w.own, c.path) || slices.Contains(w.Sweep.wanted, c.path)
	if slices.Contains(w.own, holder.path) && strings.Contains(c.path, ".") && !isAsked {
		return
	}
	w.renamed = append(w.renamed, warning.Markf(warning.IncompleteOutput, c.path,
		"in %s, %s is in the column %s, because the column %s holds %s: read it there, or rename it",
		runsFile, c.path, c.column, holder.column, holder.path))
}
