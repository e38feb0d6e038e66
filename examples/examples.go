// Package examples holds the source of the model that the examples command writes out for users
// to copy.
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package examples

import (
	"embed"
	"io/fs"
)

//go:embed flock/main.go flock/flock.yaml
var files embed.FS

// Flock returns main.go and flock.yaml.
func Flock() fs.FS {
	sub, _ := fs.Sub(files, "flock") // fails only for a malformed name
	return sub
}
