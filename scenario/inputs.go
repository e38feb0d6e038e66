package scenario

import "github.com/simnode/simnode/scenario/internal/inputs"

// Inputs returns the paths and contents of the scenario's input files, and its own path.
func (a *AsRun) Inputs() inputs.Set {
	set := inputs.Set{Paths: []string{a.path}}
	for _, in := range a.inputs() {
		set.Paths = append(set.Paths, a.shown(in.Name))
		set.Contents = append(set.Contents, inputs.Content{Bytes: in.Bytes, SHA256: in.SHA256})
	}
	return set
}
