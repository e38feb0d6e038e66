// Package examples is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It holds the source of the models that the examples command writes out for users
// to copy.
package examples

import (
	"embed"
	"io/fs"
)

// files holds what users get. The files may import only the packages for users, and the modules
// that simnode requires.
//
//go:embed flock/main.go flock/model_test.go flock/*.yaml
//go:embed population/main.go population/model*.go population/*.yaml population/plot.py population/generate/main.go
//go:embed rebellion/main.go rebellion/model_test.go rebellion/*.yaml
//go:embed tumour/main.go tumour/model*.go tumour/tumour.yaml
var files embed.FS

// Model is an example in Go.
type Model struct {
	// Name is the name of the example's directory.
	Name    string
	Summary string
	// Run is a shell command that runs the example in its directory.
	Run string
}

// Models lists the examples.
func Models() []Model {
	return []Model{
		{"flock", "a small Go model, as a starting point for your own", "go run . run flock.yaml"},
		{"population", "a Go model of an epidemic among the people of a large table",
			"go run ./generate && go run . run study.yaml"},
		{"rebellion", "a Go model of agents on a grid: Epstein's civil violence", "go run . run rebellion.yaml"},
		{"tumour", "a Go model of a tumour that grows from one cell to millions, as a swarm",
			"go run . run tumour.yaml"},
	}
}

// Files returns the example's source, tests and scenarios.
func (m Model) Files() fs.FS {
	sub, _ := fs.Sub(files, m.Name) // fails only for a malformed name
	return sub
}
