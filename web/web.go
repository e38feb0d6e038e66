// Package web holds the page of the live view. Its source is TypeScript in src; dist is built from
// it by npm and committed, so that building simnode needs only Go.
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package web

import (
	"embed"
	"io/fs"
)

//go:embed dist
var dist embed.FS

// Files returns index.html and the files that it loads.
func Files() fs.FS {
	files, _ := fs.Sub(dist, "dist") // the name is valid
	return files
}
